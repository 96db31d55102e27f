package market_test

import (
	"fmt"

	"carbonledger/state"
	"carbonledger/tx"
)

// The invariants of version 4 judge the ledger by its own answers, and not by the model. Version 3 must break each.
const (
	failedTrade      = "a matched trade failed"
	weakRestriction  = "an authority weakened another's restriction"
	foreignHours     = "an exchange changed the other market's hours"
	foreignExtension = "an exchange extended the other market's hours"
	foreignTotals    = "a market traded without its own registry's reconciliation"
)

var invariants = []string{failedTrade, weakRestriction, foreignHours, foreignExtension, foreignTotals}

func (g *game) broken(invariant, format string, args ...any) {
	g.t.Helper()
	if g.m.version >= 4 {
		g.failf("%s: %s", invariant, fmt.Sprintf(format, args...))
	}
	g.m.note("version 3: "+invariant, g.m.version == 3)
}

// decisions files the operations that the ledger accepted under their senders.
type decisions struct {
	restrictions map[restricted]tx.Restriction
	hours        map[string]string
	extensions   map[string]tx.ExtendHours
	// unreconciled has, by registry, the last day on which its market traded, until it reconciles that day.
	unreconciled map[string]tx.Day
}

func newDecisions() decisions {
	const usual = "09:30-11:30 13:00-15:00"
	return decisions{
		restrictions: map[restricted]tx.Restriction{}, hours: map[string]string{"exchange": usual, "ccer-exchange": usual},
		extensions: map[string]tx.ExtendHours{}, unreconciled: map[string]tx.Day{},
	}
}

func (d *decisions) enter(sender string, message any) {
	switch o := message.(type) {
	case *tx.RestrictAccount:
		d.restrictions[restricted{o.Party, sender}] = o.Restriction
	case *tx.SetParameter:
		if o.Name == "hours.listed" || o.Name == "hours.ccer" {
			d.hours[sender] = o.Value
		}
	case *tx.ExtendHours:
		d.extensions[sender] = *o
	case *tx.Reconcile:
		if d.unreconciled[sender] == o.Day {
			delete(d.unreconciled, sender)
		}
	}
}

// checkAuthorities: what an authority has decided stands until it decides otherwise.
func (g *game) checkAuthorities() {
	g.view(func(v *state.View) {
		for k, decided := range g.decided.restrictions {
			p, _, err := v.Party(k.party)
			if g.must(err); p.RestrictionAt(institutions[k.by]) < decided {
				g.broken(weakRestriction, "the %s has set %s on %v", k.by, decided, &p)
			}
		}
		outlook, err := v.MarketOutlook()
		g.must(err)
		for i, market := range g.m.markets() {
			status, extension := outlook.Venues[i], g.decided.extensions[market.exchange]
			if status.Hours != g.decided.hours[market.exchange] {
				g.broken(foreignHours, "%v", &status)
			}
			if extension.Day != g.m.day {
				extension.Until = 0
			}
			if status.ExtendedUntil != extension.Until {
				g.broken(foreignExtension, "%v", &status)
			}
		}
	})
}

// checkDay: every trade of the day has settled, and its market had reconciled its previous trades.
func (g *game) checkDay() {
	for _, t := range g.trades(g.m.day) {
		if t.State != tx.TradeSettled {
			g.broken(failedTrade, "%v", &t)
		}
		registry := g.m.products[t.Instrument].market.registry
		if day := g.decided.unreconciled[registry]; day != 0 && day != t.Day {
			g.broken(foreignTotals, "the %s has not reconciled %s", registry, day)
		}
		g.decided.unreconciled[registry] = t.Day
	}
}
