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

// A snapshot is one line of JSON, the head of the ledger that it holds and who vouches
// for its label, and a tar archive of a Pebble checkpoint. Package snapshots keeps it. The head's own index counts,
// not the one that Raft writes on the label, which may be later.
type snapshotHead struct {
	Index  uint64 `json:"index"`
	Height uint64 `json:"height"`
	Hash   []byte `json:"hash"`
	// Vouchers are the signatures of validators, by name, under the label.
	Vouchers map[string][]byte `json:"vouchers,omitempty"`
}

// maxSnapshotHead bounds the first line.
const maxSnapshotHead = 64 << 10

// readSnapshotHead reads the first line, and nothing of what follows.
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

// checkpoint is a ledger frozen on disk, waiting to be kept by a snapshot while
// the live one goes on.
type checkpoint struct {
	*snapshots.Frozen
	ctx  context.Context // ends Persist
	head snapshotHead
	// collectSignatures asks a majority to sign the label.
	collectSignatures func(context.Context, tx.Snapshot) (map[string][]byte, error)
}

// newCheckpoint must run where blocks are applied, so that no block falls
// between the head and the files.
func newCheckpoint(ctx context.Context, s *snapshots.Store, source *stores) (*checkpoint, error) {
	l := source.ledger()
	files, err := s.FreezeAt(source.fs.PathJoin(source.dir, frozenDir), source.path(source.generation), l.Checkpoint)
	if err != nil {
		return nil, err
	}
	h := l.Head()
	return &checkpoint{Frozen: files, ctx: ctx, head: snapshotHead{Index: l.AppliedIndex(), Height: h.Height, Hash: h.Hash}}, nil
}

// Persist makes the checkpoint a snapshot, beside the running ledger, once a majority
// has signed its label.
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

// labelOf returns what voters sign for a snapshot.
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

	// snapshotting is set while upkeep or a renewal takes a snapshot.
	snapshotting atomic.Bool
	// keepLog is set during a snapshot that is taken for new voters' signatures or to replace one. It cuts no log.
	keepLog atomic.Bool
	// bytesAfterCut is the size of the Raft log in bytes after it was last cut.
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

// due says whether the log has grown enough since it was last cut. What
// stays behind a snapshot may be as much as that.
func (sn *snapshotter) due() bool {
	now := sn.cfg.Log.Bytes()
	kept := min(sn.bytesAfterCut.Load(), now)
	sn.bytesAfterCut.Store(kept)
	return now-kept > sn.cfg.SnapshotLogBytes
}

// takeSnapshot freezes the state and, if cut is set, lets Raft cut its log. The caller has set snapshotting.
func (sn *snapshotter) takeSnapshot(compact bool) error {
	sn.keepLog.Store(!compact)
	defer sn.keepLog.Store(false)
	return sn.raft.await(sn.raft.Snapshot())
}

// snapshot is takeSnapshot for upkeep, which tries again after a failure.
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

// snapshotNow implements Node.Snapshot.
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

// votersChanged reports whether the newest snapshot was signed by other voters than today's. A node that knows today's
// would refuse it.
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

// signatureCheck caches the result of signedByOldKeys. Only upkeep uses it.
type signatureCheck struct {
	snapshot   string
	validators *[]tx.Validator
	stale      bool
}

// signedByOldKeys reports whether a voter has rotated its node key since it signed a snapshot.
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
