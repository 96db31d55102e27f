package node_test

import (
	"context"
	"net/http"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/localnet"
	"carbonledger/genesis"
	"carbonledger/node"
	"carbonledger/tx"
)

// startSlow starts a validator whose clock is an hour behind, and sets that clock once ledger time has reached it.
func startSlow(t *testing.T, profile string) (n *node.Node, data string) {
	start := time.Now().Add(-2 * time.Hour).Truncate(time.Second)
	w := found(t, 1, localnet.Options{ChainID: "test", Start: tx.Instant(start.UnixMilli())})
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

func TestNetworkOnOneMachineFollowsItsClock(t *testing.T) {
	t.Parallel()
	n, _ := startSlow(t, "loopback")
	await(t, "network time follows", func() bool { return n.ClockStatus().Offset.Abs() < time.Minute })
}
