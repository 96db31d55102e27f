//go:build linux

package campaign

import (
	"context"
	"flag"
	"testing"
	"time"

	"carbonledger/test/process"
)

var steadyFor = flag.Duration("steady", 0, "how long each part of TestNoElection lasts")

// TestNoElection checks that disturbances which leave the leader in touch with a majority do not change the term, at
// the default timing and under a light load. Its result depends on the machine, so it runs only on request:
//
//	tools/busy go test ./test/campaign -run NoElection -v -timeout 30m -steady 10m
func TestNoElection(t *testing.T) {
	if *steadyFor == 0 {
		t.Skip("this check runs only with -steady")
	}
	t.Run("jitter", func(t *testing.T) {
		wantSameTerm(t, func(ctx context.Context, n *network, _ *validator) {
			n.links.SetJitter(20 * time.Millisecond)
			<-ctx.Done()
		})
	})
	t.Run("resets", func(t *testing.T) {
		wantSameTerm(t, func(ctx context.Context, n *network, follower *validator) {
			count := 0
			for ; ctx.Err() == nil; count++ {
				n.links.Reject(process.Loopback(follower.PeerPort))
				n.links.Reject("")
				// Some resets hit a connection that is being set up, and others one that is in use.
				process.HoldFault(time.Duration(n.random.Int64N(int64(time.Second))))
			}
			t.Logf("the connections of %s were reset %d times", follower.Name, count)
		})
	})
}

// wantSameTerm disturbs a network until the context ends. The load avoids the follower that disturb is given.
func wantSameTerm(t *testing.T, disturb func(context.Context, *network, *validator)) {
	n := start(t, defaultTiming(process.FiveSites()))
	leader := n.Leader()
	followers := n.Others(leader)
	follower := followers[n.random.IntN(len(followers))]
	term := n.status(leader).Term
	load := n.StartLoad(n.Others(follower)...)
	ctx, cancel := context.WithTimeout(t.Context(), *steadyFor)
	defer cancel()
	disturb(ctx, n, follower)
	load.AwaitReceipts(1)
	t.Logf("%d receipts in %v", len(load.Stop()), *steadyFor)
	n.AwaitServing()
	for _, v := range n.Validators {
		now := n.status(v).Term
		if now != term {
			t.Errorf("%s led term %d, and %s is now in term %d", leader.Name, term, v.Name, now)
		}
	}
}
