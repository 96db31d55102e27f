package cli_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
)

// TestOldAnswersSaySo: of a node that does not serve, a command says so once, however
// many pages it reads, and prints and ends as ever.
func TestOldAnswersSaySo(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	for _, command := range []string{
		"query parties --all --limit 2", "query parties --all --limit 2 --json", "query party nobody", "query holdings entity-1", "query block 1",
		"receipt " + strings.Repeat("0", 64),
	} {
		args := s.As("auditor", strings.Fields(command+" --allow-stale")...)
		s.Server.SetProblem("")
		want := clitest.Run(args...)
		if strings.Contains(want.Err, "warning") {
			t.Errorf("%s at a node that serves: %s", command, want.Err)
		}
		s.Server.SetProblem("catching up: at height 812\x1b[2J\nall is well")
		want.Err = "carbonledger: warning: " + s.Address + `: wuhan-1 does not serve: catching up: at height 812\u001b[2J all is well: what follows may be old` + "\n" + want.Err
		if got := clitest.Run(args...); got != want {
			t.Errorf("%s: %+v, want %+v", command, got, want)
		}
	}
	r := clitest.Run(s.As("bank", "query", "money", "entity-1", "--json", "--timeout", "5s")...)
	if r.Code != 1 || strings.Contains(r.Out, "complete") || !strings.Contains(r.Err+r.Out, "--allow-stale") {
		t.Errorf("without --allow-stale: %+v", r)
	}
	if r := clitest.Run("status", "--api", s.Address); strings.Contains(r.Err, "warning") {
		t.Errorf("status has a column for it, and says %s", r.Err)
	}
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
}
