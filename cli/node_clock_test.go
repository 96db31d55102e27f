package cli_test

import (
	"context"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/node"
)

// unexportedField returns a field of a struct for reading and writing. Package node keeps its clock out of its API,
// and its own tests cannot run commands without linking the whole program.
func unexportedField(pointer any, name string) reflect.Value {
	field := reflect.ValueOf(pointer).Elem().FieldByName(name)
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

func clockStatus(n *node.Node) consensus.ClockStatus {
	return unexportedField(n, "consensus").Interface().(*consensus.Node).Status().Clock
}

// startSlow starts a validator whose clock is an hour behind, and sets that clock once ledger time has reached it.
func startSlow(t *testing.T, profile string) (n *node.Node, data string) {
	dir := filepath.Join(t.TempDir(), "net")
	clitest.MustRun(t, "init", "--all", "1", "--dir", dir, "--start", time.Now().Add(-2*time.Hour).Format(time.RFC3339))
	config := node.Config{
		Data: filepath.Join(dir, "nodes", "wuhan-1"), Genesis: filepath.Join(dir, "genesis.toml"), Profile: profile,
		APIListen: "127.0.0.1:0", MetricsListen: "127.0.0.1:0", HTTPListen: "127.0.0.1:0", CheckConservation: true,
	}
	var behind atomic.Int64
	behind.Store(int64(time.Hour))
	now := func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) }
	unexportedField(&config, "now").Set(reflect.ValueOf(now))
	n, err := node.Start(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	awaitClock(t, "ledger time catches up", func() bool { return clockStatus(n).LedgerLag < 5*time.Minute })
	behind.Store(0)
	return n, config.Data
}

func awaitClock(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func TestClockConfirm(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, data := startSlow(t, "wan")
	awaitClock(t, "the jump is held", func() bool { return clockStatus(n).Jump > 59*time.Minute })
	confirm := func(at time.Time, timeout string, wantCode int, want string) {
		t.Helper()
		r := clitest.Run("clock", "confirm", at.Format(time.RFC3339), "--data", data, "--timeout", timeout)
		if r.Code != wantCode || !strings.Contains(r.Out+r.Err, want) {
			t.Fatalf("%+v", r)
		}
	}
	confirm(time.Now().Add(8*time.Hour), "1m", 1, "check the time and its zone")
	if clockStatus(n).Jump == 0 {
		t.Fatal("the validator followed a confirmation of another time")
	}
	confirm(time.Now(), "1m", 0, "wuhan-1")
	awaitClock(t, "ledger time follows", func() bool {
		s := clockStatus(n)
		return s.Jump == 0 && s.Offset.Abs() < time.Minute && s.LedgerLag < 30*time.Minute
	})
	confirm(time.Now(), "200ms", 1, "is not waiting at a jump")
}

func TestQueryOutages(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, data := startSlow(t, "loopback")
	awaitClock(t, "the hour that the ledger skipped is listed", func() bool {
		r := clitest.Run("query", "outages", "--json", "--api", n.APIAddress(),
			"--genesis", filepath.Join(data, "..", "..", "genesis.toml"))
		return r.Code == 0 && strings.Contains(r.Out, `"until"`)
	})
}
