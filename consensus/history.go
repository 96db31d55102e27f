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

// termOf returns the term of the entry at the given index, or 0 if this node does not have the entry yet or no longer
// knows its term. For a compacted entry it consults the newest snapshot and the terms kept in memory.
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

// heightAfter returns the ledger's height after the given log entry was executed. It counts the blocks back from the
// newest executed entry, so the entries in between must still be in the log. For an entry that is not executed yet, it
// returns the current height.
func (lh *localHistory) heightAfter(entry uint64) (height uint64, err error) {
	v, err := lh.stores.ledger().View()
	if err != nil {
		return 0, err
	}
	height = v.Head().Height
	at := v.AppliedIndex()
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

// lastBlock returns the index of the last block entry in the log at or below upTo, or that of the last executed block
// if that is later. Only blocks advance the ledger's applied index; no-ops and configurations do not.
func (lh *localHistory) lastBlock(upTo uint64) (uint64, error) {
	executed := lh.stores.ledger().AppliedIndex()
	for index := upTo; index > executed; index-- {
		var e raft.Log
		err := lh.cfg.Log.GetLog(index, &e)
		if errors.Is(err, raft.ErrLogNotFound) && index <= lh.raft.AppliedIndex() { // the rest is compacted
			return lh.stores.ledger().AppliedIndex(), nil
		}
		if err != nil || e.Type == raft.LogCommand {
			return index, err
		}
	}
	return executed, nil
}

// executedUpTo reports whether the ledger has executed every block in the log up to the given index.
func (lh *localHistory) executedUpTo(entry uint64) bool {
	last, err := lh.lastBlock(entry)
	return err == nil && lh.stores.ledger().IndexKnown() && last <= lh.stores.ledger().AppliedIndex()
}

// blockAt returns the encoded block at a height of the ledger, and false if it is missing or cannot be read.
func (lh *localHistory) blockAt(height uint64) ([]byte, bool) {
	v, err := lh.stores.ledger().View()
	if err != nil {
		return nil, false
	}
	defer v.Close()
	record, found, err := v.Block(height)
	return record.Block, found && err == nil
}

// inputDigest returns a digest of the inputs of executing the block at a height: the previous running hash and the block
// itself. It returns nil if they cannot be read.
func (lh *localHistory) inputDigest(height uint64) []byte {
	before, _, err := lh.stores.hashAt(height - 1)
	block, found := lh.blockAt(height)
	if err != nil || !found {
		return nil
	}
	digest := sha256.Sum256(append(before[:], block...))
	return digest[:]
}

// snapshotName returns the ID of the newest snapshot, or "" if there is none or the snapshots cannot be listed.
func (lh *localHistory) snapshotName() string {
	if all, err := lh.cfg.Snapshots.List(); err == nil && len(all) > 0 {
		return all[0].ID
	}
	return ""
}

// skipCompacted removes from a request the leading entries that the newest local snapshot covers, if the request's
// previous entry is no longer in the log. They are committed, so the leader's are the same. Raft could not compare
// them, would refuse the request, and would be sent an older snapshot. adjoins reports that the caller must turn off
// Raft's check of the previous entry, because the remaining entries directly follow the snapshot or none remain.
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
		m.PrevLogEntry = m.Entries[0].Index
		m.PrevLogTerm = m.Entries[0].Term
		m.Entries = m.Entries[1:]
	}
	if m.PrevLogEntry < snapshotIndex {
		m.LeaderCommitIndex = 0
		return len(m.Entries) == 0, nil
	}
	return m.PrevLogTerm == term, nil
}

// coverStaleTail works around hashicorp/raft#697 for an append that begins at the given index. Installing a snapshot
// empties the log, but Raft still remembers its old last index. If that lies beyond the snapshot, Raft looks up the
// first appended entry, does not find it, and refuses every append. Until done is called, that lookup returns a
// conflicting placeholder instead, which Raft replaces.
func (lh *localHistory) coverStaleTail(entry uint64) (done func()) {
	if last, err := lh.cfg.Log.LastIndex(); err == nil && last == 0 && entry <= lh.raft.LastIndex() {
		if _, snapshotIndex, err := newestSnapshot(lh.cfg.Snapshots); err == nil && entry == snapshotIndex+1 {
			lh.staleEntry.Store(entry)
		}
	}
	return func() { lh.staleEntry.Store(0) }
}

// terms remembers the terms of the log entries that this node has stored since it started, including entries that have
// since been compacted.
type terms struct {
	mu sync.Mutex
	// begun holds the first stored index of each term, in ascending order.
	begun []struct{ entry, term uint64 }
	// last is the index of the last stored entry.
	last uint64
}

// keptTerms bounds the number of past terms whose first log index is kept in memory.
const keptTerms = 1000

// stored records the terms of entries that were just written to the log, and forgets the entries that they replace.
func (t *terms) stored(entries []*raft.Log) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range entries {
		if e.Index > t.last+1 {
			t.begun = nil // a snapshot left a gap, whose terms are unknown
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

// of returns the term of the entry at the given index, or 0 if it is not known.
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

// joinLog makes sure at startup that Raft's log continues the newest snapshot. It empties a log that ends before the
// snapshot, because Raft could append nothing to it; a crash during the snapshot's installation leaves such a log. It
// returns an error if entries are missing between the snapshot and the log.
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
		return fmt.Errorf("consensus: the Raft log begins at entry %d, the newest readable snapshot ends at entry %d: "+
			"put the node's snapshots back, or rejoin as a new validator with an empty data directory "+
			"(\"carbonledger init node\")", first, snapshotIndex)
	}
	return nil
}

// newestSnapshot returns the term and index of the last entry that the newest snapshot covers, or zeros if there is no
// snapshot.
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

// lastEntry returns the term and index of the last entry in the log, or of the newest snapshot if that ends later.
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
