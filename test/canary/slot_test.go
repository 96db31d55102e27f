//go:build unix

package canary

import (
	"fmt"
	"slices"

	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// scarce is the instrument of which the firms hold little, so that they can buy it under a holding limit.
const scarce = "CEA23"

// openSlot reads while a session takes bids. The partner sells, the canary bids, and the peer is a rival in another
// province. The ledger runs the session from version 2 on, and an outside exchange before.
func openSlot(n *network) {
	const price, tonnes = 81_23, 112_347
	openBooks(n)
	n.send(canary, &tx.RepayReceivable{Instrument: instrument, Tonnes: receivable})
	n.send(peer, &tx.RepayReceivable{Instrument: instrument, Tonnes: 17})
	allocations(n)
	n.send("registry+region+"+otherRegion, &tx.ChangeAccount{Party: peer, Region: otherRegion, Document: "MV-1"})
	openSession(n)

	money, err := n.client.ListMoney(n.t.Context(), &api.ListMoneyRequest{Party: canary})
	must(n.t, err)
	everything := &tx.Withdraw{Party: canary, Amount: money.Money[0].Amount}
	n.probe("bank", everything)
	n.probe("bank", &tx.Withdraw{Party: canary, Amount: 2 * everything.Amount})
	if n.version >= 2 {
		raiseAlerts(n)
		probeOrders(n)
	}
	outsiders := []string{anonymous, peer, "bank", otherRegion}
	seen := n.unnoticed("sealed business", outsiders, func() {
		n.send(canary, &tx.ApplyBidding{Session: "S-2", Instrument: instrument, Tonnes: 123_457, Mode: tx.UniformPrice},
			&tx.Pledge{Pledgee: "other", Instrument: instrument, Tonnes: 5, Registration: "P-1"},
			&tx.MoveHolding{Instrument: instrument, Tonnes: 314_159, To: tx.TradingAvailable})
		n.send("court", &tx.Freeze{Party: canary, Instrument: instrument, Tonnes: 7, Document: "F-1"})
		if n.version >= 2 {
			n.send(canary, &tx.Bid{Reference: "B-1", Session: "S-1", Price: price, Tonnes: tonnes}, &tx.OfferBlock{
				Reference: "K-1", Day: firstDay, Instrument: instrument, Side: tx.Sell, Price: price, Tonnes: 314_159, To: partner,
			})
			return
		}
		bid, err := tx.NewOrder(n.domain, &tx.OrderBody{
			ChainId: chainID, Party: canary, Reference: "B-1", Instrument: scarce, Side: tx.Buy, LimitPrice: price,
			Quantity: tonnes, Day: firstDay, Kind: tx.Bidding, Session: "S-1",
		}, n.parties[canary].Keys[0])
		must(n.t, err)
		n.send("exchange", &tx.RegisterOrder{Order: bid})
	})
	// These name a firm for its account, its obligation or the reader's own request.
	directories := []string{
		"GetParty", "ListParties", "ListMoney", "ListObligations", "ListVerifications", "GetAllocation", "Events", "Check",
		"Preview",
	}
	for _, reader := range outsiders {
		naming := seen.showing(reader, partner)
		if reader != peer { // it has traded with the canary
			naming = append(naming, seen.showing(reader, "\x06"+canary)...) // with its length: the chain's id has the word too
		}
		for _, method := range naming {
			if !slices.Contains(directories, method) {
				n.t.Errorf("%s names a trader to %q", method, reader)
			}
		}
	}
	for _, reader := range []string{partner, "exchange"} {
		out, err := n.Client(reader, n.Validators[0]).GetSession(n.t.Context(), &api.GetSessionRequest{Session: "S-1"})
		if err != nil || out.Session.Seller != partner || reader == partner && out.Session.Orders != 0 {
			n.t.Errorf("%s reads the session as %v, %v", reader, out, err)
		}
	}

	// What the bid locked stays confidential in refusals and at past heights.
	n.refusedWith("bank", tx.InsufficientMoney, "money less its bid", "ListOrders", everything)
	if n.version >= 3 {
		correction := &tx.CorrectPayment{Party: canary, Recorded: 7, Amount: everything.Amount, Withdrawal: true,
			Document: "V", Reason: "slip"}
		correction.Original = n.send("bank", &tx.Withdraw{Party: canary, Amount: 7}).Reference
		n.refusedWith("bank", tx.InsufficientMoney, "money that a correction can take", "ListOrders", correction)
	}
	money, err = n.client.ListMoney(n.t.Context(), &api.ListMoneyRequest{Party: canary})
	must(n.t, err)
	n.watch(int64(money.Money[0].Locked), "locked money", "ListOrders")
	n.heights = append(n.heights, int64(money.Page.Height))
	n.setClock(firstDay, 16)
	table := readRights(n.t)
	n.search(n.observe("bank", "exchange"), func(q question, f *figure) bool { return table.allows(n, q.reader, f) })
}

func openSession(n *network) {
	set := func(name, value string) any { return &tx.SetParameter{Name: name, Value: value, From: firstDay} }
	n.days = append(n.days, firstDay)
	n.send("ministry", set("bidding.notice", "0"))
	n.send("registry+region", &tx.IssueAllowances{
		To: partner, Instrument: scarce, Tonnes: 100_000, Document: "A-3", Stage: tx.FinalAllocation, TableSha256: someHash,
	})
	n.send(partner, &tx.MoveHolding{Instrument: scarce, Tonnes: 100_000, To: tx.TradingAvailable},
		&tx.ApplyBidding{Session: "S-1", Instrument: scarce, Tonnes: 100_000, Mode: tx.UniformPrice})
	if n.version < 2 {
		n.setClock(firstDay, 13)
		n.send("exchange", &tx.OpenDay{Day: firstDay}, &tx.AnnounceBidding{Session: "S-1"})
		return
	}
	n.send("ministry", set("engine.day", "ledger"), set("engine.listed", "ledger"), set("engine.block", "ledger"),
		set("engine.bidding", "ledger"), set("bidding.fund", "0"), set("holding.over", "120000"))
	n.send("exchange", set("alert.holder", "1/200"), &tx.ScheduleBidding{Session: "S-1", Day: firstDay, From: 13 * 60, Until: 14 * 60})
	n.setClock(firstDay, 13)
}

// raiseAlerts lets the canary, which is above the threshold of the holding alert, buy from the peer far from the last price.
func raiseAlerts(n *network) {
	n.send(peer, &tx.MoveHolding{Instrument: scarce, Tonnes: 9, To: tx.TradingAvailable})
	n.send(peer, &tx.PlaceOrder{Reference: "L-1", Day: firstDay, Instrument: scarce, Side: tx.Sell, Price: 86_00, Tonnes: 9})
	n.send(canary, &tx.TakeOrders{
		Reference: "T-1", Day: firstDay, Instrument: scarce, Side: tx.Buy, Picks: []tx.Pick{{Order: 1, Price: 86_00, Tonnes: 9}},
	})
	for reader, want := range map[string]string{
		"auditor":   `["canary" "peer"] true, ["canary"] true, `,
		"exchange":  `["canary" "peer"] true, ["canary"] false, `, // it reads only trading holdings
		region:      `["canary" ""] true, ["canary"] true, `,
		otherRegion: `["" "peer"] true, `,
	} {
		client := marketdata.NewMarketDataClient(n.Client(reader, n.Validators[0]).Conn())
		out, err := client.ListAlerts(n.t.Context(), &marketdata.ListAlertsRequest{})
		must(n.t, err)
		got := ""
		for _, a := range out.Alerts {
			got += fmt.Sprintf("%q %t, ", a.Parties, a.Value != 0)
		}
		if got != want {
			n.t.Errorf("%s reads alerts with these parties and values: %swant %s", reader, got, want)
		}
	}
}

// probeOrders lets the peer try the numbers that the canary's bid and offer will get.
func probeOrders(n *network) {
	for _, number := range []int64{3, 4} {
		n.probe(peer, &tx.AcceptBlock{Reference: "P", Day: firstDay, Order: number, Instrument: scarce, Price: 80_00, Tonnes: 100_000})
		n.probe(peer, &tx.TakeOrders{
			Reference: "P", Day: firstDay, Instrument: instrument, Side: tx.Sell, Picks: []tx.Pick{{Order: number, Price: 80_00, Tonnes: 1}},
		})
		for _, side := range []tx.Side{tx.Buy, tx.Sell} {
			n.probe(peer, &tx.OfferBlock{
				Reference: "P", Day: firstDay, Instrument: instrument, Side: side, Price: 80_00, Tonnes: 100_000, Answers: number,
			})
		}
	}
}
