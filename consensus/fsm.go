package consensus

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"carbonledger/internal/bug"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// fsm is Raft's state machine: it executes committed blocks on the ledger. Raft calls its methods on one goroutine, and
// none of them waits for a peer.
type fsm struct {
	cfg         *Config
	life        *lifecycle
	raft        *raftHandle
	stores      *stores
	persisted   *persistedState
	validators  *validatorSet
	stages      *stages
	disputes    *disputes
	agreement   *agreement
	snapshotter *snapshotter
	transport   *transport
	reporter    *reporter

	// lastIndex is the index of the newest entry that Raft has passed to the state machine, or that a snapshot covers.
	// While the log is replayed after a restart, it can be below the ledger's applied index.
	lastIndex uint64
	// failed is set permanently when this node could not execute a block or restore a snapshot. The node then executes
	// nothing more, and replays the log after a restart.
	failed error
}

var errNotApplied = errors.New("consensus: this replica failed before it applied the block")

// Apply satisfies raft.FSM. Raft never calls it, because it prefers ApplyBatch.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch executes the blocks among the committed entries. The result for a block is a state.Applied, or
// errNotApplied if this node has failed. The result for any other entry, such as a configuration, is nil.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	if n := batchSize(logs); n < len(logs) {
		return append(f.ApplyBatch(logs[:n]), f.ApplyBatch(logs[n:])...)
	}
	answers := make([]any, len(logs))
	entries, at := make([]state.Entry, 0, len(logs)), make([]int, 0, len(logs))
	for i, l := range logs {
		f.lastIndex = l.Index
		if l.Type == raft.LogCommand {
			entries, at = append(entries, state.Entry{Index: l.Index, Block: l.Data}), append(at, i)
		}
	}
	if len(entries) == 0 {
		return answers
	}
	defer f.stages.executing.Begin(len(entries))()
	if last := logs[len(logs)-1]; f.raft.leads() { // before executing, so that the followers execute at the same time
		f.transport.commits.Committed(last.Index, last.Term)
	}
	began := time.Now()
	applied, err := f.apply(entries)
	for n, i := range at {
		switch {
		case err != nil:
			answers[i] = errNotApplied
		default:
			answers[i] = applied[n]
		}
	}
	if err == nil {
		f.persisted.noteExecuted(entries[len(entries)-1].Index)
		f.afterApply(applied, time.Since(began))
	}
	return answers
}

// apply executes blocks on the ledger, and checks the running hash that the proposer wrote into each. Any error makes
// the node fail permanently, so that no later block is executed on a state that lacks an earlier one.
func (f *fsm) apply(entries []state.Entry) ([]state.Applied, error) {
	if f.failed != nil {
		return nil, f.failed
	}
	f.stages.applying.Store(true)
	defer f.stages.applying.Store(false)
	applied, err := f.stores.ledger().Apply(entries)
	if errors.As(err, new(*bug.Report)) {
		f.cfg.OnPanic(err)
	}
	if err != nil {
		err = fmt.Errorf("consensus: apply entries %d to %d: %w", entries[0].Index, entries[len(entries)-1].Index, err)
	} else {
		err = f.checkLogHashes(entries)
	}
	if err != nil {
		f.failed = err
		f.life.fail(err)
	}
	return applied, err
}

// errReplaying refuses a snapshot while Raft replays, after a restart, entries that the ledger has already executed.
// Raft would label the snapshot with an index below that of its content. It is also returned while a ledger that was
// rebuilt from an archive does not know its Raft index yet.
var errReplaying = errors.New("consensus: no snapshot before the log is replayed")

// Snapshot takes a checkpoint of the ledger. It runs between two batches, so the files and the recorded head are of the
// same height. The checkpoint's Persist then runs concurrently with later batches.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if f.failed != nil {
		return nil, f.failed
	}
	if l := f.stores.ledger(); f.lastIndex < l.AppliedIndex() || !l.IndexKnown() {
		return nil, errReplaying
	}
	defer func(began time.Time) { f.stages.noteDelay("snapshot", time.Since(began)) }(time.Now())
	defer f.stages.executing.Begin(1)()
	c, err := newCheckpoint(f.life.ctx, f.cfg.Snapshots, f.stores)
	if err != nil {
		return nil, err
	}
	c.collectSignatures = f.snapshotter.collectSignatures
	return c, nil
}

// Restore replaces the ledger by a snapshot that a leader sent.
func (f *fsm) Restore(from io.ReadCloser) error {
	defer from.Close()
	if f.failed != nil {
		return f.failed
	}
	f.stages.applying.Store(true)
	defer f.stages.applying.Store(false)
	defer func(began time.Time) { f.stages.noteDelay("restore", time.Since(began)) }(time.Now())
	err := f.stores.restore(from)
	if err != nil {
		// The old ledger is still the live one, but Raft will not continue from it, so the node must stop.
		f.failed = err
		f.life.fail(err)
		return err
	}
	f.lastIndex = f.stores.ledger().AppliedIndex()
	f.persisted.noteExecuted(f.lastIndex)
	f.reloadValidators()
	f.agreement.attestAndWake()
	return nil
}

// restoreAtStart restores the newest snapshot if the ledger is behind it. Otherwise Raft would silently skip the
// entries between the two, even if its log still holds them.
func restoreAtStart(s *stores, snapshots raft.SnapshotStore) error {
	list, err := snapshots.List()
	if err != nil {
		return fmt.Errorf("consensus: list the snapshots: %w", err)
	}
	if len(list) == 0 || s.ledger().AppliedIndex() >= list[0].Index {
		return nil
	}
	if err := restoreIfBehind(s, snapshots, list[0].ID); err != nil {
		return fmt.Errorf("consensus: snapshot %s cannot be read, and the state is older: %w: if the snapshot is damaged, "+
			"rejoin as a new validator with an empty data directory (\"carbonledger init node\")", list[0].ID, err)
	}
	return nil
}

// restoreIfBehind restores the snapshot with the given ID, unless the ledger has already executed every block in it.
func restoreIfBehind(s *stores, snapshots raft.SnapshotStore, id string) error {
	_, from, err := snapshots.Open(id)
	if err != nil {
		return err
	}
	defer from.Close()
	_, head, err := readSnapshotHead(from)
	if err != nil {
		return err
	}
	// Raft's snapshot index also counts no-ops and configurations, which the ledger's applied index does not.
	if s.ledger().AppliedIndex() >= head.Index {
		return nil
	}
	return s.restoreContent(head, from)
}

// afterApply runs after a batch of blocks was executed. It reloads the validators if they may have changed, attests the
// new head, wakes the goroutines that wait for it, and reports metrics. took is the execution time.
func (f *fsm) afterApply(applied []state.Applied, took time.Duration) {
	transactions, rejected := 0, []tx.Reason(nil)
	for i := range applied {
		if o := f.cfg.Observer.Worked; o != nil && !applied[i].Skipped {
			o(applied[i].Work)
		}
		transactions += len(applied[i].Receipts)
		for k := range applied[i].Receipts {
			if r := applied[i].Receipts[k].Reason; r == tx.BlockFull {
				transactions-- // it is counted with the later block that executes it
			} else if r != tx.Accepted {
				rejected = append(rejected, r)
			}
		}
	}
	if slices.ContainsFunc(applied, func(a state.Applied) bool { return !a.SameValidators }) {
		f.reloadValidators()
	}
	f.agreement.attestAndWake()
	if o := f.cfg.Observer.Applied; o != nil {
		o(len(applied), transactions, rejected, took)
	}
	f.stages.noteDelay("apply", took)
}

// reloadValidators reads the validator list from the ledger. If the list has changed, it updates the set of peers that
// this node sends its reports to.
func (f *fsm) reloadValidators() {
	if f.validators.reload() {
		f.reporter.followValidators()
	}
}
