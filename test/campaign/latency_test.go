//go:build linux

package campaign

import (
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
)

var (
	latencyFor = flag.Duration("latency", 0, "least time for which TestThreeSites and TestLayouts measure")
	layouts    = flag.String("layouts", "", "voters at each site in the layouts of TestLayouts, as in 1,1,1/2,2,1")
)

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

// TestLayouts prints the latency of a receipt for a single caller, at the leader and then at a follower of another site.
// The round trip between sites is 30 ms.
func TestLayouts(t *testing.T) {
	if *layouts == "" {
		t.Skip("this measurement runs only with -layouts")
	}
	for range *runs {
		for layout := range strings.SplitSeq(*layouts, "/") {
			t.Run(layout, func(t *testing.T) { measureLayout(t, layout) })
		}
	}
}

func measureLayout(t *testing.T, layout string) {
	var sites []string
	for i, field := range strings.Split(layout, ",") {
		voters, err := strconv.Atoi(field)
		must(t, err)
		sites = append(sites, slices.Repeat([]string{fmt.Sprint("Site", i+1)}, voters)...)
	}
	n := found(t, process.Options{Sites: sites, NodeFlags: []string{"--profile", "wan"}})
	// The last site starts last, so that it never has the leader. The others must be a majority.
	last := n.At(sites[len(sites)-1])
	n.Start(n.Others(last...)...)
	n.Start(last...)
	leader := n.Leader()
	measure := func(place string, at *validator) {
		l := n.begin(at)
		began := time.Now()
		for more := true; more; more = time.Since(began) < *latencyFor {
			l.awaitReceipts(20, at)
		}
		l.stop()
		took := l.times(at.Site)
		t.Logf("%s: median %.1f ms of %d receipts", place, part(took, 50).Seconds()*1000, len(took))
	}
	measure("leader", leader)
	measure("remote follower", n.Others(n.At(leader.Site)...)[0])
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
