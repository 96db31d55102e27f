package migrate

import (
	"slices"

	"carbonledger/tx"
)

type place struct{ party, instrument string }

// ofOpen keeps the rows of open accounts. An account was closed or merged only when it held nothing.
func ofOpen[T any](p *Plan, rows []T, party func(*T) string) []T {
	return slices.DeleteFunc(slices.Clone(rows), func(row T) bool { return !p.isOpen(party(&row)) })
}

func (p *Plan) amounts(rows []Amount) []Amount {
	return ofOpen(p, rows, func(a *Amount) string { return a.Party })
}

// units carries allowances, money and CCER. Rows of closed accounts are not filtered here: should one hold anything,
// the rehearsal fails and nothing is lost unseen.
func (p *Plan) units() {
	signed, rows := &p.Position.Signed, &p.Position.Rows
	signed.AsOf = p.old.Time.Day()
	for _, i := range p.old.Instruments {
		p.Position.Instrument(i.Code).Close = i.Close
	}
	index := map[place]int{}
	for _, h := range p.old.Holdings {
		if h.Tonnes > 0 {
			index[place{h.Party, h.Instrument}] = len(rows.Holdings)
			rows.Holdings = append(rows.Holdings, tx.OpeningHolding{Party: h.Party, Instrument: h.Instrument, Tonnes: h.Tonnes, Trading: h.TradingAvailable})
			p.Position.Instrument(h.Instrument).Tonnes += h.Tonnes
		}
	}
	for _, r := range p.old.Receivables {
		if i, ok := index[place{r.Party, r.Instrument}]; ok {
			rows.Holdings[i].Receivable = r.Tonnes
		} else {
			rows.Holdings = append(rows.Holdings, tx.OpeningHolding{Party: r.Party, Instrument: r.Instrument, Receivable: r.Tonnes})
		}
	}
	for _, e := range p.amounts(p.old.YearEnds) {
		rows.YearEnds = append(rows.YearEnds, tx.OpeningYearEnd{Party: e.Party, Instrument: e.Instrument, Year: e.Year, Tonnes: e.Tonnes})
	}
	for _, m := range p.old.Money {
		if m.Amount > 0 {
			signed.Money += m.Amount
			rows.Money = append(rows.Money, tx.OpeningMoney{Party: m.Party, Amount: m.Amount})
		}
	}
	for _, b := range p.old.Batches {
		rows.CcerBatches = append(rows.CcerBatches, tx.OpeningBatch{Batch: b.Batch, Project: b.Project, Document: b.Document, Old: b.Old, Cancelled: b.Cancelled})
	}
	for _, h := range p.old.CCER {
		rows.CcerHoldings = append(rows.CcerHoldings, tx.ReductionHolding{Party: h.Party, Batch: h.Instrument, Tonnes: h.Tonnes})
	}
}

// claims carries open pledges and freezes. A pledge to a merged entity goes to its successor.
func (p *Plan) claims() {
	rows := &p.Position.Rows
	for _, r := range p.old.Pledges {
		if r.Released {
			continue
		}
		for range p.parties {
			pledgee := p.parties[r.Pledgee]
			if pledgee == nil || pledgee.Successor == "" {
				break
			}
			r.Pledgee = pledgee.Successor
		}
		rows.Pledges = append(rows.Pledges, r)
	}
	for _, r := range p.old.Freezes {
		if r.Tonnes > 0 {
			rows.Freezes = append(rows.Freezes, r)
		}
	}
}

type entityYear struct {
	entity string
	year   tx.Year
}

// duties carries verified emissions, allocations, obligations and what follows from them.
func (p *Plan) duties() {
	rows := &p.Position.Rows
	rows.Verifications = ofOpen(p, p.old.Verifications, func(v *tx.Verification) string { return v.Entity })
	for i := range rows.Verifications {
		rows.Verifications[i].Height = 0
	}
	deductions := map[entityYear]tx.Tonnes{}
	for _, d := range p.amounts(p.old.Deductions) {
		deductions[entityYear{d.Party, d.Year}] = d.Tonnes
		rows.Deductions = append(rows.Deductions, tx.OpeningDeduction{Entity: d.Party, Year: d.Year, Tonnes: d.Tonnes})
	}
	for _, c := range p.amounts(p.old.CarriedOver) {
		rows.CarriedOver = append(rows.CarriedOver, tx.OpeningCarryOver{Entity: c.Party, Tonnes: c.Tonnes})
	}
	p.allocations(deductions)
	surrendered := map[tx.Year]tx.Tonnes{}
	for _, o := range p.old.Obligations {
		missing := o.Due - o.Surrendered - o.Offset
		switch {
		case o.Due == 0: // it moved to another region or to a successor
		case !p.isOpen(o.Entity):
			p.note("the %d obligation of the closed account %s is not carried: %s t were due, %s t are missing", o.Year, o.Entity, o.Due, missing)
		default:
			// Under the new rules what is missing stays due after the year is closed, unless it was deducted.
			o.Deducted = min(missing, deductions[entityYear{o.Entity, o.Year + 1}])
			o.Region, o.HandedIn = "", o.Completed
			surrendered[o.Year] += o.Surrendered
			rows.Obligations = append(rows.Obligations, o)
		}
	}
	for _, y := range p.old.Years {
		if all, ok := surrendered[y.Year]; ok {
			year := tx.OpeningYear{Year: y.Year, Closed: min(y.Closed, p.old.Time.Day()), OwnVintage: min(y.OwnVintage, all)}
			if i := slices.IndexFunc(p.old.Instruments, func(i Instrument) bool { return i.Vintage == y.Year }); i >= 0 {
				year.Allocated = p.old.Instruments[i].Issued
			}
			rows.ObligationYears = append(rows.ObligationYears, year)
		}
	}
}

// allocations adds what the old records did not hold: the sum of adjustments, and what a final allocation lost.
func (p *Plan) allocations(deductions map[entityYear]tx.Tonnes) {
	adjusted, vintages := map[place]tx.Tonnes{}, map[string]tx.Year{}
	for _, i := range p.old.Instruments {
		vintages[i.Code] = i.Vintage
	}
	for _, lot := range p.old.Lots {
		if lot.Stage == tx.Adjustment && lot.CarryOver == "" {
			entity := lot.To
			if lot.Beneficiary != "" {
				entity = lot.Beneficiary
			}
			adjusted[place{entity, lot.Instrument}] += lot.Tonnes
		}
	}
	for _, a := range ofOpen(p, p.old.Allocations, func(a *tx.Allocation) string { return a.Entity }) {
		if a.Adjusted = adjusted[place{a.Entity, a.Instrument}]; a.Final {
			a.SetOff = deductions[entityYear{a.Entity, vintages[a.Instrument]}]
		}
		if a != (tx.Allocation{Entity: a.Entity, Instrument: a.Instrument}) {
			p.Position.Rows.Allocations = append(p.Position.Rows.Allocations, a)
		}
	}
}

// market carries net sales and the statistics. The old ledger had no volumes by quarter: they follow from its bulletins.
func (p *Plan) market() {
	signed, rows := &p.Position.Signed, &p.Position.Rows
	signed.CumulativeTonnes, signed.CumulativeAmount = p.old.CumulativeTonnes, p.old.CumulativeAmount
	rows.Sales = ofOpen(p, p.old.Sales, func(s *tx.OpeningSales) string { return s.Party })
	for _, totals := range p.old.MarketYears {
		buyers, sellers := map[string]bool{}, map[string]bool{}
		for _, s := range p.old.Sales {
			if s.Year == totals.Year && s.Bought > 0 {
				buyers[s.Party] = true
			}
			if s.Year == totals.Year && s.Sold > 0 {
				sellers[s.Party] = true
			}
		}
		totals.Buyers, totals.Sellers = int64(len(buyers)), int64(len(sellers))
		rows.MarketYears = append(rows.MarketYears, totals)
	}
	index := map[tx.Volume]int{}
	for _, b := range p.old.Bulletins {
		for _, q := range b.Instruments {
			if q.Trades == 0 {
				continue
			}
			key := tx.Volume{Year: b.Day.Year(), Quarter: int64(b.Day/100%100+2) / 3, Instrument: q.Instrument}
			if _, ok := index[key]; !ok {
				index[key], rows.Volumes = len(rows.Volumes), append(rows.Volumes, key)
			}
			v := &rows.Volumes[index[key]]
			v.Trades += q.Trades
			v.ListedTonnes, v.ListedAmount = v.ListedTonnes+q.ListedTonnes, v.ListedAmount+q.ListedAmount
			v.BlockTonnes, v.BlockAmount = v.BlockTonnes+q.BlockTonnes, v.BlockAmount+q.BlockAmount
			v.BiddingTonnes, v.BiddingAmount = v.BiddingTonnes+q.BiddingTonnes, v.BiddingAmount+q.BiddingAmount
		}
	}
}
