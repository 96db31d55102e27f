package node

import (
	"context"
	"errors"
	"strings"
	"time"

	"carbonledger/consensus"
)

// conservationEvery is how often a node checks in the background that the balances of all accounts add up.
const conservationEvery = time.Hour

// watchConservation checks at the given interval that the balances of all accounts add up, on a view that does not
// delay blocks. A mismatch raises an alarm but does not stop the node: if the blocks caused it, every replica has it,
// and if only this replica has it, its running hash reveals that.
func (n *Node) watchConservation(every time.Duration) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-n.stopping:
			return
		case <-n.consensus.Done():
			return
		case <-tick.C:
			if err := n.checkConservation(); err != nil && !errors.Is(err, consensus.ErrStopping) {
				n.log.Error("node: conservation check failed to run", "error", err)
			}
		}
	}
}

// checkConservation checks once that the balances of all accounts add up, and reports the result in the metrics and the
// log. A mismatch is not returned as an error.
func (n *Node) checkConservation() error {
	v, err := (&backend{n}).View(context.Background(), 0)
	if err != nil {
		return err
	}
	c, err := v.Conservation()
	if err := errors.Join(err, v.Close()); err != nil {
		return err
	}
	n.unbalanced.Store(int64(len(c.Breaks)))
	n.metrics.breaks.Set(float64(len(c.Breaks)))
	n.metrics.conservationHeight.Set(float64(c.Height))
	if len(c.Breaks) > 0 {
		n.log.Error("node: the books do not balance: stop issuing, audit, and compare the nodes", "height", c.Height, "breaks", strings.Join(c.Breaks, "; "))
	}
	return nil
}
