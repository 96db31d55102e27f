//go:build unix

package binary

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// Under protocol version 2 the rejection gives no reason, so the client says which day waits for whom.
func TestHintAtClosedMarket(t *testing.T) {
	t.Parallel()
	n := process.Found(t, founded(one(), "--clock", "script", "--start", "2024-01-02T09:00:00+08:00",
		"--instrument", "CEA23:2023:70.00", "--parameter", "engine.day=ledger", "--parameter", "engine.listed=ledger"))
	document, err := os.ReadFile(n.Path("genesis.toml"))
	if err != nil {
		t.Fatal(err)
	}
	document = regexp.MustCompile(`protocol_version = \d+`).ReplaceAll(document, []byte("protocol_version = 2"))
	if err := os.WriteFile(n.Path("genesis.toml"), document, 0o644); err != nil {
		t.Fatal(err)
	}
	n.ReadGenesis()
	n.Start(n.Validators...)
	does := func(party, command string) { n.Does(party, strings.Fields(command)...) }
	order := func(flags ...string) process.Result {
		return n.As("entity-1", append(strings.Fields("order place CEA23 buy 1 --price 70.00 --yes"), flags...)...)
	}
	wantNoHint := func() {
		t.Helper()
		if r := order().Want(3, "DAY_NOT_OPEN"); strings.Contains(r.Stderr, "hint") {
			t.Errorf("no day waits, but: %s", r.Stderr)
		}
	}
	wantNoHint()

	does("bank", "deposit --to entity-1 --yuan 1,000")
	does("timekeeper", "clock set 2024-01-02T10:00:00+08:00")
	does("timekeeper", "clock set 2024-01-03T10:00:00+08:00")
	const hint = "hint: the market cannot open while 2024-01-02 waits for "
	const both = hint + "the totals of the exchange and the settlement bank"
	order().Want(3, both)
	order("--dry-run").Want(3, both)
	file := filepath.Join(t.TempDir(), "order.tx")
	order("--out", file).Must()
	process.Run(t, "submit", file, "--api", n.Validators[0].API, "--genesis", n.Path("genesis.toml")).Want(3, both)

	does("exchange", "day state 2024-01-02 --trades 0 --tonnes 0 --yuan 0 --tradable CEA23=0")
	does("bank", "day state 2024-01-02 --money 1,000")
	does("timekeeper", "clock set 2024-06-03T20:00:00+08:00")
	order().Want(3, hint+"reconciliation by the registry")
	does("registry", "day reconcile 2024-01-02")
	wantNoHint()
}
