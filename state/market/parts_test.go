package market_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

const (
	crowd, bidsEach = 60, 20
	// mostPerPart bounds the time-driven work of a block.
	mostPerPart = 16_000
)

func bidderName(i int) string { return fmt.Sprint("b", i) }

// largeSession is the session "s" of the seller A or the ministry. It ends with the day.
type largeSession struct {
	mode                        tx.BiddingMode
	auction, outside, suspended bool
}

func (l *ledger) register(party, reference string, side tx.Side, tonnes tx.Tonnes, price tx.Fen) *tx.RegisterOrder {
	o, err := tx.NewOrder(l.Founding.Hash, &tx.OrderBody{
		ChainId: l.Founding.ChainID, Party: party, Reference: reference, Instrument: cea, Side: side, LimitPrice: price,
		Quantity: tonnes, Day: monday, Kind: tx.Bidding, Session: "s",
	}, l.Keys(party)[0])
	l.must(err)
	return &tx.RegisterOrder{Order: o}
}

// fill returns a ledger on which each bidder has placed all its bids and withdrawn one. Many have the same price.
func (c largeSession) fill(t *testing.T, version uint32) *ledger {
	seller := trader{units: map[string]tx.Tonnes{cea: 150_000}}
	s := setup{
		version: version, day: monday, closes: map[string]tx.Fen{cea: 7000}, traders: map[string]trader{"A": seller, "idle": seller},
		parameters: map[string]string{"bidding.notice": "0", "bidding.fund": "0"},
	}
	for i := range crowd {
		s.traders[bidderName(i)] = trader{money: 1e9}
	}
	if c.outside {
		s.parameters["engine.day"] = "exchange"
	}
	l := newLedger(t, s)
	l.moveTo(monday.At(13 * 60))
	if !c.auction {
		l.accept("A", &tx.ApplyBidding{Session: "s", Instrument: cea, Tonnes: 150_000, Mode: c.mode})
	}
	switch {
	case c.auction:
		l.accept("ministry", &tx.AnnounceAuction{
			Session: "s", Instrument: cea, Tonnes: 150_000, Reserve: 7000, Day: monday, From: 13 * 60, Until: 15 * 60, Document: "d",
		})
	case c.outside:
		l.accept("exchange", &tx.OpenDay{Day: monday}, &tx.AnnounceBidding{Session: "s"}, l.register("A", "a", tx.Sell, 150_000, 7000))
	default:
		l.accept("exchange", &tx.ScheduleBidding{Session: "s", Day: monday, From: 13 * 60, Until: 15 * 60})
	}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range crowd {
		var bids []any
		sender := bidderName(i)
		for n := range bidsEach {
			tonnes, price := tx.Tonnes(1+random.IntN(400)), tx.Fen(7000+random.IntN(30))
			if c.outside {
				sender, bids = "exchange", append(bids, l.register(bidderName(i), fmt.Sprint(n), tx.Buy, tonnes, price))
			} else {
				bids = append(bids, &tx.Bid{Reference: fmt.Sprint(n), Session: "s", Price: price, Tonnes: tonnes})
			}
		}
		l.accept(sender, bids...)
		l.accept(bidderName(i), &tx.WithdrawOrder{Reference: "3"})
	}
	if c.suspended {
		l.accept("exchange", &tx.SuspendTrading{Suspended: true, Document: "d"})
	}
	return l
}

func (c largeSession) end(l *ledger) {
	if c.outside {
		l.accept("exchange", &tx.ConcludeBidding{Session: "s"}, &tx.CloseDay{Day: monday})
	} else {
		l.accept("timekeeper", &tx.SetClock{Time: monday.At(15 * 60)})
	}
}

// outcome is everything that the session and the settlement decide.
func (l *ledger) outcome() map[string]any {
	all := map[string]any{"trades": l.trades(monday), "A": l.balances("A"), "ministry": l.balances("ministry")}
	for i := range crowd {
		all[bidderName(i)] = l.balances(bidderName(i))
		for n := range bidsEach {
			r := l.order(bidderName(i), fmt.Sprint(n))
			all[fmt.Sprint("bid ", n, " of ", r.Party)] = fmt.Sprint(r.State, r.Filled)
		}
	}
	l.view(func(v *state.View) {
		s, _, err := v.Session("s")
		l.must(err)
		all["session"] = fmt.Sprint(s.Concluded, s.Sold)
		all["settlement"], _, err = v.Settlement(monday)
		l.must(err)
		all["bulletins"], _, _, err = v.Bulletins(monday, monday, 0, 1)
		l.must(err)
		l.must(v.CheckState(nil))
	})
	return all
}

func (l *ledger) expectOutcome(want map[string]any) {
	l.t.Helper()
	for name, got := range l.outcome() {
		if !reflect.DeepEqual(got, want[name]) {
			l.t.Fatalf("%s in parts: %.300s\nat once: %.300s", name, fmt.Sprint(got), fmt.Sprint(want[name]))
		}
	}
}

// interfere runs one part, followed by transactions that would change the outcome if they had come before the end.
func (l *ledger) interfere(round int) {
	receipts := l.block(
		l.sign("bank", &tx.Deposit{Party: "idle", Amount: 1}),
		l.sign("idle", &tx.MoveHolding{Instrument: cea, Tonnes: 1, To: tx.RegistryAvailable}),
		l.sign("exchange", &tx.SuspendTrading{Instrument: cea, Suspended: round%2 == 1, Document: "d"}),

		l.sign(bidderName(crowd-1-round), &tx.WithdrawOrder{Reference: "0"}),
		l.sign("exchange", &tx.RemoveOrder{Party: bidderName(crowd - 1), Reference: "1", Document: "d"}),
		l.sign("A", &tx.WithdrawOrder{Reference: "a"}),
		l.sign("exchange", l.register("b0", "late", tx.Buy, 1, 7100)),
		l.sign("exchange", &tx.ConcludeBidding{Session: "s"}),
		l.sign("exchange", &tx.CloseDay{Day: monday}),
		l.sign("exchange", &tx.ExtendHours{Day: monday, Until: 16 * 60, Document: "d"}),
	)
	for i, r := range receipts[3:] {
		if r.Reason == tx.Accepted {
			l.t.Fatalf("after part %d, interference %d was accepted", round, i)
		}
	}
}

// Version 2 does the same work in one block.
func TestPartsGiveTheSameOutcome(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	for name, c := range map[string]largeSession{
		"uniform": {mode: tx.UniformPrice}, "own price": {mode: tx.PayAsBid}, "auction": {auction: true},
		"outside": {mode: tx.UniformPrice, outside: true}, "not held": {mode: tx.UniformPrice, suspended: true},
	} {
		t.Run(name, func(t *testing.T) {
			l := c.fill(t, 2)
			c.end(l)
			want := l.outcome()

			for version := uint32(3); version <= state.ProtocolVersion; version++ {
				l = c.fill(t, version)
				if c.end(l); !c.auction && (version == 3 || !c.suspended) { // it is not yet known how much is sold
					l.expect(tx.InsufficientHolding, "court", &tx.Freeze{Party: "A", Instrument: cea, Tonnes: 1, Document: "f"})
				}
				l.expect(tx.NotLastDay, "bank", &tx.StateTotals{Day: monday})
				for round := 0; l.due(); round++ {
					if l.interfere(round); round%4 == 0 {
						l.restart()
					}
				}
				l.expectOutcome(want)
			}
		})
	}
}

// activate moves the clock to Tuesday, from which version 3 applies.
func (l *ledger) activate() {
	known, err := tx.NewKnownVersion(l.Founding.Hash, "n1", 3, driver.Key("node/n1"))
	l.must(err)
	l.accept("ministry", &tx.SetProtocolVersion{Version: 3, From: monday.Next(), Known: []tx.KnownVersion{known}})
	l.accept("timekeeper", &tx.SetClock{Time: monday.Next().Start()})
}

func TestActivationWithSealedBids(t *testing.T) {
	longtest.Sequential(t)
	c := largeSession{mode: tx.UniformPrice, outside: true}
	before, after := c.fill(t, 2), c.fill(t, 2)
	c.end(before)
	after.activate()
	if c.end(after); after.drain() < 3 {
		t.Error("the bids were not booked in parts")
	}
	after.expectOutcome(before.outcome())
}

func TestConcludedSessionIsFinalWhileTheDayGoesOn(t *testing.T) {
	l := largeSession{mode: tx.UniformPrice, outside: true}.fill(t, 3)
	l.accept("exchange", &tx.ConcludeBidding{Session: "s"})
	l.expect(tx.OrderNotOpen, "b0", &tx.WithdrawOrder{Reference: "0"})
	l.expect(tx.OrderNotOpen, "A", &tx.WithdrawOrder{Reference: "a"})
	l.expect(tx.SessionConcluded, "exchange", l.register("b0", "late", tx.Buy, 1, 7100))
	l.expect(tx.SessionConcluded, "exchange", &tx.ConcludeBidding{Session: "s"})
	if l.drain() == 0 {
		t.Error("the session was booked before the transactions")
	}
}

func TestActivationDuringASettlement(t *testing.T) {
	longtest.Sequential(t)
	l := newMarketOf(t, 2, nil)
	l.manyTrades(1, 2500)
	l.activate()
	l.drain()
	l.expectUnits("B", 497_500, 0)
	l.expectUnits("C", 2500, 0)
	if l.moveTo(monday.Next().At(10 * 60)); l.Head().OpenDay != monday.Next() {
		t.Error("the next day did not open")
	}
}

func TestWorkOfABidHidesOtherBids(t *testing.T) {
	usage := func(price tx.Fen, tonnes tx.Tonnes) [4]int64 {
		l := newMarket(t, nil)
		l.session("s", monday)
		var own []any
		for i := range bidsEach {
			l.accept("D", &tx.Bid{Reference: fmt.Sprint(i), Session: "s", Price: price, Tonnes: tonnes})
			own = append(own, &tx.Bid{Reference: fmt.Sprint(i), Session: "s", Price: 7300, Tonnes: 10})
		}
		bid, withdrawal := l.send("C", own...), l.send("C", &tx.WithdrawOrder{Reference: "0"})
		return [4]int64{bid.Work, bid.Stored, withdrawal.Work, withdrawal.Stored}
	}
	if below, equal, above := usage(7000, 1), usage(7300, 500), usage(7700, 90_000); below != equal || below != above {
		t.Errorf("work and bytes are %v, %v and %v with other bids below, at and above the price", below, equal, above)
	}
}

// The widest band has the largest bitmap, which is the only record of the book that grows.
func TestReducingRiskIsCheap(t *testing.T) {
	l := newLedger(t, setup{
		day: monday, closes: map[string]tx.Fen{cea: 327_000}, traders: map[string]trader{"A": {units: map[string]tx.Tonnes{cea: 1000}}},
	})
	l.moveTo(monday.At(10 * 60))
	for i := range 100 {
		l.accept("A", place(fmt.Sprint(i), tx.Sell, 1, 359_700-tx.Fen(i)))
	}
	for _, r := range l.block(
		l.sign("A", &tx.WithdrawOrder{Reference: "0"}),
		l.sign("exchange", &tx.RemoveOrder{Party: "A", Reference: "1", Document: "d"}),
		l.sign("exchange", &tx.SuspendTrading{Suspended: true, Document: "d"}),
	) {
		if r.Reason != tx.Accepted || r.Work > 400 {
			t.Errorf("transaction %d: %s with %d units", r.Position, r.Reason, r.Work)
		}
	}
}

func TestNobodyFillsTheScheduleAlone(t *testing.T) {
	s := setup{day: monday, closes: map[string]tx.Fen{cea: 7000}, traders: map[string]trader{}}
	for i := range 6 {
		s.traders[bidderName(i)] = trader{money: 1}
	}
	var l *ledger
	const day tx.Day = 2025_04_01
	sell := func(want tx.Reason, seller int) {
		name := fmt.Sprint("s", l.Sent)
		l.accept(bidderName(seller), &tx.ApplyBidding{Session: name, Instrument: cea, Tonnes: 100_000, Mode: tx.UniformPrice})
		l.expect(want, "exchange", &tx.ScheduleBidding{Session: name, Day: day, From: 600, Until: 630})
	}
	auction := func(want tx.Reason) {
		l.expect(want, "ministry", &tx.AnnounceAuction{
			Session: fmt.Sprint("a", l.Sent), Instrument: cea, Tonnes: 100_000, Reserve: 1, Day: day, From: 600, Until: 630, Document: "d",
		})
	}
	l = newLedger(t, s)
	for seller := range 5 {
		for range 30 {
			sell(tx.Accepted, seller)
		}
		sell(tx.TooMany, seller)
	}
	sell(tx.TooMany, 5)
	auction(tx.Accepted)

	l = newLedger(t, s)
	for range 100 {
		auction(tx.Accepted)
	}
	auction(tx.TooMany)
	sell(tx.Accepted, 0)
}
