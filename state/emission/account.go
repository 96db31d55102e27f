package emission

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/edition"
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A stored enrolment has the province that last set it, and every sector under which the firm was ever listed. What
// holds now follows from the account.

// city returns the firm's city department, unless the firm or the department has left the province.
func (f *firm) city() string {
	if f.enrolment.City == "" {
		return ""
	}
	if city, _ := f.x.Account(f.enrolment.City); city.Closed || city.Region != f.account.Region {
		return ""
	}
	return f.enrolment.City
}

// sectors returns the account's sectors, and any former one in which the firm has a facility in this year.
func (f *firm) sectors() []tx.Sector {
	if f.x.Version < change.Since {
		return f.enrolment.Sectors
	}
	all := slices.Clone(f.account.Sectors)
	for _, s := range f.enrolment.Sectors {
		if !slices.Contains(all, s) && slices.ContainsFunc(f.Facilities, func(m tx.FacilityMonths) bool { return f.facility(m.Facility).Sector == s }) {
			all = append(all, s)
		}
	}
	return all
}

// CurrentEnrolment returns a firm's enrolment with the province, city and sectors that hold now.
func CurrentEnrolment(x *rule.Tx, year tx.Year, entity string) tx.Enrolment {
	return loadFirm(x, year, entity).currentEnrolment()
}

func (f *firm) currentEnrolment() tx.Enrolment {
	e := f.enrolment
	if e.Entity != "" {
		e.Region, e.City, e.Sectors = f.account.Region, f.city(), f.sectors()
	}
	return e
}

// listUnder adds a firm to the lists from which balance points are computed. It reports whether e has changed.
func listUnder(x *rule.Tx, e *tx.Enrolment, sectors ...tx.Sector) (changed bool) {
	for _, s := range sectors {
		if sector := edition.SectorName(s); !slices.Contains(e.Sectors, s) {
			e.Sectors, changed = append(e.Sectors, s), true
			x.Set(x.At(key(rangeSectorMember, e.Year, sector, next(x, key(rangeSectorCount, e.Year, sector)))), []byte(e.Entity))
		}
	}
	return changed
}

// updateEnrolments stores each of a firm's enrolments that update changes.
func updateEnrolments(x *rule.Tx, entity string, update func(*tx.Enrolment) bool) {
	for year := rule.FirstYear; year <= x.Today().Year()+1; year++ {
		if c, e := book.EnrolmentOf(x, year, entity); c.Exists() && update(&e) {
			x.SetMessage(c, &e)
		}
	}
}

// listNewSectors leaves out the years whose report is filed: a new facility lists its sector there.
func listNewSectors(x *rule.Tx, event change.Event) {
	updateEnrolments(x, event.Party, func(e *tx.Enrolment) bool {
		return !x.At(key(rangeReport, e.Year, e.Entity)).Exists() && listUnder(x, e, event.Sectors...)
	})
}

// dropCity keeps a city's rights from reviving if the firm moves back.
func dropCity(x *rule.Tx, event change.Event) {
	updateEnrolments(x, event.Party, func(e *tx.Enrolment) (changed bool) {
		changed, e.City = e.City != "", ""
		return changed
	})
}

// IsDelegate reports whether a party reads a firm's data year as its city department, its commissioned body or its
// successor.
func IsDelegate(x *rule.Tx, year tx.Year, entity, reader string) bool {
	if reader == "" {
		return false
	}
	f := firmOf(x, year, entity)
	if f.account.Merged() && reader == f.account.Holder.Id {
		return true
	}
	return f.enrolled() && (reader == f.enrolment.City && f.city() != "" || reader == f.enrolment.Body && f.mayVerify(reader))
}
