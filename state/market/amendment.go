package market

import (
	"slices"

	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// What amending, cancelling and rescheduling have in common. The ground of a change is its document and its reason.

const (
	saysGround        = `, by document {Document}, because {"Reason"}`
	saysGroundChinese = `，理由：{"Reason"}`
	groundArguments   = "--document {Document|number of the notice} --reason {Reason|why, in words that anybody may read}"
)

var (
	auctionWayOut = wayout.Amend("AmendAuction CancelAuction").Note("until the slot begins", "限于竞价时段开始前")
	sessionWayOut = wayout.Amend("AmendBidding CancelBidding").Note("until the slot begins", "限于竞价时段开始前")
)

var sessionField = rule.Field{Chinese: "场次", English: "Session"}

func withGround(fields map[string]rule.Field) map[string]rule.Field {
	fields["Document"] = rule.Field{Chinese: "文件号", English: "Document"}
	fields["Reason"] = rule.Field{Chinese: "理由", English: "Reason"}
	return fields
}

// changeable returns an auction, or a session or application, in which no bid stands. The exchange and the ministry can
// read bids, so they must not be able to react to them.
func changeable(x *rule.Tx, name string, auction bool, document, reason string) (*rule.Cell, *tx.BiddingSession, *tx.Rejection) {
	if n := correction.Check(document, reason); n != nil {
		return nil, nil, n
	}
	c, s := session(x, name)
	var n *tx.Rejection
	switch {
	case !c.Exists() || s.Auction != auction:
		n = rule.About(tx.UnknownSession, name)
	case isOver(x, &s):
		n = rule.About(tx.NotAmendable, name+" is over")
	case ended(x, name) || !auction && onHold(x, s.Seller):
		n = rule.About(tx.NotAmendable, name+" while the ledger works on it: try again in a few seconds")
	case !s.Concluded && s.Seal.GetKeysDue() != 0:
		n = rule.About(tx.NotAmendable, name+" waits for its keepers, and its bids are final")
	case hasBegun(x, &s):
		n = rule.About(tx.NotAmendable, name+" has begun")
	}
	return c, &s, n
}

// hasBegun reports whether bidding is under way. A session of the outside exchange has no slot: it runs from its first
// bid until the day's close.
func hasBegun(x *rule.Tx, s *tx.BiddingSession) bool {
	if s.State == tx.SessionStateUnspecified {
		hasBids := s.Orders > 1 || s.Orders == 1 && s.SellReference == ""
		return hasBids && s.Day == x.Facts.LastDay && dayUnsettled(x)
	}
	return s.State != tx.SessionNotHeld && s.Day.At(s.From) <= x.Facts.Time
}

func slotChange(old, s *tx.BiddingSession) tx.ValueChange {
	slot := func(s *tx.BiddingSession) string {
		return s.Day.String() + " " + s.From.String() + "-" + s.Until.String()
	}
	return correction.Text("slot", slot(old), slot(s))
}

// recordAmendment enters a change into the register of corrections. The public record must not name the seller, who
// therefore gets a confidential one. An application has only that.
func recordAmendment(x *rule.Tx, s *tx.BiddingSession, document, reason string, changes ...tx.ValueChange) {
	r := tx.CorrectionRecord{Kind: "auction", Subject: s.Session, OriginalDocument: s.Document, Document: document, Reason: reason}
	if !s.Auction {
		r.Kind, r.Party, r.Changes = "session", s.Seller, slices.Clone(changes)
		correction.Record(x, r)
	}
	if s.Day != 0 {
		r.Public, r.Party, r.Changes = true, "", changes
		correction.Record(x, r)
	}
}
