package consensus

import (
	"math"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Raft compacts its log after every snapshot, regardless of what its followers still need. A follower whose snapshot
// takes longer to arrive than the leader takes to make the next one would never catch up, so the leader keeps the
// entries that its reachable followers need, within a disk budget (docs/adr/028).

// followers tracks each follower's replication progress on the leader, from the replies that pass through the
// transport.
type followers struct {
	mu  sync.Mutex
	all map[raft.ServerAddress]follower
}

// follower is the replication progress of one follower.
type follower struct {
	// matchIndex is the index of the last entry that the follower has stored, or will have once a snapshot has arrived.
	// It is 0 if that is unknown.
	matchIndex uint64
	// term is the term of the request with which the follower acknowledged its last entry, or 0 if that entry comes
	// from a snapshot.
	term uint64
	// replied is the time of the follower's last reply. It is zero if the last request got no reply.
	replied time.Time
	// receiving is set while a snapshot is being sent to the follower.
	receiving bool
	// snapshotBytes is the size of the last snapshot that was sent to the follower.
	snapshotBytes uint64
}

func (f *followers) update(name raft.ServerAddress, change func(*follower)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all == nil {
		f.all = map[raft.ServerAddress]follower{}
	}
	fl := f.all[name]
	change(&fl)
	f.all[name] = fl
}

// appended updates a follower's progress with the outcome of an AppendEntries request or a heartbeat.
func (f *followers) appended(name raft.ServerAddress, m *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse, err error) {
	f.update(name, func(fl *follower) {
		if fl.replied = (time.Time{}); err != nil {
			return
		}
		fl.replied = time.Now()
		if last := m.PrevLogEntry + uint64(len(m.Entries)); reply.Success && last > 0 {
			fl.matchIndex, fl.term = last, m.Term
		}
	})
}

// sending records that the snapshot m is being sent to a follower, so that the leader keeps the entries after it. The
// caller calls done when the transfer ends.
func (f *followers) sending(name raft.ServerAddress, m *raft.InstallSnapshotRequest) (done func()) {
	f.update(name, func(fl *follower) {
		fl.matchIndex = m.LastLogIndex
		fl.term = 0
		fl.receiving = true
		fl.snapshotBytes = uint64(m.Size)
	})
	return func() { f.update(name, func(fl *follower) { fl.receiving = false }) }
}

// stored returns the index of the last entry that a follower has acknowledged, or that a snapshot sent to it ends with.
// It returns 0 if that is unknown.
func (f *followers) stored(name raft.ServerAddress) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.all[name].matchIndex
}

// storedIn returns the index of the last entry that a follower has acknowledged in the given term. It returns 0 if the
// follower's latest progress is from another term, or from a snapshot.
func (f *followers) storedIn(name raft.ServerAddress, term uint64) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if fl := f.all[name]; fl.term == term {
		return fl.matchIndex
	}
	return 0
}

// reachable reports whether a follower replied to its last request, and did so less than within ago.
func (f *followers) reachable(name raft.ServerAddress, within time.Duration) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return time.Since(f.all[name].replied) < within
}

// oldestNeeded returns the index of the oldest entry that a reachable follower still needs, or math.MaxUint64 if there
// is none, and the size of the largest snapshot sent to such a follower. first is the first index of the log: a
// follower that needs earlier entries is ignored, because it needs a snapshot anyway.
func (f *followers) oldestNeeded(first uint64) (oldest, snapshotBytes uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	oldest = math.MaxUint64
	for _, fl := range f.all {
		// A follower does not answer heartbeats while it installs a snapshot.
		if fl.matchIndex > 0 && fl.matchIndex+1 >= first && (fl.receiving || time.Since(fl.replied) < rpcTimeout) {
			oldest = min(oldest, fl.matchIndex)
			snapshotBytes = max(snapshotBytes, fl.snapshotBytes)
		}
	}
	return oldest, snapshotBytes
}
