package node

import (
	"errors"

	"carbonledger/tx"
)

// drills returns the status of each kind of recovery drill, as the local ledger records it. It returns nil if the
// ledger is stalled or unreadable, which the node reports elsewhere.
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
