package market

import (
	"cmp"
	"maps"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Alerts are computed when they are asked for. No rule reads them, so they never stop a trade.

// The thresholds, by their names after venue.alerts.
const alertGroup, alertAway, alertShare, alertWithdrawn, alertRound = "group", "away", "share", "withdrawn", "round"

const parameterAlertHolder = "alert.holder"

var alertParameters = slices.Concat(allowanceMarket.alertParameters(), ccerMarket.alertParameters(), []*rule.Parameter{
	{Name: parameterAlertHolder, Since: 2, Exchange: true, Default: "80/100", Values: rule.AShare,
		Means:  "a buyer raises an alert if its holding, with the day's purchases, reaches this share of its holding limit",
		Source: assumed},
})

func (v *venue) alertParameters() []*rule.Parameter {
	all := []*rule.Parameter{
		{Name: alertGroup, Default: "on", Values: rule.Words("on", "off"),
			Means: "whether a listed trade within one corporate group raises an alert"},
		{Name: alertAway, Default: "5/100", Values: rule.AShare,
			Means: "a listed trade raises an alert if its price differs from the previous listed price by at least this share"},
		{Name: alertShare, Default: "30/100", Values: rule.AShare,
			Means: "a trader raises an alert if its purchases and sales together reach this share of a day's listed tonnes, " +
				"in a market with 10 or more listed trades that day"},
		{Name: alertWithdrawn, Default: "50/100", Values: rule.AShare,
			Means: "a trader with 10 or more orders in a day raises an alert if it withdraws at least this share of their tonnes"},
		{Name: alertRound, Default: "5", Values: rule.ANumber,
			Means: "two traders raise an alert if each sells to the other within this many trading days; capped at 30; 0 disables the " +
				"alert"},
	}
	for _, p := range all {
		if v == ccerMarket {
			p.Since, p.CCERExchange, p.Inherits = venuesSince, true, allowanceMarket.alerts+p.Name
			p.Means = "as " + p.Inherits + ", for CCER"
		} else {
			p.Since, p.Exchange = 2, true
		}
		p.Name, p.Source = v.alerts+p.Name, assumed
	}
	return all
}

// thresholds are a market's parameters of alerts on one day.
type thresholds struct {
	group                  bool
	away, share, withdrawn rule.Share
	roundDays              int
}

// thresholdsOn returns the thresholds of both markets by venue.all.
func thresholdsOn(x *rule.Tx, day tx.Day) map[string]thresholds {
	all := map[string]thresholds{}
	for _, v := range venues {
		of := v.governedBy(x).alerts
		all[v.all] = thresholds{
			group: x.Parameter(of+alertGroup, day) == "on",
			away:  x.ShareOn(of+alertAway, day), share: x.ShareOn(of+alertShare, day), withdrawn: x.ShareOn(of+alertWithdrawn, day),
			roundDays: int(min(x.WholeOn(of+alertRound, day), maxRoundDays)),
		}
	}
	return all
}

const (
	// fewest is the number of trades or orders below which a share means nothing.
	fewest = 10
	// maxRoundDays bounds how many days of trades one query reads.
	maxRoundDays = 30
)

// reaches reports whether value is at least a share of base.
func reaches[N ~int64](value, base N, s rule.Share) bool {
	if s.Numerator == 0 {
		return true
	}
	// value ≥ base × s exactly when value ÷ s, rounded down, is at least base.
	return rule.Share{Numerator: s.Denominator, Denominator: s.Numerator}.Of(int64(value)) >= int64(base)
}

// Alerts lists a day's alerts by kind. Each market is judged by itself. Corporate groups and holdings are those of the view's height.
func (d Data) Alerts(day tx.Day) []tx.Alert {
	all := slices.Concat(d.listedAlerts(day), d.withdrawalAlerts(day), d.roundAlerts(day), d.holderAlerts(day))
	for i := range all {
		all[i].Day = day
	}
	slices.SortStableFunc(all, func(a, b tx.Alert) int { return int(a.Kind - b.Kind) })
	return all
}

// participant is a firm in one market, which venue.all names.
type participant struct{ market, party string }

func (p participant) compare(q participant) int {
	return cmp.Or(cmp.Compare(p.market, q.market), cmp.Compare(p.party, q.party))
}

func (p participant) alert(kind tx.AlertKind, value, base tx.Tonnes) tx.Alert {
	return tx.Alert{Kind: kind, Instrument: p.market, Parties: []string{p.party}, Value: int64(value), Base: int64(base)}
}

func tradeAlert(kind tx.AlertKind, t *tx.TradeRecord, value, base int64) tx.Alert {
	return tx.Alert{
		Kind: kind, Instrument: t.Instrument, Parties: []string{t.Buy.Party, t.Sell.Party}, Trade: t.Number,
		Value: value, Base: base,
	}
}

func (d Data) listedAlerts(day tx.Day) (all []tx.Alert) {
	x := d.X
	last := map[string]tx.Fen{}
	_, b := bulletin(x, day)
	for _, q := range b.Instruments {
		last[q.Instrument] = q.PreviousClose
	}
	limits := thresholdsOn(x, day)
	traded, total, trades := map[participant]tx.Tonnes{}, map[string]tx.Tonnes{}, map[string]int{}
	for t := range d.watchedTrades(day) {
		if t.Kind != tx.Listed {
			continue
		}
		market := venueOf(x, t.Instrument).all
		if limits[market].group && sameGroup(x, t.Buy.Party, t.Sell.Party) {
			all = append(all, tradeAlert(tx.AlertGroup, t, int64(t.Tonnes), 0))
		}
		before, known := last[t.Instrument]
		if !known { // a product of CCER, whose bulletin has the base price from version 4 on
			_, b := product.Bulletin(x, day, t.Instrument)
			before, known = b.BasePrice, b.BasePrice > 0
		}
		if known && reaches(max(t.Price-before, before-t.Price), before, limits[market].away) {
			all = append(all, tradeAlert(tx.AlertAway, t, int64(t.Price), int64(before)))
		}
		last[t.Instrument] = t.Price
		traded[participant{market, t.Buy.Party}] += t.Tonnes
		traded[participant{market, t.Sell.Party}] += t.Tonnes
		total[market] += t.Tonnes
		trades[market]++
	}
	for _, p := range slices.SortedFunc(maps.Keys(traded), participant.compare) {
		if trades[p.market] >= fewest && reaches(traded[p], total[p.market], limits[p.market].share) {
			all = append(all, p.alert(tx.AlertShare, traded[p], total[p.market]))
		}
	}
	return all
}

// withdrawalAlerts leaves bids out: they are sealed from some of those who read alerts.
func (d Data) withdrawalAlerts(day tx.Day) (all []tx.Alert) {
	type ordering struct {
		orders             int
		ordered, withdrawn tx.Tonnes
	}
	firms := map[participant]ordering{}
	prefix := rule.DayKey(nil, rangeDayOrder, day)
	for _, name := range d.Scan(prefix, prefix) {
		party, reference := rule.CutKey(string(name))
		_, r := order(d.X, party, reference)
		d.X.Reset() // a day can have too many orders to keep
		if r.Kind == tx.Bidding {
			continue
		}
		p := participant{venueOf(d.X, r.Instrument).all, party}
		f := firms[p]
		f.orders, f.ordered = f.orders+1, book.Capped(f.ordered, r.Quantity)
		if r.State == tx.OrderWithdrawn && r.EndCause == tx.EndCauseUnspecified {
			f.withdrawn = book.Capped(f.withdrawn, r.Quantity-r.Filled)
		}
		firms[p] = f
	}
	limits := thresholdsOn(d.X, day)
	for _, p := range slices.SortedFunc(maps.Keys(firms), participant.compare) {
		if f := firms[p]; f.orders >= fewest && reaches(f.withdrawn, f.ordered, limits[p.market].withdrawn) {
			all = append(all, p.alert(tx.AlertWithdrawn, f.withdrawn, f.ordered))
		}
	}
	return all
}

// tradingDays lists the days that were opened, from one day to another.
func (d Data) tradingDays(from, until tx.Day) (days []tx.Day) {
	for key := range d.Scan([]byte{rangeBulletin}, rule.DayKey(nil, rangeBulletin, from)) {
		opened := tx.Day(rule.Number(append(make([]byte, 4), key...)))
		if opened > until {
			break
		}
		days = append(days, opened)
	}
	return days
}

// roundWindow lists the last trading days of a market up to a day. CCER also trade on days that the ledger did not open.
func (d Data) roundWindow(v *venue, day tx.Day, length int) (days []tx.Day) {
	const aYear = 1_00_00 // days are written YYYYMMDD
	if v.governedBy(d.X) == ccerMarket {
		for on := day; len(days) < length && on > day-aYear && on.Valid(); on = (on.Start() - 1).Day() {
			if on == day || d.X.Chain.BusinessDay(on) {
				days = append(days, on)
			}
		}
		return days
	}
	days = d.tradingDays(max(0, day-aYear), day)
	if len(days) < length {
		days = d.tradingDays(0, day)
	}
	return days[max(0, len(days)-length):]
}

// roundAlerts names, for each pair of firms, the day's first trade that reverses an earlier one.
func (d Data) roundAlerts(day tx.Day) (all []tx.Alert) {
	limits, windows := thresholdsOn(d.X, day), map[string][]tx.Day{}
	var days []tx.Day
	for _, v := range venues {
		windows[v.all] = d.roundWindow(v, day, limits[v.all].roundDays)
		days = append(days, windows[v.all]...)
	}
	slices.Sort(days)
	type pair struct{ market, seller, buyer string }
	sold, named := map[pair]tx.Tonnes{}, map[pair]bool{}
	for _, on := range slices.Compact(days) {
		for t := range d.watchedTrades(on) {
			market := venueOf(d.X, t.Instrument).all
			if !slices.Contains(windows[market], on) {
				continue
			}
			this, back := pair{market, t.Sell.Party, t.Buy.Party}, pair{market, t.Buy.Party, t.Sell.Party}
			if on == day && sold[back] > 0 && !named[this] {
				named[this], named[back] = true, true
				all = append(all, tradeAlert(tx.AlertRound, t, int64(t.Tonnes), int64(sold[back])))
			}
			sold[this] += t.Tonnes
		}
	}
	return all
}

// holderAlerts compares the holdings of the day's buyers, undelivered purchases included, with their limits.
func (d Data) holderAlerts(day tx.Day) (all []tx.Alert) {
	undelivered := map[string]tx.Tonnes{}
	for t := range d.trades(day, 0) {
		var tonnes tx.Tonnes
		if t.State == tx.TradeRecorded {
			tonnes = t.Tonnes
		}
		undelivered[t.Buy.Party+"\x00"+t.Instrument] += tonnes
	}
	share := d.X.ShareOn(parameterAlertHolder, day)
	for _, key := range slices.Sorted(maps.Keys(undelivered)) {
		party, instrument := rule.CutKey(key)
		limit, set := holdingLimit(d.X, day, party, instrument)
		_, h := book.HoldingOf(d.X, party, instrument)
		if held := book.Capped(h.All(), undelivered[key]); set && reaches(held, limit, share) {
			all = append(all, tx.Alert{Kind: tx.AlertHolder, Instrument: instrument, Parties: []string{party}, Value: int64(held), Base: int64(limit)})
		}
	}
	return all
}
