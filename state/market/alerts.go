package market

import (
	"cmp"
	"maps"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Alerts are computed when they are asked for. No rule reads them, so they never stop a trade.

const (
	parameterAlertGroup     = "alert.group"
	parameterAlertAway      = "alert.away"
	parameterAlertShare     = "alert.share"
	parameterAlertWithdrawn = "alert.withdrawn"
	parameterAlertRound     = "alert.round"
	parameterAlertHolder    = "alert.holder"
)

var alertParameters = []*rule.Parameter{
	{Name: parameterAlertGroup, Since: 2, Exchange: true, Default: "on", Values: rule.Words("on", "off"),
		Means: "whether a listed trade within one corporate group raises an alert", Source: assumed},
	{Name: parameterAlertAway, Since: 2, Exchange: true, Default: "5/100", Values: rule.AShare,
		Means:  "a listed trade raises an alert if its price differs from the previous listed price by at least this share",
		Source: assumed},
	{Name: parameterAlertShare, Since: 2, Exchange: true, Default: "30/100", Values: rule.AShare,
		Means: "a trader raises an alert if its purchases and sales together reach this share of a day's listed tonnes, " +
			"in a market with 10 or more listed trades that day",
		Source: assumed},
	{Name: parameterAlertWithdrawn, Since: 2, Exchange: true, Default: "50/100", Values: rule.AShare,
		Means:  "a trader with 10 or more orders in a day raises an alert if it withdraws at least this share of their tonnes",
		Source: assumed},
	{Name: parameterAlertRound, Since: 2, Exchange: true, Default: "5", Values: rule.ANumber,
		Means: "two traders raise an alert if each sells to the other within this many trading days; capped at 30; 0 disables the " +
			"alert",
		Source: assumed},
	{Name: parameterAlertHolder, Since: 2, Exchange: true, Default: "80/100", Values: rule.AShare,
		Means:  "a buyer raises an alert if its holding, with the day's purchases, reaches this share of its holding limit",
		Source: assumed},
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
	groups, away := x.Parameter(parameterAlertGroup, day) == "on", x.ShareOn(parameterAlertAway, day)
	traded, total, trades := map[participant]tx.Tonnes{}, map[string]tx.Tonnes{}, map[string]int{}
	for t := range d.trades(day, 0) {
		if t.Kind != tx.Listed {
			continue
		}
		if groups && sameGroup(x, t.Buy.Party, t.Sell.Party) {
			all = append(all, tradeAlert(tx.AlertGroup, t, int64(t.Tonnes), 0))
		}
		// The base prices of past days are not kept, so the day's first trade of a CCER product has nothing to compare with.
		if before, known := last[t.Instrument]; known && reaches(max(t.Price-before, before-t.Price), before, away) {
			all = append(all, tradeAlert(tx.AlertAway, t, int64(t.Price), int64(before)))
		}
		last[t.Instrument] = t.Price
		market := venueOf(x, t.Instrument).all
		traded[participant{market, t.Buy.Party}] += t.Tonnes
		traded[participant{market, t.Sell.Party}] += t.Tonnes
		total[market] += t.Tonnes
		trades[market]++
	}
	share := x.ShareOn(parameterAlertShare, day)
	for _, p := range slices.SortedFunc(maps.Keys(traded), participant.compare) {
		if trades[p.market] >= fewest && reaches(traded[p], total[p.market], share) {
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
	share := d.X.ShareOn(parameterAlertWithdrawn, day)
	for _, p := range slices.SortedFunc(maps.Keys(firms), participant.compare) {
		if f := firms[p]; f.orders >= fewest && reaches(f.withdrawn, f.ordered, share) {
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

// roundAlerts names, for each pair of firms, the day's first trade that reverses an earlier one.
func (d Data) roundAlerts(day tx.Day) (all []tx.Alert) {
	window := int(min(d.X.WholeOn(parameterAlertRound, day), maxRoundDays))
	const aYear = 1_00_00 // days are written YYYYMMDD
	days := d.tradingDays(max(0, day-aYear), day)
	if len(days) < window {
		days = d.tradingDays(0, day)
	}
	type pair struct{ market, seller, buyer string }
	sold, named := map[pair]tx.Tonnes{}, map[pair]bool{}
	for _, on := range days[max(0, len(days)-window):] {
		for t := range d.trades(on, 0) {
			market := venueOf(d.X, t.Instrument).all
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
