package publish

import (
	"cmp"
	"context"
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/internal/policytext"
	"carbonledger/internal/voterchain"
	"carbonledger/state"
	"carbonledger/tx/proof"
)

// Network carries named byte streams between admitted validators; RemoteAddr of
// an accepted connection is the peer's name.
type Network interface {
	Listen(name string) (net.Listener, error)
	Dial(ctx context.Context, to, name string) (net.Conn, error)
}

// Timing of publication.
type Timing struct {
	// Interval between two checkpoints of a growing log, Heartbeat between two of
	// one that does not grow: a quiet log is not a stuck one.
	Interval, Heartbeat time.Duration
	// Ask bounds one question to a peer or a witness.
	Ask time.Duration
	// Scrub is the least pause between two bundles that are re-read.
	Scrub time.Duration
	// State is the least time between two readings of the whole store.
	State time.Duration
	// Archive is the pause between two looks at the archive.
	Archive time.Duration
}

// DefaultTiming is that of validators in several cities, LoopbackTiming that of
// one machine.
var (
	DefaultTiming  = Timing{Interval: time.Second, Heartbeat: time.Minute, Ask: 2 * time.Second, Scrub: time.Second, State: 6 * time.Hour, Archive: time.Hour}
	LoopbackTiming = Timing{Interval: 250 * time.Millisecond, Heartbeat: 5 * time.Second, Ask: 2 * time.Second, Scrub: 20 * time.Millisecond, State: 30 * time.Second, Archive: time.Second}
)

// Config of a Publisher.
type Config struct {
	Name   string
	Origin string
	// OriginKey is the log's own key; nil: this validator cosigns, leads no
	// publication, and says so.
	OriginKey, CosignKey ed25519.PrivateKey
	// OriginSigner and CosignSigner, if not nil, replace OriginKey and CosignKey.
	OriginSigner, CosignSigner crypto.Signer
	// LogKey is OriginKey's public half, as the genesis document has it.
	LogKey ed25519.PublicKey
	// Keeper, if not nil, replaces all of these keys, and supplies the validator chain. Package node sets it.
	Keeper keeper
	// Signer, Checkpoint and Evidence are paths in the data directory.
	Signer, Checkpoint, Evidence string
	// StateDir is what is to be moved away where the state is damaged.
	StateDir string
	// Archive is the address of a log with old entries, which are dropped here once they
	// were found there; empty for none. ReadArchive reads that one, and those before it.
	Archive     string
	ReadArchive ReadArchive
	Network     Network
	// Ledger is the live one; a restore may replace it.
	Ledger func() *state.Ledger
	// Agreed is the greatest height that a majority executed alike, false while
	// replicas are in dispute.
	Agreed func() (uint64, bool)
	Leads  func() bool
	// Fail stops the node: its state is damaged.
	Fail func(error)
	// Unfit says that this validator should not lead, because it cannot publish,
	// and why; empty: it may again. It is called under a lock: it must not wait.
	Unfit  func(why string)
	Timing Timing
	Now    func() time.Time
	Logger *slog.Logger
}

// Publisher is a validator's part of the publication.
type Publisher struct {
	c        Config
	signer   *signer
	listener net.Listener
	client   *http.Client
	ctx      context.Context
	cancel   context.CancelFunc
	work     sync.WaitGroup

	roots stateRoots

	// extracts accepts peers' requests to sign extracts; extracting bounds this validator's own.
	extracts   net.Listener
	extracting chan struct{}

	mu sync.Mutex
	// newest is the published checkpoint, and waiting one whose entries are not
	// all here yet.
	newest, waiting published
	problem         string
	// damage of the log here, until a whole pass of the scrub finds none: nothing is
	// cosigned meanwhile.
	damage string
	// fork is set for good: the log's history is contradicted. The evidence of it, as
	// long as it lies there, makes it outlast the process.
	fork     bool
	repaired uint64
	scrubbed uint64
	// passed is when the last whole pass of the scrub ended.
	passed time.Time
	// compared is what the scrub found when it last asked the peers for their state.
	compared Comparison
	// archiveProblem is why nothing is dropped.
	archiveProblem string
	// archiveSeen is how far the archive was; only who watches it uses this.
	archiveSeen archiveSeen
	// sizes that the witnesses have, by URL.
	sizes   map[string]uint64
	changed chan struct{}
	// alarm asks the scrub for a pass at once.
	alarm chan struct{}

	// refusals are those of the voters in this leader's last round.
	refusals map[string]string
	// unaware describes the witnesses that did not know the log in this leader's last round.
	unaware []string
	// probes asks for a round, and that round closes probed. probed is nil while no probe waits.
	probes, probed chan struct{}
	awaiting       time.Time
	// probing counts the probes that wait.
	probing atomic.Int32
}

// published is a checkpoint that counts, since when.
type published struct {
	proof.Checkpoint
	note []byte
	at   time.Time
}

// streamName of the publishers' conversation.
const streamName = "log"

// Start begins to answer and, while this validator leads, to publish.
func Start(c Config) (*Publisher, error) {
	if key := c.originSigner(); c.Keeper == nil && key != nil && !key.Public().(ed25519.PublicKey).Equal(c.LogKey) {
		return nil, errors.New("publish: origin.key in the data directory is not the log's key of the genesis document")
	}
	s, err := openSigner(c.Signer, c.Origin, c.Name, c.cosignSigner())
	if err != nil {
		return nil, err
	}
	l, err := c.Network.Listen(streamName)
	if err != nil {
		return nil, fmt.Errorf("publish: %w", err)
	}
	p := &Publisher{c: c, signer: s, listener: l, client: &http.Client{Timeout: c.Timing.Ask}, sizes: map[string]uint64{}, changed: make(chan struct{}), alarm: make(chan struct{}, 1)}
	if err := p.rememberFork(); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if p.extracts, err = c.Network.Listen(extractStream); err != nil {
		return nil, errors.Join(fmt.Errorf("publish: %w", err), l.Close())
	}
	p.extracting, p.probes = make(chan struct{}, extractRounds), make(chan struct{}, 1)
	hasKey := c.originSigner() != nil
	p.mu.Lock()
	p.fitness()
	p.mu.Unlock()
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.work.Go(func() { p.serve(p.listener, p.answerOne) })
	p.work.Go(func() { p.serve(p.extracts, p.answerExtracts) })
	p.work.Go(func() { p.run(hasKey) })
	p.work.Go(p.scrub)
	if c.Archive != "" {
		p.work.Go(p.watchArchive)
	}
	return p, nil
}

// Stop ends everything that Start began.
func (p *Publisher) Stop() {
	p.cancel()
	_ = p.listener.Close()
	_ = p.extracts.Close()
	p.work.Wait()
}

// Status of the publication here.
type Status struct {
	// Size of the newest published checkpoint, and when it was cosigned: what is read
	// or told again is not newer for that.
	Size uint64
	At   time.Time
	// Cosigned is the size that this validator cosigned last.
	Cosigned uint64
	Problem  string
	// Scrubbed is the entry up to which the present pass has re-read, Passed when
	// the last one ended, Repaired how many records were damaged here and taken
	// from peers or made again.
	Scrubbed, Repaired uint64
	Passed             time.Time
	// Compared is the last comparison of the state with the peers'.
	Compared Comparison
	// EntriesFrom is the first entry that is still here, Archive the URL of the log
	// with those before, and ArchiveProblem why no more are dropped.
	EntriesFrom             uint64
	Archive, ArchiveProblem string
}

// Status now.
func (p *Publisher) Status() Status {
	last, known := p.signer.shown()
	first, url := p.archived()
	p.mu.Lock()
	defer p.mu.Unlock()
	s := Status{EntriesFrom: first, Archive: url, ArchiveProblem: p.archiveProblem,
		Size: p.newest.Size, At: p.newest.at, Cosigned: last.Size, Problem: p.problem, Scrubbed: p.scrubbed, Repaired: p.repaired, Passed: p.passed, Compared: p.compared}
	if p.damage != "" && !p.fork {
		s.Problem = p.damage
	}
	if !known && s.Problem == "" {
		s.Problem = errLost.Error()
	}
	if p.c.originSigner() == nil && s.Problem == "" {
		s.Problem = errNoKey.Error()
	}
	return s
}

// Newest is the newest published checkpoint, with its validator chain; nil before the first.
func (p *Publisher) Newest() (proof.Checkpoint, []byte) {
	newest := p.latest()
	return newest.Checkpoint, p.withChain(newest.note)
}

func (p *Publisher) latest() published {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.newest
}

// Wait waits until a checkpoint of at least this size is published.
func (p *Publisher) Wait(ctx context.Context, size uint64) error {
	for {
		p.mu.Lock()
		have, changed := p.newest.Size, p.changed
		p.mu.Unlock()
		if have >= size {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.ctx.Done():
			return context.Canceled
		case <-changed:
		}
	}
}

// run takes what was published before, and then looks once an interval whether
// something is due.
func (p *Publisher) run(hadKey bool) {
	if b, err := os.ReadFile(p.c.Checkpoint); err == nil {
		p.take(b)
	} else if !errors.Is(err, fs.ErrNotExist) {
		p.c.Logger.Error("publish: read the checkpoint", "error", err)
	}
	tick := time.NewTicker(p.c.Timing.Interval)
	defer tick.Stop()
	for {
		select {
		case <-p.ctx.Done():
			return
		case <-tick.C:
		case <-p.probes:
			time.Sleep(p.c.Timing.Interval / 10) // bounds the rate, and lets the probes of one check share the round
			p.answerProbes()
			continue
		}
		if _, known := p.signer.told(); !known {
			p.recall()
		}
		if has := p.c.originSigner() != nil; has != hadKey { // the ledger names another log key
			hadKey = has
			p.mu.Lock()
			p.fitness()
			p.mu.Unlock()
		}
		p.takeWaiting()
		p.lead(false)
	}
}

// lead is the leader's round. With force it publishes a checkpoint even if the log has not grown.
func (p *Publisher) lead(force bool) {
	if !p.c.Leads() {
		return
	}
	p.mu.Lock()
	force = force || p.problem != "" || len(p.refusals) > 0 // so that a warning ends with its cause
	p.mu.Unlock()
	if err := p.round(force); err != nil && p.ctx.Err() == nil && p.trouble(err.Error()) {
		p.c.Logger.Warn("publish: no new checkpoint", "because", err)
	}
}

// trouble is shown until the next checkpoint; a fork for good. It says whether
// it is news.
func (p *Publisher) trouble(why string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.fork || p.problem == why {
		return false
	}
	p.problem = why
	return true
}

// due is the checkpoint that should be published now; false for none.
func (p *Publisher) due(v *state.View, force bool) (c proof.Checkpoint, due bool, err error) {
	height, alike := p.c.Agreed()
	if !alike {
		return c, false, nil
	}
	c = proof.Checkpoint{Origin: p.c.Origin}
	if c.Size, err = v.SizeAt(min(height, v.Head().Height)); err != nil {
		return c, false, err
	}
	chain, err := p.chain(v)
	if err != nil || c.Size < chain.Last().Size { // the current voters sign nothing from before their time
		return c, false, err
	}
	newest := p.latest()
	if c.Size < newest.Size || c.Size == newest.Size && !force && p.c.Now().Sub(newest.at) < p.c.Timing.Heartbeat {
		return c, false, nil
	}
	c.Root, err = proof.Root(c.Size, v.Nodes)
	return c, true, err
}

// round publishes one checkpoint if it is due: the leader's part.
func (p *Publisher) round(force bool) error {
	if p.contradicted() || p.c.originSigner() == nil {
		return nil
	}
	v, err := p.c.Ledger().LogView()
	if errors.Is(err, state.ErrClosed) {
		return nil
	}
	if err != nil {
		return err
	}
	defer v.Close()
	c, due, err := p.due(v, force)
	if err != nil || !due {
		return err
	}
	validators, err := v.Validators()
	if err != nil {
		return err
	}
	sites, err := v.AcknowledgedSites()
	if err != nil {
		return err
	}
	p.await(time.Now())
	defer p.await(time.Time{})
	lines, err := p.collect(c, validators, sites)
	if err != nil {
		return err
	}
	signed, err := p.sign(v, c, lines)
	if err != nil {
		return err
	}
	if signed, err = p.witnessed(v, c, signed); err != nil {
		return err
	}
	p.take(signed)
	p.tell(signed, c.Size, validators)
	return nil
}

// take makes a checkpoint the published one if it counts and is true of this
// validator's log. One whose entries are not all here waits.
func (p *Publisher) take(signed []byte) {
	v, err := p.c.Ledger().LogView()
	if err != nil {
		return
	}
	defer v.Close()
	signed = voterchain.Bare(signed)
	c, cosigned, voters, err := p.open(v, signed)
	if ahead, _ := policytext.Claimed(signed); err != nil && ahead.Size > v.LogSize() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.waiting.Size == 0 { // its voters may be in the missing entries; a verified one has priority
			p.waiting = published{note: signed}
		}
		return
	}
	if err != nil {
		p.c.Logger.Warn("publish: a checkpoint that does not count", "because", err)
		return
	}
	at := countedAt(cosigned, voters.Majority(), p.c.Now())
	// A receipt that is fetched before its chain is signed would never verify under an earlier policy.
	if c.Size > v.LogSize() || p.c.Keeper != nil && p.c.Keeper.Signing() {
		p.mu.Lock()
		p.waiting = published{c, signed, at}
		p.mu.Unlock()
		return
	}
	root, err := proof.Root(c.Size, v.Nodes)
	if err != nil {
		p.damaged(err)
		return
	}
	if root != c.Root {
		if err := p.sound(v, c.Size); err != nil {
			p.mu.Lock()
			p.waiting = published{c, signed, at}
			p.mu.Unlock()
			p.damaged(err)
			return
		}
		p.forked(fmt.Sprintf("the validators signed root %x at size %d, the log here has %x", c.Root, c.Size, root), signed)
		return
	}
	p.keep(v, c, signed)
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.Size < p.newest.Size || c.Size == p.newest.Size && at.Before(p.newest.at) {
		return
	}
	p.newest = published{c, signed, at}
	if !p.fork {
		p.problem = ""
	}
	close(p.changed)
	p.changed = make(chan struct{})
	// Whole, because it shows after a disaster what people were shown; not synced, because a
	// power cut takes one that a majority has, and the next one comes within a heartbeat.
	next := p.c.Checkpoint + ".new"
	err = os.WriteFile(next, signed, 0o600)
	if err == nil {
		err = os.Rename(next, p.c.Checkpoint)
	}
	if err != nil {
		p.c.Logger.Error("publish: write the checkpoint", "error", err)
	}
}

// countedAt is since when a checkpoint counts by its cosigners' clocks: so many as are
// needed cosigned it then or later, so that no smaller number of them can make an old
// one look new. A clock that is ahead of the one here does not make it newer than now.
func countedAt(cosigned []proof.Cosignature, needed int, now time.Time) time.Time {
	slices.SortFunc(cosigned, func(a, b proof.Cosignature) int { return cmp.Compare(b.Unix, a.Unix) })
	at := time.Unix(int64(cosigned[min(needed, len(cosigned))-1].Unix), 0)
	if at.After(now) {
		return now
	}
	return at
}

// takeWaiting looks again at a checkpoint that was ahead of this replica.
func (p *Publisher) takeWaiting() {
	p.mu.Lock()
	w := p.waiting
	p.waiting = published{}
	p.mu.Unlock()
	if w.note != nil {
		p.take(w.note)
	}
}
