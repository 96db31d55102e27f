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

// before says whether a directory's newest entry is older than this one.
func before(s *tx.Stored, term, entry uint64) bool {
	return s.EntryTerm < term || s.EntryTerm == term && s.Entry < entry
}

// memory keeps on behalf of each voter the last report in which it signed what it has
// stored, so that one that comes back with less, because its disk was lost or rolled
// back, is told so before it votes. Nobody can say that of another without its
// signature. A report goes out before a receipt does (report.go), so that nothing
// acknowledged is missing in it.
type memory struct {
	log Log
	// saving keeps the writes of the saved state in order.
	saving chan struct{}
	// disputes is saved with the rest. It returns what was read until the arbiter replaces it.
	disputes func() dispute.Saved

	mu    sync.Mutex
	known map[raft.ServerID]tx.Attestation
	dirty bool
	// own is what this node itself has stored.
	own  tx.Stored
	ends termEnds
	// starts are the newest that the peers let take part, and those after it: the
	// peers may have been told of each.
	starts []start
}

// start is one of this data directory's.
type start struct {
	Boot uint64 `json:"boot"`
	Run  uint64 `json:"run"`
}

// absent says that a stable store has no such key: raft.StableStore has a text
// for it, and no error value.
func absent(err error) bool { return err.Error() == "not found" }

var memoryKey = []byte("carbonledger/seen")

// saved is what a memory leaves on the disk.
type saved struct {
	Known map[raft.ServerID]tx.Attestation `json:"known"`
	// Executed is the newest entry that this node had executed.
	Executed uint64        `json:"executed"`
	Ends     termEnds      `json:"term_ends,omitempty"`
	Disputes dispute.Saved `json:"disputes,omitzero"`
}

// newMemory reads what was seen before, and counts this start.
func newMemory(log Log) (*memory, error) {
	m := &memory{log: log, saving: make(chan struct{}, 1)}
	b, err := log.Get(memoryKey)
	if err != nil && !absent(err) {
		return nil, fmt.Errorf("consensus: read the persisted peer state: %w", err)
	}
	s := saved{Known: map[raft.ServerID]tx.Attestation{}}
	if err == nil {
		if err := json.Unmarshal(b, &s); err != nil {
			return nil, fmt.Errorf("consensus: read the persisted peer state: %w", err)
		}
	}
	m.known, m.own.Executed, m.ends = s.Known, s.Executed, s.Ends
	m.disputes = func() dispute.Saved { return s.Disputes }
	if m.own.Start, err = countBoot(log); err != nil {
		return nil, err
	}
	if m.own.Run, err = randomUint64(); err != nil {
		return nil, err
	}
	if err := m.begin(); err != nil {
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

// of is the last report of a voter, false where none is known.
func (m *memory) of(id raft.ServerID) (tx.Attestation, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	a, ok := m.known[id]
	return a, ok
}

// remember keeps a voter's report, whose signature was verified, in the place of an
// older one. One that shows less than the older one is no reason to forget that.
func (m *memory) remember(id raft.ServerID, a tx.Attestation) {
	m.mu.Lock()
	defer m.mu.Unlock()
	old, ok := m.known[id]
	if ok && (old.Stored == a.Stored || a.Stored.Start < old.Stored.Start || lost(&old.Stored, &a.Stored, nil) != "") {
		return
	}
	m.known[id], m.dirty = a, true
}

// wrote and executed note what this node stores and executes; mine is all of it. office is the term of a leader
// whose log had the entry.
func (m *memory) wrote(term, index, office uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if before(&m.own, term, index) {
		m.own.EntryTerm, m.own.Entry, m.own.Office = term, index, office
	}
}

// enter stores a new term, along with how far this node got in the old one (finality.go).
func (m *memory) enter(term uint64, snapshots raft.SnapshotStore) error {
	lastTerm, last, err := lastEntry(m.log, snapshots)
	if err != nil {
		return err
	}
	m.mu.Lock()
	m.ends = m.ends.with(termEnd{lastTerm, last}, m.own.Term, m.own.Executed)
	m.mu.Unlock()
	withTerm := func(key, value []byte) error { return setBoth(m.log, termKey, term, key, value) }
	if err := m.saveBy(withTerm, true); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.own.Term = term
	return nil
}

// termEnds includes the current term, given the end of the log.
func (m *memory) termEnds(last termEnd) (_ termEnds, executed uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ends.with(last, m.own.Term, m.own.Executed), m.own.Executed
}

func (m *memory) executed(index uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.own.Executed < index {
		m.own.Executed, m.dirty = index, true
	}
}

func (m *memory) mine() tx.Stored {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.own
}

// save writes what changed. A crash loses at most what was seen since the last
// save: the other peers still know it.
func (m *memory) save() error { return m.saveBy(m.log.Set, false) }

func (m *memory) saveBy(set func(key, value []byte) error, evenIfUnchanged bool) error {
	m.saving <- struct{}{}
	defer func() { <-m.saving }()
	disputes := m.disputes()
	m.mu.Lock()
	if !m.dirty && !evenIfUnchanged {
		m.mu.Unlock()
		return nil
	}
	b, err := json.Marshal(saved{m.known, m.own.Executed, m.ends, disputes})
	m.dirty = false
	m.mu.Unlock()
	if err == nil {
		err = set(memoryKey, b)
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
	if err != nil && !absent(err) {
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

// begin adds this start to the directory's own, before a peer is told of it.
func (m *memory) begin() error {
	b, err := m.log.Get(startsKey)
	if err != nil && !absent(err) {
		return fmt.Errorf("consensus: read this directory's starts: %w", err)
	}
	if err == nil {
		if err := json.Unmarshal(b, &m.starts); err != nil {
			return fmt.Errorf("consensus: read this directory's starts: %w", err)
		}
	}
	if k := len(m.starts); k == 0 || m.starts[k-1].Boot+1 != m.own.Start {
		m.starts = nil // one was counted and not written down
	}
	m.starts = append(m.starts[max(0, len(m.starts)-maxStarts+1):], start{m.own.Start, m.own.Run})
	return m.keepStarts()
}

// admitted notes that the peers let this start take part: those before it are over.
func (m *memory) admitted() error {
	m.starts = m.starts[len(m.starts)-1:]
	return m.keepStarts()
}

func (m *memory) keepStarts() error {
	b, err := json.Marshal(m.starts)
	if err == nil {
		err = m.log.Set(startsKey, b)
	}
	if err != nil {
		return fmt.Errorf("consensus: write this directory's starts: %w", err)
	}
	return nil
}

// storedTerm is the newest term of Raft that this node has entered.
func storedTerm(log Log) (uint64, error) {
	term, err := log.GetUint64(termKey)
	if err != nil && !absent(err) {
		return 0, fmt.Errorf("consensus: read Raft's term: %w", err)
	}
	return term, nil
}
