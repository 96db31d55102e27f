package emission_test

import (
	"slices"
	"testing"

	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

func (l *ledger) setDay(day tx.Day) { l.accept("timekeeper", &tx.SetClock{Time: day.Start()}) }

// extend lets a deadline pass, and then extends it to the day after the next, which it returns.
func (l *ledger) extend(due tx.Day) tx.Day {
	l.t.Helper()
	l.setDay(due.Next())
	to := due.Next().Next()
	l.accept("ministry", &tx.SetParameter{Name: "emission.deadline." + due.String(), From: due.Next(), Value: to.String()})
	return to
}

func (l *ledger) findings() []tx.Finding {
	return read(l, func(v *state.View) ([]tx.Finding, error) {
		all, _, _, err := v.Findings(2025, "firm", "", false, "", 100)
		return all, err
	})
}

// enrolled returns a ledger on which an aluminium plant has yet to file its plan for 2025.
func enrolled(t *testing.T) (*ledger, emissionsample.Plant, *tx.FilePlan) {
	l, e, plant := newLedger(t, 2024_12_02, tx.Aluminium), bundled(t, 2025), plants[3]
	set, pages, err := editionfile.Publish(e.Content, "E")
	must(t, err)
	l.accept("ministry", set)
	for _, page := range pages {
		l.accept("ministry", page)
	}
	l.accept("province", &tx.SetEnrolment{Entity: "firm", Year: 2025, Document: "L"},
		&tx.CommissionBody{Entity: "firm", Year: 2025, Body: "body", Document: "C"})
	l.accept("firm", plant.Facility(2025))
	return l, plant, emissionsample.Plan(2025, e.Parameters([]tx.Sector{plant.Sector}))
}

func TestPlanCanBeExtended(t *testing.T) {
	longtest.Sequential(t)
	l, _, plan := enrolled(t)
	l.setDay(l.extend(l.year(2025).Progress.Due))
	if l.accept("firm", plan); len(l.findings()) > 0 {
		t.Errorf("a plan on the new last day has findings: %v", l.findings())
	}
}

func TestLaterStepsCanBeExtended(t *testing.T) {
	l, plant, plan := enrolled(t)
	extendNext := func(step string) {
		t.Helper()
		to := l.extend(l.year(2025).Progress.Due)
		l.setDay(to)
		if p := l.year(2025).Progress; p.Next != step || p.Due != to || len(p.Overdue) > 0 {
			t.Fatalf("next is %s by %s, overdue %v; want %s by %s", p.Next, p.Due, p.Overdue, step, to)
		}
	}
	l.accept("firm", plan)
	for month := uint32(1); month <= 12; month++ {
		if month == 3 {
			extendNext("evidence")
		} else if over := edition.MonthEnd(2025, month).Next(); over > l.Head().Day {
			l.setDay(over)
		}
		l.accept("firm", plant.Month(2025, month))
	}
	extendNext("report")
	l.accept("firm", plant.Report(2025))
	if all := l.findings(); len(all) > 0 {
		t.Fatalf("filings on the new last days have findings: %v", all)
	}
	extendNext("verification")
	l.accept("province", &tx.ConfirmVerification{Entity: "firm", Year: 2025, Tonnes: l.verify(2025), Document: "V"})

	objection := &tx.FileObjection{Year: 2025, Text: "too much"}
	l.setDay(l.Head().Day + 1_00)
	late := l.send("firm", objection)
	if late.Reason != tx.TooLate {
		t.Fatalf("an objection after a month: %v", late.Rejection())
	}
	today := l.Head().Day
	l.accept("ministry", &tx.SetParameter{Name: "emission.deadline." + tx.Day(late.Have).String(), From: today, Value: today.String()})
	l.accept("firm", objection)
	extendNext("objection")
	if y := l.year(2025); y.Verifications[0].Objection.Due != y.Progress.Due {
		t.Errorf("the objection shows %s, the progress %s", y.Verifications[0].Objection.Due, y.Progress.Due)
	}
}

func TestMonthAfterTheNewDayIsLate(t *testing.T) {
	l, plant, plan := enrolled(t)
	l.accept("firm", plan)
	l.setDay(l.extend(l.year(2025).Progress.Due).Next())
	l.accept("firm", plant.Month(2025, 1))
	if all := l.findings(); len(all) != 1 {
		t.Errorf("findings: %v", all)
	}
}

func TestFilingBeforeTheExtensionKeepsItsFinding(t *testing.T) {
	l, plant, plan := enrolled(t)
	l.accept("firm", plan)
	due := l.year(2025).Progress.Due
	l.setDay(due.Next())
	l.accept("firm", plant.Month(2025, 1))
	l.accept("ministry", &tx.SetParameter{Name: "emission.deadline." + due.String(), From: due.Next(), Value: due.Next().String()})
	l.setDay(due.Next().Next())
	l.accept("firm", plant.Month(2025, 1))
	months := read(l, func(v *state.View) ([]tx.Evidence, error) {
		all, _, _, err := v.Evidence(2025, "firm", plant.ID, 1, "", 1)
		return all, err
	})
	if all := l.findings(); len(months[0].Flags) > 0 || len(all) != 1 || all[0].Closed != 0 {
		t.Errorf("flags %v, findings %v", months[0].Flags, all)
	}
}

func TestExtendedFindingStaysAtItsTier(t *testing.T) {
	l, _, _ := enrolled(t)
	l.accept("province", &tx.RaiseFinding{Entity: "firm", Year: 2025, Text: "why"})
	before := l.findings()[0].Deadlines
	to := l.extend(before[0])
	l.setDay(to)
	f := l.findings()[0]
	if f.CurrentTier != tx.ProvinceTier || !slices.Equal(f.Deadlines, []tx.Day{to, before[1].Next().Next()}) {
		t.Errorf("at %s with deadlines %v, which were %v", f.CurrentTier, f.Deadlines, before)
	}
	if l.setDay(to.Next()); l.findings()[0].CurrentTier != tx.MinistryTier {
		t.Error("the finding does not move up after the new day")
	}
}
