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
	cea           = "CEA23"
	monday tx.Day = 2025_03_03
)

// newMarket has the sellers A and B and the buyers C and D, at 13:00 on an open day. Sessions need no notice.
func newMarket(t testing.TB, parameters map[string]string) *ledger {
	return newMarketOf(t, 0, parameters)
}

func newMarketOf(t testing.TB, version uint32, parameters map[string]string) *ledger {
	seller, buyer := trader{units: map[string]tx.Tonnes{cea: 500_000}}, trader{money: 1_000_000_000_00}
	s := setup{
		day: monday, closes: map[string]tx.Fen{cea: 7000}, traders: map[string]trader{"A": seller, "B": seller, "C": buyer, "D": buyer},
		parameters: map[string]string{"bidding.notice": "0", "bidding.fund": "0"}, closed: []tx.Day{2025_03_05},
		version: version,
	}
	maps.Copy(s.parameters, parameters)
	l := newLedger(t, s)
	l.moveTo(monday.At(13 * 60))
	return l
}

func place(reference string, side tx.Side, tonnes tx.Tonnes, price tx.Fen) *tx.PlaceOrder {
	return &tx.PlaceOrder{Reference: reference, Day: monday, Instrument: cea, Side: side, Price: price, Tonnes: tonnes}
}

func take(reference string, side tx.Side, partial bool, picks ...tx.Pick) *tx.TakeOrders {
	return &tx.TakeOrders{Reference: reference, Day: monday, Instrument: cea, Side: side, Partial: partial, Picks: picks}
}

func pick(order int64, tonnes tx.Tonnes, price tx.Fen) tx.Pick {
	return tx.Pick{Order: order, Price: price, Tonnes: tonnes}
}

// session lets A sell 100,000 t from 13:00 to 14:00.
func (l *ledger) session(name string, day tx.Day) {
	l.t.Helper()
	l.accept("A", &tx.ApplyBidding{Session: name, Instrument: cea, Tonnes: 100_000, Mode: tx.UniformPrice})
	l.accept("exchange", &tx.ScheduleBidding{Session: name, Day: day, From: 13 * 60, Until: 14 * 60})
	l.drain()
}

func (l *ledger) expectUnits(party string, trading, locked int64) {
	l.t.Helper()
	if got := l.balances(party)[cea]; got != [3]int64{trading, locked} {
		l.t.Fatalf("%s has %v t for trading, locked and frozen, want %d and %d", party, got, trading, locked)
	}
}

// fasenderos/nodejs-order-book issue 156: selling 309 into two bids of 100 left a level of -9.
func TestOversizedTakingEmptiesTheLevel(t *testing.T) {
	l := newMarket(t, nil)
	l.accept("C", place("c", tx.Buy, 100, 7000))
	l.accept("D", place("d", tx.Buy, 100, 7000))
	l.accept("A", take("a", tx.Sell, true, pick(1, 100, 7000), pick(2, 209, 7000)))
	if r, b := l.order("A", "a"), l.board(cea); r.Filled != 200 || r.Quantity != 200 || len(b.Buy) != 0 {
		t.Errorf("the order is %v and the board %v", &r, &b)
	}
	l.expectUnits("A", 499_800, 200)
}

// LightMatchingEngine issue 18: cancelling a filled order crashed the engine.
func TestWithdrawingAFilledOrder(t *testing.T) {
	l := newMarket(t, nil)
	l.accept("A", place("a", tx.Sell, 100, 7000))
	l.accept("C", take("c", tx.Buy, false, pick(1, 100, 7000)))
	l.expect(tx.OrderNotOpen, "A", &tx.WithdrawOrder{Reference: "a"})
	l.accept("B", place("b", tx.Sell, 30, 7000))
	l.expect(tx.OrderNotOpen, "A", &tx.WithdrawOrder{Reference: "a"})
	want := tx.PriceLevel{Price: 7000, Tonnes: 30, Orders: 1, Oldest: []tx.Pick{pick(3, 30, 7000)}}
	if b := l.board(cea); len(b.Sell) != 1 || !b.Sell[0].Equal(&want) {
		t.Errorf("the board is %v", &b)
	}
}

// mastercore issue 210: one cancellation released the reserve of other orders.
func TestWithdrawalFreesOnlyItsOwnUnits(t *testing.T) {
	l := newMarket(t, nil)
	l.session("s", monday)
	l.accept("A", place("listed", tx.Sell, 700, 7000))
	l.accept("A", &tx.OfferBlock{Reference: "bulk", Day: monday, Instrument: cea, Side: tx.Sell, Price: 7000, Tonnes: 200_000})
	l.expectUnits("A", 199_300, 300_700)
	l.accept("A", &tx.WithdrawOrder{Reference: "listed"})
	l.expectUnits("A", 200_000, 300_000)
	l.accept("A", &tx.WithdrawOrder{Reference: "bulk"})
	l.expectUnits("A", 400_000, 100_000)
}

// bnb-chain/node issue 508: a price level's total could overflow.
func TestNoSumWrapsAround(t *testing.T) {
	l := newMarket(t, nil)
	l.session("s", monday)
	l.accept("A", place("a1", tx.Sell, 1, 7000), place("a2", tx.Sell, 1, 7000))
	l.expect(tx.ListedTooLarge, "C", take("c", tx.Buy, true, pick(1, 1<<62, 7000), pick(2, 1<<62, 7000)))
	l.expect(tx.AmountOverflow, "C", &tx.Bid{Reference: "c", Session: "s", Price: 7000, Tonnes: 1 << 62})
}

// restart continues from a checkpoint, as a node does from a snapshot.
func (l *ledger) restart() {
	dir := fmt.Sprint("snapshot-", l.Head().Height)
	l.must(l.Checkpoint(dir))
	l.close()
	l.open(dir)
}

// manyTrades makes so many one-tonne trades, and leaves as many orders open.
func (l *ledger) manyTrades(first int64, trades int) {
	for done := 0; done < trades; done += tx.MaxPicks {
		var places []any
		taking := take(fmt.Sprint("take", done), tx.Buy, false)
		for i := range tx.MaxPicks {
			places = append(places, place(fmt.Sprint("place", done+i), tx.Sell, 2, 7000))
			taking.Picks = append(taking.Picks, pick(first+int64(i), 1, 7000))
		}
		first += tx.MaxPicks + 1
		for _, r := range l.block(l.sign("B", places...), l.sign("C", taking)) {
			if r.Reason != tx.Accepted {
				l.t.Fatal(r.Rejection())
			}
		}
	}
}

// bnb-chain/node issue 339: waiting orders were lost in a restart, and hashes differed.
func TestRestartInASlotAndBetweenSettlementParts(t *testing.T) {
	longtest.Sequential(t)
	play := func(restart func(*ledger)) (hash string) {
		l := newMarketOf(t, 2, nil) // TestPartsGiveTheSameOutcome restarts version 3
		l.session("s", monday)
		l.accept("D", &tx.Bid{Reference: "d", Session: "s", Price: 7100, Tonnes: 400})
		l.manyTrades(2, 4000)
		restart(l)
		l.accept("timekeeper", &tx.SetClock{Time: monday.At(15 * 60)})

		// The day is closed, but three more parts of trades and one of orders remain.
		if b := l.board(cea); l.Head().OpenDay != 0 || len(b.Sell) != 0 {
			t.Fatalf("after the close the board is %v", &b)
		}
		for _, r := range l.block(l.sign("B", &tx.WithdrawOrder{Reference: "place3999"}), l.sign("bank", &tx.StateTotals{Day: monday})) {
			if r.Reason != tx.OrderNotOpen && r.Reason != tx.NotLastDay || r.Position == 0 {
				t.Fatalf("during settlement %s gets %s at position %d", r.Party, r.Reason, r.Position)
			}
		}
		restart(l)
		if blocks := l.drain(); blocks != 4 {
			t.Errorf("settlement took %d more blocks, want 4", blocks)
		}
		l.expectUnits("B", 496_000, 0)
		l.expectUnits("C", 4000, 0)
		l.expectUnits("D", 400, 0)
		l.view(func(v *state.View) { l.must(v.CheckState(nil)) })
		return string(l.Head().Hash)
	}
	if play(func(*ledger) {}) != play((*ledger).restart) {
		t.Error("a ledger that restarted has another hash")
	}
}

func TestFiftyPicksOfVanishedOrders(t *testing.T) {
	l := newMarket(t, nil)
	taking := take("c", tx.Buy, true)
	for i := range int64(tx.MaxPicks) {
		l.accept("A", place(fmt.Sprint(i), tx.Sell, 1, 7000), &tx.WithdrawOrder{Reference: fmt.Sprint(i)})
		taking.Picks = append(taking.Picks, pick(i+1, 1, 7000))
	}
	l.expect(tx.OrderNotOpen, "C", taking)
	taking.Picks = append(taking.Picks, pick(51, 1, 7000))
	l.expect(tx.BadPicks, "C", taking)
}

// A deep book must not make anybody's operation write more.
func TestAThousandPricesCostNothing(t *testing.T) {
	writes := func(prices int) int {
		l := newMarket(t, nil)
		var orders []any
		for i := range prices {
			orders = append(orders, place(fmt.Sprint(i), tx.Sell, 1, 6700+tx.Fen(i)))
		}
		l.accept("A", orders[:prices/2]...)
		l.accept("A", orders[prices/2:]...)
		l.accept("C", take("c", tx.Buy, false, pick(1, 1, 6700)), place("d", tx.Buy, 1, 6700))
		if b := l.board(cea); len(b.Sell) != tx.MaxPickedPrices || b.Sell[0].Price != 6701 {
			t.Errorf("the board is %v", &b)
		}
		trace, _, err := l.Trace(l.Head().Height)
		l.must(err)
		return len(trace.Writes)
	}
	if shallow, deep := writes(10), writes(1000); shallow != deep {
		t.Errorf("%d writes with 10 prices, %d with 1,000", shallow, deep)
	}
}

func TestClockJumpsOverACloseAndAHoliday(t *testing.T) {
	l := newMarket(t, nil)
	l.session("missed", 2025_03_04)
	l.accept("B", place("b", tx.Sell, 10, 7000))
	l.accept("timekeeper", &tx.SetClock{Time: tx.Day(2025_03_06).At(10 * 60)})
	if l.due() || l.Head().OpenDay != 0 {
		t.Fatal("a day that waits for a reconciliation must be neither open nor due")
	}
	l.expectUnits("A", 500_000, 0)
	l.expectUnits("B", 500_000, 0)
	l.expect(tx.SessionConcluded, "C", &tx.Bid{Reference: "c", Session: "missed", Price: 7000, Tonnes: 1})
	l.moveTo(l.Head().Time)
	if day := l.Head().OpenDay; day != 2025_03_06 {
		t.Errorf("the open day is %s", day)
	}

	l = newMarket(t, nil)
	if l.moveTo(tx.Day(2025_03_05).At(10 * 60)); l.Head().OpenDay != 0 {
		t.Error("a holiday opened")
	}
	if at, ok, _ := l.NextWork(); !ok || at != tx.Day(2025_03_06).At(9*60+30) {
		t.Errorf("the next work is at %s", at)
	}
}

func TestEngineSwitchesWithASessionWaiting(t *testing.T) {
	t.Run("version 2", func(t *testing.T) { switchEngine(newMarketOf(t, 2, nil), 100_000, tx.WrongEngine) })
	// A session that misses its start is not held, and its units are unlocked at once.
	t.Run("version 3", func(t *testing.T) { switchEngine(newMarketOf(t, 3, nil), 0, tx.SessionConcluded) })
	t.Run("newest version", func(t *testing.T) { switchEngine(newMarket(t, nil), 0, tx.SessionConcluded) })
}

func switchEngine(l *ledger, lockedInSlot int64, bid tx.Reason) {
	const tuesday, thursday tx.Day = 2025_03_04, 2025_03_06
	l.session("tuesday", tuesday)
	l.session("thursday", thursday)
	l.accept("ministry", &tx.SetParameter{Name: "engine.day", From: tuesday, Value: "exchange"}, &tx.SetParameter{Name: "engine.day", From: thursday, Value: "ledger"})

	// The exchange runs Tuesday. Neither engine takes a bid, and the units come back.
	l.moveTo(tuesday.At(13 * 60))
	l.accept("exchange", &tx.OpenDay{Day: tuesday})
	l.expectUnits("A", 500_000-lockedInSlot, lockedInSlot)
	l.expect(bid, "C", &tx.Bid{Reference: "c", Session: "tuesday", Price: 7000, Tonnes: 10})
	l.expect(tx.WrongEngine, "exchange", &tx.ConcludeBidding{Session: "tuesday"})
	l.moveTo(tuesday.At(16 * 60))
	l.expectUnits("A", 500_000, 0)
	l.accept("exchange", &tx.CloseDay{Day: tuesday})

	l.moveTo(thursday.At(9 * 60)) // Tuesday is reconciled before the slot
	l.moveTo(thursday.At(13 * 60))
	l.accept("C", &tx.Bid{Reference: "c", Session: "thursday", Price: 7000, Tonnes: 10})
	l.moveTo(thursday.At(15 * 60))
	l.expectUnits("A", 499_990, 0)
	l.expectUnits("C", 10, 0)
}

func TestRestrictedSellerLosesItsSession(t *testing.T) {
	l := newMarket(t, nil)
	l.session("s", monday.Next())
	l.accept("registry", &tx.RestrictAccount{Party: "A", Restriction: tx.NoUse, Document: "d"})
	l.moveTo(monday.Next().At(13 * 60))
	l.expectUnits("A", 500_000, 0)
	l.expect(tx.SessionConcluded, "C", &tx.Bid{Reference: "c", Session: "s", Price: 7000, Tonnes: 10})
}

func TestMalformedOrders(t *testing.T) {
	l := newMarket(t, nil)
	for _, message := range []any{
		place("", tx.Sell, 1, 7000), place("a b", tx.Sell, 1, 7000), place("a", tx.SideUnspecified, 1, 7000),
		take("a", tx.SideUnspecified, false), &tx.Bid{}, &tx.AcceptBlock{}, &tx.OfferBlock{Reference: "a"},
		&tx.OfferBlock{Reference: "a", Side: tx.Sell, To: "C", Answers: 1},
	} {
		l.expect(tx.Malformed, "A", message)
	}
}

// The record of due work comes first in its block, and is what the statements of settled traders point to.
func TestDueWorkHasItsOwnRecord(t *testing.T) {
	l := newMarketOf(t, 2, nil) // its parts have a fixed number of trades
	l.manyTrades(1, 1050)
	l.accept("timekeeper", &tx.SetClock{Time: monday.At(15 * 60)})
	receipt := l.send("bank", &tx.Deposit{Party: "D", Amount: 1})
	l.view(func(v *state.View) {
		var records []*tx.OutcomeRecord
		l.must(v.Entries(receipt.Index-1, v.LogSize(), func(_ uint64, entry []byte) error {
			r, err := tx.DecodeRecord(entry)
			records = append(records, r)
			return err
		}))
		want := &tx.DueWork{Time: monday.At(15 * 60), Steps: []tx.WorkStep{{Kind: tx.WorkSettleDay, Day: monday}}}
		if block, ok, err := tx.JoinBlock(records); err != nil || !ok || len(block.Transactions) != 1 || !records[0].Work.Equal(want) {
			t.Fatalf("the records %v join to %v, %v", records, block, err)
		}
		if _, _, err := tx.JoinBlock(records[:1]); err == nil {
			t.Error("a block without its transaction joins")
		}
		for party, want := range map[string][2]bool{"B": {true, false}, "C": {true, false}, "D": {false, true}} {
			work, err := v.Touched(party, receipt.Index-1)
			l.must(err)
			deposit, err := v.Touched(party, receipt.Index)
			if l.must(err); [2]bool{work, deposit} != want {
				t.Errorf("%s: touched by the work %v, by the deposit %v", party, work, deposit)
			}
		}
	})
}

func TestAlerts(t *testing.T) {
	l := newMarket(t, map[string]string{"holding.over": "1000"})
	l.accept("registry", &tx.SetGroup{Party: "A", Group: "north", Document: "d"}, &tx.SetGroup{Party: "D", Group: "north", Document: "d"})
	alerts := func(day tx.Day) (all []string) {
		l.view(func(v *state.View) {
			found, err := v.Alerts(day)
			l.must(err)
			for _, a := range found {
				all = append(all, fmt.Sprint(a.Kind, a.Parties, a.Trade, a.Value, a.Base))
			}
		})
		return all
	}
	// Just below every threshold: nine trades, nine withdrawn orders, 4.99 % away, 79.9 % of the limit.
	l.accept("A", place("a", tx.Sell, 1000, 7349))
	for i := range 9 {
		l.accept("C", take(fmt.Sprint(i), tx.Buy, false, pick(1, tx.Tonnes(88+7*(i/8)), 7349)))
		l.accept("B", place(fmt.Sprint(i), tx.Sell, 1, 7700), &tx.WithdrawOrder{Reference: fmt.Sprint(i)})
	}
	if got := alerts(monday); got != nil {
		t.Fatalf("below the thresholds: %q", got)
	}
	l.accept("C", take("c", tx.Buy, false, pick(1, 1, 7349)))
	l.accept("B", place("b", tx.Sell, 9, 7700))
	l.accept("A", place("low", tx.Sell, 1, 6981))
	l.accept("D", take("d", tx.Buy, false, pick(22, 1, 6981)))
	want := []string{
		"ALERT_KIND_GROUP [D A] 11 1 0", "ALERT_KIND_AWAY [D A] 11 6981 7349", "ALERT_KIND_SHARE [A] 0 801 801",
		"ALERT_KIND_SHARE [C] 0 800 801", "ALERT_KIND_WITHDRAWN [B] 0 9 18", "ALERT_KIND_HOLDER [C] 0 800 1000",
	}
	if got := alerts(monday); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}

	// C sells back to A on the next day, once A has room under its limit.
	tuesday := monday.Next()
	l.accept("ministry", &tx.SetParameter{Name: "holding.over", From: tuesday, Value: "any"})
	l.moveTo(tuesday.At(10 * 60))
	sell, buy := place("back", tx.Sell, 5, 7349), take("back", tx.Buy, false, pick(1, 5, 7349))
	sell.Day, buy.Day = tuesday, tuesday
	l.accept("C", sell)
	l.accept("A", buy)
	if got := alerts(tuesday); !slices.Equal(got, []string{"ALERT_KIND_ROUND [A C] 1 5 800"}) {
		t.Errorf("on the next day: %q", got)
	}
}
