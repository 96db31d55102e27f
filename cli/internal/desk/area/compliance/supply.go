package compliance

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/cover"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// supply collects what a company holds, and what is on its way in or out.
type supply struct {
	outlook
	v          *core.Visit
	company    *tx.Party
	parameters map[string]string
	// holdings has every listed vintage, oldest first.
	holdings []vintageHolding
	lots     []cover.Lot
	owed     map[tx.Year]*debt
	// free is available, and not promised to anything. onSale is in open sell orders. Keys are instruments or batches.
	free, onSale map[string]tx.Tonnes
	// carryYear is the vintage that a carry-over gives, and carrying is in those that wait for a signature.
	carryYear tx.Year
	carrying  tx.Tonnes
}

func newSupply(v *core.Visit, company *tx.Party) *supply {
	s := &supply{v: v, company: company, parameters: domain.Parameters(v),
		owed: map[tx.Year]*debt{}, free: map[string]tx.Tonnes{}, onSale: map[string]tx.Tonnes{}}
	s.carryYear = domain.ParameterNumber[tx.Year](s.parameters["carryover.year"])
	holdings := domain.Holdings(v, company.Id)
	for _, l := range domain.Instruments(v) {
		h := domain.HoldingOf(holdings, l.Instrument)
		s.holdings = append(s.holdings, vintageHolding{h, l.Vintage})
		s.free[l.Instrument] = domain.Available(&h)
		s.owed[l.Vintage] = &debt{Tonnes: h.Receivable, instrument: l.Instrument, receivable: h.Receivable}
	}
	slices.SortFunc(s.holdings, func(a, b vintageHolding) int { return cmp.Compare(a.vintage, b.vintage) })
	return s
}

func (s *supply) collect(inFlight func() []tx.Operation) {
	if !slices.ContainsFunc(s.positions, func(p *position) bool { return p.Tonnes > 0 }) &&
		!slices.ContainsFunc(s.holdings, func(h vintageHolding) bool { return h.Receivable > 0 }) {
		return
	}
	credits := offsettable(s.v, s.company.Id, s.parameters)
	for _, h := range credits {
		s.free[h.Batch] = h.Tonnes
	}
	s.addAllocations()
	s.addApplications()
	if s.company.Id == s.v.Self.Id {
		s.addMarket()
		for _, op := range inFlight() {
			s.addInFlight(&op)
		}
	}
	s.addCarriable()
	for _, h := range s.holdings {
		s.add(cover.Held, h.vintage, s.free[h.Instrument])
	}
	for _, h := range credits {
		s.add(cover.Credits, 0, s.free[h.Batch])
	}
}

func (s *supply) add(source cover.Source, vintage tx.Year, tonnes tx.Tonnes) {
	if tonnes > 0 {
		s.lots = append(s.lots, cover.Lot{Source: source, Vintage: vintage, Tonnes: tonnes})
	}
}

// vintage returns the year of an allowance. For any other instrument it returns 0, which no obligation accepts.
func (s *supply) vintage(instrument string) tx.Year {
	return core.Find(s.holdings, func(h vintageHolding) bool { return h.Instrument == instrument }).vintage
}

// wanted reports whether an open obligation accepts a vintage.
func (s *supply) wanted(vintage tx.Year) bool {
	return slices.ContainsFunc(s.positions, func(p *position) bool { return p.Tonnes > 0 && p.Accepts(vintage) })
}

// reserve sets free tonnes aside for an operation. It returns 0 if too few are left, since the operation will then fail.
func (s *supply) reserve(instrument string, tonnes tx.Tonnes) tx.Tonnes {
	if tonnes < 0 || tonnes > s.free[instrument] {
		return 0
	}
	s.free[instrument] -= tonnes
	return tonnes
}

func (s *supply) addApplications() {
	in := api.ListApplicationsRequest{Applicant: s.company.Id, State: tx.ApplicationSubmitted}
	for _, a := range domain.Applications(s.v, in) {
		switch a.Kind {
		case tx.CarryOverApplication:
			s.addCarryOver(a.Instrument, a.Year, a.Tonnes)
		case tx.CancellationApplication, tx.OnBehalfApplication:
			s.add(cover.Committed, s.vintage(a.Instrument), a.Tonnes)
		}
	}
}

func (s *supply) addCarryOver(instrument string, to tx.Year, tonnes tx.Tonnes) {
	if s.wanted(to) {
		s.add(cover.Carried, to, tonnes)
	} else {
		s.add(cover.Committed, s.vintage(instrument), tonnes)
	}
}

// addCarriable counts the old vintages that are of use only after a carry-over, as far as one is possible today.
func (s *supply) addCarriable() {
	var old tx.Tonnes
	for _, h := range s.holdings {
		if h.Receivable > 0 {
			return
		} else if h.vintage < s.carryYear && !s.wanted(h.vintage) {
			old += s.free[h.Instrument]
		}
	}
	today := s.v.Head.Day.String()
	if old == 0 || today < s.parameters["carryover.from"] || today > s.parameters["carryover.until"] ||
		s.company.Restriction >= tx.NoUse {
		return
	}
	out, err := s.v.Client.GetCarryOver(s.v.Ctx, &api.GetCarryOverRequest{Entity: s.company.Id})
	s.v.FailUnlessMissing(err)
	if c := out.GetStanding(); c.Missed == 0 {
		s.add(cover.Carriable, s.carryYear, min(old, min(c.Maximum, c.Held)-c.Applied-s.carrying))
	}
}

func (s *supply) addMarket() {
	for _, t := range domain.OwnTrades(s.v, domain.TradingDay(s.v)) {
		if t.Buy.Party == s.company.Id && t.State == tx.TradeRecorded {
			s.add(cover.Bought, s.vintage(t.Instrument), t.Tonnes)
		}
	}
	for _, o := range domain.OpenOrders(s.v) {
		switch left := o.Quantity - o.Filled; {
		case o.Sealed: // its bound would hide a shortfall
			terms, _ := domain.BidTerms(s.v, o.Reference, o.Commitment)
			s.add(cover.Ordered, s.vintage(o.Instrument), terms.Tonnes)
		case o.Side == tx.Buy:
			s.add(cover.Ordered, s.vintage(o.Instrument), left)
		case o.Kind != tx.Bidding:
			s.add(cover.OnSale, s.vintage(o.Instrument), left)
			s.onSale[o.Instrument] += left
		}
	}
}

// addInFlight counts an operation that waits for a signature, unless it can no longer succeed.
func (s *supply) addInFlight(op *tx.Operation) {
	switch o := form.Content(op).(type) {
	case *tx.Surrender:
		if p := s.of(o.Year); p != nil && p.Accepts(s.vintage(o.Instrument)) {
			s.handIn(p, o.Instrument, o.Tonnes)
		}
	case *tx.Offset:
		if p := s.of(o.Year); p != nil {
			if most := min(o.Tonnes, p.Tonnes, p.MaxCredits, s.free[o.Batch]); o.OrRest || most == o.Tonnes {
				p.MaxCredits -= s.handIn(p, o.Batch, most)
			}
		}
	case *tx.RepayReceivable:
		if d := s.owed[s.vintage(o.Instrument)]; d != nil && o.Tonnes <= d.receivable {
			tonnes := s.reserve(o.Instrument, o.Tonnes)
			d.Tonnes, d.receivable = d.Tonnes-tonnes, d.receivable-tonnes
		}
	case *tx.ApplyCarryOver:
		tonnes := s.reserve(o.Instrument, o.Tonnes)
		s.carrying += tonnes
		s.addCarryOver(o.Instrument, s.carryYear, tonnes)
	default:
		if order := termsOf(s.v, op); order.Side == tx.Buy && order.Day >= s.v.Head.Day {
			s.add(cover.Requested, s.vintage(order.Instrument), order.Tonnes)
		} else if instrument, tonnes := spends(s.v, op); tonnes > 0 {
			s.add(cover.Committed, s.vintage(instrument), s.reserve(instrument, tonnes))
		}
	}
}

func (s *supply) handIn(p *position, instrument string, tonnes tx.Tonnes) tx.Tonnes {
	if tonnes > p.Tonnes {
		return 0
	}
	tonnes = s.reserve(instrument, tonnes)
	p.Tonnes, p.signing = p.Tonnes-tonnes, p.signing+tonnes
	return tonnes
}

// offsettable lists the free CCER of a company that are still accepted for an offset.
func offsettable(v *core.Visit, company string, parameters map[string]string) []tx.ReductionHolding {
	held := domain.FreeCCER(v, company)
	expired := map[string]bool{}
	if len(held) > 0 && v.Head.Day.String() > parameters["ccer.old.until"] {
		for _, r := range core.List(v, v.Client.ListReductions, &api.ListReductionsRequest{},
			(*api.ListReductionsResponse).GetReductions) {
			expired[r.Batch] = r.Old
		}
	}
	return slices.DeleteFunc(held, func(h tx.ReductionHolding) bool { return h.Tonnes == 0 || expired[h.Batch] })
}

// addAllocations counts what the province holds for the company, and what it will still issue or take back.
func (s *supply) addAllocations() {
	v, issued, migrated := s.v, map[tx.Year]tx.Allocation{}, map[tx.Year]bool{}
	var deduction tx.Tonnes // not surrendered in earlier years, and not set off yet
	for _, h := range s.holdings {
		out, err := v.Client.GetAllocation(v.Ctx, &api.GetAllocationRequest{Entity: s.company.Id, Instrument: h.Instrument})
		v.FailUnlessMissing(err)
		a := out.GetAllocation()
		issued[h.vintage], migrated[h.vintage] = a, h.BroughtForward > 0
		deduction -= a.SetOff
		s.add(cover.AtProvince, h.vintage, a.AtRegion)
	}
	for _, p := range s.positions {
		deduction += p.Deducted
		if !s.wanted(p.Year) {
			continue
		}
		a := issued[p.Year]
		total, pending, known := s.finalAllocation(p, &a, migrated[p.Year])
		p.allocationUnknown = pending && !known
		if !known {
			continue
		}
		change := total - a.PreTonnes
		if a.Final {
			change = total - a.FinalTonnes - a.Adjusted
		} else if setOff := min(deduction, total); setOff > 0 {
			change, deduction = change-setOff, deduction-setOff
		}
		change -= s.furtherCut(p.Year, total)
		if d := s.owed[p.Year]; change < 0 && d != nil {
			d.Tonnes -= change
		}
		s.add(cover.Allocation, p.Year, change)
	}
}

// finalAllocation reports whether a year's final allocation or an adjustment is pending, and its total if that is known.
func (s *supply) finalAllocation(p *position, a *tx.Allocation, migrated bool) (total tx.Tonnes, pending, known bool) {
	if v := s.v; v.Head.ProtocolVersion > 1 {
		out, err := domain.Emissions(v).GetEmissionYear(v.Ctx,
			&emissions.GetEmissionYearRequest{Year: p.Year, Party: s.company.Id})
		v.FailUnlessMissing(err)
		switch year := out.GetFirm(); year.Progress.Next {
		case "", "ended", "settlement":
		case "allocation", "adjustment":
			total, known = s.computeAllocation(p, year.Verifications)
			return total, true, known
		default:
			return 0, !a.Final, false
		}
	}
	if a.Final || !a.Pre && (a.Adjusted != 0 || migrated) {
		return 0, false, false
	}
	return p.Due, true, domain.AllocatedAsVerified(s.parameters, p.Year, core.SectorsOf(s.company))
}

// computeAllocation applies the year's formulas to the confirmed result, as the province's table will. It cannot before
// the sector's balance point is fixed, or if the allocation includes that of a merged company.
func (s *supply) computeAllocation(p *position, verifications []tx.VerificationReport) (tx.Tonnes, bool) {
	v := s.v
	verifications = slices.DeleteFunc(verifications, func(r tx.VerificationReport) bool { return r.Confirmed == 0 })
	if len(verifications) == 0 {
		return 0, false
	}
	binding := &verifications[len(verifications)-1]
	merged := func(other tx.Party) bool { return other.Successor == s.company.Id }
	if binding.Tonnes != p.Due && slices.ContainsFunc(v.Parties(), merged) {
		return 0, false
	}
	rules, points := domain.Edition(v, p.Year), domain.BalancePoints(v, p.Year)
	if v.Err != nil {
		return 0, false
	}
	total, refusal := rules.Allocate(domain.AllocatedResults(v, binding), func(sector tx.Sector) string {
		return core.Find(points, func(b tx.BalancePoint) bool { return b.Sector == sector }).Point
	})
	return total, refusal == nil
}

// furtherCut returns what a sanction for false data withholds of a year's total, beyond what it has withheld so far.
func (s *supply) furtherCut(year tx.Year, total tx.Tonnes) (tonnes tx.Tonnes) {
	if !domain.HasCorrections(s.v) {
		return 0
	}
	client := corrections.NewCorrectionsClient(s.v.Client.Conn())
	in := &corrections.ListAllocationCutsRequest{Entity: s.company.Id, Year: year}
	for _, c := range core.List(s.v, client.ListAllocationCuts, in, (*corrections.ListAllocationCutsResponse).GetCuts) {
		tonnes += total*tx.Tonnes(c.Percent)/100 - c.Withheld
	}
	return tonnes
}
