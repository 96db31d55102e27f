package emissions

import (
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/tx"
)

// stepOperations complete the steps of a data year.
var stepOperations = map[string]string{
	"edition": "SetEdition", "facilities": "SetFacility", "plan": "FilePlan", "report": "FileReport", "commission": "CommissionBody",
	"verification": "SubmitVerification", "confirmation": "ConfirmVerification", "objection": "DecideObjection", "obligation": "SetObligation",
}

// withoutBegunSteps returns the companies for which nobody has begun a step, and lists the others as under way.
func withoutBegunSteps(v *core.Visit, a *core.Agenda, year tx.Year, s domain.YearStep, at []tx.EmissionProgress) (open []tx.EmissionProgress) {
	if len(at) == 0 || !v.Is(s.By) {
		return at
	}
	isBegun := func(p *tx.EmissionProgress) bool {
		return a.Begun(stepOperations[s.ID], "Year", year, "Entity", p.Enrolment.Entity)
	}
	switch s.ID {
	case "allocation", "adjustment":
		drawn := inUnissuedTables(v, a, year, at)
		isBegun = func(p *tx.EmissionProgress) bool { return drawn[p.Enrolment.Entity] }
	case "evidence":
		months := map[string]bool{}
		for _, op := range a.InFlight {
			if o := op.GetFileEvidence(); o.GetYear() == year {
				months[fmt.Sprintf("%s/%d", o.Facility, o.Month)] = true
			}
		}
		isBegun = func(p *tx.EmissionProgress) bool {
			return len(months) > 0 && !slices.ContainsFunc(p.Overdue, func(month string) bool { return !months[month] })
		}
	}
	var begun []tx.EmissionProgress
	for _, p := range at {
		if isBegun(&p) {
			begun = append(begun, p)
		} else {
			open = append(open, p)
		}
	}
	if len(begun) > 0 {
		v.AddBegun(a, stepTask(v, year, s, begun))
	}
	return open
}

// inUnissuedTables returns the companies for whose present result a table is being drawn up, or waits for its issue.
func inUnissuedTables(v *core.Visit, a *core.Agenda, year tx.Year, at []tx.EmissionProgress) map[string]bool {
	found, verified := map[string]bool{}, map[string]tx.Tonnes{}
	for _, p := range at {
		verified[p.Enrolment.Entity] = p.Verified
	}
	for _, t := range domain.DrawnTables(v, year, 0) {
		for _, row := range t.Rows { // a company's newest table counts
			found[row.Entry.Entity] = t.Issued == 0 && t.Stage != tx.PreAllocation && row.Verified == verified[row.Entry.Entity]
		}
	}
	for _, op := range a.InFlight {
		if o := op.GetDrawTable(); o.GetYear() == year && o.Stage != tx.PreAllocation {
			for _, e := range o.Entries {
				found[e.Entity] = true
			}
		}
	}
	return found
}
