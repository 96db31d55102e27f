package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/cli/position"
	"carbonledger/tx"
)

// cosigners are the flags with which both persons of a party agree.
func cosigners(s *clitest.Solo, party string) []string {
	return []string{"--cosign", localnet.PartyKeyPath(s.Dir, party), "--cosign", localnet.PartyKeyPath(s.Dir, party+"-2")}
}

// twoPages writes a position whose second page has the money of one party.
func twoPages(t *testing.T, tonnes tx.Tonnes, party string) string {
	p := position.Position{Signed: tx.BringForward{AsOf: 20231231, Money: 500}}
	for range 1000 {
		p.Rows.Holdings = append(p.Rows.Holdings, tx.OpeningHolding{Party: "entity-1", Instrument: "CEA22", Tonnes: tonnes})
		p.Instrument("CEA22").Tonnes += tonnes
	}
	p.Rows.Money = []tx.OpeningMoney{{Party: party, Amount: 500}}
	dir := t.TempDir()
	if err := p.Write(dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestOpeningResumesOrIsAbandoned(t *testing.T) {
	s := clitest.NewSolo(t)
	ministry := cosigners(s, "ministry")
	page := func(dir string) clitest.Ran {
		return clitest.Run(s.As("registry", "opening", "page", dir, "--yes", "--pending", t.TempDir())...)
	}
	strand := func(dir string) {
		t.Helper()
		s.Does("registry", append([]string{"opening", "bring-forward", dir}, ministry...)...)
		if r := page(dir); r.Code != exit.Rejected || !strings.Contains(r.Err, "page 2 of 2") {
			t.Fatalf("%+v", r)
		}
	}
	mistaken := twoPages(t, 7, "mistyped")
	if r := clitest.Run(s.As("registry", "opening", "check", mistaken, "--accounts")...); !strings.Contains(r.Out, "mistyped has none") {
		t.Errorf("%+v", r)
	}
	strand(mistaken)
	clitest.MustFail(t, exit.Rejected, "MISSING_COSIGNATURE", s.As("registry", "opening", "abandon", "--document", "D", "--yes", "--pending", t.TempDir())...)
	s.Does("registry", append([]string{"opening", "abandon", "--document", "D"}, ministry...)...)

	corrected := twoPages(t, 1, "late")
	strand(corrected)
	s.Does("registry", "account", "open", "late", "--role", "entity", "--name", "Late", "--region", "region",
		"--uscc", tx.PracticeUSCC(9), "--proven", proven(t, s, "late"))
	for _, want := range []string{"Starting at page 2 of 2", "All 2 pages are booked"} {
		if r := page(corrected); r.Code != exit.Done || !strings.Contains(r.Err, want) {
			t.Errorf("%+v, want %q", r, want)
		}
	}
	if out := clitest.MustRun(t, s.As("registry", "query", "holdings", "entity-1", "--json")...); !strings.Contains(out, `"tonnes":1000,`) {
		t.Errorf("holdings: %s", out)
	}
	s.Does("auditor", "take-state-root")
	v, err := s.Ledger.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	if err := v.CheckState(nil); err != nil {
		t.Errorf("history and statements after the abandonment: %v", err)
	}
}

func TestOpeningTakesCreditCodes(t *testing.T) {
	o := clitest.NewOffline(t)
	byID, byCode := twoPages(t, 1, "entity-2"), twoPages(t, 1, "entity-2")
	money := fmt.Sprintf("统一社会信用代码,金额\n%s,5\n", strings.ToLower(tx.PracticeUSCC(2)))
	if err := os.WriteFile(filepath.Join(byCode, "money.csv"), []byte(money), 0o600); err != nil {
		t.Fatal(err)
	}
	want := o.Body("registry", "opening", "bring-forward", byID).Operations[0]
	if got := o.Body("registry", "opening", "bring-forward", byCode).Operations[0]; !got.Equal(&want) {
		t.Errorf("signed %v, want %v", got, want)
	}
}
