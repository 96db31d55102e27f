package node

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// ErrSuperseded: the register went on without this node, which has written that down. It is
// to be started again: then it answers everybody with the news, and takes no part.
var ErrSuperseded = errors.New("the register went on without this validator")

// readRefounding reads by which refounding the network is what it is, and whether it went on
// without this node.
func (n *Node) readRefounding(f *tx.Founding) (err error) {
	if _, err := os.Stat(datadir.BegunFile(n.dir.Path())); err == nil {
		return fmt.Errorf("node: a refounding was begun in %s and is not done: run \"carbonledger recover apply %s --data %s\"",
			n.dir.Path(), datadir.BegunFile(n.dir.Path()), n.dir.Path())
	}
	var without *genesis.Refounding
	for _, r := range []struct {
		path string
		into **genesis.Refounding
	}{{datadir.RefoundingFile(n.dir.Path()), &n.refounding}, {datadir.SupersededFile(n.dir.Path()), &without}} {
		if *r.into, err = genesis.ReadRefounding(r.path, f.Hash); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("node: %w", err)
		}
	}
	n.superseded.Store(without)
	return nil
}

// network names this one among validators: those from before a refounding are strangers.
func (n *Node) network(f *tx.Founding) [32]byte {
	if n.refounding != nil {
		return n.refounding.ID
	}
	return f.Hash
}

// news is what everybody is told who meets this node: the newest refounding that it knows.
func (n *Node) news() []byte {
	if r := cmp.Or(n.superseded.Load(), n.refounding); r != nil {
		return r.Raw
	}
	return nil
}

func (n *Node) supersededBy() string {
	if r := n.superseded.Load(); r != nil {
		return superseded(r)
	}
	return ""
}

// superseded says it to people.
func superseded(r *genesis.Refounding) string {
	voter := ""
	for _, v := range r.Validators {
		if v.Voter {
			voter = v.Name
		}
	}
	return fmt.Sprintf("the register went on without this validator: refounding %d (%s) kept height %d and goes on with %s: what is here above that does not count; "+
		"ask for the new addresses, and see \"carbonledger recover salvage\"", r.Number, r.Document, r.Kept.Height, voter)
}

// hearNews takes what anybody says to be a refounding. One that the ledger here believes ends
// this node's part: it is on the disk before anybody is told, so that a crash right behind it
// changes nothing.
func (n *Node) hearNews(raw []byte) error {
	n.hearing.Lock()
	defer n.hearing.Unlock()
	if n.consensus == nil {
		return errors.New("node: it is starting: tell it again")
	}
	if n.superseded.Load() != nil || n.refounding != nil && string(n.refounding.Raw) == string(raw) {
		return nil
	}
	v, err := n.consensus.Ledger().View()
	if err != nil {
		return err
	}
	without, err := v.Superseded(raw)
	chain := v.Head().Chain
	if err = errors.Join(err, v.Close()); err != nil {
		return fmt.Errorf("node: this is no news of a refounding: %w", err)
	}
	if !without {
		return nil
	}
	r, err := genesis.DecodeRefounding(raw, tx.Domain(chain.GenesisHash))
	if err != nil {
		return err
	}
	if err := durable.Replace(datadir.SupersededFile(n.dir.Path()), raw, 0o600); err != nil {
		return fmt.Errorf("node: write the refounding down: %w", err)
	}
	n.superseded.Store(r)
	n.log.Error("node: takes no part any more", "because", superseded(r))
	n.fail(fmt.Errorf("%w: refounding %d", ErrSuperseded, r.Number))
	n.consensus.Supersede(superseded(r))
	n.host.Tell(raw)
	return nil
}

// Refounding is the number of this network's newest one, and the newest that the node knows.
func (b *backend) Refounding() (number uint32, newest []byte) {
	if r := b.n.refounding; r != nil {
		number = r.Number
	}
	return number, b.n.news()
}

func (b *backend) Hear(raw []byte) error { return b.n.hearNews(raw) }
