package scenario

import (
	"fmt"
	"slices"

	"carbonledger/tx"
)

// This file writes a trading day for a ledger that matches orders itself. Picks name order numbers, which the ledger
// assigns in the order of arrival, so the author counts them and its transactions must be submitted in order.

// useLedgerEngine hands the days and all trade methods to the ledger.
func (a *author) useLedgerEngine(s *Step) error {
	var operations []tx.Operation
	for _, part := range []string{"day", "listed", "block", "bidding"} {
		operations = append(operations, a.parameter("engine."+part, a.today, "ledger")...)
	}
	return a.sign(s, Ministry, "engine", operations)
}

// Bidding sessions run in this slot, in minutes after midnight.
const slotFrom, slotUntil tx.Minute = 13 * 60, 14 * 60

// matchDay plays the hours from the opening to the close. The clock opens, closes and settles the day.
func (a *author) matchDay(s *Step, i int) error {
	day, first := a.p.Days[i], a.next
	a.dayOrders = 0
	if err := a.clock(s, at(day, 9, 30)); err != nil {
		return err
	}
	for ; a.next < len(a.p.Trades) && a.p.Trades[a.next].Day == day; a.next++ {
		t := &a.p.Trades[a.next]
		if t.Kind != tx.Listed && a.now < day.At(slotFrom) {
			if err := a.clock(s, day.At(slotFrom)); err != nil {
				return err
			}
		}
		if err := a.matchTrade(s, t); err != nil {
			return err
		}
		a.settle(t)
	}
	today := a.p.Trades[first:a.next]
	if len(today) > 0 && today[len(today)-1].Kind == tx.Bidding {
		if err := a.clock(s, day.At(slotUntil)); err != nil {
			return err
		}
	}
	if err := a.restOrders(s, i, today); err != nil {
		return err
	}
	s.close = len(s.Transactions)
	if err := a.clock(s, at(day, 15, 0)); err != nil {
		return err
	}
	return a.awaitSettlement(s, len(today), 1)
}

// tradesPerPart is a number of trades that one part of a settlement is sure to deliver, together with their orders.
const tradesPerPart = 50

// awaitSettlement makes sure that the day is settled before the next transaction, also within one block: each move of
// the clock settles a part. The close itself has done so many parts.
func (a *author) awaitSettlement(s *Step, trades, done int) error {
	for range 1 + trades/tradesPerPart - done {
		if err := a.clock(s, a.now+1); err != nil {
			return err
		}
	}
	return nil
}

// nextOrder counts an order of the day, and returns a new reference for it.
func (a *author) nextOrder() string {
	a.order++
	a.dayOrders++
	return fmt.Sprintf("order-%d", a.order)
}

// matchTrade makes a trade from a bid, or from an order and its taking. Sellers place two orders in three.
func (a *author) matchTrade(s *Step, t *Trade) error {
	code, maker, taker, side := a.p.File.Instruments[t.Instrument], t.Seller, t.Buyer, tx.Sell
	send := func(entity int, reference string, o tx.Operation) error {
		return a.sign(s, a.p.Entities[entity].ID, reference, []tx.Operation{o})
	}
	if t.Kind == tx.Bidding {
		bid := &tx.Bid{Reference: a.nextOrder(), Session: t.Session, Price: t.Price, Tonnes: t.Tonnes}
		return send(t.Buyer, bid.Reference, tx.Operation{Operation: &tx.Operation_Bid{Bid: bid}})
	}
	if a.next%3 == 2 {
		maker, taker, side = taker, maker, tx.Buy
	}
	placed, taken := a.nextOrder(), a.nextOrder()
	number := a.dayOrders - 1
	var place, take tx.Operation
	if t.Kind == tx.Listed {
		place = placeOrder(placed, t.Day, code, side, t.Price, t.Tonnes)
		take.Operation = &tx.Operation_TakeOrders{TakeOrders: &tx.TakeOrders{
			Reference: taken, Day: t.Day, Instrument: code, Side: side.Opposite(),
			Picks: []tx.Pick{{Order: number, Price: t.Price, Tonnes: t.Tonnes}},
		}}
	} else {
		place.Operation = &tx.Operation_OfferBlock{OfferBlock: &tx.OfferBlock{
			Reference: placed, Day: t.Day, Instrument: code, Side: side, Price: t.Price, Tonnes: t.Tonnes,
		}}
		take.Operation = &tx.Operation_AcceptBlock{AcceptBlock: &tx.AcceptBlock{
			Reference: taken, Day: t.Day, Order: number, Instrument: code, Price: t.Price, Tonnes: t.Tonnes,
		}}
	}
	if err := send(maker, placed, place); err != nil {
		return err
	}
	return send(taker, taken, take)
}

func placeOrder(reference string, day tx.Day, code string, side tx.Side, price tx.Fen, tonnes tx.Tonnes) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_PlaceOrder{PlaceOrder: &tx.PlaceOrder{
		Reference: reference, Day: day, Instrument: code, Side: side, Price: price, Tonnes: tonnes,
	}}}
}

// Orders that nobody takes: so many prices on each side of a book, and the most that one order asks for.
const (
	restingLevels           = 3
	restingTonnes tx.Tonnes = 5000
)

// restOrders fills the book of each instrument that had listed trades today with orders that lapse at the close.
func (a *author) restOrders(s *Step, i int, today []Trade) error {
	last := make([]tx.Fen, len(a.p.File.Instruments))
	for _, t := range today {
		if t.Kind == tx.Listed {
			last[t.Instrument] = t.Price
		}
	}
	for k, price := range last {
		if price == 0 {
			continue
		}
		for _, side := range []tx.Side{tx.Sell, tx.Buy} {
			if err := a.restSide(s, i, k, side, price); err != nil {
				return err
			}
		}
	}
	return nil
}

// restSide places one trader's orders on one side of an instrument's last price, within the day's limits.
func (a *author) restSide(s *Step, i, instrument int, side tx.Side, price tx.Fen) error {
	previous, day := a.p.prices[i].previous[instrument], a.p.Days[i]
	entity, found := a.restingTrader(day, instrument, side, previous+previous/listedLimit)
	if !found {
		return nil
	}
	var operations []tx.Operation
	for range restingLevels {
		if step := 5 + tx.Fen(a.random.Int64N(20)); side == tx.Sell {
			price += step
		} else {
			price -= step
		}
		if listedLimit*max(price-previous, previous-price) > previous {
			break
		}
		tonnes := 100 * (1 + tx.Tonnes(a.random.Int64N(int64(restingTonnes/100))))
		operations = append(operations, placeOrder(a.nextOrder(), day, a.p.File.Instruments[instrument], side, price, tonnes))
	}
	if len(operations) == 0 {
		return nil
	}
	return a.sign(s, a.p.Entities[entity].ID, fmt.Sprintf("orders-%d", a.order), operations)
}

// restingTrader finds an entity that can cover one side's resting orders and has placed none today.
func (a *author) restingTrader(day tx.Day, instrument int, side tx.Side, highest tx.Fen) (entity int, found bool) {
	const most = restingLevels * restingTonnes
	from := a.random.IntN(len(a.p.Entities))
	for n := range a.p.Entities {
		entity = (from + n) % len(a.p.Entities)
		switch e := &a.p.Entities[entity]; {
		case a.rested[entity] == day:
		case side == tx.Buy && e.buys && a.money[entity] >= int64(most)*int64(highest),
			side == tx.Sell && e.sells && a.tradable[entity][instrument] >= most && !a.sellsByBidding(entity):
			a.rested[entity] = day
			return entity, true
		}
	}
	return 0, false
}

// sellsByBidding reports whether a session may have locked some of an entity's units.
func (a *author) sellsByBidding(entity int) bool {
	return slices.ContainsFunc(a.p.Trades, func(t Trade) bool { return t.Kind == tx.Bidding && t.Seller == entity })
}

func (a *author) scheduleBidding(s *Step, t *Trade) error {
	o := &tx.ScheduleBidding{Session: t.Session, Day: t.Day, From: slotFrom, Until: slotUntil}
	return a.sign(s, Exchange, "session-"+t.Session, []tx.Operation{{Operation: &tx.Operation_ScheduleBidding{ScheduleBidding: o}}})
}

// biddingFund is the ledger's bidding.fund: it locks a session's units once fewer working days are left.
const biddingFund = 5

// lockedForSessions is how much of an instrument the ledger holds for coming sessions after a day's close.
func (a *author) lockedForSessions(i, instrument int) (locked tx.Tonnes) {
	if !a.ledgerMatches {
		return 0
	}
	for _, t := range a.p.Trades[a.next:] {
		if t.Kind != tx.Bidding || t.Instrument != instrument {
			continue
		}
		left := atOrBefore(a.p.Days, t.Day) - i
		for _, d := range a.p.File.Calendar.WorkingWeekends {
			if a.p.before != nil && a.p.Days[i] < d.Day() && d.Day() < t.Day { // a genesis document has none
				left++
			}
		}
		if left < biddingFund {
			locked += t.Offered
		}
	}
	return locked
}

// closeInNextStep moves each day's close to the start of the next step, so that the ledger rests between two steps
// with an open day and a full order book. A year's last day closes in its own step.
func (a *author) closeInNextStep(s *Step, last bool) {
	var next [][]byte
	if !last {
		s.Transactions, next = s.Transactions[:s.close], s.Transactions[s.close:]
	}
	s.Transactions, a.postponed = slices.Concat(a.postponed, s.Transactions), next
}
