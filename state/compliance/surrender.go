package compliance

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/payable"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var surrenderRules = []*rule.Rule{
	{
		Operation: "Surrender", Chinese: "配额清缴申请", English: "application for surrender",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawApplication").Note("until the decision", "限于决定作出前").
			Or(wayout.Correct("ReverseSurrender").Note("until the year is closed", "限于年度关闭前")),
		Effects:     effect.Surrender,
		Audience:    rule.SenderOnly,
		Says:        "apply to surrender {Tonnes} of {Instrument} of {party} for its obligation of {Year}, for ever (application {Application})",
		SaysChinese: "申请以{party}的{Instrument} {Tonnes}清缴其{Year}年度应清缴量，批准后不可撤回（申请号{Application}）",
		Command: rule.Command{
			Use:   "surrender --instrument {Instrument} --tonnes {Tonnes} --year {Year} --application {Application}",
			Short: "Apply to surrender allowances for an obligation year (company)",
			Long: `Apply to surrender allowances from your registry holding for an obligation year. They are
pending until the province decides, and only it can reverse an approval. The parameter
obligation.vintages says which vintages cover which year. What is overdue can be surrendered too.`,
			Example: "--instrument CEA22 --tonnes 85,000 --year 2023 --application S-1",
			By:      "plant", Heading: "Companies and traders",
		},
		Source: "Trial Measures, Art. 28; plan 国环规气候〔2024〕1号, part 7 and annex 6",
		Promise: "Applies to surrender available units of the registry holding, before or after the deadline. They are pending " +
			"until the province decides. obligation.vintages lists the vintages that may be used. From version 4 on, " +
			"a supplement whose vintage has expired can also be paid with the vintages for last year's obligation.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.AmountNotPositive, tx.BadApplication, tx.ApplicationExists, tx.NoObligation, tx.VintageNotUsable,
			tx.SurrenderOverDue, tx.InsufficientHolding, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetSurrender, surrender),
	},
	{
		Operation: "SurrenderOnBehalf", Chinese: "代为清缴申请", English: "application for surrender on behalf of another",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawApplication").Note("until the decision", "限于决定作出前").
			Or(wayout.Correct("ReverseSurrender").Note("until the year is closed", "限于年度关闭前")),
		Effects:     effect.GiveUnits | effect.Surrender,
		Audience:    rule.Audience{Parties: "Beneficiary"},
		Says:        "apply to surrender {Tonnes} of {Instrument} of {party} for the obligation of {Beneficiary} of {Year}, for ever and without a price (application {Application})",
		SaysChinese: "申请以{party}的{Instrument} {Tonnes}代{Beneficiary}清缴其{Year}年度应清缴量，不收取价款，批准后不可撤回（申请号{Application}）",
		Command: rule.Command{
			Use: "surrender-on-behalf --beneficiary {Beneficiary|id of the company whose obligation it is} --instrument " +
				"{Instrument} --tonnes {Tonnes} --year {Year} --application {Application}",
			Short:   "Apply to surrender allowances for another company's obligation (company)",
			Long:    "Apply to surrender your allowances for another company's obligation, without a trade. Its province decides.",
			Example: "--beneficiary mill --instrument CEA22 --tonnes 1,000 --year 2023 --application H-1",
			By:      "plant", Heading: "Companies and traders",
		},
		Source: "plan 国环规气候〔2024〕1号: allowances provided by another company",
		Promise: "Applies to surrender the sender's units for another company's obligation. This is not a trade: it has no price " +
			"and does not count towards net sales.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.AmountNotPositive, tx.BadApplication, tx.ApplicationExists, tx.SameParty, tx.UnknownCounterparty,
			tx.AccountRestricted, tx.ReceivableOutstanding, tx.NoObligation, tx.VintageNotUsable, tx.SurrenderOverDue,
			tx.InsufficientHolding, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetSurrenderOnBehalf, surrenderOnBehalf),
	},
}

// surrender applies to hand allowances in (Trial Measures, Art. 28).
func surrender(x *rule.Tx, o *tx.Surrender) *tx.Rejection {
	i, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes)
	if n != nil {
		return n
	}
	if n := checkApplication(x, o.Application); n != nil {
		return n
	}
	return submitSurrender(x, &x.Asker, &i, &tx.Application{
		Application: o.Application, Kind: tx.SurrenderApplication, Instrument: o.Instrument, Tonnes: o.Tonnes,
		Beneficiary: x.Asker.Id, Year: o.Year,
	})
}

// surrenderOnBehalf applies to hand allowances in for another entity (plan
// 国环规气候〔2024〕1号: provided by another enterprise). It is no trade.
func surrenderOnBehalf(x *rule.Tx, o *tx.SurrenderOnBehalf) *tx.Rejection {
	i, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes)
	if n != nil {
		return n
	}
	if n := checkApplication(x, o.Application); n != nil {
		return n
	}
	if o.Beneficiary == x.Asker.Id {
		return rule.About(tx.SameParty, o.Beneficiary)
	}
	e, n := x.Entity(o.Beneficiary)
	if n != nil {
		return n
	}
	if n := book.MayLeave(x); n != nil {
		return n
	}
	return submitSurrender(x, &e, &i, &tx.Application{
		Application: o.Application, Kind: tx.OnBehalfApplication, Instrument: o.Instrument, Tonnes: o.Tonnes,
		Beneficiary: e.Id, Year: o.Year,
	})
}

// submitSurrender checks the obligation that units are to be surrendered for, and
// the units.
func submitSurrender(x *rule.Tx, e *rule.Account, i *tx.Instrument, a *tx.Application) *tx.Rejection {
	c, obligation, n := dueOf(x, a.Year, *e)
	if n != nil {
		return n
	}
	if !Pays(x, i.Vintage, a.Year) && !payable.PaysSupplement(x, i.Vintage, &obligation) {
		return rule.Counted(tx.VintageNotUsable, a.Instrument, i.Vintage, a.Year)
	}
	if due := StillDue(&obligation) - obligation.Submitted; a.Tonnes > due {
		return rule.Counted(tx.SurrenderOverDue, e.Id, due, a.Tonnes)
	}
	if _, h := book.HoldingOf(x, x.Asker.Id, a.Instrument); h.Of[book.RegistryAvailable] < a.Tonnes {
		return rule.Counted(tx.InsufficientHolding, a.Instrument+" of "+x.Asker.Id, h.Of[book.RegistryAvailable], a.Tonnes)
	}
	// Past this point only the limit of open applications can refuse.
	submit(x, c, &obligation, a.Tonnes)
	return putApplication(x, a)
}

// submit counts an application for an obligation.
func submit(x *rule.Tx, c *rule.Cell, o *tx.Obligation, tonnes tx.Tonnes) {
	o.Submitted += tonnes
	x.SetMessage(c, o)
	yearCell, y := YearOf(x, o.Year)
	y.Submitted += int64(tonnes)
	setYear(x, yearCell, y)
}

// obligationFor takes a decided application out of those that wait. Its caller writes the
// obligation.
func obligationFor(x *rule.Tx, a *tx.Application) (*rule.Cell, tx.Obligation) {
	e, ok := x.Account(a.Beneficiary)
	if !ok {
		panic("state: an application is for an entity that does not exist: " + a.Beneficiary)
	}
	c, o := ObligationOf(x, a.Year, e)
	yearCell, y := YearOf(x, a.Year)
	o.Submitted -= a.Tonnes
	y.Submitted -= int64(a.Tonnes)
	setYear(x, yearCell, y)
	return c, o
}

// finishSurrender ends an application for an obligation; its units are the
// caller's matter.
func finishSurrender(x *rule.Tx, a *tx.Application, approved bool) {
	c, obligation := obligationFor(x, a)
	if approved {
		cover(x, &obligation, partOf(a))
	}
	x.SetMessage(c, &obligation)
}

// cover counts units that were handed in on a day for an obligation, which the caller
// writes, and in the counters of the instrument and the year.
func cover(x *rule.Tx, o *tx.Obligation, part tx.CoverPart) {
	earlier := coverOf(x, o)
	countSurrendered(x, o, part.Instrument, part.Tonnes)
	day := earlier.add(o, part)
	o.Surrendered += part.Tonnes
	complete(x, o, day)
}

// complete notes that something was handed in for an obligation on a day, 0 for nothing, and
// since when it is covered. How long the province took to decide makes nobody late.
func complete(x *rule.Tx, o *tx.Obligation, day tx.Day) {
	o.HandedIn = max(o.HandedIn, day)
	switch {
	case StillDue(o) > 0, o.Deducted > 0 && x.Version >= ownYearSince:
		o.Completed = 0
	case o.Completed == 0:
		o.Completed = o.HandedIn
	}
}
