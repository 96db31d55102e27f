package emission

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/merger"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ProgressOf says where a firm's data year stands today.
func ProgressOf(x *rule.Tx, year tx.Year, entity string) tx.EmissionProgress {
	return loadFirm(x, year, entity).progress()
}

func (f *firm) progress() tx.EmissionProgress {
	p := f.reporting()
	if !f.account.Merged() { // the province holds a merged firm's units for the successor
		_, a := compliance.AllocationOf(f.x, f.Entity, instrumentOf(f.x, f.Year))
		p.Unreleased = a.AtRegion
	}
	if p.Next == "done" && p.Unreleased > 0 && f.x.Version >= change.Since {
		p.Next = "release"
	}
	if p.Next != "ended" || f.x.Version < transferSince || f.account.Holder.Closed {
		return p
	}
	if f.hasUnchargedMonths() {
		p.Stale = "uncharged-months"
	}
	if book.Unsettled(allocationOf(f.x, f.Year, f.Entity)) {
		p.Next = "settlement"
	}
	return p
}

// reporting is the progress up to the allocation.
func (f *firm) reporting() tx.EmissionProgress {
	p := tx.EmissionProgress{
		Enrolment: f.currentEnrolment(), FindingsOpen: f.FindingsOpen, Reported: f.report().GetTonnes(), Verified: f.verification(f.Verifications).GetTonnes(),
	}
	p.MonthsDue, p.MonthsFiled = f.countMonths()
	switch {
	case f.enrolment.Ended:
		p.Next = "ended"
		return p
	case f.account.Holder.Closed: // it was finally allocated before
		p.Next = "done"
		return p
	case f.withEdition() != nil:
		p.Next = "edition"
		return p
	}
	var evidenceDue tx.Day
	for month := uint32(1); month <= 12; month++ {
		for _, m := range f.Facilities {
			if (m.Due&^m.Filed)&(1<<(month-1)) == 0 {
				continue
			}
			due := f.edition.EvidenceDue(month)
			if evidenceDue = cmp.Or(evidenceDue, due); f.x.Today() > due {
				p.Overdue = append(p.Overdue, fmt.Sprintf("%s/%d", m.Facility, month))
			}
		}
	}
	v := f.verification(f.Confirmed)
	d := f.doubtOf(v)
	if d.needsVerification() && f.Verifications != f.Confirmed {
		v = f.verification(f.Verifications)
		d = f.doubtOf(v)
	}
	if d != missing {
		p.Stale = string(d)
	}
	p.Next, p.Due = f.nextStep(evidenceDue, v, d)
	if p.Next == "adjustment" && f.balanceCorrected(v) {
		p.Stale = "balance-corrected"
	}
	return p
}

// nextStep takes the verification that counts next, and its doubt.
func (f *firm) nextStep(evidenceDue tx.Day, v *tx.VerificationReport, d doubt) (string, tx.Day) {
	deadline := func(step string) tx.Day { return f.edition.Deadline(step, f.sectors()) }
	operates := !f.nothingDue()
	changed := f.Reopened != 0 || f.Transferred && !f.hasReport()
	switch {
	case operates && len(f.Facilities) == 0:
		return "facilities", deadline("plan")
	case operates && f.plan() == nil:
		return "plan", deadline("plan")
	case evidenceDue != 0:
		return "evidence", evidenceDue
	case operates && changed && int(f.plan().Facilities) != len(f.Facilities):
		return "plan", deadline("plan")
	case !f.reportStands() && f.FindingsOpen > 0:
		return "findings", deadline("report")
	case f.Reopened != 0 && f.wroteReport(f.enrolment.Body): // the edition refuses a report whose writer is commissioned
		return "commission", deadline("report")
	case !f.reportStands():
		return "report", deadline("report")
	case d == objected:
		return "objection", f.extended(v.Objection.Due)
	case d.needsVerification() && f.needsCommission(v):
		return "commission", deadline("verification")
	case d.needsVerification():
		return "verification", deadline("verification")
	case d == findingOpen:
		return "findings", deadline("verification")
	case v.Confirmed == 0:
		return "confirmation", deadline("verification")
	case f.coverageChanged(v) && f.yearClosed(): // only a new result changes a closed year's obligation
		return "commission", 0
	case f.lacksObligation(v), f.coverageChanged(v):
		return "obligation", 0
	case !allocationOf(f.x, f.Year, f.Entity).Final:
		return f.stepBeforeAllocation(v), 0
	case f.needsAdjustment(v):
		return "adjustment", 0
	}
	return "done", 0
}

// stepBeforeAllocation is the next step of a confirmed firm without a final allocation.
func (f *firm) stepBeforeAllocation(v *tx.VerificationReport) string {
	switch {
	case !f.onlyReports(v):
		return "allocation"
	case book.Unsettled(allocationOf(f.x, f.Year, f.Entity)):
		return "settlement"
	}
	return "done"
}

// needsCommission reports whether the present commission allows no verification in place of v.
func (f *firm) needsCommission(v *tx.VerificationReport) bool {
	return !f.mayVerify(f.enrolment.Body) || f.Unconfirmed == maxUnconfirmed ||
		f.x.Version < change.Since && v.GetConfirmed() != 0 && v.Revision == f.Revision
}

// lacksObligation finds a firm whose tonnes version 2 dropped from a successor's obligation.
func (f *firm) lacksObligation(v *tx.VerificationReport) bool {
	if len(merger.Origins(f.x, f.account.Holder.Id)) == 0 || f.yearClosed() {
		return false
	}
	_, sum := compliance.ObligationOf(f.x, f.Year, f.account.Holder)
	return merger.Due(f.x, f.Entity, &sum) != f.chargeable(v)
}

// needsAdjustment reports whether the firm's last table no longer holds.
func (f *firm) needsAdjustment(v *tx.VerificationReport) bool {
	// A restored firm may have a typed allocation, and no table. So may one whose pre-allocation was taken back.
	// A sector may have joined the market since the last table.
	if f.Restored || f.x.Version >= transferSince && len(f.Tables) == 0 || f.balanceCorrected(v) || hasLaterSector(v) {
		var row tx.AllocationRow
		if f.computeRow(tx.Adjustment, &row) != nil || row.Tonnes != 0 {
			return true
		}
	}
	if len(f.Tables) == 0 {
		return false
	}
	last := f.issuedTable(f.Tables[len(f.Tables)-1])
	if f.Restored && last.Stage == tx.PreAllocation {
		return false
	}
	row := last.Rows[0]
	issued := row.Approved
	if a := allocationOf(f.x, f.Year, f.Entity); f.x.Version >= change.Since { // version 2 mixes in what mergers brought
		issued = a.FinalTonnes + a.Adjusted
	}
	if row.Verification != f.Confirmed || last.Edition != f.number && f.computeRow(tx.Adjustment, &row) != nil {
		return true
	}
	return row.Approved != issued
}

// issuedTable returns a table with the firm's row alone.
func (f *firm) issuedTable(number uint32) *tx.AllocationTable {
	t := get[tx.AllocationTable](f.x, key(rangeTable, f.Year, number))
	t.Rows = slices.DeleteFunc(t.Rows, func(r tx.AllocationRow) bool { return r.Entry.Entity != f.Entity })
	return t
}

func (f *firm) issuedTables() (all []tx.AllocationTable) {
	for _, number := range f.Tables {
		all = append(all, *f.issuedTable(number))
	}
	return all
}

// YearOf returns a firm's data year without its evidence and findings; nil if it was never enrolled.
func YearOf(x *rule.Tx, year tx.Year, entity string) *tx.EmissionYear {
	f := loadFirm(x, year, entity)
	if f.enrolment.Entity == "" {
		return nil
	}
	y := &tx.EmissionYear{Progress: f.progress(), Plan: f.plan(), Report: f.report(), Tables: f.issuedTables()}
	if x.Version >= boundedSince {
		y.Months, y.ChecksFinalValues = f.Facilities, x.Version >= reviewedSince
	}
	for _, m := range f.Facilities {
		y.Facilities = append(y.Facilities, *f.facility(m.Facility))
	}
	for number, confirmed := f.Verifications, 0; number > 0 && confirmed < 2; number-- {
		v := f.shownVerification(number)
		if v.Confirmed != 0 {
			confirmed++
		}
		if v.Confirmed != 0 || number == f.Verifications {
			y.Verifications = slices.Insert(y.Verifications, 0, *v)
		}
	}
	return y
}

// BindingResult returns a firm's confirmed verification, or nil.
func BindingResult(x *rule.Tx, year tx.Year, entity string) *tx.VerificationReport {
	f := loadFirm(x, year, entity)
	return f.shownVerification(f.Confirmed)
}
