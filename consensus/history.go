package consensus

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// localHistory answers questions about this replica's entries and blocks, from its Raft log, snapshots and ledger.
type localHistory struct {
	cfg       *Config
	raft      *raftHandle
	stores    *stores
	persisted *persistedState

	terms terms
	// staleEntry is the index of an entry that Raft expects in the log although a snapshot has removed it; 0 for none.
	// See coverStaleTail.
	staleEntry atomic.Uint64
}

// termOf is the term of an entry, 0 where it is not known any more, or not yet.
func (lh *localHistory) termOf(entry uint64) (uint64, error) {
	var e raft.Log
	switch err := lh.cfg.Log.GetLog(entry, &e); {
	case err == nil:
		return e.Term, nil
	case !errors.Is(err, raft.ErrLogNotFound):
		return 0, fmt.Errorf("consensus: read entry %d: %w", entry, err)
	}
	if term, index, err := newestSnapshot(lh.cfg.Snapshots); err != nil || index == entry {
		return term, err
	}
	return lh.terms.of(entry), nil
}

// heightAfter is the height that an entry left, counted back from the newest that was
// executed: each block has one.
func (lh *localHistory) heightAfter(entry uint64) (height uint64, err error) {
	v, err := lh.stores.ledger().View()
	if err != nil {
		return 0, err
	}
	height, at := v.Head().Height, v.AppliedIndex()
	if err := v.Close(); err != nil {
		return 0, err
	}
	for ; at > entry; at-- {
		var e raft.Log
		if err := lh.cfg.Log.GetLog(at, &e); err != nil {
			return 0, fmt.Errorf("consensus: read entry %d: %w", at, err)
		}
		if e.Type == raft.LogCommand {
			height--
		}
	}
	return height, nil
}

// lastBlock is the index of the last block in the log up to an entry, or of the last executed block if that is later.
// The ledger sees only blocks, and not Raft's own entries.
func (lh *localHistory) lastBlock(upTo uint64) (uint64, error) {
	executed := lh.stores.ledger().AppliedIndex()
	for index := upTo; index > executed; index-- {
		var e raft.Log
		err := lh.cfg.Log.GetLog(index, &e)
		if errors.Is(err, raft.ErrLogNotFound) && index <= lh.raft.AppliedIndex() { // a snapshot has the rest
			return lh.stores.ledger().AppliedIndex(), nil
		}
		if err != nil || e.Type == raft.LogCommand {
			return index, err
		}
	}
	return executed, nil
}

// executedUpTo reports whether the ledger has executed every block in the log up to an entry.
func (lh *localHistory) executedUpTo(entry uint64) bool {
	last, err := lh.lastBlock(entry)
	return err == nil && lh.stores.ledger().IndexKnown() && last <= lh.stores.ledger().AppliedIndex()
}

func (lh *localHistory) blockAt(height uint64) ([]byte, bool) {
	v, err := lh.stores.ledger().View()
	if err != nil {
		return nil, false
	}
	defer v.Close()
	record, found, err := v.Block(height)
	return record.Block, found && err == nil
}

// inputOf is a digest of a block and the running hash before it. It is nil if they cannot be read.
func (lh *localHistory) inputOf(height uint64) []byte {
	before, _, err := lh.stores.hashAt(height - 1)
	block, found := lh.blockAt(height)
	if err != nil || !found {
		return nil
	}
	digest := sha256.Sum256(append(before[:], block...))
	return digest[:]
}

// snapshotName is the name of the newest snapshot, or empty.
func (lh *localHistory) snapshotName() string {
	if all, err := lh.cfg.Snapshots.List(); err == nil && len(all) > 0 {
		return all[0].ID
	}
	return ""
}

// skipCompacted leaves out the entries of a request that are in the newest snapshot and no longer in the log. They are
// committed, so the leader has the same. Raft could not compare them, would refuse, and be sent an older snapshot. It
// reports whether the rest follows on that snapshot, where the log cannot confirm this.
func (lh *localHistory) skipCompacted(m *raft.AppendEntriesRequest) (adjoins bool, err error) {
	first, err := lh.cfg.Log.FirstIndex()
	if err != nil || m.PrevLogEntry == 0 && len(m.Entries) == 0 || first != 0 && m.PrevLogEntry+1 > first {
		return false, err
	}
	term, snapshotIndex, err := newestSnapshot(lh.cfg.Snapshots)
	if err != nil || snapshotIndex == 0 || m.PrevLogEntry > snapshotIndex {
		return false, err
	}
	for len(m.Entries) > 0 && m.Entries[0] != nil && m.Entries[0].Index == m.PrevLogEntry+1 &&
		m.PrevLogEntry < snapshotIndex {
		m.PrevLogEntry, m.PrevLogTerm, m.Entries = m.Entries[0].Index, m.Entries[0].Term, m.Entries[1:]
	}
	if m.PrevLogEntry < snapshotIndex {
		m.LeaderCommitIndex = 0
		return len(m.Entries) == 0, nil
	}
	return m.PrevLogTerm == term, nil
}

// coverStaleTail works around hashicorp/raft#697. A snapshot empties the log, but Raft still remembers its old end. If
// that lies beyond the snapshot, Raft looks for the next entry, does not find it, and refuses every append. Until the
// returned function is called, it finds a conflicting entry instead, which it replaces.
func (lh *localHistory) coverStaleTail(entry uint64) (done func()) {
	if last, err := lh.cfg.Log.LastIndex(); err == nil && last == 0 && entry <= lh.raft.LastIndex() {
		if _, snapshotIndex, err := newestSnapshot(lh.cfg.Snapshots); err == nil && entry == snapshotIndex+1 {
			lh.staleEntry.Store(entry)
		}
	}
	return func() { lh.staleEntry.Store(0) }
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

// joinLog makes Raft's log and its newest snapshot one history. A log that ends
// before the snapshot is what a crash left of the installation of that
// snapshot, before Raft emptied the log: Raft could append nothing to it.
func joinLog(log Log, snapshots raft.SnapshotStore) error {
	_, snapshotIndex, err := newestSnapshot(snapshots)
	if err != nil {
		return err
	}
	first, err1 := log.FirstIndex()
	last, err2 := log.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("consensus: read the ends of the Raft log: %w", err)
	}
	switch {
	case last == 0:
		return nil
	case last < snapshotIndex:
		return log.DeleteRange(first, last)
	case first > snapshotIndex+1:
		return fmt.Errorf("consensus: the Raft log begins at entry %d, the newest readable snapshot ends at entry %d: put the node's snapshots back, "+
			"or rejoin as a new validator with an empty data directory (\"carbonledger init node\")", first, snapshotIndex)
	}
	return nil
}

// newestSnapshot is the term and index on the label of the newest snapshot.
func newestSnapshot(snapshots raft.SnapshotStore) (term, index uint64, err error) {
	list, err := snapshots.List()
	if err != nil {
		return 0, 0, fmt.Errorf("consensus: list the snapshots: %w", err)
	}
	if len(list) == 0 {
		return 0, 0, nil
	}
	return list[0].Term, list[0].Index, nil
}

// lastEntry is the end of the log, or of the newest snapshot where the log is
// empty.
func lastEntry(log Log, snapshots raft.SnapshotStore) (term, index uint64, err error) {
	index, err = log.LastIndex()
	if err != nil {
		return 0, 0, fmt.Errorf("consensus: read the end of the Raft log: %w", err)
	}
	if index > 0 {
		var last raft.Log
		if err := log.GetLog(index, &last); err != nil {
			return 0, 0, fmt.Errorf("consensus: read entry %d of the Raft log: %w", index, err)
		}
		term = last.Term
	}
	snapshotTerm, snapshotIndex, err := newestSnapshot(snapshots)
	if err != nil {
		return 0, 0, err
	}
	if snapshotIndex > index {
		return snapshotTerm, snapshotIndex, nil
	}
	return term, index, nil
}
