package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"carbonledger/consensus/snapshots"
	"carbonledger/internal/bug"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// Survivor is the data of a stopped validator, opened for a refounding (forced recovery). It consists of the blocks
// that the validator executed, and the later blocks in its Raft log, which may or may not have been committed. By
// default all of them are executed: for a transaction without a receipt, either outcome is correct.
//
// A Survivor modifies the directories that its Config names, so they must be copies.
type Survivor struct {
	c      Config
	stores *stores
	// index and entryTerm identify the last entry of the Raft log, and term is the highest term that the validator had
	// entered.
	index, entryTerm, term uint64
	// executed is the height of the ledger before any block of the Raft log was replayed. The validator had certainly
	// executed the blocks up to it.
	executed uint64
}

// survivorBatch is the number of blocks that a Survivor executes in one batch when it replays the Raft log.
const survivorBatch = 64

// OpenSurvivor opens a stopped validator's data for a forced recovery, and executes every block in its Raft log. The
// caller must close the Survivor.
func OpenSurvivor(c Config) (s *Survivor, err error) { return OpenSurvivorWhile(c, nil) }

// OpenSurvivorWhile is like OpenSurvivor, but lets wanted decide how far to execute. wanted is called with the ledger's
// head and each block of the Raft log that the stored state lacks, in order. Once it has returned false it is still
// called for the remaining blocks, but none of them is executed. If wanted is nil, all blocks are executed.
func OpenSurvivorWhile(c Config, wanted func(head tx.Head, block []byte) bool) (s *Survivor, err error) {
	if err := c.setDefaults(); err != nil {
		return nil, err
	}
	s = &Survivor{c: c}
	var failed error
	s.stores = newStores(&c, func(err error) { failed = err })
	if err := s.stores.openLive(); err != nil {
		return nil, err
	}
	defer func(stores *stores) {
		if err != nil {
			err = errors.Join(err, stores.close())
		}
	}(s.stores)
	if err := errors.Join(restoreAtStart(s.stores, c.Snapshots), joinLog(c.Log, c.Snapshots)); err != nil {
		return nil, err
	}
	if s.entryTerm, s.index, err = lastEntry(c.Log, c.Snapshots); err != nil {
		return nil, err
	}
	entered, err := storedTerm(c.Log)
	if err != nil {
		return nil, err
	}
	s.term, s.executed = max(s.entryTerm, entered), s.Ledger().Head().Height
	if err := s.ExecuteWhile(wanted); err != nil {
		return nil, err
	}
	if l := s.Ledger(); !l.IndexKnown() { // rebuilt from an archive: its blocks have no Raft index
		s.index = max(s.index, l.Head().Height)
		err = l.StandAt(s.index)
	}
	return s, errors.Join(err, failed)
}

// ExecuteWhile executes the blocks of the Raft log that the ledger lacks, until wanted returns false for one. wanted is
// called with the ledger's head and each such block, even after it has returned false. If wanted is nil, all blocks are
// executed.
func (s *Survivor) ExecuteWhile(wanted func(tx.Head, []byte) bool) error {
	first, err1 := s.c.Log.FirstIndex()
	last, err2 := s.c.Log.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("consensus: read the ends of the Raft log: %w", err)
	}
	l := s.Ledger()
	var batch []state.Entry
	stopped := false
	for i := max(first, l.AppliedIndex()+1); last > 0 && i <= last; i++ {
		var e raft.Log
		if err := s.c.Log.GetLog(i, &e); err != nil {
			return fmt.Errorf("consensus: read entry %d of the Raft log: %w", i, err)
		}
		// A rebuilt ledger already has these blocks and only counts their entries, so wanted is not asked.
		if e.Type == raft.LogCommand && wanted != nil && l.IndexKnown() && !wanted(l.Head(), e.Data) {
			stopped = true
		}
		if e.Type == raft.LogCommand && !stopped {
			batch = append(batch, state.Entry{Index: i, Block: e.Data})
		}
		if wanted == nil && len(batch) < survivorBatch && i < last {
			continue
		}
		_, err := l.Apply(batch)
		if r, ok := errors.AsType[*bug.Report](err); ok {
			return fmt.Errorf("consensus: %w: install a corrected program, or drop the block with "+
				"\"carbonledger recover plan --before %d\"", r, r.Height)
		} else if err != nil {
			return fmt.Errorf("consensus: execute the Raft log up to entry %d: %w", i, err)
		}
		batch = batch[:0]
	}
	return nil
}

// Executed returns the height up to which the validator is known to have executed blocks before it stopped. Later
// blocks were found only in its Raft log, and may never have been committed.
func (s *Survivor) Executed() uint64 { return s.executed }

// Ledger returns the survivor's ledger, including the blocks of the Raft log that have been executed so far.
func (s *Survivor) Ledger() *state.Ledger { return s.stores.ledger() }

// Refound executes the forced-recovery transaction raw as the ledger's next block, and initializes the new, empty log
// and store. log gets a new term and no entries. store gets one snapshot in which this validator is the only voter. A
// node that starts from them leads at once, and sends the snapshot to the other validators that the transaction names.
// After a crash, start again from a fresh copy.
func (s *Survivor) Refound(raw []byte, log Log, store *snapshots.Store) error {
	l := s.Ledger()
	s.index = max(s.index, l.AppliedIndex()) + 1 // blocks from a copy of the log have no Raft entry
	r, err := l.Refound(s.index, s.c.Name, tx.Instant(s.c.Now().UnixMilli()), raw)
	if err != nil {
		return err
	}
	if rejection := r.Rejection(); rejection != nil {
		return fmt.Errorf("consensus: the ledger refuses the refounding: %w", rejection)
	}
	s.term++
	if err := log.SetUint64(termKey, s.term); err != nil {
		return fmt.Errorf("consensus: store Raft's term: %w", err)
	}
	_, none := raft.NewInmemTransport("")
	alone := raft.Configuration{Servers: []raft.Server{{ID: s.c.serverID(), Address: raft.ServerAddress(s.c.Name), Suffrage: raft.Voter}}}
	sink, err := store.Create(raft.SnapshotVersionMax, s.index, s.term, alone, s.index, none)
	if err != nil {
		return fmt.Errorf("consensus: write the first snapshot: %w", err)
	}
	cp, err := newCheckpoint(context.Background(), store, s.stores)
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	defer cp.Release()
	cp.collectSignatures = func(_ context.Context, label tx.Snapshot) (map[string][]byte, error) {
		signature, err := s.c.Key.Sign(tx.SnapshotMessage(s.c.Founding.Hash, &label))
		return map[string][]byte{s.c.Name: signature}, err
	}
	return errors.Join(cp.Persist(sink), l.Flush())
}

// Close closes the survivor's ledger. The log and the snapshot store of its Config stay open.
func (s *Survivor) Close() error { return s.stores.close() }

// Seen returns the greatest height that a peer had attested to this validator, and that peer's name. It returns 0 and
// "" if there is no such attestation. Blocks between the survivor's height and that one are lost, unless another source
// has them. The result can prove a loss, but never that there is none.
func (s *Survivor) Seen() (height uint64, validator string, err error) {
	b, err := s.c.Log.Get(persistedKey)
	if err != nil {
		if isNotFound(err) {
			err = nil
		}
		return 0, "", err
	}
	var all persistedRecord
	if err := json.Unmarshal(b, &all); err != nil {
		return 0, "", fmt.Errorf("consensus: read the persisted peer state: %w", err)
	}
	for _, a := range all.Known {
		if a.Height > height || a.Height == height && a.Validator < validator {
			height, validator = a.Height, a.Validator
		}
	}
	return height, validator, nil
}

// LastEntry returns the term and index of the last entry in the Raft log. If the logs of two survivors end differently,
// Raft's election rule prefers the one with the greater term.
func (s *Survivor) LastEntry() (term, index uint64) { return s.entryTerm, s.index }
