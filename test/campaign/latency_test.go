//go:build linux

package campaign

import (
	"encoding/json"
	"flag"
	"testing"
	"time"

	"carbonledger/test/process"
)

var latencyFor = flag.Duration("latency", 0, "least time for which TestThreeSites measures")

// TestThreeSites has a client at each of five validators in the recommended layout, with 30 ms between the sites. Every site gets
// receipts, and the loss of Wuhan loses nothing that was acknowledged. With -v it prints the latency of a receipt, which
// test/peers reads.
func TestThreeSites(t *testing.T) {
	t.Parallel()
	n := found(t, process.Options{Sites: process.FiveSites()})
	// Beijing starts last, so that the leader's site has two validators in every run.
	n.Start(n.Others(n.At("Beijing")...)...)
	n.Start(n.At("Beijing")...)
	l := n.begin(n.Validators...)
	for _, site := range process.ThreeSites() {
		l.awaitReplicated(site)
	}
	began := time.Now()
	for more := true; more; more = time.Since(began) < *latencyFor {
		l.awaitReceipts(50, n.Validators...)
	}
	figures, err := json.Marshal(l.latencies(began, n.Leader()))
	must(t, err)
	t.Logf("latency: %s", figures)
	n.Kill(n.Validators...)
	l.stop()
	for kind, c := range l.compare(n.left(append(n.At("Shanghai"), n.At("Beijing")...)...)) {
		if c.lost > 0 {
			t.Errorf("without Wuhan, %d of %d %s are lost", c.lost, c.told, kind)
		}
	}
}

// latencies summarises the payments sent since a time, by where their client is. The leader's site is the leader
// and its neighbour together.
func (l *load) latencies(since time.Time, leader *validator) map[string]float64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	took := map[string][]time.Duration{}
	for _, m := range l.receipted {
		if m.sent().Before(since) {
			continue
		}
		places := []string{"elsewhere"}
		if m.from == leader {
			places = []string{"leader_site", "leader"}
		} else if m.from.Site == leader.Site {
			places = []string{"leader_site", "neighbour"}
		}
		for _, place := range places {
			took[place] = append(took[place], m.took)
		}
	}
	figures := map[string]float64{}
	for place, all := range took {
		figures[place+"_count"] = float64(len(all))
		figures[place+"_p50_ms"] = float64(part(all, 50).Microseconds()) / 1000
		figures[place+"_p99_ms"] = float64(part(all, 99).Microseconds()) / 1000
	}
	return figures
}
