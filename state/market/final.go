package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/locks"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A matched trade always settles: a freeze leaves the units that are counted as sold, and nothing else takes locked
// units or locked money. See ADR 082, and failures_version3.go for earlier trades.

const rangeSelling byte = 0xd2

var finalRecords = []rule.Record{
	{Range: rangeSelling, Name: "last session that ended for a holding", Key: "party instrument", Value: "session"},
}

// countSold counts a sale or its delivery. The activation counts what was sold before it finishes.
func countSold(x *rule.Tx, seller, instrument string, tonnes tx.Tonnes) {
	if x.Version >= locks.FinalSince && !activating(x) {
		locks.AddSold(x, seller, instrument, tonnes)
	}
}

// sellerOf is the party under which a trade's units are counted as sold.
func sellerOf(t *tx.TradeRecord) string {
	if t.Auction {
		return locks.Auction
	}
	return t.Sell.Party
}

func lastSelling(x *rule.Tx, party, instrument string) *rule.Cell {
	return x.At(rule.KeyOf2(x.Key(), rangeSelling, party, instrument))
}

// queueSession leaves the end of a session to the backlog.
func queueSession(x *rule.Tx, s *tx.BiddingSession, why tx.NotHeldReason) {
	backlog.Push(x, backlog.Job{Name: s.Session, Argument: int64(why)})
	if x.Version >= locks.FinalSince && why == tx.NotHeldReasonUnspecified {
		x.Set(lastSelling(x, s.Seller, s.Instrument), []byte(s.Session))
	}
}

// whileBooking refuses to freeze locked units during the few blocks in which it is unknown how many of them are sold.
// Jobs run in order, so a holding's last session finishes after its others.
func whileBooking(x *rule.Tx, e change.Event) *tx.Rejection {
	switch {
	case e.Tonnes == 0:
		return nil
	case x.Version < locks.FinalSince:
		if !closing(x) {
			return nil
		}
	case !activating(x) && !ended(x, string(lastSelling(x, e.Party, e.Instrument).Value)):
		return nil
	}
	_, h := book.HoldingOf(x, e.Party, e.Instrument)
	free := h.Of[book.RegistryAvailable] + h.Of[book.TradingAvailable]
	subject := e.Instrument + " of " + e.Party + " while trades are being booked: repeat the freeze afterwards"
	return rule.Counted(tx.InsufficientHolding, subject, free, free+e.Tonnes)
}
