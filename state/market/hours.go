package market

import (
	"time"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

const parameterHours = "hours." // + trade method

// The trade methods by which hours are set.
const hoursListed, hoursBlock, hoursBidding = "listed", "block", "bidding"

var hoursParameters = []*rule.Parameter{
	{Name: parameterHours + hoursListed, Default: "09:30-11:30 13:00-15:00", Exchange: true, Values: rule.Hours, Means: "when listed trades are possible", Source: rule.TradingRules},
	{Name: parameterHours + hoursBlock, Default: "13:00-15:00", Exchange: true, Values: rule.Hours, Means: "when block trades are", Source: rule.TradingRules},
	{Name: parameterHours + hoursBidding, Default: "09:30-11:30 13:00-15:00", Exchange: true, Values: rule.Hours, Means: "when bids are", Source: rule.TradingRules},
}

// hoursOf names a trade method in the parameters of hours.
var hoursOf = map[tx.TradeKind]string{tx.Listed: hoursListed, tx.BlockTrade: hoursBlock, tx.Bidding: hoursBidding}

// period is a part of a day; until is exclusive.
type period struct{ from, until tx.Minute }

// periods are the hours of a trade method on a day, in order. There is at least one.
func periods(x *rule.Tx, method string, day tx.Day) []period {
	parsed, ok := rule.ParseHours(x.Parameter(parameterHours+method, day))
	if !ok {
		panic("state: the hours of " + method + " do not parse")
	}
	all := make([]period, len(parsed))
	for i, p := range parsed {
		all[i] = period{tx.Minute(p.From), tx.Minute(p.To)}
	}
	return all
}

// tradable refuses what falls outside the hours of a trade method, or into a
// suspension. An unknown trade method has no hours: its rule refuses it afterwards.
func tradable(x *rule.Tx, kind tx.TradeKind, instrument string) *tx.Rejection {
	if hoursOf[kind] == "" {
		return notSuspended(x, instrument)
	}
	minute := int64(x.Facts.Time-x.Facts.OpenDay.Start()) / time.Minute.Milliseconds()
	inside := false
	for _, p := range periods(x, hoursOf[kind], x.Facts.OpenDay) {
		inside = inside || minute >= int64(p.from) && minute < int64(p.until)
	}
	if !inside {
		return rule.About(tx.OutsideHours, hoursOf[kind])
	}
	return notSuspended(x, instrument)
}

// dayRuns: a trading day is open, and it is the ledger's.
func dayRuns(x *rule.Tx) *tx.Rejection {
	if x.Facts.OpenDay == 0 {
		return rule.No(tx.DayNotOpen)
	}
	if today := x.Facts.Day(); today != x.Facts.OpenDay {
		return rule.Counted(tx.NotLedgerDay, x.Facts.OpenDay.String(), today, x.Facts.OpenDay)
	}
	return nil
}
