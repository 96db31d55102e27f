package consensus

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"carbonledger/state"
	"carbonledger/tx"
)

// These files are beside the state directory. Each holds a logMismatch as JSON.
const (
	// mismatchFile records the mismatch between a block's hash field and the local running hash that stopped this
	// replica.
	mismatchFile = "hash-mismatch.json"
	// overruledFile records the newest hash mismatch that was left to the voters to decide. When this replica replays
	// its log, it does not stop at that mismatch or an earlier one (ADR 024).
	overruledFile = "hash-mismatch-overruled.json"
)

// logMismatch describes a block in which the proposer recorded a running hash that differs from this replica's hash for
// the same height.
type logMismatch struct {
	Entry         uint64 `json:"entry"`
	Proposer      string `json:"proposer"`
	AppliedHeight uint64 `json:"applied_height"`
	AppliedHash   string `json:"applied_hash"`
	// Height and Hash are this replica's head when it found the mismatch.
	Height uint64 `json:"height"`
	Hash   string `json:"hash"`
}

// checkLogHashes compares the running hash that the proposer recorded in each block with this replica's own (ADR 024).
//
// A mismatch in a new block may be the proposer's fault, so the majority of voters decides. A mismatch in a replayed
// block that had none before means that this replica's execution has changed. That returns ErrDiverged, even if every
// other replica has changed in the same way.
func (f *fsm) checkLogHashes(entries []state.Entry) error {
	executed := f.persisted.stored().Executed
	for _, e := range entries {
		var block tx.BlockHead
		if block.Unmarshal(e.Block) != nil || len(block.AppliedHash) != len(tx.ID{}) {
			continue // not a block
		}
		own, known, err := f.stores.ledger().HashAt(block.AppliedHeight)
		if err != nil {
			return fmt.Errorf("consensus: read the hash of height %d: %w", block.AppliedHeight, err)
		}
		if known && bytes.Equal(own[:], block.AppliedHash) {
			continue
		}
		head := f.stores.ledger().Head()
		m := logMismatch{
			Entry: e.Index, Proposer: block.Proposer, AppliedHeight: block.AppliedHeight,
			AppliedHash: hex.EncodeToString(block.AppliedHash), Height: head.Height, Hash: hex.EncodeToString(head.Hash),
		}
		if e.Index > executed {
			err = f.disputeMismatch(m)
		} else {
			err = f.checkReplayedMismatch(m, own)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// disputeMismatch handles a hash mismatch in a new block: it withholds receipts until a majority has attested the local
// history. It writes overruledFile first, because a replica that the majority agrees with must not stop at the same
// block when it replays the log after a restart.
func (f *fsm) disputeMismatch(m logMismatch) error {
	if err := f.stores.writeJSON(overruledFile, m); err != nil {
		return fmt.Errorf("consensus: write %s: %w", overruledFile, err)
	}
	f.disputes.doubt(fmt.Sprintf("%.64q", m.Proposer), m.Height)
	return nil
}

// checkReplayedMismatch handles a hash mismatch in a replayed block; own is the local hash. It returns ErrDiverged,
// unless overruledFile covers the block and this replica's history does not contradict the hash saved in that file.
func (f *fsm) checkReplayedMismatch(m logMismatch, own tx.ID) error {
	overruled, err := f.readOverruled()
	if err != nil {
		return fmt.Errorf("consensus: read %s: %w", overruledFile, err)
	}
	if m.Entry <= overruled.Entry {
		hash, reached, err := f.stores.ledger().HashAt(overruled.Height)
		if err != nil || !reached || hash.String() == overruled.Hash {
			return err
		}
	}
	if err := f.stores.writeJSON(mismatchFile, m); err != nil {
		f.cfg.Logger.Error("consensus: write "+mismatchFile, "error", err)
	}
	return divergedFromLog{fmt.Sprintf("consensus: %s: execution disagrees with the log: entry %d records hash %s for height %d, "+
		"and this program computes %s. If the program was just upgraded, go back to the previous release. If that stops too, "+
		"move the state directory away, so that the log is executed again; see docs/operators/upgrade.md",
		f.cfg.Name, m.Entry, m.AppliedHash, m.AppliedHeight, own)}
}

// divergedFromLog is an error that matches ErrDiverged. It reports that execution contradicts a hash recorded in the
// Raft log, rather than the hashes of a majority.
type divergedFromLog struct{ text string }

func (d divergedFromLog) Error() string        { return d.text }
func (d divergedFromLog) Is(target error) bool { return target == ErrDiverged }

// readOverruled returns the mismatch that is saved in overruledFile, or the zero value if there is no such file.
func (f *fsm) readOverruled() (m logMismatch, err error) {
	file, err := f.cfg.FS.Open(f.stores.besideState(overruledFile))
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return m, err
	}
	defer file.Close()
	const maxBytes = 4 << 20 // a proposer's name is bounded only by the size of a block
	return m, json.NewDecoder(io.LimitReader(file, maxBytes)).Decode(&m)
}
