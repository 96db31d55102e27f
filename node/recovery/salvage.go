package recovery

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"os"

	"carbonledger/genesis"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/node/internal/voidlist"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Salvaging says of which disk what the register lacks is taken.
type Salvaging struct {
	Founding tx.Founding
	// Dir is a data directory from before the refounding, or what OldDir names.
	Dir string
	// Refounding is the one by which the register went on without this disk.
	Refounding *genesis.Refounding
	// Work is an empty directory for a copy.
	Work string
	// Shared finds how many entries today's log and a tree of this size have in common; nil
	// where no log is at hand.
	Shared func(size uint64, of proof.Nodes) (uint64, error)
}

// Salvage is what only a disk has. A disk may be forged: each of these transactions was signed
// by the keys that it names, but only the register knows whose keys they are.
type Salvage struct {
	// Since is how many entries of the log the register has as well.
	Since uint64
	// Transactions that were accepted here, in their order.
	Transactions []Salvaged
	// Refused ones stay out: whoever asked was told no, and may have done something else.
	Refused int
	// Membership counts those that name or remove validators: they were about the lost ones.
	Membership int
	// Unsigned counts those whose signatures do not hold.
	Unsigned int
}

// Salvaged is a transaction that may be submitted again.
type Salvaged struct {
	Raw  []byte
	Body tx.Body
	// Executed says that this validator had executed it, so that its sender may have a receipt.
	// The others were in its Raft log alone, and nobody can tell what became of them.
	Executed bool
}

// Salvage reads what the disk has, and what its Raft log holds beyond that. It writes nothing
// there. An error where it cannot be known what the register has as well.
func (s *Salvaging) Salvage() (found *Salvage, err error) {
	lock, err := datadir.Inspect(s.Dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if _, err := os.Stat(datadir.StateDir(s.Dir)); err != nil {
		return nil, fmt.Errorf("recovery: %s is not the data directory of a validator: %w", s.Dir, err)
	}
	reader := tx.Validator{Name: "salvage", IncarnationSha256: make([]byte, sha256.Size)}
	disk, err := openSurvivor(s.Dir, s.Work, s.Founding, reader, tx.PrivateKey{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, disk.close()) }()
	v, err := disk.Ledger().View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	found = &Salvage{}
	if found.Since, err = s.since(v); err != nil {
		return nil, err
	}
	verifier := tx.NewVerifier(s.Founding.Hash)
	return found, v.Entries(found.Since, v.LogSize(), func(_ uint64, entry []byte) error {
		r, err := tx.DecodeRecord(bytes.Clone(entry))
		if err != nil || r.Receipt == nil {
			return err
		}
		return found.take(r, verifier, disk.Executed())
	})
}

// SalvageCopy is Salvage for a copy of the log, which Dir only names. It reads the branch that the copy keeps as voided
// by the recovery, or else the copy's own history.
func (s *Salvaging) SalvageCopy(ctx context.Context, log audit.Log) (*Salvage, error) {
	branch, err := audit.OpenBranch(ctx, log, s.Refounding.Number)
	if err != nil {
		return nil, err
	}
	kept := s.Refounding.Kept
	found := &Salvage{Since: kept.LogSize}
	if s.Shared != nil {
		found.Since, err = s.Shared(branch.Size, branch.Nodes(ctx))
	} else if branch.Size < kept.LogSize {
		err = s.lacksKept()
	} else if root, unread := proof.Root(kept.LogSize, branch.Nodes(ctx)); !bytes.Equal(root[:], kept.Root) {
		err = cmp.Or(unread, s.lacksKept())
	}
	if err != nil {
		return nil, err
	}
	verifier := tx.NewVerifier(s.Founding.Hash)
	return found, audit.Records(ctx, branch.Log, branch.Checkpoint, found.Since, func(r *tx.OutcomeRecord) error {
		if r.Receipt == nil {
			return nil
		}
		if bytes.Equal(r.Receipt.Id, s.Refounding.ID[:]) {
			return fmt.Errorf("recovery: %s has followed refounding %d, and held nothing that it voided", s.Dir, s.Refounding.Number)
		}
		return found.take(r, verifier, math.MaxUint64)
	})
}

func (s *Salvaging) lacksKept() error {
	return fmt.Errorf("recovery: %s does not contain the end of the kept history at height %d: "+
		"give --log, so that the current log can show where they part", s.Dir, s.Refounding.Kept.Height)
}

// since is the first entry that the register may lack.
func (s *Salvaging) since(v *state.View) (uint64, error) {
	known, err := v.Refoundings()
	if err != nil {
		return 0, err
	}
	switch r := s.Refounding; {
	case r.Number > 0 && int(r.Number) <= len(known) && bytes.Equal(known[r.Number-1].Id, r.ID[:]):
		return 0, fmt.Errorf("recovery: %s already includes forced recovery %d: it has nothing to salvage", s.Dir, r.Number)
	case int(r.Number) > len(known)+1:
		return 0, fmt.Errorf("recovery: %s is from before refounding %d: give that one", s.Dir, len(known)+1)
	}
	if s.Shared != nil {
		return s.Shared(v.LogSize(), v.Nodes)
	}
	kept := s.Refounding.Kept
	b, ok, err := v.Block(kept.Height)
	if err != nil {
		return 0, err
	}
	if !ok || !bytes.Equal(b.Hash, kept.Hash) {
		return 0, s.lacksKept()
	}
	return kept.LogSize, nil
}

func (f *Salvage) take(r *tx.OutcomeRecord, verifier *tx.Verifier, executed uint64) error {
	if r.Receipt.Reason != tx.Accepted {
		f.Refused++
		return nil
	}
	verified, err := verifier.Verify(r.Transaction)
	if err != nil {
		f.Unsigned++
		return nil
	}
	body := verified.Body()
	done, err := r.Done(body)
	if err != nil {
		return fmt.Errorf("recovery: entry %d: %w", r.Receipt.Index, err)
	}
	if voidlist.Membership(done) {
		f.Membership++
		return nil
	}
	f.Transactions = append(f.Transactions, Salvaged{Raw: r.Transaction, Body: *body, Executed: r.Height <= executed})
	return nil
}
