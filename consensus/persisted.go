package consensus

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"sync"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// endsBefore says whether a directory's newest entry is older than this one.
func endsBefore(s *tx.Stored, term, entry uint64) bool {
	return s.EntryTerm < term || s.EntryTerm == term && s.Entry < entry
}

// persistedState keeps on behalf of each voter the last report in which it signed what it has
// stored, so that one that comes back with less, because its disk was lost or rolled
// back, is told so before it votes. Nobody can say that of another without its
// signature. A report goes out before a receipt does (report.go), so that nothing
// acknowledged is missing in it.
type persistedState struct {
	log Log
	// saving keeps the writes of the saved state in order.
	saving chan struct{}
	// disputes is saved with the rest. It returns what was read until the arbiter replaces it.
	disputes func() dispute.Saved

	mu      sync.Mutex
	reports map[raft.ServerID]tx.Attestation
	dirty   bool
	// own is what this node itself has stored.
	own  tx.Stored
	ends termEnds
	// starts are the newest that the peers let take part, and those after it: the
	// peers may have been told of each.
	starts []startRecord
}

// startRecord is one of this data directory's.
type startRecord struct {
	Boot uint64 `json:"boot"`
	Run  uint64 `json:"run"`
}

// isNotFound says that a stable store has no such key: raft.StableStore has a text
// for it, and no error value.
func isNotFound(err error) bool { return err.Error() == "not found" }

var persistedKey = []byte("carbonledger/seen")

// persistedRecord is what a memory leaves on the disk.
type persistedRecord struct {
	Known map[raft.ServerID]tx.Attestation `json:"known"`
	// Executed is the newest entry that this node had executed.
	Executed uint64        `json:"executed"`
	Ends     termEnds      `json:"term_ends,omitempty"`
	Disputes dispute.Saved `json:"disputes,omitzero"`
}

// loadPersistedState reads what was seen before, and counts this start.
func loadPersistedState(log Log) (*persistedState, error) {
	m := &persistedState{log: log, saving: make(chan struct{}, 1)}
	b, err := log.Get(persistedKey)
	if err != nil && !isNotFound(err) {
		return nil, fmt.Errorf("consensus: read the persisted peer state: %w", err)
	}
	s := persistedRecord{Known: map[raft.ServerID]tx.Attestation{}}
	if err == nil {
		if err := json.Unmarshal(b, &s); err != nil {
			return nil, fmt.Errorf("consensus: read the persisted peer state: %w", err)
		}
	}
	m.reports, m.own.Executed, m.ends = s.Known, s.Executed, s.Ends
	m.disputes = func() dispute.Saved { return s.Disputes }
	if m.own.Start, err = countBoot(log); err != nil {
		return nil, err
	}
	if m.own.Run, err = randomUint64(); err != nil {
		return nil, err
	}
	if err := m.recordStart(); err != nil {
		return nil, err
	}
	m.own.Term, err = storedTerm(log)
	return m, err
}

func randomUint64() (uint64, error) {
	var b [8]byte
	if _, err := rand.Read(b[:]); err != nil {
		return 0, fmt.Errorf("consensus: read randomness: %w", err)
	}
	return binary.BigEndian.Uint64(b[:]), nil
}

// reportOf is the last report of a voter, false where none is known.
func (ps *persistedState) reportOf(id raft.ServerID) (tx.Attestation, bool) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	a, ok := ps.reports[id]
	return a, ok
}

// keepReport keeps a voter's report, whose signature was verified, in the place of an
// older one. One that shows less than the older one is no reason to forget that.
func (ps *persistedState) keepReport(id raft.ServerID, a tx.Attestation) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	old, ok := ps.reports[id]
	if ok && (old.Stored == a.Stored || a.Stored.Start < old.Stored.Start || lostData(&old.Stored, &a.Stored, nil) != "") {
		return
	}
	ps.reports[id], ps.dirty = a, true
}

// noteStored and executed note what this node stores and executes; mine is all of it. office is the term of a leader
// whose log had the entry.
func (ps *persistedState) noteStored(term, index, leaderTerm uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if endsBefore(&ps.own, term, index) {
		ps.own.EntryTerm, ps.own.Entry, ps.own.Office = term, index, leaderTerm
	}
}

// enterTerm stores a new term, along with how far this node got in the old one (finality.go).
func (ps *persistedState) enterTerm(term uint64, snapshots raft.SnapshotStore) error {
	lastTerm, last, err := lastEntry(ps.log, snapshots)
	if err != nil {
		return err
	}
	ps.mu.Lock()
	ps.ends = ps.ends.with(termEnd{lastTerm, last}, ps.own.Term, ps.own.Executed)
	ps.mu.Unlock()
	withTerm := func(key, value []byte) error { return setBoth(ps.log, termKey, term, key, value) }
	if err := ps.saveWith(withTerm, true); err != nil {
		return err
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.own.Term = term
	return nil
}

// termEnds includes the current term, given the end of the log.
func (ps *persistedState) termEnds(last termEnd) (_ termEnds, executed uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.ends.with(last, ps.own.Term, ps.own.Executed), ps.own.Executed
}

func (ps *persistedState) noteExecuted(index uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.own.Executed < index {
		ps.own.Executed, ps.dirty = index, true
	}
}

func (ps *persistedState) stored() tx.Stored {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.own
}

// save writes what changed. A crash loses at most what was seen since the last
// save: the other peers still know it.
func (ps *persistedState) save() error { return ps.saveWith(ps.log.Set, false) }

func (ps *persistedState) saveWith(set func(key, value []byte) error, evenIfUnchanged bool) error {
	ps.saving <- struct{}{}
	defer func() { <-ps.saving }()
	disputes := ps.disputes()
	ps.mu.Lock()
	if !ps.dirty && !evenIfUnchanged {
		ps.mu.Unlock()
		return nil
	}
	b, err := json.Marshal(persistedRecord{ps.reports, ps.own.Executed, ps.ends, disputes})
	ps.dirty = false
	ps.mu.Unlock()
	if err == nil {
		err = set(persistedKey, b)
	}
	if err != nil {
		return fmt.Errorf("consensus: save the persisted peer state: %w", err)
	}
	return nil
}

var bootKey = []byte("carbonledger/boot")

// countBoot adds one to the number of starts of this data directory, synced:
// a directory restored from a backup counts too low and is found out.
func countBoot(log Log) (uint64, error) {
	boot, err := log.GetUint64(bootKey)
	if err != nil && !isNotFound(err) {
		return 0, fmt.Errorf("consensus: read the boot count: %w", err)
	}
	boot++
	if err := log.SetUint64(bootKey, boot); err != nil {
		return 0, fmt.Errorf("consensus: store the boot count: %w", err)
	}
	return boot, nil
}

var startsKey = []byte("carbonledger/starts")

// maxStarts are remembered at most: of one that nobody let take part more often than
// that, the oldest count as before.
const maxStarts = 256

// recordStart adds this start to the directory's own, before a peer is told of it.
func (ps *persistedState) recordStart() error {
	b, err := ps.log.Get(startsKey)
	if err != nil && !isNotFound(err) {
		return fmt.Errorf("consensus: read this directory's starts: %w", err)
	}
	if err == nil {
		if err := json.Unmarshal(b, &ps.starts); err != nil {
			return fmt.Errorf("consensus: read this directory's starts: %w", err)
		}
	}
	if k := len(ps.starts); k == 0 || ps.starts[k-1].Boot+1 != ps.own.Start {
		ps.starts = nil // one was counted and not written down
	}
	ps.starts = append(ps.starts[max(0, len(ps.starts)-maxStarts+1):], startRecord{ps.own.Start, ps.own.Run})
	return ps.saveStarts()
}

// confirmStart notes that the peers let this start take part: those before it are over.
func (ps *persistedState) confirmStart() error {
	ps.starts = ps.starts[len(ps.starts)-1:]
	return ps.saveStarts()
}

func (ps *persistedState) saveStarts() error {
	b, err := json.Marshal(ps.starts)
	if err == nil {
		err = ps.log.Set(startsKey, b)
	}
	if err != nil {
		return fmt.Errorf("consensus: write this directory's starts: %w", err)
	}
	return nil
}

// storedTerm is the newest term of Raft that this node has entered.
func storedTerm(log Log) (uint64, error) {
	term, err := log.GetUint64(termKey)
	if err != nil && !isNotFound(err) {
		return 0, fmt.Errorf("consensus: read Raft's term: %w", err)
	}
	return term, nil
}
