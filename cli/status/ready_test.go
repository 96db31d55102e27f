package status

import (
	"testing"

	"carbonledger/node/api"
)

// TestCheckCountsReadyVoters: a node of an earlier release reports no critical site while a peer is catching up.
func TestCheckCountsReadyVoters(t *testing.T) {
	for name, test := range map[string]struct {
		lag          uint64
		ready, alarm bool
	}{
		"all are ready":            {0, true, false},
		"one says it is not ready": {3, false, true},
		"one lags":                 {5000, true, true},
	} {
		problem := ""
		if !test.ready {
			problem = "catching up"
		}
		answers := []nodeAnswer{
			{status: &api.StatusResponse{Node: "wuhan-1", Site: "Wuhan", Voter: true, Serving: true, Peers: []api.PeerStatus{
				{Name: "shanghai-1", Site: "Shanghai", Voter: true, Reachable: true, Agrees: true},
				{Name: "beijing-1", Site: "Beijing", Voter: true, Reachable: true, Agrees: true, Lag: test.lag},
			}}},
			{status: &api.StatusResponse{Node: "beijing-1", Site: "Beijing", Voter: true, Serving: test.ready, Problem: problem}},
		}
		answers[1].status.Peers = []api.PeerStatus{answers[0].status.Peers[0],
			{Name: "wuhan-1", Site: "Wuhan", Voter: true, Reachable: true, Agrees: true}}
		if err := verdict(answers, true); (err != nil) != test.alarm {
			t.Errorf("%s: %v", name, err)
		}
	}
}
