package state_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/state"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// simVenue names a market's authorities, and what its exchange controls.
type simVenue struct {
	name, exchange, registry string
	role                     tx.Role
	// sample is one of its instruments.
	sample string
	// hours are its parameters of hours, that of listed trading first.
	hours       []string
	away, grace string
}

var simVenues = []*simVenue{
	{
		name: "allowance", exchange: "exchange", registry: "registry", role: tx.Exchange, sample: "CEA24",
		hours: []string{"hours.listed", "hours.block", "hours.bidding"}, away: "alert.away", grace: "outage.grace",
	},
	{
		name: "ccer", exchange: "ccer-exchange", registry: "ccer-registry", role: tx.CCERExchange, sample: simListedBatch,
		hours: []string{"hours.ccer"}, away: "alert.ccer.away", grace: "outage.ccer.grace",
	},
}

func simVenueOf(code string) *simVenue {
	if simIsCCER(code) {
		return simVenues[1]
	}
	return simVenues[0]
}

// simRestricting are the authorities that restrict accounts.
var simRestricting = []string{"registry", "exchange", "ccer-exchange"}

// simDecision names something that one authority has decided, such as a party's restriction.
type simDecision[K comparable] struct {
	by    string
	about K
}

// simAuthorities files each accepted decision under its sender, so that no other sender can change it.
type simAuthorities struct {
	// separate is set once the authorities must be independent.
	separate     bool
	restrictions map[simDecision[string]]tx.Restriction
	settings     map[simDecision[string]][]tx.SetParameter
	suspensions  map[simDecision[string]]bool // of an instrument, or with "" of the market
	extensions   map[simDecision[tx.Day]]tx.Minute
	totals       map[simDecision[tx.Day]]*tx.StateTotals
	reconciled   map[simDecision[tx.Day]]bool
	// owed are the days that a registry must reconcile before its market trades again.
	owed []simDecision[tx.Day]
}

func newSimAuthorities() simAuthorities {
	return simAuthorities{
		restrictions: map[simDecision[string]]tx.Restriction{}, settings: map[simDecision[string]][]tx.SetParameter{},
		suspensions: map[simDecision[string]]bool{}, extensions: map[simDecision[tx.Day]]tx.Minute{},
		totals: map[simDecision[tx.Day]]*tx.StateTotals{}, reconciled: map[simDecision[tx.Day]]bool{},
	}
}

func simBy[K comparable](authority string, about K) simDecision[K] {
	return simDecision[K]{authority, about}
}

func (a *simAuthorities) set(authority string, o tx.SetParameter) {
	k := simBy(authority, o.Name)
	a.settings[k] = append(a.settings[k], o)
}

var simDefaults = func() map[string]string {
	all := map[string]string{}
	for _, p := range state.Parameters() {
		all[p.Name] = p.Default
	}
	return all
}()

func (a *simAuthorities) setting(v *simVenue, name string, day tx.Day) string {
	newest := tx.SetParameter{Value: simDefaults[name]}
	for _, o := range a.settings[simBy(v.exchange, name)] {
		if o.From <= day && o.From >= newest.From {
			newest = o
		}
	}
	return newest.Value
}

// barred reports whether the registry or a market's exchange has restricted a party.
func (a *simAuthorities) barred(party string, v *simVenue) bool {
	return max(a.restrictions[simBy("registry", party)], a.restrictions[simBy(v.exchange, party)]) != tx.Unrestricted
}

func (a *simAuthorities) inHours(v *simVenue, kind tx.TradeKind, now tx.Instant) bool {
	day, name := now.Day(), v.hours[0]
	if kind == tx.BlockTrade && len(v.hours) > 1 {
		name = v.hours[1]
	}
	at := func(text string) tx.Instant { return day.At(simMust(tx.ParseMinute(text))) }
	var end string
	for period := range strings.FieldsSeq(a.setting(v, name, day)) {
		from, until, _ := strings.Cut(period, "-")
		if at(from) <= now && now < at(until) {
			return true
		}
		end = until
	}
	return at(end) <= now && now < day.At(a.extensions[simBy(v.exchange, day)])
}

// hasClosed reports whether a market's own hours of the day are over.
func (a *simAuthorities) hasClosed(v *simVenue, now tx.Instant) bool {
	day := now.Day()
	end := a.extensions[simBy(v.exchange, day)]
	for _, name := range v.hours {
		hours := a.setting(v, name, day)
		end = max(end, simMust(tx.ParseMinute(hours[strings.LastIndex(hours, "-")+1:])))
	}
	return a.separate && day.At(end) <= now
}

// enterBlock books what a block did apart from its operations.
func (r *simRun) enterBlock() {
	for range r.trades[len(r.books.matchedUnder):] {
		r.books.matchedUnder = append(r.books.matchedUnder, r.blockVersion)
	}
	a, allowances, ccer := &r.authorities, simVenues[0], simVenues[1]
	if !a.separate && r.blockVersion >= min(r.version, simFinalVersion) {
		a.separate = true
		for own, shared := range map[string]string{ccer.hours[0]: allowances.hours[0], ccer.away: allowances.away} {
			a.settings[simBy(ccer.exchange, own)] = slices.Clone(a.settings[simBy(allowances.exchange, shared)])
		}
	}
	for _, s := range r.settlements[len(r.previous.settlements):] {
		for _, v := range simVenues {
			if a.separate && r.totalsOf(v, s.Day).Trades > 0 {
				a.owed = append(a.owed, simBy(v.registry, s.Day))
			}
		}
	}
}

// enterDecision books an authority's operation.
func (r *simRun) enterDecision(e simEvent) {
	a := &r.authorities
	switch e.Name() {
	case "RestrictAccount":
		authority, o := e.sender, e.GetRestrictAccount()
		if !a.separate {
			authority = "registry"
		}
		a.restrictions[simBy(authority, o.Party)] = o.Restriction
	case "SetParameter":
		a.set(e.sender, *e.GetSetParameter())
	case "SuspendTrading":
		a.suspensions[simBy(e.sender, e.GetSuspendTrading().Instrument)] = e.GetSuspendTrading().Suspended
	case "ExtendHours":
		a.extensions[simBy(e.sender, e.GetExtendHours().Day)] = e.GetExtendHours().Until
	case "StateTotals":
		a.totals[simBy(e.sender, e.GetStateTotals().Day)] = e.GetStateTotals()
	case "Reconcile":
		day := e.GetReconcile().Day
		v := *simFind(simVenues, func(v **simVenue) bool { return (*v).registry == e.sender })
		a.reconciled[simBy(e.sender, day)] = a.totals[simBy(v.exchange, day)].Equal(r.totalsOf(v, day)) &&
			a.totals[simBy("bank", day)].GetMoney() == r.settlement(day).Money
	}
}

// totalsOf is the right statement of an exchange. It adds up the trades itself.
func (s *simSnapshot) totalsOf(v *simVenue, day tx.Day) *tx.StateTotals {
	o := &tx.StateTotals{Day: day}
	for _, t := range s.trades {
		if t.Day == day && simVenueOf(t.Instrument) == v {
			o.Trades, o.Tonnes, o.Amount = o.Trades+1, o.Tonnes+t.Tonnes, o.Amount+t.Amount
		}
	}
	if v == simVenues[0] {
		o.Tradable = s.settlement(day).Tradable
	}
	return o
}

func (s *simSnapshot) settlement(day tx.Day) *tx.DaySettlement {
	return simFind(s.settlements, func(d *tx.DaySettlement) bool { return d.Day == day })
}

// simControls are the values that an exchange controls, by what they mean.
type simControls map[string]any

var simControlRanges = append(
	simRanges(market.Subject.Records, "suspension", "extension", "start of version 4"), rule.RangeParameter)

// observeControls reads what the ledger shows of each market today.
func (r *simRun) observeControls(v *state.View) {
	r.controls = map[*simVenue]simControls{}
	for i, status := range simMust(v.MarketOutlook()).Venues {
		venue := simVenues[i]
		c := simControls{"hours": status.Hours, "extension": status.ExtendedUntil}
		book, known, err := v.BookStatus(venue.sample)
		if r.script.must(err); known {
			c["suspension"], c["suspension of one instrument"] = book.MarketSuspended, book.Suspended
		}
		if r.blockVersion >= simFinalVersion {
			c["alert threshold"], c["protection"] = v.Source().Parameter(venue.away, r.head.Day), status.ProtectedUntil
		}
		r.controls[venue] = c
	}
}

func (r *simRun) decidedControls(v *simVenue) simControls {
	a, day := &r.authorities, r.head.Day
	return simControls{
		"hours": a.setting(v, v.hours[0], day), "extension": a.extensions[simBy(v.exchange, day)],
		"suspension": a.suspensions[simBy(v.exchange, "")], "suspension of one instrument": a.suspensions[simBy(v.exchange, v.sample)],
		"alert threshold": a.setting(v, v.away, day), "protection": r.protectedUntil(v),
	}
}

// checkAuthority checks that an authority's decision stays in force until it decides otherwise, and that every trade
// obeys it.
func (r *simRun) checkAuthority() {
	r.checkRestrictions()
	for _, v := range simVenues {
		want := r.decidedControls(v)
		for _, name := range slices.Sorted(maps.Keys(r.controls[v])) {
			if got := r.controls[v][name]; got != want[name] {
				r.failf("the "+v.name+" market has the "+name+" %v, but its exchange decided on %v", got, want[name])
			}
		}
	}
	r.checkTotals()
	for _, t := range r.trades[len(r.previous.trades):] {
		v := simVenueOf(t.Instrument)
		for _, k := range r.authorities.owed {
			if k.by == v.registry && k.about < t.Day && !r.authorities.reconciled[k] {
				r.failf("the "+v.name+" market trades, although its registry has not reconciled %s", k.about)
			}
		}
		if t.Kind != tx.Bidding { // a session's trades are booked after its end
			r.checkAdmitted(t.Kind, t.Instrument, t.Buy.Party, t.Sell.Party)
		}
	}
	for _, e := range r.events {
		if o := e.GetRecordCCERTrade(); o != nil {
			r.checkAdmitted(o.Method, o.Batch, o.Buyer, o.Seller)
		}
		if o := e.GetTradeCCER(); o != nil {
			r.checkAdmitted(tx.BlockTrade, o.Batch, o.Buyer, o.Seller)
		}
		if !r.previous.busy && (e.sender == "exchange" || e.sender == "ccer-exchange") {
			r.checkOtherMarketSpared(e)
		}
	}
}

func (r *simRun) checkRestrictions() {
	decided := r.authorities.restrictions
	roles := []tx.Role{tx.Registry, tx.Exchange, tx.CCERExchange}
	for i := range r.parties {
		p := &r.parties[i]
		for n, authority := range simRestricting {
			own := decided[simBy(authority, p.Id)]
			if got := p.RestrictionAt(roles[n]); got < own || p.Restriction < own {
				r.failf("the "+authority+" has set %s on %s, but %s holds", own, p.Id, min(got, p.Restriction))
			}
			if got := p.RestrictionBy(roles[n]); got != own && r.blockVersion >= simFinalVersion {
				r.failf("the "+authority+" has set %s on %s, but the ledger has %s", own, p.Id, got)
			}
		}
	}
	for _, e := range r.events {
		for _, authority := range simRestricting {
			if o := e.GetMergeAccounts(); o != nil && decided[simBy(authority, o.From)] > decided[simBy(authority, o.To)] {
				r.failf("a merger freed %s from the restriction of the "+authority, o.From)
			}
			o := e.GetTransferByLaw()
			if o.GetKind() != tx.Succession || authority == e.sender {
				continue
			}
			applies := authority == "registry" || authority == simVenueOf(o.Instrument).exchange
			if applies && decided[simBy(authority, o.From)] > decided[simBy(authority, o.To)] {
				r.failf("a succession freed %s from the restriction of the "+authority, o.From)
			}
		}
	}
}

func (r *simRun) checkTotals() {
	a := &r.authorities
	for _, s := range r.settlements {
		stated, reconciled := []*tx.StateTotals{s.Exchange, s.Ccer.GetExchange()}, []bool{s.Reconciled, s.Ccer.GetReconciled()}
		for i, v := range simVenues {
			if !stated[i].Equal(a.totals[simBy(v.exchange, s.Day)]) || reconciled[i] != a.reconciled[simBy(v.registry, s.Day)] {
				r.failf("the "+v.name+" totals of %s are not what its exchange and its registry sent: %v", s.Day, &s)
			}
		}
	}
}

// checkAdmitted judges a trade by the decisions of its own market.
func (r *simRun) checkAdmitted(kind tx.TradeKind, code, buyer, seller string) {
	a, v, why := &r.authorities, simVenueOf(code), ""
	switch {
	case a.barred(buyer, v) || a.barred(seller, v):
		why = "despite a restriction"
	case a.suspensions[simBy(v.exchange, "")] || a.suspensions[simBy(v.exchange, code)]:
		why = "during a suspension"
	case !a.inHours(v, kind, r.head.Time):
		why = "outside the hours of its market"
	default:
		return
	}
	r.failf("%s sold %s to %s "+why, seller, code, buyer)
}

func (r *simRun) checkOtherMarketSpared(e simEvent) {
	for _, o := range r.orderEvents {
		if o.Kind == tx.EventRemoved && simVenueOf(o.Instrument).exchange != e.sender {
			r.failf(fmt.Sprintf("%s of the %s ended an order in the other market", e.Name(), e.sender)+": %s of %s", o.Reference, o.Party)
		}
	}
}
