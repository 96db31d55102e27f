package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The engine parameters say who runs the day and who matches each trade method.
const (
	parameterEngine    = "engine." // + trade method
	parameterEngineDay = "engine.day"

	engineExchange, engineLedger = "exchange", "ledger"
)

// assumed is the source of a default for which no published rule was found.
const assumed = "our assumption"

func engineParameter(name, means string) *rule.Parameter {
	return &rule.Parameter{
		Name: name, Since: 2, Default: engineExchange, Values: rule.Words(engineExchange, engineLedger),
		Means: means, Source: rule.OperatorsChoice,
	}
}

var engineParameters = []*rule.Parameter{
	engineParameter(parameterEngineDay, "whether the exchange opens, closes and settles each trading day, or the ledger does so by "+
		"its clock (a clock day)"),
	engineParameter(parameterEngine+hoursListed, "who matches listed orders of allowances on a clock day"),
	engineParameter(parameterEngine+hoursBlock, "who matches block trades of allowances on a clock day"),
	engineParameter(parameterEngine+hoursBidding, "who runs bidding sessions on a clock day"),
}

// clockDay reports whether ledger time opens and closes a day. The answer cannot change while the day is open.
func clockDay(x *rule.Tx, day tx.Day) bool {
	return x.Version >= 2 && x.Parameter(parameterEngineDay, day) == engineLedger
}

// ledgerMatches reports whether the ledger itself matches a trade method on a day.
func ledgerMatches(x *rule.Tx, kind tx.TradeKind, day tx.Day) bool {
	return hoursOf[kind] != "" && ledgerRuns(x, parameterEngine+hoursOf[kind], day)
}

func ledgerRuns(x *rule.Tx, engine string, day tx.Day) bool {
	return clockDay(x, day) && x.Parameter(engine, day) == engineLedger
}

func wrongEngine(kind tx.TradeKind) *tx.Rejection {
	return rule.About(tx.WrongEngine, parameterEngine+hoursOf[kind])
}

// exchangeMatches refuses an operation of the outside exchange when the ledger matches its trade method.
func exchangeMatches(x *rule.Tx, kind tx.TradeKind) *tx.Rejection {
	day := x.Facts.OpenDay
	if day == 0 {
		day = x.Today()
	}
	if ledgerMatches(x, kind, day) {
		return wrongEngine(kind)
	}
	return nil
}

// clockTime is the time to stamp on an order or a trade of the open day: ledger time on a clock day, else 0.
func clockTime(x *rule.Tx) tx.Instant {
	if clockDay(x, x.Facts.OpenDay) {
		return x.Facts.Time
	}
	return 0
}
