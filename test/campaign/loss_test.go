//go:build linux

package campaign

import (
	"flag"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
)

var (
	lossFor = flag.String("loss", "",
		"durations such as 2s,7.5s for which TestPacketLoss drops packets; by default until the connections are closed")
	mixedWith = flag.String("mixed-with", "", "program of an earlier release, for one validator of a wired network")
)

// startWired starts three validators with the timing of production, and commits a transaction.
func startWired(t *testing.T) *wired {
	t.Helper()
	w := foundWired(t, defaultTiming(process.ThreeSites()))
	w.added = w.Validators
	t.Cleanup(w.wantNoAccusation)
	w.Validators[0].Program = *mixedWith
	w.Start(w.Validators...)
	w.takes(w.Leader())
	return w
}

// TestPacketLoss: both ends close a connection that loses all packets before TCP's back-off grows long, and a
// validator whose link is back gives receipts. With -v it prints the time from the repair to the first receipt.
func TestPacketLoss(t *testing.T) {
	t.Parallel()
	w := startWired(t)
	faults := []struct {
		name     string
		atLeader bool
		cause    func(v *validator) (repair func())
	}{
		{"all", true, func(*validator) func() { return w.unplug(w.Validators...) }},
		{"follower", false, func(v *validator) func() { return w.unplug(v) }},
		{"to-leader", true, func(v *validator) func() { return w.drop(w.Others(v), []*validator{v}) }},
		{"to-follower", false, func(v *validator) func() { return w.drop(w.Others(v), []*validator{v}) }},
	}
	for _, fault := range faults {
		w.Subtest(fault.name, func(t *testing.T) {
			for length := range strings.SplitSeq(*lossFor, ",") {
				for range *runs {
					w.AwaitSame()
					v := w.Leader()
					if !fault.atLeader {
						v = w.Others(v)[0]
					}
					repair := fault.cause(v)
					t.Cleanup(repair) // after a failure, the next fault needs a working network
					broken := time.Now()
					w.holdLoss(v, length)
					repair()
					back := time.Now()
					w.takes(v)
					t.Logf("%.1f s of loss: a receipt %.2f s later", back.Sub(broken).Seconds(), time.Since(back).Seconds())
				}
			}
		})
	}
}

// holdLoss waits for a duration, or without one until both ends have closed all connections of a validator.
func (w *wired) holdLoss(v *validator, length string) {
	w.T.Helper()
	if length != "" {
		duration, err := time.ParseDuration(length)
		must(w.T, err)
		process.HoldFault(duration)
		return
	}
	// TCP waits at least 200 ms, and doubles that each time. So it cannot retransmit more often within three leases,
	// whatever the load of the machine.
	most := bits.Len(uint(3 * max(w.lease, time.Second) / (200 * time.Millisecond)))
	process.Until(w.T, "the connections of "+v.Name+" are closed", func() error {
		open := map[string]int{}
		for _, peer := range w.Others(v) {
			maps.Copy(open, w.connections(v, peer))
			maps.Copy(open, w.connections(peer, v))
		}
		for ends, retransmissions := range open {
			if retransmissions > most {
				w.T.Fatalf("the connection %s is still open after %d retransmissions", ends, retransmissions)
			}
		}
		if len(open) > 0 {
			return fmt.Errorf("still open: %v", open)
		}
		return nil
	})
}

// TestLiveLinksStayOpen: neither a large request on a slow link nor a paused process closes a connection.
func TestLiveLinksStayOpen(t *testing.T) {
	t.Parallel()
	w := startWired(t)
	open := func() map[string]int {
		all := map[string]int{}
		for _, v := range w.Validators {
			for _, peer := range w.Others(v) {
				maps.Copy(all, w.connections(v, peer))
			}
		}
		return all
	}
	before := open()
	wantOpen := func(after string) {
		t.Helper()
		now := open()
		for _, ends := range slices.Sorted(maps.Keys(before)) {
			if _, ok := now[ends]; !ok {
				t.Fatalf("the connection %s was closed after %s", ends, after)
			}
		}
	}

	for _, m := range w.machines {
		w.in(w.bridge, "tc qdisc add dev %s root tbf rate 4mbit burst 16k latency 200ms", m.port)
	}
	var request [][]byte
	bank := w.Keys("bank")
	for size := 0; size < 810_000; {
		raw := w.deposit(bank, "entity-1", 1)
		request = append(request, raw)
		size += len(raw)
	}
	follower := w.Others(w.Leader())[0]
	term := w.status(follower).Term
	began := time.Now()
	w.Commit(request...)
	w.AwaitSame()
	t.Logf("810 kB took %v and %d elections", time.Since(began), w.status(follower).Term-term)
	wantOpen("a large request")

	w.Pause(follower)
	process.HoldFault(4 * time.Second)
	w.Resume(follower)
	w.takes(follower)
	wantOpen("a pause")
}
