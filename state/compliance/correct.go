package compliance

import (
	"crypto/sha256"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var correctRules = []*rule.Rule{
	{
		Operation: "CorrectEmissions", Chinese: "更正经核查的排放量", English: "correction of verified emissions",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 2, Since: correction.Since, Preparable: true,
		WayOut:   wayout.Correct("CorrectEmissions"),
		Effects:  effect.SetObligation | effect.Attest,
		Audience: rule.Audience{Public: true, Parties: "Entity"},
		Says: "correct the verified emissions of {Entity} for {Year} to {Tonnes} by document {Document}, " +
			"and publish the reason: {\"Reason\"}\nreport SHA-256 {ReportSha256}",
		SaysChinese: "依据文件{Document}将{Entity} {Year}年度经核查的排放量更正为{Tonnes}，" +
			"并公开理由：{\"Reason\"}\n报告SHA-256 {ReportSha256}",
		Fields: map[string]rule.Field{
			"Entity":       {Chinese: "重点排放单位", English: "Entity", Account: true},
			"Year":         {Chinese: "年度", English: "Year"},
			"Tonnes":       {Chinese: "更正后的排放量", English: "Correct emissions"},
			"ReportSha256": {Chinese: "核查报告", English: "Verification report"},
			"Document":     {Chinese: "文件号", English: "Document"},
			"Reason":       {Chinese: "理由（公开）", English: "Reason (public)"},
		},
		Command: rule.Command{
			Use: "obligation correct --entity {Entity} --year {Year} --tonnes {Tonnes|the year's correct emissions, not the difference} " +
				"--report {ReportSha256|FILE of the new verification report, or its SHA-256} " +
				"--document {Document|number of the decision} --reason {Reason|what was wrong; it is published}",
			Short: "Correct a company's verified emissions at any stage (province, with a verification body)",
			Long: `Correct the verified emissions of a company that is not enrolled, also after its surrender or
the year's close. Two persons of a verification body sign too (--cosign). More tonnes give a
supplementary obligation; fewer return what was surrendered in excess.

An enrolled company is verified again, and "emission confirm" corrects its result.`,
			Example: `--entity plant --year 2023 --tonnes 91,000 --report report.pdf --document HB-2025-7 --reason "a boiler was left out" ` +
				"--cosign hubei-2.key --cosign verifier.key --cosign verifier-2.key",
			By: "hubei",
		},
		Source: "Interim Regulations, Art. 12 and 22; the consequences are assumed",
		Promise: "Replaces a typed result, with the signatures of an independent verification body. More tonnes are a " +
			"supplement with its own deadline. Fewer tonnes first end what is still owed; then surrendered units return. From " +
			"version 4 on, both stay in their own year and vintage, and offsets, deductions and the carry-over follow. Version 3 " +
			"books the supplement of a closed year in the open one, and gives a credit for what it cannot return.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.AmountNotPositive, tx.BadYear, tx.UnknownCounterparty, tx.NotOwnEntity, tx.BadTable,
			tx.EntityEnrolled, tx.MissingCosignature, tx.BodyBanned, tx.BodyWroteReports, tx.NothingChanged, tx.YearClosed,
			tx.AmountOverflow, tx.ObligationCovered, tx.OffsetOverLimit, tx.OpenBusiness,
		},
		Run: rule.By((*tx.Operation).GetCorrectEmissions, correctEmissions),
	},
}

func correctEmissions(x *rule.Tx, o *tx.CorrectEmissions) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	if o.Tonnes < 0 {
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	}
	if n := x.CheckYear(o.Year); n != nil {
		return n
	}
	e, n := merger.FirmOf(x, o.Entity, o.Year)
	switch {
	case n != nil:
		return n
	case e.Region != x.Asker.Id:
		return rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	case len(o.ReportSha256) != sha256.Size:
		return rule.About(tx.BadTable, e.Id)
	case book.Enrolled(x, o.Year, e.Id):
		return rule.About(tx.EntityEnrolled, e.Id)
	}
	body, n := x.Agreeing(tx.VerificationBody, "CorrectEmissions")
	if n == nil {
		n = checkBody(x, o.Year, e.Region, body)
	}
	if n != nil {
		return n
	}
	result := &tx.Verification{
		Entity: e.Id, Year: o.Year, Tonnes: o.Tonnes, ReportSha256: o.ReportSha256, Verifier: body, Height: x.Height,
	}
	// The months of an ended enrolment may need a new result, even if the figure stays.
	_, v := verification(x, o.Year, e.Id)
	if v.Tonnes == o.Tonnes && dueFor(x, &e, o.Year) == correctedTo(x, &e, result) && !predatesEnd(x, o.Year, e.Id) {
		return rule.About(tx.NothingChanged, e.Id)
	}
	return bookkeeper{}.SetEmissions(x, result, tx.CorrectionRecord{Document: o.Document, Reason: o.Reason})
}
