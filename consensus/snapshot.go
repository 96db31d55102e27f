package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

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
	// vouched asks a majority to sign the label.
	vouched func(context.Context, tx.Snapshot) (map[string][]byte, error)
}

// newCheckpoint must run where blocks are applied, so that no block falls
// between the head and the files.
func newCheckpoint(ctx context.Context, s *snapshots.Store, of *stores) (*checkpoint, error) {
	l := of.ledger()
	files, err := s.FreezeAt(of.fs.PathJoin(of.dir, frozenDir), of.path(of.generation), l.Checkpoint)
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
	err := c.vouch(&sink.Meta)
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

func (c *checkpoint) vouch(m *raft.SnapshotMeta) (err error) {
	c.head.Vouchers, err = c.vouched(c.ctx, labelOf(m, &c.head))
	return err
}

// labelOf returns what voters sign for a snapshot.
func labelOf(m *raft.SnapshotMeta, head *snapshotHead) tx.Snapshot {
	return tx.Snapshot{
		Index: m.Index, Term: m.Term, ConfigurationIndex: m.ConfigurationIndex, Configuration: raft.EncodeConfiguration(m.Configuration),
		Height: head.Height, Hash: head.Hash,
	}
}

// snapshotDue says whether the log has grown enough since it was last cut. What
// stays behind a snapshot may be as much as that.
func (n *Node) snapshotDue() bool {
	now := n.cfg.Log.Bytes()
	kept := min(n.keptLog.Load(), now)
	n.keptLog.Store(kept)
	return now-kept > n.cfg.SnapshotLogBytes
}

// takeSnapshot freezes the state and, if cut is set, lets Raft cut its log. The caller has set snapshotting.
func (n *Node) takeSnapshot(cut bool) error {
	n.resigning.Store(!cut)
	defer n.resigning.Store(false)
	return n.raft.settled(n.raft.Snapshot())
}

// snapshot is takeSnapshot for upkeep, which tries again after a failure.
func (n *Node) snapshot(cut bool) {
	switch err := n.takeSnapshot(cut); {
	case err == nil:
		if cut {
			n.keptLog.Store(n.cfg.Log.Bytes())
		}
	case n.life.ctx.Err() != nil, tooEarly(err):
		n.cfg.Logger.Debug("consensus: no snapshot now", "because", err)
	default:
		n.cfg.Logger.Error("consensus: take a snapshot", "error", err)
	}
}

// Snapshot takes a snapshot now and lets Raft cut its log.
func (n *Node) Snapshot() error {
	r := n.raft.running()
	if r == nil {
		return ErrNoLeader
	}
	if err := n.raft.settled(r.Snapshot()); err != nil {
		return fmt.Errorf("consensus: take a snapshot: %w", err)
	}
	return nil
}

// skipCut leaves out the entries of a request that are in the newest snapshot and no longer in the log. They are
// committed, so the leader has the same. Raft could not compare them, would refuse, and be sent an older snapshot. It
// reports whether the rest follows on that snapshot, where the log cannot confirm this.
func (lh *localHistory) skipCut(m *raft.AppendEntriesRequest) (adjoins bool, err error) {
	first, err := lh.cfg.Log.FirstIndex()
	if err != nil || m.PrevLogEntry == 0 && len(m.Entries) == 0 || first != 0 && m.PrevLogEntry+1 > first {
		return false, err
	}
	term, cut, err := newestSnapshot(lh.cfg.Snapshots)
	if err != nil || cut == 0 || m.PrevLogEntry > cut {
		return false, err
	}
	for len(m.Entries) > 0 && m.Entries[0] != nil && m.Entries[0].Index == m.PrevLogEntry+1 && m.PrevLogEntry < cut {
		m.PrevLogEntry, m.PrevLogTerm, m.Entries = m.Entries[0].Index, m.Entries[0].Term, m.Entries[1:]
	}
	if m.PrevLogEntry < cut {
		m.LeaderCommitIndex = 0
		return len(m.Entries) == 0, nil
	}
	return m.PrevLogTerm == term, nil
}

// coverStaleTail works around hashicorp/raft#697. A snapshot empties the log, but Raft still remembers its old end. If
// that lies beyond the snapshot, Raft looks for the next entry, does not find it, and refuses every append. Until the
// returned function is called, it finds a conflicting entry instead, which it replaces.
func (lh *localHistory) coverStaleTail(entry uint64) (done func()) {
	if last, err := lh.cfg.Log.LastIndex(); err == nil && last == 0 && entry <= lh.raft.LastIndex() {
		if _, cut, err := newestSnapshot(lh.cfg.Snapshots); err == nil && entry == cut+1 {
			lh.staleEntry.Store(entry)
		}
	}
	return func() { lh.staleEntry.Store(0) }
}

// votersChanged reports whether the newest snapshot was signed by other voters than today's. A node that knows today's
// would refuse it.
func (n *Node) votersChanged() bool {
	all, err := n.cfg.Snapshots.List()
	if err != nil || len(all) == 0 || !n.raft.hears() {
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
	now := n.raft.GetConfiguration().Configuration().Servers
	changed := !slices.Equal(voters(all[0].Configuration.Servers), voters(now)) || n.signedByOldKeys(all[0].ID)
	return changed && len(pendingMembership(n.validators.all(), now)) == 0 && n.level()
}
