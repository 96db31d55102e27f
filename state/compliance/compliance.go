package compliance

import (
	"strconv"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/payable"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var complianceRules = []*rule.Rule{
	{
		Operation: "SetObligation", Chinese: "核定应清缴量", English: "determination of an obligation",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut: wayout.Amend("SetObligation").
			Note("until the year is closed, and not below what is covered", "限于年度关闭前，且不得低于已清缴量").
			Before(ownYearSince).Or(wayout.Correct("CorrectEmissions")),
		Effects:     effect.SetObligation,
		Audience:    rule.Audience{Public: true, Parties: "Entity"}, // public by law (Interim Regulations, Art. 12)
		Says:        "set the obligation of {Entity} for {Year} to {Tonnes}",
		SaysChinese: "核定{Entity} {Year}年度的应清缴量为{Tonnes}",
		Command: rule.Command{
			Use:     "obligation set --entity {Entity} --year {Year} --tonnes {Tonnes|whole tonnes, as the verification body recorded them}",
			Short:   "Set the tonnes that a company must cover for a year (province)",
			Example: "--entity plant --year 2023 --tonnes 85,000",
			By:      "hubei",
		},
		Source: "Interim Regulations, Art. 12 and 14",
		Promise: "Records the tonnes that a company must cover: its verified emissions of the year. From version 3 on, a successor " +
			"owes the sum of its own obligation and those of the merged companies, and the verification body must still be " +
			"independent and not banned. From version 4 on, only CorrectEmissions changes the obligation of a typed result.",
		Reasons: []tx.Reason{
			tx.AmountNotPositive, tx.BadYear, tx.UnknownCounterparty, tx.NotOwnEntity, tx.YearClosed, tx.DiffersFromVerified,
			tx.AlreadyVerified, tx.BodyBanned, tx.BodyWroteReports, tx.ObligationCovered, tx.OffsetOverLimit, tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetSetObligation, setObligation),
	},
	{
		Operation: "CloseYear", Chinese: "关闭履约年度", English: "close of an obligation year",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut: wayout.Final.Before(3).
			Or(wayout.Final.Since(3).Note("the year's emissions can still be corrected", "该年度的排放量仍可更正")),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "close the obligation year {Year}: who was on time stands for ever; who was not still owes",
		SaysChinese: "关闭{Year}履约年度：是否按时履约不再变更，未清缴的仍须清缴",
		Command: rule.Command{
			Use:   "year close {Year}",
			Short: "Close an obligation year after its deadline (registry)",
			Long: `Close an obligation year after its deadline. This permanently records who complied on time.
Overdue obligations can still be surrendered. All applications for the year must be decided first,
and every pre-allocation needs its final allocation.`,
			Example: "2023 --cosign registry-2.key",
			By:      "registry",
		},
		Source: "plan 国环规气候〔2024〕1号: deadline of the year",
		Promise: "Fixes a year's obligations and records who complied on time. The deadline must have passed, and no application " +
			"for the year may be undecided. A shortfall can still be surrendered afterwards. From version 4 on, every " +
			"pre-allocation of the year must be settled by a final allocation.",
		Reasons: []tx.Reason{
			tx.BadYear, tx.YearClosed, tx.OpenBusiness, tx.DeadlineNotPassed,
		},
		Run: rule.By((*tx.Operation).GetCloseYear, closeYear),
	},
}

const (
	parameterDeadline    = "obligation.deadline." // + year
	parameterOffsetShare = "offset.share"
)

var complianceParameters = []*rule.Parameter{
	{
		Name: parameterDeadline + "YEAR", Of: rule.AYearIs, Values: rule.ADay, LastDay: true, Fixed: checkYearOpen,
		Means:  "the last day to surrender on time for YEAR; the registry can close the year after it, and any shortfall stays due",
		Source: "plan 国环规气候〔2024〕1号: 2024-12-31 for 2023",
	},
	{
		Name: payable.Parameter, Default: "2019-2024:2019-own 2025:2025-2026 2026-9999:2025-own",
		Later:  []tx.ParameterValue{{From: 20260902, Value: "2019-2024:2019-2026 2025:2025-2026 2026-9999:2025-own"}},
		Values: rule.Vintages,
		Means:  "the vintages that may be surrendered for each obligation year; `own` means the vintage of that year",
		Source: "plans 国环规气候〔2024〕1号, 〔2025〕2号 and 〔2026〕1号, part 5; years after 2026: our choice",
	},
	{Name: parameterOffsetShare, Default: "5/100", Values: rule.AShare,
		Means: "maximum share of an obligation that CCER may cover", Source: "Trial Measures, Art. 29"},
}

const (
	rangeObligation byte = 0x15
	RangeYear       byte = 0x16
)

var complianceRecords = []rule.Record{
	{Range: rangeObligation, Name: "obligation", Key: "year region entity", Owner: "entity", Past: rule.KeptAndProven, Message: rule.A[tx.Obligation]},
	{Range: RangeYear, Name: "year", Key: "year", Numbers: "closed own_vintage older due submitted issued_before"},
}

// YearFacts are what the ledger keeps of an obligation year beside the
// obligations: the deadline that its close fixed, what was surrendered for it by vintage, what
// is due of all entities, what waits in applications, and what an earlier register had issued of the
// year's vintage. Because what is due is
// checked to stay within 63 bits, no sum over the year's obligations can overflow.
type YearFacts struct{ Closed, OwnVintage, Older, due, Submitted, IssuedBefore int64 }

func DecodeYearFacts(b []byte) (y YearFacts) {
	rule.Numbers(b, &y.Closed, &y.OwnVintage, &y.Older, &y.due, &y.Submitted, &y.IssuedBefore)
	return y
}

func YearOf(x *rule.Tx, year tx.Year) (*rule.Cell, YearFacts) {
	c := x.At(rule.YearKey(x.Key(), RangeYear, year))
	return c, DecodeYearFacts(c.Value)
}

func setYear(x *rule.Tx, c *rule.Cell, y YearFacts) {
	x.Set(c, rule.AppendNumbers(nil, y.Closed, y.OwnVintage, y.Older, y.due, y.Submitted, y.IssuedBefore))
}

// ObligationOf is an entity's obligation of a year.
func ObligationOf(x *rule.Tx, year tx.Year, e rule.Account) (*rule.Cell, tx.Obligation) {
	c := x.At(append(append(rule.YearPartyKey(x.Key(), rangeObligation, year, e.Region), 0), e.Id...))
	o := tx.Obligation{Entity: e.Id, Region: e.Region, Year: year}
	if c.Exists() {
		rule.Decode(c.Value, &o)
	}
	return c, o
}

// StillDue is what can still be surrendered.
func StillDue(o *tx.Obligation) tx.Tonnes { return o.Due - o.Surrendered - o.Offset - o.Deducted }

// setObligation records what an entity must cover: its verified emissions (Interim
// Regulations, Art. 12 and 14). It may be corrected until the year is closed.
func setObligation(x *rule.Tx, o *tx.SetObligation) *tx.Rejection {
	if o.Tonnes < 0 || o.Tonnes == 0 && !endsObligation(x, o) {
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	}
	if n := x.CheckYear(o.Year); n != nil {
		return n
	}
	return setDue(x, o)
}

// setDue is setObligation for any amount from 0 on.
func setDue(x *rule.Tx, o *tx.SetObligation) *tx.Rejection {
	e, n := merger.FirmOf(x, o.Entity, o.Year)
	if n != nil {
		return n
	}
	if e.Region != x.Asker.Id {
		return rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	}
	yearCell, year := YearOf(x, o.Year)
	if year.Closed != 0 {
		return rule.About(tx.YearClosed, rule.YearName(o.Year))
	}
	verified, v := verification(x, o.Year, e.Id)
	want := chargeable(x, &e, &v)
	if o.Tonnes > 0 && typedOnlyReports(x, &e, &v) {
		want = v.Tonnes
	}
	if want != v.Tonnes && want != o.Tonnes {
		return rule.Counted(tx.DiffersFromVerified, e.Id+" without the sectors that only report", want, o.Tonnes)
	}
	if !verified.Exists() || want != o.Tonnes {
		return rule.Counted(tx.DiffersFromVerified, e.Id, want, o.Tonnes)
	}
	c, obligation := ObligationOf(x, o.Year, e.Holder)
	others := obligation.Due - merger.Due(x, e.Id, &obligation)
	due := book.Capped(others, o.Tonnes)
	// For a typed result, this step is the confirmation.
	if x.Version >= change.Since && due != obligation.Due && !book.Enrolled(x, o.Year, e.Id) && o.Tonnes > 0 {
		if x.Version >= ownYearSince && obligation.Due > others {
			return rule.About(tx.AlreadyVerified, e.Id+" has an obligation")
		}
		if n := checkBody(x, o.Year, e.Region, v.Verifier); n != nil {
			return n
		}
	}
	_, carried := supplement.Of(x, &obligation).Carried()
	if covered := obligation.Surrendered + obligation.Offset + max(obligation.Submitted, carried); due < covered {
		return rule.Counted(tx.ObligationCovered, e.Holder.Id, covered, due)
	}
	// A correction can leave offsets above the limit, which must not stop an obligation from growing.
	limit, grows := OffsetLimit(x, due), x.Version >= correction.Since && due > obligation.Due
	if offset := obligation.Offset + obligation.OffsetSubmitted; offset > limit && !grows {
		return rule.Counted(tx.OffsetOverLimit, e.Holder.Id, limit, offset)
	}
	if year.due -= int64(obligation.Due); !book.Fits(year.due, int64(others), int64(o.Tonnes)) {
		return rule.About(tx.AmountOverflow, rule.YearName(o.Year)+" of all entities")
	}
	if x.Version >= correction.Since && obligation.Due > others && due != obligation.Due {
		return (&booking{Reason: correction.Standard(x, correction.NewResult)}).setDue(x, &e, o.Year, o.Tonnes)
	}
	// Past this point the obligation is set.
	year.due += int64(due)
	setYear(x, yearCell, year)
	obligation.Due = due
	if e.Merged() {
		x.SetNumber(merger.DueCell(x, o.Year, e.Id), int64(o.Tonnes))
	}
	complete(x, &obligation, 0)
	x.SetMessage(c, &obligation)
	useCredit(x, e.Holder, 0)
	return nil
}

// dueOf finds an entity's obligation of a year. A deadline does not end it, and neither does the
// close of the year.
func dueOf(x *rule.Tx, year tx.Year, e rule.Account) (*rule.Cell, tx.Obligation, *tx.Rejection) {
	c, o := ObligationOf(x, year, e)
	if o.Due == 0 {
		return c, o, rule.About(tx.NoObligation, e.Id)
	}
	return c, o, nil
}

// Pays says whether units of a vintage may be surrendered for a year's obligations.
func Pays(x *rule.Tx, vintage, year tx.Year) bool {
	return payable.Pays(payable.Table(x), vintage, year)
}

// Deadline of a year's obligations: the one that its close fixed, else the one that holds on the
// ledger's day; 0: none is set.
func Deadline(x *rule.Tx, year tx.Year) tx.Day {
	if _, y := YearOf(x, year); y.Closed != 0 {
		return tx.Day(y.Closed)
	}
	s := x.Parameter(parameterDeadline+rule.YearName(year), x.Today())
	if s == "" {
		return 0
	}
	day, err := tx.ParseDay(s)
	if err != nil {
		panic("state: the deadline of " + rule.YearName(year) + " is no day")
	}
	return day
}

// checkYearOpen refuses a new deadline for a year whose close has fixed who was on time.
func checkYearOpen(x *rule.Tx, name string) *tx.Rejection {
	year, _ := strconv.Atoi(name) // checked with the parameter's name
	if _, y := YearOf(x, tx.Year(year)); y.Closed != 0 {
		return rule.About(tx.YearClosed, name)
	}
	return nil
}

// closeYear fixes who was on time, after the deadline and when no application waits.
func closeYear(x *rule.Tx, o *tx.CloseYear) *tx.Rejection {
	c, y := YearOf(x, o.Year)
	switch {
	case !c.Exists():
		return rule.Counted(tx.BadYear, "no obligations", 0, o.Year)
	case y.Closed != 0:
		return rule.About(tx.YearClosed, rule.YearName(o.Year))
	case y.Submitted > 0:
		return rule.Counted(tx.OpenBusiness, rule.YearName(o.Year), 0, y.Submitted)
	}
	today := x.Facts.Day()
	deadline := Deadline(x, o.Year)
	if deadline == 0 || today <= deadline {
		return rule.Counted(tx.DeadlineNotPassed, rule.YearName(o.Year), deadline, today)
	}
	if n := checkYearSettled(x, o.Year); n != nil {
		return n
	}
	// Past this point the year is closed.
	y.Closed = int64(deadline)
	setYear(x, c, y)
	return nil
}

// OffsetLimit is how much of what is due CCER may cover, today.
func OffsetLimit(x *rule.Tx, due tx.Tonnes) tx.Tonnes {
	return tx.Tonnes(x.ShareOn(parameterOffsetShare, x.Today()).Of(int64(due)))
}
