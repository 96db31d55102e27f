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

// slowdownGap is the minimum interval between blocks while a reachable validator is catching up. Raft sends such a
// follower a few entries per round trip, so it would never catch up with a leader that makes many small blocks. The
// interval makes blocks fewer and larger.
const slowdownGap = 20 * time.Millisecond

// slowdownPeriod is how long the leader keeps spacing its blocks by slowdownGap after it last saw a validator lag. That
// validator needs a moment in which it has the newest block.
const slowdownPeriod = 2 * time.Second

// maxGap is the most by which one block advances ledger time, as state.Ledger enforces. A leader closes a larger gap
// with empty blocks.
const maxGap = 10 * time.Minute

// flight is a block in flight: it was proposed to Raft, and its requests are not answered yet.
type flight struct {
	block *proposal
	began time.Time
	// executed receives one value: nil once this node has executed the block and applied holds the outcome, or the
	// error that prevented it.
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
	// dueWorkPanics is the height of the last block that this node could not propose, because its due (time-driven)
	// work panicked in a dry run.
	dueWorkPanics atomic.Uint64
	// idleLeader is set while this node leads, and has been refusing transactions for over a lease.
	idleLeader atomic.Bool
}

// run proposes blocks whenever Raft makes this node the leader, until ctx ends.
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

// leadUntilChange proposes blocks until Raft signals a change of leadership, and reports whether this node is the
// leader again. That can happen because Raft's channel keeps only the latest signal.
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

// keepLeading proposes blocks until ctx ends or proposing is stopped permanently. It starts over after a failed block,
// and while network time is not established.
func (pr *proposer) keepLeading(ctx context.Context) {
	for ctx.Err() == nil && !pr.life.proposingStopped.Load() {
		pr.lead(ctx)
		pause(ctx, pr.cfg.Timing.Lease/8)
	}
}

// prepare readies a new leader, and reports whether it can propose. It needs network time, and first waits until the
// entries of earlier leaders are executed, so that the height and hash that it records in new blocks include them.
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

// lead opens the pool and proposes blocks from it until ctx ends or a block fails.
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
	last := time.Now().Add(-pr.cfg.Timing.Idle / 4)
	var behind time.Time
	for {
		if pr.agreement.peerLags() {
			behind = time.Now()
		}
		if time.Since(behind) < slowdownPeriod && !pause(ctx, slowdownGap-time.Since(last)) {
			return
		}
		// One clock reading decides both the block's stamp and whether it may hold transactions. Blocks in flight can
		// only narrow the gap between ledger time and that reading.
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
			// A block in flight may do the due work itself, so untilWork checks for it only when none is in flight.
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

// noWork is the result of untilWork when the leader need not wake up for time-driven work.
const noWork = time.Duration(math.MaxInt64)

// untilWork returns the time until time-driven work needs an empty block: 0 or less if it does now, and noWork if there
// is nothing to wait for. alone means that no other block is in flight; without it the result is noWork.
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

// awaitWork waits until there may be a reason to propose a block: a request, a freed slot, a tick of idle, or the end
// of untilWork. It returns false if ctx ends first.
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

// emptyBlockDue reports whether an empty block is needed to advance ledger time, because the last block is Timing.Idle
// old or ledger time is far behind. None is due on a script clock, or while a required second site is unreachable: the
// resulting state could not be shown to clients.
func (pr *proposer) emptyBlockDue(now, last time.Time) bool {
	if pr.cfg.Founding.ScriptClock || pr.agreement.checkSites() != nil {
		return false
	}
	// The lag of ledger time counts too, so that changes of leader do not postpone the block. The lag shrinks only once
	// the last block is executed, so that block gets a quarter of the idle time.
	idle := pr.cfg.Timing.Idle
	return time.Since(last) >= idle || pr.timekeeper.ledgerLag(now) > idle && time.Since(last) >= idle/4 ||
		pr.timekeeper.catchingUp(now)
}

// proposeBlock encodes b as a block with the given time stamp, and hands it to Raft without waiting for the commit.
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

// awaitExecution waits until this node has executed a proposed block, and passes the receipts to the forwarded requests
// that it completes. It runs concurrently with answerBlocks, so that they do not wait for agreement on earlier blocks.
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

// answerBlocks waits for each block in flight, in order, and answers its requests. They get receipts only once a
// majority has executed the block with the same running hash. If a block fails, it calls cancel to stop the proposing.
func (pr *proposer) answerBlocks(ctx context.Context, cancel context.CancelFunc, flights <-chan flight) {
	// The wait for agreement outlasts ctx briefly: after a handover, the reports on the last blocks are still in
	// transit.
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
		pr.pool.answer(f.block, f.applied) // before pace.end, so that the next block can take requeued transactions
		// A block needs two round trips. Any time beyond that was spent waiting for CPUs, and more blocks in flight
		// would only be smaller.
		pr.pace.end(min(time.Since(f.began), 1+2*pr.transport.roundTrip()))
	}
}

// outcomeOfRaftError maps Raft's error for a proposed block to the error for its requests. Only raft.ErrNotLeader
// proves that the block was never appended to the log. After any other error, it may still be committed.
func outcomeOfRaftError(err error) error {
	if errors.Is(err, raft.ErrNotLeader) {
		return ErrNoLeader
	}
	return ErrUnknownOutcome
}

// stopProposing permanently stops this node from proposing blocks, and fails the requests that wait in the pool.
func (pr *proposer) stopProposing() {
	pr.life.proposingStopped.Store(true)
	pr.pool.shut(ErrNoLeader)
}

// watchIdle updates idleLeader, which flags a leader that has refused transactions for over a lease. It takes and
// returns the last time at which this node either accepted transactions or did not lead.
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

// refusalReason returns the reason why this node proposes no transactions although it leads, or would propose none if
// it led. It returns "" if there is no such reason.
func (pr *proposer) refusalReason() string {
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
