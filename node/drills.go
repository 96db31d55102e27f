package node

import (
	"errors"

	"carbonledger/tx"
)

// drills is how recovery drills stand by the ledger here; nothing where it cannot be read,
// which the node says by itself.
func (n *Node) drills() []tx.DrillStanding {
	if n.consensus.Status().Stalled != "" { // a view may wait for the disk
		return nil
	}
	v, err := n.consensus.Ledger().View()
	if err != nil {
		n.log.Debug("cannot read the drills", "error", err)
		return nil
	}
	all, err := v.DrillStandings()
	if err = errors.Join(err, v.Close()); err != nil {
		n.log.Debug("cannot read the drills", "error", err)
		return nil
	}
	return all
}
