package market

import (
	"cmp"

	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var suspendRules = []*rule.Rule{
	{
		Operation: "SuspendTrading", Chinese: "暂停交易", English: "suspension of trading",
		Roles: exchanges, RolesSince: exchangesSince,
		Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: 3, Since: 1, Preparable: true,
		WayOut:      wayout.Amend("SuspendTrading"),
		Effects:     effect.StopTrading,
		Audience:    rule.Everybody,
		Says:        "{Suspended?suspend trading|take up trading again} in {Instrument?|all instruments} by document {Document}",
		SaysChinese: "依据文件{Document}{Suspended?暂停|恢复}{Instrument?|全部品种}的交易",
		Source:      "exchange's trading rules: suspension",
		Promise: "Suspends or resumes trading in one instrument or in all. During a suspension, new orders and trades are refused, " +
			"but orders can be withdrawn. Each exchange controls only its own market.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownInstrument, tx.NothingChanged,
		},
		Run: rule.By((*tx.Operation).GetSuspendTrading, suspendTrading),
	},
}

const rangeSuspended byte = 0x20

var suspendRecords = []rule.Record{
	{Range: rangeSuspended, Name: "suspension", Key: "instrument", Numbers: "suspended"}, // no instrument: all
}

// suspendTrading suspends trading or takes it up again (exchange's trading rules:
// force majeure, technical failure).
func suspendTrading(x *rule.Tx, o *tx.SuspendTrading) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if o.Instrument != "" {
		if n := cmp.Or(asset.CheckKnown(x, o.Instrument), asset.CheckRole(x, o.Instrument)); n != nil {
			return n
		}
	}
	code := cmp.Or(o.Instrument, ownVenue(x).all)
	c, now := suspended(x, code), int64(0)
	if o.Suspended {
		now = 1
	}
	if c.Number() == now {
		return rule.About(tx.NothingChanged, o.Instrument)
	}
	// Past this point trading is suspended, or goes on.
	x.SetNumber(c, now)
	if x.Version >= 3 && !o.Suspended {
		callOff(x, slotRuns(code), tx.NotHeldSuspended)
	}
	if feedSize(x).Exists() {
		publish(x, tx.MarketEvent{Kind: tx.FeedSuspension, Instrument: code, Suspended: o.Suspended})
	}
	return nil
}

// notSuspended refuses also what is not traded yet.
func notSuspended(x *rule.Tx, instrument string) *tx.Rejection {
	if x.Chain.Instrument[instrument].From > x.Facts.OpenDay {
		return rule.About(tx.TradingSuspended, instrument)
	}
	for _, code := range []string{venueOf(x, instrument).all, instrument} {
		if suspended(x, code).Number() != 0 {
			return rule.About(tx.TradingSuspended, code)
		}
	}
	return nil
}

// suspended is 1 where trading in an instrument, or with venue.all in a market, is suspended.
func suspended(x *rule.Tx, instrument string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeSuspended, instrument))
}
