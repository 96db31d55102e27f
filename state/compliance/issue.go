package compliance

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/cut"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/locks"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/payable"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var issueRules = []*rule.Rule{
	{
		Operation: "IssueAllowances", Chinese: "配额发放", English: "issue of allowances",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut: wayout.Correct("IssueAllowances").
			Note("at a later stage or as an adjustment", "在后续阶段或以调整方式办理"),
		Effects:  effect.IssueUnits,
		Audience: rule.Audience{Parties: "To Beneficiary"},
		Fields:   map[string]rule.Field{"Reason": {Chinese: "调整理由", English: "Reason for an adjustment", Optional: true}},
		Source:   "plan 国环规气候〔2024〕1号, annex 6 and part 5; 环办气候函〔2025〕140号 for new sectors",
		Promise: "Issues an allocation, once for each company, year and stage. It needs the province's document, table and " +
			"signature. A recorded deduction is subtracted, starting with the pre-allocation, and any remainder passes to the next " +
			"year. The final amount, less earlier stages, is issued into the registry holding. A negative difference is taken from " +
			"available units, first in the registry holding and then in the trading holding, and any shortfall becomes a " +
			"receivable. allocation.pre.SECTOR and allocation.final.SECTOR cap each stage at a share of the verified emissions; " +
			"without verified emissions, allocation.unverified is the cap. A differentiated allocation has no pre-allocation, and " +
			"the province's account holds it for the company. From the vintage allocation.province.since on, every allocation goes " +
			"to that account and is released from there. Sectors in allocation.verified.YEAR get exactly their verified emissions " +
			"and no pre-allocation; from version 2 on, only the province's account can receive these units. From version 4 on, " +
			"a final stage of 0 t with a reason takes a pre-allocation back, also from an enrolled company, and a closed year " +
			"has no pre-allocation. From version 5 on, a sector without a share for the year gets nothing, and " +
			"allocation.cap.YEAR limits the vintage.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.BadStage, tx.AmountNotPositive, tx.BadDocument, tx.BadTable, tx.UnknownCounterparty, tx.NotThroughProvince, tx.NotOwnEntity,
			tx.EntityEnrolled, tx.MissingCosignature, tx.IssuedBefore, tx.NoPreAllocation, tx.DiffersFromVerified, tx.AllocationOverMost, tx.DocumentUsed, tx.AmountOverflow,
			tx.NothingChanged, tx.OpenBusiness, tx.SectorOnlyReports, tx.OverVintageCap,
		},
		Run: rule.By((*tx.Operation).GetIssueAllowances, issueAllowances),
	},
	{
		Operation: "RepayReceivable", Chinese: "退回多发配额", English: "return of allowances issued in excess",
		Roles: rule.Traders, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Surrender,
		Audience:    rule.SenderOnly,
		Says:        "hand back {Tonnes} of {Instrument} of {party} that were issued in excess",
		SaysChinese: "{party}退回多发的{Instrument} {Tonnes}",
		Command: rule.Command{
			Use:     "receivable repay --instrument {Instrument|vintage, such as CEA23} --tonnes {Tonnes}",
			Short:   "Return allowances that were issued in excess (holder)",
			Example: "--instrument CEA23 --tonnes 200",
			By:      "plant",
		},
		Source: "plan 国环规气候〔2024〕1号, part 5: return the excess, make up the shortage",
		Promise: "Repays a receivable with available units of the registry holding. From version 4 on, a vintage that is not " +
			"owed repays one that has expired, if it covers last year's obligations.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.AmountNotPositive, tx.RepayOverReceivable, tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetRepayReceivable, repayReceivable),
	},
}

const (
	parameterVerified = book.ParameterVerified
	parameterProvince = "allocation.province.since"

	parameterUnverified = "allocation.unverified"
)

var issueParameters = slices.Concat([]*rule.Parameter{
	{Name: parameterVerified + "2024", Default: "steel cement aluminium", Values: rule.Sectors,
		Means: "sectors whose allocation for 2024 equals their verified emissions of that year", Source: "环办气候函〔2025〕140号"},
	{Name: parameterVerified + "YEAR", Of: rule.AYearIs, Values: rule.Sectors,
		Means: "sectors whose allocation for YEAR equals their verified emissions of that year", Source: "allocation plans"},
	{Name: parameterProvince, Default: "2025", Values: rule.AYear,
		Means:  "the first vintage that is issued to the province's account and released from there to the company",
		Source: "plans 国环规气候〔2025〕2号, part 4, and 〔2026〕1号, part 4"},
}, preParameters, finalParameters, []*rule.Parameter{
	{Name: parameterUnverified, Default: "50000000", Values: rule.Most,
		Means:  "maximum allocation of one vintage to a company without verified emissions, in tonnes; `any` means no limit",
		Source: "our choice: no plant emits more"},
})

const (
	rangeLot        byte = 0x21
	rangeAllocation byte = 0x22
)

var issueRecords = []rule.Record{
	{Range: rangeLot, Name: "lot", Key: "number", Message: rule.A[tx.Lot], Parties: lotParties},
	{Range: rangeAllocation, Name: "allocation", Key: "entity instrument", Owner: "entity", Message: rule.A[tx.Allocation]},
}

func lotParties(m rule.Message) []string {
	l := m.(*tx.Lot)
	return []string{l.To, l.Beneficiary}
}

func AllocationOf(x *rule.Tx, entity, instrument string) (*rule.Cell, tx.Allocation) {
	a := tx.Allocation{Entity: entity, Instrument: instrument}
	c := x.At(rule.KeyOf2(x.Key(), rangeAllocation, entity, instrument))
	if c.Exists() {
		rule.Decode(c.Value, &a)
	}
	return c, a
}

// putLot records the provenance of units, under the next number.
func putLot(x *rule.Tx, l *tx.Lot) {
	x.Facts.Lots++
	l.Number, l.Height = x.Facts.Lots, x.Height
	x.SetMessage(x.At(rule.AppendNumbers(append(x.Key(), rangeLot), l.Number)), l)
}

// issueAllowances carries out an allocation (plan 国环规气候〔2024〕1号, annex 6:
// on the province's formal document and table; part 5: return the excess, make up
// the shortage).
func issueAllowances(x *rule.Tx, o *tx.IssueAllowances) *tx.Rejection {
	i, ok := x.Chain.Instrument[o.Instrument]
	settles := x.Version >= settledSince && o.Stage == tx.FinalAllocation && o.Tonnes == 0 && correction.Stated(o.Reason) != ""
	switch {
	case !ok:
		return rule.About(tx.UnknownInstrument, o.Instrument)
	case o.Stage == tx.StageUnspecified:
		return rule.About(tx.BadStage, o.Stage.String())
	case o.Tonnes == 0 && !settles, o.Tonnes < 0 && o.Stage != tx.Adjustment:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if len(o.TableSha256) != sha256.Size {
		return rule.About(tx.BadTable, o.Document)
	}
	e, n := allottee(x, o, i.Vintage)
	if n != nil && (!settles || n.Reason != tx.NotThroughProvince) { // a settlement takes from both accounts
		return n
	}
	if !settles && book.Enrolled(x, i.Vintage, e.Id) {
		return rule.About(tx.EntityEnrolled, e.Id)
	}
	if n := x.Agrees(e.Region, "IssueAllowances", rule.Consenting); n != nil {
		return n
	}
	if settles {
		return settle(x, *o, &e, i.Vintage)
	}
	return issue(x, o, &e, i.Vintage)
}

// issue books one stage of an entity's allocation.
func issue(x *rule.Tx, o *tx.IssueAllowances, e *merger.Firm, vintage tx.Year) *tx.Rejection {
	allocation := merger.Allocation(x, e.Id, o.Instrument)
	if n := checkStage(x, o, e, &allocation, vintage); n != nil {
		return n
	}
	if n := checkMost(x, o, e, &allocation, vintage); n != nil {
		return n
	}
	if n := bookStage(x, o, e, allocation, vintage); n != nil || o.Stage == tx.PreAllocation {
		return n
	}
	return settleOrigins(x, o, e, vintage)
}

// bookStage adds a stage to a firm's own allocation, and delivers the difference.
func bookStage(x *rule.Tx, o *tx.IssueAllowances, e *merger.Firm, allocation tx.Allocation, vintage tx.Year) *tx.Rejection {
	// One document allocates to many entities, and their province receives it for all of them.
	document := x.At(rule.DocumentKey(x.Key(), e.Id, o.Instrument, o.Document, ""))
	if document.Exists() {
		return rule.About(tx.DocumentUsed, o.Document+" for "+o.Instrument+" of "+e.Id)
	}
	_, before := AllocationOf(x, e.Holder.Id, o.Instrument)
	sanction, earlier := cut.Of(x, vintage, e.Id), allocated(&allocation)+allocation.Adjusted
	deducted := setOff(x, o.Tonnes-cut.Tonnes(sanction, o.Tonnes), e.Holder.Id, vintage, before.SetOff-allocation.SetOff)
	if x.Version >= settledSince && o.Tonnes == 0 && !e.Merged() { // it may never have an allocation to deduct from
		deducted = allocation.SetOff + deductionLeft(x, e.Id, vintage)
	}
	delta := allotted(o, &allocation, deducted)
	if n := checkFits(x, e.Holder.Id, o.Instrument, delta); n != nil {
		return n
	}
	x.Set(document, rule.Mark)
	switch o.Stage {
	case tx.PreAllocation:
		allocation.Pre, allocation.PreTonnes, allocation.SetOff = true, o.Tonnes, deducted
	case tx.FinalAllocation:
		allocation.Final, allocation.FinalTonnes, allocation.SetOff = true, o.Tonnes, deducted
	case tx.Adjustment:
		allocation.Adjusted += o.Tonnes
	}
	indexUnsettled(x, &allocation)
	sum := replacePart(x, e.Holder.Id, allocation)
	sum.AtRegion = before.AtRegion
	if o.Stage == tx.FinalAllocation && (!e.Merged() || merger.Allocation(x, e.Holder.Id, o.Instrument).Final) {
		waitOn(x, e.Holder.Id, vintage, sum.SetOff)
	}
	lot := &tx.Lot{
		To: o.To, Beneficiary: o.Beneficiary, Instrument: o.Instrument, Tonnes: delta, Stage: o.Stage, Region: e.Region,
		Document: o.Document, TableSha256: o.TableSha256,
	}
	if e.Merged() && o.To == e.Id {
		lot.To, lot.Beneficiary = e.Holder.Id, e.Id
	}
	c := &booking{Document: o.Document, Reason: cmp.Or(correction.Stated(o.Reason), correction.Standard(x, reasonAdjusted))}
	c.begin(x, "allocation", e, vintage)
	gross := allocated(&allocation) + allocation.Adjusted
	c.note("allocation", earlier, gross)
	if withheld := cut.Tonnes(sanction, gross); withheld != sanction.Withheld {
		c.note("withheld", sanction.Withheld, withheld)
		lot.Tonnes, sanction.Withheld = delta-(withheld-sanction.Withheld), withheld
		cut.Put(x, sanction)
	}
	if n := c.allocate(x, lot, e.Holder, &sum); n != nil {
		return n
	}
	corrects := x.Version >= settledSince && (o.Tonnes == 0 || delta < 0 && pastCarryYear(x, vintage) != 0)
	if o.Stage == tx.Adjustment || expired(x, vintage, vintage) || corrects {
		correction.Record(x, tx.CorrectionRecord(*c))
	}
	return nil
}

// allotted is what an issue adds, or takes back where it is negative: of each stage what goes beyond
// what the entity still owes, and of the final one what goes beyond the pre-allocation.
func allotted(o *tx.IssueAllowances, a *tx.Allocation, deducted tx.Tonnes) tx.Tonnes {
	delta := o.Tonnes
	if o.Stage != tx.Adjustment {
		delta -= deducted
	}
	if o.Stage == tx.FinalAllocation {
		delta -= a.PreTonnes - a.SetOff
	}
	return delta
}

// checkFits refuses an issue that overflows the instrument's supply, or a negative one that overflows a receivable.
func checkFits(x *rule.Tx, entity, instrument string, delta tx.Tonnes) *tx.Rejection {
	if !locks.FitsSupply(x, instrument, max(0, delta)) {
		return rule.About(tx.AmountOverflow, instrument+" of all parties")
	}
	// The least number has no opposite: its own is negative, and does not fit.
	if owed := book.Receivable(x, entity, instrument).Number(); delta < 0 && !book.Fits(owed, -int64(delta)) {
		return rule.About(tx.AmountOverflow, instrument+" of "+entity)
	}
	return nil
}

// setOff is what a stage loses because the entity did not surrender as much in an earlier year
// (plans 国环规气候〔2025〕2号, annex 2, and 〔2026〕1号, annexes 1 and 2). Other parts of a merged allocation
// may have borne some of it.
func setOff(x *rule.Tx, tonnes tx.Tonnes, entity string, year tx.Year, borne tx.Tonnes) tx.Tonnes {
	return min(max(0, tx.Tonnes(DeductionOf(x, year, entity).Number())-borne), tonnes)
}

// waitOn lets what the final allocation of a year could not set off wait for the next one.
func waitOn(x *rule.Tx, entity string, year tx.Year, done tx.Tonnes) {
	c := DeductionOf(x, year, entity)
	if rest := c.Number() - int64(done); rest > 0 {
		x.SetNumber(c, int64(done))
		Deduct(x, entity, year+1, tx.Tonnes(rest))
	}
}

// Deduct sets tonnes off against the first final allocation from a year on that is still to come.
func Deduct(x *rule.Tx, entity string, from tx.Year, tonnes tx.Tonnes) {
	c := DeductionOf(x, nextAllocation(x, entity, from), entity)
	x.SetNumber(c, int64(book.Capped(tx.Tonnes(c.Number()), tonnes)))
}

func nextAllocation(x *rule.Tx, entity string, year tx.Year) tx.Year {
	for i := 0; i < len(x.Chain.Instruments); i++ {
		if v := &x.Chain.Instruments[i]; v.Vintage == year {
			if merger.Allocation(x, entity, v.Code).Final {
				x.Meter.Add(meter.Comparison * meter.Work(len(x.Chain.Instruments)))
				year, i = year+1, -1 // and again from the first instrument
			}
		}
	}
	return year
}

// allottee is the entity whose allocation it is: the receiver, or the beneficiary
// for which its region's account receives it.
func allottee(x *rule.Tx, o *tx.IssueAllowances, vintage tx.Year) (merger.Firm, *tx.Rejection) {
	if o.Beneficiary == "" {
		e, n := merger.FirmOf(x, o.To, vintage)
		if n == nil && (throughProvince(x, vintage) || o.Tonnes > 0 && book.StaysAtProvince(x, &e.Account, vintage)) {
			n = rule.About(tx.NotThroughProvince, o.Instrument+" of "+e.Id)
		}
		return e, n
	}
	e, n := merger.FirmOf(x, o.Beneficiary, vintage)
	if n != nil {
		return e, n
	}
	to, ok := x.Account(o.To)
	switch {
	case !ok || to.Closed || to.Role != tx.RegionDepartment:
		return e, rule.About(tx.UnknownCounterparty, o.To)
	case to.Id != e.Region:
		return e, rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	}
	return e, nil
}

// throughProvince says that all units of a vintage go to the province's account first.
func throughProvince(x *rule.Tx, vintage tx.Year) bool {
	return int64(vintage) >= x.WholeOn(parameterProvince, x.Today())
}

// checkStage: each stage once for an entity and year; sectors that get their
// verified emissions exactly have no pre-allocation, and neither has a
// differentiated allocation. A merged firm's is part of its successor's.
func checkStage(x *rule.Tx, o *tx.IssueAllowances, e *merger.Firm, a *tx.Allocation, year tx.Year) *tx.Rejection {
	if o.Stage == tx.Adjustment {
		return nil
	}
	if a.Final || a.Pre && o.Stage == tx.PreAllocation {
		return rule.About(tx.IssuedBefore, o.Instrument+" of "+e.Id)
	}
	verified := book.AsVerified(x, year, e.Sectors)
	if o.Stage == tx.PreAllocation {
		if verified || e.Merged() || o.To != e.Id && !throughProvince(x, year) || x.Version >= settledSince && closed(x, year) {
			return rule.About(tx.NoPreAllocation, o.Instrument+" of "+e.Id)
		}
		return nil
	}
	c, v := verification(x, year, e.Id)
	if !verified {
		return nil
	}
	if want := chargeable(x, e, &v); !c.Exists() || want != o.Tonnes {
		return rule.Counted(tx.DiffersFromVerified, e.Id, want, o.Tonnes)
	}
	return nil
}

// checkMost refuses more than the plan allows for the entity's verified emissions: no slip of the pen
// makes a thousand million tonnes. An adjustment counts with what was allocated before.
func checkMost(x *rule.Tx, o *tx.IssueAllowances, e *merger.Firm, a *tx.Allocation, year tx.Year) *tx.Rejection {
	earlier, before := verification(x, year-1, e.Id)
	current, own := verification(x, year, e.Id)
	name, verified, all, known := rule.ParameterFinal, own.Tonnes, o.Tonnes, current.Exists()
	sectors, computed := e.Sectors, x.Version >= change.Since && book.Enrolled(x, year, e.Id)
	if computed { // the facilities of that year may be of a sector that the firm has left
		_, enrolment := book.EnrolmentOf(x, year, e.Id)
		sectors = slices.Concat(sectors, enrolment.Sectors)
	}
	switch {
	case o.Stage == tx.PreAllocation:
		name, verified, known = rule.ParameterPre, before.Tonnes, earlier.Exists()
		for _, origin := range merger.Absorbed(x, e.Id, o.Instrument) {
			if _, v := verification(x, year-1, origin); v.Tonnes > 0 {
				merged, _ := x.Account(origin)
				verified, sectors = book.Capped(verified, v.Tonnes), slices.Concat(sectors, merged.Sectors)
			}
		}
	case o.Stage == tx.Adjustment && computed:
		verified, all = max(own.Tonnes, before.Tonnes), a.FinalTonnes+a.Adjusted+o.Tonnes
	case o.Stage == tx.Adjustment:
		verified, all = max(own.Tonnes, before.Tonnes), book.Capped(max(a.PreTonnes, a.FinalTonnes), max(0, a.Adjusted), max(0, o.Tonnes))
		if x.Version >= correction.Since { // what was taken back by mistake can be issued again
			all = book.Capped(allocated(a), max(0, a.Adjusted), max(0, o.Tonnes)) + min(0, a.Adjusted)
		}
	}
	if o.Tonnes > 0 {
		if n := checkAllocates(x, name, sectors, year); n != nil {
			return n
		}
	}
	most := tx.Tonnes(x.MostOn(parameterUnverified, x.Today()))
	// Before version 3, a verified 0 t counts as not verified.
	if verified > 0 || known && x.Version >= 3 {
		most = mostAllocated(x, name, sectors, year, verified)
	}
	if o.Tonnes > 0 && all > most {
		return rule.Counted(tx.AllocationOverMost, o.Instrument+" of "+e.Id, most, all)
	}
	return nil
}

// repayReceivable hands units back that could not be taken.
func repayReceivable(x *rule.Tx, o *tx.RepayReceivable) *tx.Rejection {
	if _, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	debt, owed := o.Instrument, book.Receivable(x, x.Asker.Id, o.Instrument)
	for _, i := range x.Chain.Instruments {
		if owed.Number() > 0 || !payable.Replaces(x, x.Chain.Instrument[o.Instrument].Vintage, i.Vintage) {
			continue
		}
		if older := book.Receivable(x, x.Asker.Id, i.Code); older.Number() > 0 {
			debt, owed = i.Code, older
		}
	}
	if have := owed.Number(); have < int64(o.Tonnes) {
		return rule.Counted(tx.RepayOverReceivable, debt+" of "+x.Asker.Id, have, int64(o.Tonnes))
	}
	if _, h := book.HoldingOf(x, x.Asker.Id, o.Instrument); h.Of[book.RegistryAvailable] < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+x.Asker.Id, h.Of[book.RegistryAvailable], o.Tonnes)
	}
	// Past this point the units go back.
	x.SetNumber(owed, owed.Number()-int64(o.Tonnes))
	backdate(x, x.Asker.Id, debt, -o.Tonnes)
	book.Change(x, x.Asker.Id, o.Instrument, book.RegistryAvailable, -o.Tonnes)
	c, s := book.SupplyOf(x, o.Instrument)
	s.ClawedBack += int64(o.Tonnes)
	book.SetSupply(x, c, s)
	return nil
}
