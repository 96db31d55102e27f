package emission_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/editionfile"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// TestYearBeforeItsFigures files and verifies 2027, and allocates it once a second edition has the figures.
func TestYearBeforeItsFigures(t *testing.T) {
	longtest.Sequential(t)
	l := newLedger(t, 2026_12_01, tx.Power, tx.Steel, tx.Cement, tx.Aluminium)
	l.accept("body", &tx.RecordVerification{Entity: "firm", Year: 2026, Tonnes: 1000, ReportSha256: someHash})
	l.fileYear(2027, plants)
	l.accept("province", &tx.ConfirmVerification{Entity: "firm", Year: 2027, Tonnes: l.verify(2027), Document: "V"})
	for _, stage := range []tx.Stage{tx.PreAllocation, tx.FinalAllocation} {
		r := l.send("province", &tx.DrawTable{Year: 2027, Stage: stage, Entries: []tx.TableEntry{{Entity: "firm"}}, Document: "T"})
		if r.Reason != tx.RuleBroken || !strings.Contains(r.Subject, "no allocation figures for 2027") {
			t.Errorf("%v: %v", stage, r.Rejection())
		}
	}
	if r := l.send("ministry", &tx.FixBalance{Year: 2027, Sector: tx.Cement, Point: "0.8", Document: "B"}); r.Reason != tx.NoEdition {
		t.Errorf("a computed balance point: %v", r.Rejection())
	}

	draft := t.TempDir()
	must(t, os.CopyFS(draft, editionfile.Bundled()))
	path := filepath.Join(draft, "factors.json")
	factors, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, []byte(strings.NewReplacer(`"to": 2026`, `"to": 2027`, ".I.2026", ".I.2027").Replace(string(factors))), 0o600))
	content, err := editionfile.Build(os.DirFS(draft), 2027)
	must(t, err)
	l.publish(content)
	for s := tx.Steel; s <= tx.Aluminium; s++ {
		l.accept("ministry", &tx.FixBalance{Year: 2027, Sector: s, Point: "1", Given: true, Document: "B"})
	}
	if row := l.allocate(2027, tx.FinalAllocation); row.Verification != 1 || row.Tonnes < row.Verified*9/10 {
		t.Errorf("final allocation %v", row)
	}
}
