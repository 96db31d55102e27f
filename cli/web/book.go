package web

import (
	"context"
	"math"
	"slices"

	"carbonledger/internal/readwork"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

const (
	shownTrades = 15
	shownOffers = 10
)

// bookView is what pages/book-parts.html shows of an allowance or a CCER product.
type bookView struct {
	CCER bool
	// Break is set between two periods of the listed hours.
	Break bool
	// Closed is set after this market's close, while the other can keep the day open.
	Closed bool
	// Unreconciled is the day whose totals keep this market shut, or 0.
	Unreconciled tx.Day
	Board        *tx.Board
	// Asks and Bids are in the order in which they are shown: highest price first.
	Asks, Bids []depthRow
	Offers     []tx.BulkOffer
	MoreOffers bool
	// Trades are the newest of TradeDay, newest first.
	TradeDay tx.Day
	Trades   []tx.TapeTrade
	// OffersPartial and TradesPartial are set if not all records were searched: any firm can add them.
	OffersPartial, TradesPartial bool
}

// depthRow is a price level with its size as a percentage of the book's largest.
type depthRow struct {
	tx.PriceLevel
	Percent int
}

func (b *bookView) setPhase(status *tx.BookStatus) {
	b.Break, b.Closed = status.Phase == tx.PhaseBreak, status.Phase == tx.PhaseClosed
	b.Unreconciled = status.Venue.GetUnreconciledDay()
}

// readBook reads an instrument's order book and its public bulk offers.
func (p *bookView) readBook(ctx context.Context, market marketdata.MarketDataClient, instrument string) error {
	board, err := market.GetBoard(ctx, &marketdata.GetBoardRequest{Instrument: instrument})
	if err != nil {
		return err
	}
	offers, err := market.ListOffers(readwork.WithShortPages(ctx),
		&marketdata.ListOffersRequest{Instrument: instrument, Limit: shownOffers})
	if err != nil {
		return err
	}
	p.Board, p.Offers, p.MoreOffers = &board.Board, offers.Offers, !offers.Page.Complete
	p.OffersPartial = readwork.EndedEarly(offers.Page.Cursor)
	var largest tx.Tonnes
	for _, level := range slices.Concat(p.Board.Sell, p.Board.Buy) {
		largest = max(largest, level.Tonnes)
	}
	rows := func(levels []tx.PriceLevel) (all []depthRow) {
		for _, level := range levels {
			all = append(all, depthRow{level, max(1, int(100*float64(level.Tonnes)/float64(largest)))})
		}
		return all
	}
	p.Asks, p.Bids = rows(p.Board.Sell), rows(p.Board.Buy)
	slices.Reverse(p.Asks)
	return nil
}

// readTrades finds a day's newest trades of some instruments. Both markets share the tape, so it searches backwards
// through a bounded part of it.
func (p *bookView) readTrades(ctx context.Context, market marketdata.MarketDataClient, day tx.Day, instruments ...string) error {
	if p.TradeDay = day; day == 0 {
		return nil
	}
	oldest, searched := int64(math.MaxInt64), uint32(0)
	for _, window := range []uint32{shownTrades, 185, 800} {
		searched += window
		tape, err := market.ListTape(ctx, &marketdata.ListTapeRequest{Day: day, Last: searched, Limit: window})
		if err != nil {
			return err
		}
		for _, t := range slices.Backward(tape.Trades) {
			// Windows overlap at the day's beginning, and when new trades arrive.
			if t.Number < oldest && len(p.Trades) < shownTrades && slices.Contains(instruments, t.Instrument) {
				p.Trades = append(p.Trades, t)
			}
			oldest = min(oldest, t.Number)
		}
		if len(p.Trades) == shownTrades || len(tape.Trades) == 0 || oldest == 1 {
			return nil
		}
	}
	p.TradesPartial = true
	return nil
}

// HasFailed reports whether a trade that is shown failed at settlement.
func (p *bookView) HasFailed() bool {
	return slices.ContainsFunc(p.Trades, func(t tx.TapeTrade) bool { return t.Failed })
}

func (s *Site) bookStatus(ctx context.Context, instrument string) (tx.BookStatus, error) {
	out, err := marketdata.NewTradingClient(s.Client.Conn()).GetBook(readwork.WithShortPages(ctx),
		&marketdata.GetBookRequest{Instrument: instrument, Limit: 1})
	return out.GetStatus(), err
}
