//go:build unix

package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
)

// These tests run commands against a validator of this process, whose clock they control.
func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

func TestClockConfirm(t *testing.T) {
	t.Parallel()
	process.Program() // build it before the clock runs
	n, data := startSlow(t, "wan")
	await(t, "the jump is held", func() bool { return n.ClockStatus().Jump > 59*time.Minute })
	confirm := func(at time.Time, timeout string) process.Result {
		return process.Run(t, "clock", "confirm", at.Format(time.RFC3339), "--data", data, "--timeout", timeout)
	}
	confirm(time.Now().Add(8*time.Hour), "1m").Want(1, "check the time and its zone")
	if n.ClockStatus().Jump == 0 {
		t.Fatal("the validator followed a confirmation of another time")
	}
	confirm(time.Now(), "1m").Want(0, "wuhan-1")
	await(t, "ledger time follows", func() bool {
		s := n.ClockStatus()
		return s.Jump == 0 && s.Offset.Abs() < time.Minute && s.LedgerLag < 30*time.Minute
	})
	confirm(time.Now(), "200ms").Want(1, "is not waiting at a jump")
}

func TestQueryOutages(t *testing.T) {
	t.Parallel()
	process.Program() // build it before the clock runs
	n, data := startSlow(t, "loopback")
	await(t, "the hour that the ledger skipped is listed", func() bool {
		r := process.Run(t, "query", "outages", "--json", "--api", n.APIAddress(),
			"--genesis", filepath.Join(data, "..", "..", "genesis.toml"))
		return r.Code == 0 && strings.Contains(r.Stdout, `"until"`)
	})
}
