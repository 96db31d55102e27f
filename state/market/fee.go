package market

import (
	"slices"
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A buyer's fee is locked with its order, and a seller's is withheld from its proceeds. Each trade's fee is rounded
// down, so the lock covers any split into fills. Rates cannot change while their day is open.

const (
	feesSince    = 3
	parameterVAT = "fee.vat"
	noFee        = "0/1"
	// maxFeePercent catches a rate that was typed in the wrong unit.
	maxFeePercent = 5
)

var feeParameters = slices.Concat(allowanceMarket.feeParameters("allowances"), ccerMarket.feeParameters("CCER"), []*rule.Parameter{{
	Name: parameterVAT, Since: feesSince, Default: "6/100", Values: rule.ShareUpTo(100), Check: checkSettled, Source: assumed,
	Means: "the VAT included in trading fees, as a share of the net fee",
}})

func (v *venue) feeParameters(units string) []*rule.Parameter {
	rate := func(name, payer string) *rule.Parameter {
		return &rule.Parameter{
			Name: name, Since: feesSince, Default: noFee, Values: rule.ShareUpTo(maxFeePercent), Check: v.checkRate,
			Means: "the fee of a " + payer + " of " + units + ", as a share of turnover, VAT included", Source: "no tariff is public",
		}
	}
	return []*rule.Parameter{rate(v.buyFee, "buyer"), rate(v.sellFee, "seller"), {
		Name: v.payee, Since: feesSince, Values: rule.AnAccount, Check: v.checkPayee, Source: rule.OperatorsChoice,
		Means: "the exchange that receives the fees for " + units + "; if unset, the first one in the genesis document",
	}}
}

func (v *venue) checkRate(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	if !strings.HasPrefix(o.Value, "0/") && !v.isExchange(x, v.payeeOn(x, o.From)) {
		return rule.About(tx.BadParameterValue, o.Name+": no exchange would receive it, so set "+v.payee+" first")
	}
	return nil
}

func (v *venue) checkPayee(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	if !v.isExchange(x, o.Value) {
		return rule.About(tx.BadParameterValue, o.Name+": name an open account of this market's exchange")
	}
	return checkSettled(x, o)
}

// checkSettled keeps the values that a settlement reads the same for all its parts.
func checkSettled(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	if o.From <= x.Facts.LastDay && closing(x) {
		return rule.Counted(tx.DayOpen, o.From.String(), x.Facts.LastDay.Next(), o.From)
	}
	return nil
}

func (v *venue) isExchange(x *rule.Tx, party string) bool {
	a, _ := x.Account(party)
	return a.Role == v.exchange && !a.Closed
}

func (v *venue) payeeOn(x *rule.Tx, day tx.Day) string {
	if named := x.Parameter(v.payee, day); named != "" {
		return named
	}
	for i := range x.Chain.Parties {
		if p := &x.Chain.Parties[i]; p.Role == v.exchange {
			return p.Id
		}
	}
	return ""
}

const rangeFees byte = 0x99

var feeRecords = []rule.Record{{
	Range: rangeFees, Name: "fee statement", Key: "month party payee rate", Message: rule.A[tx.FeeStatement],
	Parties: func(m rule.Message) []string { return []string{m.(*tx.FeeStatement).Party, m.(*tx.FeeStatement).Payee} },
}}

// feeAt is the fee on an amount at the open day's value of a rate.
func feeAt(x *rule.Tx, rate string, amount tx.Fen) tx.Fen {
	if x.Version < feesSince {
		return 0
	}
	return tx.Fen(x.ShareOn(rate, x.Facts.OpenDay).Of(int64(amount)))
}

// buyFee is what a buy order pays on an amount. Auctions are paid allocation, not trading, and have no fees.
func buyFee(x *rule.Tx, r *tx.OrderRecord, amount tx.Fen) tx.Fen {
	fee := feeAt(x, venueOf(x, r.Instrument).buyFee, amount)
	if fee > 0 && r.Session != "" {
		if _, s := session(x, r.Session); s.Auction {
			return 0
		}
	}
	return fee
}

func setFees(x *rule.Tx, t *tx.TradeRecord) {
	if v := venueOf(x, t.Instrument); !t.Auction {
		t.BuyFee, t.SellFee = feeAt(x, v.buyFee, t.Amount), feeAt(x, v.sellFee, t.Amount)
	}
}

// splitFeeLock keeps the fees for a fill and for the rest of its order locked, and frees what they do not need.
func splitFeeLock(x *rule.Tx, r *tx.OrderRecord, t *tx.TradeRecord) {
	if r.FeeLocked == 0 {
		return
	}
	rest := buyFee(x, r, tx.Fen(remaining(r))*r.LimitPrice)
	m := book.MoneyOf(x, r.Party)
	m.Locked -= r.FeeLocked - rest - buyFee(x, r, t.Amount)
	book.SetMoney(x, m)
	r.FeeLocked = rest
}

// collectFees pays the fees of a delivered trade to its exchange. They are waived if that has no open account.
func collectFees(x *rule.Tx, t *tx.TradeRecord) {
	if t.BuyFee == 0 && t.SellFee == 0 {
		return
	}
	v := venueOf(x, t.Instrument)
	payee := v.payeeOn(x, t.Day)
	if !v.isExchange(x, payee) {
		t.BuyFee, t.SellFee = 0, 0
	}
	payFee(x, t.Day, tx.FeeStatement{Party: t.Buy.Party, Market: v.name, Payee: payee, Bought: t.Amount, Gross: t.BuyFee})
	payFee(x, t.Day, tx.FeeStatement{Party: t.Sell.Party, Market: v.name, Payee: payee, Sold: t.Amount, Gross: t.SellFee})
}

// payFee moves one fee, and adds it to the month's statement.
func payFee(x *rule.Tx, day tx.Day, s tx.FeeStatement) {
	if s.Gross == 0 {
		return
	}
	book.Pay(x, s.Party, -s.Gross)
	book.Pay(x, s.Payee, s.Gross)
	s.Month, s.VatRate = day.String()[:len("2006-01")], x.Parameter(parameterVAT, day)
	c, old := rule.Read[tx.FeeStatement](x, rule.KeyOf2(x.Key(), rangeFees, s.Month, s.Party+"\x00"+s.Payee+"\x00"+s.VatRate))
	s.Trades, s.Bought, s.Sold, s.Gross = old.Trades+1, old.Bought+s.Bought, old.Sold+s.Sold, old.Gross+s.Gross
	vat := x.ShareOn(parameterVAT, day)
	twiceNet := rule.Share{Numerator: 2 * vat.Denominator, Denominator: vat.Denominator + vat.Numerator}.Of(int64(s.Gross))
	s.Net = tx.Fen(HalfUp(twiceNet, 2))
	s.Vat = s.Gross - s.Net
	x.SetMessage(c, &s)
}
