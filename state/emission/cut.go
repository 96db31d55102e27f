package emission

import (
	"cmp"
	"fmt"

	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/cut"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var cutRules = []*rule.Rule{
	{
		Operation: "CutAllocation", Chinese: "核减配额", English: "cut of an allocation",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 2, Since: correction.Since, Preparable: true,
		WayOut:   wayout.Correct("CutAllocation CloseEnforcement"),
		Effects:  effect.SeizeUnits,
		Audience: rule.Audience{Public: true, Parties: "Entity"},
		Says: "{Percent?cut|lift the cut of} the allocation of {Entity} for {Year}[ by {Percent} %] under the decision {Decision}, " +
			"by document {Document}, and publish the reason: {\"Reason\"}",
		SaysChinese: "依据文件{Document}及处理决定{Decision}，{Percent?核减|不再核减}{Entity} {Year}年度的配额" +
			"[，比例为{Percent}%]，并公开理由：{\"Reason\"}",
		Fields: map[string]rule.Field{
			"Entity":   {Chinese: "重点排放单位", English: "Entity", Account: true},
			"Year":     {Chinese: "配额年度", English: "Year of the allocation"},
			"Percent":  {Chinese: "核减比例（%）", English: "Cut (%)"},
			"Decision": {Chinese: "处理决定文号", English: "Enforcement decision"},
			"Document": {Chinese: "文件号", English: "Document"},
			"Reason":   {Chinese: "理由（公开）", English: "Reason (public)"},
		},
		Command: rule.Command{
			Use: "allocation cut --entity {Entity} --year {Year|year of the allocation, after that of the false data} " +
				"--percent {Percent|50 to 100; 0 lifts the cut} --decision {Decision|document number of the decision on false data} " +
				"--document {Document|number of the order to cut} --reason {Reason|why; it is published}",
			Short: "Cut a company's allocation for false data (province)",
			Long: `Cut a year's allocation of a company against which a decision on false data is recorded. Every
stage loses the share. Of units that are already issued it is taken back at once, or owed.
Run the command again to change the share. Revoking the decision lifts the cut.`,
			Example: `--entity plant --year 2026 --percent 50 --decision HB-2027-3 --document HB-2027-9 --reason "refused to correct" ` +
				"--cosign hubei-2.key",
			By: "hubei",
		},
		Source: "Interim Regulations, Art. 22",
		Promise: "Withholds 50 to 100 % of a later year's allocation, entered or computed, under a decision on false data. A " +
			"successor can lose a smaller share. One decision cuts one allocation. Issued units are taken back or owed, and return " +
			"if the cut is lifted. From version 4 on, it can also cut that year for up to 8 buyers of the offender's facilities, " +
			"by any share. The authority that made the decision signs if another one lowers a cut, or cuts a buyer.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.BadYear, tx.UnknownCounterparty, tx.NotOwnEntity, tx.UnknownDecision, tx.BadValue,
			tx.DocumentUsed, tx.NothingChanged, tx.MissingCosignature, tx.AmountOverflow, tx.OverVintageCap,
		},
		Run: rule.By((*tx.Operation).GetCutAllocation, cutAllocation),
	},
}

// leastCut is the least share that the law allows, in percent.
const leastCut = 50

func cutAllocation(x *rule.Tx, o *tx.CutAllocation) *tx.Rejection {
	if n := cmp.Or(correction.Check(o.Document, o.Reason), checkDataYear(x, o.Year)); n != nil {
		return n
	}
	e, n := merger.FirmOf(x, o.Entity, o.Year)
	switch {
	case n != nil:
		return n
	case e.Region != x.Asker.Id:
		return rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	}
	d := decisionAgainst(x, append([]string{e.Id, e.Holder.Id}, merger.Origins(x, e.Id)...), o.Decision)
	buyer, before := d == nil || cutAsBuyer(x, d, e.Id), cut.Of(x, o.Year, e.Id)
	if d == nil {
		d = decisionAgainstSeller(x, e.Id, o.Year, o.Decision)
	}
	switch {
	case d == nil:
		return rule.About(tx.UnknownDecision, o.Decision+" on false data of "+e.Id)
	case o.Year <= d.Decision.Year:
		return rule.About(tx.BadValue, "year: use one after "+rule.YearName(d.Decision.Year))
	case o.Percent > 100, o.Percent > 0 && o.Percent < leastCut && merger.Origins(x, e.Id) == nil && !buyer:
		return rule.About(tx.BadValue, fmt.Sprintf("percent: use %d to 100, or 0 to lift the cut", leastCut))
	case e.Merged() && o.Percent > 0 && !allocationOf(x, o.Year, e.Id).Final:
		return rule.About(tx.BadValue, "entity: "+e.Id+" has no final allocation of its own; name its successor "+e.Holder.Id)
	}
	old, n := replacedCut(x, d, o, buyer)
	switch {
	case n != nil:
		return n
	case old == nil && before.Percent > 0:
		return rule.About(tx.DocumentUsed, before.Decision+" cuts this allocation: change that cut, or use another year")
	case o.Percent == before.Percent:
		return rule.About(tx.NothingChanged, e.Id)
	}
	if o.Percent < before.Percent || buyer {
		if n := checkDeciderAgrees(x, d); n != nil {
			return n
		}
	}
	return setCut(x, d, old, o, buyer)
}

// replacedCut returns the cut that an operation changes, if any. A decision cuts one year, of one firm and its buyers.
func replacedCut(x *rule.Tx, d *tx.Enforcement, o *tx.CutAllocation, buyer bool) (old *tx.CutAllocation, _ *tx.Rejection) {
	otherBuyers := 0
	for _, c := range cutsUnder(x, d) {
		switch {
		case c.Year != o.Year, c == d.Cut && c.Entity != o.Entity && !buyer:
			return nil, rule.About(tx.DocumentUsed, fmt.Sprintf("%s cuts %d of %s: lift that cut first", o.Decision, c.Year, c.Entity))
		case c.Entity == o.Entity:
			old = c
		case c != d.Cut:
			otherBuyers++
		}
	}
	if buyer && otherBuyers == maxCutBuyers {
		return nil, rule.About(tx.BadValue, fmt.Sprintf("decision: %s already cuts %d buyers; record another", o.Decision, maxCutBuyers))
	}
	return old, nil
}

// checkDeciderAgrees keeps a province from lowering or extending, alone, the cut of another province's decision.
func checkDeciderAgrees(x *rule.Tx, d *tx.Enforcement) *tx.Rejection {
	if x.Version < 4 || d.Region == x.Asker.Id {
		return nil
	}
	if decider, _ := x.Account(d.Region); decider.Closed {
		return nil
	}
	return x.Agrees(d.Region, "CutAllocation", rule.Consenting)
}

// decisionAgainst returns a standing decision on false data against one of the firms.
func decisionAgainst(x *rule.Tx, firms []string, document string) *tx.Enforcement {
	for _, id := range firms {
		d := get[tx.Enforcement](x, enforcementKey(id, document))
		if d != nil && !d.Revoked && d.Decision.Offence == tx.FalseData && d.Decision.Kind == tx.BodyKindUnspecified {
			return d
		}
	}
	return nil
}

// setCut books a cut, and stores its decision with it.
func setCut(x *rule.Tx, d *tx.Enforcement, old, o *tx.CutAllocation, buyer bool) *tx.Rejection {
	r := tx.CorrectionRecord{
		OriginalDocument: cmp.Or(old.GetDocument(), o.Decision), Document: o.Document, Reason: o.Reason,
		Changes: []tx.ValueChange{correction.Text("percent", fmt.Sprint(old.GetPercent()), fmt.Sprint(o.Percent))},
	}
	switch {
	case !buyer || old != nil && old == d.Cut:
		if d.Cut = o; o.Percent == 0 {
			d.Cut = nil
		}
		put(x, enforcementKey(d.Decision.Entity, o.Decision), d)
	case o.Percent == 0:
		x.Set(x.At(buyerCutKey(d, o.Entity)), nil)
	default:
		put(x, buyerCutKey(d, o.Entity), o)
	}
	next := tx.AllocationCut{Entity: o.Entity, Year: o.Year, Percent: o.Percent, Decision: o.Decision, Document: o.Document}
	return correction.Books.SetCut(x, next, r)
}

// liftCuts ends the cuts of a revoked decision, unless nobody is left to receive the units.
func liftCuts(x *rule.Tx, d *tx.Enforcement) *tx.Rejection {
	for _, old := range cutsUnder(x, d) {
		if _, closed := merger.FirmOf(x, old.Entity, old.Year); closed != nil {
			continue
		}
		lifted := *old
		lifted.Percent, lifted.Document = 0, d.ClosingDocument
		lifted.Reason = correction.Standard(x, "the decision was revoked")
		if n := setCut(x, d, old, &lifted, old != d.Cut); n != nil {
			return n
		}
	}
	return nil
}
