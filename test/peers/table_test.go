package main

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
)

func TestRowsNameWorkloads(t *testing.T) {
	for _, work := range newTable(regexp.MustCompile(""), options{}).works {
		if workloads[work].measure == nil {
			t.Errorf("no workload is named %q", work)
		}
	}
}

// TestRatiosWithinRounds has figures whose ratio of medians differs from their median ratio, and a missing measurement.
func TestRatiosWithinRounds(t *testing.T) {
	table := newTable(regexp.MustCompile("one caller ÷"), options{baseline: "old"})
	ours, peer := oneCaller.on("carbonledger"), oneCaller.on("etcd")
	for _, r := range [][3]float64{{100, 50, 100}, {200, 50, 1000}, {300, 0, 500}} {
		table.rounds = append(table.rounds, round{{ours: {speed: r[0]}, peer: {speed: r[2]}}, {ours: {speed: r[1]}, peer: {speed: r[2]}}})
	}
	delete(table.rounds[2][baseline], ours)
	var out strings.Builder
	table.print(&out)
	want := "one caller ÷ etcd | 0.60 (0.20–1.00) | 0.28 (0.05–0.50), 2 of 3 rounds | 3.00 (2.00–4.00), 2 of 3 rounds |"
	if !strings.Contains(out.String(), want) {
		t.Errorf("got\n%swant\n%s", out.String(), want)
	}
}

func TestFailureKeepsOtherResults(t *testing.T) {
	workloads["test"] = workload{measure: func(_ context.Context, s settings) (figures, error) {
		if s.program == "old" {
			return nil, errors.New("broken")
		}
		return figures{speed: 1}, nil
	}}
	defer delete(workloads, "test")
	table := table{works: []string{"test"}, programs: []string{"new", "old"}}
	if err := table.measure(t.Context(), 2, settings{}); err == nil || len(table.runs("test")) != 2 {
		t.Errorf("got %d runs and error %v, want 2 runs and an error", len(table.runs("test")), err)
	}
}
