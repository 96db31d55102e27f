package compliance

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/reversal"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var reverseRules = []*rule.Rule{
	{
		Operation: "ReverseSurrender", Chinese: "撤销已批准的清缴", English: "reversal of a surrender",
		Roles: []tx.Role{tx.RegionDepartment, tx.Registry}, RolesSince: map[tx.Role]uint32{tx.Registry: reversal.Since},
		Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: correction.Since, Since: correction.Since,
		Preparable: true,
		WayOut:     wayout.Final.Note("a new application is possible", "可以重新申请"),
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
			Short: "Reverse an approved application (province or registry, with the holder)",
			Long: `Reverse an approved application. Whoever decides such applications signs, and so does the
applicant (--cosign), to whom the units return.

A surrender or an offset can be reversed until its year is closed. The tonnes are due again
by the year's deadline, so after that day a reversal makes the company late. A voluntary
cancellation can be reversed for 10 days, and that is published. A carry-over is exchanged
back. A supplement keeps its own deadline, and can be reopened after the close too.`,
			Example: `S-1 --applicant plant --document HB-2024-31 --reason "wrong vintage" --cosign hubei-2.key --cosign plant.key`,
			By:      "hubei",
		},
		Source: "design: the law is silent",
		Promise: "Returns the units of an approved surrender to its applicant, who signs too, and opens the obligation again. The " +
			"deadline stays. It is refused in a closed year, and for units that a correction has returned. From version 4 " +
			"on, the same holds for an offset, and what paid a supplement in time can also be reversed after the close. " +
			"The registry reverses a carry-over whose new units are available, and publicly a " +
			"voluntary cancellation that it approved under version 4 in the last 10 days.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownApplication, tx.NothingChanged, tx.BadValue, tx.UnknownCounterparty, tx.NotDecider,
			tx.MissingCosignature, tx.YearClosed, tx.ReversalTooLate, tx.InsufficientHolding, tx.OpenBusiness,
		},
		Run: rule.By((*tx.Operation).GetReverseSurrender, reverseSurrender),
	},
}

const rangeReversible byte = 0xad

var reverseRecords = []rule.Record{
	{Range: rangeReversible, Name: "reversible cancellation", Key: "applicant application", Value: "a mark"},
}

// reversibleCancellation marks a voluntary cancellation whose certificate does not call it final.
func reversibleCancellation(x *rule.Tx, a *tx.Application) *rule.Cell {
	return x.At(rule.KeyOf2(x.Key(), rangeReversible, a.Applicant, a.Application))
}

func reverseSurrender(x *rule.Tx, o *tx.ReverseSurrender) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	cell, a := application(x, o.Applicant, o.Application)
	name := o.Application + " of " + o.Applicant
	surrender := a.Kind == tx.SurrenderApplication || a.Kind == tx.OnBehalfApplication
	switch {
	case !cell.Exists():
		return rule.About(tx.UnknownApplication, name)
	case a.State == tx.ApplicationReversed:
		return rule.About(tx.NothingChanged, name+" is already reversed")
	case x.Version < reversal.Since && (a.State != tx.ApplicationApproved || !surrender):
		return rule.About(tx.BadValue, name+": only an approved surrender of allowances can be reversed")
	case a.State != tx.ApplicationApproved:
		return rule.About(tx.BadValue, name+": only an approved application can be reversed")
	}
	r := &undoing{x: x, application: &a, name: name, applicant: x.Successor(a.Applicant)}
	r.booking = booking{Subject: partOf(&a).Application, Year: a.Year, Document: o.Document, Reason: o.Reason}
	n := r.checkSigners()
	switch {
	case n != nil:
	case a.Kind == tx.CancellationApplication:
		n = r.cancellation()
	case a.Kind == tx.CarryOverApplication:
		n = r.carryOver()
	default:
		r.gatherClosedYear()
		n = r.withCarryOver(x, r.beneficiary, r.cover)
	}
	if n != nil {
		return n
	}
	a.State = tx.ApplicationReversed
	x.SetMessage(cell, &a)
	for _, r.Party = range slices.Compact([]string{r.applicant, r.beneficiary.Id}) {
		record := tx.CorrectionRecord(r.booking)
		record.Changes = slices.DeleteFunc(slices.Clone(r.Changes), func(c tx.ValueChange) bool {
			return c.Confidential && r.Party != r.beneficiary.Id // its carry-over
		})
		correction.Record(x, record)
	}
	return nil
}

// undoing is the reversal of an application.
type undoing struct {
	booking
	x           *rule.Tx
	application *tx.Application
	name        string
	// applicant and beneficiary are the application's, or their successors.
	applicant   string
	beneficiary rule.Account
}

func (r *undoing) checkSigners() (n *tx.Rejection) {
	x, decides := r.x, r.x.Asker.Role == tx.Registry
	if r.application.Beneficiary == "" {
		r.beneficiary, _ = x.Account(r.applicant)
	} else {
		r.beneficiary, n = x.Entity(x.Successor(r.application.Beneficiary))
		decides = r.beneficiary.Region == x.Asker.Id
	}
	switch {
	case n != nil:
		return n
	case !decides:
		return rule.About(tx.NotDecider, r.name)
	}
	return x.Agrees(r.applicant, "ReverseSurrender", rule.Consenting)
}

// paysSupplement reports whether a part came after the year's deadline, but in time for a supplement.
func paysSupplement(p *tx.CoverPart) bool { return p.CountedDay < p.Day }

// paidSupplement reports whether the application did. The close of its year does not depend on it.
func (r *undoing) paidSupplement() bool {
	if r.x.Version < reversal.Since {
		return false
	}
	_, o := ObligationOf(r.x, r.Year, r.beneficiary)
	return coverOf(r.x, &o).sum(func(p *tx.CoverPart) bool { return p.Application == r.Subject && paysSupplement(p) }) > 0
}

// gatherClosedYear moves the obligation of a merged beneficiary to its successor, which will owe the supplement again.
func (r *undoing) gatherClosedYear() {
	x := r.x
	if x.Version < reversal.Since || !closed(x, r.Year) {
		return
	}
	r.BookedYear = r.Year
	if debtor := debtorOf(x, r.application.Beneficiary, r.Year); debtor.Id != r.beneficiary.Id {
		reconcile(x, debtor, r.Year)
		gatherObligations(x, debtor, r.beneficiary, r.Year)
	}
}

// cover reverses a surrender or an offset.
func (r *undoing) cover() *tx.Rejection {
	x, part := r.x, partOf(r.application)
	if closed(x, r.Year) && !r.paidSupplement() {
		return rule.About(tx.YearClosed, rule.YearName(r.Year))
	}
	d := dutyOf(x, r.Year, r.beneficiary)
	if part.Offset {
		part.Tonnes = reversal.Standing(x, part.Application)
	} else {
		_, supply := book.SupplyOf(x, part.Instrument)
		recorded := tx.Tonnes(surrenderedOf(x, &d.Obligation, part.Instrument).Number())
		part.Tonnes = min(part.Tonnes, recorded+d.ofUnknownVintage(), d.Surrendered, tx.Tonnes(supply.Surrendered))
	}
	if x.Version >= reversal.Since {
		l := coverOf(x, &d.Obligation)
		before := l.sum(paysSupplement)
		part.Tonnes = l.remove(part)
		carried, _ := d.detail.Carried()
		covered := d.detail.For(r.Year) + carried - d.detail.Open()
		d.detail.Reopen(max(0, covered-before+l.sum(paysSupplement)))
		l.redate(&d.Obligation)
	}
	switch {
	case part.Tonnes <= 0:
		return rule.About(tx.NothingChanged, r.name+": a correction has returned its units")
	case part.Offset:
		reversal.Reinstate(x, part.Application, part.Tonnes, r.applicant, r.Document)
		r.Kind, r.Public, d.Offset = "offset", true, d.Offset-part.Tonnes
	default:
		d.giveBack(r.applicant, part.Instrument, part.Tonnes)
		r.Kind = "surrender"
	}
	d.Forced = min(d.Forced, d.Surrendered)
	d.detail.Reopen(d.Surrendered + d.Offset + d.Deducted)
	d.save()
	useCredit(x, r.beneficiary, 0)
	r.note("surrendered", part.Tonnes, 0)
	return nil
}

func (r *undoing) cancellation() *tx.Rejection {
	x, a := r.x, r.application
	if !reversibleCancellation(x, a).Exists() {
		return rule.About(tx.BadValue, r.name+": a cancellation from before protocol version 4 is final")
	}
	if n := reversal.Reversible(x, a.Decided); n != nil {
		return n
	}
	c, s := book.SupplyOf(x, a.Instrument)
	s.Cancelled -= int64(a.Tonnes)
	book.SetSupply(x, c, s)
	book.Change(x, r.applicant, a.Instrument, book.RegistryAvailable, a.Tonnes)
	backdateReturn(x, r.applicant, partOf(a))
	r.Kind, r.Public = "voluntary", true
	r.note("cancelled-allowances", a.Tonnes, 0)
	return nil
}

func (r *undoing) carryOver() *tx.Rejection {
	x, a := r.x, r.application
	tonnes := min(a.Tonnes, tx.Tonnes(carriedIn(x, a.Year, r.applicant).Number()))
	carried, _ := target(x, a.Year)
	_, h := book.HoldingOf(x, r.applicant, carried.Code)
	switch have := h.Of[book.RegistryAvailable]; {
	case tonnes == 0:
		return rule.About(tx.NothingChanged, r.name+": a correction has returned its units")
	case have < tonnes:
		return rule.Counted(tx.InsufficientHolding, carried.Code+" of "+r.applicant, have, tonnes)
	}
	r.Kind = "carry-over"
	return r.undoCarryOver(x, r.beneficiary, a.Instrument, a.Year, tonnes)
}
