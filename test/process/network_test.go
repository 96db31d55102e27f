//go:build unix

package process

import (
	"os"
	"slices"
	"strings"
	"testing"

	"carbonledger/node/api"
)

func TestMain(m *testing.M) {
	os.Exit(MainWithSmoke(m, "^Test(GivenProgram|BuiltOnDemand|Ports)$"))
}

func TestOneValidator(t *testing.T) {
	t.Parallel()
	n := Start(t, Options{})
	v, load := n.Leader(), n.StartLoad()
	load.AwaitReceipts(3)
	n.Kill(v)
	n.Start(v)
	load.AwaitReceipts(3)
	if receipts := load.WantKept(); len(receipts) < 6 {
		t.Errorf("%d receipts, want at least 6", len(receipts))
	}
	n.Stop(v)

	// The configuration that init wrote has ports that nobody reserved.
	config := "data = 'nodes/wuhan-1'\ngenesis = 'genesis.toml'\nprofile = 'loopback'\nmin-free-disk = 64\napi-listen = '" + v.API + "'\n"
	n.must(os.WriteFile(n.Path("wuhan-1.toml"), []byte(config), 0o600))
	opened := Open(t, n.Dir, Options{})
	opened.Start(opened.Validators...)
	opened.WantReceipts(load.Receipts())
}

// TestActions checks the effect of each action as soon as it returns, without waiting.
func TestActions(t *testing.T) {
	t.Parallel()
	n := Start(t, Options{Sites: ThreeSites()})
	status := func(v *Validator) *api.StatusResponse {
		t.Helper()
		s, err := v.Status()
		n.must(err)
		return s
	}
	wantPeersHeard := func() {
		t.Helper()
		for _, v := range n.Validators {
			for _, peer := range status(v).Peers {
				if !peer.Reachable || peer.Known.Version == 0 {
					t.Errorf("%s has not heard from %s", v.Name, peer.Name)
				}
			}
		}
	}
	wantPeersHeard()
	old := n.Leader()
	if leader := n.MoveLeader(); leader == old || !leads(status(leader)) || !status(old).Serving {
		t.Errorf("after %s, %s leads: %v", old.Name, leader.Name, status(old))
	}
	wantPeersHeard()
	if n.Pause(old); slices.Contains(n.Active(), old) {
		t.Error("a paused validator is active")
	}
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	n.Resume(old)

	joined := n.Admit("chengdu-1", "Chengdu")
	n.Start(joined)
	wantPeersHeard()
	n.Promote(joined)
	if s := status(n.Leader()); len(s.MembershipPending) > 0 || !status(joined).Voter {
		t.Errorf("after the promotion: %v", s)
	}
	n.Stop(old)
	n.Remove(old)
	for _, v := range n.Validators {
		if s := status(v); lists(s, old) || len(s.MembershipPending) > 0 || !strings.Contains(v.Log(), "peer left the allow list") {
			t.Errorf("%s after the removal: %v", v.Name, s)
		}
	}
}

func TestPrimarySiteLeads(t *testing.T) {
	t.Parallel()
	n := Start(t, Options{Sites: ThreeSites(), PrimarySite: "Shanghai"})
	if s, err := n.Validator("shanghai-1").Status(); err != nil || !leads(s) {
		t.Errorf("the primary site does not lead: %v, %v", s, err)
	}
}
