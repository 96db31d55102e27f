package node

import (
	"time"

	"carbonledger/internal/snapshotrequest"
)

// serveSnapshotRequests polls the data directory for requests from the command "carbonledger snapshot", and takes one
// snapshot at a time.
func (n *Node) serveSnapshotRequests() {
	ctx, cancel := n.untilStopping()
	defer cancel()
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
		err := snapshotrequest.Serve(n.dir.Path(), func() (string, error) {
			n.log.Info("an operator requested a new snapshot")
			return n.consensus.RenewSnapshot(ctx)
		})
		if err != nil {
			n.log.Warn("the requested snapshot failed", "error", err)
		}
	}
}
