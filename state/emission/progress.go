package emission

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// IsDelegate reports whether a party reads a firm's data year as its city department or its commissioned body.
func IsDelegate(x *rule.Tx, year tx.Year, entity, reader string) bool {
	if reader == "" {
		return false
	}
	_, e := book.EnrolmentOf(x, year, entity)
	return reader == e.City || reader == e.Body && !book.Banned(x, reader)
}

// ProgressOf says where a firm's data year stands today.
func ProgressOf(x *rule.Tx, year tx.Year, entity string) tx.EmissionProgress {
	return loadFirm(x, year, entity).progress()
}

func (f *firm) progress() tx.EmissionProgress {
	p := tx.EmissionProgress{
		Enrolment: f.enrolment, FindingsOpen: f.FindingsOpen, Reported: f.report().GetTonnes(), Verified: f.verification(f.Verifications).GetTonnes(),
	}
	p.MonthsDue, p.MonthsFiled = f.countMonths()
	switch {
	case f.enrolment.Ended:
		p.Next = "ended"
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
	p.Next, p.Due = f.nextStep(evidenceDue)
	return p
}

func (f *firm) nextStep(evidenceDue tx.Day) (string, tx.Day) {
	deadline := func(step string) tx.Day { return f.edition.Deadline(step, f.enrolment.Sectors) }
	newest, binding := f.verification(f.Verifications), f.verification(f.Confirmed)
	switch {
	case len(f.Facilities) == 0:
		return "facilities", deadline("plan")
	case f.plan() == nil:
		return "plan", deadline("plan")
	case evidenceDue != 0:
		return "evidence", evidenceDue
	case !f.hasReport() && f.FindingsOpen > 0:
		return "findings", deadline("report")
	case !f.hasReport():
		return "report", deadline("report")
	case objectionOpen(binding):
		return "objection", f.extended(binding.Objection.Due)
	case binding.GetRevision() != f.Revision && (f.enrolment.Body == "" || book.Banned(f.x, f.enrolment.Body)):
		return "commission", deadline("verification")
	case newest.GetRevision() != f.Revision:
		return "verification", deadline("verification")
	case newest.Confirmed == 0:
		return "confirmation", deadline("verification")
	case !allocationOf(f.x, f.Year, f.Entity).Final:
		return "allocation", 0
	}
	if tables := f.issuedTables(); len(tables) > 0 && tables[len(tables)-1].Rows[0].Verification != f.Confirmed {
		return "adjustment", 0
	}
	return "done", 0
}

// issuedTables returns the firm's issued tables, each with its own row alone.
func (f *firm) issuedTables() (all []tx.AllocationTable) {
	for _, number := range f.Tables {
		t := get[tx.AllocationTable](f.x, key(rangeTable, f.Year, number))
		t.Rows = slices.DeleteFunc(t.Rows, func(r tx.AllocationRow) bool { return r.Entry.Entity != f.Entity })
		all = append(all, *t)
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
		y.Months = f.Facilities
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
