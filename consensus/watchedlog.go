package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync"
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
	memory      *memory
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
		if err := l.measured(l.memory.save); err != nil {
			return err
		}
	}
	began := time.Now()
	err := l.measured(func() error { return l.Log.StoreLogs(entries) })
	l.stages.syncs.took(time.Since(began))
	if err == nil && len(entries) > 0 {
		last := entries[len(entries)-1]
		l.memory.wrote(last.Term, last.Index, l.memory.mine().Term)
		l.history.terms.stored(entries)
	}
	return err
}

// terms are those of the log's entries, also of those that have been cut off since this
// node started.
type terms struct {
	mu sync.Mutex
	// begun are the first entries of each term, from the first that was stored; last is the
	// newest.
	begun []struct{ entry, term uint64 }
	last  uint64
}

// keptTerms bounds what is remembered.
const keptTerms = 1000

func (t *terms) stored(entries []*raft.Log) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range entries {
		if e.Index > t.last+1 {
			t.begun = nil // behind a gap, which a snapshot leaves
		}
		for len(t.begun) > 0 && t.begun[len(t.begun)-1].entry >= e.Index {
			t.begun = t.begun[:len(t.begun)-1]
		}
		if k := len(t.begun); k == 0 || t.begun[k-1].term != e.Term {
			t.begun = append(t.begun[max(0, k-keptTerms):], struct{ entry, term uint64 }{e.Index, e.Term})
		}
		t.last = e.Index
	}
}

// of is the term of an entry, 0 where it is not known.
func (t *terms) of(entry uint64) (term uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range t.begun {
		if b.entry <= entry && entry <= t.last {
			term = b.term
		}
	}
	return term
}

// syncs are how long the newest writes of the log took.
type syncs struct {
	mu   sync.Mutex
	last []time.Duration
}

const keptSyncs = 9

func (s *syncs) took(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = append(s.last[max(0, len(s.last)-keptSyncs+1):], d)
}

// usual is their median, 0 where there are too few.
func (s *syncs) usual() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.last) < keptSyncs {
		return 0
	}
	sorted := slices.Sorted(slices.Values(s.last))
	return sorted[keptSyncs/2]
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
	case bytes.Equal(key, termKey) && value > l.memory.mine().Term:
		write = func() error { return l.memory.enter(value, l.cfg.Snapshots) }
	}
	if l.measured(write) != nil {
		l.halt()
	}
	return nil
}

// setBoth stores a number and a value in one write. A log that cannot do so gets the value first, which is harmless
// without its number.
func setBoth(log Log, numberKey []byte, number uint64, key, value []byte) error {
	if atOnce, ok := log.(interface {
		SetBoth(numberKey []byte, number uint64, key, value []byte) error
	}); ok {
		return atOnce.SetBoth(numberKey, number, key, value)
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
	l.stages.stalled("log", time.Since(began))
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

// Raft cuts its log after every snapshot, whatever its followers still need. A follower whose snapshot takes longer to
// arrive than the leader takes to make the next one would never catch up, so the leader keeps the entries that its
// reachable followers need, within a disk budget (docs/adr/028).

// followers is what the leader has learned of each follower from Raft's replies.
type followers struct {
	mu  sync.Mutex
	all map[raft.ServerAddress]follower
}

type follower struct {
	// has is the last entry that it has stored, or will have once a snapshot has arrived; 0 while that is not known.
	has uint64
	// term is that of the request that showed it; 0 for a snapshot.
	term uint64
	// replied is the time of its last reply; zero after a request that failed.
	replied time.Time
	// receiving is set while a snapshot is on its way.
	receiving bool
	// snapshotBytes is the size of the last snapshot that it was sent.
	snapshotBytes uint64
}

func (f *followers) update(name raft.ServerAddress, change func(*follower)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all == nil {
		f.all = map[raft.ServerAddress]follower{}
	}
	one := f.all[name]
	change(&one)
	f.all[name] = one
}

// appended notes the outcome of a request to append entries, or of a heartbeat.
func (f *followers) appended(name raft.ServerAddress, m *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse, err error) {
	f.update(name, func(one *follower) {
		if one.replied = (time.Time{}); err != nil {
			return
		}
		one.replied = time.Now()
		if last := m.PrevLogEntry + uint64(len(m.Entries)); reply.Success && last > 0 {
			one.has, one.term = last, m.Term
		}
	})
}

// sending notes that a snapshot is on its way, until the returned function is called.
func (f *followers) sending(name raft.ServerAddress, m *raft.InstallSnapshotRequest) (done func()) {
	f.update(name, func(one *follower) {
		one.has, one.term, one.receiving, one.snapshotBytes = m.LastLogIndex, 0, true, uint64(m.Size)
	})
	return func() { f.update(name, func(one *follower) { one.receiving = false }) }
}

// stored is the last entry that a follower is known to have.
func (f *followers) stored(name raft.ServerAddress) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.all[name].has
}

// storedIn is the last entry that a follower has acknowledged to the leader of a term.
func (f *followers) storedIn(name raft.ServerAddress, term uint64) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if one := f.all[name]; one.term == term {
		return one.has
	}
	return 0
}

// reachable reports whether a follower's last request succeeded, within the given time.
func (f *followers) reachable(name raft.ServerAddress, within time.Duration) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return time.Since(f.all[name].replied) < within
}

// needed returns the oldest entry that a reachable follower needs, and the largest snapshot sent to such a follower.
// One that is before first needs a snapshot anyway.
func (f *followers) needed(first uint64) (oldest, snapshotBytes uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	oldest = math.MaxUint64
	for _, one := range f.all {
		// A follower does not answer heartbeats while it installs a snapshot.
		if one.has > 0 && one.has+1 >= first && (one.receiving || time.Since(one.replied) < rpcTimeout) {
			oldest, snapshotBytes = min(oldest, one.has), max(snapshotBytes, one.snapshotBytes)
		}
	}
	return oldest, snapshotBytes
}

// cutUpTo returns up to which entry to cut the log, where Raft asks for the entries from first to last.
func (l *watchedLog) cutUpTo(first, last uint64) uint64 {
	// A node that missed a change of voters cannot verify the new snapshot. Only a cut leaves the log's end alone.
	if l.snapshotter.resigning.Load() && first > 0 {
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
