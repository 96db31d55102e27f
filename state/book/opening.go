package book

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// open books units, money, net sales and CCER of an earlier register. Units count as issued.
func open(x *rule.Tx, p *tx.OpeningPage) *tx.Rejection {
	if n := rule.Each(p.Holdings, func(h *tx.OpeningHolding) *tx.Rejection { return openHolding(x, h) }); n != nil {
		return n
	}
	if n := rule.Each(p.Money, func(m *tx.OpeningMoney) *tx.Rejection { return openMoney(x, m) }); n != nil {
		return n
	}
	if n := rule.Each(p.Sales, func(s *tx.OpeningSales) *tx.Rejection { return openSales(x, s) }); n != nil {
		return n
	}
	if n := rule.Each(p.YearEnds, func(e *tx.OpeningYearEnd) *tx.Rejection { return openYearEnd(x, e) }); n != nil {
		return n
	}
	if n := rule.Each(p.CcerBatches, func(b *tx.OpeningBatch) *tx.Rejection { return openBatch(x, b) }); n != nil {
		return n
	}
	return rule.Each(p.CcerHoldings, func(h *tx.ReductionHolding) *tx.Rejection { return openReduction(x, h) })
}

// holder of units: who trades, or a province's account, which holds them for entities.
func holder(x *rule.Tx, party, instrument string) *tx.Rejection {
	if _, ok := x.Chain.Instrument[instrument]; !ok {
		return rule.About(tx.UnknownInstrument, instrument)
	}
	if a, ok := x.Account(party); ok && a.Role == tx.RegionDepartment {
		return nil
	}
	_, n := x.Trader(party)
	return n
}

func openHolding(x *rule.Tx, h *tx.OpeningHolding) *tx.Rejection {
	if n := holder(x, h.Party, h.Instrument); n != nil {
		return n
	}
	switch {
	case h.Tonnes < 0 || h.Receivable < 0 || h.Tonnes == 0 && h.Receivable == 0:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, h.Tonnes)
	case h.Trading < 0 || h.Trading > h.Tonnes:
		return rule.About(tx.BadOpening, "trading "+h.Instrument+" of "+h.Party)
	}
	owed := Receivable(x, h.Party, h.Instrument)
	c, s := SupplyOf(x, h.Instrument)
	if !Fits(s.BroughtForward, s.Issued, int64(h.Tonnes)) || !Fits(owed.Number(), int64(h.Receivable)) {
		return rule.About(tx.AmountOverflow, h.Instrument+" of all parties")
	}
	if h.Receivable > 0 {
		Add(x, owed, int64(h.Receivable))
	}
	if h.Tonnes == 0 {
		return nil
	}
	s.BroughtForward += int64(h.Tonnes)
	SetSupply(x, c, s)
	Change(x, h.Party, h.Instrument, RegistryAvailable, h.Tonnes-h.Trading)
	if h.Trading > 0 {
		Change(x, h.Party, h.Instrument, TradingAvailable, h.Trading)
	}
	Add(x, x.At(rule.KeyOf2(x.Key(), RangeHoldingBroughtForward, h.Party, h.Instrument)), int64(h.Tonnes))
	return nil
}

func openMoney(x *rule.Tx, m *tx.OpeningMoney) *tx.Rejection {
	if m.Amount <= 0 {
		return rule.Counted(tx.AmountNotPositive, "fen", 0, m.Amount)
	}
	if _, n := x.MoneyHolder(m.Party); n != nil {
		return n
	}
	c, s := MoneySupplyOf(x)
	if !Fits(s.BroughtForward, s.Deposited, int64(m.Amount)) {
		return rule.About(tx.AmountOverflow, "money of all parties")
	}
	s.BroughtForward += int64(m.Amount)
	SetMoneySupply(x, c, s)
	Pay(x, m.Party, m.Amount)
	Add(x, x.At(rule.KeyOf1(x.Key(), RangeMoneyBroughtForward, m.Party)), int64(m.Amount))
	return nil
}

func openSales(x *rule.Tx, s *tx.OpeningSales) *tx.Rejection {
	if n := holder(x, s.Party, s.Instrument); n != nil {
		return n
	}
	if s.Sold < 0 || s.Bought < 0 || s.Sold == 0 && s.Bought == 0 {
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, min(s.Sold, s.Bought))
	}
	if n := x.CheckYear(s.Year); n != nil {
		return n
	}
	AddSales(x, s.Year, s.Party, s.Instrument, s.Sold, s.Bought)
	return nil
}

// openYearEnd keeps what a party held when a year ended that was over before the position.
func openYearEnd(x *rule.Tx, e *tx.OpeningYearEnd) *tx.Rejection {
	if n := holder(x, e.Party, e.Instrument); n != nil {
		return n
	}
	if e.Tonnes <= 0 {
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, e.Tonnes)
	}
	if n := x.CheckYear(e.Year + 1); n != nil {
		return n
	}
	h := Holding{Began: e.Year, Year: e.Year}
	h.Of[RegistryAvailable] = e.Tonnes
	x.Set(x.At(rule.YearPartyKey(x.Key(), RangeYearEnd, e.Year, e.Party+"\x00"+e.Instrument)), h.Encode(nil))
	return nil
}

// openBatch begins a batch of CCER with its cancelled units; its holders add theirs.
func openBatch(x *rule.Tx, b *tx.OpeningBatch) *tx.Rejection {
	project, _, product := tx.ParseProductName(b.Batch)
	if !(rule.ValidID(b.Batch) || product && x.Version >= 2) || !rule.PrintableText(b.Project, rule.MaxDocument) {
		return rule.About(tx.BadBatch, b.Batch)
	}
	c, _ := ReductionNamed(x, b.Batch)
	supplyCell, s := ReductionSupplyOf(x)
	switch {
	case c.Exists():
		return rule.About(tx.BatchExists, b.Batch)
	case b.Cancelled < 0:
		return rule.Counted(tx.AmountNotPositive, b.Batch, 0, b.Cancelled)
	case !Fits(s.Registered, int64(b.Cancelled)):
		return rule.About(tx.AmountOverflow, "CCER of all parties")
	}
	s.Registered, s.Cancelled = s.Registered+int64(b.Cancelled), s.Cancelled+int64(b.Cancelled)
	SetReductionSupply(x, supplyCell, s)
	if count := ProjectCount(x); product && int64(project) > count.Number() { // no new project may get its name
		x.SetNumber(count, int64(project))
	}
	x.SetMessage(c, &tx.Reduction{Batch: b.Batch, Project: b.Project, Document: b.Document, Old: b.Old, Tonnes: b.Cancelled, Cancelled: b.Cancelled})
	return nil
}

func openReduction(x *rule.Tx, h *tx.ReductionHolding) *tx.Rejection {
	if _, n := x.CCERHolder(h.Party); n != nil {
		return n
	}
	c, r := ReductionNamed(x, h.Batch)
	supplyCell, s := ReductionSupplyOf(x)
	switch {
	case !c.Exists():
		return rule.About(tx.UnknownBatch, h.Batch)
	case h.Tonnes <= 0:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, h.Tonnes)
	case !Fits(s.Registered, int64(h.Tonnes)):
		return rule.About(tx.AmountOverflow, "CCER of all parties")
	}
	s.Registered += int64(h.Tonnes)
	SetReductionSupply(x, supplyCell, s)
	r.Tonnes += h.Tonnes
	x.SetMessage(c, &r)
	ChangeReduction(x, h.Party, h.Batch, h.Tonnes)
	return nil
}

// opened compares what the pages booked with what was signed, and what covers obligations with the
// CCER that was cancelled.
func opened(x *rule.Tx, o *tx.BringForward) *tx.Rejection {
	signed := map[string]tx.Tonnes{}
	for _, i := range o.Instruments {
		signed[i.Instrument] = i.Tonnes
	}
	for _, i := range x.Chain.Instruments {
		if _, s := SupplyOf(x, i.Code); s.BroughtForward != int64(signed[i.Code]) {
			return rule.Counted(tx.OpeningTotalsDiffer, i.Code, s.BroughtForward, signed[i.Code])
		}
	}
	if _, s := MoneySupplyOf(x); s.BroughtForward != int64(o.Money) {
		return rule.Counted(tx.OpeningTotalsDiffer, "fen", s.BroughtForward, o.Money)
	}
	if _, s := ReductionSupplyOf(x); s.National > s.Cancelled {
		return rule.Counted(tx.OpeningTotalsDiffer, "CCER cancelled", s.Cancelled, s.National)
	}
	return nil
}
