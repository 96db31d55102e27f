package web_test

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/tx"
)

// TestFineOfATraderIsShown follows a decision against a trader that is not a company, and so has no page.
func TestFineOfATraderIsShown(t *testing.T) {
	t.Parallel()
	s := clitest.NewSolo(t, "--parameter", "one.person=on")
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	proof, err := tx.ProveKey(s.Domain, "fund", key)
	if err != nil {
		t.Fatal(err)
	}
	keptMarket{s}.send("ccer-registry", "open",
		&tx.OpenAccount{Id: "fund", Role: tx.CCERParticipant, Name: "Evergreen", Keys: []tx.ProvenKey{proof}})
	const fine = " --year 2023 --offence false-data --fine 500.00 --due 2024-03-01 --document "
	play(s, "ministry emission enforcement record fund"+fine+"M-1",
		"ministry emission enforcement record entity-1"+fine+"M-2")

	url := site(t, s) + "/en/penalties"
	pageShows(t, url, "Evergreen", "M-1")
	if _, page := get(t, url); strings.Contains(page, "companies/fund") || !strings.Contains(page, "companies/entity-1") {
		t.Errorf("want a link only for the company:\n%s", page)
	}
	pagetest.RequireShown(t, clitest.MustRun(t, s.As("entity-2", "emission", "enforcement", "list", "fund")...), "M-1")

	tables := t.TempDir()
	clitest.MustRun(t, "audit", s.Publish(), "--genesis", s.Genesis, "--export", tables)
	table, err := os.ReadFile(filepath.Join(tables, "enforcement.csv"))
	if err != nil || !strings.Contains(string(table), "fund,Evergreen,2023,ministry,M-1") {
		t.Errorf("the export has %q, %v", table, err)
	}
}
