package account

import (
	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/holding"
	"carbonledger/state/internal/effect"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var mergeRules = []*rule.Rule{
	{
		Operation: "MergeAccounts", Chinese: "合并", English: "merger of accounts",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		Effects:     effect.SeizeUnits | effect.CloseAccount,
		Audience:    rule.Audience{Parties: "From To"},
		Says:        "hand everything of {From} to {To}, and close {From} for ever, by document {Document}",
		SaysChinese: "依据文件{Document}将{From}的全部权利义务转入{To}，并永久注销{From}",
		Command: rule.Command{
			Use:   "account merge --from {From|ID of the entity to close} --to {To|ID of the successor} --document {Document|number of the document that merges them}",
			Short: "Merge one entity into another (registry, with the region)",
			Long: `Transfer everything from an entity that has no open business to its successor, and close
its account. The region of the closed entity also signs (--cosign).`,
			Example: "--from mill --to plant --document HB-2024-40 --cosign registry-2.key --cosign hubei.key",
			By:      "registry",
		},
		Source: "Trial Measures, Art. 18",
		Promise: "Hands all holdings, money, receivables, allocations, trading history and obligations of open years of an entity without open business to another, and " +
			"closes it. The region of the one that goes signs too.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.SameParty, tx.UnknownCounterparty, tx.MissingCosignature, tx.OpenBusiness,
		},
		Run: rule.By((*tx.Operation).GetMergeAccounts, mergeAccounts),
	},
}

// mergeAccounts hands everything of one entity to another, which goes on in its
// place, and closes the first (Trial Measures, Art. 18).
func mergeAccounts(x *rule.Tx, o *tx.MergeAccounts) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if o.From == o.To {
		return rule.About(tx.SameParty, o.From)
	}
	from, n := x.Entity(o.From)
	if n != nil {
		return n
	}
	to, n := x.Entity(o.To)
	if n != nil {
		return n
	}
	if n := x.Agrees(from.Region, "MergeAccounts", rule.Consenting); n != nil {
		return n
	}
	if n := checkUnencumbered(x, &from); n != nil {
		return n
	}
	if n := checkNoArrears(x, &from); n != nil {
		return n
	}
	if n := checkMergedSums(x, &from, &to); n != nil {
		return n
	}
	// Past this point everything changes hands.
	for i := range x.Chain.Instruments {
		instrument := &x.Chain.Instruments[i]
		mergeHolding(x, from.Id, to.Id, instrument.Code)
		mergeSales(x, from.Id, to.Id, instrument.Code)
		mergeAllocation(x, from.Id, to.Id, instrument)
		mergeNumber(x, book.Receivable(x, from.Id, instrument.Code), book.Receivable(x, to.Id, instrument.Code))
	}
	mergeNumber(x, compliance.CarriedOver(x, from.Id), compliance.CarriedOver(x, to.Id))
	mergeNumber(x, holding.ToLift(x, from.Id), holding.ToLift(x, to.Id))
	mergeObligations(x, &from, &to)
	balance := book.MoneyOf(x, from.Id).Balance
	book.Pay(x, from.Id, -balance)
	book.Pay(x, to.Id, balance)
	endAccount(x, from.Id, to.Id)
	return nil
}

// checkNoArrears refuses while an entity owes for a closed year. That year's record shows who was
// late, and would show the other entity instead: another enterprise can surrender for this one first.
func checkNoArrears(x *rule.Tx, e *rule.Account) *tx.Rejection {
	for year := rule.FirstYear; year <= x.Facts.Day().Year(); year++ {
		_, o := compliance.ObligationOf(x, year, *e)
		if _, y := compliance.YearOf(x, year); y.Closed != 0 && compliance.StillDue(&o) > 0 {
			return rule.Counted(tx.OpenBusiness, "obligation "+rule.YearName(year)+" of "+e.Id, compliance.StillDue(&o), 0)
		}
	}
	return nil
}

// checkMergedSums refuses sums beyond 63 bits of what no supply bounds. Units,
// money, sales and due are parts of sums that were checked when they grew.
func checkMergedSums(x *rule.Tx, from, to *rule.Account) *tx.Rejection {
	for i := range x.Chain.Instruments {
		code := x.Chain.Instruments[i].Code
		_, a := compliance.AllocationOf(x, from.Id, code)
		_, b := compliance.AllocationOf(x, to.Id, code)
		if !book.Fits(book.Receivable(x, from.Id, code).Number(), book.Receivable(x, to.Id, code).Number()) ||
			!book.Fits(int64(a.PreTonnes), int64(a.FinalTonnes), int64(b.PreTonnes), int64(b.FinalTonnes)) {
			return rule.About(tx.OpenBusiness, "allocations or receivables "+code+" of "+from.Id)
		}
	}
	return nil
}

// mergeNumber adds a record of one number to another and empties it.
func mergeNumber(x *rule.Tx, from, to *rule.Cell) {
	if n := from.Number(); n > 0 {
		x.SetNumber(from, 0)
		book.Add(x, to, n)
	}
}

// mergeHolding moves available units, and lets what the first held at the ends of
// past years count for the second.
func mergeHolding(x *rule.Tx, from, to, instrument string) {
	c, h := book.HoldingOf(x, from, instrument)
	if !c.Exists() {
		return
	}
	targetCell, target := book.HoldingOf(x, to, instrument)
	now, began := x.Facts.Day().Year(), h.Began
	if targetCell.Exists() {
		began = min(began, target.Began)
	}
	ends := map[tx.Year]book.Holding{}
	for year := began; year < now; year++ {
		a, b := book.EndOfYear(x, from, instrument, year), book.EndOfYear(x, to, instrument, year)
		for sub := range a.Of {
			b.Of[sub] += a.Of[sub]
		}
		b.Began, b.Year = began, year
		ends[year] = b
	}
	for _, sub := range []book.SubBalance{book.RegistryAvailable, book.TradingAvailable} {
		book.Change(x, from, instrument, sub, -h.Of[sub])
		book.Change(x, to, instrument, sub, h.Of[sub])
	}
	for year := began; year < now; year++ {
		end := ends[year]
		x.Set(x.At(rule.YearPartyKey(x.Key(), book.RangeYearEnd, year, to+"\x00"+instrument)), end.Encode(nil))
	}
}

// mergeSales adds what the first sold and bought, year by year, to what the
// second did: carry-over counts net sales.
func mergeSales(x *rule.Tx, from, to, instrument string) {
	for year := rule.FirstYear; year <= x.Facts.Day().Year(); year++ {
		c, sold, bought := book.SalesOf(x, year, from, instrument)
		if c.Exists() {
			book.AddSales(x, year, to, instrument, sold, bought)
			x.Set(c, rule.AppendNumbers(nil, 0, 0))
		}
	}
}

// mergeAllocation counts the first's allocations for the second, with all that was and is to be set
// off. Where one of the two has its final allocation and the other has not, what the one was allocated
// counts like a pre-allocation: the final one that is still to come is that of both together.
func mergeAllocation(x *rule.Tx, from, to string, instrument *tx.Instrument) {
	c, a := compliance.AllocationOf(x, from, instrument.Code)
	targetCell, b := compliance.AllocationOf(x, to, instrument.Code)
	deduction := compliance.DeductionOf(x, instrument.Vintage, from)
	open := tx.Tonnes(deduction.Number())
	if deduction.Exists() {
		x.SetNumber(deduction, 0)
	}
	if !a.Pre && !a.Final && a.Adjusted == 0 {
		if open > 0 {
			compliance.Deduct(x, to, instrument.Vintage, open)
		}
		return
	}
	target := compliance.DeductionOf(x, instrument.Vintage, to)
	if open > 0 {
		x.SetNumber(target, int64(book.Capped(tx.Tonnes(target.Number()), open)))
	}
	b.SetOff, b.Adjusted = b.SetOff+a.SetOff, b.Adjusted+a.Adjusted
	if a.Final && b.Final {
		b.FinalTonnes, b.PreTonnes, b.Pre = b.FinalTonnes+a.FinalTonnes, b.PreTonnes+a.PreTonnes, b.Pre || a.Pre
	} else {
		b.Pre, b.PreTonnes = a.Pre || b.Pre || a.Final || b.Final, allocated(&a)+allocated(&b)
		b.Final, b.FinalTonnes = false, 0
	}
	x.SetMessage(targetCell, &b)
	x.SetMessage(c, &tx.Allocation{Entity: from, Instrument: instrument.Code})
}

// allocated is what an entity's final allocation counts against, or what it came to.
func allocated(a *tx.Allocation) tx.Tonnes {
	if a.Final {
		return a.FinalTonnes
	}
	return a.PreTonnes
}

// mergeObligations adds the first's obligations of open years to the second's. A
// record whose due is 0 stays behind: it counts nowhere.
func mergeObligations(x *rule.Tx, from, to *rule.Account) {
	for year := rule.FirstYear; year <= x.Facts.Day().Year(); year++ {
		c, a := compliance.ObligationOf(x, year, *from)
		if _, y := compliance.YearOf(x, year); y.Closed != 0 || a.Due == 0 {
			continue
		}
		targetCell, b := compliance.ObligationOf(x, year, *to)
		alone := b.Due == 0
		complete := compliance.StillDue(&a) == 0 && compliance.StillDue(&b) == 0
		b.Due += a.Due
		b.Surrendered += a.Surrendered
		b.Offset += a.Offset
		b.Forced += a.Forced
		b.SurrenderedBefore += a.SurrenderedBefore
		b.OffsetBefore += a.OffsetBefore
		b.HandedIn = max(a.HandedIn, b.HandedIn)
		switch {
		case !complete:
			b.Completed = 0
		case alone:
			b.Completed = a.Completed
		default:
			b.Completed = max(a.Completed, b.Completed)
		}
		x.SetMessage(targetCell, &b)
		x.SetMessage(c, &tx.Obligation{Entity: from.Id, Region: from.Region, Year: year})
	}
}
