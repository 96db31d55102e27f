package compliance

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/cover"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// addAllocations counts what the province holds for the company, and what it will still issue or take back.
func (s *supply) addAllocations() {
	v, issued, migrated := s.v, map[tx.Year]tx.Allocation{}, map[tx.Year]bool{}
	var deduction tx.Tonnes // not surrendered in earlier years, and not set off yet
	for _, h := range s.holdings {
		out, err := v.Client.GetAllocation(v.Ctx, &api.GetAllocationRequest{Entity: s.company.Id, Instrument: h.Instrument})
		v.FailUnlessMissing(err)
		a := out.GetAllocation()
		issued[h.vintage], migrated[h.vintage], deduction = a, h.BroughtForward > 0, deduction-a.SetOff
		s.add(cover.AtProvince, h.vintage, a.AtRegion)
	}
	for _, p := range s.positions {
		deduction += p.Deducted
		if !s.wanted(p.Year) {
			continue
		}
		a := issued[p.Year]
		total, pending, known := s.finalAllocation(p, &a, migrated[p.Year])
		p.allocationUnknown = pending && !known
		if !known {
			continue
		}
		change := total - a.PreTonnes
		if a.Final {
			change = total - a.FinalTonnes - a.Adjusted
		} else if setOff := min(deduction, total); setOff > 0 {
			change, deduction = change-setOff, deduction-setOff
		}
		change -= s.furtherCut(p.Year, total)
		if d := s.owed[p.Year]; change < 0 && d != nil {
			d.Tonnes -= change
		}
		s.add(cover.Allocation, p.Year, change)
	}
}

// finalAllocation reports whether a year's final allocation or an adjustment is pending, and its total if that is known.
func (s *supply) finalAllocation(p *position, a *tx.Allocation, migrated bool) (total tx.Tonnes, pending, known bool) {
	if v := s.v; v.Head.ProtocolVersion > 1 {
		out, err := domain.Emissions(v).GetEmissionYear(v.Ctx, &emissions.GetEmissionYearRequest{Year: p.Year, Party: s.company.Id})
		v.FailUnlessMissing(err)
		switch year := out.GetFirm(); year.Progress.Next {
		case "", "ended", "settlement":
		case "allocation", "adjustment":
			total, known = s.computeAllocation(p, year.Verifications)
			return total, true, known
		default:
			return 0, !a.Final, false
		}
	}
	if a.Final || !a.Pre && (a.Adjusted != 0 || migrated) {
		return 0, false, false
	}
	return p.Due, true, domain.AllocatedAsVerified(s.parameters, p.Year, core.SectorsOf(s.company))
}

// computeAllocation applies the year's formulas to the confirmed result, as the province's table will. It cannot before
// the sector's balance point is fixed, or if the allocation includes that of a merged company.
func (s *supply) computeAllocation(p *position, verifications []tx.VerificationReport) (tx.Tonnes, bool) {
	v := s.v
	verifications = slices.DeleteFunc(verifications, func(r tx.VerificationReport) bool { return r.Confirmed == 0 })
	if len(verifications) == 0 {
		return 0, false
	}
	binding := &verifications[len(verifications)-1]
	if binding.Tonnes != p.Due && slices.ContainsFunc(v.Parties(), func(other tx.Party) bool { return other.Successor == s.company.Id }) {
		return 0, false
	}
	rules, points := domain.Edition(v, p.Year), balancePoints(v, p.Year)
	if v.Err != nil {
		return 0, false
	}
	total, refusal := rules.Allocate(binding.Results, func(sector tx.Sector) string { return points[sector] })
	return total, refusal == nil
}

// furtherCut is what a sanction for false data withholds of a year's total, beyond what it has withheld so far.
func (s *supply) furtherCut(year tx.Year, total tx.Tonnes) (tonnes tx.Tonnes) {
	if !domain.HasCorrections(s.v) {
		return 0
	}
	for _, c := range core.List(s.v, corrections.NewCorrectionsClient(s.v.Client.Conn()).ListAllocationCuts, &corrections.ListAllocationCutsRequest{Entity: s.company.Id, Year: year},
		(*corrections.ListAllocationCutsResponse).GetCuts) {
		tonnes += total*tx.Tonnes(c.Percent)/100 - c.Withheld
	}
	return tonnes
}
