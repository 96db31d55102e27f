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

// endsBefore reports whether the log that s describes ends before the entry with the given term and index. As in Raft,
// terms are compared first.
func endsBefore(s *tx.Stored, term, entry uint64) bool {
	return s.EntryTerm < term || s.EntryTerm == term && s.Entry < entry
}

// persistedState is the state that this node keeps in Raft's stable store, beside Raft's own: its start count, its
// progress, the dispute book, and each peer's latest signed statement of what that peer has stored.
//
// A voter whose disk was lost or rolled back is shown its own statement before it votes again (see rollbackCheck). The
// signature keeps a peer from making a false claim about another. A receipt waits for a majority's reports, which are
// signed after the entries are stored, so the statements cover everything that was acknowledged (ADR 010).
type persistedState struct {
	log Log
	// saving is a semaphore that is held during a save, so that an older record never overwrites a newer one.
	saving chan struct{}
	// disputes returns the state of the dispute book, to be saved with the rest. Until newNode has opened the book, it
	// returns the state that was loaded from disk.
	disputes func() dispute.Saved

	// mu guards attestations, dirty, own and ends.
	mu sync.Mutex
	// attestations holds the attestation that is kept for each peer, as evidence of what that peer had stored.
	attestations map[raft.ServerID]tx.Attestation
	// dirty is set if a peer's attestation or the executed index has changed since the last save.
	dirty bool
	// own describes this node's data directory: its start count, term, last log entry and last executed entry.
	own tx.Stored
	// ends records the last entry that this node stored during each past term, as evidence of commits (finality.go).
	ends termEnds
	// starts lists this directory's last start that passed the rollback check, and all later ones. A peer may hold an
	// attestation from any of them. Only loading and the rollback check use it, so it needs no lock.
	starts []startRecord
}

// startRecord identifies one start of a node on this data directory. Boot is the start count, and Run is a random
// number that distinguishes the start from one of a copied directory with the same count.
type startRecord struct {
	Boot uint64 `json:"boot"`
	Run  uint64 `json:"run"`
}

// isNotFound reports whether a non-nil error from a stable store means that the key does not exist. raft.StableStore
// signals that by the error's text, and has no error value for it.
func isNotFound(err error) bool { return err.Error() == "not found" }

var persistedKey = []byte("carbonledger/seen")

// persistedRecord is the JSON form in which persistedState is saved in Raft's stable store.
type persistedRecord struct {
	// Known holds the attestation that is kept for each peer, as evidence of what that peer had stored.
	Known map[raft.ServerID]tx.Attestation `json:"known"`
	// Executed is the index of the last log entry that this node had executed.
	Executed uint64        `json:"executed"`
	Ends     termEnds      `json:"term_ends,omitempty"`
	Disputes dispute.Saved `json:"disputes,omitzero"`
}

// loadPersistedState reads the persisted state from Raft's stable store, and durably records this start of the node.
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
	m.attestations = s.Known
	m.own.Executed = s.Executed
	m.ends = s.Ends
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

// attestationOf returns the attestation that is kept for the validator with the given server ID, or false if there is
// none.
func (ps *persistedState) attestationOf(id raft.ServerID) (tx.Attestation, bool) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	a, ok := ps.attestations[id]
	return a, ok
}

// keepAttestation replaces the attestation that is kept for a validator with a, whose signature the caller has
// verified. It ignores an attestation that shows lost data, because the kept one is the evidence of that rollback.
func (ps *persistedState) keepAttestation(id raft.ServerID, a tx.Attestation) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	old, ok := ps.attestations[id]
	if ok && (old.Stored == a.Stored || a.Stored.Start < old.Stored.Start || lostData(&old.Stored, &a.Stored, nil) != "") {
		return
	}
	ps.attestations[id] = a
	ps.dirty = true
}

// noteStored records that this node's log has reached the entry with the given term and index, unless a later entry is
// already recorded. leaderTerm is the term of a leader whose log had the entry.
func (ps *persistedState) noteStored(term, index, leaderTerm uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if endsBefore(&ps.own, term, index) {
		ps.own.EntryTerm = term
		ps.own.Entry = index
		ps.own.Office = leaderTerm
	}
}

// enterTerm durably stores a new Raft term. With it, it saves the last entry that this node stored during the old term,
// which is evidence of commits after a power cut (finality.go).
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

// termEnds returns the last entry that this node stored during each term that still has unexecuted entries, and the
// index of the last executed entry. last is the end of the log, which supplies the entry for the current term.
func (ps *persistedState) termEnds(last termEnd) (_ termEnds, executed uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.ends.with(last, ps.own.Term, ps.own.Executed), ps.own.Executed
}

// noteExecuted records that this node has executed the log up to index. The recorded index never decreases.
func (ps *persistedState) noteExecuted(index uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.own.Executed < index {
		ps.own.Executed = index
		ps.dirty = true
	}
}

// stored returns the description of this node's data directory that its attestations carry.
func (ps *persistedState) stored() tx.Stored {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.own
}

// save writes the persisted state to the stable store if it has changed. A crash loses at most the reports that arrived
// since the last save, and the other peers still have those.
func (ps *persistedState) save() error { return ps.saveWith(ps.log.Set, false) }

// saveWith encodes the persisted state and writes it by calling set. It skips the write if nothing is marked as
// changed, unless evenIfUnchanged is true.
func (ps *persistedState) saveWith(set func(key, value []byte) error, evenIfUnchanged bool) error {
	ps.saving <- struct{}{}
	defer func() { <-ps.saving }()
	disputes := ps.disputes()
	ps.mu.Lock()
	if !ps.dirty && !evenIfUnchanged {
		ps.mu.Unlock()
		return nil
	}
	b, err := json.Marshal(persistedRecord{ps.attestations, ps.own.Executed, ps.ends, disputes})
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

// countBoot durably increments this data directory's start count, and returns the new value. A directory that was
// restored from a backup has a lower count than its peers have seen, which reveals the rollback.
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

// maxStarts limits how many of its own process starts a data directory records. The records let a node tell whether an
// attestation that a peer shows it was made by this directory or by a copy. If the attestation is older than all
// records, only its start counter is checked, and not its random run number.
const maxStarts = 256

// recordStart durably appends the current start to this directory's list of starts. It must run before any peer learns
// of this start, or a later rollback check would take the start for that of a copy.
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
		ps.starts = nil // a start was counted but not recorded, and the list must have no gap
	}
	ps.starts = append(ps.starts[max(0, len(ps.starts)-maxStarts+1):], startRecord{ps.own.Start, ps.own.Run})
	return ps.saveStarts()
}

// confirmStart records that the current start has passed the rollback check, by dropping the records of earlier starts.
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

// storedTerm returns Raft's current term from the stable store, or 0 if none is stored.
func storedTerm(log Log) (uint64, error) {
	term, err := log.GetUint64(termKey)
	if err != nil && !isNotFound(err) {
		return 0, fmt.Errorf("consensus: read Raft's term: %w", err)
	}
	return term, nil
}
