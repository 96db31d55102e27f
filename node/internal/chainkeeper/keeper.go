// Package chainkeeper maintains a validator's copy of the validator chain. The sets come from its own ledger; only the
// signatures are exchanged with peers. See ADR 060.
package chainkeeper

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/internal/voterchain"
	"carbonledger/node/internal/rostertls"
	"carbonledger/state"
	"carbonledger/tx"
)

const (
	tick = 100 * time.Millisecond
	// Exchanges with peers begin every tick after a change, and back off to this interval.
	slowestGossip = 30 * time.Second
	// grace is how long other work waits for the signatures of a change. Voters of earlier releases never sign.
	grace = 5 * time.Second
)

// Config describes a Keeper.
type Config struct {
	// Self is the validator as its data directory describes it.
	Self tx.Validator
	// Moved is true if the operator has ever changed the address of Self.
	Moved bool
	// Origin is the log's name, or another name of the network if it has no log.
	Origin    string
	HasLog    bool
	Beginning voterchain.Period
	// Refoundings is the number of the forced recovery with which Beginning starts, or 0.
	Refoundings int
	// Keys are the cosigning keys and log keys that this validator holds. The ledger selects among them.
	Keys []tx.PrivateKey
	// Dir is the data directory, which stores the signatures. If they are lost, peers supply them again.
	Dir    string
	Gossip func(ctx context.Context, peer string) error
	Logger *slog.Logger
}

// Keeper is safe for concurrent use.
type Keeper struct {
	c Config
	// wrapped is the newest fully signed roster, for TLS handshakes.
	wrapped atomic.Pointer[[]byte]
	// upgraded has the names of the peers that have answered an exchange.
	upgraded sync.Map

	// attesting is a lock for which callers can stop waiting.
	attesting chan struct{}
	observed  observation
	// attempted is the greatest log size that attest has tried.
	attempted atomic.Uint64

	mu sync.Mutex
	// ledger is nil before Attach.
	ledger     func() *state.Ledger
	introduced []tx.Validator
	periods    []voterchain.Period
	// own follows from periods. Its signatures change only under mu.
	own *voterchain.Roster
	// stored is the file's roster while the ledger has not reached it, as after a crash.
	stored *voterchain.Roster
	// ahead is a verified roster that the ledger has not reached.
	ahead *voterchain.Roster
	// history has the recovery signers that the local ledger has had.
	history voterchain.SignerHistory
	// links and refoundings are nil until the ledger has reached Beginning. storedLinks are those of the file.
	links       voterchain.Links
	refoundings []tx.Refounding
	storedLinks []byte
	// changed is when own was last replaced, and revision counts all changes that peers should learn at once.
	changed  time.Time
	revision int
}

// New reads the stored signatures.
func New(c Config) *Keeper {
	k := &Keeper{c: c, periods: []voterchain.Period{c.Beginning}, attesting: make(chan struct{}, 1)}
	k.own = voterchain.NewRoster(c.Origin, k.periods)
	stored, err := Read(c.Dir)
	if err != nil {
		c.Logger.Warn("cannot read the validator chain; it will be restored from the peers", "dir", c.Dir, "error", err)
	}
	k.stored, k.storedLinks, k.history = stored.Roster, stored.Links, stored.Attested
	if k.stored != nil && k.stored.Origin != c.Origin { // from before a forced recovery
		k.stored = nil
	}
	return k
}

// Attach begins to follow a ledger. introduced is a list that the operator has supplied, or nil.
func (k *Keeper) Attach(ledger func() *state.Ledger, introduced []tx.Validator) {
	k.mu.Lock()
	k.ledger, k.introduced = ledger, introduced
	k.mu.Unlock()
	k.sync()
	k.wrap()
}

// sync takes over the ledger's newest changes. It does not hold mu while it reads, because the disk may hang.
func (k *Keeper) sync() {
	k.mu.Lock()
	ledger, last := k.ledger, k.periods[len(k.periods)-1]
	k.mu.Unlock()
	if ledger == nil {
		return
	}
	v, err := ledger().LogView()
	if err != nil {
		return // a snapshot is replacing the ledger
	}
	later, err := v.PeriodsAfter(last)
	if err = errors.Join(err, k.readLinks(v), v.Close()); err != nil {
		k.c.Logger.Debug("cannot read the changes of validators", "error", err) // the scrub reports a damaged store
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	later = slices.DeleteFunc(later, func(p voterchain.Period) bool { return p.Height <= k.periods[len(k.periods)-1].Height })
	if len(later) == 0 {
		return
	}
	k.periods = append(k.periods, later...)
	next := voterchain.NewRoster(k.c.Origin, k.periods)
	copy(next.Chain, k.own.Chain)
	k.own, k.changed = next, time.Now()
	k.revision++
	for _, other := range []**voterchain.Roster{&k.stored, &k.ahead} {
		if *other != nil {
			if k.merge(*other); (*other).Size <= next.Size {
				*other = nil
			}
		}
	}
}

// Chain returns the sets of the local ledger, with the signatures known so far.
func (k *Keeper) Chain() voterchain.Chain {
	k.sync()
	k.mu.Lock()
	defer k.mu.Unlock()
	chain := slices.Clone(k.own.Chain)
	for i := range chain {
		chain[i].Signatures = maps.Clone(chain[i].Signatures)
	}
	return chain
}

// Signing reports whether the signatures of a recent change are still expected.
func (k *Keeper) Signing() bool {
	k.sync()
	k.mu.Lock()
	defer k.mu.Unlock()
	return time.Since(k.changed) < grace && slices.ContainsFunc(k.unsigned(), func(s statement) bool { return s.set > 0 })
}

// Newer returns the verified current validators if the local ledger has not reached them, or else nil.
func (k *Keeper) Newer() []tx.Validator {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.ahead == nil {
		return nil
	}
	return k.ahead.Validators
}

// Wrapped returns the newest fully signed roster for rostertls.Append, or nil.
func (k *Keeper) Wrapped() []byte {
	if b := k.wrapped.Load(); b != nil {
		return *b
	}
	return nil
}

// Document returns the roster for peers.
func (k *Keeper) Document() []byte {
	k.mu.Lock()
	defer k.mu.Unlock()
	r := *k.own
	r.Links, r.Attested = k.links.Offered(), k.history.Encode()
	b, _ := json.Marshal(r) // it has no value that JSON lacks
	return b
}

// Receive takes the valid signatures from anybody's document, and notes a verified list that is newer than the ledger.
func (k *Keeper) Receive(document []byte) {
	theirs, err := voterchain.ParseRoster(document)
	if err != nil || theirs.Origin != k.c.Origin {
		return
	}
	k.sync()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.merge(theirs)
	k.mergeLinks(theirs.Links)
	k.mergeAttested(voterchain.DecodeSignerHistory(theirs.Attested))
	known := k.own
	if k.ahead != nil {
		known = k.ahead
	}
	if theirs.Size <= known.Size || !theirs.Chain.Agrees(known.Chain) {
		return
	}
	trusted := known.Validators
	if k.introduced != nil && k.ahead == nil && !k.reached(k.introduced) {
		trusted = k.introduced
	}
	if err := theirs.Succeeds(k.c.Origin, trusted); err != nil {
		k.c.Logger.Debug("ignored a peer's list of validators", "error", err)
		return
	}
	k.ahead = theirs
	k.revision++
}

// reached reports whether the ledger has had the voters of a list.
func (k *Keeper) reached(list []tx.Validator) bool {
	voters := voterchain.VotersOf(list)
	return slices.ContainsFunc(k.own.Chain, func(s voterchain.Set) bool { return slices.Equal(s.Voters, voters) })
}

// Run signs, stores and exchanges signatures until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	var exchanges sync.WaitGroup
	defer exchanges.Wait()
	var busy sync.Map // peers with an exchange in progress
	saved := map[string][]byte{}
	defer k.save(saved)
	exchanges.Go(func() { // apart from the loop, because a signer can hang
		for ticks := time.Tick(attestEvery); ctx.Err() == nil; {
			k.attest()
			select {
			case <-ctx.Done():
			case <-ticks:
			}
		}
	})
	seen, pause, due := -1, tick, time.Now()
	for ticks := time.Tick(tick); ; {
		k.sync()
		k.mu.Lock()
		revision, peers := k.revision, k.own.Validators
		k.mu.Unlock()
		if revision != seen {
			seen, pause, due = revision, tick, time.Now()
		}
		if !time.Now().Before(due) {
			k.sign()
			for _, peer := range peers {
				if _, running := busy.LoadOrStore(peer.Name, true); running || peer.Name == k.c.Self.Name {
					continue
				}
				exchanges.Go(func() {
					defer busy.Delete(peer.Name)
					if err := k.c.Gossip(ctx, peer.Name); err != nil {
						k.c.Logger.Debug("cannot exchange the validator chain", "peer", peer.Name, "error", err)
						return
					}
					k.upgraded.Store(peer.Name, true)
				})
			}
			k.wrap()
			k.save(saved)
			due, pause = time.Now().Add(pause), min(2*pause, slowestGossip)
		}
		select {
		case <-ctx.Done():
			return
		case <-ticks:
		}
	}
}

func (k *Keeper) wrap() {
	k.mu.Lock()
	defer k.mu.Unlock()
	newest := *k.own
	if k.ahead != nil {
		newest = *k.ahead
	}
	newest.Links, newest.Attested = k.links.Offered(), nil
	if len(newest.Signatures) < newest.Chain.Last().Majority() {
		return
	}
	b, err := json.Marshal(newest)
	if err == nil && len(b) > voterchain.MaxRosterBytes {
		err = errors.New("it is too long: give clients an introduction")
	}
	if err == nil {
		b, err = rostertls.Wrap(b)
	}
	if err != nil {
		k.c.Logger.Error("cannot offer the list of validators to clients", "error", err)
		return
	}
	k.wrapped.Store(&b)
}
