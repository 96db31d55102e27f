package consensus

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"carbonledger/tx"
)

// IntroducedStreams are the names of the streams that a validator may open here
// which this node knows by introduction alone: those of blocks and snapshots, and of the questions
// without whose answers it cannot start.
func IntroducedStreams() []string { return []string{raftStream, askStream} }

// A node knows the other validators from its own ledger. That list is too old
// after it was down for long, or, in a new node, is that of genesis: when a
// validator that it lacks leads, it could never learn of it. So validators are
// introduced: by a majority of the voters that the node does know, each asked
// over its own authenticated stream, by the validator chain, or by a file that they signed.

// discovery learns the current validators while the local ledger's list is too old to follow the leader.
type discovery struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	validators *validatorSet
	asker      *asker
	agreement  *agreement

	// searching is set while a search runs.
	searching atomic.Bool
	// unsigned asks for a search, because too few known voters had signed a snapshot.
	unsigned atomic.Bool
	// unverified is the height of the last such snapshot.
	unverified atomic.Uint64
	// outdated is advice for the operator if a minority of voters lists unknown validators; otherwise nil or empty.
	outdated atomic.Pointer[string]
}

// refresh asks the voters for the validators that they list, while this node hears no
// leader, or is sent a snapshot that others have signed, and takes those that a majority of
// them lists alike. Once it is as far as the others, its own ledger lists them all.
func (d *discovery) refresh(ready func() bool) {
	leader := d.raft.leader()
	_, listed := d.validators.find(leader)
	switch {
	case leader != "" && listed && d.raft.hasLeaderContact() && !d.unsigned.Load():
		if len(d.validators.introduced()) > 0 && ready() && d.agreement.caughtUp() {
			d.validators.setIntroduced(nil)
		}
		return
	case leader != "" && d.raft.hasLeaderContact() && !d.unsigned.Load() || d.searching.Swap(true):
		return
	}
	d.unsigned.Store(false)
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

// outdatedAdvice is what to add where no leader is heard: too few know better who could be.
func (d *discovery) outdatedAdvice() string {
	if p := d.outdated.Load(); p != nil {
		return *p
	}
	return ""
}

// pollVoters returns the validators that a majority of the voters lists alike, if this
// node's ledger, at a lower height, lacks one of them; and what an operator must hear
// where such are listed, but by too few.
func (d *discovery) pollVoters(ctx context.Context) (found []tx.Validator, outdated string) {
	own := d.stores.ledger().Head().Height
	voters := d.validators.voters()
	if r := d.cfg.Refounding; r != nil && own <= r.Kept.Height {
		voters = votersOf(r.Validators) // the ledger here lists those that were lost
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
				continue // one voice, however often
			}
			at := slices.IndexFunc(votes, func(o vote) bool { return o.validator.Equal(&v) })
			if at < 0 {
				votes, at = append(votes, vote{validator: v}), len(votes)
			}
			votes[at].count++
		}
	}
	listed, anyUnknown := d.validators.all(), false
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

// snapshotUnverified records that too few known voters had signed a snapshot. The voters may have changed since.
func (d *discovery) snapshotUnverified(height uint64) {
	d.unverified.Store(height)
	d.unsigned.Store(true)
}

// introductionAdvice names the remedy while this node is behind a snapshot that it could not verify.
func (d *discovery) introductionAdvice(height uint64) string {
	if d.unverified.Load() <= height {
		return ""
	}
	return `; too few of the voters known here signed the leader's snapshot: if this lasts, restart with --introduce (see "carbonledger introduction")`
}
