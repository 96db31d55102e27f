package sim

import (
	"maps"
	"slices"
	"strings"

	"carbonledger/tx"
)

// From version 4 on, each market has its own restrictions, hours and totals. The CCER book never trades here.

func (m *model) separateVenues() bool { return m.founding.ProtocolVersion >= 4 }

// restrictions are an account's, by authority. Before version 4 there is only the registry's.
type restrictions struct{ registry, exchange, ccerExchange tx.Restriction }

func (r restrictions) strictest() tx.Restriction { return max(r.registry, r.exchange, r.ccerExchange) }
func (r restrictions) barAllowances() bool       { return max(r.registry, r.exchange) >= tx.NoTrading }
func (r restrictions) barCCER() bool             { return max(r.registry, r.ccerExchange) >= tx.NoTrading }

// exceed reports whether any authority is stricter than in others.
func (r restrictions) exceed(others restrictions) bool {
	return r.registry > others.registry || r.exchange > others.exchange || r.ccerExchange > others.ccerExchange
}

// ownRestriction is the one that an authority changes.
func (m *model) ownRestriction(r *restrictions, authority tx.Role) *tx.Restriction {
	switch {
	case m.separateVenues() && authority == tx.Exchange:
		return &r.exchange
	case m.separateVenues() && authority == tx.CCERExchange:
		return &r.ccerExchange
	}
	return &r.registry
}

func (m *model) restrict(o *tx.RestrictAccount) verdict {
	p, authority := m.parties[o.Party], m.parties[m.body.Party].role
	own := m.ownRestriction(&p.restrictions, authority)
	switch {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case !m.trader(o.Party):
		return refuse(tx.UnknownCounterparty)
	case authority != tx.Registry && (o.Restriction == tx.NoUse || *own == tx.NoUse):
		return refuse(tx.WrongRole)
	case o.Restriction == *own:
		return refuse(tx.NothingChanged)
	}
	if *own = o.Restriction; p.restrictions.barAllowances() {
		m.stop(p.id, tx.Buy, tx.Sell)
	}
	set(m, m.parties, p.id, p)
	return fine
}

// inheritHours starts the CCER market with the listed hours of the genesis document.
func (m *model) inheritHours() {
	if m.separateVenues() && m.parameters["hours.ccer"] == nil {
		m.parameters["hours.ccer"] = m.parameters["hours.listed"]
	}
}

// extension names the added hours of a market on a day.
type extension struct {
	ccer bool
	day  tx.Day
}

// withinHours reports whether the ledger's time lies in the hours of a trade method, or in an extension.
func (m *model) withinHours(method string, added extension) bool {
	at := int64(m.now-m.today().Start()) / 60_000
	for part := range strings.FieldsSeq(m.parameter("hours."+method, added.day)) {
		from, to, _ := strings.Cut(part, "-")
		if at >= minuteOf(from) && at < minuteOf(to) {
			return true
		}
	}
	return at >= m.extended[added][0] && at < m.extended[added][1]
}

// ccerMarketRuns stands before every trade of CCER from version 4 on. It needs no open day.
func (m *model) ccerMarketRuns() verdict {
	switch {
	case !m.separateVenues():
	case !m.tradesOn(m.today()):
		return refuse(tx.NotBusinessDay)
	case !m.withinHours("ccer", extension{true, m.today()}):
		return refuse(tx.OutsideHours)
	case m.suspended["CCER.*"]:
		return refuse(tx.TradingSuspended)
	}
	return fine
}

// withdrawSelected is WithdrawAllOrders with an instrument or a key.
func (m *model) withdrawSelected(o *tx.WithdrawAllOrders) verdict {
	if _, known := m.vintage[o.Instrument]; o.Instrument != "" && !known {
		return refuse(tx.UnknownInstrument)
	}
	if o.Key != nil && m.owners[o.Key.String()].party != m.body.Party {
		return refuse(tx.OrderKeyUnknown)
	}
	m.endOrders(m.body.Party, func(_ of, r order) bool {
		return (o.Instrument == "" || o.Instrument == r.instrument) && (o.Key == nil || o.Key.String() == r.key) &&
			(o.Bids || r.kind != tx.Bidding)
	})
	return fine
}

// unsold is what a freeze can take. Before version 4, that includes sold units.
func (m *model) unsold(party, code string) int64 {
	u := m.units[of{party, code}]
	n := u.registry + u.trading + u.locked
	for _, t := range m.trades {
		if t.seller == party && t.instrument == code && m.separateVenues() {
			n -= t.tonnes
		}
	}
	return n
}

// ccerTotals mostly reconciles the CCER book, whose right totals are 0.
func (w *workload) ccerTotals() request {
	days := append(slices.Sorted(maps.Keys(w.m.settlements)), w.m.today())
	day := pick(w, days[max(0, len(days)-3):]...)
	if w.some(50) {
		return ask("ccer-registry", &tx.Reconcile{Day: day})
	}
	return ask("ccer-exchange", pick(w,
		&tx.StateTotals{Day: day}, &tx.StateTotals{Day: day}, &tx.StateTotals{Day: day, Tonnes: 1}, &tx.StateTotals{Day: day, Money: 1}))
}

func (w *workload) withdrawSelected() request {
	name := of{w.entity(), "none"}
	if len(w.m.queue) > 0 {
		name = pick(w, w.m.queue...)
	}
	o := &tx.WithdrawAllOrders{Instrument: pick(w, "", w.m.orders[name].instrument, w.code()), Bids: w.some(50)}
	if o.Instrument == "" || w.some(40) {
		o.Key = new(w.any(w.m.parties[pick(w, name.party, name.party, name.party, "bank")])[0].Public())
	}
	return ask(name.party, o)
}
