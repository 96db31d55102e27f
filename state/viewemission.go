package state

import (
	"carbonledger/state/emission"
	"carbonledger/state/internal/merger"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// In the lists below, delegate is the ID of the reading party. It also sees the companies for which it is the city
// department or the commissioned verification body.

func yearPrefix[M any](year tx.Year) []byte { return rule.YearKey(nil, rule.RangeOf[M](), year) }

// Editions lists the announced editions (versions of the accounting rules) of a data year.
func (v *View) Editions(year tx.Year, after string, limit int) ([]tx.Edition, int, string, error) {
	return records[tx.Edition](v.public(), yearPrefix[tx.Edition](year), "", after, limit, nil)
}

// Edition returns an edition of a year's accounting rules and its encoded content, or nil if that edition is not in
// effect. The number 0 selects the year's newest.
func (v *View) Edition(year tx.Year, number uint32) (e *tx.Edition, content []byte, err error) {
	defer rule.Recover(&err)
	e, content = emission.EditionOf(v.rules(), year, number)
	return e, content, nil
}

// Enrolments lists the companies that are enrolled for a data year. region filters the list unless it is empty.
func (v *View) Enrolments(year tx.Year, region, after string, limit int) (all []tx.Enrolment, total int, next string, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	all, total, next, err = records(v.public(), yearPrefix[tx.Enrolment](year), "", after, limit, where(region != "", func(e *tx.Enrolment) bool {
		defer x.Reset()
		firm, _ := merger.FirmOf(x, e.Entity, year)
		return firm.Region == region
	}))
	for i := range all {
		all[i] = emission.CurrentEnrolment(x, year, all[i].Entity)
	}
	return all, total, next, err
}

// IsEmissionDelegate reports whether a reader is a firm's city department or commissioned body for a data year.
func (v *View) IsEmissionDelegate(year tx.Year, entity, reader string) (is bool, err error) {
	defer rule.Recover(&err)
	return emission.IsDelegate(v.rules(), year, entity, reader), nil
}

// delegated returns a reader that also sees the companies for which delegate is the city department or the commissioned
// verification body in a data year.
func (v *View) delegated(x *rule.Tx, year tx.Year, delegate string) *reader {
	return v.alsoFor(func(entity string) bool {
		defer x.Reset() // a list can visit too many companies to cache their records
		return emission.IsDelegate(x, year, entity, delegate)
	})
}

// eachEnrolled returns a page with the result of item for each enrolled company that the reader or delegate may see. It
// skips the companies for which has returns false. party filters the list unless it is empty.
func eachEnrolled[T any](v *View, year tx.Year, party, delegate, after string, limit int,
	has func(x *rule.Tx, entity string) bool, item func(x *rule.Tx, entity string) T,
) (all []T, total int, next string, err error) {
	defer rule.Recover(&err)
	x, p := v.rules(), page[T]{after: after, limit: limit}
	for entity := range p.scan(v.delegated(x, year, delegate), yearPrefix[tx.Enrolment](year), party, &err) {
		if matchesFilter(party, entity) && has(x, entity) && !p.add(entity, func() T { return item(x, entity) }) {
			break
		}
		x.Reset()
	}
	return p.result(err)
}

// EmissionProgress lists how far each company's emission reporting for a data year has progressed.
func (v *View) EmissionProgress(year tx.Year, party, delegate, after string, limit int) ([]tx.EmissionProgress, int, string, error) {
	return eachEnrolled(v, year, party, delegate, after, limit, func(*rule.Tx, string) bool { return true },
		func(x *rule.Tx, entity string) tx.EmissionProgress { return emission.ProgressOf(x, year, entity) })
}

// EmissionResults lists the binding verification of each firm that has one.
func (v *View) EmissionResults(year tx.Year, party, delegate, after string, limit int) ([]tx.VerificationReport, int, string, error) {
	return eachEnrolled(v, year, party, delegate, after, limit,
		func(x *rule.Tx, entity string) bool { return emission.BindingResult(x, year, entity) != nil },
		func(x *rule.Tx, entity string) tx.VerificationReport { return *emission.BindingResult(x, year, entity) })
}

// EmissionYear returns a firm's data year, or nil if it was never enrolled. The caller checks who reads it.
func (v *View) EmissionYear(year tx.Year, entity string) (y *tx.EmissionYear, err error) {
	defer rule.Recover(&err)
	return emission.YearOf(v.rules(), year, entity), nil
}

// Evidence lists the monthly evidence that counts towards a company's data year, by facility. facility and month filter
// the list unless they are zero. The caller checks who may read it, because the reader may be a delegate.
func (v *View) Evidence(year tx.Year, entity, facility string, month uint32, after string, limit int,
) (_ []tx.Evidence, _ int, _ string, err error) {
	defer rule.Recover(&err)
	excluded := emission.ExcludedMonths(v.rules(), year, entity)
	return records(v.unfiltered(), yearPrefix[tx.Evidence](year), entity+"\x00"+withinParty(facility), after, limit,
		where(month != 0 || excluded != nil, func(e *tx.Evidence) bool {
			return (month == 0 || e.Month == month) && (excluded == nil || !excluded(e))
		}))
}

// Findings lists the findings (recorded doubts about filed data) of a year, by company and number. If open is set, it
// omits the closed ones.
func (v *View) Findings(year tx.Year, party, delegate string, open bool, after string, limit int) (all []tx.Finding, total int, next string, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	all, total, next, err = records(v.delegated(x, year, delegate), yearPrefix[tx.Finding](year), withinParty(party), after, limit,
		where(open, func(f *tx.Finding) bool { return f.Closed == 0 }))
	for i := range all {
		emission.ExtendFinding(x, &all[i])
		all[i].CurrentTier = emission.TierOn(&all[i], x.Today())
	}
	return all, total, next, err
}

// AllocationTables lists a year's allocation tables of the provinces that the reader may see. number selects one table
// unless it is 0.
func (v *View) AllocationTables(year tx.Year, number uint32, after string, limit int) ([]tx.AllocationTable, int, string, error) {
	return records(&v.reader, yearPrefix[tx.AllocationTable](year), "", after, limit,
		where(number != 0, func(t *tx.AllocationTable) bool { return t.Number == number }))
}

// BalancePoints lists the fixed balance points of a data year.
func (v *View) BalancePoints(year tx.Year, after string, limit int) ([]tx.BalancePoint, int, string, error) {
	return records[tx.BalancePoint](v.public(), yearPrefix[tx.BalancePoint](year), "", after, limit, nil)
}

// ConfidentialBalance reports whether a sector's fixed balance point is computed from too few companies to be public.
// If so, it also returns the sector's companies.
func (v *View) ConfidentialBalance(year tx.Year, sector tx.Sector) (firms []string, confidential bool, err error) {
	defer rule.Recover(&err)
	firms, confidential = emission.ConfidentialBalance(v.rules(), year, sector)
	return firms, confidential, nil
}

// ComputeBalance returns the balance point that FixBalance would accept now, or the rejection that explains why there
// is none.
func (v *View) ComputeBalance(year tx.Year, sector tx.Sector) (point *tx.BalancePoint, no *tx.Rejection, err error) {
	defer rule.Recover(&err)
	point, no = emission.ComputeBalance(v.rules(), year, sector)
	return point, no, nil
}

// BodyEvaluations lists the evaluations of service bodies by year and body.
func (v *View) BodyEvaluations(after string, limit int) ([]tx.BodyEvaluation, int, string, error) {
	return records[tx.BodyEvaluation](v.public(), []byte{rule.RangeOf[tx.BodyEvaluation]()}, "", after, limit, nil)
}

// BodyBans lists the newest ban of each service body, even if the ban has ended.
func (v *View) BodyBans(after string, limit int) ([]tx.BodyBan, int, string, error) {
	return records[tx.BodyBan](v.public(), []byte{rule.RangeOf[tx.BodyBan]()}, "", after, limit, nil)
}

// Enforcements lists enforcement decisions by company. entity filters the list unless it is empty.
func (v *View) Enforcements(entity, after string, limit int) ([]tx.Enforcement, int, string, error) {
	return records[tx.Enforcement](v.public(), []byte{rule.RangeOf[tx.Enforcement]()}, withinParty(entity), after, limit, nil)
}
