package consensus

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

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

// lost says in words what a voter has lost of what it once signed to have; empty for
// nothing. Its log may end before only if it has entered a later term since, whose
// leader had another end: both are synced in order. starts are its own: a copy that was
// started several times counts as far as the directory that it was made of, but not by
// the same starts.
func lost(had, has *tx.Stored, starts []start) string {
	copied := len(starts) > 0 && had.Start >= starts[0].Boot && !slices.Contains(starts, start{had.Start, had.Run})
	switch {
	case had.Start > has.Start || copied || had.Start == has.Start && had.Run != has.Run:
		return fmt.Sprintf("has its signature of start number %d, this is number %d: the data directory was rolled back or copied", had.Start, has.Start)
	case before(has, had.EntryTerm, had.Entry) && had.Office >= has.Term:
		return fmt.Sprintf("has its signature of entry %d of term %d, its log ends at entry %d of term %d", had.Entry, had.EntryTerm, has.Entry, has.EntryTerm)
	}
	return ""
}

// rollbackCheck runs before Raft starts. It stops a voter whose data directory has less than the voter once signed for,
// because such a voter could vote twice in a term, or elect a leader that lacks committed entries.
type rollbackCheck struct {
	cfg        *Config
	life       *lifecycle
	stores     *stores
	memory     *memory
	validators *validatorSet
	asker      *asker
	agreement  *agreement
}

// recall asks the peers what they have seen of this voter until so many
// answered that the ones asked and this node make a majority, and compares it
// with what this node's log holds.
func (rc *rollbackCheck) recall(ctx context.Context) error {
	term, index, err := lastEntry(rc.cfg.Log, rc.cfg.Snapshots)
	if err != nil {
		return err
	}
	if applied := rc.stores.ledger().AppliedIndex(); applied > index {
		return rc.lostMemory(fmt.Sprintf("its Raft log ends at entry %d, its state has executed entry %d", index, applied))
	}
	rc.memory.wrote(term, index, term) // the leader of the current term may not have it
	rc.memory.executed(rc.stores.ledger().AppliedIndex())
	if err := rc.agreement.attest(); err != nil {
		return err
	}
	if what, err := rc.cfg.Log.Get(lostKey); err == nil {
		return rc.lostMemory(string(what))
	} else if !absent(err) {
		return fmt.Errorf("consensus: read whether this directory lost what it acknowledged: %w", err)
	}
	answered := map[string]bool{}
	for {
		known := rc.validators.knowing()
		maps.DeleteFunc(answered, func(name string, _ bool) bool { _, listed := named(known, name); return !listed })
		voters := len(votersOf(known))
		need := voters/2 + 1
		if self, _ := named(known, rc.cfg.Name); self.Voter && rc.validators.isVoter() {
			need--
		}
		last, refused := "", 0
		for _, v := range known {
			if v.Name == rc.cfg.Name || answered[v.Name] || len(answered) >= need {
				continue
			}
			said, missing, err := rc.askForMemory(ctx, v.Name)
			if err != nil || missing != "" {
				rc.cfg.Logger.Debug("consensus: peer not reachable yet", "peer", v.Name, "error", err, "answer", missing)
				if last = v.Name + " " + missing; err != nil {
					last = err.Error()
				}
				if v.Voter && notAdmitted(err) {
					refused++
				}
				continue
			}
			own := rc.memory.mine()
			if what := lost(&said, &own, rc.memory.starts); what != "" {
				return rc.lostForGood(v.Name + " " + what)
			}
			rc.memory.executed(said.Executed)
			answered[v.Name] = true
		}
		if len(answered) >= need {
			return rc.memory.admitted()
		}
		rc.life.setProblem(rc.notYet(need-len(answered), refused, voters, last))
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// notYet says why this node does not take part yet: so many validators are missing, and so
// many voters refused it.
func (rc *rollbackCheck) notYet(missing, refused, voters int, last string) string {
	switch self, listed := rc.validators.validator(rc.cfg.Name); {
	case refused > 0 && listed && string(self.NodeKey) != string(rc.cfg.Key.Public().Key):
		return `has a new node key: peers refuse it until the ministry sets its new line ("carbonledger validator set")`
	case refused > voters/2 && !listed:
		return fmt.Sprintf("is not admitted: %d of %d voters refuse it until the ministry lists it (\"carbonledger validator set\")%s", refused, voters, rc.whoLeft())
	}
	validators := "validators"
	if missing == 1 {
		validators = "validator"
	}
	return fmt.Sprintf("waits for %d more %s before it takes part: %s%s", missing, validators, last, rc.whoLeft())
}

// afterRemoval is what a removed validator's operator does.
const afterRemoval = "to rejoin, make a new data directory under a new name (\"carbonledger init node\") and have it admitted"

// notAdmitted says whether a peer refused this node because its ledger does not list it.
func notAdmitted(err error) bool {
	var refusal interface{ NotAdmitted() bool }
	return errors.As(err, &refusal) && refusal.NotAdmitted()
}

// askForMemory asks a peer for the last report that it has of this node, and shows it
// this start. A report counts only under our own signature: one liar could bar every
// voter otherwise. Nothing is what an honest peer answers that never heard of us.
func (rc *rollbackCheck) askForMemory(ctx context.Context, peer string) (said tx.Stored, missing string, err error) {
	own := rc.agreement.attested()
	said = own.Stored
	var a answer
	if err := rc.asker.ask(ctx, peer, question{Seen: string(rc.cfg.serverID()), Report: &own}, &a); err != nil || a.Missing != "" {
		return said, a.Missing, err
	}
	if a.Seen == nil {
		return said, "", nil
	}
	self, listed := rc.validators.validator(rc.cfg.Name) // just after a rotation, the local ledger still has the previous node key
	if a.Seen.Validator != rc.cfg.Name ||
		!tx.VerifyAttestation(rc.cfg.Founding.Hash, a.Seen, rc.cfg.Key.Public().Key) && (!listed || !rc.validators.signed(self, a.Seen)) {
		rc.cfg.Logger.Error("consensus: peer returned a report that this node did not sign; the peer is faulty", "peer", peer)
		return said, "", nil
	}
	return a.Seen.Stored, "", nil
}

var lostKey = []byte("carbonledger/lost")

// lostForGood notes, synced, that this directory must never vote again: the start
// that found it out has counted itself, so that the next one could pass for whole.
func (rc *rollbackCheck) lostForGood(what string) error {
	return errors.Join(rc.lostMemory(what), rc.cfg.Log.Set(lostKey, []byte(what)))
}

func (rc *rollbackCheck) lostMemory(what string) error {
	return fmt.Errorf("consensus: %s: %w: %s. It must not vote again under this identity: run \"carbonledger init node\" "+
		"with an empty data directory and a new name, and have the ministry admit the new public line as a non-voter "+
		"(carbonledger validator set --voter=false), then as a voter once it has caught up", rc.cfg.Name, ErrLostMemory, what)
}

// joinLog makes Raft's log and its newest snapshot one history. A log that ends
// before the snapshot is what a crash left of the installation of that
// snapshot, before Raft emptied the log: Raft could append nothing to it.
func joinLog(log Log, snapshots raft.SnapshotStore) error {
	_, label, err := newestSnapshot(snapshots)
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
	case last < label:
		return log.DeleteRange(first, last)
	case first > label+1:
		return fmt.Errorf("consensus: the Raft log begins at entry %d, the newest readable snapshot ends at entry %d: put the node's snapshots back, "+
			"or rejoin as a new validator with an empty data directory (\"carbonledger init node\")", first, label)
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
	snapshotTerm, label, err := newestSnapshot(snapshots)
	if err != nil {
		return 0, 0, err
	}
	if label > index {
		return snapshotTerm, label, nil
	}
	return term, index, nil
}
