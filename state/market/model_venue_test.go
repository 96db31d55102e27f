package market_test

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

// modelHours are periods of a day, in minutes.
type modelHours [][2]int

var (
	usualHours = modelHours{{9*60 + 30, 11*60 + 30}, {13 * 60, 15 * 60}}
	blockHours = modelHours{{13 * 60, 15 * 60}}
)

func (m *model) markets() []*modelMarket { return []*modelMarket{m.allowances, m.ccer} }

// governing is the market whose hours apply. Before version 4, CCER had none of their own.
func (m *model) governing(market *modelMarket) *modelMarket {
	if m.version < 4 {
		return m.allowances
	}
	return market
}

// regularClose is the end of a market's hours. Block trades of allowances always run until 15:00.
func (m *model) regularClose(market *modelMarket) int {
	if m.governing(market) == m.allowances {
		return 15 * 60
	}
	return market.hours[len(market.hours)-1][1]
}

// ownClose is when a market's orders lapse.
func (m *model) ownClose(market *modelMarket) int {
	return max(m.regularClose(market), m.governing(market).extended)
}

// closes is when the day ends for both markets. One that is shut does not count.
func (m *model) closes() (minute int) {
	for _, market := range m.markets() {
		if market.overdue == nil {
			minute = max(minute, m.ownClose(market))
		}
	}
	return minute
}

func (m *model) inHours(market *modelMarket, kind tx.TradeKind) bool {
	hours := m.governing(market).hours
	if market == m.allowances && kind != tx.Listed {
		hours = blockHours
	}
	extension := [2]int{m.regularClose(market), m.governing(market).extended}
	return slices.ContainsFunc(append(modelHours{extension}, hours...), func(p [2]int) bool {
		return p[0] <= m.minute && m.minute < p[1]
	})
}

func (m *model) extend(market *modelMarket, until int) answer {
	switch closes := m.regularClose(market); {
	case m.governing(market) != market:
		return no(tx.WrongRole)
	case m.minute >= m.ownClose(market):
		return no(tx.DayAlreadyClosed)
	case until <= max(closes, market.extended):
		return no(tx.NothingChanged)
	case until > closes+240:
		return counted(tx.ExtensionTooLong, m.at(closes+240), m.at(until))
	case until <= m.minute:
		return no(tx.OutsideHours)
	}
	market.extended = until
	return accepted
}

// restricted names a party, and the authority that restricts it.
type restricted struct{ party, by string }

func (m *model) barred(party string, market *modelMarket) bool {
	return max(m.restrictions[restricted{party, "registry"}], m.restrictions[restricted{party, market.exchange}]) > 0
}

// restrict does not know what becomes of a seller's session. Before version 4, all restrictions are the registry's.
func (m *model) restrict(sender string, o *tx.RestrictAccount) answer {
	own := restricted{o.Party, sender}
	if m.version < 4 {
		own.by = "registry"
	}
	switch {
	case sender == m.ccer.exchange && m.version < 4:
		return no(tx.WrongRole)
	case own.by == m.allowances.exchange && o.Party == participant:
		return no(tx.UnknownCounterparty)
	case sender != "registry" && max(o.Restriction, m.restrictions[own]) == tx.NoUse:
		return no(tx.WrongRole)
	case o.Restriction == m.restrictions[own]:
		return no(tx.NothingChanged)
	}
	m.restrictions[own] = o.Restriction
	for _, standing := range m.orders {
		if standing.party == o.Party && standing.left > 0 && m.barred(o.Party, standing.of.market) {
			standing.end(tx.EventRemoved)
		}
		m.note("order spared by the "+sender, standing.party == o.Party && standing.left > 0 && o.Restriction > 0)
	}
	m.note("restriction lifted beside another",
		o.Restriction == 0 && (m.barred(o.Party, m.allowances) || m.barred(o.Party, m.ccer)))
	return accepted
}

// modelDay is a settled day, and how far its totals are reconciled.
type modelDay struct {
	day    tx.Day
	totals map[*modelMarket]tx.StateTotals
	// bankIsRight is about the bank's newest statement.
	bankIsRight bool
	reconciled  map[*modelMarket]bool
}

// lacks is the day whose totals keep a market from opening, or nil. A CCER book without trades needs only the bank's.
func (m *model) lacks(market *modelMarket) *modelDay {
	market = m.governing(market)
	last := m.last
	if last == nil || last.reconciled[market] || market == m.ccer && last.totals[market].Trades == 0 && last.bankIsRight {
		last = nil
	}
	return cmp.Or(market.overdue, last)
}

// begin opens the day if a market can trade, and shuts the other one.
func (m *model) begin() {
	if m.open = m.lacks(m.allowances) == nil || m.lacks(m.ccer) == nil; !m.open {
		return
	}
	for _, market := range m.markets() {
		market.overdue = m.lacks(market)
	}
}

func (m *model) reconcile(market *modelMarket, d *modelDay, exchangeIsRight bool) {
	d.reconciled[market] = exchangeIsRight && d.bankIsRight
	m.note(market.name+" totals differ", !d.reconciled[market])
	if d.reconciled[market] && market.overdue == d {
		market.overdue = nil
		m.note(market.name+" totals reconciled after a later day", d != m.last)
	}
}

// awayAlerts lists the price and the previous price of a product's listed trades of today that moved it too far.
func (m *model) awayAlerts(p *modelProduct) (all [][2]int64) {
	before := p.base
	for _, t := range p.history {
		if t.day != m.day || t.kind != tx.Listed {
			continue
		}
		if 1000*max(t.price-before, before-t.price) >= p.market.away*before {
			all = append(all, [2]int64{int64(t.price), int64(before)})
		}
		before = t.price
	}
	return all
}
