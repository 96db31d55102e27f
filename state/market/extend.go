package market

import (
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var extensionRules = []*rule.Rule{
	{
		Operation: "ExtendHours", Chinese: "延长交易时间", English: "extension of trading hours",
		Roles: exchanges, RolesSince: map[tx.Role]uint32{tx.CCERExchange: venuesSince},
		Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:      wayout.Amend("ExtendHours").Note("only to a later time, before the close", "限于收市前继续延长"),
		Effects:     effect.SetRules,
		Audience:    rule.Everybody,
		Says:        "extend the trading hours of {Day} until {Until}, by document {Document}",
		SaysChinese: "依据文件{Document}将{Day}的交易时间延长至{Until}",
		Fields: map[string]rule.Field{
			"Day":      {Chinese: "交易日", English: "Trading day"},
			"Until":    {Chinese: "闭市时间", English: "New close"},
			"Document": {Chinese: "文件号", English: "Document"},
		},
		Command: rule.Command{
			Use:   "day extend {Day} --until {Until|the new close, such as 16:00} --document {Document|number of the decision}",
			Short: "Extend the hours of the open day, or of one still to open (exchange, CCER exchange)",
			Long: `Move the close of one day to a later time. All trade methods are open from the regular close
until then. A day that has closed cannot be extended, and an extension cannot be taken back.
Each exchange extends only its own market. Two persons sign.`,
			Example: "2025-03-17 --until 16:00 --document T-2025-11 --cosign exchange-2.key",
			By:      "exchange",
		},
		Source: assumed,
		Promise: "Opens all trade methods from a day's regular close until a later time, at most hours.extension minutes later and on the same day. " +
			"A day that has closed stays closed. From version 4 on, each exchange extends only its own market, and " +
			"only before that market's close.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.NotBusinessDay, tx.DayAlreadyClosed, tx.NothingChanged, tx.ExtensionTooLong, tx.OutsideHours,
		},
		Run: rule.By((*tx.Operation).GetExtendHours, extendHours),
	},
}

const parameterExtension = "hours.extension"

var extensionParameters = []*rule.Parameter{
	{
		Name: parameterExtension, Since: 3, Default: "240", Values: rule.ANumber,
		Means: "maximum extension of a day's trading hours by an exchange, in minutes", Source: assumed,
	},
}

const (
	rangeExtension     byte = 0x4b
	rangeCCERExtension byte = 0xd8
)

var extensionRecords = []rule.Record{
	{Range: rangeExtension, Name: "extension of hours", Key: "day", Numbers: "from until"},
	{Range: rangeCCERExtension, Name: "extension of CCER hours", Key: "day", Numbers: "from until"},
}

const midnight tx.Minute = 24 * 60

func (v *venue) extensionCell(x *rule.Tx, day tx.Day) *rule.Cell {
	return x.At(rule.DayKey(x.Key(), v.extensions, day))
}

// extension is the period that was added to a day's hours; it is empty if there is none.
func (v *venue) extension(x *rule.Tx, day tx.Day) period {
	if x.Version < 3 {
		return period{}
	}
	var from, until int64
	rule.Numbers(v.extensionCell(x, day).Value, &from, &until)
	return period{tx.Minute(from), tx.Minute(until)}
}

func extendHours(x *rule.Tx, o *tx.ExtendHours) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	v := ownVenue(x)
	switch {
	case !o.Day.Valid() || o.Day != x.Facts.OpenDay && !x.Chain.BusinessDay(o.Day):
		return rule.About(tx.NotBusinessDay, o.Day.String())
	case v == ccerMarket && !runsCCERBook(x, o.Day): // outside trades need no open day
	case o.Day <= x.Facts.LastDay && o.Day != tradingDay(x), o.Day == x.Facts.OpenDay && v.hasClosed(x):
		return rule.About(tx.DayAlreadyClosed, o.Day.String())
	}
	closes := v.regularHours(x, o.Day).until
	latest := closes + tx.Minute(min(x.WholeOn(parameterExtension, o.Day), int64(midnight-closes)))
	switch {
	case o.Until <= max(closes, v.extension(x, o.Day).until):
		return rule.About(tx.NothingChanged, o.Day.String())
	case o.Until > latest:
		return rule.Counted(tx.ExtensionTooLong, o.Day.String(), o.Day.At(latest), o.Day.At(o.Until))
	case o.Day.At(o.Until) <= x.Facts.Time:
		return rule.About(tx.OutsideHours, o.Day.String())
	}
	// Past this point the day is extended.
	x.Set(v.extensionCell(x, o.Day), rule.AppendNumbers(nil, int64(closes), int64(o.Until)))
	if clockDay(x, o.Day) || feedSize(x).Exists() {
		publish(x, tx.MarketEvent{Kind: tx.FeedExtension, Day: o.Day, Instrument: v.all, Until: o.Until})
	}
	return nil
}
