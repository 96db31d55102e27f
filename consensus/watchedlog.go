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

// watchedLog wraps the log and stable store that Raft uses. It times the writes, which block Raft's main loop, and
// records the last stored entry for this node's attestations. A disk error makes the node fail. Where Raft would panic
// on the error, watchedLog ends the calling goroutine instead.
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

	// voteTerm holds the term of a vote until Raft sets the candidate, so that both are stored in one write. Only
	// Raft's main loop uses it.
	voteTerm uint64
}

var errHalted = errors.New("consensus: the Raft log failed; Raft has stopped")

// Raft stores its current term and its last vote under these keys.
var termKey, voteTermKey, voteKey = []byte("CurrentTerm"), []byte("LastVoteTerm"), []byte("LastVoteCand")

func (l *watchedLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs appends entries to the log, and then records the last of them for this node's attestations.
func (l *watchedLog) StoreLogs(entries []*raft.Log) error {
	// Save the executed index before a configuration. After a power cut, a follower accepts the configuration only from
	// a leader that knows that the block behind it is committed.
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

// DeleteRange deletes the entries in the inclusive range, except those that a lagging follower may still need. See
// deletableUpTo.
func (l *watchedLog) DeleteRange(from, to uint64) error {
	if to = l.deletableUpTo(from, to); to < from {
		return nil
	}
	return l.measured(func() error { return l.Log.DeleteRange(from, to) })
}

// Set stores a value. It stores the candidate of a vote together with the vote's term, in one write. After a crash
// between two writes, this node would seem to have voted for the previous candidate in the new term, and would grant
// that candidate its vote without comparing logs (hashicorp/raft#661).
func (l *watchedLog) Set(key, value []byte) error {
	if bytes.Equal(key, voteKey) {
		return l.measured(func() error { return setBoth(l.Log, voteTermKey, l.voteTerm, key, value) })
	}
	return l.measured(func() error { return l.Log.Set(key, value) })
}

// SetUint64 stores a number. The term of a vote is held back until Set gets the candidate, and a new current term is
// stored together with the persisted state. If the write fails, SetUint64 ends the calling goroutine, because Raft
// would panic on an error.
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

// setBoth stores number under numberKey and value under key, atomically if the log supports that. Otherwise it writes
// the value first, which is harmless if a crash then loses the number.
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

// GetLog reads an entry. On a disk error it makes the node fail and ends the calling goroutine, because Raft would
// panic. For the missing entry that coverStaleTail has marked, it returns a placeholder of term 0, once.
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

// measured runs and times a write to the log. An error makes the node fail, and is returned.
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

// halt releases all callers that wait for Raft, and ends the calling goroutine after running its deferred calls. That
// goroutine is Raft's main loop, or one that replicates to a peer. The caller has already made the node fail.
func (l *watchedLog) halt() {
	l.raft.halt()
	runtime.Goexit()
}

// deletableUpTo returns the last index to delete when Raft asks to delete the entries from first to last. A leader
// keeps the entries that reachable followers need, within a disk budget. A result below first means that nothing is
// deleted.
func (l *watchedLog) deletableUpTo(first, last uint64) uint64 {
	// A node that missed a change of voters cannot verify the new snapshot, and needs the log. Only compaction is
	// skipped: a deletion that reaches the end of the log is a truncation, which must happen.
	if l.snapshotter.keepLog.Load() && first > 0 {
		if end, err := l.cfg.Log.LastIndex(); err == nil && last < end {
			return first - 1
		}
	}
	if !l.raft.leads() { // on a follower this may be a truncation of conflicting entries
		return last
	}
	needed, snapshotBytes := l.followers.oldestNeeded(first)
	if needed > last {
		return last
	}
	size := l.cfg.Log.Bytes()
	fits := true
	if l.cfg.FreeDisk != nil { // the log grows by SnapshotLogBytes before the next compaction
		free, err := l.cfg.FreeDisk()
		fits = err == nil && free >= l.cfg.MinFreeDisk+2*l.cfg.SnapshotLogBytes
	}
	// A log that outgrows the snapshot means that the follower receives more slowly than the leader writes.
	if !fits || size > max(8*l.cfg.SnapshotLogBytes, 2*snapshotBytes) {
		l.cfg.Logger.Warn("consensus: no room to keep the log for a lagging follower; it will need another snapshot",
			"entry", needed, "log_bytes", size)
		return last
	}
	return needed - 1
}
