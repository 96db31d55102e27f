package pitfall

import (
	"context"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// KeepersTitle introduces the warnings of CheckKeepers.
var KeepersTitle = Text{EN: "A session with keepers", ZH: "加密竞价场次"}

const keepersSince = 4

var (
	bidsFinal = &fault{
		Text{EN: "This does NOT end any bids in %s: after the slot, they are final and can still win.",
			ZH: "此操作不会撤销场次%s的出价：竞价时段已结束，出价不可撤回，仍可能成交。"},
		Text{EN: "Check the session's result once its keepers have revealed their keys.",
			ZH: "请在保管方公开私钥后查看该场次的结果。"},
	}
	restrictedBidsFinal = &fault{
		Text{EN: "If this account has bids in %s, the restriction does NOT end them: after the slot, they are final and can still win.",
			ZH: "如该账户在场次%s有出价，限制不会使其失效：竞价时段已结束，出价不可撤回，仍可能成交。"},
		Text{EN: "If the account is the seller and the restriction covers allowances, it withdraws the session.",
			ZH: "如该账户是出售方，且限制适用于配额，场次将因此撤回。"},
	}
	bidReadable = &fault{
		Text{EN: "This bid is not sealed to the keepers of %s, so the validators' operators can read it.",
			ZH: "此申报未加密给场次%s的保管方，验证节点的运营方可以读取。"},
		Text{EN: "To hide your terms, place a sealed bid with other ones.", ZH: "如须保密，请另定条件，改用加密申报。"},
	}
	bidVoid = &fault{
		Text{EN: "The true price is below the floor of %s, so the bid will be void.",
			ZH: "真实单价低于场次%s的底价，申报将无效。"},
		Text{EN: "Have the bidder make it again.", ZH: "请经办人重新申报。"},
	}
)

// stopsBids reports whether an operation would end bids, or their session, during the slot.
func stopsBids(op tx.Operation) bool {
	if o := op.GetWithdrawAllOrders(); o != nil {
		return o.Bids || !o.Limited()
	}
	return op.GetRemoveAllOrders() != nil || op.GetSuspendTrading().GetSuspended()
}

func restricts(op tx.Operation) bool { return op.GetRestrictAccount().GetRestriction() >= tx.NoTrading }

// EndsBids reports whether an operation can end bids that are not yet final.
func EndsBids(op tx.Operation) bool { return stopsBids(op) || restricts(op) }

// SessionsWithFinalBids names the sessions that wait for their keepers' private keys, at a height or later.
func SessionsWithFinalBids(ctx context.Context, client *api.Client, height uint64) (names []string, err error) {
	head, err := client.Head(ctx)
	if head.GetProtocolVersion() < keepersSince {
		return nil, err
	}
	upcoming, err := upcomingSessions(ctx, client, height)
	for _, s := range upcoming {
		if s.Seal.GetKeysDue() != 0 {
			names = append(names, s.Session)
		}
	}
	return names, err
}

func upcomingSessions(ctx context.Context, client *api.Client, height uint64) ([]tx.BiddingSession, error) {
	return paging.All(func(cursor string) ([]tx.BiddingSession, api.Page, error) {
		in := &marketdata.ListSessionsRequest{Upcoming: true, Cursor: cursor, MinHeight: height}
		out, err := marketdata.NewMarketDataClient(client.Conn()).ListSessions(ctx, in)
		return out.GetSessions(), out.GetPage(), err
	})
}

// ConcernsKeepers reports whether CheckKeepers can warn of any of the operations. It needs no network.
func ConcernsKeepers(operations []tx.Operation) bool {
	return slices.ContainsFunc(unwrap(operations), func(op tx.Operation) bool {
		return EndsBids(op) || op.GetBid() != nil || op.GetSealedBid() != nil
	})
}

// CheckKeepers warns of operations that the ledger accepts, but that do less than they say in a session with keepers.
// revealed has the true bids behind sealed ones. It reads only public data, and sends no term of a bid.
func CheckKeepers(ctx context.Context, client *api.Client, head *tx.Head, operations, revealed []tx.Operation) []Warning {
	if head.GetProtocolVersion() < keepersSince || !ConcernsKeepers(operations) {
		return nil
	}
	c := &checker{ledger: newLedger(ctx, client, head, ""), operations: unwrap(operations)}
	upcoming := get(c.ledger, "upcoming", func() ([]tx.BiddingSession, error) { return upcomingSessions(ctx, client, 0) })
	for _, s := range upcoming {
		if s.Seal == nil {
			continue
		}
		bids := func(op tx.Operation) bool { return op.GetBid().GetSession() == s.Session }
		tooLow := func(op tx.Operation) bool { return bids(op) && op.GetBid().Price < s.Floor }
		c.warn(bidsFinal, s.Session, func() bool { return s.Seal.KeysDue != 0 && slices.ContainsFunc(c.operations, stopsBids) })
		c.warn(restrictedBidsFinal, s.Session, func() bool { return s.Seal.KeysDue != 0 && slices.ContainsFunc(c.operations, restricts) })
		c.warn(bidReadable, s.Session, func() bool { return slices.ContainsFunc(c.operations, bids) })
		c.warn(bidVoid, s.Session, func() bool { return slices.ContainsFunc(revealed, tooLow) })
	}
	return c.warnings()
}
