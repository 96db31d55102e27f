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
const hoursListed, hoursBlock, hoursBidding, hoursCCER = "listed", "block", "bidding", "ccer"

var hoursParameters = []*rule.Parameter{
	{Name: parameterHours + hoursListed, Default: "09:30-11:30 13:00-15:00", Exchange: true, Values: rule.Hours,
		Means: "trading hours for listed trades, in Beijing time", Source: rule.TradingRules},
	{Name: parameterHours + hoursBlock, Default: "13:00-15:00", Exchange: true, Values: rule.Hours,
		Means: "trading hours for block trades, in Beijing time", Source: rule.TradingRules},
	{Name: parameterHours + hoursBidding, Default: "09:30-11:30 13:00-15:00", Exchange: true, Values: rule.Hours,
		Means: "trading hours for bidding, in Beijing time", Source: rule.TradingRules},
	{Name: parameterHours + hoursCCER, Since: venuesSince, Default: "09:30-11:30 13:00-15:00", CCERExchange: true,
		Inherits: parameterHours + hoursListed, Values: rule.Hours,
		Means: "trading hours for all trades of CCER, in Beijing time", Source: "CCER trading rules, Art. 22"},
}

// hoursOf names a trade method in the parameters of hours.
var hoursOf = map[tx.TradeKind]string{tx.Listed: hoursListed, tx.BlockTrade: hoursBlock, tx.Bidding: hoursBidding}

// period is a part of a day; until is exclusive.
type period struct{ from, until tx.Minute }

// within reports whether p is not empty and lies inside outer.
func (p period) within(outer period) bool {
	return outer.from <= p.from && p.from < p.until && p.until <= outer.until
}

// join spans two periods.
func (p period) join(q period) period { return period{min(p.from, q.from), max(p.until, q.until)} }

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

// regularHours spans the hours of a market's trade methods on a day, without its extension.
func (v *venue) regularHours(x *rule.Tx, day tx.Day) period {
	span := period{from: midnight}
	for _, method := range v.methods {
		all := periods(x, method, day)
		span = span.join(period{all[0].from, all[len(all)-1].until})
	}
	return span
}

func (v *venue) extendedHours(x *rule.Tx, day tx.Day) period {
	span := v.regularHours(x, day)
	span.until = max(span.until, v.extension(x, day).until)
	return span
}

// inHours reports whether a trade method is open throughout a part of a day. The extension is read only where the
// regular hours do not suffice, which keeps it off the path of most orders.
func (v *venue) inHours(x *rule.Tx, method string, day tx.Day, part period) bool {
	regular := periods(x, method, day)
	if slices.ContainsFunc(regular, part.within) {
		return true
	}
	added := v.extension(x, day)
	if last := regular[len(regular)-1]; last.until >= added.from {
		added.from = min(added.from, last.from)
	}
	return part.within(added)
}

// currentMinute is the minute of a day that ledger time is in. After that day it lies outside all hours.
func currentMinute(x *rule.Tx, day tx.Day) period {
	minute := int64(x.Facts.Time-day.Start()) / time.Minute.Milliseconds()
	now := tx.Minute(min(minute, int64(midnight)))
	return period{now, now + 1}
}

// tradable is tradableOn for the open day.
func tradable(x *rule.Tx, kind tx.TradeKind, instrument string) *tx.Rejection {
	return tradableOn(x, x.Facts.OpenDay, kind, instrument)
}

// tradableOn refuses what falls outside the hours of a trade method, or into a suspension. An unknown trade method has
// no hours: its rule refuses it afterwards. CCER have the same hours for all methods.
func tradableOn(x *rule.Tx, day tx.Day, kind tx.TradeKind, instrument string) *tx.Rejection {
	v, method := venueOf(x, instrument), hoursOf[kind]
	if v == ccerMarket {
		v = v.governedBy(x)
		method = v.methods[0]
	}
	if method != "" && !v.inHours(x, method, day, currentMinute(x, day)) {
		return rule.About(tx.OutsideHours, method)
	}
	return notSuspended(x, instrument)
}

// dayRuns: the allowance market has an open day, and it is the ledger's.
func dayRuns(x *rule.Tx) *tx.Rejection {
	if allowanceMarket.openDay(x) == 0 {
		return dayNotOpen(x, allowanceMarket)
	}
	if today := x.Facts.Day(); today != x.Facts.OpenDay {
		return rule.Counted(tx.NotLedgerDay, x.Facts.OpenDay.String(), today, x.Facts.OpenDay)
	}
	return nil
}
