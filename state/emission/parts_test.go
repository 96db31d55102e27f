package emission_test

import (
	"fmt"
	"slices"
	"testing"

	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

func TestBundledEditionsFitTheLimit(t *testing.T) {
	longtest.Sequential(t)
	l := newLedger(t, 2026_01_05)
	for year := tx.Year(2023); year <= 2026; year++ {
		l.publish(bundled(t, year).Content)
	}
}

// TestPartsGiveTheWholeResult compares the ledger with a computation of all months from all their values.
func TestPartsGiveTheWholeResult(t *testing.T) {
	longtest.Sequential(t)
	l, works := newLedger(t, 2024_12_02, tx.Steel), plants[1]
	l.fileYear(2025, []emissionsample.Plant{works})
	o := &tx.SubmitVerification{Entity: "firm", Year: 2025, File: emissionsample.File("v"), Corrections: []tx.ValueCorrection{
		{Facility: works.ID, Month: 2, Field: "fuels.coke.bought", Value: "99000", Reason: "r"},
	}}
	var e *edition.Edition
	inParts := func() {
		for _, through := range []uint32{2, 5, 3, 12} {
			l.accept("body", &tx.VerifyFacility{Entity: "firm", Year: 2025, Facility: works.ID, Through: through, Corrections: o.Corrections})
		}
	}
	compare := func(when string) {
		t.Helper()
		in := &edition.Annual{Facility: &l.year(2025).Facilities[0], Stated: works.Stated().Values}
		for _, month := range read(l, func(v *state.View) ([]tx.Evidence, error) {
			all, _, _, err := v.Evidence(2025, "firm", works.ID, 0, "", 12)
			return all, err
		}) {
			in.Months[month.Month-1] = &month
		}
		want, no := e.Verify(in, o.Corrections, 0)
		l.accept("body", o)
		if got := l.year(2025).Verifications[0].Results[0]; no != nil || !got.Equal(&want) {
			t.Errorf("%s: %v, want %v (%v)", when, got, want, no)
		}
	}
	l.accept("province", &tx.RaiseFinding{Entity: "firm", Year: 2025, Text: "t"})
	for _, step := range []tx.EditionStep{
		{Is: "0"}, {Is: "round(last_month.amount / 2, 2)"}, {When: "has(last_month)", Is: "700"},
	} {
		content, err := editionfile.Build(editionfile.Bundled(), 2025)
		must(t, err)
		fuel := &content.Forms[slices.IndexFunc(content.Forms, func(f tx.EditionForm) bool { return f.Id == "steel.fuel" })]
		step.Name = "stock_start"
		fuel.Steps = slices.Insert(fuel.Steps, 0, step)
		e, err = edition.Compile(content)
		must(t, err)
		l.publish(content)
		compare("after a new edition")
		inParts()
		compare("in parts")
		works.Excess++
		for month := uint32(1); month <= 12; month++ {
			amended := works.Month(2025, month)
			amended.Finding = 1
			l.accept("firm", amended)
		}
		compare("after amendments")
		inParts()
		compare("in parts, with a month reused")
	}
}

// A kiln must keep January's method all year, so correcting it concerns the later months.
func TestCorrectedMethodReachesLaterMonths(t *testing.T) {
	l := newLedger(t, 2024_12_02, tx.Cement)
	l.fileYear(2025, plants[2:3])
	o := &tx.VerifyFacility{Entity: "firm", Year: 2025, Facility: "kiln", Through: 1, Corrections: []tx.ValueCorrection{
		{Facility: "kiln", Month: 1, Field: "fuels.bituminous.ncv_method", Value: "measured"},
		{Facility: "kiln", Month: 1, Field: "fuels.bituminous.ncv", Value: "23"},
	}}
	l.accept("body", o)
	if o.Through = 2; l.send("body", o).Reason != tx.RuleBroken {
		t.Error("February was reused")
	}
}

func TestReportWithoutDeclarationIsCheap(t *testing.T) {
	l := newLedger(t, 2024_12_02, tx.Power, tx.Steel, tx.Cement, tx.Aluminium)
	l.fileYear(2025, plants)
	report := l.year(2025).Report.Filing
	full := l.send("firm", &report)
	report.Declared = false
	if r := l.send("firm", &report); r.Reason != tx.RuleBroken || r.Work > full.Work/3 {
		t.Errorf("%s after %d units; the whole report takes %d", r.Reason, r.Work, full.Work)
	}
}

// TestDrawnTableCanBeIssued uses an edition whose rows are as expensive as those of large firms.
func TestDrawnTableCanBeIssued(t *testing.T) {
	longtest.Sequential(t)
	l := newLedger(t, 2025_06_03)
	content, err := editionfile.Build(editionfile.Bundled(), 2025)
	must(t, err)
	form := &content.Forms[slices.IndexFunc(content.Forms, func(f tx.EditionForm) bool { return f.Id == "allocation.pre" })]
	for i := range 80 {
		form.Steps = append(form.Steps, tx.EditionStep{Name: fmt.Sprint("s", i), Is: "1/3 + 1/7"})
	}
	l.publish(content)
	o := &tx.DrawTable{Year: 2025, Stage: tx.PreAllocation, Document: "d"}
	for i := range 100 {
		id := fmt.Sprint("f", i)
		key, err := tx.NewPrivateKey(tx.Ed25519, emissionsample.File(id).Sha256)
		must(t, err)
		proven, err := tx.ProveKey(l.Founding.Hash, id, key)
		must(t, err)
		l.accept("registry", &tx.OpenAccount{
			Id: id, Name: id, Role: tx.KeyEmittingEntity, Region: "province", USCC: tx.PracticeUSCC(2 + i), Keys: []tx.ProvenKey{proven},
		})
		l.accept("body", &tx.RecordVerification{Entity: id, Year: 2024, Tonnes: 1000, ReportSha256: someHash})
		l.accept("province", &tx.SetEnrolment{Entity: id, Year: 2025, Document: "d"})
		o.Entries = append(o.Entries, tx.TableEntry{Entity: id})
	}
	r := l.send("province", o)
	if r.Reason != tx.TooMany {
		t.Fatalf("the whole table: %s after %d units", r.Reason, r.Work)
	}
	o.Entries = o.Entries[:r.Have]
	l.accept("province", o)
	l.accept("registry+province", &tx.IssueTable{Year: 2025, Table: 1, TableSha256: read(l, func(v *state.View) ([]byte, error) {
		all, _, _, err := v.AllocationTables(2025, 1, "", 1)
		return all[0].Sha256, err
	})})
}

// TestRepeatedVerificationsAreCutOff: a few bytes correct January of five large enterprises, several times over.
func TestRepeatedVerificationsAreCutOff(t *testing.T) {
	l := newLedger(t, 2024_12_02, tx.Steel)
	o := &tx.SubmitVerification{Entity: "firm", Year: 2025, File: emissionsample.File("v")}
	var works []emissionsample.Plant
	for i := range 5 {
		works = append(works, emissionsample.Works(i))
		o.Corrections = append(o.Corrections, tx.ValueCorrection{Facility: works[i].ID, Month: 1, Field: "crude_steel", Value: "1", Reason: "r"})
	}
	l.fileYear(2025, works)
	l.accept("province", &tx.RaiseFinding{Entity: "firm", Year: 2025, Text: "t"})
	for _, p := range works {
		january := p.LargestMonth(2025, 1)
		january.Finding = 1
		l.accept("firm", january)
	}
	if r := l.send("body", o, o, o); r.Reason != tx.WorkLimit || r.Work > state.MaxTransactionWork*21/20 {
		t.Errorf("%s after %d units", r.Reason, r.Work)
	}
}
