//go:build !race

package raftcommit_test

import (
	"flag"
	"strings"
	"testing"
)

var largeModels = flag.Bool("large-models", false, "also search the settings that take several seconds each")

// TestEarlyCommitIsSafe searches every state of the model in model_test.go. The numbers of states are pinned, so that
// an edit cannot shrink the search unnoticed. The search has one goroutine, so race builds leave it out.
func TestEarlyCommitIsSafe(t *testing.T) {
	for _, c := range []struct {
		setting
		states int
		large  bool
	}{
		{setting: setting{voters: 3, change: noChange, terms: 3, entries: 4}, states: 32_703},
		{setting: setting{voters: 3, change: noChange, terms: 4, entries: 3}, states: 35_105},
		{setting: setting{voters: 3, change: addVoter, terms: 2, entries: 3}, states: 18_494},
		{setting: setting{voters: 3, change: removeVoter, terms: 3, entries: 3}, states: 34_710},
		{setting: setting{voters: 4, change: removeVoter, terms: 2, entries: 3}, states: 22_977},
		{setting: setting{voters: 5, change: noChange, terms: 2, entries: 3}, states: 46_708},
		{setting: setting{voters: 3, change: addVoter, terms: 3, entries: 3}, states: 216_862, large: true},
		{setting: setting{voters: 3, change: noChange, terms: 4, entries: 4}, states: 268_615, large: true},
		{setting: setting{voters: 4, change: removeVoter, terms: 3, entries: 3}, states: 224_037, large: true},
		{setting: setting{voters: 3, change: removeVoter, terms: 4, entries: 4}, states: 2_023_107, large: true},
	} {
		t.Run(c.String(), func(t *testing.T) {
			if c.large && !*largeModels {
				t.Skip("needs -large-models")
			}
			m := explore(c.setting)
			if m.violation != "" {
				t.Fatalf("%s:%s", m.violation, m.trace)
			}
			t.Logf("%d states; a follower executed ahead of its leader in %d steps", len(m.seen), m.early)
			if len(m.seen) != c.states {
				t.Errorf("searched %d states, want %d", len(m.seen), c.states)
			}
			if m.early == 0 {
				t.Error("no follower executed ahead of its leader, so this setting does not exercise the rule")
			}
		})
	}
}

// TestModelFindsPlantedFaults shows that each condition of the rule is needed, and that the search can fail.
func TestModelFindsPlantedFaults(t *testing.T) {
	const lost, diverged = "which was executed in term", "executes what its leader does not have"
	for _, c := range []struct {
		name string
		setting
		want string
	}{
		{"old term", setting{voters: 3, change: noChange, terms: 4, entries: 3, fault: countsOldTerms}, lost},
		{"late notice", setting{voters: 3, change: noChange, terms: 3, entries: 3, fault: acceptsLate}, lost},
		{"index only", setting{voters: 3, change: noChange, terms: 2, entries: 2, fault: comparesIndex}, diverged},
		{"non-voter", setting{voters: 3, change: addVoter, terms: 2, entries: 3, fault: countsNonVoter}, lost},
		{"unsynced", setting{voters: 3, change: noChange, terms: 2, entries: 2, fault: sendsUnsynced}, lost},
		{"sent", setting{voters: 5, change: noChange, terms: 2, entries: 2, fault: countsSent}, lost},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantViolation(t, c.setting, c.want)
			c.fault = noFault
			if m := explore(c.setting); m.violation != "" {
				t.Errorf("without the fault: %s:%s", m.violation, m.trace)
			}
		})
	}
}

// TestEntryOnAMajorityIsNotFinal shows why the message filter must not refuse a leader because "a majority has the
// entry" that it replaces. Copies that were made in a later term than the entry's own do not commit it, so an honest
// leader may still replace it (Raft paper, Figure 8). Run it with -v to see the steps.
func TestEntryOnAMajorityIsNotFinal(t *testing.T) {
	wantViolation(t, setting{voters: 3, change: noChange, terms: 4, entries: 3, fault: majorityIsFinal}, "honest leader")
}

func wantViolation(t *testing.T, s setting, want string) {
	t.Helper()
	m := explore(s)
	t.Logf("after %d states: %s:%s", len(m.seen), m.violation, m.trace)
	if !strings.Contains(m.violation, want) {
		t.Errorf("violation %q, want one with %q", m.violation, want)
	}
}
