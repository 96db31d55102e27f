package market

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var bidRules = []*rule.Rule{
	{
		Operation: "Bid", Chinese: "竞价申报", English: "sealed bid",
		Roles: rule.Traders, Right: tx.RightTrade, Persons: 1, Since: 2, Preparable: true,
		WayOut:      bidWayOut,
		Effects:     effect.Trade,
		Audience:    rule.SenderOnly,
		Says:        "bid {Price} a tonne for {Tonnes} in the session {Session}, as order {Reference} of {party}",
		SaysChinese: "{party}在竞价场次{Session}申报{Reference}：买入{Tonnes}，每吨{Price}",
		Command: rule.Command{
			Use:   "bidding bid {Session} --tonnes {Tonnes} --price {Price|highest price to pay, in yuan a tonne}",
			Short: "Place a sealed bid in a scheduled session or an auction (trader)",
			Long: `Bid during the slot of a session ("query sessions" lists them). Its money is locked until the
winners are picked. --reference also names the order, for "order withdraw".

If the session has keepers, the ledger sees and locks only upper bounds, and cosigners need the
code that this prints. Otherwise the exchange, the registry, the ministry, auditors and validators
can read the bid. Other traders never can.`,
			Example: "D-2025-7 --tonnes 30,000 --price 74.00 --reference B-19",
			By:      "plant",
		},
		Source: "exchange's notice 2025-23: by price, then by time",
		Promise: "Locks the money for a bid during the slot of a scheduled session or an auction. When the slot ends bids are " +
			"filled by price, then by time, and the last may be filled in part. The feed and public queries show no bid before " +
			"that.",
		Reasons: bidReasons,
		Run:     rule.By((*tx.Operation).GetBid, placeOpenBid),
	},
}

var bidWayOut = wayout.Withdraw("WithdrawOrder").Note("until the slot ends", "限于竞价时段结束前")

var bidReasons = []tx.Reason{
	tx.UnknownSession, tx.AmountNotPositive, tx.SessionConcluded, tx.WrongEngine, tx.OutsideHours,
	tx.TradingSuspended, tx.AccountRestricted, tx.SameParty, tx.PriceOutOfLimit, tx.OrderReferenceReused,
	tx.TooMany, tx.BidOverShare, tx.HoldingLimit, tx.AmountOverflow, tx.InsufficientMoney,
}

const rangeBidder byte = 0x48

var bidRecords = []rule.Record{
	{Range: rangeBidder, Name: "bidder of a session", Key: "session party", Numbers: "bids open_tonnes"},
}

// maxBids bounds a party's bids in one session, withdrawn ones included: the end of the slot reads them all.
const maxBids = 20

// bidder is how many bids a party has placed in a session, and the tonnes of those that it has not withdrawn.
type bidder struct {
	cell         *rule.Cell
	bids, tonnes int64
}

func bidderOf(x *rule.Tx, session, party string) bidder {
	b := bidder{cell: x.At(rule.KeyOf2(x.Key(), rangeBidder, session, party))}
	rule.Numbers(b.cell.Value, &b.bids, &b.tonnes)
	return b
}

func (b *bidder) put(x *rule.Tx) { x.Set(b.cell, rule.AppendNumbers(nil, b.bids, b.tonnes)) }

func placeOpenBid(x *rule.Tx, o *tx.Bid) *tx.Rejection { return placeBid(x, o, nil) }

// placeBid enters a bid. If sealed is not nil, o has its bounds.
func placeBid(x *rule.Tx, o *tx.Bid, sealed *tx.SealedBid) *tx.Rejection {
	sessionCell, s := session(x, o.Session)
	if !sessionCell.Exists() {
		return rule.About(tx.UnknownSession, o.Session)
	}
	if n := checkBid(x, &s, o); n != nil {
		return n
	}
	r := directOrder(x, tx.Bidding, o.Reference, s.Day, s.Instrument)
	r.Side, r.LimitPrice, r.Quantity, r.Session = tx.Buy, o.Price, o.Tonnes, s.Session
	if sealed != nil {
		if n := checkSealed(x, &s, sealed); n != nil {
			return n
		}
		r.Sealed, r.Commitment = true, sealed.Commitment
	}
	c, n := unusedReference(x, &r)
	if n != nil {
		return n
	}
	b := bidderOf(x, s.Session, r.Party)
	if b.bids >= maxBids {
		return rule.Counted(tx.TooMany, "bids", maxBids, b.bids+1)
	}
	if s.Auction {
		if left := int64(auctionShare(x, &s)) - b.tonnes; int64(o.Tonnes) > left {
			return rule.Counted(tx.BidOverShare, s.Session, left, o.Tonnes)
		}
	}
	if n := cover(x, &r); n != nil {
		return n
	}
	// Past this point the bid stands.
	addOrder(x, c, &r)
	b.bids, b.tonnes = b.bids+1, b.tonnes+int64(o.Tonnes)
	b.put(x)
	s.Orders++
	x.Set(x.Fresh(sessionOrderKey(x.Key(), s.Session, s.Orders)), []byte(c.Key[1:]))
	if sealed != nil {
		x.Set(envelopeOf(x, &r), slices.Clone(sealed.Envelope))
	}
	x.SetMessage(sessionCell, &s)
	return nil
}

// checkBid checks that the session accepts this bid of the asking party now.
func checkBid(x *rule.Tx, s *tx.BiddingSession, o *tx.Bid) *tx.Rejection {
	if n := positive(o.Tonnes, o.Price); n != nil {
		return n
	}
	switch open, now := allowanceMarket.openDay(x), x.Facts.Time; {
	case s.State == tx.SessionNotHeld:
		return rule.About(tx.SessionConcluded, s.Session+" was not held")
	case s.Concluded || ended(x, s.Session), isOver(x, s), s.Seal.GetKeysDue() != 0:
		return rule.About(tx.SessionConcluded, s.Session)
	case open != 0 && !ledgerMatches(x, tx.Bidding, open):
		return wrongEngine(tx.Bidding)
	case s.State != tx.SessionOpen || s.Day != open || now < s.Day.At(s.From) || now >= s.Day.At(s.Until):
		return rule.About(tx.OutsideHours, s.Session)
	}
	if n := notSuspended(x, s.Instrument); n != nil {
		return n
	}
	if n := x.Asker.CheckMayTrade(tx.Exchange); n != nil {
		return n
	}
	switch {
	case x.Asker.Id == s.Seller:
		return rule.About(tx.SameParty, s.Seller)
	case o.Price < s.Floor:
		return rule.Counted(tx.PriceOutOfLimit, s.Instrument, s.Floor, o.Price)
	case o.Price > s.Ceiling:
		return rule.Counted(tx.PriceOutOfLimit, s.Instrument, s.Ceiling, o.Price)
	}
	return nil
}
