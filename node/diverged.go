package node

import (
	"errors"

	"carbonledger/consensus"
	"carbonledger/node/datadir"
)

// noteDiverged records reason in the data directory if it is a divergence of this replica's state, so that the "status"
// command can show why the validator stopped.
func (n *Node) noteDiverged(reason error) {
	if !errors.Is(reason, consensus.ErrDiverged) {
		return
	}
	if err := datadir.NoteDiverged(n.config.Data, reason); err != nil {
		n.log.Error("cannot record why the validator stopped", "error", err)
	}
}

func (n *Node) clearDiverged() {
	if err := datadir.ClearDiverged(n.config.Data); err != nil {
		n.log.Warn("cannot remove the record of an earlier divergence", "error", err)
	}
}
