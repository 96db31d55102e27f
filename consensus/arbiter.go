package consensus

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/tx"
	"carbonledger/tx/limited"
)

// arbiter acts on conflicts between the validators' histories, which dispute.Book records. It exchanges testimony
// (signed evidence) with the peers, saves proofs of double signing (arbiter_evidence.go), and stops this replica if it
// has diverged from the majority (arbiter_divergence.go).
type arbiter struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	persisted  *persistedState
	history    *localHistory
	validators *validatorSet
	asker      *asker
	disputes   *disputes
	agreement  *agreement
	filter     *messageFilter
	handover   *handover
	proposer   *proposer

	// exchanges limits the concurrent exchanges of evidence with each peer. Several may overlap, so that one that hangs
	// on a broken link does not delay the next.
	exchanges limited.Turns
	// judging is set while a goroutine runs judge, which decides whether this replica has diverged.
	judging atomic.Bool
	// savedSummary describes the dispute verdict and the proofs of double signing as last saved, so that a change can
	// be detected.
	savedSummary string

	mu sync.Mutex
	// proofsSent holds, by peer name, the file names of the double-signing proofs that were sent to that peer since it
	// last connected.
	proofsSent map[string][]string
	// source names the last peer that had sent this node a block when the current dispute began. It is empty if no peer
	// had sent one since this node started.
	source string
}

// connected is called when a peer has opened a report stream. It makes the arbiter resend at once the evidence that the
// peer may have missed.
func (a *arbiter) connected(peer string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.proofsSent, peer)
	nudge(a.disputes.changed)
}

// run is the arbiter's main loop. Twice per lease, and whenever a dispute changes, it exchanges evidence with the
// peers, checks whether this replica has diverged, and saves the verdict.
func (a *arbiter) run(ctx context.Context) {
	tick := time.NewTicker(a.cfg.Timing.Lease / 2)
	defer tick.Stop()
	for withholding := a.disputes.withholdsReceipts(); ; {
		select {
		case <-ctx.Done():
			return
		case <-a.life.done:
			return
		case <-a.disputes.changed:
			a.agreement.wakeWaiters() // a dispute may have begun and ended since the last pass
		case <-tick.C:
			a.disputes.book.Expire(a.cfg.Timing.Lease)
		}
		verdict := a.disputes.book.Verdict()
		if withholding != (verdict.Height != 0) {
			withholding = !withholding
			a.noteSource()
		}
		a.startExchanges(withholding)
		if withholding && !a.judging.Swap(true) {
			a.life.run(func(ctx context.Context) {
				defer a.judging.Store(false)
				a.checkDivergence(ctx, verdict.Height)
			})
		}
		if err := a.saveVerdict(verdict); err != nil {
			a.life.fail(err)
		}
	}
}

// noteSource records which peer sent the newest block, for the description of a fork in Status. It is called when a
// dispute has begun or ended.
func (a *arbiter) noteSource() {
	_, source := a.filter.lastSenders()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.source = source
}

// startExchanges starts exchanges of evidence in the background. While this node is withholding receipts, it contacts
// every peer. Otherwise it contacts the reachable peers that are on a conflicting history, or that have not been sent
// the current proofs of double signing.
func (a *arbiter) startExchanges(withholding bool) {
	proofs := fileNames(a.disputes.book.Proofs())
	for _, v := range a.validators.all() {
		a.mu.Lock()
		lacksProofs := len(proofs) > 0 && !slices.Equal(a.proofsSent[v.Name], proofs)
		a.mu.Unlock()
		due := withholding || (lacksProofs || a.disputes.book.Opposes(v)) && a.agreement.sinceLastReport(v.Name) < 2*a.cfg.Timing.Lease
		if !due || v.Name == a.cfg.Name {
			continue
		}
		if end, ok := a.exchanges.Take(v.Name); ok {
			a.life.run(func(ctx context.Context) {
				defer end()
				a.exchange(ctx, v)
			})
		}
	}
}

// exchange sends this node's testimony (attestations and proofs of double signing) to a peer, and records the testimony
// in the reply. It gives up after one lease.
func (a *arbiter) exchange(ctx context.Context, with tx.Validator) {
	ctx, cancel := context.WithTimeout(ctx, a.cfg.Timing.Lease)
	defer cancel()
	a.agreement.verifyDeferred()
	t, height := a.disputes.book.Question(with)
	t.Ours = append(t.Ours, a.sign(height)...)
	var reply answer
	if a.asker.ask(ctx, with.Name, question{Testimony: &t}, &reply) != nil {
		return
	}
	a.disputes.book.Hear(with.Name, reply.Testimony) // empty if the peer runs an earlier release
	a.mu.Lock()
	defer a.mu.Unlock()
	a.proofsSent[with.Name] = fileNames(t.Proofs)
}

// answer records the testimony (signed evidence) that the peer from has sent, and returns this node's own, including
// attestations of the heights that the peer requested.
func (a *arbiter) answer(from string, t dispute.Testimony) dispute.Testimony {
	a.agreement.verifyDeferred()
	a.disputes.book.Hear(from, t)
	reply := a.disputes.book.Answer()
	for _, height := range t.Sign {
		reply.Ours = append(reply.Ours, a.sign(height)...)
	}
	return reply
}

// sign returns a new attestation of this replica's running hash at height, or at its attested height if that is lower.
// The result has one element, or is nil if there is no such hash or signing fails.
func (a *arbiter) sign(height uint64) []tx.Attestation {
	height = min(height, a.agreement.attested().Height)
	hash, known, err := a.stores.hashAt(height)
	if height == 0 || !known || err != nil {
		return nil
	}
	own := tx.Attestation{Validator: a.cfg.Name, Height: height, Hash: hash[:], Stored: a.persisted.stored()}
	if own.Signature, err = a.cfg.Key.Sign(tx.AttestMessage(a.cfg.Founding.Hash, &own)); err != nil {
		return nil
	}
	return []tx.Attestation{own}
}

// problem describes, for the operator, the fork because of which this node withholds receipts. It returns "" if there
// is none.
func (a *arbiter) problem(view peerView) string {
	height := a.disputes.book.Verdict().Height
	if height == 0 {
		return ""
	}
	text := fmt.Sprintf("fork: replicas differ at height %d and no majority is known", height)
	a.mu.Lock()
	if a.source != "" {
		text += "; the newest blocks here came from " + a.source
	}
	a.mu.Unlock()
	continuing := 0
	for _, v := range a.validators.all() {
		p := view.peer(v.Name)
		if p.differsAt != 0 {
			text += fmt.Sprintf("; %s has a different hash at height %d", v.Name, p.differsAt)
		}
		if v.Voter && a.continuesElsewhere(v, p) {
			continuing++
		}
	}
	text += "; keep this data directory, because its blocks may have receipts"
	if continuing > len(a.validators.voters())/2 {
		text += `; if the majority goes on without this validator, a new one ("carbonledger init node") can join it`
	}
	return text
}

// continuesElsewhere reports whether a reachable peer is returning receipts on a conflicting history. It is not enough
// that the peer reports no dispute. A peer on the local history does the same until it notices the fork, and so may the
// instance on this side of a validator that runs twice.
func (a *arbiter) continuesElsewhere(v tx.Validator, p *peer) bool {
	reportsThisHistory := p.latest.Height <= p.matched
	return a.agreement.reachable(p) && !p.disputed && !reportsThisHistory && a.disputes.book.Opposes(v)
}
