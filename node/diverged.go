package node

import (
	"errors"

	"carbonledger/consensus"
	"carbonledger/node/datadir"
)

// noteDiverged leaves the reason for "status" if the validator stops because its state is wrong.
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
