package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/locks"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/orderindex"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/product"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var orderRules = []*rule.Rule{
	{
		Operation: "RegisterOrder", Chinese: "申报登记", English: "registration of an order",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 1,
		WayOut:   wayout.Withdraw("WithdrawOrder").Note("for the part that has not traded", "限于未成交部分"),
		Effects:  effect.Trade,
		Audience: rule.Audience{Parties: "Order.Party"},
		Source:   "exchange's trading rules; Trial Measures, Art. 23",
		Promise: "Registers an order that its trader signed, and locks available units of the trading holding, or money at the " +
			"limit price. The parameters `order.*` limit the size of listed and block trades, and `price.limit.*` their distance " +
			"from the previous close. A bid must be between the session's floor and ceiling. A party that owes a receivable cannot " +
			"sell.",
		Reasons: []tx.Reason{
			tx.WrongEngine, tx.DayNotOpen, tx.NotLedgerDay, tx.OrderWrongChain, tx.UnknownInstrument, tx.AmountNotPositive, tx.OrderWrongDay, tx.OutsideHours,
			tx.TradingSuspended, tx.NotTrader, tx.OrderKeyUnknown, tx.OrderKeyRevoked, tx.OrderKeyRight, tx.AccountRestricted, tx.ReceivableOutstanding,
			tx.ListedTooLarge, tx.BlockTooSmall, tx.UnknownSession, tx.SessionConcluded, tx.BadSession, tx.PriceOutOfLimit, tx.AmountOverflow,
			tx.OrderReferenceReused, tx.InsufficientHolding, tx.InsufficientMoney, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetRegisterOrder, registerOrder),
	},
}

const (
	parameterListedLimit = "price.limit.listed"
	parameterBlockLimit  = "price.limit.block"
	parameterListedBelow = "order.listed.below"
	parameterBlockLeast  = "order.block.least"
)

var orderParameters = []*rule.Parameter{
	{Name: parameterListedLimit, Default: "10/100", Values: rule.AShare,
		Means:  "daily price limit for listed trades of allowances, as a share above or below the previous close",
		Source: rule.TradingRules},
	{Name: parameterBlockLimit, Default: "30/100", Values: rule.AShare,
		Means:  "daily price limit for block trades of allowances, as a share above or below the previous close",
		Source: rule.TradingRules},
	{Name: parameterListedBelow, Default: "100000", Values: rule.ANumber,
		Means: "a listed order or trade of allowances must be smaller than this many tonnes", Source: rule.TradingRules},
	{Name: parameterBlockLeast, Default: "100000", Values: rule.ANumber,
		Means: "minimum size of a block trade of allowances, in tonnes", Source: rule.TradingRules},
}

const (
	rangeOrder    byte = 0x13
	rangeDayOrder byte = orderindex.ByDay
)

var orderRecords = []rule.Record{
	{Range: rangeOrder, Name: "order", Key: "party reference", Owner: "party", Message: rule.A[tx.OrderRecord]},
	{Range: rangeDayOrder, Name: "order of a day", Key: "day number", Value: "party 0 reference"},
}

func order(x *rule.Tx, party, reference string) (*rule.Cell, tx.OrderRecord) {
	var r tx.OrderRecord
	c := x.At(rule.KeyOf2(x.Key(), rangeOrder, party, reference))
	if c.Exists() {
		rule.Decode(c.Value, &r)
	}
	return c, r
}

// orderNamed is the order whose party and reference stand in the record with this
// key: one of a day's numbers, or of a session's.
func orderNamed(x *rule.Tx, key []byte) (*rule.Cell, tx.OrderRecord) {
	party, reference := rule.CutKey(string(x.At(key).Value))
	return order(x, party, reference)
}

func orderOfDay(x *rule.Tx, day tx.Day, number int64) (*rule.Cell, tx.OrderRecord) {
	return orderNamed(x, rule.NumberKey(x.Key(), rangeDayOrder, day, number))
}

// storedOrder is an order and the place of its record.
type storedOrder struct {
	cell  *rule.Cell
	order tx.OrderRecord
}

// addOrder gives an order whose cover is locked the next number of the day, and records it.
func addOrder(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord) {
	x.Facts.Orders++
	if book.IsCCER(x, r.Instrument) {
		d := ccerDayOf(x, r.Day)
		d.orders++
		d.put(x)
	} else if r.Kind == tx.Listed {
		x.Facts.Ordered += int64(r.Quantity)
	}
	r.Number, r.Time = x.Facts.Orders, clockTime(x)
	x.SetMessage(c, r)
	x.Set(x.Fresh(rule.NumberKey(x.Key(), rangeDayOrder, r.Day, r.Number)), []byte(c.Key[1:]))
	indexOrder(x, r)
	scheduleLapse(x, r)
	if r.Time != 0 {
		countOrdered(x, r, r.Quantity)
	}
	reportPlaced(x, r, r.Quantity)
	x.Orders = append(x.Orders, tx.ReceiptOrder{
		Party: r.Party, Reference: r.Reference, Number: r.Number, Filled: r.Filled, Remaining: remaining(r),
	})
}

func placeKind(r *tx.OrderRecord) places.Kind {
	if r.Kind == tx.BlockTrade {
		return places.Offers
	}
	return places.Orders
}

// takePlace counts an order among its party's open ones, until the end of its day. A Bid takes none: see maxBids.
func takePlace(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	return placeKind(r).TakeFor(x, r.Party, r.Day)
}

// freePlace gives back the place of an order that has ended. After the close, no order can use it.
func freePlace(x *rule.Tx, r *tx.OrderRecord) {
	if r.Day == x.Facts.OpenDay && (!r.Direct || r.Kind != tx.Bidding) {
		placeKind(r).Free(x, r.Party, r.Day)
	}
}

// registerOrder locks what an order may cost (exchange's trading rules; Trial
// Measures, Art. 23): trading-available units, or money at the limit price.
func registerOrder(x *rule.Tx, _ *tx.RegisterOrder) *tx.Rejection {
	o := x.Verified.Order(x.Chain.Hash, x.Op)
	name := o.Reference + " of " + o.Party
	if n := exchangeMatches(x, o.Kind); n != nil {
		return n
	}
	if n := dayRuns(x); n != nil {
		return n
	}
	if o.ChainId != x.Chain.ChainID {
		return rule.About(tx.OrderWrongChain, name)
	}
	if _, n := book.InstrumentAmount(x, o.Instrument, o.Quantity); n != nil {
		return n
	}
	if o.LimitPrice <= 0 {
		return rule.Counted(tx.AmountNotPositive, "price", 0, o.LimitPrice)
	}
	if o.Day != x.Facts.OpenDay {
		return rule.Counted(tx.OrderWrongDay, name, x.Facts.OpenDay, o.Day)
	}
	if n := tradable(x, o.Kind, o.Instrument); n != nil {
		return n
	}
	if n := checkTrader(x, &o, name); n != nil {
		return n
	}
	if n := checkSize(x, o.Kind, o.Instrument, o.Quantity); n != nil {
		return n
	}
	session, n := checkOrderPrice(x, &o)
	if n != nil {
		return n
	}
	amount, fits := tx.Amount(o.Quantity, o.LimitPrice)
	if !fits {
		return rule.About(tx.AmountOverflow, name)
	}
	c, _ := order(x, o.Party, o.Reference)
	if c.Exists() {
		return rule.About(tx.OrderReferenceReused, name)
	}
	r := tx.OrderRecord{
		Party: o.Party, Reference: o.Reference, OrderId: o.ID[:], Quantity: o.Quantity, Instrument: o.Instrument, Side: o.Side,
		LimitPrice: o.LimitPrice, Day: o.Day, Kind: o.Kind, Session: o.Session, State: tx.OrderOpen, Key: o.Key,
	}
	if n := lockFor(x, &r, amount); n != nil {
		return n
	}
	if n := takePlace(x, &r); n != nil {
		return n
	}
	// Past this point the order is registered.
	addOrder(x, c, &r)
	if session != nil {
		session.Orders++
		if o.Side == tx.Sell {
			session.SellReference = o.Reference
		}
		x.Set(x.At(sessionOrderKey(x.Key(), session.Session, session.Orders)), []byte(c.Key[1:]))
		x.SetMessage(x.At(rule.KeyOf1(x.Key(), rangeSession, session.Session)), session)
	}
	return nil
}

// checkTrader checks whose order it is: party, key, restriction, receivable.
func checkTrader(x *rule.Tx, o *tx.Order, name string) *tx.Rejection {
	a, n := x.Trader(o.Party)
	if n != nil {
		return rule.About(tx.NotTrader, o.Party)
	}
	switch k, ok := x.KeyOwner(&o.Key); {
	case !ok || k.Party != o.Party:
		return rule.About(tx.OrderKeyUnknown, name)
	case k.Revoked != 0:
		return rule.About(tx.OrderKeyRevoked, name)
	case k.Rights&tx.RightTrade == 0 || !k.Valid(x.Facts.Time):
		return rule.About(tx.OrderKeyRight, name)
	default:
		if n := x.OrderSignedBy(&a, k); n != nil {
			return n
		}
	}
	if n := a.CheckMayTrade(tx.Exchange); n != nil {
		return n
	}
	if o.Side == tx.Sell && sellerOwes(x, o.Party) {
		return rule.About(tx.ReceivableOutstanding, o.Party)
	}
	return nil
}

// priceAbsentRecord is added for a receivable: it rarely exists, so no cache has it and all of the store is searched.
const priceAbsentRecord meter.Work = 5_000

// sellerOwes is book.HasReceivable where one transaction or part can ask about many parties.
func sellerOwes(x *rule.Tx, party string) bool {
	x.Meter.Add(priceAbsentRecord * meter.Work(len(x.Chain.Instruments)))
	return book.HasReceivable(x, party)
}

// checkSize: listed orders are smaller than block orders (exchange's rules).
func checkSize(x *rule.Tx, kind tx.TradeKind, instrument string, tonnes tx.Tonnes) *tx.Rejection {
	switch kind {
	case tx.Listed:
		if below := x.WholeOn(parameterListedBelow, x.Facts.OpenDay); int64(tonnes) >= below && !book.IsCCER(x, instrument) {
			return rule.Counted(tx.ListedTooLarge, instrument, below-1, int64(tonnes))
		}
	case tx.BlockTrade:
		if least := x.WholeOn(venueOf(x, instrument).leastBlock, x.Facts.OpenDay); int64(tonnes) < least {
			return rule.Counted(tx.BlockTooSmall, instrument, least, int64(tonnes))
		}
	}
	return nil
}

// checkOrderPrice checks the limit price against the day's limits or the bidding
// session's, and returns the session.
func checkOrderPrice(x *rule.Tx, o *tx.Order) (*tx.BiddingSession, *tx.Rejection) {
	if o.Kind == tx.Bidding {
		s, n := checkSessionOrder(x, o)
		if n != nil {
			return nil, n
		}
		switch {
		case o.LimitPrice < s.Floor, o.Side == tx.Sell && o.LimitPrice > s.Floor:
			return nil, rule.Counted(tx.PriceOutOfLimit, o.Instrument, s.Floor, o.LimitPrice)
		case o.LimitPrice > s.Ceiling:
			return nil, rule.Counted(tx.PriceOutOfLimit, o.Instrument, s.Ceiling, o.LimitPrice)
		}
		return s, nil
	}
	if o.Session != "" {
		return nil, rule.About(tx.BadSession, o.Session)
	}
	return nil, checkLimit(x, o.Kind, o.Instrument, o.LimitPrice)
}

// checkLimit checks a price against the open day's limits for listed or bulk trading.
func checkLimit(x *rule.Tx, kind tx.TradeKind, instrument string, price tx.Fen) *tx.Rejection {
	if book.IsCCER(x, instrument) {
		if price > rule.MaxPrice {
			return rule.Counted(tx.PriceOutOfLimit, instrument, rule.MaxPrice, price)
		}
		_, p := book.ProductNamed(x, instrument)
		return product.CheckPrice(x, p, kind, price)
	}
	limit := parameterListedLimit
	if kind == tx.BlockTrade {
		limit = parameterBlockLimit
	}
	previous := openedAt(x, instrument)
	if previous == 0 {
		return rule.Counted(tx.PriceOutOfLimit, instrument+" has no reference price", previous, price)
	}
	if !within(price, previous, x.ShareOn(limit, x.Facts.OpenDay)) {
		return rule.Counted(tx.PriceOutOfLimit, instrument, previous, price)
	}
	return nil
}

// within: |price − previous| ÷ previous is at most the share, exactly.
func within(price, previous tx.Fen, s rule.Share) bool {
	away := max(price-previous, previous-price)
	return price <= rule.MaxPrice && int64(away)*s.Denominator <= s.Numerator*int64(previous)
}

// openedAt is the instrument's previous close as the open day's bulletin has it, or the base price of CCER.
func openedAt(x *rule.Tx, instrument string) tx.Fen {
	if book.IsCCER(x, instrument) {
		_, p := book.ProductNamed(x, instrument)
		return product.BasePrice(p, x.Today())
	}
	_, b := bulletin(x, x.Facts.OpenDay)
	return previousCloseIn(&b, instrument)
}

func previousCloseIn(b *tx.Bulletin, instrument string) tx.Fen {
	for i := range b.Instruments {
		if b.Instruments[i].Instrument == instrument {
			return b.Instruments[i].PreviousClose
		}
	}
	return 0
}

// lockFor checks and locks units to sell or money to buy; only takePlace may follow it. A buyer also locks the fees
// of the trades that it makes at once, or else the fee on the whole amount.
func lockFor(x *rule.Tx, o *tx.OrderRecord, amount tx.Fen, trades ...tx.TradeRecord) *tx.Rejection {
	if n := checkMayOrder(x, o); n != nil {
		return n
	}
	if o.Side == tx.Sell {
		free := book.TradingAvailable
		if book.IsCCER(x, o.Instrument) {
			free = book.RegistryAvailable
		}
		locks.Refill(x, o.Party, o.Instrument) // earlier sales go first
		if _, h := book.HoldingOf(x, o.Party, o.Instrument); h.Of[free] < o.Quantity {
			return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+o.Party, h.Of[free], o.Quantity)
		}
		book.Shift(x, o.Party, o.Instrument, free, book.Locked, o.Quantity)
		return nil
	}
	if len(trades) == 0 {
		o.FeeLocked = buyFee(x, o, amount)
	}
	fees := o.FeeLocked
	for i := range trades {
		fees += buyFee(x, o, trades[i].Amount)
	}
	if !book.Fits(int64(amount), int64(fees)) {
		return rule.About(tx.AmountOverflow, o.Reference+" of "+o.Party)
	}
	amount += fees
	m := book.MoneyOf(x, o.Party)
	have := m.Power()
	if amount > m.Free() && proceedsAtRisk(x, o.Party) {
		have = m.Free()
	}
	if have < amount {
		return rule.Counted(tx.InsufficientMoney, "money of "+o.Party, have, amount)
	}
	m.Locked += amount
	book.SetMoney(x, m)
	return nil
}

// release ends an open order in a state and unlocks what is unfilled of it.
func release(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord, state tx.OrderState) {
	r.State = state
	freePlace(x, r)
	if r.Sealed {
		x.Set(envelopeOf(x, r), nil)
	}
	unlockPart(x, c, r, r.Quantity-r.Filled)
}

// unlockPart writes an order that has ended or shrunk, and unlocks the cover of the tonnes that it gave up.
func unlockPart(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord, rest tx.Tonnes) {
	fee := r.FeeLocked // a buy order shrinks only in shrinkBid
	r.FeeLocked = 0
	x.SetMessage(c, r)
	reportReduced(x, r, rest)
	if r.Time != 0 && r.Day == x.Facts.OpenDay {
		leaveMarket(x, r, rest)
	}
	if r.Side == tx.Buy {
		m := book.MoneyOf(x, r.Party)
		m.Locked -= tx.Fen(int64(rest)*int64(r.LimitPrice)) + fee
		book.SetMoney(x, m)
		return
	}
	locks.Unlock(x, r.Party, r.Instrument, rest)
}

// ListingOf is an instrument with the prices that orders of the ledger's day may have.
func ListingOf(x *rule.Tx, i *tx.Instrument) tx.Listing {
	today := x.Today()
	l := tx.Listing{Instrument: i.Code, Vintage: i.Vintage, From: i.From, PreviousClose: PreviousClose(x, i, today), Suspended: suspended(x, "").Number()+suspended(x, i.Code).Number() > 0}
	if today == x.Facts.OpenDay {
		l.PreviousClose = openedAt(x, i.Code)
	}
	listed := tx.Fen(x.ShareOn(parameterListedLimit, today).Of(int64(l.PreviousClose)))
	block := tx.Fen(x.ShareOn(parameterBlockLimit, today).Of(int64(l.PreviousClose)))
	l.ListedLowest, l.ListedHighest = l.PreviousClose-listed, l.PreviousClose+listed
	l.BlockLowest, l.BlockHighest = l.PreviousClose-block, l.PreviousClose+block
	return l
}
