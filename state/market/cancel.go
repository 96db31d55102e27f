package market

import (
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var cancelRules = []*rule.Rule{
	{
		Operation: "CancelAuction", Chinese: "取消有偿分配拍卖", English: "cancellation of an auction",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:      wayout.Final.Note("another auction can be announced", "可另行公告拍卖"),
		Effects:     effect.IssueUnits,
		Audience:    rule.Everybody,
		Says:        "cancel the auction {Session}" + saysGround,
		SaysChinese: "依据文件{Document}取消拍卖{Session}" + saysGroundChinese,
		Fields:      withGround(map[string]rule.Field{"Session": sessionField}),
		Command: rule.Command{
			Use:   "auction cancel {Session} " + groundArguments,
			Short: "Cancel an auction before its slot, or one that was not held (ministry, with the registry)",
			Example: `A-2025-1 --document MEE-2025-10 --reason "wrong vintage" ` +
				"--cosign ministry-2.key --cosign registry.key --cosign registry-2.key",
			By: "ministry",
		},
		Source:  assumed,
		Promise: "Ends an auction whose slot has not begun, or that was not held, with the registry's signature. Its name stays taken.",
		Reasons: []tx.Reason{tx.BadDocument, tx.ReasonMissing, tx.UnknownSession, tx.NotAmendable, tx.MissingCosignature},
		Run:     rule.By((*tx.Operation).GetCancelAuction, cancelAuction),
	},
	{
		Operation: "CancelBidding", Chinese: "取消单向竞价", English: "cancellation of a bidding session",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:  wayout.Final.Note("the seller can apply again", "出售方可重新申请"),
		Effects: effect.ScheduleSale,
		// An application is confidential. The public learns of a session's end from the feed and the register of corrections.
		Audience:    rule.SenderOnly,
		Says:        "cancel the bidding session {Session}" + saysGround,
		SaysChinese: "依据文件{Document}取消单向竞价{Session}" + saysGroundChinese,
		Fields:      withGround(map[string]rule.Field{"Session": sessionField}),
		Command: rule.Command{
			Use:     "bidding cancel {Session} " + groundArguments,
			Short:   "Cancel a bidding session before its slot, or decline an application (exchange)",
			Long:    "Cancel a session and unlock the seller's units. The reason is public, so do not name the seller.",
			Example: `D-2025-7 --document T-2025-14 --reason "at the request of the seller" --cosign exchange-2.key`,
			By:      "exchange",
		},
		Source: assumed,
		Promise: "Ends an application, a session whose slot has not begun, or one that was not held, and unlocks the seller's units. " +
			"A session of an outside exchange can be cancelled before its first bid, or after a day on which it was not concluded.",
		Reasons: []tx.Reason{tx.BadDocument, tx.ReasonMissing, tx.UnknownSession, tx.NotAmendable},
		Run:     rule.By((*tx.Operation).GetCancelBidding, cancelBidding),
	},
}

func cancelAuction(x *rule.Tx, o *tx.CancelAuction) *tx.Rejection {
	c, s, n := changeable(x, o.Session, true, o.Document, o.Reason)
	if n != nil {
		return n
	}
	if n := x.AgreesByRole(tx.Registry, "CancelAuction"); n != nil {
		return n
	}
	cancelSession(x, c, s, o.Document, o.Reason)
	return nil
}

func cancelBidding(x *rule.Tx, o *tx.CancelBidding) *tx.Rejection {
	c, s, n := changeable(x, o.Session, false, o.Document, o.Reason)
	if n != nil {
		return n
	}
	cancelSession(x, c, s, o.Document, o.Reason)
	return nil
}

func cancelSession(x *rule.Tx, c *rule.Cell, s *tx.BiddingSession, document, reason string) {
	before := "announced"
	switch {
	case s.Day == 0:
		before = "applied"
	case s.State == tx.SessionNotHeld:
		before = "not-held"
	}
	withdrawSession(x, c, s, tx.EndedByCancellation)
	recordAmendment(x, s, document, reason, correction.Text("state", before, "cancelled"))
}
