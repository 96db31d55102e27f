package market_test

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/state"
	"carbonledger/tx"
)

var restricting = []string{"registry", "exchange", "ccer-exchange"}

// changeVenues lets each exchange choose its hours and its alert threshold for the coming day.
func (g *game) changeVenues() {
	m := g.m
	set := func(market *modelMarket, name, value string) {
		g.decide(market.exchange, &tx.SetParameter{Name: name, Value: value, From: m.day})
	}
	for _, market := range m.markets() {
		if m.governing(market) != market || g.r.IntN(2) == 0 {
			continue
		}
		market.hours = oneOf(g, usualHours, modelHours{{9*60 + 30, 14 * 60}})
		if market == m.ccer && g.r.IntN(2) == 0 {
			market.hours = modelHours{{10 * 60, 12 * 60}, {13 * 60, 15*60 + 30}}
		}
		var periods []string
		for _, p := range market.hours {
			periods = append(periods, fmt.Sprintf("%s-%s", tx.Minute(p[0]), tx.Minute(p[1])))
		}
		set(market, market.hoursName, strings.Join(periods, " "))
		market.away = oneOf[tx.Fen](g, 1, 50, 120)
		set(market, market.awayName, fmt.Sprintf("%d/1000", int64(market.away)))
	}
}

// decide sends an authority's operation in a block of its own.
func (g *game) decide(authority string, message any) {
	g.t.Helper()
	g.accept(authority, message)
	g.decided.enter(authority, message)
}

// openDay reconciles the last day, sometimes late or with wrong totals, and moves the clock to the opening.
func (g *game) openDay() {
	m := g.m
	for _, market := range m.markets() {
		market.extended = 0
		if m.version < 4 || g.r.IntN(5) > 0 {
			g.catchUp(market)
		}
	}
	m.minute = 9*60 + 30
	g.accept("timekeeper", &tx.SetClock{Time: m.at(m.minute)})
	for m.begin(); ; m.begin() {
		if from := m.ccer.hours[0][0]; m.open && m.allowances.overdue != nil && m.minute < from { // a shut market's hours do not count
			m.minute = from
			g.accept("timekeeper", &tx.SetClock{Time: m.at(from)})
		}
		g.drain()
		if open := g.Head().OpenDay == m.day; open != m.open {
			g.failf("the ledger's day is open: %t, the model's: %t", open, m.open)
		}
		if m.open {
			return
		}
		m.note("both markets late", true)
		g.playBlock()
		g.reconcileDay(oneOf(g, m.markets()...))
	}
}

// catchUp reconciles what a market lacks, until it has everything or its totals differ.
func (g *game) catchUp(market *modelMarket) {
	for g.m.lacks(market) != nil && g.reconcileDay(market) {
	}
}

// reconcileDay sends the totals of the day that a market lacks, and reports whether they were right.
func (g *game) reconcileDay(market *modelMarket) bool {
	m := g.m
	market = m.governing(market)
	d, mistake := m.lacks(market), g.r.IntN(10)
	if m.version < 4 {
		mistake = -1
	}
	totals, settled := d.totals[market], g.settlement(d.day)
	if totals.Day = d.day; market == m.allowances {
		totals.Tradable = settled.Tradable
	}
	if !d.reconciled[m.allowances] && !d.reconciled[m.ccer] && d == m.last && !m.open {
		bank := &tx.StateTotals{Day: d.day, Money: settled.Money}
		if d.bankIsRight = mistake != 0 || d.bankIsRight; !d.bankIsRight {
			bank.Money++
		}
		g.decide("bank", bank)
		if m.lacks(market) != d {
			return true
		}
	}
	if mistake == 1 {
		totals.Tonnes++
	}
	g.decide(market.exchange, &totals)
	g.decide(market.registry, &tx.Reconcile{Day: d.day})
	m.reconcile(market, d, mistake != 1)
	after := g.settlement(d.day)
	if after.Reconciled != d.reconciled[m.allowances] || after.Ccer.GetReconciled() != d.reconciled[m.ccer] {
		g.failf("the settlement is %v, and the model has reconciled %v", &after, d.reconciled)
	}
	return d.reconciled[market]
}

// govern restricts a party, lifts a restriction, extends the hours, or freezes units.
func (g *game) govern(party string, p *modelProduct) (string, any, answer) {
	m := g.m
	hasSession := func(party string) bool {
		return slices.ContainsFunc(m.sessions, func(s *modelSession) bool { return s.seller == party && !s.ended })
	}
	barred := slices.DeleteFunc(slices.Clone(g.traders), func(party string) bool {
		return !m.barred(party, m.allowances) && !m.barred(party, m.ccer)
	})
	authority := oneOf(g, restricting...)
	o := &tx.RestrictAccount{Party: party, Document: "d"}
	switch n := g.r.IntN(16); {
	case n < 1 && m.open:
		until := oneOf(g, 15*60, 15*60+30, 16*60, 20*60)
		return p.market.exchange, &tx.ExtendHours{Day: m.day, Until: tx.Minute(until), Document: "d"}, m.extend(p.market, until)
	case n < 3 && m.version >= 4 && m.open && !hasSession(party) && (p.isCCER() || party != participant):
		locked := m.position(party, p).lockedUnits
		freeze := &tx.Freeze{Party: party, Instrument: p.name, Document: fmt.Sprint("f", g.Sent)}
		freeze.Tonnes = max(1, m.free(party, p)+oneOf(g, 1, locked/2, locked, locked+1))
		return "court", freeze, m.freeze(freeze)
	case n < 5 && !hasSession(party):
		if len(barred) > 0 && !hasSession(barred[0]) {
			o.Party = barred[0]
		}
		o.Restriction = oneOf(g, tx.NoTrading, tx.NoTrading, tx.NoUse)
	case n < 12 && len(barred) > 0:
		o.Party = oneOf(g, barred...)
	case m.version >= 4:
		return g.withdrawSome(party, p)
	}
	return authority, o, m.restrict(authority, o)
}

func (g *game) withdrawSome(party string, p *modelProduct) (string, any, answer) {
	if len(g.m.orders) > 0 {
		newest := g.m.orders[len(g.m.orders)-1]
		party, p = newest.party, oneOf(g, newest.of, newest.of, p)
	}
	o, keys := &tx.WithdrawAllOrders{Bids: g.r.IntN(2) == 0}, oneOf[keySet](g, 1, 2, 3)
	if keys != 3 {
		o.Key = new(traderKeys(party, keys)[0].Public())
		p = oneOf(g, p, nil)
	}
	if p != nil {
		o.Instrument = p.name
	}
	if g.rarely() {
		o.Key = new(persons("bank")[0].Public())
		return party, o, no(tx.OrderKeyUnknown)
	}
	return party, o, g.m.withdrawSome(party, p, keys, o.Bids)
}

// lapseTime is 0, or a time of the day that may have passed.
func (g *game) lapseTime() tx.Instant {
	if g.m.version < 4 || g.r.IntN(5) > 0 {
		return 0
	}
	return g.m.at(g.m.minute+oneOf(g, 0, 1, 30, 31, 60, 400)) + oneOf[tx.Instant](g, 0, 0, 1)
}

// liftFreezes checks what the day's freezes got, and returns it.
func (g *game) liftFreezes() {
	for _, f := range g.m.freezes {
		g.view(func(v *state.View) {
			missing, err := v.FreezeShortfall(f.Document)
			if g.must(err); missing.Tonnes != f.Tonnes-f.taken {
				g.failf("the freeze %v lacks %d t, in the model %d t", f.Freeze, missing.Tonnes, f.Tonnes-f.taken)
			}
		})
		if f.taken == 0 {
			continue
		}
		g.accept("court", &tx.Unfreeze{Freeze: f.Document, Tonnes: f.taken})
		if g.m.products[f.Instrument].frozen[f.Party] -= f.taken; f.Instrument != cea {
			continue
		}
		if lift := (&tx.RestrictAccount{Party: f.Party, Document: "d"}); g.m.restrict("registry", lift) == accepted {
			g.decide("registry", lift)
		}
		g.accept(f.Party, &tx.MoveHolding{Instrument: cea, Tonnes: f.taken, To: tx.TradingAvailable})
	}
	g.m.freezes = nil
}

// compareAlerts checks that each market is watched with its own threshold.
func (g *game) compareAlerts() {
	got := map[string][][2]int64{}
	g.view(func(v *state.View) {
		alerts, err := v.Alerts(g.m.day)
		g.must(err)
		for _, a := range alerts {
			if a.Kind == tx.AlertAway {
				got[a.Instrument] = append(got[a.Instrument], [2]int64{a.Value, a.Base})
			}
		}
	})
	for name, p := range g.m.products {
		if want := g.m.awayAlerts(p); !slices.Equal(got[name], want) {
			g.failf("%s has the alerts %v, in the model %v", name, got[name], want)
		}
		g.m.note(p.market.name+" alert", len(got[name]) > 0)
	}
}
