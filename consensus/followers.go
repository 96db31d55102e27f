package consensus

import (
	"math"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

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
	fl := f.all[name]
	change(&fl)
	f.all[name] = fl
}

// appended notes the outcome of a request to append entries, or of a heartbeat.
func (f *followers) appended(name raft.ServerAddress, m *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse, err error) {
	f.update(name, func(fl *follower) {
		if fl.replied = (time.Time{}); err != nil {
			return
		}
		fl.replied = time.Now()
		if last := m.PrevLogEntry + uint64(len(m.Entries)); reply.Success && last > 0 {
			fl.has, fl.term = last, m.Term
		}
	})
}

// sending notes that a snapshot is on its way, until the returned function is called.
func (f *followers) sending(name raft.ServerAddress, m *raft.InstallSnapshotRequest) (done func()) {
	f.update(name, func(fl *follower) {
		fl.has, fl.term, fl.receiving, fl.snapshotBytes = m.LastLogIndex, 0, true, uint64(m.Size)
	})
	return func() { f.update(name, func(fl *follower) { fl.receiving = false }) }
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
	if fl := f.all[name]; fl.term == term {
		return fl.has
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
	for _, fl := range f.all {
		// A follower does not answer heartbeats while it installs a snapshot.
		if fl.has > 0 && fl.has+1 >= first && (fl.receiving || time.Since(fl.replied) < rpcTimeout) {
			oldest, snapshotBytes = min(oldest, fl.has), max(snapshotBytes, fl.snapshotBytes)
		}
	}
	return oldest, snapshotBytes
}
