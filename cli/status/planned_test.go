package status

import (
	"fmt"
	"path/filepath"
	"testing"

	"carbonledger/node/datadir"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/quorum"
)

// TestPlanned: what becomes critical, in the layout of the guides.
func TestPlanned(t *testing.T) {
	s := fiveAnswers("")[0].status
	s.Problem = ""
	for i := range s.Peers {
		s.Peers[i].Reachable, s.Peers[i].Lag = true, 0
	}
	added, err := datadir.Create(filepath.Join(t.TempDir(), "n"), datadir.Options{Name: "beijing-9", Site: "Beijing", P2PAddress: "/ip4/127.0.0.1/tcp/7003", Keys: keyfile.Options{Unprotected: true}})
	if err != nil {
		t.Fatal(err)
	}
	line := datadir.FormatLine(added)
	for _, test := range []struct {
		plan planned
		want string
		next string
	}{
		{planned{}, "[]", "nothing"},
		{planned{remove: []string{"beijing-4"}}, "[Shanghai Wuhan]", "add a validator at another site"},
		{planned{remove: []string{"wuhan-0"}}, "[Shanghai]", "add a validator in Beijing"},
		{planned{add: []string{line}}, "[]", "nothing"},
		{planned{add: []string{line}, vote: []string{"beijing-9"}}, "[]", "nothing"},
		{planned{add: []string{line}, remove: []string{"beijing-4"}}, "[Shanghai Wuhan]", "give beijing-9 a vote"},
		{planned{add: []string{line}, remove: []string{"beijing-4"}, vote: []string{"beijing-9"}}, "[]", "nothing"},
	} {
		before := Members(s)
		after, err := test.plan.apply(before)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(quorum.NewlyCritical(before, after, 1)); got != test.want {
			t.Errorf("%+v: %s becomes critical, want %s", test.plan, got, test.want)
		}
		if got := stepText(quorum.Next(after, 1)); got != test.next {
			t.Errorf("%+v: next %q, want %q", test.plan, got, test.next)
		}
	}
}

// TestNextStep: what is wrong beside votes is not called nothing, also by a node of an earlier release.
func TestNextStep(t *testing.T) {
	answers := withoutLag(fiveAnswers(""))[:1]
	s := answers[0].status
	for _, step := range []struct {
		change func()
		want   string
	}{
		{func() {}, `compare the replicas with "carbonledger diverge"`},
		{func() { s.Log.ComparedDiffering = nil }, "start beijing-4"},
		{func() { s.Peers[4].Reachable = true }, "check the links between the sites"},
		{func() { s.Problem = "" }, "replace the disk of wuhan-0"},
		{func() { s.Log.Repaired = 0 }, "wait until every voter has caught up"},
		{func() { s.CriticalSites = nil }, "nothing"},
		{func() { s.MembershipPending = []string{"beijing-4 has no vote yet"} }, "wait until the change of validators is done"},
		{func() { s.MembershipPending, s.Log.Problem = nil, "it lacks the log's key" }, "fix the problem of wuhan-0"},
	} {
		step.change()
		if got := nextStep(s, assess(answers)); got != step.want || (got == "nothing") && verdict(answers, true) != nil {
			t.Errorf("next is %q, want %q; the check says %v", got, step.want, verdict(answers, true))
		}
	}
}
