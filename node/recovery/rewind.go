package recovery

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"carbonledger/consensus"
	"carbonledger/internal/policytext"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Archive reads a file from a copy of the log in the format of c2sp.org/tlog-tiles. It need not be trusted.
type Archive func(path string) ([]byte, error)

// A replay executes blocks in batches, so that their signatures are verified together.
const replayBlocks, replayBytes = 256, 512 << 10

// rewind returns a survivor whose ledger ends at an executed height. A ledger cannot undo blocks, so unless it ends
// there already, a new one is rebuilt from the log. The result takes the place of s, also after an error.
func (s *survivor) rewind(height uint64, archives []Archive) (*survivor, error) {
	if s.Ledger().Head().Height <= height {
		return s, nil
	}
	dir := filepath.Join(s.dir, "kept")
	store := filepath.Join(dir, "rebuilt")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return s, fmt.Errorf("recovery: %w", err)
	}
	if err := s.rebuild(store, height, archives); err != nil {
		return s, err
	}
	if err := consensus.InstallState(filepath.Join(dir, stateDir), store); err != nil {
		return s, err
	}
	kept, err := openCopy(dir, s.config, nil)
	if err != nil {
		return s, fmt.Errorf("recovery: open the rebuilt ledger: %w", err)
	}
	kept.source, kept.unread = s.source, s.unread
	return kept, s.close()
}

// rebuild executes the blocks up to a height in a new store.
func (s *survivor) rebuild(store string, height uint64, archives []Archive) (err error) {
	v, err := s.Ledger().View()
	if err != nil {
		return err
	}
	defer v.Close()
	size, err := v.SizeAt(height)
	if err != nil {
		return err
	}
	want, _, err := v.HashAt(height)
	if err != nil {
		return err
	}
	l, err := state.Open(store, s.config.Founding, s.config.Verifier, state.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	r := replay{ledger: l}
	if err := eachRecord(v, archives, 1, size, r.add); err != nil {
		return err
	}
	if err := errors.Join(r.endBlock(), r.execute()); err != nil {
		return err
	}
	if head := l.Head(); head.Height != height || !bytes.Equal(head.Hash, want[:]) {
		return fmt.Errorf("recovery: the log gives hash %x at height %d, but the directory's ledger has %s at height %d: "+
			"keep the directory for the auditors, and plan without it", head.Hash, head.Height, want, height)
	}
	return errors.Join(copyDayCheckpoints(v, l, size), l.MarkRebuilt())
}

// replay joins the records of the log into blocks and executes them.
type replay struct {
	ledger *state.Ledger
	// boundary, if not nil, takes the blocks that are not to be executed.
	boundary *boundary
	records  []*tx.OutcomeRecord
	batch    []state.Entry
	bytes    int
}

func (r *replay) add(record *tx.OutcomeRecord) error {
	if len(r.records) > 0 && record.Height != r.records[0].Height {
		if err := r.endBlock(); err != nil {
			return err
		}
	}
	r.records = append(r.records, record)
	if len(r.batch) < replayBlocks && r.bytes < replayBytes {
		return nil
	}
	return r.execute()
}

func (r *replay) endBlock() error {
	var raw []byte
	records := r.records
	r.records = nil
	block, ok, err := tx.JoinBlock(records)
	if ok { // otherwise Raft delivered bytes that were no block, and no bytes have the same effect
		raw, err = block.Marshal()
	}
	if err != nil {
		return fmt.Errorf("recovery: read block %d from the log: %w", records[0].Height, err)
	}
	if b := r.boundary; b != nil && records[0].Height >= b.height {
		if err := r.execute(); err != nil {
			return err
		}
		if !b.executes(r.ledger.Head(), raw) {
			b.tail[len(b.tail)-1].records = records
			return nil
		}
	}
	r.batch = append(r.batch, state.Entry{Index: r.ledger.AppliedIndex() + uint64(len(r.batch)) + 1, Block: raw})
	r.bytes += len(raw)
	return nil
}

func (r *replay) execute() error {
	_, err := r.ledger.Apply(r.batch)
	r.batch, r.bytes = nil, 0
	return err
}

// copyDayCheckpoints carries over the signed checkpoints of closed days, which execution does not reproduce.
func copyDayCheckpoints(from *state.View, to *state.Ledger, size uint64) error {
	epochs, err := from.Epochs(0, math.MaxInt)
	if err != nil {
		return err
	}
	for _, e := range epochs {
		note, err := from.KeptCheckpoint(e.Day)
		if err != nil {
			return err
		}
		if c, err := policytext.Claimed(note); err != nil || c.Size > size {
			continue // none was kept, or it covers dropped entries
		}
		if err := to.KeepCheckpoint(e.Day, note); err != nil {
			return err
		}
	}
	return nil
}

// eachRecord passes the log's records from one index up to another to take. Those that the validator has moved to
// an archive are read from the archives.
func eachRecord(v *state.View, archives []Archive, from, to uint64, take func(*tx.OutcomeRecord) error) error {
	decode := func(index uint64, entry []byte) error {
		r, err := tx.DecodeRecord(bytes.Clone(entry))
		if err != nil {
			return fmt.Errorf("recovery: entry %d of the log: %w", index, err)
		}
		return take(r)
	}
	first, url, err := v.Archive()
	if err != nil {
		return err
	}
	for from < min(first, to) {
		entries, err := archivedBundle(v, archives, from/proof.TileWidth)
		if err != nil {
			return fmt.Errorf("recovery: the validator has moved the log's first %d entries to the archive %s: %w: "+
				"give that archive or a copy, to \"recover plan\" as an argument and to \"recover apply\" as --log", first, url, err)
		}
		for _, entry := range entries[from%proof.TileWidth:] {
			if from == to {
				break
			}
			if err := decode(from, entry); err != nil {
				return err
			}
			from++
		}
	}
	return v.Entries(from, to, decode)
}

// archivedBundle reads a full bundle from the first archive whose entries match the leaves in the validator's own tree.
func archivedBundle(v *state.View, archives []Archive, index uint64) ([][]byte, error) {
	tile := proof.Tile{Entries: true, Index: index, Width: proof.TileWidth}
	leaves, err := v.Nodes(0, index*proof.TileWidth, proof.TileWidth)
	if err != nil {
		return nil, err
	}
	failed := fmt.Errorf("no archive that was given has %s", tile.Path())
	for _, read := range archives {
		entries, err := matchingBundle(read, tile, leaves)
		if err == nil {
			return entries, nil
		}
		failed = fmt.Errorf("%w (%w)", failed, err)
	}
	return nil, failed
}

func matchingBundle(read Archive, tile proof.Tile, leaves []proof.Hash) ([][]byte, error) {
	b, err := read(tile.Path())
	if err != nil {
		return nil, err
	}
	entries, err := proof.SplitBundle(b, tile.Width)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", tile.Path(), err)
	}
	for i := range entries {
		if proof.LeafHash(entries[i]) != leaves[i] {
			return nil, fmt.Errorf("%s is damaged or of another history", tile.Path())
		}
	}
	return entries, nil
}
