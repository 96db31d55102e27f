package market

import (
	"cmp"
	"encoding/binary"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/orderindex"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var biddingRules = []*rule.Rule{
	{
		Operation: "ApplyBidding", Chinese: "单向竞价申请", English: "application for a bidding session",
		Roles: rule.Traders, Right: tx.RightTrade, Persons: 1, Since: 1, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawBidding").
			Note("until the exchange announces or schedules it", "限于交易机构公告或排期前").Or(sessionWayOut),
		Effects:     effect.Trade,
		Audience:    rule.SenderOnly,
		Says:        "ask for the bidding session {Session}: {party} sells {Tonnes} of {Instrument} from {LowFloor?the floor below the previous close|the previous close} on; {Mode}",
		SaysChinese: "申请单向竞价{Session}：{party}出售{Instrument} {Tonnes}，底价{LowFloor?低于前收盘价|为前收盘价}，{Mode}",
		Command: rule.Command{
			Use: "bidding apply {Session} --instrument {Instrument} --tonnes {Tonnes} --mode {Mode} " +
				"[--low-floor {LowFloor|floor below the previous close, by the parameter price.limit.bidding}]",
			Short: "Ask the exchange for a one-way bidding session (trader)",
			Long: "Apply for a session in which the party sells to the highest bids. SESSION is your name for it.\n" +
				"The exchange announces or schedules it, at least bidding.notice working days later.",
			Example: "D-2024-7 --instrument CEA22 --tonnes 120,000 --mode uniform",
			By:      "plant",
		},
		Source: "exchange's notice 2025-23: the seller applies at least 10 working days before",
		Promise: "Applies for a bidding session in which the sender is the only seller and offers at least order.bidding.least " +
			"tonnes. From version 3 on, the application lapses after bidding.lapse days.",
		Reasons: []tx.Reason{
			tx.BadSession, tx.SessionExists, tx.UnknownInstrument, tx.AmountNotPositive, tx.AccountRestricted, tx.ReceivableOutstanding, tx.BlockTooSmall,
			tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetApplyBidding, applyBidding),
	},
	{
		Operation: "AnnounceBidding", Chinese: "单向竞价公告", English: "announcement of a bidding session",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Amend("CancelBidding").Note("until the first bid", "限于首笔应价前"),
		Effects:     effect.ScheduleSale,
		Audience:    rule.Everybody,
		Says:        "announce the bidding session {Session}, as its seller applied for it",
		SaysChinese: "按出售方的申请公告单向竞价{Session}",
		Command: rule.Command{
			Use:     "bidding announce {Session}",
			Short:   "Announce a bidding session that its seller applied for, on the open day (exchange)",
			Example: "D-2024-7",
			By:      "exchange",
		},
		Source: "exchange's notice 2025-23: one-way bidding",
		Promise: "Opens a session on the open day, bidding.notice working days or more after its seller applied. The floor is the previous close, or as far below it " +
			"as the ceiling is above it: see price.limit.bidding. From version 2 on, the seller must have the units available in its registry and trading holdings.",
		Reasons: []tx.Reason{
			tx.WrongEngine, tx.UnknownSession, tx.SessionConcluded, tx.ApplicationLapsed, tx.DayNotOpen, tx.NotLedgerDay,
			tx.NotTrader, tx.BiddingTooSoon, tx.PriceOutOfLimit, tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetAnnounceBidding, announceBidding),
	},
	{
		Operation: "ConcludeBidding", Chinese: "单向竞价成交", English: "conclusion of a bidding session",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.RecordTrade,
		Audience:    rule.Everybody,
		Says:        "conclude the bidding session {Session}: the ledger picks the winners",
		SaysChinese: "由账本确定单向竞价{Session}的成交结果",
		Command: rule.Command{
			Use:     "bidding conclude {Session}",
			Short:   "Conclude a bidding session; bids win by price, then by time (exchange)",
			Example: "D-2024-7",
			By:      "exchange",
		},
		Source: "exchange's notice 2025-23: by price, then by time",
		Promise: "Fills the session's bids by price, then by time. The last winning bid may be filled in part. In uniform mode all " +
			"winners pay the lowest winning price; otherwise each pays its own. Losing bids and unsold units are unlocked. From " +
			"version 3 on, a session with more than 128 orders is booked in the following blocks.",
		Reasons: []tx.Reason{
			tx.WrongEngine, tx.UnknownSession, tx.SessionConcluded, tx.TradingSuspended, tx.UnknownOrder, tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetConcludeBidding, concludeBidding),
	},
}

const (
	parameterBiddingLimit  = "price.limit.bidding"
	parameterBiddingLeast  = "order.bidding.least"
	parameterBiddingNotice = "bidding.notice"
)

var biddingParameters = []*rule.Parameter{
	{Name: parameterBiddingLimit, Default: "10/100", Values: rule.AShare,
		Means: "share of the previous close by which a bidding session's ceiling is above that close, and its optional low floor " +
			"below it",
		Source: rule.TradingRules},
	{Name: parameterBiddingLeast, Default: "100000", Values: rule.ANumber,
		Means: "minimum size of a bidding session or an auction, in tonnes", Source: rule.TradingRules},
	{Name: parameterBiddingNotice, Default: "10", Values: rule.ANumber,
		Means: "minimum working days from a seller's application to its bidding session, or from the announcement of an auction to " +
			"the auction",
		Source: "exchange's notice 2025-23"},
}

const (
	rangeSession      byte = 0x1e
	rangeSessionOrder byte = orderindex.BySession
)

var biddingRecords = []rule.Record{
	{Range: rangeSession, Name: "bidding session", Key: "session", Message: rule.A[tx.BiddingSession],
		Parties: func(m rule.Message) []string { return []string{m.(*tx.BiddingSession).Seller} }},
	{Range: rangeSessionOrder, Name: "order of a session", Key: "session number", Value: "party 0 reference"},
}

func session(x *rule.Tx, name string) (*rule.Cell, tx.BiddingSession) {
	var s tx.BiddingSession
	c := x.At(rule.KeyOf1(x.Key(), rangeSession, name))
	if c.Exists() {
		rule.Decode(c.Value, &s)
	}
	return c, s
}

func sessionOrderKey(b []byte, session string, number int64) []byte {
	return binary.BigEndian.AppendUint64(append(rule.KeyOf1(b, rangeSessionOrder, session), 0), uint64(number))
}

func orderOfSession(x *rule.Tx, s *tx.BiddingSession, number int64) (*rule.Cell, tx.OrderRecord) {
	return orderNamed(x, sessionOrderKey(x.Key(), s.Session, number))
}

// applyBidding asks for a one-way bidding session (exchange's notice 2025-23). The seller signs
// what it offers: the exchange cannot sell in its name.
func applyBidding(x *rule.Tx, o *tx.ApplyBidding) *tx.Rejection {
	if !rule.ValidID(o.Session) || o.Mode == tx.BiddingModeUnspecified {
		return rule.About(tx.BadSession, o.Session)
	}
	c, _ := session(x, o.Session)
	if c.Exists() {
		return rule.About(tx.SessionExists, o.Session)
	}
	if _, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	if n := x.Asker.CheckMayTrade(tx.Exchange); n != nil {
		return n
	}
	if n := checkNotOnHold(x, x.Asker.Id); n != nil {
		return n
	}
	if book.HasReceivable(x, x.Asker.Id) {
		return rule.About(tx.ReceivableOutstanding, x.Asker.Id)
	}
	if least := x.WholeOn(parameterBiddingLeast, x.Today()); int64(o.Tonnes) < least {
		return rule.Counted(tx.BlockTooSmall, o.Instrument, least, int64(o.Tonnes))
	}
	if n := openApplication(x, o.Session); n != nil {
		return n
	}
	// Past this point the session is applied for.
	s := &tx.BiddingSession{
		Session: o.Session, Seller: x.Asker.Id, Instrument: o.Instrument, Tonnes: o.Tonnes, Mode: o.Mode, LowFloor: o.LowFloor, Applied: x.Today(),
	}
	x.SetMessage(c, s)
	indexSession(x, s)
	return nil
}

// announceBidding opens a session on the open day: the floor is the previous close, or as much
// below it as the ceiling is above.
func announceBidding(x *rule.Tx, o *tx.AnnounceBidding) *tx.Rejection {
	c, s := session(x, o.Session)
	if n := exchangeRuns(x, &s); n != nil {
		return n
	}
	if !c.Exists() {
		return rule.About(tx.UnknownSession, o.Session)
	}
	if n := checkWaiting(x, &s); n != nil {
		return n
	}
	if n := dayRuns(x); n != nil {
		return n
	}
	if _, n := x.Trader(s.Seller); n != nil {
		return rule.About(tx.NotTrader, s.Seller)
	}
	if n := checkNotice(x, o.Session, s.Applied, x.Facts.OpenDay, x.WholeOn(parameterBiddingNotice, x.Facts.OpenDay)); n != nil {
		return n
	}
	previous := openedAt(x, s.Instrument)
	if previous == 0 {
		return rule.About(tx.PriceOutOfLimit, s.Instrument+" has no reference price")
	}
	_, h := book.HoldingOf(x, s.Seller, s.Instrument)
	if have := h.Of[book.RegistryAvailable] + h.Of[book.TradingAvailable]; x.Version >= 2 && have < s.Tonnes {
		return rule.Counted(tx.InsufficientHolding, s.Instrument+" of "+s.Seller, have, s.Tonnes)
	}
	// Past this point the session is announced.
	s.Day = x.Facts.OpenDay
	fixPrices(&s, previous, x.ShareOn(parameterBiddingLimit, s.Day))
	closeApplication(x, &s)
	if x.Version >= 3 && !validity(x, s.Session).Exists() { // an application of version 2 has no entry yet
		indexSession(x, &s)
	}
	x.SetMessage(c, &s)
	return nil
}

// exchangeRuns refuses the outside exchange's operations on a session that is the ledger's to run.
func exchangeRuns(x *rule.Tx, s *tx.BiddingSession) *tx.Rejection {
	if s.State != tx.SessionStateUnspecified {
		return rule.About(tx.WrongEngine, s.Session)
	}
	return exchangeMatches(x, tx.Bidding)
}

// fixPrices sets a session's floor and ceiling from the previous close.
func fixPrices(s *tx.BiddingSession, previous tx.Fen, limit rule.Share) {
	away := tx.Fen(limit.Of(int64(previous)))
	s.Floor, s.Ceiling = previous, previous+away
	if s.LowFloor {
		s.Floor = max(1, previous-away)
	}
}

// checkSessionOrder checks an order against the session that it names.
func checkSessionOrder(x *rule.Tx, o *tx.Order) (*tx.BiddingSession, *tx.Rejection) {
	c, s := session(x, o.Session)
	switch {
	case !c.Exists():
		return nil, rule.About(tx.UnknownSession, o.Session)
	case s.State != tx.SessionStateUnspecified:
		return nil, rule.About(tx.WrongEngine, o.Session)
	case s.Concluded || s.Day == 0 || s.Day != tradingDay(x) || ended(x, s.Session):
		return nil, rule.About(tx.SessionConcluded, o.Session)
	case o.Instrument != s.Instrument,
		o.Side == tx.Sell && (o.Party != s.Seller || o.Quantity != s.Tonnes || s.SellReference != ""),
		o.Side == tx.Buy && o.Party == s.Seller:
		return nil, rule.About(tx.BadSession, o.Session)
	}
	return &s, nil
}

// maxConcludedAtOnce is the most orders of a session that ConcludeBidding books itself, from version 3 on.
const maxConcludedAtOnce = 128

// concludeBidding lets the highest bids win, at one price the earliest.
func concludeBidding(x *rule.Tx, o *tx.ConcludeBidding) *tx.Rejection {
	c, s := session(x, o.Session)
	if n := exchangeRuns(x, &s); n != nil {
		return n
	}
	if !c.Exists() {
		return rule.About(tx.UnknownSession, o.Session)
	}
	if s.Concluded || s.Day == 0 || s.Day != tradingDay(x) || ended(x, s.Session) {
		return rule.About(tx.SessionConcluded, o.Session)
	}
	if n := notSuspended(x, s.Instrument); n != nil {
		return n
	}
	_, sell := order(x, s.Seller, s.SellReference)
	if s.SellReference == "" || sell.State != tx.OrderOpen {
		return rule.About(tx.UnknownOrder, "of "+s.Seller+" for "+s.Session)
	}
	// An unfinished sweep may have to end some of its orders first.
	if x.Version >= backlog.Since && s.Orders > maxConcludedAtOnce || backlog.Any(x) {
		queueSession(x, &s, tx.NotHeldReasonUnspecified)
		return nil
	}
	bids := bids(x, &s)
	trades := winners(&s, bids)
	if n := fitting(x, trades); n != nil {
		return n
	}
	// Past this point the session is concluded.
	awardAll(x, &s, trades, bids)
	finishAnnounced(x, c, &s)
	return nil
}

// finishAnnounced concludes a session of the outside exchange, and unlocks what is unsold.
func finishAnnounced(x *rule.Tx, c *rule.Cell, s *tx.BiddingSession) {
	if sellCell, sell := order(x, s.Seller, s.SellReference); sell.State == tx.OrderOpen {
		release(x, sellCell, &sell, tx.OrderLapsed)
	}
	s.Concluded = true
	x.SetMessage(c, s)
}

// award books the trade of a winning bid. Only a session of the outside exchange has a sell order.
func award(x *rule.Tx, s *tx.BiddingSession, t *tx.TradeRecord, c *rule.Cell, bid *tx.OrderRecord) {
	if s.State == tx.SessionStateUnspecified {
		sellCell, sell := order(x, s.Seller, s.SellReference)
		conclude(x, t, c, bid, sellCell, &sell)
		return
	}
	t.Session, t.Auction = s.Session, s.Auction
	fill(x, c, bid, t)
	refund(x, t, bid)
	addTrade(x, t, nil)
	reportFill(x, bid, t, remaining(bid))
	report(x, eventOfTrade(tx.EventFilled, t, tx.Sell))
}

// awardAll books the trades of the first bids, and ends the bids that are then still open.
func awardAll(x *rule.Tx, s *tx.BiddingSession, trades []tx.TradeRecord, bids []storedOrder) {
	for i := range trades {
		award(x, s, &trades[i], bids[i].cell, &bids[i].order)
		s.Sold += trades[i].Tonnes
	}
	for i := range bids {
		if bids[i].order.State == tx.OrderOpen {
			release(x, bids[i].cell, &bids[i].order, tx.OrderLapsed)
		}
	}
}

// bids are a session's open bids, the winning ones first.
func bids(x *rule.Tx, s *tx.BiddingSession) []storedOrder {
	var all []storedOrder
	for n := int64(1); n <= s.Orders; n++ {
		c, r := orderOfSession(x, s, n)
		if r.Side == tx.Buy && r.State == tx.OrderOpen {
			all = append(all, storedOrder{c, r})
		}
	}
	slices.SortFunc(all, func(a, b storedOrder) int {
		return cmp.Or(cmp.Compare(b.order.LimitPrice, a.order.LimitPrice), cmp.Compare(a.order.Number, b.order.Number))
	})
	return all
}

// winners are the trades of the first bids, until nothing is left to sell.
func winners(s *tx.BiddingSession, bids []storedOrder) []tx.TradeRecord {
	var all []tx.TradeRecord
	for left, i := s.Tonnes, 0; left > 0 && i < len(bids); i++ {
		r := &bids[i].order
		t := winningTrade(s, r, min(left, r.Quantity))
		left -= t.Tonnes
		all = append(all, t)
	}
	if s.Mode == tx.UniformPrice && len(all) > 0 {
		lowest := all[len(all)-1].Price
		for i := range all {
			all[i].Price = lowest
		}
	}
	return all
}

// winningTrade is a bid's trade at its own price.
func winningTrade(s *tx.BiddingSession, bid *tx.OrderRecord, tonnes tx.Tonnes) tx.TradeRecord {
	return tx.TradeRecord{
		Day: s.Day, Kind: tx.Bidding, Instrument: s.Instrument, Price: bid.LimitPrice, Tonnes: tonnes, State: tx.TradeRecorded,
		Buy:  tx.OrderName{Party: bid.Party, Reference: bid.Reference},
		Sell: tx.OrderName{Party: s.Seller, Reference: s.SellReference},
	}
}
