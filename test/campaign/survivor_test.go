//go:build linux

package campaign

import (
	"io"
	"path/filepath"

	"carbonledger/consensus"
	"carbonledger/consensus/raftlog"
	"carbonledger/consensus/snapshots"
	"carbonledger/node/datadir"
	"carbonledger/state"
	"carbonledger/tx"
)

// left is the longest history that dead validators have on their disks: what they executed,
// and after it what is in their Raft logs. A refounding keeps just that.
func (n *network) left(dead ...*validator) *state.Ledger {
	n.T.Helper()
	var longest *state.Ledger
	for _, v := range dead {
		s, err := n.survivor(n.copyOf(v))
		if err != nil {
			n.T.Fatalf("read what %s has: %v", v.Name, err)
		}
		if l := s.Ledger(); longest == nil || l.Head().Height > longest.Head().Height {
			longest = l
		}
	}
	return longest
}

// survivor executes in a dead validator's directory what its Raft log has beyond its state.
func (n *network) survivor(v *validator) (*consensus.Survivor, error) {
	log, err := raftlog.Open(filepath.Join(v.Dir, "raft"), raftlog.Options{})
	if err != nil {
		return nil, err
	}
	n.closeAtEnd(log)
	kept, err := snapshots.Open(nil, filepath.Join(v.Dir, "snapshots"))
	if err != nil {
		return nil, err
	}
	s, err := consensus.OpenSurvivor(consensus.Config{
		Name: v.Name, Founding: n.Founding, Verifier: tx.NewVerifier(n.Founding.Hash), StateDir: datadir.StateDir(v.Dir), Log: log, Snapshots: kept,
	})
	if err == nil {
		n.closeAtEnd(s)
	}
	return s, err
}

func (n *network) closeAtEnd(c io.Closer) {
	n.T.Cleanup(func() {
		if err := c.Close(); err != nil {
			n.T.Error(err)
		}
	})
}

// count is how many facts of each kind there are, and how many of them are lost.
type count struct{ told, lost int }

// compare looks for every fact in the ledger that is left.
func (l *load) compare(left *state.Ledger) map[string]count {
	l.n.T.Helper()
	v, err := left.View()
	if err != nil {
		l.n.T.Fatal(err)
	}
	defer v.Close()
	counts := map[string]count{}
	for _, f := range l.facts {
		c := counts[f.kind]
		c.told++
		kept, err := f.kept(v)
		if err != nil {
			l.n.T.Fatalf("look for one of the %s: %v", f.kind, err)
		}
		if !kept {
			c.lost++
		}
		counts[f.kind] = c
	}
	return counts
}
