package cli_test

import (
	"crypto/rand"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/localnet"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

func TestLimitsAndPoliciesReachOrderFiles(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewSolo(t), t.TempDir()
	as := func(party, line string) []string {
		return s.As(party, strings.Fields(strings.ReplaceAll(line, "DIR", dir))...)
	}
	run := func(party, line string) { t.Helper(); clitest.MustRun(t, as(party, line+" --yes")...) }
	manager, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	managerFile := filepath.Join(dir, "manager.key")
	if err := keyfile.Write(managerFile, manager, "", keyfile.Options{Unprotected: true}); err != nil {
		t.Fatal(err)
	}
	proven, err := tx.ProveKey(s.Domain, "entity-1", manager)
	if err != nil {
		t.Fatal(err)
	}
	run("entity-1", "key add "+clitest.ProvenWord(&proven))
	limit := "key limit " + localnet.PartyKeyPath(s.Dir, "entity-1")
	for flags, want := range map[string]string{"": "either limits", " --none --yuan 5": "either limits", " --tonnes 0": "above 0"} {
		clitest.MustFail(t, exit.BadUsage, want, as("entity-1", limit+flags)...)
	}
	run("entity-1", limit+" --tonnes 1,234")
	refused := clitest.Run(as("entity-1", limit+" --none --yes")...)
	pagetest.RequireShown(t, refused.Out+refused.Err, "key limit", "right to approve")

	run("bank", "deposit --to entity-1 --yuan 1,000,000")
	run("timekeeper", "clock set 2024-01-02T10:00:00+08:00")
	run("exchange", "day open 2024-01-02")
	const sign = "order sign --side buy --instrument CEA22 --tonnes 2,000 --limit 79.50 --day 2024-01-02 "
	run("entity-1", sign+"--reference A --out DIR/a")
	refused = clitest.Run(as("exchange", "order register DIR/a --yes")...)
	pagetest.RequireShown(t, refused.Out+refused.Err, "MISSING_SECOND_PERSON", "order cosign")
	const cosign = "order cosign DIR/a --out DIR/b --yes"
	clitest.MustFail(t, exit.BadUsage, "already signed", as("entity-1", cosign)...)
	clitest.MustFail(t, exit.BadUsage, "not an order of entity-2", as("entity-2", cosign)...)
	clitest.MustRun(t, append(as("entity-1", cosign), "--key", managerFile)...)
	run("exchange", "order register DIR/b")

	policy := clitest.Run(as("entity-1", "policy set PlaceOrder --persons 2 --cosign DIR/manager.key --yes")...)
	pagetest.RequireShown(t, policy.Err, "OfferBlock", "RegisterOrder", "TradeCCER")
	pagetest.RequireShown(t, clitest.MustRun(t, as("entity-1", "query party entity-1")...), "OfferBlock", "1,234")
	run("entity-1", sign+"--reference C --out DIR/c --cosign DIR/manager.key")
	run("exchange", "order register DIR/c")
}
