package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/p2p"
	"carbonledger/state"
	"carbonledger/tx"
)

// onPeerReport handles a forced recovery that a peer has announced in its p2p hello. Errors are only logged.
func (n *Node) onPeerReport(r p2p.Report) {
	if err := n.handleNews(r); err != nil {
		n.log.Debug("node: ignored a peer's news", "error", err)
	}
}

// handleNews processes an untrusted report of a forced recovery, from a peer or a client. It acts only if the ledger
// accepts the recovery's signatures and the report shows that it was applied. It then retires the node, records a fork,
// or stops a node that lacks the recovery's file. The error is for the sender.
func (n *Node) handleNews(report p2p.Report) error {
	n.recoveryMu.Lock()
	defer n.recoveryMu.Unlock()
	if !n.recovery.checked {
		return errors.New("node: still starting: try again")
	}
	r, err := genesis.DecodeRefounding(report.News, n.recovery.founding.Hash)
	if err != nil {
		return fmt.Errorf("node: %w", err)
	}
	if r.VerifyApplied(report.Proof) {
		r.Applied = report.Proof
	}
	own, by := n.refounding, n.superseded.Load()
	if own != nil && (r.ID == own.ID || r.Number < own.Number) || by != nil && (by.Applied != nil || r.Applied == nil) {
		return nil
	}
	var s ledgerStanding
	err = n.viewLedger(func(v *state.View, now ledgerStanding) error {
		s = now
		return v.VerifyRefounding(r.Raw)
	})
	if err != nil {
		if s.canJoin(r) { // its ledger may be too old to know the current keys
			n.warnOnce("node: received a refounding that the ledger here cannot verify", "refounding", r.Number,
				"remedy", "if it is real, "+datadir.RefoundingFile(n.dir.Path())+" is missing or outdated: "+joinRemedy(n.dir.Path()))
		}
		return fmt.Errorf("node: not a valid refounding of this ledger: %w", err)
	}
	// Earlier releases send no proof. There, the validator that was to apply the refounding shows that it did
	// by running the network that the refounding names.
	voter, _ := r.Voter()
	if r.Applied == nil && (report.Network != r.ID || !bytes.Equal(report.Key, voter.NodeKey)) {
		n.warnOnce("node: ignored a refounding that is signed but not shown to be applied", "refounding", r.Number, "document", r.Document, "id", r.ID)
		return nil
	}
	switch {
	case own != nil && r.Number == own.Number && (s.has(own) || own.Applied != nil):
		return n.noteConflict(r)
	case s.canJoin(r):
		n.fail(n.needsFile(r.Number))
		return nil
	}
	return n.retire(r)
}

func (n *Node) warnOnce(message string, args ...any) {
	if !n.recovery.warned.Swap(true) {
		n.log.Warn(message, args...)
	}
}

// retire permanently removes this node from consensus, because the forced recovery r continued without it. r is written
// to disk before it is announced, so that a crash cannot undo the retirement.
func (n *Node) retire(r *genesis.Refounding) error {
	if err := r.Write(datadir.SupersededFile(n.dir.Path())); err != nil {
		return fmt.Errorf("node: record the refounding: %w", err)
	}
	n.host.SetNews(r.Raw, r.Applied)
	if n.superseded.Swap(r) != nil {
		return nil // it was retired already, and now has the proof
	}
	n.log.Error("node: retired", "because", superseded(r))
	n.fail(fmt.Errorf("%w: refounding %d", ErrSuperseded, r.Number))
	n.consensus.Supersede(superseded(r))
	n.host.Tell(r.Raw)
	return nil
}

// noteConflict records a fork and raises the alarm: r is a second applied forced recovery with the same number as the
// node's own. The node keeps serving, because only people can decide which side counts, and the other side may be gone
// already.
func (n *Node) noteConflict(r *genesis.Refounding) error {
	if n.recovery.conflict.Load() != nil || datadir.Withdrawn(n.dir.Path(), r.ID) {
		return nil
	}
	n.recovery.conflict.Store(r)
	n.log.Error("node: ALARM", "because", n.forkAlarm())
	if err := r.Write(datadir.ConflictFile(n.dir.Path())); err != nil {
		return fmt.Errorf("node: record the conflicting refounding: %w", err)
	}
	return nil
}

// forkAlarm describes the fork if the node knows of two conflicting forced recoveries. Otherwise it returns "".
func (n *Node) forkAlarm() string {
	other := n.recovery.conflict.Load()
	if other == nil {
		return ""
	}
	return api.DescribeFork(n.refounding.Refound, n.refounding.ID[:], other.Refound, other.ID[:])
}

// After a forced recovery, a node repeatedly announces it to the former validators. The pause between two rounds
// doubles from firstGreetingPause up to longestGreetingPause.
const firstGreetingPause, longestGreetingPause = time.Second, time.Minute

// watchRefounding waits until the ledger contains the node's forced recovery, and then keeps announcing it to the
// former validators. A former validator that comes back therefore retires, and one that applied a different recovery
// raises the fork alarm.
func (n *Node) watchRefounding() {
	if n.refounding == nil || n.superseded.Load() != nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	n.run(func() {
		<-n.stopping
		cancel()
	})
	wait := func(d time.Duration) bool {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(d):
			return true
		}
	}
	var former []tx.Validator
	for found := false; !found; {
		err := n.viewLedger(func(v *state.View, s ledgerStanding) (err error) {
			if s.has(n.refounding) {
				former, err = n.formerValidators(v)
				found = err == nil
			}
			return err
		})
		if err != nil { // a snapshot may be replacing the ledger
			n.log.Debug("node: look for the refounding in the ledger", "error", err)
		}
		if !found && !wait(servingEvery) {
			return
		}
	}
	n.recoveryMu.Lock()
	if n.superseded.Load() == nil {
		n.announce()
	}
	n.recoveryMu.Unlock()
	for pause := firstGreetingPause; ; pause = min(2*pause, longestGreetingPause) {
		if alarm := n.forkAlarm(); alarm != "" {
			n.log.Error("node: ALARM", "because", alarm)
		}
		n.greet(ctx, former)
		if !wait(pause) {
			return
		}
	}
}

// formerValidators returns the validator set that the node's forced recovery replaced. It returns nil in a drill.
func (n *Node) formerValidators(v *state.View) ([]tx.Validator, error) {
	all, err := v.ValidatorsSince(0)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	// A drill runs a copy of the ledger under its own genesis document, and must not contact the real validators.
	founder := n.recovery.founding.Validators[0]
	if !slices.ContainsFunc(all[0], func(o tx.Validator) bool { return bytes.Equal(o.NodeKey, founder.NodeKey) }) {
		return nil, nil
	}
	since, err := v.ValidatorsSince(n.refounding.Kept.Height)
	if err != nil || len(since) == 0 {
		return nil, err
	}
	return since[0], nil
}

// greet exchanges announcements of forced recoveries with the former validators, except those whose address a current
// validator has taken over.
func (n *Node) greet(ctx context.Context, former []tx.Validator) {
	current := n.consensus.Validators()
	var all sync.WaitGroup
	for _, v := range former {
		if slices.ContainsFunc(current, func(c tx.Validator) bool { return c.Address == v.Address }) {
			continue
		}
		all.Go(func() {
			if err := n.host.Greet(ctx, p2p.Peer{Name: v.Name, Key: v.NodeKey, Address: v.Address}); err != nil {
				n.log.Debug("node: former validator unreachable", "error", err)
			}
		})
	}
	all.Wait()
}

// Refounding returns the number of the forced recovery that this node follows, or 0, and the signed transaction of the
// newest recovery that it knows. That is a later recovery if one has retired the node.
func (b *backend) Refounding() (number uint32, newest []byte) {
	if r := b.n.refounding; r != nil {
		number, newest = r.Number, r.Raw
	}
	if r := b.n.superseded.Load(); r != nil {
		newest = r.Raw
	}
	return number, newest
}

func (b *backend) Hear(raw []byte) error { return b.HearApplied(raw, nil) }

func (b *backend) HearApplied(raw, proof []byte) error {
	return b.n.handleNews(p2p.Report{News: raw, Proof: proof})
}

func (b *backend) Recovery() (s api.RecoveryStatus) {
	if r := b.n.refounding; r != nil {
		s.ID = r.ID[:]
	}
	if proof := b.n.recovery.applied.Load(); proof != nil {
		s.Applied = *proof
	}
	if r := b.n.superseded.Load(); r != nil {
		s.Retired, s.Applied = true, r.Applied
	}
	if r := b.n.recovery.conflict.Load(); r != nil {
		s.Conflict = r.Raw
	}
	return s
}
