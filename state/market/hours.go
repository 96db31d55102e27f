package market

import (
	"slices"
	"time"

	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const parameterHours = "hours." // + trade method

// The trade methods by which hours are set.
const hoursListed, hoursBlock, hoursBidding = "listed", "block", "bidding"

var hoursParameters = []*rule.Parameter{
	{Name: parameterHours + hoursListed, Default: "09:30-11:30 13:00-15:00", Exchange: true, Values: rule.Hours,
		Means: "trading hours for listed trades, in Beijing time", Source: rule.TradingRules},
	{Name: parameterHours + hoursBlock, Default: "13:00-15:00", Exchange: true, Values: rule.Hours,
		Means: "trading hours for block trades, in Beijing time", Source: rule.TradingRules},
	{Name: parameterHours + hoursBidding, Default: "09:30-11:30 13:00-15:00", Exchange: true, Values: rule.Hours,
		Means: "trading hours for bidding, in Beijing time", Source: rule.TradingRules},
}

// hoursOf names a trade method in the parameters of hours.
var hoursOf = map[tx.TradeKind]string{tx.Listed: hoursListed, tx.BlockTrade: hoursBlock, tx.Bidding: hoursBidding}

// period is a part of a day; until is exclusive.
type period struct{ from, until tx.Minute }

// within reports whether p is not empty and lies inside outer.
func (p period) within(outer period) bool {
	return outer.from <= p.from && p.from < p.until && p.until <= outer.until
}

// Prices of parsing a value of hours, and each of its periods.
const priceHours, pricePeriod meter.Work = 1_500, 200

// periods are the regular hours of a trade method on a day, in order. There is at least one.
func periods(x *rule.Tx, method string, day tx.Day) []period {
	parsed, ok := rule.ParseHours(x.Parameter(parameterHours+method, day))
	if !ok {
		panic("state: the hours of " + method + " do not parse")
	}
	x.Meter.Add(priceHours + pricePeriod*meter.Work(len(parsed)))
	all := make([]period, len(parsed))
	for i, p := range parsed {
		all[i] = period{tx.Minute(p.From), tx.Minute(p.To)}
	}
	return all
}

// regularHours spans the hours of all trade methods on a day, without its extension.
func regularHours(x *rule.Tx, day tx.Day) period {
	span := period{from: midnight}
	for _, method := range []string{hoursListed, hoursBlock, hoursBidding} {
		all := periods(x, method, day)
		span.from, span.until = min(span.from, all[0].from), max(span.until, all[len(all)-1].until)
	}
	return span
}

// inHours reports whether a trade method is open throughout a part of a day. The extension is read only where the
// regular hours do not suffice, which keeps it off the path of most orders.
func inHours(x *rule.Tx, method string, day tx.Day, part period) bool {
	regular := periods(x, method, day)
	if slices.ContainsFunc(regular, part.within) {
		return true
	}
	added := extension(x, day)
	if last := regular[len(regular)-1]; last.until >= added.from {
		added.from = min(added.from, last.from)
	}
	return part.within(added)
}

// tradable refuses what falls outside the hours of a trade method, or into a
// suspension. An unknown trade method has no hours: its rule refuses it afterwards.
func tradable(x *rule.Tx, kind tx.TradeKind, instrument string) *tx.Rejection {
	if hoursOf[kind] == "" {
		return notSuspended(x, instrument)
	}
	minute := int64(x.Facts.Time-x.Facts.OpenDay.Start()) / time.Minute.Milliseconds()
	now := tx.Minute(min(minute, int64(midnight)))
	if !inHours(x, hoursOf[kind], x.Facts.OpenDay, period{now, now + 1}) {
		return rule.About(tx.OutsideHours, hoursOf[kind])
	}
	return notSuspended(x, instrument)
}

// dayRuns: a trading day is open, and it is the ledger's.
func dayRuns(x *rule.Tx) *tx.Rejection {
	if tradingDay(x) == 0 {
		return dayNotOpen(x)
	}
	if today := x.Facts.Day(); today != x.Facts.OpenDay {
		return rule.Counted(tx.NotLedgerDay, x.Facts.OpenDay.String(), today, x.Facts.OpenDay)
	}
	return nil
}
