package state_test

import (
	"slices"
	"strings"

	"carbonledger/tx"
)

// fee is what the simulation's own books charge on an amount. The histories set rates in ten-thousandths.
func (r *simRun) fee(day tx.Day, code, session string, side tx.Side, amount tx.Fen) tx.Fen {
	market, _ := simMarketOf(code)
	for _, p := range slices.Backward(r.books.rates) {
		if p.From <= day && p.Name == "fee."+market+"."+simSides[side] && !r.session(session).Auction {
			return amount * tx.Fen(whole(strings.TrimSuffix(p.Value, "/10000"))) / 10_000
		}
	}
	return 0
}

// checkFees: each trade has the fees of its day. Those of settled trades are what the statements show, and what the
// exchanges hold or were paid.
func (r *simRun) checkFees() {
	earned, stated := map[string]tx.Fen{}, map[string]tx.Fen{}
	for i, t := range r.trades {
		if _, exchange := simMarketOf(t.Instrument); t.State == tx.TradeSettled {
			earned[exchange] += t.BuyFee + t.SellFee
		}
		if i < len(r.previous.trades) && r.previous.trades[i].State == t.State {
			continue
		}
		if t.State == tx.TradeException {
			t.Amount = 0
		}
		buy, sell := r.fee(t.Day, t.Instrument, t.Session, tx.Buy, t.Amount), r.fee(t.Day, t.Instrument, t.Session, tx.Sell, t.Amount)
		if t.BuyFee != buy || t.SellFee != sell {
			r.failf("trade %d has fees of %d and %d fen, want %d and %d", t.Number, t.BuyFee, t.SellFee, buy, sell)
		}
	}
	for _, s := range r.fees {
		stated[s.Payee] += s.Net + s.Vat
	}
	for _, exchange := range []string{"exchange", "ccer-exchange"} {
		if got := r.moneyOf(exchange).Amount + r.books.paidOut[exchange]; got != earned[exchange] || got != stated[exchange] {
			r.failf("%s got %d fen, its trades have fees of %d, and its statements %d", exchange, got, earned[exchange], stated[exchange])
		}
	}
}
