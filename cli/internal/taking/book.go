package taking

import (
	"cmp"
	"context"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// MaxFills is the most orders that one operation trades with.
const MaxFills = 100

// Book is the side of an order book that a taker faces.
type Book struct {
	Version uint32
	// Orders are by price and then by time, best first.
	Orders []tx.Pick
	// Barred has the numbers of the orders that the taker may not take: its own, and maybe its group's.
	Barred map[int64]bool
	// Passed is the parameter listed.passed.
	Passed int
}

// Read returns the orders that are within a taker's limit, best first.
func Read(ctx context.Context, c *api.Client, version uint32, want Terms) (orders []tx.Pick, err error) {
	err = paging.Each(func(cursor string) (api.Page, error) {
		out, err := marketdata.NewTradingClient(c.Conn()).GetBook(ctx, &marketdata.GetBookRequest{Instrument: want.Instrument, Cursor: cursor})
		for _, o := range out.GetOrders() {
			if o.Side != want.Side && withinLimit(&want, o.Price) {
				orders = append(orders, tx.Pick{Order: o.Order, Price: o.Price, Tonnes: o.Tonnes})
			}
		}
		return out.GetPage(), err
	})
	if err != nil && version < BestSince { // the validator may run a release that has only the board
		plan, err := Picks(ctx, c, want, nil)
		return plan.Operation.GetTakeOrders().GetPicks(), err
	}
	if want.Side == tx.Sell {
		slices.SortStableFunc(orders, func(a, b tx.Pick) int { return cmp.Compare(b.Price, a.Price) })
	}
	return orders, err
}

func withinLimit(want *Terms, price tx.Fen) bool {
	return want.Side == tx.Buy && price <= want.Price || want.Side == tx.Sell && price >= want.Price
}

// Reach is what one operation can take from a book.
type Reach struct {
	Picks  []tx.Pick
	Tonnes tx.Tonnes
	// Cut is set if more was wanted and the book has more, which the operation cannot get to.
	Cut bool
	// Blockers are the barred orders in the way, one for each price. From BestSince on there are none.
	Blockers []tx.Pick
}

// Reach takes up to so many tonnes.
func (b *Book) Reach(tonnes tx.Tonnes) (r Reach) {
	for _, o := range b.Orders {
		if r.Tonnes == tonnes {
			break
		}
		passed := len(r.Blockers)
		if passed > 0 && r.Blockers[passed-1].Price == o.Price {
			passed--
		}
		if b.Barred[o.Order] {
			if b.Version < BestSince {
				r.Blockers = append(r.Blockers[:passed], o)
			}
			continue
		}
		o.Tonnes = min(o.Tonnes, tonnes-r.Tonnes)
		picks := append(r.Picks, o)
		if r.Cut = passed > b.Passed || len(picks) > MaxFills || b.Version < BestSince && !Pickable(picks); r.Cut {
			break
		}
		r.Picks, r.Tonnes = picks, r.Tonnes+o.Tonnes
	}
	return r
}

// Pickable reports whether picks, in order of their prices, fit into one TakeOrders.
func Pickable(picks []tx.Pick) bool {
	prices := slices.CompactFunc(slices.Clone(picks), func(a, b tx.Pick) bool { return a.Price == b.Price })
	return len(picks) <= tx.MaxPicks && len(prices) <= tx.MaxPickedPrices
}
