package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"carbonledger/consensus"
	"carbonledger/genesis"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/node/internal/filetree"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/proof"
)

// RebuildConfig holds the inputs from which Rebuild reconstructs a node's state.
type RebuildConfig struct {
	// Data is a data directory in which no node has run yet.
	Data     string
	Founding tx.Founding
	Policy   *proof.Policy
	// Refounding is the ledger's latest forced recovery. It may be nil if there was none, or if the archive's
	// checkpoint proves it.
	Refounding *genesis.Refounding
	// Archive is the copy of the transparency log, as static files, that Rebuild re-executes.
	Archive audit.Log
	// Hashing and Progress, if not nil, are called with the current entry and the total while the archive is first
	// hashed and then executed.
	Hashing, Progress func(entry, size uint64)
	// Finished, if not nil, is called with a view of the rebuilt ledger before that is moved into the state directory.
	Finished func(*audit.View) error
}

// Rebuild re-executes an archive of the transparency log, as an audit does, and installs the result in a new data
// directory. A node that starts there can serve data up to the archive's end at once, and catches up from there when it
// reaches its peers. An interrupted rebuild resumes where it stopped.
func Rebuild(ctx context.Context, c RebuildConfig) (report *audit.Report, err error) {
	d, err := datadir.Hold(c.Data)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	for _, v := range c.Founding.Validators {
		if v.Name == d.Name() && v.Voter {
			return nil, fmt.Errorf("node: %s is a voter of the genesis document: one that lost its log may not vote again under its name: make a directory with a new name (\"carbonledger init node\"), rebuild that, and have it admitted", d.Name())
		}
	}
	for _, dir := range []string{d.State(), d.RaftLog(), d.Snapshots()} {
		entries, err := filetree.Entries(dir)
		if err != nil {
			return nil, fmt.Errorf("node: %w", err)
		}
		if len(entries) > 0 {
			return nil, fmt.Errorf("node: %s is not empty: a node is rebuilt in a new data directory only (\"carbonledger init node\")", dir)
		}
	}
	work := filepath.Join(d.Path(), "rebuild")
	if err := os.RemoveAll(filepath.Join(work, rebuilt)); err != nil {
		return nil, fmt.Errorf("node: %w", err)
	}
	if !c.Policy.RequiresConsent() {
		c.Refounding = provenRefounding(ctx, c.Archive, &c.Founding, c.Refounding)
	}
	report, err = audit.Run(ctx, []audit.Log{c.Archive}, audit.Options{
		Founding: c.Founding, Policy: c.Policy, Refounding: c.Refounding.Operation(), Dir: work,
		Hashing: c.Hashing, Progress: c.Progress, Finished: c.Finished,
	})
	if err != nil {
		return report, err
	}
	if r := c.Refounding; r != nil { // the node needs the network ID of the current validators
		if err := r.Write(datadir.RefoundingFile(c.Data)); err != nil {
			return report, fmt.Errorf("node: %w", err)
		}
	}
	return report, install(d, work, &c.Founding)
}

// rebuilt names the subdirectory that holds a completely rebuilt state until it is installed. The state is moved there
// before its Raft index is cleared, so that a resumed audit cannot continue from it.
const rebuilt = "rebuilt"

// install moves the rebuilt state and its checkpoint from work into the data directory. After a crash, either the state
// is in place and the node can start, or the rebuild must begin again.
func install(d *datadir.Dir, work string, f *tx.Founding) error {
	store := filepath.Join(work, rebuilt)
	if err := os.Rename(filepath.Join(work, audit.LedgerDir), store); err != nil {
		return fmt.Errorf("node: %w", err)
	}
	l, err := state.Open(store, *f, tx.NewVerifier(f.Hash), state.Options{})
	if err != nil {
		return err
	}
	if err := errors.Join(l.MarkRebuilt(), l.Close()); err != nil {
		return err
	}
	// Install the checkpoint first: the node serves the log under it before it has reached any peer.
	note, err := os.ReadFile(filepath.Join(work, proof.CheckpointPath))
	if err != nil {
		return fmt.Errorf("node: %w", err)
	}
	if err := durable.Replace(d.Checkpoint(), note, 0o600); err != nil {
		return fmt.Errorf("node: %w", err)
	}
	if err := installState(d.State(), store); err != nil {
		return err
	}
	return os.RemoveAll(work)
}

// installState moves the database at store into the state directory dir, or copies it if dir is on another volume.
func installState(dir, store string) error {
	if err := consensus.InstallState(dir, store); !errors.Is(err, syscall.EXDEV) {
		return err
	}
	// The name is hidden, so that a crash during the copy leaves a directory that still counts as empty.
	incoming := filepath.Join(dir, ".incoming")
	err := os.RemoveAll(incoming)
	if err == nil {
		err = filetree.Copy(store, incoming, func(string) bool { return false })
	}
	if err == nil {
		err = filetree.Sync(incoming)
	}
	if err != nil {
		return fmt.Errorf("node: copy the rebuilt state to %s: %w", dir, err)
	}
	return consensus.InstallState(dir, incoming)
}
