package consensus

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"carbonledger/tx"
)

// IntroducedStreams returns the names of the streams that a validator may open to this node although the local ledger
// does not list it, for example because it is known only from an introduction (a signed validator-set update). They
// carry Raft's entries and snapshots, and the queries that the validator needs in order to start.
func IntroducedStreams() []string { return []string{raftStream, askStream} }

// A node knows the other validators from its own ledger. That list is outdated after a long downtime, and in a new node
// it is the list of genesis. If the leader is not on it, the node could never catch up. So a node also learns of
// validators ("introduces" them) from three other sources: a majority of the voters that it does know, each queried
// over its own authenticated stream; the validator chain; or a file that those voters signed.

// discovery learns the current validators while the local ledger's list is too old to follow the leader.
type discovery struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	validators *validatorSet
	asker      *asker
	agreement  *agreement

	// searching is set while a background search for the current validators runs.
	searching atomic.Bool
	// searchRequested requests a search for the current validators, because too few known voters had signed a received
	// snapshot.
	searchRequested atomic.Bool
	// unverifiedHeight is the height of the last received snapshot that too few known voters had signed, or 0.
	unverifiedHeight atomic.Uint64
	// outdated is advice for the operator if a minority of voters lists unknown validators; otherwise nil or empty.
	outdated atomic.Pointer[string]
}

// refresh starts a background search for the current validators if this node has no contact with a leader, or has
// received a snapshot that too few known voters had signed. The search tries the validator chain, and then polls the
// known voters. Once the node is ready and has caught up, its own ledger is current, and refresh drops the learned
// list.
func (d *discovery) refresh(ready func() bool) {
	leader := d.raft.leader()
	_, listed := d.validators.find(leader)
	switch {
	case leader != "" && listed && d.raft.hasLeaderContact() && !d.searchRequested.Load():
		if len(d.validators.introduced()) > 0 && ready() && d.agreement.caughtUp() {
			d.validators.setIntroduced(nil)
		}
		return
	case leader != "" && d.raft.hasLeaderContact() && !d.searchRequested.Load() || d.searching.Swap(true):
		return
	}
	d.searchRequested.Store(false)
	begun := d.life.run(func(ctx context.Context) {
		defer d.searching.Store(false)
		if d.validators.followChain() != nil {
			d.outdated.Store(nil)
			return
		}
		found, outdated := d.pollVoters(ctx)
		d.outdated.Store(&outdated)
		if len(found) > 0 {
			d.validators.setIntroduced(found)
		}
	})
	if !begun {
		d.searching.Store(false)
	}
}

// outdatedAdvice returns advice to append to the report of a missing leader or quorum, if some voters list a validator
// that this node does not know, but too few to be trusted. Otherwise it returns "".
func (d *discovery) outdatedAdvice() string {
	if p := d.outdated.Load(); p != nil {
		return *p
	}
	return ""
}

// pollVoters queries the known voters for their lists of validators, and ignores the voters that are not ahead of this
// replica. found holds the validators that a majority lists identically, or is nil if the local ledger already has them
// all. In that case outdated holds advice for the operator if a minority lists an unknown validator.
func (d *discovery) pollVoters(ctx context.Context) (found []tx.Validator, outdated string) {
	own := d.stores.ledger().Head().Height
	voters := d.validators.voters()
	if r := d.cfg.Refounding; r != nil && own <= r.Kept.Height {
		voters = votersOf(r.Validators) // the local ledger still lists the voters from before the forced recovery
	}
	type vote struct {
		validator tx.Validator
		count     int
	}
	var votes []vote
	for s, a := range poll(ctx, servers(voters), d.asker.askFunc(ctx, question{Validators: true})) {
		if a.Height <= own || string(s.Address) == d.cfg.Name {
			continue
		}
		for i, v := range a.Validators {
			if slices.ContainsFunc(a.Validators[:i], func(o tx.Validator) bool { return o.Name == v.Name }) {
				continue // a voter counts once for a name, even if it repeats the name
			}
			at := slices.IndexFunc(votes, func(o vote) bool { return o.validator.Equal(&v) })
			if at < 0 {
				at = len(votes)
				votes = append(votes, vote{validator: v})
			}
			votes[at].count++
		}
	}
	listed := d.validators.all()
	anyUnknown := false
	for _, o := range votes {
		known := slices.ContainsFunc(listed, func(w tx.Validator) bool { return w.Equal(&o.validator) })
		switch {
		case o.count > len(voters)/2:
			found = append(found, o.validator)
			if !known {
				d.cfg.Logger.Info("consensus: introduced", "validator", o.validator.Name, "by", o.count, "of", len(voters))
				anyUnknown = true
			}
		case known:
		default:
			outdated = fmt.Sprintf("; %s was admitted according to %d of the %d voters known here, too few to trust: "+
				"stop this node and start it with --introduce (see \"carbonledger introduction\")", o.validator.Name, o.count, len(voters))
		}
	}
	if anyUnknown {
		return found, ""
	}
	return nil, outdated
}

// snapshotUnverified records that too few known voters had signed the received snapshot of the given height. It
// requests a search for the current validators, because the voters may have changed.
func (d *discovery) snapshotUnverified(height uint64) {
	d.unverifiedHeight.Store(height)
	d.searchRequested.Store(true)
}

// introductionAdvice returns advice to restart with a signed validator-set update if height, this replica's, is below
// that of a snapshot whose signers it could not verify. Otherwise it returns "".
func (d *discovery) introductionAdvice(height uint64) string {
	if d.unverifiedHeight.Load() <= height {
		return ""
	}
	return `; too few of the voters known here signed the leader's snapshot: ` +
		`if this lasts, restart with --introduce (see "carbonledger introduction")`
}
