package emission_test

import (
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var smelter = emissionsample.Plant{ID: "smelter", Sector: tx.Aluminium, Size: 500}

// monthReads counts the reads of evidence.
type monthReads struct {
	rule.Store
	count int
}

func (s *monthReads) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	if key[0] == rule.RangeOf[tx.Evidence]() {
		s.count++
	}
	return s.Store.Read(into, key, keep)
}

func TestFilingReadsOnlyMonthsThatCanExist(t *testing.T) {
	l := newLedger(t, 2026_03_02, tx.Aluminium)
	begin := func(year tx.Year) {
		e := bundled(t, year)
		l.publish(e.Content)
		l.accept("province", &tx.SetEnrolment{Entity: "firm", Year: year, Document: "L"})
		l.accept("firm", smelter.Facility(year), emissionsample.Plan(year, e.Parameters([]tx.Sector{tx.Aluminium})))
	}
	fileJanuary := func(when string, year tx.Year, want int) {
		t.Helper()
		o := &tx.Operation{Operation: &tx.Operation_FileEvidence{FileEvidence: smelter.Month(year, 1)}}
		got := read(l, func(v *state.View) (int, error) {
			x := v.Source().Tx
			store := &monthReads{Store: x.Store}
			x.Store, x.Version = store, state.ProtocolVersion
			x.Asker, _ = x.Account("firm")
			if n := rule.For(o).Run(x, o); n != nil {
				return 0, n
			}
			return store.count, nil
		})
		if got != want {
			t.Errorf("%s: read %d months, want %d", when, got, want)
		}
		l.accept("firm", o.GetFileEvidence())
	}
	begin(2025)
	fileJanuary("first filing", 2025, 0)
	fileJanuary("amendment", 2025, 1)
	l.accept("firm", &tx.RemoveFacility{Year: 2025, Facility: smelter.ID, Reason: "declared twice"}, smelter.Facility(2025))
	fileJanuary("after a removal", 2025, 1)
	begin(2026)
	fileJanuary("second year", 2026, 2) // last January and December
}

func TestVerificationChecksFactsUnderANewEdition(t *testing.T) {
	l := newLedger(t, 2024_12_02, tx.Aluminium)
	l.fileYear(2025, []emissionsample.Plant{smelter})
	content, err := editionfile.Build(editionfile.Bundled(), 2025)
	must(t, err)
	fields := content.Forms[slices.IndexFunc(content.Forms, func(f tx.EditionForm) bool { return f.Id == "aluminium.month" })].Fields
	fields[slices.IndexFunc(fields, func(f tx.EditionField) bool { return f.Id == "metal" })].Origin = tx.OriginStated
	l.publish(content)
	r := l.send("body", &tx.SubmitVerification{Entity: "firm", Year: 2025, File: emissionsample.File("v")})
	if r.Reason != tx.BadValue || !strings.Contains(r.Subject, "metal: only a measured value") {
		t.Errorf("got %v %q, want a refusal of the facts of metal", r.Reason, r.Subject)
	}
}

func TestFiledMonthIsSummarized(t *testing.T) {
	l := newLedger(t, 2025_03_03, tx.Aluminium)
	e := bundled(t, 2025)
	l.publish(e.Content)
	l.accept("province", &tx.SetEnrolment{Entity: "firm", Year: 2025, Document: "L"})
	l.accept("firm", smelter.Facility(2025), emissionsample.Plan(2025, e.Parameters([]tx.Sector{tx.Aluminium})), smelter.Month(2025, 1))
	l.accept("firm", &tx.SummarizeMonth{Year: 2025, Facility: smelter.ID, Month: 1})
}
