package market_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

const (
	wind           = "wind"
	tuesday tx.Day = 2025_03_04
)

// newTwoMarkets is at 13:00 on Tuesday, with fees of 1 % for buyers and 2 % for sellers. Each trader has money,
// allowances and the batch wind, and is a group of its own.
func newTwoMarkets(t *testing.T, traders ...string) *ledger {
	s := setup{day: monday, closes: map[string]tx.Fen{cea: 7000}, traders: map[string]trader{}, unchecked: true, parameters: map[string]string{
		"engine.ccer": "ledger", "group.listed": "refuse", "holding.over": "1000000", "bidding.notice": "0", "bidding.fund": "0",
		"fee.allowance.buy": "1/100", "fee.allowance.sell": "2/100", "fee.ccer.buy": "1/100", "fee.ccer.sell": "2/100",
	}}
	holders := map[string]tx.Tonnes{}
	for _, id := range traders {
		s.traders[id], holders[id] = trader{money: 1e9, units: map[string]tx.Tonnes{cea: 500_000}, group: id}, 500_000
	}
	l := newLedger(t, s)
	l.issueCCER(wind, holders)
	l.accept("ccer-exchange", &tx.SetCCERPrice{Batch: wind, Price: 7000, Document: "d"})
	l.moveTo(tuesday.At(13 * 60))
	t.Cleanup(func() { l.view(func(v *state.View) { l.must(v.CheckState(nil)) }) })
	return l
}

func oneTonne(reference, instrument string, side tx.Side, price tx.Fen) *tx.PlaceOrder {
	return &tx.PlaceOrder{Reference: reference, Day: tuesday, Instrument: instrument, Side: side, Price: price, Tonnes: 1}
}

// takeBest accepts any price within the limits.
func takeBest(reference, instrument string, side tx.Side, tonnes tx.Tonnes) *tx.TakeBest {
	price := map[tx.Side]tx.Fen{tx.Buy: 7700, tx.Sell: 6300}[side]
	return &tx.TakeBest{Reference: reference, Day: tuesday, Instrument: instrument, Side: side, Price: price, Tonnes: tonnes}
}

// sellMany places a multiple of 100 orders of one tonne.
func (l *ledger) sellMany(party, instrument string, orders int) {
	for done := 0; done < orders; done += 100 {
		var some []any
		for i := range 100 {
			some = append(some, oneTonne(fmt.Sprint(instrument, "-", done+i), instrument, tx.Sell, 7000+tx.Fen(i%7)))
		}
		l.accept(party, some...)
	}
}

func (l *ledger) expectReasons(receipts []tx.Receipt, want ...tx.Reason) {
	l.t.Helper()
	for i, r := range receipts {
		if r.Reason != want[i] {
			l.t.Fatalf("transaction %d of block %d: got %v, want %s", i, r.Height, r.Rejection(), want[i])
		}
	}
}

// countEvents checks a party's whole stream, and counts its events by kind.
func (l *ledger) countEvents(f *follower) map[tx.OrderEventKind]int {
	l.t.Helper()
	kinds := map[tx.OrderEventKind]int{}
	for _, e := range f.catchUp(l) {
		kinds[e.Kind]++
	}
	return kinds
}

// Each fill has another party and another price, which costs the most work.
func TestLargestTakingFitsOneTransaction(t *testing.T) {
	const most = 100
	var makers []string
	for i := range most + 1 {
		makers = append(makers, bidderName(i))
	}
	for side, step := range map[tx.Side]tx.Fen{tx.Buy: 1, tx.Sell: -1} {
		l := newTwoMarkets(t, append(makers, "A")...)
		for i, maker := range makers {
			price := 7000 + step*tx.Fen(i)
			l.accept(maker, oneTonne(cea, cea, side.Opposite(), price), oneTonne(wind, wind, side.Opposite(), price))
		}
		var fees int64
		for i := range tx.Fen(most) {
			fees += int64((7000+step*i)/100 + (7000+step*i)/50)
		}
		for _, instrument := range []string{cea, wind} {
			o := takeBest(instrument, instrument, side, most+1)
			if r := l.send("A", o); r.Reason != tx.BookTooThin || r.Have != most {
				t.Fatalf("%s %s, all or nothing: %v", side, instrument, r.Rejection())
			}
			o.Partial = true
			r := l.send("A", o)
			t.Logf("%s %s: %d units of work", side, instrument, r.Work)
			if r.Reason != tx.Accepted || len(r.Orders[0].Fills) != most || r.Work > state.MaxTransactionWork*85/100 {
				t.Fatalf("%s %s: %s with %d units of work and %v", side, instrument, r.Reason, r.Work, r.Orders)
			}
		}
		l.moveTo(tuesday.At(15 * 60))
		for _, exchange := range []string{"exchange", "ccer-exchange"} {
			if got := l.balances(exchange)["money"]; got != [3]int64{fees} {
				t.Errorf("%s: %s has %v fen, want %d", side, exchange, got, fees)
			}
		}
	}
}

const largeBook = 1500

func TestRemovingAMarketsOrdersInParts(t *testing.T) {
	longtest.Sequential(t)
	for _, c := range []struct{ exchange, cleared, other string }{{"exchange", cea, wind}, {"ccer-exchange", wind, cea}} {
		t.Run(c.exchange, func(t *testing.T) {
			l := newTwoMarkets(t, "A", "B", "C")
			l.sellMany("A", c.other, 100)
			l.sellMany("A", c.cleared, largeBook)
			l.accept("B", &tx.OfferBlock{Reference: "o", Day: tuesday, Instrument: c.cleared, Side: tx.Buy, Price: 7000, Tonnes: 100_000})
			offer, removal := l.order("B", "o").Number, &tx.RemoveAllOrders{AllTraders: true, Document: "d"}
			l.accept(c.exchange, removal)
			const rounds = 2
			for round := range rounds {
				l.restart()
				name := fmt.Sprint("r", round)
				l.expectReasons(l.block(
					l.sign("C", takeBest("x", c.cleared, tx.Buy, 1)),
					l.sign("C", &tx.AcceptBlock{Reference: "x", Day: tuesday, Order: offer, Instrument: c.cleared, Price: 7000, Tonnes: 100_000}),
					l.sign("C", oneTonne("x", c.cleared, tx.Buy, 7700)),
					l.sign("C", takeBest(name, c.other, tx.Buy, 1)),
					l.sign("A", &tx.WithdrawOrder{Reference: fmt.Sprint(c.cleared, "-", largeBook-1-round)}),
					l.sign(c.exchange, removal),
				), tx.TradingSuspended, tx.OrderNotOpen, tx.TradingSuspended, tx.Accepted, tx.Accepted, tx.Accepted)
			}
			l.drain()
			if kinds := l.countEvents(newFollower("A")); kinds[tx.EventRemoved] != largeBook-rounds || kinds[tx.EventWithdrawn] != rounds {
				t.Errorf("the events of A are %v", kinds)
			}
			a, b := l.balances("A", wind), l.balances("B")
			if a[c.cleared] != [3]int64{500_000} || a[c.other] != [3]int64{499_900, 100} || b["money"] != [3]int64{1e9} {
				t.Errorf("A has %v and B %v", a, b)
			}
			l.accept("B", oneTonne("new", c.cleared, tx.Sell, 7003))
			l.expect(tx.BookTooThin, "A", takeBest("new", c.cleared, tx.Buy, 2))
			l.accept("A", takeBest("new", c.cleared, tx.Buy, 1))
		})
	}
}

func TestRemovingATradersOrdersInParts(t *testing.T) {
	longtest.Sequential(t)
	l := newTwoMarkets(t, "A", "B", "C")
	l.sellMany("A", cea, 100)
	l.sellMany("A", wind, largeBook)
	l.accept("B", oneTonne("behind", wind, tx.Sell, 7006))
	l.accept("ccer-exchange", &tx.RemoveAllOrders{Party: "A", Document: "d"})
	l.restart()
	l.expectReasons(l.block(
		l.sign("A", oneTonne("x", wind, tx.Sell, 7000)),
		l.sign("C", takeBest("c", wind, tx.Buy, 1)),
		l.sign("court", &tx.Freeze{Party: "A", Instrument: cea, Tonnes: 499_940, Document: "f"}),
	), tx.AccountRestricted, tx.Accepted, tx.Accepted)
	l.drain()
	if a := l.balances("A", wind); a[wind] != [3]int64{500_000} || a[cea] != [3]int64{0, 60, 499_940} || l.order("B", "behind").Filled != 1 {
		t.Errorf("A has %v, and the trades are %v", a, l.trades(tuesday))
	}
	if kinds := l.countEvents(newFollower("A")); kinds[tx.EventRemoved] != largeBook+40 {
		t.Errorf("the events of A are %v", kinds)
	}
}

// A limited withdrawal goes on after a restart. None of the trader's orders trades meanwhile, and the others remain.
func TestLimitedWithdrawalInParts(t *testing.T) {
	longtest.Sequential(t)
	l := newTwoMarkets(t, "A", "B")
	l.sellMany("A", wind, largeBook)
	l.sellMany("A", cea, 100)
	l.accept("A", &tx.WithdrawAllOrders{Instrument: wind})
	l.restart()
	l.expectReasons(l.block(
		l.sign("B", takeBest("x", wind, tx.Buy, 1)),
		l.sign("A", oneTonne("x", cea, tx.Sell, 7000)),
		l.sign("A", &tx.WithdrawAllOrders{Instrument: wind}),
	), tx.BookTooThin, tx.AccountRestricted, tx.Accepted)
	l.drain()
	if a := l.balances("A", wind); a[wind] != [3]int64{500_000} || a[cea] != [3]int64{499_900, 100} {
		t.Errorf("A has %v", a)
	}
	l.accept("B", takeBest("b", cea, tx.Buy, 40))
	l.accept("A", &tx.WithdrawAllOrders{})
	l.expectUnits("A", 499_960, 40)
}

// The slot and the day end before the removal has reached the bid.
func TestRemovedBidDoesNotWin(t *testing.T) {
	l := newTwoMarkets(t, "A", "B", "C")
	l.session("s", tuesday)
	l.sellMany("B", cea, largeBook)
	l.accept("C", &tx.Bid{Reference: "c", Session: "s", Price: 7000, Tonnes: 10})
	l.accept("exchange", &tx.RemoveAllOrders{AllTraders: true, Document: "d"})
	if l.accept("timekeeper", &tx.SetClock{Time: tuesday.At(15 * 60)}); l.order("C", "c").State != tx.OrderOpen {
		t.Fatal("the book is too small for this test")
	}
	l.drain()
	if r := l.order("C", "c"); r.EndCause != tx.EndedByRemoval || len(l.trades(tuesday)) > 0 || l.balances("C")["money"] != [3]int64{1e9} {
		t.Errorf("the bid is %v, and C has %v", &r, l.balances("C"))
	}
	l.expectUnits("A", 500_000, 0)
	l.expectUnits("B", 500_000, 0)
}

// A version begins at midnight, so the ledger's own orders are then open only if their settlement is unfinished.
func TestActivationWithRestingOrders(t *testing.T) {
	longtest.Sequential(t)
	const orders = 2500
	l := newMarketOf(t, 2, nil)
	l.manyTrades(1, orders)
	l.activate()
	f := newFollower("B")
	for _, r := range l.trades(monday) {
		if r.State == tx.TradeRecorded { // it has no FILLED event
			f.pending[r.Number] = tx.OrderEvent{
				Party: "B", Day: monday, Reference: r.Sell.Reference, Method: tx.Listed, Instrument: cea, Side: tx.Sell,
				Price: 7000, Tonnes: 1, Trade: r.Number,
			}
		}
	}
	unsettled := len(f.pending)
	l.drain()
	kinds := l.countEvents(f)
	if kinds[tx.EventPlaced] != orders || kinds[tx.EventLapsed] != orders || kinds[tx.EventSettled] != unsettled || unsettled == 0 {
		t.Errorf("the events for %d unsettled trades are %v", unsettled, kinds)
	}

	// The next day's queue at the same price has only that day's orders.
	l.moveTo(tuesday.At(10 * 60))
	l.accept("B", oneTonne("first", cea, tx.Sell, 7000))
	l.accept("A", oneTonne("second", cea, tx.Sell, 7000))
	l.expect(tx.BookTooThin, "D", takeBest("d", cea, tx.Buy, 3))
	l.accept("D", takeBest("d", cea, tx.Buy, 2))
	if trades := l.trades(tuesday); trades[0].Sell.Reference != "first" || trades[1].Sell.Reference != "second" {
		t.Errorf("the trades are %v", trades)
	}
}

func TestEventsOfOutsideOrdersAtActivation(t *testing.T) {
	c := largeSession{mode: tx.UniformPrice, outside: true}
	l := c.fill(t, 2)
	l.activate()
	c.end(l)
	l.drain()
	for i := range crowd {
		f := newFollower(bidderName(i))
		placed, has := l.countEvents(f)[tx.EventPlaced], l.balances(f.party)
		open := slices.ContainsFunc(slices.Collect(maps.Values(f.orders)), func(o followedOrder) bool { return o.left > 0 })
		if placed != bidsEach-1 || open || has["money"] != [3]int64{1e9 + int64(f.money)} || has[cea] != [3]int64{int64(f.units[cea])} {
			t.Fatalf("%s has %v, and its stream gives %+v", f.party, has, f)
		}
	}
}
