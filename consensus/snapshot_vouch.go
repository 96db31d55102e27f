package consensus

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// A snapshot replaces a replica's state, its log and Raft's configuration, so a false one would
// replace the ledger. A validator that makes a snapshot asks a majority of the voters to sign its
// label. A validator that receives one refuses it without these signatures.

// vouchPatience is how long a majority may take to execute what a snapshot holds, and to
// sign it. Without it there is no snapshot, and another attempt later.
const vouchPatience = 30 * time.Second

// vouchers asks the voters to sign a label until a majority has.
func (sn *snapshotter) vouchers(ctx context.Context, label tx.Snapshot) (map[string][]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, vouchPatience)
	defer cancel()
	signed, why := map[string][]byte{}, error(nil)
	for {
		voters := sn.validators.voters()
		type vote struct {
			name      string
			signature []byte
			err       error
		}
		votes := make(chan vote, len(voters))
		for _, v := range voters {
			go func() {
				if signed[v.Name] != nil {
					votes <- vote{v.Name, signed[v.Name], nil}
					return
				}
				signature, err := sn.askToVouch(ctx, v, &label)
				votes <- vote{v.Name, signature, err}
			}()
		}
		count, found := 0, map[string][]byte{}
		var refusals error
		for range voters {
			v := <-votes
			if v.err != nil {
				refusals = errors.Join(refusals, v.err)
				continue
			}
			count++
			found[v.name] = v.signature
		}
		if signed = found; count > len(voters)/2 {
			return signed, nil
		}
		// A round that the deadline cut short would hide what the voters answered before.
		if deadline, _ := ctx.Deadline(); why == nil || time.Now().Before(deadline) {
			why = refusals
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %d of %d voters signed entry %d: %w", errNoVouchers, count, len(voters), label.Index, why)
		case <-time.After(sn.cfg.Timing.Lease / 8):
		}
	}
}

var errNoVouchers = errors.New("consensus: no snapshot without a majority's signatures")

func (sn *snapshotter) askToVouch(ctx context.Context, v tx.Validator, label *tx.Snapshot) ([]byte, error) {
	if v.Name == sn.cfg.Name {
		return sn.cfg.Key.Sign(tx.SnapshotMessage(sn.cfg.Founding.Hash, label))
	}
	var a answer
	if err := sn.asker.ask(ctx, v.Name, question{Vouch: label}, &a); err != nil {
		return nil, err
	}
	if a.Missing != "" || !tx.VerifySnapshot(sn.cfg.Founding.Hash, label, a.Signature, v.NodeKey) {
		return nil, fmt.Errorf("consensus: %s does not sign: %s", v.Name, a.Missing)
	}
	return a.Signature, nil
}

// vouch signs the label of a snapshot if it is what this replica knows: the entry and
// the configuration by its log or its own newest snapshot, the head by its ledger.
func (sn *snapshotter) vouch(s *tx.Snapshot) ([]byte, error) {
	hash, ok, err := sn.stores.hashAt(s.Height)
	if err != nil || !ok || !bytes.Equal(hash[:], s.Hash) {
		return nil, errors.Join(fmt.Errorf("consensus: the running hash of height %d is unknown here, or differs", s.Height), err)
	}
	r := sn.raft.running()
	if r == nil || !bytes.Equal(raft.EncodeConfiguration(r.GetConfiguration().Configuration()), s.Configuration) {
		return nil, errors.New("consensus: the local voter configuration differs")
	}
	own := raft.SnapshotMeta{}
	if all, err := sn.cfg.Snapshots.List(); err != nil {
		return nil, fmt.Errorf("consensus: list the snapshots: %w", err)
	} else if len(all) > 0 {
		own = *all[0]
	}
	if term, err := sn.history.termOf(s.Index); err != nil || term == 0 || term != s.Term {
		return nil, errors.Join(fmt.Errorf("consensus: entry %d is of term %d here", s.Index, term), err)
	}
	if height, err := sn.history.heightAfter(s.Index); err != nil || height != s.Height {
		return nil, errors.Join(fmt.Errorf("consensus: entry %d leaves height %d here", s.Index, height), err)
	}
	var e raft.Log
	if err := sn.cfg.Log.GetLog(s.ConfigurationIndex, &e); errors.Is(err, raft.ErrLogNotFound) && own.ConfigurationIndex == s.ConfigurationIndex {
		e.Type, e.Data = raft.LogConfiguration, raft.EncodeConfiguration(own.Configuration)
	} else if err != nil {
		return nil, fmt.Errorf("consensus: read the configuration of entry %d: %w", s.ConfigurationIndex, err)
	}
	if e.Type != raft.LogConfiguration || !bytes.Equal(e.Data, s.Configuration) {
		return nil, fmt.Errorf("consensus: entry %d is not this configuration here", s.ConfigurationIndex)
	}
	return sn.cfg.Key.Sign(tx.SnapshotMessage(sn.cfg.Founding.Hash, s))
}

// termOf is the term of an entry, 0 where it is not known any more, or not yet.
func (lh *localHistory) termOf(entry uint64) (uint64, error) {
	var e raft.Log
	switch err := lh.cfg.Log.GetLog(entry, &e); {
	case err == nil:
		return e.Term, nil
	case !errors.Is(err, raft.ErrLogNotFound):
		return 0, fmt.Errorf("consensus: read entry %d: %w", entry, err)
	}
	if term, index, err := newestSnapshot(lh.cfg.Snapshots); err != nil || index == entry {
		return term, err
	}
	return lh.terms.of(entry), nil
}

// heightAfter is the height that an entry left, counted back from the newest that was
// executed: each block has one.
func (lh *localHistory) heightAfter(entry uint64) (height uint64, err error) {
	v, err := lh.stores.ledger().View()
	if err != nil {
		return 0, err
	}
	height, at := v.Head().Height, v.AppliedIndex()
	if err := v.Close(); err != nil {
		return 0, err
	}
	for ; at > entry; at-- {
		var e raft.Log
		if err := lh.cfg.Log.GetLog(at, &e); err != nil {
			return 0, fmt.Errorf("consensus: read entry %d: %w", at, err)
		}
		if e.Type == raft.LogCommand {
			height--
		}
	}
	return height, nil
}

// errSnapshotHeld: this node has the snapshot's last entry already. Installing the snapshot would drop the entries after
// it, and refusing it would make the leader send it for ever, so the answer is success.
var errSnapshotHeld = errors.New("consensus: the snapshot's last entry is stored here already")

// vouchedFor reads a snapshot's head, and refuses one whose label a majority of voters
// has not signed, or whose history is not the one that was executed here.
func (sr *snapshotReceiver) vouchedFor(m *raft.InstallSnapshotRequest, from io.Reader) (line []byte, head snapshotHead, err error) {
	if line, head, err = readSnapshotHead(from); err != nil {
		return nil, head, err
	}
	label := tx.Snapshot{
		Index: m.LastLogIndex, Term: m.LastLogTerm, ConfigurationIndex: m.ConfigurationIndex, Configuration: m.Configuration, Height: head.Height, Hash: head.Hash,
	}
	voters, count := sr.validators.electors(), 0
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
	line, head, err := sr.vouchedFor(m, content)
	held := errors.Is(err, errSnapshotHeld)
	if err != nil && !held {
		return nil, err
	}
	if sender, _ := sr.validators.validator(from); !held && sr.disputes.book.Opposes(sender) {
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
		err = s.prepare(name, head, func(l *state.Ledger) error { return sr.continuedBy(l, from) })
	}
	if err == nil {
		f, err = s.fs.Open(name)
	}
	if err != nil {
		return nil, errors.Join(err, s.fs.Remove(name))
	}
	return &arrived{file: f, remove: func() error { defer end(); return s.fs.Remove(name) }}, nil
}

// awaitReplay returns once the ledger has every block that was executed before this start, and that the log still has.
func (sr *snapshotReceiver) awaitReplay() error {
	for sr.life.ctx.Err() == nil {
		last, err := sr.history.lastBlock(min(sr.memory.mine().Executed, sr.raft.LastIndex()))
		if err != nil || last <= sr.stores.ledger().AppliedIndex() || !sr.stores.ledger().IndexKnown() {
			return nil // a snapshot also replaces a log that cannot be read
		}
		pause(sr.life.ctx, sr.cfg.Timing.Lease/16)
	}
	return ErrStopping
}

var errOtherHistory = errors.New("the snapshot conflicts with the local history")

// continuedBy refuses a snapshot's state unless it has this replica's head, whose blocks may have receipts.
func (sr *snapshotReceiver) continuedBy(snapshot *state.Ledger, from string) error {
	head := sr.stores.ledger().Head()
	hash, known, err := snapshot.HashAt(head.Height)
	if err != nil || !known || bytes.Equal(hash[:], head.Hash) {
		return err
	}
	sr.disputes.doubt(from, head.Height)
	return errOtherHistory
}

// arrived is a snapshot's file, which is gone once it is closed. Raft may still be reading it when the node stops.
type arrived struct {
	remove func() error

	mu     sync.Mutex
	file   vfs.File
	closed bool
}

func (a *arrived) Read(p []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		return 0, ErrStopping
	}
	return a.file.Read(p)
}

func (a *arrived) Close() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	return errors.Join(a.file.Close(), a.remove())
}
