package status

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// fiveAnswers are those of five validators at three sites, of which the last is not heard.
func fiveAnswers(suffix string) []nodeAnswer {
	var peers []api.PeerStatus
	for i, site := range []string{"Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing"} {
		peers = append(peers, api.PeerStatus{Name: fmt.Sprintf("%s%s-%d", strings.ToLower(site), suffix, i), Site: site + suffix, Voter: true, Reachable: i < 4, Height: 1234567890, Lag: 1234567890, Agrees: true})
	}
	answers := make([]nodeAnswer, len(peers))
	for i, p := range peers {
		answers[i] = nodeAnswer{address: fmt.Sprintf("%s.registry.example:7071", p.Name), status: &api.StatusResponse{
			Head: tx.Head{Height: 1234567890, Hash: make([]byte, 32), Chain: tx.ChainInfo{ChainId: "carbon" + suffix, GenesisHash: make([]byte, 32)}},
			Node: p.Name, Site: p.Site, Role: "Candidate", Leader: peers[0].Name, Term: 12345678, Serving: true, Voter: true, Pool: 123456, Version: "v1.22.333-rc.1",
			Problem:         "no quorum: 2 of 5 voters are heard, and the clock here is 3.2 s behind the others' median",
			SurvivableSites: []string{peers[0].Site, peers[2].Site, peers[4].Site}, CriticalSites: []string{peers[0].Site, peers[2].Site, peers[4].Site}, Peers: peers,
			Log: api.LogStatus{Size_: 1234567890, Cosigned: 1234567890, Repaired: 12345678, ComparedHeight: 1234567890, ComparedDiffering: []string{peers[1].Name, peers[2].Name}},
		}}
	}
	answers[4] = nodeAnswer{address: answers[4].address, err: errors.New("dial tcp: connection refused, and more words than a line of a terminal has room for")}
	return answers
}

// TestStatusFits: what people see fits a terminal of 80 columns.
func TestStatusFits(t *testing.T) {
	for _, suffix := range []string{"", "-exchange-group"} {
		for _, details := range []bool{false, true} {
			for _, short := range []bool{false, true} {
				answers := fiveAnswers(suffix)
				for i := range answers {
					if short && answers[i].err == nil {
						answers[i].status = &api.StatusResponse{Head: answers[i].status.Head, Serving: true}
					}
				}
				var b strings.Builder
				if err := printStatus(&b, answers, false, details, true); err != nil {
					t.Fatal(err)
				}
				for line := range strings.Lines(b.String()) {
					if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 80 {
						t.Errorf("%d columns: %s", n, line)
					}
				}
				if !strings.Contains(b.String(), "connection refused") || strings.Contains(b.String(), "COSIGNED") != details {
					t.Errorf("details %v:\n%s", details, b.String())
				}
			}
		}
	}
}

// withoutLag lets all peers have caught up. The answers share one list of them.
func withoutLag(answers []nodeAnswer) []nodeAnswer {
	for i := range answers[0].status.Peers {
		answers[0].status.Peers[i].Lag = 0
	}
	return answers
}

// TestVerdict: one node that sees a critical site is enough for an alarm.
func TestVerdict(t *testing.T) {
	well := withoutLag(fiveAnswers(""))[:3]
	for i := range well {
		s := well[i].status
		s.CriticalSites, s.Problem, s.Log, s.Peers[4].Reachable = nil, "", api.LogStatus{}, true
	}
	if err := verdict(well, true); err != nil {
		t.Errorf("nothing is critical: %v", err)
	}
	well[2].status.CriticalSites = []string{"Beijing"}
	if verdict(well, true) == nil || verdict(well, false) != nil {
		t.Error("one of three nodes sees a critical site")
	}
}

// A validator that stood for election while it was cut off has the highest term, and an old ledger.
func TestNewestAnswerIsNotAStrandedCandidate(t *testing.T) {
	answers := fiveAnswers("")
	stranded := *answers[0].status
	stranded.Term, stranded.Leader = stranded.Term+1, ""
	answers[0].status = &stranded
	if newestAnswer(answers) == &stranded {
		t.Error("the network is shown as a validator without a leader sees it")
	}
}
