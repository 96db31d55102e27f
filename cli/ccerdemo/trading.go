package ccerdemo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/scenario"
	"carbonledger/tx"
)

const (
	// openingDay is the first trading day. bookDay is the one after lastDay, on which the play ends with an open book.
	openingDay = tx.Day(2024_01_22)
	bookDay    = tx.Day(2025_09_01)
	// allowance is the network's one allowance instrument. Nobody holds it, but the exchange's statement names it.
	allowance = "CEA24"
)

// startTime is when a day's transactions are sent. Without orders that is after the trading hours, so the ledger does
// not open the day: each close costs a state root.
func (p *Play) startTime(on tx.Day) tx.Instant {
	if p.tradingDays[on] != nil {
		return on.At(10 * 60)
	}
	return on.At(16 * 60)
}

// closing returns the transactions that settle and reconcile a day, if it is a trading day.
func (p *Play) closing(on tx.Day) []event {
	if p.tradingDays[on] == nil {
		return nil
	}
	bank := &tx.StateTotals{Day: on}
	for deposited, amount := range p.deposits {
		if deposited <= on {
			bank.Money += amount
		}
	}
	return []event{
		p.clock(on.At(15 * 60)),
		p.by(scenario.Exchange, &tx.StateTotals{Day: on, Tradable: []tx.InstrumentTotal{{Instrument: allowance}}}),
		p.by(scenario.Bank, bank),
		p.by(scenario.Registry, &tx.Reconcile{Day: on}),
		p.by(scenario.CCERExchange, p.tradingDays[on]),
		p.by(scenario.CCERRegistry, &tx.Reconcile{Day: on}),
	}
}

func (p *Play) deposit(on tx.Day, party string, amount tx.Fen) {
	p.deposits[on] += amount
	p.send(on, []string{scenario.Bank}, &tx.Deposit{Party: party, Amount: amount})
}

func (t tradeRow) old() bool { return t.Product == "old" }

func (t tradeRow) batch() string {
	if t.old() {
		return "OLD-" + t.Seller
	}
	return "CCER." + strings.Replace(t.Product, "-", ".", 1)
}

// addTrades has the ledger match the trades. A product's first base price is that of its first trade.
func (p *Play) addTrades(m *market) {
	p.tradingDays, p.deposits = map[tx.Day]*tx.StateTotals{bookDay: {Day: bookDay}}, map[tx.Day]tx.Fen{}
	for _, engine := range []string{"engine.day", "engine.ccer"} {
		p.send(firstDay, []string{scenario.Ministry}, &tx.SetParameter{Name: engine, Value: "ledger", From: openingDay})
	}
	var firstSales []tradeRow
	lastPrice := map[string]tx.Fen{}
	slices.SortStableFunc(m.Trades, func(a, b tradeRow) int { return cmp.Compare(a.Day, b.Day) })
	for i, t := range m.Trades {
		p.open(firstDay, scenario.CCERRegistry, tx.CCERParticipant, 1, t.Seller, t.Buyer)
		batch, on, reference := t.batch(), tx.Day(t.Day), fmt.Sprint("trade-", i+1)
		priced, funded := tx.Day(m.Issues[0].Day), on
		if t.old() {
			priced, funded = firstDay, firstDay // the first day opens only if the ledger holds money
			p.send(firstDay, []string{scenario.CCERRegistry}, &tx.RegisterReduction{
				Batch: batch, Project: "Reductions filed before 2017", To: t.Seller, Tonnes: t.Tonnes, Document: batch, Old: true,
			})
		}
		if lastPrice[batch] == 0 {
			firstSales = append(firstSales, t)
			p.send(priced, []string{scenario.CCERExchange}, &tx.SetCCERPrice{Batch: batch, Price: t.Fen, Document: "P-" + batch})
		}
		totals := cmp.Or(p.tradingDays[on], &tx.StateTotals{Day: on})
		totals.Trades, totals.Tonnes, totals.Amount = totals.Trades+1, totals.Tonnes+t.Tonnes, totals.Amount+t.Fen*tx.Fen(t.Tonnes)
		lastPrice[batch], p.tradingDays[on] = t.Fen, totals
		p.deposit(funded, t.Buyer, t.Fen*tx.Fen(t.Tonnes))
		p.send(on, []string{t.Seller}, &tx.PlaceOrder{
			Reference: reference, Day: on, Instrument: batch, Side: tx.Sell, Price: t.Fen, Tonnes: t.Tonnes,
		})
		p.send(on, []string{t.Buyer}, &tx.TakeBest{
			Reference: reference, Day: on, Instrument: batch, Side: tx.Buy, Price: t.Fen, Tonnes: t.Tonnes,
		})
	}
	for i, t := range slices.DeleteFunc(firstSales, tradeRow.old) {
		p.addRestingOrders(t, lastPrice[t.batch()], i)
	}
}

// addRestingOrders has the parties of a trade quote around a price on bookDay. Nobody takes the orders, so they change
// no published figure. variant varies their sizes and prices.
func (p *Play) addRestingOrders(t tradeRow, price tx.Fen, variant int) {
	const levels = 4
	var sells, buys []any
	var cost tx.Fen
	for level := 1; level <= levels; level++ {
		order := func(side tx.Side, price tx.Fen, size int) *tx.PlaceOrder {
			return &tx.PlaceOrder{
				Reference: fmt.Sprint("quote-", variant, "-", level), Day: bookDay, Instrument: t.batch(), Side: side, Price: price,
				Tonnes: tx.Tonnes(500 * (1 + size%9)),
			}
		}
		distance := tx.Fen(level * (20 + variant%4*5))
		buy := order(tx.Buy, price-distance, variant+4*level)
		sells, buys = append(sells, order(tx.Sell, price+distance, variant+2*level)), append(buys, buy)
		cost += buy.Price * tx.Fen(buy.Tonnes)
	}
	p.deposit(bookDay, t.Buyer, cost)
	p.send(bookDay, []string{t.Seller}, sells...)
	p.send(bookDay, []string{t.Buyer}, buys...)
}
