//go:build unix

package compat

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/release"
)

// TestActivationKeepsRestrictions restricts an account on the stored network of version 3, whose one value names no
// authority. Under version 4 it still holds in both markets, and only the registry lifts it.
func TestActivationKeepsRestrictions(t *testing.T) {
	longtest.Slow(t)
	reservePorts(t)
	n := unpack(t, filepath.Join("testdata", release.Version3))
	n.Start(n.Validators...)
	ask := asking(t, n)
	refused := func(reason, line string) {
		t.Helper()
		answer, stderr := n.answer(strings.Fields(line))
		if fmt.Sprint(answer["exit"]) == "0" || !strings.Contains(encode(answer)+stderr, reason) {
			t.Fatalf("%s: want %s, have %s\n%s", line, reason, encode(answer), stderr)
		}
	}
	ask("@@exchange account restrict entity-1 --restriction trading --document EX-1 --yes")
	ask("@@ministry protocol set 4 --from 2026-03-04 --yes")
	ask("@timekeeper clock set 2026-03-04T09:00:00+08:00 --yes")
	if have := n.AwaitSame().ProtocolVersion; have != 4 {
		t.Fatalf("the ledger follows version %d", have)
	}

	// The CCER trades of version 3 need no totals of their exchange, so the bank's alone open that book.
	day := ask("@auditor query settlement 2026-03-03")
	plain := func(key string) string { return strings.ReplaceAll(fmt.Sprint(day[key]), ",", "") }
	ask("@@bank day state 2026-03-03 --money " + plain("money_yuan") + " --yes")
	ask("@timekeeper clock set 2026-03-04T10:00:00+08:00 --yes")
	const ccer = "@entity-1 order place CCER.000001.2023 buy 10 --price 80.00 --yes"
	const allowances = "@entity-1 bidding apply D-9 --instrument CEA23 --tonnes 100,000 --mode uniform --yes"
	refused("ACCOUNT_RESTRICTED", ccer)
	refused("ACCOUNT_RESTRICTED", allowances)
	refused("NOTHING_CHANGED", "@@exchange account restrict entity-1 --restriction none --document EX-2 --yes")
	refused("NOTHING_CHANGED", "@@ccer-exchange account restrict entity-1 --restriction none --document C-2 --yes")
	ask("@@registry account restrict entity-1 --restriction none --document REG-2 --yes")
	ask(ccer)
	ask(allowances)
	awaitAudit(t, n)
}
