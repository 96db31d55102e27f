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

// Files beside the state directory. Each holds a logMismatch.
const (
	// mismatchFile describes the mismatch at which this replica stopped.
	mismatchFile = "hash-mismatch.json"
	// overruledFile describes the newest mismatch that this replica does not stop at when it replays its log.
	overruledFile = "hash-mismatch-overruled.json"
)

// logMismatch describes a block whose proposer had another running hash than this replica.
type logMismatch struct {
	Entry         uint64 `json:"entry"`
	Proposer      string `json:"proposer"`
	AppliedHeight uint64 `json:"applied_height"`
	AppliedHash   string `json:"applied_hash"`
	// Height and Hash are this replica's head when it found the mismatch.
	Height uint64 `json:"height"`
	Hash   string `json:"hash"`
}

// checkLogHashes compares the hash that each block's proposer wrote into it with this replica's own (ADR 024).
//
// A mismatch in a new block may be the proposer's fault, so the voters decide it by count. A mismatch in a block that
// this replica has executed before without one means that its own execution has changed. That stops it, even if
// every other replica has changed in the same way.
func (n *Node) checkLogHashes(entries []state.Entry) error {
	executed := n.memory.mine().Executed
	for _, e := range entries {
		var block tx.BlockHead
		if block.Unmarshal(e.Block) != nil || len(block.AppliedHash) != len(tx.ID{}) {
			continue // not a block
		}
		own, known, err := n.stores.ledger().HashAt(block.AppliedHeight)
		if err != nil {
			return fmt.Errorf("consensus: read the hash of height %d: %w", block.AppliedHeight, err)
		}
		if known && bytes.Equal(own[:], block.AppliedHash) {
			continue
		}
		head := n.stores.ledger().Head()
		m := logMismatch{
			Entry: e.Index, Proposer: block.Proposer, AppliedHeight: block.AppliedHeight,
			AppliedHash: hex.EncodeToString(block.AppliedHash), Height: head.Height, Hash: hex.EncodeToString(head.Hash),
		}
		if e.Index > executed {
			err = n.disputeMismatch(m)
		} else {
			err = n.checkReplayedMismatch(m, own)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// disputeMismatch starts a count. The note comes first: a replica that the majority agrees with must not stop at the
// same block after a restart.
func (n *Node) disputeMismatch(m logMismatch) error {
	if err := n.stores.writeJSON(overruledFile, m); err != nil {
		return fmt.Errorf("consensus: write %s: %w", overruledFile, err)
	}
	n.disputes.doubt(fmt.Sprintf("%.64q", m.Proposer), m.Height)
	return nil
}

// checkReplayedMismatch returns ErrDiverged unless this replica met the mismatch before, with the state that it has now.
func (n *Node) checkReplayedMismatch(m logMismatch, own tx.ID) error {
	overruled, err := n.readOverruled()
	if err != nil {
		return fmt.Errorf("consensus: read %s: %w", overruledFile, err)
	}
	if m.Entry <= overruled.Entry {
		hash, reached, err := n.stores.ledger().HashAt(overruled.Height)
		if err != nil || !reached || hash.String() == overruled.Hash {
			return err
		}
	}
	if err := n.stores.writeJSON(mismatchFile, m); err != nil {
		n.cfg.Logger.Error("consensus: write "+mismatchFile, "error", err)
	}
	return divergedFromLog{fmt.Sprintf("consensus: %s: execution disagrees with the log: entry %d records hash %s for height %d, "+
		"and this program computes %s. If the program was just upgraded, go back to the previous release. If that stops too, "+
		"move the state directory away, so that the log is executed again; see docs/operators/upgrade.md",
		n.cfg.Name, m.Entry, m.AppliedHash, m.AppliedHeight, own)}
}

// divergedFromLog is ErrDiverged where the reference is the log and not a majority.
type divergedFromLog struct{ text string }

func (d divergedFromLog) Error() string        { return d.text }
func (d divergedFromLog) Is(target error) bool { return target == ErrDiverged }

func (n *Node) readOverruled() (m logMismatch, err error) {
	f, err := n.cfg.FS.Open(n.stores.besideState(overruledFile))
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return m, err
	}
	defer f.Close()
	const maxBytes = 4 << 20 // a proposer's name is bounded only by the size of a block
	return m, json.NewDecoder(io.LimitReader(f, maxBytes)).Decode(&m)
}
