package edition

import (
	"math/big"

	"carbonledger/state/formula"
	"carbonledger/state/internal/slots"
	"carbonledger/tx"
)

// allocationRecord fills a form of the allocation from a facility's yearly values.
func (e *Edition) allocationRecord(id string, result *tx.FacilityYear) (r, year *record) {
	r, year = e.newRecord(id, result.Facility+"."), e.restoreAll(SectorName(result.Sector)+".year", result.Values)
	year.values.Set("verified", whole(result.Tonnes))
	e.charge(fieldWork, len(r.form.Fields))
	for _, field := range r.form.Fields {
		if v := year.values.Get(field.Id); v != nil && field.Origin == tx.OriginLedger {
			r.values.Set(field.Id, v)
		}
	}
	return r, year
}

// Allocates reports whether the edition has a sector's allocation figures. One that is published before the
// allocation plan has the rule allocation.figures.SECTOR, which refuses every row.
func (e *Edition) Allocates(s tx.Sector) bool {
	return e.Rule("allocation.figures."+SectorName(s)) == nil
}

// Allocate returns a firm's final allocation: the sum over its sectors. point returns a sector's balance point, or "".
func (e *Edition) Allocate(results []tx.FacilityYear, point func(tx.Sector) string) (sum tx.Tonnes, no *Refusal) {
	var units []*slots.Record
	var verified tx.Tonnes
	for i := range results {
		result, id := &results[i], "allocation.line"
		if result.Sector == tx.Power {
			id = "allocation.unit"
		} else if SectorName(result.Sector) == "" { // a client can meet a sector of a later release
			return 0, refuse(tx.ResultMissing, "forms of sector %d", result.Sector)
		} else if !e.Covers(result.Sector) {
			return 0, e.lacksForms(result.Sector)
		}
		r, year := e.allocationRecord(id, result)
		if balance, ok := e.parseNumber(point(result.Sector)); ok {
			r.values.Set("balance", balance)
		}
		if no := e.compute(r, nil, nil); no != nil {
			return 0, no
		}
		if result.Sector != tx.Power && r.values.Get("approved") == nil && r.values.Get("balance") == nil {
			return 0, refuse(tx.ResultMissing, "balance point of %s", SectorName(result.Sector))
		}
		approved, no := r.tonnes("approved")
		if no == nil {
			no = e.checkRow(result, formula.Record{
				"emission": whole(result.Tonnes), "due": whole(result.Tonnes), "approved": whole(approved),
				"special": year.values.Get("special"),
			})
		}
		if no != nil {
			return 0, no
		}
		if result.Sector == tx.Power {
			units, verified = append(units, r.values), verified+result.Tonnes
		} else {
			sum += approved
		}
	}
	if units == nil {
		return sum, nil
	}
	power := e.newRecord("allocation.power", "power.")
	power.values.Set("units", units)
	power.values.Set("verified", whole(verified))
	if no := e.runSteps(power); no != nil {
		return 0, no
	}
	approved, no := power.tonnes("approved")
	return sum + approved, no
}

// checkRow runs the rules of the form allocation that stop.
func (e *Edition) checkRow(result *tx.FacilityYear, values formula.Record) *Refusal {
	r := e.adopt("allocation", values)
	r.path = result.Facility + "."
	r.values.Set("sector", SectorName(result.Sector))
	return e.check(r, nil)
}

// PreAllocate returns a firm's pre-allocation from its results of the year before. limit returns the share of a sector
// in per cent; lowered is the province's lower share, or 0.
func (e *Edition) PreAllocate(before []tx.FacilityYear, limit func(tx.Sector) *big.Rat, lowered uint32) (tx.Tonnes, *Refusal) {
	facilities, allowed := []formula.Record{}, lowered == 0
	for i := range before {
		most := limit(before[i].Sector)
		share := most
		if lowered > 0 && whole(lowered).Cmp(most) <= 0 {
			share, allowed = whole(lowered), true
		}
		values := formula.Record{"last_emission": whole(before[i].Tonnes), "pre_share": share, "pre_limit": most}
		if no := e.checkRow(&before[i], values); no != nil {
			return 0, no
		}
		facilities = append(facilities, values)
	}
	if !allowed {
		return 0, refuse(tx.ShareTooHigh, "%d %%", lowered)
	}
	r := e.newRecord("allocation.pre", "")
	r.values.Set("facilities", facilities)
	if no := e.runSteps(r); no != nil {
		return 0, no
	}
	return r.tonnes("pre")
}
