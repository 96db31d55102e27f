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

	// arriving allows one snapshot transfer at a time from each peer.
	arriving limited.Turns
}

// errSnapshotHeld means that this node already has everything in a leader's snapshot. Installing the snapshot would
// drop the entries after it, and refusing it would make the leader resend it indefinitely, so the reply is success.
var errSnapshotHeld = errors.New("consensus: the snapshot's last entry is stored here already")

// checkHead reads the JSON line with which an incoming snapshot begins, and returns it both raw and decoded. It refuses
// a snapshot that a majority of voters has not signed, or whose running hash conflicts with the local history. It
// returns errSnapshotHeld if this node does not need the snapshot.
func (sr *snapshotReceiver) checkHead(m *raft.InstallSnapshotRequest, from io.Reader) (line []byte, head snapshotHead, err error) {
	if line, head, err = readSnapshotHead(from); err != nil {
		return nil, head, err
	}
	label := tx.Snapshot{
		Index: m.LastLogIndex, Term: m.LastLogTerm, ConfigurationIndex: m.ConfigurationIndex, Configuration: m.Configuration,
		Height: head.Height, Hash: head.Hash,
	}
	voters := sr.validators.currentVoters()
	count := 0
	if r := sr.cfg.Refounding; r != nil && head.Height == r.Kept.Height+1 {
		voters = votersOf(r.Validators) // only the survivor could sign the first snapshot of a forced recovery
	}
	for _, v := range voters {
		if s := head.Vouchers[v.Name]; s != nil && tx.VerifySnapshot(sr.cfg.Founding.Hash, &label, s, v.NodeKey) {
			count++
		}
	}
	if count <= len(voters)/2 || head.Index > m.LastLogIndex {
		sr.discovery.snapshotUnverified(head.Height)
		return nil, head, fmt.Errorf("the snapshot of height %d is signed by %d of the %d voters that are known here",
			head.Height, count, len(voters))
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

// receive copies a snapshot from the named peer into a temporary file, unpacks and verifies its state, and returns the
// file for Raft to read. This happens before Raft sees the request, because Raft would block on a slow sender, and a
// snapshot that it has stored is restored at the next start even if it is incomplete. receive returns errSnapshotHeld
// if this node does not need the snapshot. The next start removes whatever a crash leaves.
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
	// A snapshot takes three times its size: the temporary file, the unpacked state and Raft's copy. One that is stored
	// already needs no space.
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

// awaitReplay waits until the ledger has replayed the blocks that this node executed before it restarted, as far as the
// log still has them. A snapshot must be compared with those blocks too, because they may have receipts. It returns
// ErrStopping if the node stops first.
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

// checkContinuity returns an error if the unpacked snapshot has a different running hash at the height of the local
// head, because the local blocks may have receipts. This node then also withholds receipts until a majority confirms
// its history. from is the snapshot's sender.
func (sr *snapshotReceiver) checkContinuity(snapshot *state.Ledger, from string) error {
	head := sr.stores.ledger().Head()
	hash, known, err := snapshot.HashAt(head.Height)
	if err != nil || !known || bytes.Equal(hash[:], head.Hash) {
		return err
	}
	sr.disputes.doubt(from, head.Height)
	return errOtherHistory
}

// receivedFile is the temporary file of a received snapshot, which Close removes.
type receivedFile struct {
	remove func() error

	// mu guards file and closed, because Raft may still be reading when the node stops and closes the file.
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
