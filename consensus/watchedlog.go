package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// watchedLog is Raft's log as Raft sees it: writes that hold up its main loop
// are measured, what is stored is remembered, and a failed disk ends the main
// loop, where Raft itself would panic or go on.
type watchedLog struct {
	Log
	cfg         *Config
	life        *lifecycle
	raft        *raftHandle
	persisted   *persistedState
	history     *localHistory
	stages      *stages
	followers   *followers
	snapshotter *snapshotter

	// voteTerm waits for the second half of a vote. Only Raft's main loop uses it.
	voteTerm uint64
}

var errHalted = errors.New("consensus: the Raft log failed; Raft has stopped")

// Raft stores its current term and its last vote under these keys.
var termKey, voteTermKey, voteKey = []byte("CurrentTerm"), []byte("LastVoteTerm"), []byte("LastVoteCand")

func (l *watchedLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

func (l *watchedLog) StoreLogs(entries []*raft.Log) error {
	// Save the executed index first. After a power cut, a follower takes a configuration only from a leader that knows
	// its block to be committed.
	if slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type == raft.LogConfiguration }) {
		if err := l.measured(l.persisted.save); err != nil {
			return err
		}
	}
	began := time.Now()
	err := l.measured(func() error { return l.Log.StoreLogs(entries) })
	l.stages.syncs.record(time.Since(began))
	if err == nil && len(entries) > 0 {
		last := entries[len(entries)-1]
		l.persisted.noteStored(last.Term, last.Index, l.persisted.stored().Term)
		l.history.terms.stored(entries)
	}
	return err
}

// DeleteRange keeps what lagging followers need: see cutUpTo.
func (l *watchedLog) DeleteRange(from, to uint64) error {
	if to = l.cutUpTo(from, to); to < from {
		return nil
	}
	return l.measured(func() error { return l.Log.DeleteRange(from, to) })
}

// Set stores both halves of a vote in one write. After a crash between two, this node would seem to have voted for the
// previous candidate in the new term, and would confirm that without comparing logs (hashicorp/raft#661).
func (l *watchedLog) Set(key, value []byte) error {
	if bytes.Equal(key, voteKey) {
		return l.measured(func() error { return setBoth(l.Log, voteTermKey, l.voteTerm, key, value) })
	}
	return l.measured(func() error { return l.Log.Set(key, value) })
}

// SetUint64 does not return where it fails: Raft would panic.
func (l *watchedLog) SetUint64(key []byte, value uint64) error {
	write := func() error { return l.Log.SetUint64(key, value) }
	switch {
	case bytes.Equal(key, voteTermKey):
		l.voteTerm = value
		return nil
	case bytes.Equal(key, termKey) && value > l.persisted.stored().Term:
		write = func() error { return l.persisted.enterTerm(value, l.cfg.Snapshots) }
	}
	if l.measured(write) != nil {
		l.halt()
	}
	return nil
}

// setBoth stores a number and a value in one write. A log that cannot do so gets the value first, which is harmless
// without its number.
func setBoth(log Log, numberKey []byte, number uint64, key, value []byte) error {
	if combined, ok := log.(interface {
		SetBoth(numberKey []byte, number uint64, key, value []byte) error
	}); ok {
		return combined.SetBoth(numberKey, number, key, value)
	}
	if err := log.Set(key, value); err != nil {
		return err
	}
	return log.SetUint64(numberKey, number)
}

// GetLog does not return where the disk fails: Raft would panic.
func (l *watchedLog) GetLog(index uint64, e *raft.Log) error {
	defer l.stages.reading.Begin(1)()
	err := l.Log.GetLog(index, e)
	if errors.Is(err, raft.ErrLogNotFound) && index != 0 && l.history.staleEntry.CompareAndSwap(index, 0) {
		*e = raft.Log{Index: index, Type: raft.LogNoop} // no real entry has term 0
		return nil
	}
	if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		l.life.fail(fmt.Errorf("consensus: Raft's log: %w", err))
		l.halt()
	}
	return err
}

func (l *watchedLog) measured(write func() error) error {
	defer l.stages.writing.Begin(1)()
	began := time.Now()
	err := write()
	l.stages.noteDelay("log", time.Since(began))
	if err != nil {
		l.life.fail(fmt.Errorf("consensus: Raft's log: %w", err))
	}
	return err
}

// halt ends the goroutine that called Raft's log, its deferred calls included:
// the main loop, or one that sends to a peer. The node has failed before.
func (l *watchedLog) halt() {
	l.raft.halt()
	runtime.Goexit()
}

// cutUpTo returns up to which entry to cut the log, where Raft asks for the entries from first to last.
func (l *watchedLog) cutUpTo(first, last uint64) uint64 {
	// A node that missed a change of voters cannot verify the new snapshot. Only a cut leaves the log's end alone.
	if l.snapshotter.keepLog.Load() && first > 0 {
		if end, err := l.cfg.Log.LastIndex(); err == nil && last < end {
			return first - 1
		}
	}
	if !l.raft.leads() { // a follower deletes entries that it must not keep
		return last
	}
	needed, snapshotBytes := l.followers.needed(first)
	if needed > last {
		return last
	}
	size, fits := l.cfg.Log.Bytes(), true
	if l.cfg.FreeDisk != nil { // the log grows by SnapshotLogBytes before it is cut again
		free, err := l.cfg.FreeDisk()
		fits = err == nil && free >= l.cfg.MinFreeDisk+2*l.cfg.SnapshotLogBytes
	}
	// A log that outgrows the snapshot means that the follower receives more slowly than the leader writes.
	if !fits || size > max(8*l.cfg.SnapshotLogBytes, 2*snapshotBytes) {
		l.cfg.Logger.Warn("consensus: no room to keep the log for a lagging follower; it will need another snapshot", "entry", needed, "log_bytes", size)
		return last
	}
	return needed - 1
}
