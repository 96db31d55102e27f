package state

import (
	"slices"

	"carbonledger/state/compliance"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// WithOrigins returns the IDs of the companies that were merged into a party, followed by the party's own. It returns
// nil if party is empty.
func (v *View) WithOrigins(party string) (ids []string, err error) {
	defer rule.Recover(&err)
	if party == "" {
		return nil, nil
	}
	return append(merger.Origins(v.rules(), party), party), nil
}

// Predecessors returns the companies that were merged into a party, and the closed accounts whose units it took over by
// a succession that no correction has undone.
func (v *View) Predecessors(party string) (ids []string, err error) {
	defer rule.Recover(&err)
	var heirOf []string
	prefix := rule.KeyOf2(nil, asset.RangeSuccession, party, "")
	for predecessor, tonnes := range v.unfiltered().each(prefix, &err) {
		if rule.Number(tonnes) > 0 {
			heirOf = append(heirOf, string(predecessor))
		}
	}
	for _, id := range heirOf {
		p, _, err := v.Party(id)
		if err != nil {
			return nil, err
		}
		if p.ClosedHeight != 0 {
			ids = append(ids, id)
		}
	}
	return append(ids, merger.Origins(v.rules(), party)...), err
}

// PublicCorrections lists the public records of corrections, newest first. keep filters them, and may be nil.
func (v *View) PublicCorrections(keep func(*tx.CorrectionRecord) bool, after string, limit int,
) ([]tx.CorrectionRecord, int, string, error) {
	return records(v.public(), []byte{correction.RangePublic}, "", after, limit, keep)
}

// Corrections lists full correction records by party, oldest first. It includes those whose party or sender is visible
// to the reader or is listed in also. keep filters the records and may remove changes from them; it may be nil.
func (v *View) Corrections(also []string, keep func(*tx.CorrectionRecord) bool, after string, limit int,
) ([]tx.CorrectionRecord, int, string, error) {
	r := v.alsoFor(func(party string) bool { return slices.Contains(also, party) })
	return records(r, []byte{rule.RangeOf[tx.CorrectionRecord]()}, "", after, limit, keep)
}

// withinYear returns the key prefix, without the range byte, that selects a year's records. For year 0 it returns "",
// which selects all.
func withinYear(year tx.Year) string {
	if year == 0 {
		return ""
	}
	return string(rule.YearKey(nil, 0, year)[1:])
}

// ObligationDetails lists the details of obligations by year and company, with the deadlines that apply today to their
// supplements. year and entity filter the list unless they are zero.
func (v *View) ObligationDetails(year tx.Year, entity, after string, limit int,
) (all []tx.ObligationDetail, total int, next string, err error) {
	defer rule.Recover(&err)
	all, total, next, err = records(v.public(), []byte{rule.RangeOf[tx.ObligationDetail]()}, withinYear(year), after, limit,
		where(entity != "", func(d *tx.ObligationDetail) bool { return d.Entity == entity }))
	x := v.rules()
	for _, d := range all {
		for i := range d.Supplements {
			s := &d.Supplements[i]
			if s.Deadline = supplement.Deadline(x, s); s.Year == d.Year {
				s.Deadline = max(s.Deadline, compliance.Deadline(x, d.Year))
			}
		}
	}
	return all, total, next, err
}

// ObligationCredits lists the unused credits for tonnes surrendered in excess. entity filters the list unless it is
// empty.
func (v *View) ObligationCredits(entity, after string, limit int) ([]tx.ObligationCredit, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.ObligationCredit]()}, entity, after, limit,
		func(c *tx.ObligationCredit) bool { return c.Tonnes > 0 && matchesFilter(entity, c.Entity) })
}

// AllocationCuts lists the cuts of allocations that are in force, by year and company. year and entity filter the list
// unless they are zero; entity also matches the companies merged into it. The caller checks who may read the tonnes
// withheld.
func (v *View) AllocationCuts(year tx.Year, entity, after string, limit int) ([]tx.AllocationCut, int, string, error) {
	firms, err := v.WithOrigins(entity)
	if err != nil {
		return nil, notCounted, "", err
	}
	return records(v.public(), []byte{rule.RangeOf[tx.AllocationCut]()}, withinYear(year), after, limit,
		func(c *tx.AllocationCut) bool {
			return c.Percent > 0 && (entity == "" || slices.Contains(firms, c.Entity))
		})
}
