package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
)

// TestMembershipPlan: the command asks a node, compares, and its exit code says whether a
// site becomes critical.
func TestMembershipPlan(t *testing.T) {
	s := clitest.NewSolo(t)
	data := filepath.Join(s.Dir, "nodes", "wuhan-1")
	ask := func(more ...string) []string {
		return append([]string{"membership", "plan", "--api", s.Address, "--data", data, "--genesis", s.Genesis}, more...)
	}
	// One voter decides alone, with or without the non-voters.
	out := clitest.MustRun(t, ask("--remove", "shanghai-1", "--remove", "shanghai-2")...)
	for _, want := range []string{"BEFORE", "AFTER", "voters up ", "next: add a validator at another site"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is not in\n%s", want, out)
		}
	}
	clitest.MustFail(t, exit.BadUsage, `--vote: there is no validator "wuhan-7"`, ask("--vote", "wuhan-7")...)
	clitest.MustFail(t, exit.Failed, "ask as a validator with --data", "membership", "plan", "--api", s.Address)
}
