package consensus

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// unhurried is how far apart blocks are while a validator that is heard has not caught up.
// Raft sends it a few at a time and waits for the answer: a leader that makes many small ones
// would keep it behind for ever. They are fewer then, and larger.
const unhurried = 20 * time.Millisecond

// caughtUp is for how long the leader takes its time after none was seen to be behind: the
// newcomer needs a moment in which it has the newest block.
const caughtUp = 2 * time.Second

// maxGap is the most that one block moves ledger time (state.Ledger): a leader
// that finds a larger gap closes it with empty blocks.
const maxGap = 10 * time.Minute

// flight is a proposed block.
type flight struct {
	block *proposal
	began time.Time
	// executed receives one value. If that is nil, applied is the outcome here.
	executed chan error
	applied  *state.Applied
}

// followOffice works as leader whenever Raft says that this node is one.
func (n *Node) followOffice(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case leads := <-n.raft.LeaderCh():
			for leads {
				leads = n.holdOffice(ctx)
			}
		}
	}
}

// holdOffice proposes blocks until Raft has news of the office. It returns
// whether the news is a new office: Raft tells only the newest.
func (n *Node) holdOffice(ctx context.Context) (again bool) {
	office, stop := context.WithCancel(ctx)
	over := make(chan struct{})
	go func() { defer close(over); n.keepLeading(office) }()
	defer func() { stop(); <-over }()
	select {
	case <-ctx.Done():
		return false
	case again = <-n.raft.LeaderCh():
		return again
	}
}

// keepLeading leads until the office ends. It tries again after a failed block, or while there is no network time.
func (n *Node) keepLeading(ctx context.Context) {
	for ctx.Err() == nil && !n.life.stoppedProposing.Load() {
		n.lead(ctx)
		select {
		case <-ctx.Done():
		case <-time.After(n.cfg.Timing.Lease / 8):
		}
	}
}

// takeOffice reports whether this leader can propose. It needs network time, and first executes everything that
// earlier leaders committed, so that the head stamped into blocks is its own.
func (n *Node) takeOffice(ctx context.Context) bool {
	if !n.timekeeper.updateClock() {
		return false
	}
	// After a handover there is usually nothing left to execute, and waiting would cost two round trips. The barrier is
	// written anyway, because a node that has restarted can take no snapshot before such an entry.
	barrier := n.raft.Barrier(0)
	if !n.history.executedUpTo(n.raft.LastIndex()) && n.raft.settled(barrier) != nil {
		return false
	}
	n.timekeeper.updateClock() // the executed blocks may break a tie between clocks
	return ctx.Err() == nil && !n.life.stoppedProposing.Load()
}

// lead proposes blocks until the office ends.
func (n *Node) lead(ctx context.Context) {
	if !n.takeOffice(ctx) {
		return
	}
	n.cfg.Logger.Debug("consensus: leads", "node", n.cfg.Name, "height", n.stores.ledger().Head().Height)
	n.pool.open()
	ctx, cancel := context.WithCancel(ctx)
	flights := make(chan flight, maxInFlight)
	landed := make(chan struct{})
	pace := n.pace
	defer pace.clear()
	go func() { defer close(landed); n.land(ctx, cancel, flights, pace) }()
	defer func() { cancel(); close(flights); <-landed }()
	defer n.pool.shut(ErrNoLeader)
	idle := time.NewTicker(max(n.cfg.Timing.Idle/4, time.Millisecond))
	defer idle.Stop()
	last, behind := time.Now().Add(-n.cfg.Timing.Idle/4), time.Time{}
	for {
		if n.agreement.trailed() {
			behind = time.Now()
		}
		if time.Since(behind) < caughtUp && !pause(ctx, unhurried-time.Since(last)) {
			return
		}
		// The block is judged and stamped by one reading. Blocks in flight can only narrow the gap.
		stamp := n.clock.now()
		catchingUp := n.timekeeper.catchingUp(stamp)
		if n.cautious() && !pace.idle() || !pace.begin(catchingUp) {
			select {
			case <-ctx.Done():
				return
			case <-pace.landed:
			}
			continue
		}
		b := new(proposal)
		if !catchingUp {
			b = n.pool.take()
		}
		if len(b.raws) == 0 && !n.emptyBlockDue(stamp, last) {
			// A block on its way may do the due work itself, so that is judged only once all have landed.
			if wait := n.untilWork(pace.alone()); wait > 0 {
				pace.release()
				if !n.awaitBusiness(ctx, pace, idle.C, wait) {
					return
				}
				continue
			}
		}
		if err := n.clearBlock(ctx, stamp, b, pace.alone()); errors.Is(err, errTryAlone) {
			pace.release()
			continue
		} else if err != nil {
			return
		}
		last = time.Now()
		f, err := n.proposeBlock(stamp, b)
		if err != nil {
			n.pool.fail(b, err)
			return
		}
		if flights <- f; ctx.Err() != nil {
			return
		}
	}
}

// noWork is the wait when no time-driven work is in sight.
const noWork = time.Duration(math.MaxInt64)

// untilWork is how long it is until time-driven work needs an empty block; 0 or less if it does now.
func (n *Node) untilWork(ask bool) time.Duration {
	if !ask || n.agreement.lacksSite() != nil {
		return noWork
	}
	ledger := n.stores.ledger()
	at, ok, err := ledger.NextWork()
	switch {
	case err != nil || !ok: // a failing store stops the node when it applies the next block
		return noWork
	case at <= ledger.Head().Time:
		return 0
	case n.cfg.Founding.ScriptClock:
		return noWork
	}
	return time.UnixMilli(int64(at)).Sub(n.clock.now())
}

// awaitBusiness waits until there may be a reason for a block. It returns false when the office ends.
func (n *Node) awaitBusiness(ctx context.Context, pace *pace, idle <-chan time.Time, untilWork time.Duration) bool {
	var work <-chan time.Time
	if untilWork != noWork {
		work = time.After(untilWork)
	}
	select {
	case <-ctx.Done():
		return false
	case <-n.pool.arrived:
	case <-pace.landed:
	case <-idle:
	case <-work:
	}
	return true
}

// trailed says whether a validator that is heard has yet to catch up.
func (a *agreement) trailed() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.ContainsFunc(a.validators.all(), func(v tx.Validator) bool {
		p := a.peer(v.Name)
		return v.Name != a.cfg.Name && a.fresh(p) && p.height+maxLag < a.own.Height
	})
}

// emptyBlockDue says whether ledger time needs a block without transactions:
// only on a wall clock, when idle for a minute or far behind. Nobody could be shown the
// state that it leaves where a second site is asked for and does not answer.
func (n *Node) emptyBlockDue(now, last time.Time) bool {
	if n.cfg.Founding.ScriptClock || n.agreement.lacksSite() != nil {
		return false
	}
	// The lag counts too, so that changes of leader do not put the next block off. It is settled only once the last
	// block has landed.
	idle := n.cfg.Timing.Idle
	return time.Since(last) >= idle || n.timekeeper.ledgerLag(now) > idle && time.Since(last) >= idle/4 || n.timekeeper.catchingUp(now)
}

// catchingUp reports whether a block stamped now would trail its stamp. Such a block takes no transactions.
func (tk *timekeeper) catchingUp(now time.Time) bool { return tk.ledgerLag(now) > maxGap }

func (n *Node) proposeBlock(stamp time.Time, b *proposal) (flight, error) {
	if n.life.stoppedProposing.Load() {
		return flight{}, ErrNoLeader
	}
	head := n.stores.ledger().Head()
	block := tx.Block{
		Proposer:      n.cfg.Name,
		Stamp:         tx.Instant(stamp.UnixMilli()),
		AppliedHeight: head.Height,
		AppliedHash:   head.Hash,
		Transactions:  b.raws,
	}
	raw, err := block.Marshal()
	if err != nil {
		panic(fmt.Sprintf("consensus: encode a block: %v", err))
	}
	future := n.raft.Apply(raw, 0)
	f := flight{block: b, began: time.Now(), executed: make(chan error, 1), applied: new(state.Applied)}
	go func() { f.executed <- n.awaitExecution(f, future) }()
	return f, nil
}

// awaitExecution runs beside land, so that forwarded requests do not wait for the agreement on earlier blocks.
func (n *Node) awaitExecution(f flight, future raft.ApplyFuture) error {
	if err := n.raft.settled(future); err != nil {
		n.cfg.Logger.Warn("consensus: a block was not committed here", "error", err)
		return outcome(err)
	}
	var ok bool
	if *f.applied, ok = future.Response().(state.Applied); !ok {
		return ErrUnknownOutcome
	}
	f.block.addWithheld(f.applied, n.cfg.Founding.ScriptClock)
	n.pool.executed(f.block, f.applied)
	n.pace.blockExecuted()
	return nil
}

// land waits for the blocks in order and answers their requests: with receipts
// only when a majority executed the block alike.
func (n *Node) land(ctx context.Context, cancel context.CancelFunc, flights <-chan flight, pace *pace) {
	// After a handover, the reports on the last blocks are still on their way.
	agreeing, giveUp := context.WithCancel(n.life.ctx)
	defer giveUp()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(n.cfg.Timing.Lease/8, giveUp) })()
	for f := range flights {
		err := <-f.executed
		if err == nil && n.agreement.waitAgreed(agreeing, f.applied.Height) != nil {
			err = ErrUnknownOutcome
		}
		if err != nil {
			n.pool.fail(f.block, err)
			cancel()
			continue
		}
		n.pool.answer(f.block, f.applied) // first, so that the next block can have what this one handed back
		// A block goes to the others and back twice. What it took beyond that it waited for processors,
		// and more blocks on the way would only be smaller.
		pace.end(min(time.Since(f.began), 1+2*n.transport.roundTrip()))
	}
}

// outcome of a block that Raft answered with an error: nothing happened where
// Raft refused it before it wrote it to its log.
func outcome(err error) error {
	if errors.Is(err, raft.ErrNotLeader) {
		return ErrNoLeader
	}
	return ErrUnknownOutcome
}

// stopProposing makes a leader stop before it hands over.
func (n *Node) stopProposing() {
	n.life.stoppedProposing.Store(true)
	n.pool.shut(ErrNoLeader)
}
