//go:build unix

package binary

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestSiteLost: the leader's site burns while institutions submit. The others
// go on, nothing that was acknowledged is lost, and the site catches up.
func TestSiteLost(t *testing.T) {
	t.Parallel()
	n := process.Start(t, options(process.FiveSites()))
	load := n.StartLoad()
	load.AwaitReceipts(20)

	// Stop the leader in order first, until a site with two validators leads.
	for first := true; first || n.Leader().Site == "Beijing"; first = false {
		old := n.Leader()
		n.Stop(old)
		load.AwaitReceipts(20)
		n.Start(old)
	}

	site := n.At(n.Leader().Site)
	n.Kill(site...)
	load.AwaitReceipts(50)
	awaitMissed(n, site...)
	network := statusCommand(n, n.Active(), "--json").Must().JSON()["network"].(map[string]any)
	if critical := network["critical_sites"].([]any); len(critical) != 2 {
		t.Errorf("with one site lost the critical ones are %v, want both others", critical)
	}
	statusCommand(n, n.Validators).Want(0, "connection refused", site[0].Name)
	n.Start(site...)
	load.AwaitReceipts(20)

	receipts := load.WantKept()
	height := n.AwaitSame().Height
	n.As("auditor", "query", "money", "entity-1", "--json").Want(0, fmt.Sprintf(`"yuan":"%d.%02d"`, len(receipts)/100, len(receipts)%100))
	n.AwaitAudited(height, n.Validators)
	n.Audit(n.Validators).Want(0, "passed")
}

// TestPaused: the leader and another stand still for longer than the others listen, as
// virtual machines do, and go on. Everybody hears everybody again at once.
func TestPaused(t *testing.T) {
	t.Parallel()
	// Peers give up on a connection after eight leases, so the lease is short. The test holds whoever leads.
	o := three()
	o.Lease, o.AnyLeader = 400*time.Millisecond, true
	n := process.Start(t, o)
	leader := n.Leader()
	paused := []*process.Validator{leader, n.Others(leader)[0]}
	n.Pause(paused...)
	process.HoldFault(12 * o.Lease)
	n.Resume(paused...)
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	for _, v := range n.Validators {
		n.AwaitStatus(v, "hears all", func(s *api.StatusResponse) bool {
			heard := 0
			for i := range s.Peers {
				if s.Peers[i].Reachable {
					heard++
				}
			}
			return s.Serving && heard == len(n.Validators)-1
		})
	}
}

// TestNewcomer: the logs were cut, so a validator that starts for the first
// time gets a snapshot, then the rest, and then a vote.
func TestNewcomer(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three("--max-raft-log", "1"))
	founders := n.Validators
	// More blocks than a log keeps behind a snapshot, then more bytes than it may
	// grow by before one.
	fill(n, 270, 1)
	fillUntilSnapshot(n, founders...)
	newcomer := n.Admit("chengdu-1", "Chengdu")
	n.Start(newcomer)
	n.AwaitSame()
	// Its state is the second generation: the first one was founded here, and
	// the snapshot took its place.
	if current, err := os.ReadFile(filepath.Join(newcomer.Dir, "state", "CURRENT")); err != nil || strings.TrimSpace(string(current)) == "1" {
		t.Errorf("the newcomer took no snapshot: CURRENT %q, %v", current, err)
	}
	voters := func(v *process.Validator, want int) {
		t.Helper()
		r := process.Run(t, "query", "validators", "--api", v.API).Must()
		if got := strings.Count(r.Stdout, "true"); got != want {
			t.Errorf("want %d voters:\n%s", want, r.Stdout)
		}
	}
	voters(newcomer, 3)
	n.Promote(newcomer)
	voters(newcomer, 4)

	// Three of four are a majority only with the newcomer's vote.
	n.Kill(founders[0])
	n.AwaitServing()
	n.Does("bank", "deposit", "--to", "entity-2", "--yuan", "12.34")
	// Its state is older than its log, and does not list the newcomer, who may
	// lead by now: the others introduce it.
	n.Start(founders[0])
	n.AwaitSame()
	n.AsAt([]*process.Validator{newcomer}, "auditor", "query", "money").Want(0, "entity-1  102.70", "entity-2  12.34")
	awaitAuditedNow(n, newcomer)
}
