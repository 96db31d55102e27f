//go:build linux

package campaign

import (
	"flag"
	"testing"
	"time"

	"carbonledger/test/process"
)

var latencyFor = flag.Duration("latency", 0, "least time for which TestThreeSites measures")

// TestThreeSites has a client at each of five validators in the recommended layout, with 30 ms between the sites. Every site gets
// receipts, and the loss of Wuhan loses nothing that was acknowledged. With -v it prints the latency of a receipt.
func TestThreeSites(t *testing.T) {
	t.Parallel()
	sites := process.ThreeSites()
	n := start(t, process.Options{Sites: process.FiveSites()})
	l := n.begin(n.Validators...)
	began := time.Now()
	for more := true; more; more = time.Since(began) < *latencyFor {
		l.awaitReceipts(50, n.Validators...)
	}
	for _, site := range sites {
		l.awaitReplicated(site)
	}
	t.Logf("the leader is in %s", n.Leader().Site)
	for _, site := range sites {
		took := l.times(site)
		t.Logf("%s: %d receipts, median %v, p99 %v", site, len(took), part(took, 50), part(took, 99))
	}
	n.Kill(n.Validators...)
	l.stop()
	for kind, c := range l.compare(n.left(append(n.At("Shanghai"), n.At("Beijing")...)...)) {
		if c.lost > 0 {
			t.Errorf("without Wuhan, %d of %d %s are lost", c.lost, c.told, kind)
		}
	}
}
