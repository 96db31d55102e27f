package consensus

import (
	"errors"
	"fmt"
	"io"
	"time"

	"carbonledger/internal/bug"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// fsm hands Raft's committed entries to the ledger. Its methods run on one
// goroutine; none waits for the network.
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

	// lastIndex is the index of the newest entry that Raft handed over, or holds to
	// be in the newest snapshot.
	lastIndex uint64
	// failed is set for good when this machine could not apply a block: the
	// replica executes nothing more, and replays from the log after a restart.
	failed error
}

var errNotApplied = errors.New("consensus: this replica failed before it applied the block")

// Apply is never called: Raft prefers ApplyBatch.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch executes blocks. The answer to each is a state.Applied, or an
// error where this machine failed. Entries that are no blocks are Raft's own.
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

// errReplaying: after a restart Raft hands over what the ledger has executed
// already. Its label on a snapshot would lie before the content, and a rebuilt
// ledger does not know its own yet.
var errReplaying = errors.New("consensus: no snapshot before the log is replayed")

// Snapshot freezes the ledger. It runs between two batches, so the files and
// the head that they claim are of one height; Persist runs beside the next.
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
		// The old ledger is still the live one, but Raft will not go on with
		// it: stop here.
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

// restoreAtStart brings the state up to the newest snapshot if it is behind
// it. Without this Raft would skip, in silence, the entries between the two,
// although its log may still hold them.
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
	// Raft's label counts entries of its own, too; the head inside does not.
	if s.ledger().AppliedIndex() >= head.Index {
		return nil
	}
	return s.restoreContent(head, from)
}

// afterApply tells everyone who waits that blocks were executed.
func (f *fsm) afterApply(applied []state.Applied, took time.Duration) {
	transactions, rejected := 0, []tx.Reason(nil)
	for i := range applied {
		if o := f.cfg.Observer.Worked; o != nil && !applied[i].Skipped {
			o(applied[i].Work)
		}
		transactions += len(applied[i].Receipts)
		for k := range applied[i].Receipts {
			if r := applied[i].Receipts[k].Reason; r == tx.BlockFull {
				transactions-- // a later block has it
			} else if r != tx.Accepted {
				rejected = append(rejected, r)
			}
		}
	}
	f.reloadValidators()
	f.agreement.attestAndWake()
	if o := f.cfg.Observer.Applied; o != nil {
		o(len(applied), transactions, rejected, took)
	}
	f.stages.noteDelay("apply", took)
}

// reloadValidators reads the ledger's list of validators, and adapts the report streams to a new one.
func (f *fsm) reloadValidators() {
	if f.validators.reload() {
		f.reporter.followValidators()
	}
}
