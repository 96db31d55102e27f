package node

import (
	"context"
	"errors"
	"strings"
	"time"

	"carbonledger/consensus"
)

// conservationEvery is how often a node adds up every account by itself.
const conservationEvery = time.Hour

// watchConservation adds up every account once a period, over a view that no block
// waits for. A break is an alarm and not a stop: it follows from the blocks, so
// every replica has it, and one that has it alone is found by its running hash.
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

// checkConservation adds up once and shows the outcome in the metrics and the log.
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
