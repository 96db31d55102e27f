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

// Survivor is what a validator that does not run has: the blocks that it executed, and
// those in its Raft log of which nobody can tell any more whether a majority had them.
// All of them are executed: of a transaction without a receipt either outcome is right.
//
// It works in the directories of its configuration, which are to be copies.
type Survivor struct {
	c      Config
	stores *stores
	// index and entryTerm of the last entry, term the newest one that was entered.
	index, entryTerm, term uint64
	// executed is the height up to which its validator had executed, for certain.
	executed uint64
}

// survivorBatch is how many blocks are executed at once.
const survivorBatch = 64

// OpenSurvivor executes all that the log holds. The caller closes it.
func OpenSurvivor(c Config) (s *Survivor, err error) { return OpenSurvivorWhile(c, nil) }

// OpenSurvivorWhile is OpenSurvivor that asks before it executes a block. wanted gets the ledger's head and each block
// of the Raft log that the stored state lacks, in order. After its first false it still gets the remaining blocks, and
// none of them is executed. If wanted is nil, all are.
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
	if l := s.Ledger(); !l.IndexKnown() { // made from an archive: no Raft log knows its blocks
		s.index = max(s.index, l.Head().Height)
		err = l.StandAt(s.index)
	}
	return s, errors.Join(err, failed)
}

// ExecuteWhile executes the blocks of the Raft log that the ledger lacks. See OpenSurvivorWhile for wanted.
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
		// A rebuilt ledger only counts the entries whose blocks it has.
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

// Executed is the height that the validator had executed itself, at least. What is above it was
// in its Raft log alone.
func (s *Survivor) Executed() uint64 { return s.executed }

// Ledger with everything executed.
func (s *Survivor) Ledger() *state.Ledger { return s.stores.ledger() }

// Refound writes the refounding behind what was executed, and leaves an empty log and one
// snapshot in which this validator alone votes: a node that starts there leads at once, and
// gives the snapshot to those whom the refounding admits. A crash leaves a copy that is to
// be made anew.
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

// Close ends the work in the copies.
func (s *Survivor) Close() error { return s.stores.close() }

// Seen is the greatest height that a lost validator signed to have, and which: what is above
// the height here is lost, if nobody else has it. It proves a loss, never that there is none.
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

// LastEntry is the term and index of the last entry of Raft's log: of two survivors whose
// newest entries differ, Raft believes the one with the greater term.
func (s *Survivor) LastEntry() (term, index uint64) { return s.entryTerm, s.index }
