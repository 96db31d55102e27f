//go:build linux

package campaign

import (
	"flag"
	"testing"
	"time"
)

var latencyFor = flag.Duration("latency", time.Second, "how long TestThreeSites measures")

// TestThreeSites has a client at each of five validators in the recommended layout, with 30 ms between the sites. Every site gets
// receipts, and the loss of Wuhan loses nothing that was acknowledged. With -v it prints the latency of a receipt.
func TestThreeSites(t *testing.T) {
	t.Parallel()
	sites := []string{"Wuhan", "Shanghai", "Beijing"}
	n := found(t, "Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing")
	n.start(n.nodes...)
	n.awaitServing(n.nodes...)
	l := n.begin(n.nodes...)
	awaitPast(time.Now().Add(*latencyFor))
	for _, site := range sites {
		l.awaitReplicated(site)
	}
	t.Logf("the leader is in %s", n.leader().site)
	for _, site := range sites {
		took := l.times(site)
		t.Logf("%s: %d receipts, median %v, p99 %v", site, len(took), part(took, 50), part(took, 99))
	}
	n.kill(n.nodes...)
	l.stop()
	for kind, c := range l.compare(n.left(append(n.at("Shanghai"), n.at("Beijing")...)...)) {
		if c.lost > 0 {
			t.Errorf("without Wuhan, %d of %d %s are lost", c.lost, c.told, kind)
		}
	}
}
