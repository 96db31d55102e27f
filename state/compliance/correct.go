package compliance

import (
	"crypto/sha256"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/supplement"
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
			Short: "Correct an entity's verified emissions at any stage (its region, with a verifier)",
			Long: `Correct the verified emissions of an entity that is not enrolled, also after its surrender or
the year's close. Two persons of a verification body sign too (--cosign). More tonnes give a
supplementary obligation; fewer return what was surrendered in excess.

An enrolled firm is verified again, and "emission confirm" corrects its result.`,
			Example: `--entity plant --year 2023 --tonnes 91,000 --report report.pdf --document HB-2025-7 --reason "a boiler was left out" ` +
				"--cosign hubei-2.key --cosign verifier.key --cosign verifier-2.key",
			By: "hubei",
		},
		Source: "Interim Regulations, Art. 12 and 22; the consequences are assumed",
		Promise: "Replaces a typed result, with the signatures of an independent verification body. More tonnes are a supplement with " +
			"its own deadline, which a closed year passes to the open one. Fewer tonnes first end what is still owed; then " +
			"surrendered units return, or become a credit against the next obligation.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.AmountNotPositive, tx.BadYear, tx.UnknownCounterparty, tx.NotOwnEntity, tx.BadTable,
			tx.EntityEnrolled, tx.MissingCosignature, tx.BodyBanned, tx.BodyWroteReports, tx.NothingChanged, tx.YearClosed,
			tx.AmountOverflow, tx.ObligationCovered, tx.OffsetOverLimit,
		},
		Run: rule.By((*tx.Operation).GetCorrectEmissions, correctEmissions),
	},
}

const rangeCorrected byte = 0xa8

var correctRecords = []rule.Record{
	{Range: rangeCorrected, Name: "corrected obligation of a closed year", Key: "year entity", Numbers: "due"},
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
	if _, v := verification(x, o.Year, e.Id); v.Tonnes == o.Tonnes && dueFor(x, &e, o.Year) == o.Tonnes {
		return rule.About(tx.NothingChanged, e.Id)
	}
	c := &Correction{Document: o.Document, Reason: o.Reason}
	return c.SetEmissions(x, &tx.Verification{
		Entity: e.Id, Year: o.Year, Tonnes: o.Tonnes, ReportSha256: o.ReportSha256, Verifier: body, Height: x.Height,
	})
}

// Correction books the consequences of a corrected result or allocation, and records them with its document and reason.
// The caller's transaction is rolled back on a refusal.
type Correction tx.CorrectionRecord

func (c *Correction) note(name string, before, after tx.Tonnes) {
	c.Changes = append(c.Changes, correction.Tonnes(name, before, after))
}

// begin names what is corrected.
func (c *Correction) begin(x *rule.Tx, kind string, e *merger.Firm, year tx.Year) {
	c.Kind, c.Party, c.Subject, c.Year = kind, e.Holder.Id, e.Id, year
	if closed(x, year) {
		c.BookedYear = openYearAfter(x, year)
	}
}

// SetEmissions replaces a firm's verified emissions, and changes what its holder owes by the difference.
func (c *Correction) SetEmissions(x *rule.Tx, v *tx.Verification) *tx.Rejection {
	e, _ := merger.FirmOf(x, v.Entity, v.Year)
	cell, before := verification(x, v.Year, e.Id)
	x.SetMessage(cell, v)
	c.OriginalHeight = before.Height
	c.Changes = slices.Insert(c.Changes, 0, correction.Tonnes("emissions", before.Tonnes, v.Tonnes))
	return c.setDue(x, &e, v.Year, v.Tonnes)
}

// setDue replaces what is due for a firm's own emissions.
func (c *Correction) setDue(x *rule.Tx, e *merger.Firm, year tx.Year, tonnes tx.Tonnes) (n *tx.Rejection) {
	c.begin(x, "emissions", e, year)
	before, debtor := dueFor(x, e, year), debtorOf(x, e.Id, year)
	switch {
	case c.BookedYear != 0:
		// The debtor's own part is fixed first, because lapsing arrears change the sum from which it follows.
		x.SetNumber(correctedDue(x, year, debtor.Id), int64(closedDue(x, debtor.Id, year)))
		x.SetNumber(correctedDue(x, year, e.Id), int64(tonnes))
	case e.Merged():
		x.SetNumber(merger.DueCell(x, year, e.Id), int64(tonnes))
	}
	c.note("obligation", before, tonnes)
	if tonnes > before {
		n = c.raise(x, e.Holder, tonnes-before)
	} else if tonnes < before {
		n = c.lower(x, e.Holder, debtor, before-tonnes)
	}
	c.Public = true
	correction.Record(x, tx.CorrectionRecord(*c))
	return n
}

// raise adds a supplementary obligation. Only a correction by document gives more time than the year's deadline.
func (c *Correction) raise(x *rule.Tx, holder rule.Account, tonnes tx.Tonnes) (n *tx.Rejection) {
	deadline := supplement.NewDeadline(x)
	if c.BookedYear != 0 {
		n = charge(x, holder, c.Year, tonnes)
	} else {
		d := dutyOf(x, c.Year, holder)
		if ofYear := Deadline(x, c.Year); c.Document != "" && ofYear != 0 && deadline > ofYear {
			d.detail.Add(tx.Supplement{Year: c.Year, Tonnes: tonnes, Open: tonnes, Deadline: deadline})
		} else {
			deadline = ofYear
		}
		n = d.addDue(tonnes)
	}
	if c.note("supplement", 0, tonnes); deadline != 0 {
		c.Changes = append(c.Changes, correction.Text("deadline", "", deadline.String()))
	}
	_, before := creditOf(x, holder.Id)
	useCredit(x, holder, 0)
	_, after := creditOf(x, holder.Id)
	c.note("credit", before, after)
	return n
}

// lower first ends what is still owed for the year, and refunds the rest. The debtor has the year's obligation.
func (c *Correction) lower(x *rule.Tx, holder, debtor rule.Account, tonnes tx.Tonnes) *tx.Rejection {
	cancelled, n := cancelSupplements(x, holder, c.Year, tonnes)
	if n != nil {
		return n
	}
	d := dutyOf(x, c.Year, debtor)
	owed := d.missing() - d.detail.Open()
	lapsed := min(tonnes-cancelled, owed)
	surplus := tonnes - cancelled - lapsed
	returned := d.giveBackSurplus(holder.Id, surplus)
	if c.BookedYear != 0 {
		c.note("arrears", owed, owed-lapsed)
	} else {
		d.uncover(surplus - returned)
		d.detail.Refund(surplus)
		d.Forced = max(0, d.Forced-surplus)
		lapsed += surplus
	}
	d.detail.Save()
	if n := d.addDue(-lapsed); n != nil {
		return n
	}
	useCredit(x, holder, surplus-returned)
	c.note("supplement", cancelled, 0)
	c.note("returned", 0, returned)
	c.note("credit", 0, surplus-returned)
	return nil
}

func correctedDue(x *rule.Tx, year tx.Year, entity string) *rule.Cell {
	return x.At(rule.YearPartyKey(x.Key(), rangeCorrected, year, entity))
}

// dueFor returns what was charged for a firm's own emissions of a year, wherever it is booked.
func dueFor(x *rule.Tx, e *merger.Firm, year tx.Year) tx.Tonnes {
	if closed(x, year) {
		return closedDue(x, e.Id, year)
	}
	_, sum := ObligationOf(x, year, e.Holder)
	return merger.Due(x, e.Id, &sum)
}

// closedDue is dueFor in a closed year, whose obligations later mergers did not move.
func closedDue(x *rule.Tx, entity string, year tx.Year) tx.Tonnes {
	if c := correctedDue(x, year, entity); c.Exists() {
		return tx.Tonnes(c.Number())
	}
	_, sum := ObligationOf(x, year, debtorOf(x, entity, year))
	due := merger.Due(x, entity, &sum)
	if sum.Entity != entity {
		return due
	}
	for _, origin := range merger.Origins(x, entity) {
		if part := merger.DueCell(x, year, origin).Number(); part > 0 && debtorOf(x, origin, year).Id != entity {
			due += tx.Tonnes(part)
		}
	}
	return max(0, due)
}

// debtorOf returns the account that has the obligation for a firm's emissions: the firm, or one of its successors.
func debtorOf(x *rule.Tx, entity string, year tx.Year) rule.Account {
	for {
		a, _ := x.Account(entity)
		if _, o := ObligationOf(x, year, a); o.Due > 0 || !a.Closed {
			return a
		}
		if entity = x.Party(entity).Successor; entity == "" {
			return a
		}
	}
}
