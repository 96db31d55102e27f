package cli_test

import (
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/internal/testdata/virtualtime"
)

// TestOldAnswersSaySo: of a node that does not serve, a command says so once, however
// many pages it reads, and prints and ends as ever.
func TestOldAnswersSaySo(t *testing.T) {
	longtest.Slow(t)
	virtualtime.Test(t, func(t *testing.T) {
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
	})
}

// TestCommandsConfirmOnce: a command's reads are linearizable by default, and share one confirmation.
func TestCommandsConfirmOnce(t *testing.T) {
	s := clitest.NewSolo(t)
	for command, want := range map[string]int64{
		"query parties --all --limit 1":                  1,
		"query parties --all --limit 1 --allow-stale":    0,
		"deposit --to entity-1 --yuan 1 --yes --dry-run": 1,
		"deposit --to entity-1 --yuan 1 --yes":           1,
		"status":                                         0,
	} {
		args := strings.Fields(command)
		if args[0] == "deposit" {
			args = append(args, "--pending", t.TempDir())
		}
		s.Confirmations.Store(0)
		began := time.Now()
		r := clitest.Run(s.As("bank", args...)...)
		renewals := int64(time.Since(began) / time.Second)
		if got := s.Confirmations.Load(); r.Code != 0 || got < want || got > want*(1+renewals) {
			t.Errorf("%s: %d confirmations, want %d: %+v", command, got, want, r)
		}
	}
}
