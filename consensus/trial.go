package consensus

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sort"
	"time"

	"carbonledger/internal/allowance"
	"carbonledger/internal/bug"
	"carbonledger/state"
	"carbonledger/tx"
)

// A committed block that panics stops every validator, so the leader runs a trial (a dry run) of a block before it
// proposes it. See docs/adr/062-panics-in-execution.md.

// trialBudget limits the estimated work that the leader spends on dry runs of blocks. Each kind of operation has its
// own budget, so that a flood of one kind does not leave the others untested.
var trialBudget = allowance.Limit{Amount: 600_000, Period: 30 * time.Second}

const (
	// trialOverhead is the fixed work charged for each dry run, for opening a view of the ledger.
	trialOverhead = 200
	// cautionAfterPanic is how long a leader dry-runs every block after one of its own dry runs has panicked.
	cautionAfterPanic = time.Hour
	// stuckLeases is how many leases a leader whose due (time-driven) work panics waits before it hands over, so that
	// another validator can try.
	stuckLeases = 10
)

var (
	errTryAlone = errors.New("the block must be tried again when no other is in flight")
	errDueWork  = unavailable("due work panics, so the ledger waits for a corrected program")
)

// trials holds the budgets for the leader's dry runs of blocks, the time of the last panic in one, and the workers.
// Only the goroutine that proposes blocks calls its methods.
type trials struct {
	budgets  allowance.Buckets[reflect.Type]
	panicked time.Time
	// idle hands a dry run to a worker that has finished an earlier one.
	idle chan func()
}

// start begins a dry run on an idle worker, or else on a new one, which lasts until ctx ends. Growing the stack of a new
// goroutine costs more than the dry run of a small block.
func (t *trials) start(ctx context.Context, run func()) {
	if t.idle == nil {
		t.idle = make(chan func())
	}
	select {
	case t.idle <- run:
		return
	default:
	}
	go func() {
		for {
			run()
			select {
			case run = <-t.idle:
			case <-ctx.Done():
				return
			}
		}
	}()
}

// cautious reports whether a bug that panics is known. The leader then dry-runs every block, and only when none is in
// flight, so that the dry run sees exactly the state on which the block will be executed.
func (pr *proposer) cautious() bool {
	return time.Since(pr.trials.panicked) < cautionAfterPanic || pr.cfg.BugKnown()
}

// chargeBudget reports whether any kind of operation in b has budget left for a dry run, and charges each kind that has.
func (t *trials) chargeBudget(b *proposal) (ok bool) {
	var all []reflect.Type
	for _, at := range b.positions {
		kinds(at.item().operations, func(kind reflect.Type, _ int64) {
			if !slices.Contains(all, kind) {
				all = append(all, kind)
			}
		})
	}
	if len(all) == 0 {
		all = append(all, nil) // empty blocks have a budget too
	}
	for _, kind := range all {
		if t.budgets.Wait(kind, 0, trialBudget) == 0 {
			t.budgets.Charge(kind, b.work+trialOverhead, trialBudget)
			ok = true
		}
	}
	return ok
}

// approveBlock dry-runs b if necessary, and returns nil if it may be proposed. alone means that no other block is in
// flight. After errTryAlone, the block's requests are back in the pool. After any other error they have failed, and the
// caller must stop proposing.
func (pr *proposer) approveBlock(ctx context.Context, stamp time.Time, b *proposal, alone bool) error {
	err := pr.tryBlock(ctx, stamp, b, alone)
	switch {
	case ctx.Err() != nil:
		pr.pool.fail(b, ErrNoLeader)
		return ctx.Err()
	case errors.Is(err, errTryAlone):
		pr.pool.fail(b, nil)
	case err != nil:
		pr.pool.fail(b, err)
		pr.handOverAfterPanic(ctx)
	}
	return err
}

// tryBlock dry-runs b, if a bug is known or the budget allows, and removes the transactions that panic. alone means
// that no other block is in flight. After errTryAlone or errDueWork, the block must not be proposed.
func (pr *proposer) tryBlock(ctx context.Context, stamp time.Time, b *proposal, alone bool) error {
	if !pr.cautious() && (pr.cfg.NoRoutineTrials || !pr.trials.chargeBudget(b)) {
		return nil
	}
	try := func(indices []int) *bug.Report {
		all := make([]tx.Verified, len(indices))
		for k, i := range indices {
			all[k] = b.positions[i].item().verified
		}
		return pr.runTrial(ctx, tx.Instant(stamp.UnixMilli()), all)
	}
	for {
		rest := b.proposed()
		report := try(rest)
		if report == nil {
			return nil
		}
		if pr.trials.panicked = time.Now(); !alone {
			return errTryAlone
		}
		report.KeptOut = true
		pr.cfg.OnPanic(report)
		if t := report.Transaction; t != nil {
			b.withhold(rest[t.Position], t.Operation)
			continue
		}
		// The last transaction of the shortest prefix that panics is the cause. If the empty prefix panics, the due
		// work is.
		count := sort.Search(len(rest), func(count int) bool { return try(rest[:count]) != nil })
		if count == 0 {
			pr.dueWorkPanics.Store(pr.stores.ledger().Head().Height + 1)
			return errDueWork
		}
		b.withhold(rest[count-1], 0)
	}
}

// runTrial dry-runs the transactions as the next block, and returns the report of a panic, or nil. Unless a bug is
// known, it gives up after a stall unit and returns nil: protocol versions 1 and 2 do not bound a block's work, so
// every leader in turn could count as stalled before it had proposed that block.
func (pr *proposer) runTrial(ctx context.Context, stamp tx.Instant, all []tx.Verified) *bug.Report {
	var giveUp <-chan time.Time
	if pr.cautious() {
		defer pr.stages.reading.Begin(1)()
	} else {
		giveUp = time.After(pr.cfg.stallUnit())
	}
	result := make(chan error, 1)
	pr.trials.start(ctx, func() { result <- pr.stores.ledger().Try(stamp, all) }) // closing the ledger waits for it
	select {
	case err := <-result:
		report, _ := errors.AsType[*bug.Report](err) // any other error stops the node when it applies the block
		return report
	case <-ctx.Done(): // approveBlock then fails the block
		return nil
	case <-giveUp:
		return nil
	}
}

// handOverAfterPanic handles a panic in due (time-driven) work. It refuses writes for stuckLeases, and then transfers
// leadership: the fault may be this machine's, or another validator may run a corrected program. Reads continue.
func (pr *proposer) handOverAfterPanic(ctx context.Context) {
	pr.pool.shut(errDueWork)
	pr.pace.release() // this block was never proposed, so the handover must not wait for it
	if pause(ctx, stuckLeases*pr.cfg.Timing.Lease) {
		// Try the voters in order. Raft's own choice would pass leadership back and forth between two validators.
		voters := pr.validators.voters()
		own := slices.IndexFunc(voters, func(v tx.Validator) bool { return v.Name == pr.cfg.Name })
		for i := 1; i < len(voters) && ctx.Err() == nil; i++ {
			if pr.handover.planned(pr.life.ctx, voters[(own+i)%len(voters)].Name) == nil {
				return
			}
		}
	}
}

func (at position) item() *item { return &at.request.items[at.index] }

// proposed returns the indexes in b.positions of the transactions that no dry run has removed from the block.
func (b *proposal) proposed() (indices []int) {
	for i := range b.positions {
		if b.withheld[i] == nil {
			indices = append(indices, i)
		}
	}
	return indices
}

// withhold removes the transaction at b.positions[index], which panicked in the given operation, and rejects it with
// tx.RuleFailed. The payer's later transactions are deferred to the next block, so that one party costs a block only
// one more dry run. So are the remaining transactions of their requests, to keep each request in order.
func (b *proposal) withhold(index, operation int) {
	if b.withheld == nil {
		b.withheld = map[int]*tx.Receipt{}
	}
	culprit := b.positions[index].item()
	id, body := culprit.verified.ID(), culprit.verified.Body()
	b.withheld[index] = &tx.Receipt{
		Id: id[:], Party: body.Party, Reference: body.Reference, Reason: tx.RuleFailed, Operation: uint32(operation),
	}
	waiting := map[*request]bool{}
	for i := index + 1; i < len(b.positions); i++ {
		if at := b.positions[i]; at.item().payer == culprit.payer || waiting[at.request] {
			b.withheld[i], waiting[at.request] = &tx.Receipt{Reason: tx.BlockFull}, true
		}
	}
	b.raws = nil
	for _, i := range b.proposed() {
		b.raws = append(b.raws, b.positions[i].item().raw)
	}
}

// addWithheld inserts into applied the receipts of the transactions that a dry run removed from the block, so that it
// has one receipt for each element of b.positions.
func (b *proposal) addWithheld(applied *state.Applied, scriptClock bool) {
	if len(b.withheld) == 0 {
		return
	}
	all := make([]tx.Receipt, len(b.positions))
	for k, i := range b.proposed() {
		all[i] = applied.Receipts[k]
	}
	for i, r := range b.withheld {
		r.Height, r.Time, r.ScriptClock = applied.Height, applied.Time, scriptClock
		all[i] = *r
	}
	applied.Receipts = all
}
