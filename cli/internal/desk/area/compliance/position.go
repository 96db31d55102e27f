package compliance

import (
	"cmp"
	"maps"
	"slices"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/cover"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// position is a company's progress in covering one obligation. All advice is derived from it.
type position struct {
	tx.Obligation
	// Need is what is not surrendered, applied for or in signing.
	cover.Need
	deadline tx.Day
	// signing is the quantity in surrenders and offsets that wait for a signature.
	signing tx.Tonnes
	// allocationUnknown is set while the year's allocation is still to come, and cannot be computed.
	allocationUnknown bool
	// vintages are the holdings that count for the year, oldest first.
	vintages []vintageHolding
	// ready is what the company holds of them, less what debts and earlier years need.
	ready tx.Tonnes
	// forDebts and forEarlier are reserved for debts and earlier years. locked is sold, or in an irrevocable sale.
	forDebts, forEarlier, locked tx.Tonnes
}

type vintageHolding struct {
	tx.Holding
	vintage tx.Year
}

// debt is what was allocated in excess of one vintage.
type debt struct {
	cover.Need
	instrument string
	// receivable is owed already. The rest is an expected claw-back.
	receivable tx.Tonnes
}

// outlook is a company's positions, oldest first, and its debts. They compete for the same allowances.
type outlook struct {
	positions []*position
	debts     []*debt
}

// of returns the position of a year, or nil.
func (o *outlook) of(year tx.Year) *position {
	return core.Find(o.positions, func(p *position) bool { return p.Year == year })
}

func stillDue(o *tx.Obligation) tx.Tonnes { return o.Due - domain.Covered(o) - o.Deducted }

// pays reports whether a vintage covers obligations of a year.
func pays(parameters map[string]string, vintage, year tx.Year) bool {
	table, _ := rule.ParsePayable(parameters["obligation.vintages"])
	return slices.ContainsFunc(table, func(p rule.Payable) bool {
		return p.From <= year && year <= p.Until && p.First <= vintage && vintage <= cmp.Or(p.Last, year)
	})
}

// readOutlook computes a company's positions from its obligations, newest first. Only its own desk sees its orders, its
// trades and what waits for a signature.
func readOutlook(v *core.Visit, company *tx.Party, obligations []tx.Obligation) *outlook {
	return outlookWith(v, company, obligations, func() []tx.Operation { return signing.InFlight(v) })
}

// outlookWith computes the outlook on the assumption that the given operations wait for a signature.
func outlookWith(v *core.Visit, company *tx.Party, obligations []tx.Obligation, inFlight func() []tx.Operation) *outlook {
	s := newSupply(v, company)
	for _, o := range slices.Backward(obligations) {
		p := &position{Obligation: o}
		p.Tonnes = max(0, stillDue(&o)-o.Submitted)
		last := v.Head.Day.Year() - 1
		expired := v.Head.ProtocolVersion >= domain.OwnYearSince && o.Year < last && !pays(s.parameters, o.Year, last)
		replaceable := expired && stillDue(&o) > 0 && openSupplements(v, company.Id, o.Year) == stillDue(&o)
		p.Accepts = func(vintage tx.Year) bool {
			return pays(s.parameters, vintage, o.Year) || replaceable && pays(s.parameters, vintage, last)
		}
		share := domain.ParameterShare(s.parameters["offset.share"])
		p.MaxCredits = tx.Tonnes(share.Of(int64(o.Due))) - o.Offset - o.OffsetSubmitted
		if stillDue(&o) > 0 {
			p.deadline = nextDeadline(v, company.Id, o.Year, stillDue(&o), domain.Deadline(s.parameters, o.Year))
		}
		s.positions = append(s.positions, p)
	}
	s.collect(inFlight)
	var needs []*cover.Need
	for _, vintage := range slices.Sorted(maps.Keys(s.owed)) {
		if d := s.owed[vintage]; d.Tonnes > 0 {
			d.Accepts = func(other tx.Year) bool { return other == vintage }
			s.debts, needs = append(s.debts, d), append(needs, &d.Need)
		}
	}
	for _, p := range s.positions {
		needs = append(needs, &p.Need)
	}
	cover.Assign(needs, s.lots)
	for i, p := range s.positions {
		for _, h := range s.holdings {
			if p.Accepts(h.vintage) {
				p.vintages = append(p.vintages, h)
				p.ready += s.free[h.Instrument]
				p.locked += max(0, h.Locked-s.onSale[h.Instrument])
			}
		}
		p.forDebts, p.forEarlier = p.yieldTo(needs[:len(s.debts)]), p.yieldTo(needs[len(s.debts):][:i])
	}
	return &s.outlook
}

// yieldTo returns the usable tonnes that other needs have taken, and removes the held ones from p.ready.
func (p *position) yieldTo(others []*cover.Need) (taken tx.Tonnes) {
	for _, other := range others {
		for _, l := range other.Lots {
			if !p.Accepts(l.Vintage) {
				continue
			}
			taken += l.Tonnes
			if l.Source == cover.Held {
				p.ready -= l.Tonnes
			}
		}
	}
	return taken
}

// proposed returns how much to surrender of a vintage now.
func (p *position) proposed(vintage tx.Year) (tonnes tx.Tonnes) {
	for _, l := range p.Lots {
		if l.Source == cover.Held && l.Vintage == vintage {
			tonnes += l.Tonnes
		}
	}
	return tonnes
}

// awaited returns the tonnes that a position counts on, although an authority has yet to act.
func (p *position) awaited() tx.Tonnes {
	return p.From[cover.AtProvince] + p.From[cover.Carried] + p.From[cover.Allocation]
}

// listObligations lists a company's non-zero obligations, newest first.
func listObligations(v *core.Visit, company *tx.Party) (all []tx.Obligation) {
	for _, year := range obligationYears(v) {
		all = append(all, core.List(v, v.Client.ListObligations, &api.ListObligationsRequest{Year: year, Entity: company.Id},
			(*api.ListObligationsResponse).GetObligations)...)
	}
	return slices.DeleteFunc(all, func(o tx.Obligation) bool { return o.Due == 0 })
}

func findObligation(l *core.Lookup, company string, year tx.Year) tx.Obligation {
	out := core.Fetch(l, l.Visit.Client.ListObligations, &api.ListObligationsRequest{Year: year, Entity: company})
	return append(out.GetObligations(), tx.Obligation{})[0]
}

// obligationDetails returns the details of a company's obligation for a year, or for all years if year is 0.
func obligationDetails(v *core.Visit, company string, year tx.Year) []tx.ObligationDetail {
	if !domain.HasCorrections(v) {
		return nil
	}
	details, err := corrected.Details(v.Ctx, v.Client, company, year)
	v.Fail(err)
	return details
}

// openSupplements returns the tonnes that corrections have added to an obligation and that are still due.
func openSupplements(v *core.Visit, company string, year tx.Year) (sum tx.Tonnes) {
	for _, d := range obligationDetails(v, company, year) {
		for _, s := range d.Supplements {
			sum += s.Open
		}
	}
	return sum
}

// nextDeadline returns the earliest deadline of a company's missing tonnes: that of a supplement, or else ofYear.
func nextDeadline(v *core.Visit, company string, year tx.Year, missing tx.Tonnes, ofYear tx.Day) tx.Day {
	var days []tx.Day
	for _, d := range obligationDetails(v, company, year) {
		for _, s := range d.Supplements {
			missing -= s.Open
			if s.Open > 0 {
				days = append(days, s.Deadline)
			}
		}
	}
	if len(days) == 0 || missing > 0 && ofYear != 0 {
		days = append(days, ofYear)
	}
	return slices.Min(days)
}
