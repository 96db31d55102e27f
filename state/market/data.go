package market

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Data answers queries about the market at one height. Unlike rules, it may scan keys.
type Data struct {
	// X reads single records; nothing is written to it.
	X *rule.Tx
	// Scan yields the records whose keys begin with prefix, from a key on, without the prefix.
	Scan func(prefix, from []byte) iter.Seq2[[]byte, []byte]
	// OfferEnded, if set, is called with each offer that Offers finds no longer open.
	OfferEnded func(number int64)
	// Oversees, if set, accepts the instruments of which Offers shows a reader every party's offers.
	Oversees func(instrument string) bool
}

// FeedSize is the number of the newest market event.
func (d Data) FeedSize() uint64 { return uint64(feedSize(d.X).Number()) }

// Events are the market events behind a number, up to a limit.
func (d Data) Events(after uint64, limit int) (all []tx.MarketEvent) {
	for size := d.FeedSize(); after < size && len(all) < limit; after++ {
		c := d.X.At(feedKey(d.X.Key(), int64(after+1)))
		if !c.Exists() { // a reader without a snapshot can see a part of the block that is being written
			break
		}
		var e tx.MarketEvent
		rule.Decode(c.Value, &e)
		all = append(all, e)
	}
	return all
}

// Board is the five best prices of each side of a book. The code may name a batch of CCER; if it is unknown, the board
// is empty.
func (d Data) Board(i *tx.Instrument) tx.Board {
	s, ok := d.BookStatus(i.Code)
	if !ok {
		return tx.Board{}
	}
	return tx.Board{
		Instrument: i.Code, Day: d.X.Facts.OpenDay, Feed: d.FeedSize(), PreviousClose: s.BasePrice, LastPrice: s.LastPrice,
		Suspended: s.Suspended || s.MarketSuspended, Buy: d.levels(i.Code, tx.Buy), Sell: d.levels(i.Code, tx.Sell),
	}
}

func (d Data) levels(instrument string, side tx.Side) (all []tx.PriceLevel) {
	book := sideOf(d.X, instrument, side)
	for price := range book.prices() {
		l := levelOf(d.X, instrument, side, price)
		shown := tx.PriceLevel{Price: price, Tonnes: tx.Tonnes(l.tonnes), Orders: l.orders}
		prefix := restingPrefix(nil, d.X.Facts.OpenDay, instrument, side, price)
		for number, left := range d.Scan(prefix, rule.AppendNumbers(slices.Clone(prefix), l.first)) {
			if tonnes := tx.Tonnes(rule.Number(left)); tonnes > 0 {
				shown.Oldest = append(shown.Oldest, tx.Pick{Order: rule.Number(number), Price: price, Tonnes: tonnes})
			}
			if int64(len(shown.Oldest)) == min(l.orders, tx.MaxPicks) {
				break
			}
		}
		if all = append(all, shown); len(all) == tx.MaxPickedPrices {
			break
		}
	}
	return all
}

// trades yields a day's trades behind a number.
func (d Data) trades(day tx.Day, after int64) iter.Seq[*tx.TradeRecord] {
	return func(yield func(*tx.TradeRecord) bool) {
		for _, value := range d.Scan(rule.DayKey(nil, rangeTrade, day), rule.NumberKey(nil, rangeTrade, day, after+1)) {
			var t tx.TradeRecord
			if rule.Decode(value, &t); !yield(&t) {
				return
			}
		}
	}
}

// Tape lists a day's trades behind a number, without their parties. An empty instrument stands for all.
func (d Data) Tape(day tx.Day, instrument string, after int64, limit int) (all []tx.TapeTrade, more bool) {
	for t := range d.trades(day, after) {
		if t.Time == 0 { // trades are public only on clock days
			break
		}
		if instrument != "" && t.Instrument != instrument {
			continue
		}
		if len(all) == limit {
			return all, true
		}
		all = append(all, tx.TapeTrade{
			Number: t.Number, Time: t.Time, Method: t.Kind, Instrument: t.Instrument, Price: t.Price, Tonnes: t.Tonnes,
			Auction: t.Auction, Failed: t.State == tx.TradeException,
		})
	}
	return all, false
}

// TradeCount is the number of a day's trades. They are numbered without gaps, so a binary search finds the last.
func (d Data) TradeCount(day tx.Day) int64 {
	return int64(sort.Search(math.MaxInt32, func(n int) bool {
		return !d.X.At(rule.NumberKey(d.X.Key(), rangeTrade, day, int64(n)+1)).Exists()
	}))
}

// SessionPrices are the lowest and the highest price that the winners of a session pay, and the sum. It reads all bids.
func (d Data) SessionPrices(name string) (lowest, highest, amount tx.Fen) {
	_, s := session(d.X, name)
	for n := int64(1); n <= s.Orders; n++ {
		if _, r := orderNamed(d.X, sessionOrderKey(d.X.Key(), name, n)); r.Side == tx.Buy && r.Filled > 0 {
			lowest, highest = min(cmp.Or(lowest, r.LimitPrice), r.LimitPrice), max(highest, r.LimitPrice)
			amount += tx.Fen(r.Filled) * r.LimitPrice
		}
	}
	if s.Mode == tx.UniformPrice {
		return lowest, lowest, tx.Fen(s.Sold) * lowest
	}
	return lowest, highest, amount
}

// Candles sums the listed trades of a clock day in intervals from midnight. Intervals without a trade are left out.
func (d Data) Candles(day tx.Day, instrument string, every tx.Instant) (all []tx.Candle) {
	midnight := day.Start()
	for t := range d.trades(day, 0) {
		if t.Time == 0 {
			break
		}
		if t.Kind != tx.Listed || t.Instrument != instrument {
			continue
		}
		if start := t.Time - (t.Time-midnight)%every; len(all) == 0 || all[len(all)-1].Start != start {
			all = append(all, tx.Candle{Start: start, Open: t.Price, High: t.Price, Low: t.Price})
		}
		c := &all[len(all)-1]
		c.High, c.Low, c.Close = max(c.High, t.Price), min(c.Low, t.Price), t.Price
		c.Tonnes, c.Amount, c.Trades = c.Tonnes+t.Tonnes, c.Amount+t.Amount, c.Trades+1
	}
	return all
}

// Offers lists the open bulk offers behind an order number that are from or to a party that mayRead accepts. With a
// nil mayRead it lists the public ones.
func (d Data) Offers(instrument string, mayRead func(party string) bool, after int64, limit int) (all []tx.BulkOffer, more bool) {
	day := d.X.Facts.OpenDay
	for number := range d.Scan(rule.DayKey(nil, rangeOffer, day), rule.NumberKey(nil, rangeOffer, day, after+1)) {
		_, r := orderOfDay(d.X, day, rule.Number(number))
		if r.State != tx.OrderOpen && d.OfferEnded != nil {
			d.OfferEnded(r.Number)
		}
		if r.State != tx.OrderOpen || instrument != "" && r.Instrument != instrument {
			continue
		}
		to := addressee(d.X, &r)
		own := mayRead != nil && (mayRead(r.Party) || d.Oversees != nil && d.Oversees(r.Instrument))
		if shown := own || to == "" && mayRead == nil || to != "" && mayRead != nil && mayRead(to); !shown {
			continue
		}
		if len(all) == limit {
			return all, true
		}
		o := tx.BulkOffer{
			Order: r.Number, Time: r.Time, Instrument: r.Instrument, Side: r.Side, Price: r.LimitPrice,
			Tonnes: r.Quantity, Answers: r.Answers, Addressed: to != "",
		}
		if own || r.To != "" {
			o.Party = r.Party
		}
		all = append(all, o)
	}
	return all, false
}

// Sessions lists the sessions and auctions that the ledger runs or ran, by name, without sellers and bids.
func (d Data) Sessions(after string, limit int) (all []tx.BiddingSession, more bool) {
	var s tx.BiddingSession // one message for all records saves an allocation for each
	for _, value := range d.Scan([]byte{rangeSession}, append(rule.KeyOf1(nil, rangeSession, after), 0)) {
		s.Reset()
		if rule.Decode(value, &s); s.State == tx.SessionStateUnspecified {
			continue
		}
		if len(all) == limit {
			return all, true
		}
		d.refreshSeal(&s)
		all = append(all, *publicSession(s))
	}
	return all, false
}

// UpcomingSessions is Sessions for those that are still in the schedule.
func (d Data) UpcomingSessions(after string, limit int) (all []tx.BiddingSession, more bool) {
	for _, waiting := range schedule(d.X) {
		if waiting.Session <= after {
			continue
		}
		if len(all) == limit {
			return all, true
		}
		s, _ := d.Session(waiting.Session)
		all = append(all, *publicSession(s))
	}
	return all, false
}

// refreshSeal applies new keepers or a forced recovery, which reach the stored record only when it is next written.
func (d Data) refreshSeal(s *tx.BiddingSession) {
	if !s.Concluded {
		s.Seal = currentSeal(d.X, s)
	}
}

// ConcealOrder turns a dry run's refusal into UNKNOWN_ORDER if it is about another party's bid, or an offer between
// two other parties. The rules of version 2 check an order's kind, instrument and side before who may see it.
func (d Data) ConcealOrder(r *tx.Receipt) {
	revealing := []tx.Reason{tx.OrderWrongKind, tx.OrderWrongInstrument, tx.OrderWrongSide, tx.NotAddressed}
	number, err := strconv.ParseInt(r.Subject[strings.LastIndex(r.Subject, " ")+1:], 10, 64)
	if err != nil || !slices.Contains(revealing, r.Reason) || !strings.HasSuffix(r.Subject, orderNumber(number)) {
		return
	}
	_, o := orderOfDay(d.X, d.X.Facts.OpenDay, number)
	if hiddenFrom(d.X, &o, r.Party) {
		r.Reason = tx.UnknownOrder
	}
}
