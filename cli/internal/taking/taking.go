// Package taking turns a limit price and tonnes into the operation that takes them from the book, for the commands
// and the desk. It also reads the terms of an order from its operation.
package taking

import (
	"cmp"
	"context"
	"strconv"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// BestSince is the first protocol version in which the ledger chooses the orders, and skips the taker's own.
const BestSince = 3

// Plan is what the book offers a taker now.
type Plan struct {
	// Day is the open trading day, or 0.
	Day tx.Day
	// Tonnes are what Operation would get. They can be fewer than were wanted, or 0.
	Tonnes    tx.Tonnes
	Operation tx.Operation
}

// Repeats reports whether an earlier operation, of any day, was planned for the same terms. Picks, and the partial
// takings of earlier releases, do not state what was wanted. They count only if anyFewer is set.
func (p Plan) Repeats(want Terms, earlier *tx.Operation, anyFewer bool) bool {
	o := TermsOf(earlier)
	if !o.Takes() || o.Instrument != want.Instrument || o.Side != want.Side || o.Partial != want.Partial ||
		!withinLimit(&want, o.Price) {
		return false
	}
	planned := TermsOf(&p.Operation)
	// A limit beyond the band is cut to it, and the band of another day is not known.
	beyondBand := planned.Kind == AtBest && planned.Price != want.Price
	samePrice := o.Price == want.Price || beyondBand && (o.Price == planned.Price || o.Day != p.Day)
	sameTonnes := o.Tonnes == want.Tonnes || o.Tonnes == planned.Tonnes
	if o.Kind == AtBest && samePrice && sameTonnes {
		return true
	}
	return anyFewer && (samePrice || o.Kind == Picked) && (o.Tonnes == want.Tonnes || o.Partial && o.Tonnes < want.Tonnes)
}

type search struct {
	want  Terms
	own   map[int64]bool
	found tx.Tonnes
}

func newSearch(want Terms, own []tx.OrderRecord) *search {
	s := &search{want: want, own: map[int64]bool{}}
	for i := range own {
		if own[i].Day == want.Day {
			s.own[own[i].Number] = true
		}
	}
	return s
}

// take counts what is still wanted of an order on the other side, and returns that.
func (s *search) take(order int64, price tx.Fen, tonnes tx.Tonnes) tx.Tonnes {
	if s.own[order] || !withinLimit(&s.want, price) {
		return 0
	}
	tonnes = max(0, min(tonnes, s.want.Tonnes-s.found))
	s.found += tonnes
	return tonnes
}

// Best plans a TakeBest, and counts what it can reach in the book, apart from the taker's own orders. The operation does
// not depend on that count, so that a repeated request gives the same one.
func Best(ctx context.Context, c *api.Client, want Terms, own []tx.OrderRecord) (Plan, error) {
	s := newSearch(want, own)
	var status tx.BookStatus
	fills := 0
	err := paging.Each(func(cursor string) (api.Page, error) {
		out, err := marketdata.NewTradingClient(c.Conn()).GetBook(ctx, &marketdata.GetBookRequest{Instrument: want.Instrument, Cursor: cursor})
		for _, o := range out.GetOrders() {
			if o.Side != want.Side && fills < MaxFills && s.take(o.Order, o.Price, o.Tonnes) > 0 {
				fills++
			}
		}
		if status = out.GetStatus(); err == nil && s.found == want.Tonnes {
			err = paging.ErrSkipRest
		}
		return out.GetPage(), err
	})
	// The ledger refuses a limit beyond the day's band. Whatever the node says, the limit only gets stricter.
	o := want
	if o.Side == tx.Buy {
		o.Price = min(o.Price, cmp.Or(status.Highest, o.Price))
	} else {
		o.Price = max(o.Price, status.Lowest)
	}
	if err == nil && o.Partial && status.Market != "ccer" {
		o.Tonnes, err = withinLargestOrder(ctx, c, o)
	}
	return Plan{status.Day, s.found, o.BestOperation()}, err
}

// withinLargestOrder cuts the tonnes of an order for allowances to what the ledger accepts in one listed order.
func withinLargestOrder(ctx context.Context, c *api.Client, o Terms) (tx.Tonnes, error) {
	out, err := c.ListParameters(ctx, &api.ListParametersRequest{})
	tonnes := o.Tonnes
	for _, p := range out.GetParameters() { // in order of their days
		below, invalid := strconv.ParseInt(p.Value, 10, 64)
		if p.Name == "order.listed.below" && p.From <= o.Day && invalid == nil {
			tonnes = min(o.Tonnes, tx.Tonnes(below-1))
		}
	}
	return tonnes, err
}

// Picks plans a TakeOrders of the oldest orders at the five best prices, apart from the taker's own.
func Picks(ctx context.Context, c *api.Client, want Terms, own []tx.OrderRecord) (Plan, error) {
	s := newSearch(want, own)
	out, err := marketdata.NewMarketDataClient(c.Conn()).GetBoard(ctx, &marketdata.GetBoardRequest{Instrument: want.Instrument})
	if err != nil {
		return Plan{}, err
	}
	levels := out.Board.Sell
	if want.Side == tx.Sell {
		levels = out.Board.Buy
	}
	o := &tx.TakeOrders{Day: want.Day, Instrument: want.Instrument, Side: want.Side, Partial: want.Partial}
	for _, level := range levels {
		for _, p := range level.Oldest {
			if len(o.Picks) == tx.MaxPicks {
				break
			}
			if p.Tonnes = s.take(p.Order, p.Price, p.Tonnes); p.Tonnes > 0 {
				o.Picks = append(o.Picks, p)
			}
		}
	}
	return Plan{out.Board.Day, s.found, tx.Operation{Operation: &tx.Operation_TakeOrders{TakeOrders: o}}}, nil
}
