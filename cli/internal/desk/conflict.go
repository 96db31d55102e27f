package desk

import (
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// conflicts warns of what a dry run does not see: a draft works against the party's other requests, obligations or orders.
func (v *visit) conflicts(d *draft.Draft) (blocks []page.Block) {
	defer v.tolerate()() // a key that cannot read can still sign
	if d.Parts[0].Body.Party != v.self.Id {
		return nil
	}
	add := func(m *page.Message) {
		if v.err == nil && len(m.Lines) > 0 {
			blocks = append(blocks, m)
		}
	}
	operations := effective(d)
	add(v.crossedOrders(operations))
	if own := v.claimsOf(operations); len(own.spent)+len(own.handedIn) > 0 {
		var waiting []tx.Operation
		for _, r := range v.otherRequests(d) {
			waiting = append(waiting, r.unbooked()...)
		}
		var obligations []tx.Obligation
		if v.is(firms...) {
			obligations = v.obligations(&v.self)
		}
		if add(v.doubleClaims(own, v.claimsOf(waiting), obligations)); len(obligations) > 0 {
			add(v.growingShortfalls(operations, waiting, obligations))
		}
	}
	return blocks
}

// claims are the allowances that operations use up, by instrument, and the tonnes that they hand in, by year.
type claims struct {
	spent    map[string]tx.Tonnes
	handedIn map[tx.Year]tx.Tonnes
}

func (v *visit) claimsOf(operations []tx.Operation) claims {
	c := claims{map[string]tx.Tonnes{}, map[tx.Year]tx.Tonnes{}}
	for _, op := range operations {
		message := form.Message(&op).Addr().Interface()
		if instrument, tonnes := v.spends(message); tonnes > 0 {
			c.spent[instrument] += tonnes
		}
		switch o := message.(type) {
		case *tx.Surrender:
			c.handedIn[o.Year] += o.Tonnes
		case *tx.Offset:
			c.handedIn[o.Year] += o.Tonnes
		}
	}
	return c
}

func (v *visit) doubleClaims(own, waiting claims, obligations []tx.Obligation) *page.Message {
	m := &page.Message{Tone: page.Bad,
		Title: v.T("此业务与待签业务冲突，不能全部办成。",
			"This conflicts with waiting requests: not all can be booked in full."),
		Links: []page.Link{{Text: v.T("查看或撤回待签业务", "See or withdraw those requests"), Href: v.link("review")}}}
	for _, o := range obligations {
		this, others, left := own.handedIn[o.Year], waiting.handedIn[o.Year], stillDue(&o)-o.Submitted
		if this > 0 && others > 0 && this+others > left {
			m.Lines = append(m.Lines, v.T("%v年度尚须清缴%v，已有%v等待签署；加上本次将超出%v。",
				"For %v you owe %v, and %v already wait for a signature. With this one, that is %v too much.",
				o.Year, left, others, this+others-left))
		}
	}
	holdings := v.holdings(v.self.Id)
	for _, instrument := range slices.Sorted(maps.Keys(own.spent)) {
		this, others, free := own.spent[instrument], waiting.spent[instrument], available(new(holding(holdings, instrument)))
		if others > 0 && free > 0 && this+others > free {
			m.Lines = append(m.Lines, v.T("待签业务需要%v，可用持仓为%v（%v）；本次还需%v。",
				"Waiting requests need %v of your %v of %v, and this one needs %v.", others, free, instrument, this))
		}
	}
	return m
}

func (v *visit) growingShortfalls(operations, waiting []tx.Operation, obligations []tx.Obligation) *page.Message {
	m := &page.Message{Tone: page.Waiting, Title: v.T("本单位清缴还需要这些配额。", "You need these allowances for a surrender.")}
	before := v.outlookWith(&v.self, obligations, func() []tx.Operation { return waiting })
	after := v.outlookWith(&v.self, obligations, func() []tx.Operation { return slices.Concat(waiting, operations) })
	for _, p := range after.positions {
		if short := before.of(p.Year).Short(); p.Short() > short {
			m.Lines = append(m.Lines,
				v.T("%v年度的缺口将由%v增至%v。", "Your shortfall for %v grows from %v to %v.", p.Year, short, p.Short()))
		}
	}
	return m
}

// crossedOrders finds an own order that would buy at or above the price at which the party sells.
func (v *visit) crossedOrders(operations []tx.Operation) *page.Message {
	m := &page.Message{Tone: page.Bad, Title: v.T("本单位的买价不低于卖价。", "You would bid at least as much as you ask.")}
	o, ok := listedOrderOf(principal(operations))
	if !ok || !slices.ContainsFunc(operations, func(op tx.Operation) bool { return op.GetPlaceOrder() != nil }) {
		return m
	}
	for _, own := range v.openOrders() {
		if own.Kind == tx.Listed && own.Instrument == o.instrument && own.Side != o.side &&
			(own.Side == tx.Buy && own.LimitPrice >= o.limit || own.Side == tx.Sell && own.LimitPrice <= o.limit) {
			m.Lines = []string{v.T("此申报与本单位%v的反向申报价格交叉。两者不会相互成交，他人却可两边摘牌，赚取差价。",
				"This crosses your own order at %v. The two do not trade with each other, but others can take both at your cost.",
				own.LimitPrice)}
			m.Links = []page.Link{v.withdrawalLink(own.Reference)}
			break
		}
	}
	return m
}
