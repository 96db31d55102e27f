//go:build unix

package canary

import (
	"carbonledger/node/api"
	"carbonledger/tx"
)

func init() {
	steps = append(steps, step{2, clockDay})
	samples["minutes"] = values(int64(5))
	samples["last"] = unset
}

// clockDay lets the ledger match. Prices and tonnes in the book, of public offers and of trades are public; order
// references, addressed offers and bids are not.
func clockDay(n *network) {
	const day, orders = tx.Day(20250102), "ListOrders"
	n.reconcile(firstDay)
	set := func(name, value string) any { return &tx.SetParameter{Name: name, Value: value, From: day} }
	n.send("ministry", set("engine.day", "ledger"), set("engine.listed", "ledger"), set("engine.block", "ledger"),
		set("engine.bidding", "ledger"), set("bidding.notice", "0"), set("bidding.fund", "0"),
		&tx.SetParameter{Name: "engine.day", Value: "exchange", From: day.Next()})
	n.send(partner, &tx.ApplyBidding{Session: "S-1", Instrument: instrument, Tonnes: 100_000, Mode: tx.UniformPrice})
	n.send("exchange", &tx.ScheduleBidding{Session: "S-1", Day: day, From: 13 * 60, Until: 14 * 60})
	if n.version >= 4 {
		publishKeys(n, "S-1", day)
	}
	n.setClock(day, 13)

	place := func(reference string) *tx.PlaceOrder {
		return &tx.PlaceOrder{Reference: reference, Day: day, Instrument: instrument, Side: tx.Sell, Price: 80_00, Tonnes: 10}
	}
	removed := n.text("removed order", orders)
	n.send(partner, place("L-1"))
	n.send(peer, place("L-2"))
	n.send(canary, place(removed))
	n.send("exchange", &tx.RemoveOrder{Party: canary, Reference: removed, Document: n.text("removal", "GetTransaction", "exchange")})
	// Both sides of a trade see each other's order reference.
	n.send(canary, &tx.TakeOrders{
		Reference: n.text("taking", orders, partner), Day: day, Instrument: instrument, Side: tx.Buy,
		Picks: []tx.Pick{{Order: 1, Price: 80_00, Tonnes: 10}},
	})

	offer := func(reference string, tonnes tx.Tonnes, to string) *tx.OfferBlock {
		return &tx.OfferBlock{Reference: reference, Day: day, Instrument: instrument, Side: tx.Sell, Price: 80_00, Tonnes: tonnes, To: to}
	}
	n.send(partner, offer("K-1", 100_000, ""))
	n.send(canary, &tx.AcceptBlock{
		Reference: n.text("acceptance", orders, partner), Day: day, Order: 5, Instrument: instrument, Price: 80_00, Tonnes: 100_000,
	})
	n.send(canary, offer(n.text("public offer", orders), 100_000, ""), offer("K-2", n.tonnes("addressed offer", orders, partner), partner))
	n.send(canary, &tx.Bid{Reference: "K-3", Session: "S-1", Price: 80_00, Tonnes: n.tonnes("sealed bid", orders)})
	if n.version >= 4 {
		sealAndOpen(n, "S-1", day)
	}
	n.setClock(day, 16)
	n.days = append(n.days, day)
}

func (n *network) reconcile(day tx.Day) {
	last, err := n.client.GetSettlement(n.t.Context(), &api.GetSettlementRequest{Day: day})
	must(n.t, err)
	s := &last.Settlement
	n.send("exchange", &tx.StateTotals{Day: s.Day, Trades: s.Trades, Tonnes: s.Tonnes, Amount: s.Amount, Tradable: s.Tradable})
	n.send("bank", &tx.StateTotals{Day: s.Day, Money: s.Money})
	n.send("registry", &tx.Reconcile{Day: s.Day})
	if c := s.Ccer; c.GetMustReconcile() {
		n.send("ccer-exchange", &tx.StateTotals{Day: s.Day, Trades: c.Trades, Tonnes: c.Tonnes, Amount: c.Amount})
		n.send("ccer-registry", &tx.Reconcile{Day: s.Day})
	}
}
