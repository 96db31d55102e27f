package consensus

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// slowdownGap is how far apart blocks are while a validator that is heard has not caught up.
// Raft sends it a few at a time and waits for the answer: a leader that makes many small ones
// would keep it behind for ever. They are fewer then, and larger.
const slowdownGap = 20 * time.Millisecond

// slowdownPeriod is for how long the leader takes its time after none was seen to be behind: the
// newcomer needs a moment in which it has the newest block.
const slowdownPeriod = 2 * time.Second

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

// proposer is active while this node leads. It takes blocks from the pool, proposes them to Raft, and answers their
// requests once a majority has agreed on the outcome.
type proposer struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	history    *localHistory
	validators *validatorSet
	stages     *stages
	pace       *pace
	pool       *pool
	agreement  *agreement
	timekeeper *timekeeper
	transport  *transport
	handover   *handover

	trials trials
	// dueWorkPanics is the height of the last block that this node could not propose, because its due work panicked.
	dueWorkPanics atomic.Uint64
	// idleLeader is set while this node leads, and has been refusing transactions for over a lease.
	idleLeader atomic.Bool
}

// run works as leader whenever Raft says that this node is one.
func (pr *proposer) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case leads := <-pr.raft.LeaderCh():
			for leads {
				leads = pr.leadUntilChange(ctx)
			}
		}
	}
}

// leadUntilChange proposes blocks until Raft has news of the office. It returns
// whether the news is a new office: Raft tells only the newest.
func (pr *proposer) leadUntilChange(ctx context.Context) (again bool) {
	leading, stop := context.WithCancel(ctx)
	over := make(chan struct{})
	go func() { defer close(over); pr.keepLeading(leading) }()
	defer func() { stop(); <-over }()
	select {
	case <-ctx.Done():
		return false
	case again = <-pr.raft.LeaderCh():
		return again
	}
}

// keepLeading leads until the office ends. It tries again after a failed block, or while there is no network time.
func (pr *proposer) keepLeading(ctx context.Context) {
	for ctx.Err() == nil && !pr.life.proposingStopped.Load() {
		pr.lead(ctx)
		pause(ctx, pr.cfg.Timing.Lease/8)
	}
}

// prepare reports whether this leader can propose. It needs network time, and first executes everything that
// earlier leaders committed, so that the head stamped into blocks is its own.
func (pr *proposer) prepare(ctx context.Context) bool {
	if !pr.timekeeper.update() {
		return false
	}
	// After a handover there is usually nothing left to execute, and waiting would cost two round trips. The barrier is
	// written anyway, because a node that has restarted can take no snapshot before such an entry.
	barrier := pr.raft.Barrier(0)
	if !pr.history.executedUpTo(pr.raft.LastIndex()) && pr.raft.await(barrier) != nil {
		return false
	}
	pr.timekeeper.update() // the executed blocks may break a tie between clocks
	return ctx.Err() == nil && !pr.life.proposingStopped.Load()
}

// lead proposes blocks until the office ends.
func (pr *proposer) lead(ctx context.Context) {
	if !pr.prepare(ctx) {
		return
	}
	pr.cfg.Logger.Debug("consensus: leads", "node", pr.cfg.Name, "height", pr.stores.ledger().Head().Height)
	pr.pool.open()
	ctx, cancel := context.WithCancel(ctx)
	flights := make(chan flight, maxInFlight)
	answered := make(chan struct{})
	defer pr.pace.clear()
	go func() { defer close(answered); pr.answerBlocks(ctx, cancel, flights) }()
	defer func() { cancel(); close(flights); <-answered }()
	defer pr.pool.shut(ErrNoLeader)
	idle := time.NewTicker(max(pr.cfg.Timing.Idle/4, time.Millisecond))
	defer idle.Stop()
	last, behind := time.Now().Add(-pr.cfg.Timing.Idle/4), time.Time{}
	for {
		if pr.agreement.peerLags() {
			behind = time.Now()
		}
		if time.Since(behind) < slowdownPeriod && !pause(ctx, slowdownGap-time.Since(last)) {
			return
		}
		// The block is judged and stamped by one reading. Blocks in flight can only narrow the gap.
		stamp := pr.timekeeper.now()
		catchingUp := pr.timekeeper.catchingUp(stamp)
		if pr.cautious() && !pr.pace.idle() || !pr.pace.begin(catchingUp) {
			select {
			case <-ctx.Done():
				return
			case <-pr.pace.freed:
			}
			continue
		}
		b := new(proposal)
		if !catchingUp {
			b = pr.pool.take()
		}
		if len(b.raws) == 0 && !pr.emptyBlockDue(stamp, last) {
			// A block on its way may do the due work itself, so that is judged only once all have landed.
			if wait := pr.untilWork(pr.pace.alone()); wait > 0 {
				pr.pace.release()
				if !pr.awaitWork(ctx, idle.C, wait) {
					return
				}
				continue
			}
		}
		if err := pr.approveBlock(ctx, stamp, b, pr.pace.alone()); errors.Is(err, errTryAlone) {
			pr.pace.release()
			continue
		} else if err != nil {
			return
		}
		last = time.Now()
		f, err := pr.proposeBlock(stamp, b)
		if err != nil {
			pr.pool.fail(b, err)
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
func (pr *proposer) untilWork(alone bool) time.Duration {
	if !alone || pr.agreement.checkSites() != nil {
		return noWork
	}
	ledger := pr.stores.ledger()
	at, ok, err := ledger.NextWork()
	switch {
	case err != nil || !ok: // a failing store stops the node when it applies the next block
		return noWork
	case at <= ledger.Head().Time:
		return 0
	case pr.cfg.Founding.ScriptClock:
		return noWork
	}
	return time.UnixMilli(int64(at)).Sub(pr.timekeeper.now())
}

// awaitWork waits until there may be a reason for a block. It returns false when the office ends.
func (pr *proposer) awaitWork(ctx context.Context, idle <-chan time.Time, untilWork time.Duration) bool {
	var work <-chan time.Time
	if untilWork != noWork {
		work = time.After(untilWork)
	}
	select {
	case <-ctx.Done():
		return false
	case <-pr.pool.arrived:
	case <-pr.pace.freed:
	case <-idle:
	case <-work:
	}
	return true
}

// emptyBlockDue says whether ledger time needs a block without transactions:
// only on a wall clock, when idle for a minute or far behind. Nobody could be shown the
// state that it leaves where a second site is asked for and does not answer.
func (pr *proposer) emptyBlockDue(now, last time.Time) bool {
	if pr.cfg.Founding.ScriptClock || pr.agreement.checkSites() != nil {
		return false
	}
	// The lag counts too, so that changes of leader do not put the next block off. It is settled only once the last
	// block has landed.
	idle := pr.cfg.Timing.Idle
	return time.Since(last) >= idle || pr.timekeeper.ledgerLag(now) > idle && time.Since(last) >= idle/4 ||
		pr.timekeeper.catchingUp(now)
}

func (pr *proposer) proposeBlock(stamp time.Time, b *proposal) (flight, error) {
	if pr.life.proposingStopped.Load() {
		return flight{}, ErrNoLeader
	}
	head := pr.stores.ledger().Head()
	block := tx.Block{
		Proposer:      pr.cfg.Name,
		Stamp:         tx.Instant(stamp.UnixMilli()),
		AppliedHeight: head.Height,
		AppliedHash:   head.Hash,
		Transactions:  b.raws,
	}
	raw, err := block.Marshal()
	if err != nil {
		panic(fmt.Sprintf("consensus: encode a block: %v", err))
	}
	future := pr.raft.Apply(raw, 0)
	f := flight{block: b, began: time.Now(), executed: make(chan error, 1), applied: new(state.Applied)}
	go func() { f.executed <- pr.awaitExecution(f, future) }()
	return f, nil
}

// awaitExecution runs beside land, so that forwarded requests do not wait for the agreement on earlier blocks.
func (pr *proposer) awaitExecution(f flight, future raft.ApplyFuture) error {
	if err := pr.raft.await(future); err != nil {
		pr.cfg.Logger.Warn("consensus: a block was not committed here", "error", err)
		return outcomeOfRaftError(err)
	}
	var ok bool
	if *f.applied, ok = future.Response().(state.Applied); !ok {
		return ErrUnknownOutcome
	}
	f.block.addWithheld(f.applied, pr.cfg.Founding.ScriptClock)
	pr.pool.executed(f.block, f.applied)
	pr.pace.blockExecuted()
	return nil
}

// answerBlocks waits for the blocks in order and answers their requests: with receipts
// only when a majority executed the block alike.
func (pr *proposer) answerBlocks(ctx context.Context, cancel context.CancelFunc, flights <-chan flight) {
	// After a handover, the reports on the last blocks are still on their way.
	agreeing, giveUp := context.WithCancel(pr.life.ctx)
	defer giveUp()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(pr.cfg.Timing.Lease/8, giveUp) })()
	for f := range flights {
		err := <-f.executed
		if err == nil && pr.agreement.waitAgreed(agreeing, f.applied.Height) != nil {
			err = ErrUnknownOutcome
		}
		if err != nil {
			pr.pool.fail(f.block, err)
			cancel()
			continue
		}
		pr.pool.answer(f.block, f.applied) // first, so that the next block can have what this one handed back
		// A block goes to the others and back twice. What it took beyond that it waited for processors,
		// and more blocks on the way would only be smaller.
		pr.pace.end(min(time.Since(f.began), 1+2*pr.transport.roundTrip()))
	}
}

// outcomeOfRaftError of a block that Raft answered with an error: nothing happened where
// Raft refused it before it wrote it to its log.
func outcomeOfRaftError(err error) error {
	if errors.Is(err, raft.ErrNotLeader) {
		return ErrNoLeader
	}
	return ErrUnknownOutcome
}

// stopProposing makes a leader stop before it hands over.
func (pr *proposer) stopProposing() {
	pr.life.proposingStopped.Store(true)
	pr.pool.shut(ErrNoLeader)
}

// watchIdle updates idleLeader. It takes and returns the last time at which this node was not a leader that refuses
// transactions.
func (pr *proposer) watchIdle(accepting time.Time) time.Time {
	if !pr.raft.leads() || pr.pool.refusal() == nil {
		accepting = time.Now()
	}
	pr.idleLeader.Store(time.Since(accepting) > pr.cfg.Timing.Lease)
	return accepting
}

// wakeIfBehind makes an idle leader propose at once if ledger time is far behind, as it is after the machine has slept
// or network time has jumped.
func (pr *proposer) wakeIfBehind() {
	if pr.timekeeper.catchingUp(pr.timekeeper.now()) {
		pr.pool.wake()
	}
}

// refusesBlocks says why this node proposes no transactions although it leads, or would not if it led.
func (pr *proposer) refusesBlocks() string {
	switch {
	case pr.dueWorkPanics.Load() > pr.stores.ledger().Head().Height:
		return errDueWork.Error()
	case !pr.raft.leads():
		return ""
	case pr.timekeeper.catchingUp(pr.timekeeper.now()):
		return errLedgerTime.Error()
	case pr.idleLeader.Load():
		return fmt.Sprintf("it leads, but has accepted no transaction for over %v", pr.cfg.Timing.Lease)
	}
	return ""
}
