package market_test

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"carbonledger/state"
	"carbonledger/tx"
)

func (g *game) failf(format string, args ...any) {
	g.t.Helper()
	g.t.Fatalf("%s, minute %d: %s", g.m.day, g.m.minute, fmt.Sprintf(format, args...))
}

// receiptOrders describes what one operation added to so many orders and trades.
func (m *model) receiptOrders(orders, trades int) (all []tx.ReceiptOrder) {
	for _, o := range m.orders[orders:] {
		r := tx.ReceiptOrder{Party: o.party, Reference: o.reference, Number: o.number, Filled: o.tonnes - o.left, Remaining: o.left}
		for i, t := range m.trades[trades:] {
			r.Fills = append(r.Fills, tx.Fill{Trade: int64(trades + i + 1), Price: t.price, Tonnes: t.tonnes, Fee: t.fee(o.side)})
		}
		all = append(all, r)
	}
	return all
}

func (g *game) compareBalances() {
	for _, party := range append([]string{"ministry", "exchange", "ccer-exchange", "other-ccer-exchange"}, g.traders...) {
		want := map[string][3]int64{}
		for name, product := range g.m.products {
			p := g.m.position(party, product)
			want["money"] = [3]int64{int64(g.m.money[party]), int64(p.lockedMoney), int64(p.proceeds)}
			if party != "ministry" {
				want[name] = [3]int64{int64(g.m.free(party, product)), int64(p.lockedUnits), int64(product.frozen[party])}
			}
		}
		maps.DeleteFunc(want, func(_ string, n [3]int64) bool { return n == [3]int64{} })
		if got := g.balances(party, g.batches...); !maps.Equal(got, want) {
			g.failf("%s has %v, in the model %v", party, got, want)
		}
	}
}

func (g *game) compareBooks() {
	for _, e := range g.events(g.fed) {
		if g.fed++; e.Number != g.fed {
			g.failf("event %d stands in the place of %d", e.Number, g.fed)
		}
		g.book.apply(&e)
	}
	g.checkBoard(g.book, cea)
	for name, p := range g.m.products {
		for side, word := range sideWords {
			var want [][3]int64
			orders := g.m.resting(p, side)
			for _, price := range pricesOf(orders) {
				level := [3]int64{int64(price)}
				for _, o := range orders {
					if o.price == price {
						level[1], level[2] = level[1]+int64(o.left), level[2]+1
					}
				}
				want = append(want, level)
			}
			if got := g.book.levels(name, word); !slices.Equal(got, want) {
				g.failf("the %s side of %s is %v, in the model %v", word, name, got, want)
			}
		}
		for _, bid := range g.m.resting(p, tx.Buy) {
			if asks := g.m.facing(bid, nil); (p.isCCER() || !g.m.mayCross) && len(asks) > 0 && bid.price >= asks[0].price {
				g.failf("the book is crossed between orders %d and %d", bid.number, asks[0].number)
			}
		}
	}
}

// compareStreams checks that each party's events alone give its orders, the offers to it, its fills, units and money.
func (g *game) compareStreams() {
	if g.m.version < 3 && len(records[tx.OrderEvent](g.ledger, "", nil)) > 0 {
		g.failf("version 2 has order events")
	}
	for party, f := range g.followers {
		for _, e := range f.catchUp(g.ledger) {
			g.m.seen[e.Kind.String()]++
		}
		g.compareFollowedOrders(f)
		got, want := map[int64]tx.Fill{}, map[int64]tx.Fill{}
		for number, e := range f.pending {
			got[number] = tx.Fill{Price: e.Price, Tonnes: e.Tonnes, Fee: e.Fee}
		}
		for i, t := range g.m.trades {
			if side, own := map[string]tx.Side{t.buyer: tx.Buy, t.seller: tx.Sell}[party]; own {
				want[int64(i+1)] = tx.Fill{Price: t.price, Tonnes: t.tonnes, Fee: t.fee(side)}
			}
		}
		if !reflect.DeepEqual(got, want) || f.money != g.m.money[party] {
			g.failf("the stream of %s gives %d fen and the fills %v, the model %d and %v", party, f.money, got, g.m.money[party], want)
		}
		for name, p := range g.m.products {
			if party != "ministry" && f.units[name] != p.units[party] {
				g.failf("the stream of %s gives %d t of %s, the model %d t", party, f.units[name], name, p.units[party])
			}
		}
	}
}

func (g *game) compareFollowedOrders(f *follower) {
	orders, offers := 0, map[int64]followedOrder{}
	for _, o := range g.m.references {
		want := followedOrder{o.number, o.of.name, "", o.kind, o.side, o.price, o.left, o.last}
		switch named := o.answers == nil; {
		case o.party == f.party:
			if orders++; named {
				want.counterparty = o.to
			}
			if got := f.orders[o.reference]; got != want {
				g.failf("the stream of %s gives order %s as %+v, the model as %+v", f.party, o.reference, got, want)
			}
		case o.to == f.party && o.left > 0:
			if want.last = tx.EventOffered; named {
				want.counterparty = o.party
			}
			offers[o.number] = want
		}
	}
	if len(f.orders) != orders || !maps.Equal(f.offers, offers) {
		g.failf("the stream of %s gives %d orders and the offers %v, the model %d and %v", f.party, len(f.orders), f.offers, orders, offers)
	}
}

// compareSettlement checks the day's trades, and the totals of each market.
func (g *game) compareSettlement(want []modelTrade, failed []int64) {
	got := g.trades(g.m.day)
	if len(got) != len(want) {
		g.failf("%d trades, the model has %d", len(got), len(want))
	}
	totals := map[*modelMarket]*tx.CCERSettlement{g.m.allowances: {}, g.m.ccer: {}}
	for i, r := range got {
		t := want[i]
		sum, outcome, fees := totals[t.of.market], tx.TradeSettled, [2]tx.Fen{t.fee(tx.Buy), t.fee(tx.Sell)}
		sum.Trades, sum.Tonnes, sum.Amount = sum.Trades+1, sum.Tonnes+t.tonnes, sum.Amount+cost(t.tonnes, t.price)
		if slices.Contains(failed, r.Number) {
			sum.Exceptions, outcome, fees = sum.Exceptions+1, tx.TradeException, [2]tx.Fen{}
		}
		terms := modelTrade{r.Day, g.m.products[r.Instrument], r.Kind, r.Buy.Party, r.Sell.Party, r.Price, r.Tonnes}
		if terms != t || r.State != outcome || fees != [2]tx.Fen{r.BuyFee, r.SellFee} {
			g.failf("trade %v, the model has %v, %s, with the fees %v", &r, t, outcome, fees)
		}
		g.m.seen[t.of.market.name+" trades"]++
	}
	totals[g.m.ccer].MustReconcile = g.m.version >= 4 && totals[g.m.ccer].Trades > 0
	g.m.seen["failed trades"] += len(failed)
	g.view(func(v *state.View) {
		d, _, err := v.Settlement(g.m.day)
		g.must(err)
		allowances := &tx.CCERSettlement{Trades: d.Trades, Tonnes: d.Tonnes, Amount: d.Amount, Exceptions: d.Exceptions}
		if !allowances.Equal(totals[g.m.allowances]) || !cmp.Or(d.Ccer, &tx.CCERSettlement{}).Equal(totals[g.m.ccer]) {
			g.failf("the settlement is %v, the model has %v and %v", &d, totals[g.m.allowances], totals[g.m.ccer])
		}
	})
}

func (g *game) compareStatements() {
	got, want := records[tx.FeeStatement](g.ledger, "", nil), g.m.statements()
	if len(got) != len(want) {
		g.failf("%d fee statements, the model has %d", len(got), len(want))
	}
	for _, s := range got {
		if modelled := want[statementName(&s)]; !s.Equal(&modelled) {
			g.failf("the fee statement is %v, in the model %v", &s, &modelled)
		}
	}
}
