package consensus

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"sync"

	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// snapshotReceiver stores and verifies a leader's snapshot before Raft sees it.
type snapshotReceiver struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	persisted  *persistedState
	history    *localHistory
	validators *validatorSet
	disputes   *disputes
	discovery  *discovery

	// arriving allows one transfer at a time from each peer.
	arriving limited.Turns
}

// errSnapshotHeld: this node has the snapshot's last entry already. Installing the snapshot would drop the entries after
// it, and refusing it would make the leader send it for ever, so the answer is success.
var errSnapshotHeld = errors.New("consensus: the snapshot's last entry is stored here already")

// checkHead reads a snapshot's head, and refuses one whose label a majority of voters
// has not signed, or whose history is not the one that was executed here.
func (sr *snapshotReceiver) checkHead(m *raft.InstallSnapshotRequest, from io.Reader) (line []byte, head snapshotHead, err error) {
	if line, head, err = readSnapshotHead(from); err != nil {
		return nil, head, err
	}
	label := tx.Snapshot{
		Index: m.LastLogIndex, Term: m.LastLogTerm, ConfigurationIndex: m.ConfigurationIndex, Configuration: m.Configuration,
		Height: head.Height, Hash: head.Hash,
	}
	voters, count := sr.validators.currentVoters(), 0
	if r := sr.cfg.Refounding; r != nil && head.Height == r.Kept.Height+1 {
		voters = votersOf(r.Validators) // nobody else was there to sign that one
	}
	for _, v := range voters {
		if s := head.Vouchers[v.Name]; s != nil && tx.VerifySnapshot(sr.cfg.Founding.Hash, &label, s, v.NodeKey) {
			count++
		}
	}
	if count <= len(voters)/2 || head.Index > m.LastLogIndex {
		sr.discovery.snapshotUnverified(head.Height)
		return nil, head, fmt.Errorf("the snapshot of height %d is signed by %d of the %d voters that are known here", head.Height, count, len(voters))
	}
	if term, err := sr.history.termOf(m.LastLogIndex); err != nil {
		return nil, head, err
	} else if term == m.LastLogTerm {
		return line, head, errSnapshotHeld
	}
	own := sr.stores.ledger().Head().Height
	if head.Height <= own {
		if own, ok, err := sr.stores.hashAt(head.Height); err != nil || !ok || !bytes.Equal(own[:], head.Hash) {
			return nil, head, errors.Join(fmt.Errorf("snapshot at height %d conflicts with the local history", head.Height), err)
		}
	}
	if head.Height < own && sr.stores.ledger().IndexKnown() { // later blocks were executed here
		return line, head, errSnapshotHeld
	}
	return line, head, nil
}

// receive takes a snapshot in before Raft hears of it: Raft would wait for a slow sender,
// and restore what it has stored at each start, whole or not. Once the file is given out
// the state is made of it and checked; a crash before leaves what the next start sweeps.
func (sr *snapshotReceiver) receive(m *raft.InstallSnapshotRequest, from string, content io.Reader) (file io.ReadCloser, err error) {
	if err := sr.awaitReplay(); err != nil {
		return nil, err
	}
	line, head, err := sr.checkHead(m, content)
	held := errors.Is(err, errSnapshotHeld)
	if err != nil && !held {
		return nil, err
	}
	if sender, _ := sr.validators.find(from); !held && sr.disputes.book.Opposes(sender) {
		return nil, errOtherHistory
	}
	// It is stored here, made a state of, and stored by Raft: the one that is stored already needs no room.
	if stored, _, _ := sr.cfg.Snapshots.Newest(); sr.cfg.FreeDisk != nil && (!held || m.Size != stored) {
		if room, err := sr.cfg.FreeDisk(); err != nil || m.Size < 0 || uint64(m.Size) > room/3 {
			return nil, errors.Join(fmt.Errorf("not enough disk space for a snapshot of %d MiB", m.Size>>20), err)
		}
	}
	if held {
		_, err := io.Copy(io.Discard, content) // the leader reads the reply only after it has sent everything
		return nil, cmp.Or(err, errSnapshotHeld)
	}
	end, ok := sr.arriving.Take(from)
	if !ok {
		return nil, fmt.Errorf("another snapshot from %s is arriving", from)
	}
	defer func() {
		if err != nil {
			end()
		}
	}()
	s := sr.stores
	name := s.fs.PathJoin(s.dir, arrivingPrefix+from)
	f, err := s.fs.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	size, err := io.Copy(f, io.MultiReader(bytes.NewReader(line), content))
	if err == nil && size < m.Size {
		err = fmt.Errorf("the transfer ended after %d of %d bytes", size, m.Size)
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = s.prepare(name, head, func(l *state.Ledger) error { return sr.checkContinuity(l, from) })
	}
	if err == nil {
		f, err = s.fs.Open(name)
	}
	if err != nil {
		return nil, errors.Join(err, s.fs.Remove(name))
	}
	return &receivedFile{file: f, remove: func() error { defer end(); return s.fs.Remove(name) }}, nil
}

// awaitReplay returns once the ledger has every block that was executed before this start, and that the log still has.
func (sr *snapshotReceiver) awaitReplay() error {
	for sr.life.ctx.Err() == nil {
		last, err := sr.history.lastBlock(min(sr.persisted.stored().Executed, sr.raft.LastIndex()))
		if err != nil || last <= sr.stores.ledger().AppliedIndex() || !sr.stores.ledger().IndexKnown() {
			return nil // a snapshot also replaces a log that cannot be read
		}
		pause(sr.life.ctx, sr.cfg.Timing.Lease/16)
	}
	return ErrStopping
}

var errOtherHistory = errors.New("the snapshot conflicts with the local history")

// checkContinuity refuses a snapshot's state unless it has this replica's head, whose blocks may have receipts.
func (sr *snapshotReceiver) checkContinuity(snapshot *state.Ledger, from string) error {
	head := sr.stores.ledger().Head()
	hash, known, err := snapshot.HashAt(head.Height)
	if err != nil || !known || bytes.Equal(hash[:], head.Hash) {
		return err
	}
	sr.disputes.doubt(from, head.Height)
	return errOtherHistory
}

// receivedFile is a snapshot's file, which is gone once it is closed. Raft may still be reading it when the node stops.
type receivedFile struct {
	remove func() error

	mu     sync.Mutex
	file   vfs.File
	closed bool
}

func (f *receivedFile) Read(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return 0, ErrStopping
	}
	return f.file.Read(p)
}

func (f *receivedFile) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	return errors.Join(f.file.Close(), f.remove())
}
