package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"carbonledger/consensus/snapshots"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// snapshotHead is the line of JSON with which a snapshot begins. It identifies the ledger state in the snapshot, and
// carries the voters' signatures. A tar archive of a Pebble checkpoint follows it. Package snapshots stores both.
type snapshotHead struct {
	// Index is the log index of the last block in the snapshot. The index in Raft's snapshot metadata may be later,
	// because it also counts entries that are not blocks.
	Index  uint64 `json:"index"`
	Height uint64 `json:"height"`
	Hash   []byte `json:"hash"`
	// Vouchers maps the names of voters to their signatures of the snapshot's label: its Raft metadata, height and
	// running hash.
	Vouchers map[string][]byte `json:"vouchers,omitempty"`
}

// maxSnapshotHead is the maximum length in bytes of the JSON line with which a snapshot begins.
const maxSnapshotHead = 64 << 10

// readSnapshotHead reads the JSON line with which a snapshot begins, and returns it both raw and decoded. It reads
// nothing beyond the newline, so the caller can go on to read the archive.
func readSnapshotHead(from io.Reader) (line []byte, h snapshotHead, err error) {
	for next := make([]byte, 1); len(line) == 0 || line[len(line)-1] != '\n'; line = append(line, next[0]) {
		if len(line) == maxSnapshotHead {
			return nil, h, errors.New("consensus: the snapshot has no valid header")
		}
		if _, err := io.ReadFull(from, next); err != nil {
			return nil, h, fmt.Errorf("consensus: read the head of the snapshot: %w", err)
		}
	}
	if err := json.Unmarshal(line, &h); err != nil {
		return nil, h, fmt.Errorf("consensus: the snapshot has no valid header: %w", err)
	}
	return line, h, nil
}

// checkpoint is a point-in-time copy of the ledger's files, from which Persist makes a snapshot while the live ledger
// keeps executing blocks. It implements raft.FSMSnapshot.
type checkpoint struct {
	*snapshots.Frozen
	ctx  context.Context // cancels Persist
	head snapshotHead
	// collectSignatures returns the signatures of a majority of voters on a snapshot's label, by voter name.
	collectSignatures func(context.Context, tx.Snapshot) (map[string][]byte, error)
}

// newCheckpoint takes a checkpoint of the live ledger in source, for a snapshot in s. It must run on the goroutine that
// executes blocks, so that the files and the recorded head are of the same height.
func newCheckpoint(ctx context.Context, s *snapshots.Store, source *stores) (*checkpoint, error) {
	l := source.ledger()
	files, err := s.FreezeAt(source.fs.PathJoin(source.dir, frozenDir), source.path(source.generation), l.Checkpoint)
	if err != nil {
		return nil, err
	}
	h := l.Head()
	return &checkpoint{Frozen: files, ctx: ctx, head: snapshotHead{Index: l.AppliedIndex(), Height: h.Height, Hash: h.Hash}}, nil
}

// Persist collects a majority's signatures for the snapshot, and then copies the checkpoint into the sink. It runs
// while the ledger executes further blocks.
func (c *checkpoint) Persist(to raft.SnapshotSink) error {
	sink, ok := to.(*snapshots.Sink)
	if !ok {
		return errors.Join(errors.New("consensus: a snapshot for another store"), to.Cancel())
	}
	err := c.sign(&sink.Meta)
	if err == nil {
		var line []byte
		if line, err = json.Marshal(c.head); err == nil {
			err = sink.Keep(c.ctx, append(line, '\n'), c.Frozen)
		}
	}
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (c *checkpoint) sign(m *raft.SnapshotMeta) (err error) {
	c.head.Vouchers, err = c.collectSignatures(c.ctx, labelOf(m, &c.head))
	return err
}

// labelOf returns a snapshot's label, which is what voters sign: Raft's index, term and configuration, and the ledger's
// height and running hash.
func labelOf(m *raft.SnapshotMeta, head *snapshotHead) tx.Snapshot {
	return tx.Snapshot{
		Index: m.Index, Term: m.Term, ConfigurationIndex: m.ConfigurationIndex, Configuration: raft.EncodeConfiguration(m.Configuration),
		Height: head.Height, Hash: head.Hash,
	}
}

// snapshotter decides when to take a snapshot, has a majority of voters sign it, and replaces a damaged one.
type snapshotter struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	history    *localHistory
	validators *validatorSet
	asker      *asker
	refusals   *snapshotRefusals
	agreement  *agreement

	// snapshotting is set while a periodic snapshot or a renewal is being taken, so that only one runs at a time.
	snapshotting atomic.Bool
	// keepLog is set during a snapshot that must not compact the Raft log: one that is taken to get the signatures of
	// changed voters, or to replace a damaged snapshot.
	keepLog atomic.Bool
	// bytesAfterCut is the size of the Raft log in bytes after its last compaction.
	bytesAfterCut  atomic.Uint64
	signatureCheck signatureCheck
	scrub          snapshotScrub
}

// snapshotIfDue starts a snapshot in the background if the log has grown enough, or the voters have changed.
func (sn *snapshotter) snapshotIfDue() {
	due := sn.due()
	if (due || sn.votersChanged()) && !sn.snapshotting.Swap(true) {
		sn.life.run(func(context.Context) {
			defer sn.snapshotting.Store(false)
			sn.snapshot(due)
		})
	}
}

// due reports whether the Raft log has grown by more than SnapshotLogBytes since its last compaction. It measures
// growth and not size, because the entries that a compaction leaves can be that large by themselves.
func (sn *snapshotter) due() bool {
	now := sn.cfg.Log.Bytes()
	kept := min(sn.bytesAfterCut.Load(), now)
	sn.bytesAfterCut.Store(kept)
	return now-kept > sn.cfg.SnapshotLogBytes
}

// takeSnapshot has Raft take a snapshot, and waits for the result. Raft then compacts its log only if compact is set.
// The caller must have set sn.snapshotting.
func (sn *snapshotter) takeSnapshot(compact bool) error {
	sn.keepLog.Store(!compact)
	defer sn.keepLog.Store(false)
	return sn.raft.await(sn.raft.Snapshot())
}

// snapshot takes a periodic snapshot, and compacts the log if compact is set. It only logs a failure, because the
// node's upkeep loop tries again.
func (sn *snapshotter) snapshot(compact bool) {
	switch err := sn.takeSnapshot(compact); {
	case err == nil:
		if compact {
			sn.bytesAfterCut.Store(sn.cfg.Log.Bytes())
		}
	case sn.life.ctx.Err() != nil, tooEarly(err):
		sn.cfg.Logger.Debug("consensus: no snapshot now", "because", err)
	default:
		sn.cfg.Logger.Error("consensus: take a snapshot", "error", err)
	}
}

// snapshotNow takes a snapshot at once and lets Raft compact its log. It returns ErrNoLeader if Raft has not started.
func (sn *snapshotter) snapshotNow() error {
	r := sn.raft.running()
	if r == nil {
		return ErrNoLeader
	}
	if err := sn.raft.await(r.Snapshot()); err != nil {
		return fmt.Errorf("consensus: take a snapshot: %w", err)
	}
	return nil
}

// votersChanged reports whether the newest snapshot should be replaced because the voters or their keys have changed
// since it was signed. A node that knows the current voters could refuse it. The result is false until the membership
// change is complete, and this node has a leader and has caught up.
func (sn *snapshotter) votersChanged() bool {
	all, err := sn.cfg.Snapshots.List()
	if err != nil || len(all) == 0 || !sn.raft.hasLeaderContact() {
		return false
	}
	voters := func(servers []raft.Server) (ids []raft.ServerID) {
		for _, s := range servers {
			if s.Suffrage == raft.Voter {
				ids = append(ids, s.ID)
			}
		}
		slices.Sort(ids)
		return ids
	}
	now := sn.raft.GetConfiguration().Configuration().Servers
	changed := !slices.Equal(voters(all[0].Configuration.Servers), voters(now)) || sn.signedByOldKeys(all[0].ID)
	return changed && len(pendingMembership(sn.validators.all(), now)) == 0 && sn.agreement.caughtUp()
}

// signatureCheck caches the result of signedByOldKeys for one snapshot and one validator list. Only the node's upkeep
// goroutine uses it, so it needs no lock.
type signatureCheck struct {
	snapshot   string
	validators *[]tx.Validator
	stale      bool
}

// signedByOldKeys reports whether a voter has rotated its node key since it signed the snapshot with the given ID.
func (sn *snapshotter) signedByOldKeys(snapshot string) bool {
	c := &sn.signatureCheck
	if c.snapshot == snapshot && c.validators == sn.validators.listed.Load() {
		return c.stale
	}
	*c = signatureCheck{snapshot: snapshot, validators: sn.validators.listed.Load()}
	m, content, err := sn.cfg.Snapshots.Open(snapshot)
	if err != nil {
		return false // the scrub replaces a damaged snapshot
	}
	defer content.Close()
	_, head, err := readSnapshotHead(content)
	label := labelOf(m, &head)
	c.stale = err == nil && slices.ContainsFunc(sn.validators.voters(), func(v tx.Validator) bool {
		signature := head.Vouchers[v.Name]
		return signature != nil && !tx.VerifySnapshot(sn.cfg.Founding.Hash, &label, signature, v.NodeKey)
	})
	return c.stale
}
