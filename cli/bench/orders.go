package bench

import (
	"errors"
	"strconv"

	"carbonledger/tx"
)

// Transactions are signed before they are sent, and concurrent requests arrive in any order, so a taking cannot name
// an order of the same run. Entity 0 therefore first places large orders at the best prices, and takings pick those.
// The others place their orders behind them.
const (
	standingOrders           = 200
	standingTonnes tx.Tonnes = 99_999
	// bookDepth is the number of prices on each side.
	bookDepth = 100
)

// The bidding session of the large day. It is open from the start of the run.
const (
	session                       = "bench"
	sessionTonnes       tx.Tonnes = 100_000
	slotFrom, slotUntil tx.Minute = 10 * 60, 11 * 60
	closingTime         tx.Minute = 15 * 60
	maxBidsOfParty                = 20
)

// orderMix repeats within each request: half place, a third take, and the rest withdraw.
var orderMix = []func(l *load, number int) ([]byte, error){
	(*load).place, (*load).place, (*load).take, (*load).place, (*load).take, (*load).withdraw,
}

// withdrawnAfter is the distance in orderMix from the first order to its withdrawal.
const withdrawnAfter = 5

func (l *load) mixedOrder(number int) ([]byte, error) {
	return orderMix[(number-l.first)%l.PerRequest%len(orderMix)](l, number)
}

// trader spreads numbers over all entities but entity 0.
func (l *load) trader(number int) int {
	return 1 + int(uint64(number)*2_654_435_761%uint64(l.Accounts-1))
}

func (l *load) signOrder(trader, number int, o tx.Operation) ([]byte, error) {
	return l.sign(entity(trader), strconv.Itoa(number), []tx.Operation{o}, l.entities[trader])
}

// level is the side of an order and its price, so many fen behind the best one.
func level(number int, behind tx.Fen) (tx.Side, tx.Fen) {
	if number%2 == 0 {
		return tx.Sell, price + 1 + behind
	}
	return tx.Buy, price - 1 - behind
}

func placeOrder(reference string, side tx.Side, at tx.Fen, tonnes tx.Tonnes) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_PlaceOrder{PlaceOrder: &tx.PlaceOrder{
		Reference: reference, Day: tradingDay, Instrument: instrument, Side: side, Price: at, Tonnes: tonnes,
	}}}
}

func (l *load) place(number int) ([]byte, error) {
	side, at := level(number, tx.Fen(1+number/2%bookDepth))
	return l.signOrder(l.trader(number), number, placeOrder(strconv.Itoa(number), side, at, 10))
}

func (l *load) take(number int) ([]byte, error) {
	picked := number / 3 % standingOrders
	side, at := level(picked, 0)
	return l.signOrder(l.trader(number), number, tx.Operation{Operation: &tx.Operation_TakeOrders{TakeOrders: &tx.TakeOrders{
		Reference: strconv.Itoa(number), Day: tradingDay, Instrument: instrument, Side: side.Opposite(),
		Picks: []tx.Pick{{Order: int64(picked + 1), Price: at, Tonnes: 1}},
	}}})
}

func (l *load) withdraw(number int) ([]byte, error) {
	placed := number - withdrawnAfter
	o := &tx.WithdrawOrder{Reference: strconv.Itoa(placed)}
	return l.signOrder(l.trader(placed), number, tx.Operation{Operation: &tx.Operation_WithdrawOrder{WithdrawOrder: o}})
}

// bids is how many the large day has: one for ten trades, as far as the traders may bid.
func (l *load) bids() int { return min(l.dayTrades/10, maxBidsOfParty*(l.Accounts-1)) }

// bid asks for so much that half of the bids win.
func (l *load) bid(number int) ([]byte, error) {
	o := &tx.Bid{
		Reference: strconv.Itoa(number), Session: session, Price: price + tx.Fen(number*37%500),
		Tonnes: max(1, 2*sessionTonnes/tx.Tonnes(l.bids())),
	}
	return l.signOrder(1+number%(l.Accounts-1), number, tx.Operation{Operation: &tx.Operation_Bid{Bid: o}})
}

// marketOpening places the standing orders and schedules the session.
func (l *load) marketOpening() ([][]byte, error) {
	var operations []tx.Operation
	for i := range standingOrders {
		side, at := level(i, 0)
		operations = append(operations, placeOrder("standing"+strconv.Itoa(i), side, at, standingTonnes))
	}
	operations = append(operations, tx.Operation{Operation: &tx.Operation_ApplyBidding{ApplyBidding: &tx.ApplyBidding{
		Session: session, Instrument: instrument, Tonnes: sessionTonnes, Mode: tx.UniformPrice,
	}}})
	orders, e1 := l.sign(entity(0), "standing", operations, l.entities[0])
	slot, e2 := l.sign("exchange", "slot", []tx.Operation{{Operation: &tx.Operation_ScheduleBidding{ScheduleBidding: &tx.ScheduleBidding{
		Session: session, Day: tradingDay, From: slotFrom, Until: slotUntil,
	}}}}, l.exchange)
	return [][]byte{orders, slot}, errors.Join(e1, e2)
}

func (l *load) setClock(to tx.Minute) ([]byte, error) {
	o := tx.Operation{Operation: &tx.Operation_SetClock{SetClock: &tx.SetClock{Time: tradingDay.At(to)}}}
	return l.sign("timekeeper", "clock"+strconv.Itoa(int(to)), []tx.Operation{o}, keyOf("timekeeper"))
}
