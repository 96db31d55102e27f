package node_test

import (
	"bytes"
	"context"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli"
	"carbonledger/genesis"
	"carbonledger/node"
	"carbonledger/tx"
)

func run(args ...string) (code int, printed string) {
	var out bytes.Buffer
	return cli.Run(args, &bytes.Buffer{}, &out, &out), out.String()
}

// startSlow starts a validator whose clock is an hour behind, and sets that clock once ledger time has reached it.
func startSlow(t *testing.T, profile string) (n *node.Node, data string) {
	w := &network{t: t, dir: filepath.Join(t.TempDir(), "net")}
	start := time.Now().Add(-2 * time.Hour).Format(time.RFC3339)
	if code, printed := run("init", "--all", "1", "--dir", w.dir, "--start", start); code != 0 {
		t.Fatal(printed)
	}
	var behind atomic.Int64
	behind.Store(int64(time.Hour))
	config := w.config("wuhan-1")
	config.Profile = profile
	config.SetNow(func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) })
	n, err := node.Start(config)
	must(t, err)
	t.Cleanup(func() { must(t, n.Stop(context.Background())) })
	await(t, "ledger time catches up", func() bool { return n.ClockStatus().LedgerLag < 5*time.Minute })
	behind.Store(0)
	return n, config.Data
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func TestClockConfirm(t *testing.T) {
	t.Parallel()
	n, data := startSlow(t, "wan")
	await(t, "the jump is held", func() bool { return n.ClockStatus().Jump > 59*time.Minute })
	confirm := func(at time.Time, timeout string, wantCode int, want string) {
		t.Helper()
		code, printed := run("clock", "confirm", at.Format(time.RFC3339), "--data", data, "--timeout", timeout)
		if code != wantCode || !strings.Contains(printed, want) {
			t.Fatalf("exit code %d: %s", code, printed)
		}
	}
	confirm(time.Now().Add(8*time.Hour), "1m", 1, "check the time and its zone")
	if n.ClockStatus().Jump == 0 {
		t.Fatal("the validator followed a confirmation of another time")
	}
	confirm(time.Now(), "1m", 0, "wuhan-1")
	await(t, "ledger time follows", func() bool {
		s := n.ClockStatus()
		return s.Jump == 0 && s.Offset.Abs() < time.Minute && s.LedgerLag < 30*time.Minute
	})
	confirm(time.Now(), "200ms", 1, "is not waiting at a jump")
}

// Clients whose clocks are right can read from a validator whose clock has jumped.
func TestReadsFollowNetworkTime(t *testing.T) {
	t.Parallel()
	n, data := startSlow(t, "wan")
	read := func(until time.Time) int {
		w := &network{t: t, dir: filepath.Dir(filepath.Dir(data))}
		document, err := genesis.Read(filepath.Join(w.dir, "genesis.toml"))
		must(t, err)
		token, err := tx.NewToken(document.Hash(), "auditor", *w.key("auditor"), tx.Instant(until.UnixMilli()))
		must(t, err)
		request, err := http.NewRequest(http.MethodGet, "http://"+n.HTTPAddress()+"/v1/money", nil)
		must(t, err)
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := http.DefaultClient.Do(request)
		must(t, err)
		must(t, response.Body.Close())
		return response.StatusCode
	}
	await(t, "a token that is valid by network time is accepted", func() bool {
		return read(time.Now().Add(-30*time.Minute)) == http.StatusOK
	})
	if code := read(time.Now().Add(-90 * time.Minute)); code != http.StatusUnauthorized {
		t.Errorf("an expired token gets the status %d", code)
	}
}

func TestQueryOutages(t *testing.T) {
	t.Parallel()
	n, data := startSlow(t, "loopback")
	await(t, "the hour that the ledger skipped is listed", func() bool {
		code, printed := run("query", "outages", "--json", "--api", n.APIAddress(),
			"--genesis", filepath.Join(data, "..", "..", "genesis.toml"))
		return code == 0 && strings.Contains(printed, `"until"`)
	})
}

func TestNetworkOnOneMachineFollowsItsClock(t *testing.T) {
	t.Parallel()
	n, _ := startSlow(t, "loopback")
	await(t, "network time follows", func() bool { return n.ClockStatus().Offset.Abs() < time.Minute })
}
