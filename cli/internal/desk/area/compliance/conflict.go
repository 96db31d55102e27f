package compliance

import (
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/taking"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// claimConflicts warns if a draft uses allowances that waiting requests or an obligation need.
func claimConflicts(v *core.Visit, d *draft.Draft) (blocks []*page.Message) {
	add := func(m *page.Message) {
		if v.Err == nil {
			blocks = append(blocks, m)
		}
	}
	operations := signing.Effective(d)
	if own := claimsOf(v, operations); len(own.spent)+len(own.handedIn) > 0 {
		var waiting []tx.Operation
		for _, r := range signing.OtherRequests(v, d) {
			waiting = append(waiting, r.Unbooked()...)
		}
		var obligations []tx.Obligation
		if v.Is(domain.Companies...) {
			obligations = listObligations(v, &v.Self)
		}
		add(doubleClaims(v, own, claimsOf(v, waiting), obligations))
		if len(obligations) > 0 {
			add(growingShortfalls(v, operations, waiting, obligations))
		}
	}
	return blocks
}

// claims are the allowances that operations use up, by instrument, and the tonnes that they hand in, by year.
type claims struct {
	spent    map[string]tx.Tonnes
	handedIn map[tx.Year]tx.Tonnes
}

func claimsOf(v *core.Visit, operations []tx.Operation) claims {
	c := claims{map[string]tx.Tonnes{}, map[tx.Year]tx.Tonnes{}}
	for _, op := range operations {
		if instrument, tonnes := spends(v, &op); tonnes > 0 {
			c.spent[instrument] += tonnes
		}
		switch o := form.Content(&op).(type) {
		case *tx.Surrender:
			c.handedIn[o.Year] += o.Tonnes
		case *tx.Offset:
			c.handedIn[o.Year] += o.Tonnes
		}
	}
	return c
}

func doubleClaims(v *core.Visit, own, waiting claims, obligations []tx.Obligation) *page.Message {
	m := &page.Message{Tone: page.Bad,
		Title: v.T("此业务与待签业务冲突，不能全部办成。",
			"This conflicts with waiting requests: not all can be booked in full."),
		Links: []page.Link{{Text: v.T("查看或撤回待签业务", "See or withdraw those requests"), Href: v.Link("review")}}}
	for _, o := range obligations {
		this, others, left := own.handedIn[o.Year], waiting.handedIn[o.Year], stillDue(&o)-o.Submitted
		if this > 0 && others > 0 && this+others > left {
			m.Lines = append(m.Lines, v.T("%v年度尚须清缴%v，已有%v等待签署；加上本次将超出%v。",
				"For %v you owe %v, and %v already wait for a signature. With this one, that is %v too much.",
				o.Year, left, others, this+others-left))
		}
	}
	holdings := domain.Holdings(v, v.Self.Id)
	for _, instrument := range slices.Sorted(maps.Keys(own.spent)) {
		this, others := own.spent[instrument], waiting.spent[instrument]
		free := domain.Available(new(domain.HoldingOf(holdings, instrument)))
		if others > 0 && free > 0 && this+others > free {
			m.Lines = append(m.Lines, v.T("待签业务需要%v，可用持仓为%v（%v）；本次还需%v。",
				"Waiting requests need %v of your %v of %v, and this one needs %v.", others, free, instrument, this))
		}
	}
	return m
}

func growingShortfalls(v *core.Visit, operations, waiting []tx.Operation, obligations []tx.Obligation) *page.Message {
	m := &page.Message{Tone: page.Waiting, Title: v.T("本单位清缴还需要这些配额。", "You need these allowances for a surrender.")}
	before := outlookWith(v, &v.Self, obligations, func() []tx.Operation { return waiting })
	after := outlookWith(v, &v.Self, obligations, func() []tx.Operation { return slices.Concat(waiting, operations) })
	for _, p := range after.positions {
		if short := before.of(p.Year).Short(); p.Short() > short {
			m.Lines = append(m.Lines,
				v.T("%v年度的缺口将由%v增至%v。", "Your shortfall for %v grows from %v to %v.", p.Year, short, p.Short()))
		}
	}
	return m
}

// spends returns the allowances of either holding that an operation uses up.
func spends(v *core.Visit, op *tx.Operation) (instrument string, tonnes tx.Tonnes) {
	if o := op.GetApplyBidding(); o != nil {
		return o.Instrument, o.Tonnes
	}
	if order := termsOf(v, op); order.Side == tx.Sell && order.Day >= v.Head.Day {
		return order.Instrument, order.Tonnes
	}
	return domain.SpentFromRegistry(v, op)
}

// termsOf describes an order of any kind. It returns the zero value for other messages, or if the offer or session is gone.
func termsOf(v *core.Visit, op *tx.Operation) taking.Terms {
	switch o := form.Content(&v.Catalog.Revealed(v, *op)[0]).(type) {
	case *tx.AcceptBlock:
		for _, offer := range domain.BlockOffers(v, "") {
			if offer.Order == o.Order {
				return taking.Terms{Day: o.Day, Instrument: o.Instrument, Side: offer.Side.Opposite(), Tonnes: o.Tonnes}
			}
		}
	case *tx.Bid:
		// Nothing has checked the session's name yet, so an error only means that the bid does not count.
		if out, err := v.Client.GetSession(v.Ctx, &api.GetSessionRequest{Session: o.Session}); err == nil {
			return taking.Terms{Day: out.Session.Day, Instrument: out.Session.Instrument, Side: tx.Buy, Tonnes: o.Tonnes}
		}
	}
	return taking.TermsOf(op)
}
