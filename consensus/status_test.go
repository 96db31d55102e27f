package consensus

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

func TestPendingMembership(t *testing.T) {
	v := func(name string, incarnation byte, voter bool) tx.Validator {
		return tx.Validator{Name: name, IncarnationSha256: bytes.Repeat([]byte{incarnation}, 32), Voter: voter}
	}
	listed := []tx.Validator{v("n1", 1, true), v("n2", 1, true), v("n3", 2, false), v("n4", 1, false), v("n5", 1, true)}
	done := make([]raft.Server, len(listed))
	for i := range listed {
		done[i] = server(listed[i])
	}
	for _, c := range []struct {
		name    string
		servers []raft.Server
		want    string
	}{
		{"nothing heard", nil, "[]"},
		{"all done", done, "[]"},
		{"none done", []raft.Server{server(v("n1", 1, true)), server(v("n2", 1, false)), server(v("n3", 1, true)), server(v("n4", 1, true))},
			"[n2 has no vote yet n3 is not admitted yet n3#0101010101010101 is not removed yet n4 still has a vote n5 has no vote yet]"},
	} {
		if got := fmt.Sprint(pendingMembership(listed, c.servers)); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

// TestReached checks the height that a majority may have reached, given that an unreachable voter may be at any height
// and a Byzantine one may report any.
func TestReached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const silent, byzantine = 0, 1 << 60
		for _, test := range []struct {
			own    uint64
			others []uint64
			want   uint64
		}{
			{100, []uint64{300, 300}, 300},
			{100, []uint64{300, silent}, 300}, // the unreachable voter may be at 300 too
			{300, []uint64{300, 100}, 300},
			{300, []uint64{100, byzantine}, 300},
			{100, []uint64{300, 300, 300, byzantine}, 300},
			{100, []uint64{100, 100, 300, byzantine}, 100},
			{100, []uint64{100, 300, silent, silent}, 300},
			{100, []uint64{silent, silent}, 100}, // no quorum, which Status reports instead
		} {
			n := member(t, len(test.others)+1, 0)
			n.agreement.own.Height = test.own
			for i, h := range test.others {
				if h != silent {
					p := n.agreement.peer(fmt.Sprint("n", i+2))
					p.lastReport = time.Now()
					p.height = h
				}
			}
			if got := n.agreement.clusterHeight(); got != test.want {
				t.Errorf("%+v: %d", test, got)
			}
		}
	})
}

// TestTwoLeaders checks that the warning names the validators that keep following different leaders.
func TestTwoLeaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := member(t, 4, 0)
		afterReports := func(leaders ...string) string {
			for range 10 {
				for i, l := range leaders {
					p := n.agreement.peer(fmt.Sprint("n", i+2))
					p.lastReport = time.Now()
					p.leader = l
				}
				n.health.watchLeaders()
				time.Sleep(n.cfg.Timing.Lease / 2)
			}
			n.health.mu.Lock()
			defer n.health.mu.Unlock()
			return n.health.twoLeaders()
		}
		if got := afterReports("n2", "n2", ""); got != "" {
			t.Errorf("one leader: %q", got)
		}
		if got, want := afterReports("n2", "n4", "n4"), "two leaders: n2, according to n2; n4, according to n3 and n4"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
		if got, want := afterReports("n2", "n2", "\xff\n\x1b[2J"),
			`two leaders: \xff\n\x1b[2J, according to n4; n2, according to n2 and n3`; got != want {
			t.Errorf("with a liar's bytes for a name: %q, want %q", got, want)
		}
		if got := afterReports("n4", "n4", "n4"); got != "" {
			t.Errorf("one leader again: %q", got)
		}
	})
}

// TestSlowDisk checks that a leader hands over when its disk stays slower than its peers' disks, but not after a short
// delay, and not twice within a minute.
func TestSlowDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := member(t, 3, 0)
		n.agreement.own.Height = 10
		// successor returns the voter that the leader picks within the given time, or "". own, n2 and n3 are sync
		// times.
		successor := func(within, own, n2, n3 time.Duration) (to string) {
			for began := time.Now(); to == "" && time.Since(began) < within; time.Sleep(n.cfg.Timing.Lease / 2) {
				for range keptSyncs {
					n.agreement.stages.syncs.record(own)
				}
				for name, sync := range map[string]time.Duration{"n2": n2, "n3": n3} {
					p := n.agreement.peer(name)
					p.lastReport = time.Now()
					p.agreed = 10
					p.latest.Height = 10
					p.syncTime = sync
				}
				to, _ = n.succession.choose(time.Hour)
			}
			return to
		}
		const ms = time.Millisecond
		for _, test := range []struct {
			name                string
			within, own, n2, n3 time.Duration
			to                  string
		}{
			{"as quick as the others", time.Minute, 5 * ms, 5 * ms, 5 * ms, ""},
			{"a short while", 2 * time.Second, 200 * ms, 5 * ms, 5 * ms, ""},
			{"all are slow", time.Minute, 200 * ms, 150 * ms, 150 * ms, ""},
			{"slow, the next one too", 10 * time.Second, 200 * ms, 150 * ms, 5 * ms, ""},
			{"much slower than the others", 10 * time.Second, 200 * ms, 5 * ms, 5 * ms, "n2"},
			{"again within a minute", 45 * time.Second, 200 * ms, 5 * ms, 5 * ms, ""},
			{"after a minute", time.Minute, 200 * ms, 5 * ms, 5 * ms, "n2"},
		} {
			if got := successor(test.within, test.own, test.n2, test.n3); got != test.to {
				t.Errorf("%s: to %q, want %q", test.name, got, test.to)
			}
		}
	})
}
