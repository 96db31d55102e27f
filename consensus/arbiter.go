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

// arbiter connects the book of disputes to the network and the disk. It exchanges testimony with the peers, keeps the
// evidence (evidence.go), and stops a replica that is wrong by itself (divergence.go).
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

	// exchanges overlap, so that one that hangs on a broken link does not delay the next.
	exchanges limited.Turns
	judging   atomic.Bool
	// savedSummary summarizes the verdict and the proofs at their last save.
	savedSummary string

	mu sync.Mutex
	// proofsSent names the proofs that each peer has been shown since it connected.
	proofsSent map[string][]string
	// source sent the newest block when the dispute began; it is empty if this node led.
	source string
}

// connected repeats at once what a peer may have missed.
func (a *arbiter) connected(peer string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.proofsSent, peer)
	nudge(a.disputes.changed)
}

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
				a.judge(ctx, verdict.Height)
			})
		}
		if err := a.saveVerdict(verdict); err != nil {
			a.life.fail(err)
		}
	}
}

// noteSource is called when a dispute has begun or ended.
func (a *arbiter) noteSource() {
	_, source := a.filter.lastSenders()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.source = source
}

// startExchanges addresses every peer during a dispute, and otherwise opponents and those that lack a proof.
func (a *arbiter) startExchanges(withholding bool) {
	proofs := fileNames(a.disputes.book.Proofs())
	for _, v := range a.validators.all() {
		a.mu.Lock()
		lacksProofs := len(proofs) > 0 && !slices.Equal(a.proofsSent[v.Name], proofs)
		a.mu.Unlock()
		due := withholding || (lacksProofs || a.disputes.book.Opposes(v)) && a.agreement.silence(v.Name) < 2*a.cfg.Timing.Lease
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
	a.disputes.book.Hear(with.Name, reply.Testimony) // an earlier release has none
	a.mu.Lock()
	defer a.mu.Unlock()
	a.proofsSent[with.Name] = fileNames(t.Proofs)
}

// answer is the other side of an exchange.
func (a *arbiter) answer(from string, t dispute.Testimony) dispute.Testimony {
	a.agreement.verifyDeferred()
	a.disputes.book.Hear(from, t)
	reply := a.disputes.book.Answer()
	for _, height := range t.Sign {
		reply.Ours = append(reply.Ours, a.sign(height)...)
	}
	return reply
}

// sign attests a block of this replica's history, or its head if that is lower. It returns nothing if it cannot.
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

// problem describes the dispute that withholds receipts; it is empty if there is none.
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
		if p.differs != 0 {
			text += fmt.Sprintf("; %s has a different hash at height %d", v.Name, p.differs)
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

// continuesElsewhere reports whether a peer gives receipts on another history. A peer on this history also reports no
// dispute until it notices the fork, and so may the copy on this side of a validator that runs twice.
func (a *arbiter) continuesElsewhere(v tx.Validator, p *peer) bool {
	reportsThisHistory := p.latest.Height <= p.matched
	return a.agreement.reachable(p) && !p.disputed && !reportsThisHistory && a.disputes.book.Opposes(v)
}
