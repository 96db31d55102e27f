package compliance

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var reverseRules = []*rule.Rule{
	{
		Operation: "ReverseSurrender", Chinese: "撤销已批准的清缴", English: "reversal of a surrender",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: correction.Since, Since: correction.Since,
		Preparable: true,
		WayOut:     wayout.Final.Note("the units can be surrendered again", "可以重新申请清缴"),
		Effects:    effect.SetObligation | effect.Surrender,
		Audience:   rule.Audience{Parties: "Applicant"},
		Says: "reverse the surrender {Application} of {Applicant} by document {Document}: its units return, and are due again\n" +
			"reason: {\"Reason\"}",
		SaysChinese: "依据文件{Document}撤销{Applicant}的清缴{Application}：配额退回，" +
			"相应数量须重新清缴\n理由：{\"Reason\"}",
		Fields: map[string]rule.Field{
			"Applicant":   {Chinese: "申请单位", English: "Applicant", Account: true},
			"Application": {Chinese: "申请号", English: "Application"},
			"Document":    {Chinese: "文件号", English: "Document"},
			"Reason":      {Chinese: "理由", English: "Reason"},
		},
		Command: rule.Command{
			Use: "application reverse {Application|NUMBER} --applicant {Applicant|id of the company that applied} --document " +
				"{Document|number of the decision} --reason {Reason|what was wrong}",
			Short: "Reverse an approved surrender until its year is closed (province, with the company)",
			Long: `Reverse a surrender of the wrong vintage, or for the wrong year or company. The units return
to the applicant, who signs too (--cosign). The tonnes are due again by the year's deadline,
so after that day a reversal makes the company late.`,
			Example: `S-1 --applicant plant --document HB-2024-31 --reason "wrong vintage" --cosign hubei-2.key --cosign plant.key`,
			By:      "hubei",
		},
		Source: "design: the law is silent",
		Promise: "Returns the units of an approved surrender to its applicant, who signs too, and opens the obligation again. The " +
			"deadline stays. It is refused in a closed year, and for units that a correction has returned.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownApplication, tx.NothingChanged, tx.BadValue, tx.UnknownCounterparty, tx.NotDecider,
			tx.MissingCosignature, tx.YearClosed,
		},
		Run: rule.By((*tx.Operation).GetReverseSurrender, reverseSurrender),
	},
}

func reverseSurrender(x *rule.Tx, o *tx.ReverseSurrender) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	c, a := application(x, o.Applicant, o.Application)
	name := o.Application + " of " + o.Applicant
	switch {
	case !c.Exists():
		return rule.About(tx.UnknownApplication, name)
	case a.State == tx.ApplicationReversed:
		return rule.About(tx.NothingChanged, name+" is already reversed")
	case a.State != tx.ApplicationApproved || a.Kind != tx.SurrenderApplication && a.Kind != tx.OnBehalfApplication:
		return rule.About(tx.BadValue, name+": only an approved surrender of allowances can be reversed")
	}
	applicant := x.Successor(a.Applicant)
	debtor, n := x.Entity(x.Successor(a.Beneficiary))
	switch {
	case n != nil:
		return n
	case debtor.Region != x.Asker.Id:
		return rule.About(tx.NotDecider, name)
	}
	if n := x.Agrees(applicant, "ReverseSurrender", rule.Consenting); n != nil {
		return n
	}
	if closed(x, a.Year) {
		return rule.About(tx.YearClosed, rule.YearName(a.Year))
	}
	d := dutyOf(x, a.Year, debtor)
	_, supply := book.SupplyOf(x, a.Instrument)
	recorded := tx.Tonnes(surrenderedOf(x, &d.Obligation, a.Instrument).Number())
	tonnes := min(a.Tonnes, recorded+d.ofUnknownVintage(), d.Surrendered, tx.Tonnes(supply.Surrendered))
	if tonnes <= 0 {
		return rule.About(tx.NothingChanged, name+": a correction has returned its units")
	}
	d.giveBack(applicant, a.Instrument, tonnes)
	d.Forced = min(d.Forced, d.Surrendered)
	d.detail.Reopen(d.Surrendered + d.Offset)
	d.save()
	useCredit(x, debtor, 0)
	a.State = tx.ApplicationReversed
	x.SetMessage(c, &a)
	for _, party := range slices.Compact([]string{applicant, debtor.Id}) {
		correction.Record(x, tx.CorrectionRecord{
			Kind: "surrender", Party: party, Subject: a.Applicant + "/" + a.Application, Year: a.Year, Document: o.Document,
			Reason: o.Reason, Changes: []tx.ValueChange{correction.Tonnes("surrendered", tonnes, 0)},
		})
	}
	return nil
}
