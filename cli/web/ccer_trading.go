package web

import (
	"context"
	"slices"

	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// ccerTradingPage is a page of the CCER products that have a price, and the book of one product.
type ccerTradingPage struct {
	bookView
	Status tx.BookStatus
	Books  []tx.BookStatus
	// Cursor leads to this page of Books, and Page to the next.
	Cursor string
	Page   api.Page
}

func (s *Site) ccerTrading(ctx context.Context, a *asked) (any, error) {
	list, err := marketdata.NewTradingClient(s.Client.Conn()).ListBooks(readwork.WithShortPages(ctx),
		&marketdata.ListBooksRequest{Market: "ccer", Cursor: a.get("cursor"), Limit: ccerRows})
	if err != nil {
		return nil, err
	}
	p := &ccerTradingPage{bookView: bookView{CCER: true}, Books: list.Books, Cursor: a.get("cursor"), Page: list.Page}
	switch {
	case a.get("product") != "":
		if p.Status, err = s.bookStatus(ctx, a.get("product")); err != nil {
			return nil, err
		}
	case len(p.Books) > 0:
		quoted := slices.IndexFunc(p.Books, func(b tx.BookStatus) bool { return b.BestBuy != 0 || b.BestSell != 0 })
		p.Status = p.Books[max(0, quoted)]
	default:
		return p, nil
	}
	if p.Status.Market != "ccer" {
		return nil, errNoPage
	}
	p.setPhase(&p.Status)
	product, market := p.Status.Instrument, marketdata.NewMarketDataClient(s.Client.Conn())
	if err := p.readBook(ctx, market, product); err != nil {
		return nil, err
	}
	day, err := s.lastDayOfProduct(ctx, a.Head, &p.Status)
	if err != nil {
		return nil, err
	}
	return p, p.readTrades(ctx, market, day, product)
}

// lastDayOfProduct is the last day of the past year on which a product traded, or 0. If there are too many bulletins
// to search for one page, it is the market's last trading day.
func (s *Site) lastDayOfProduct(ctx context.Context, head *tx.Head, product *tx.BookStatus) (tx.Day, error) {
	if product.Day != 0 && product.LastPrice != 0 {
		return product.Day, nil
	}
	out, err := s.ccerData().ListCCERBulletins(readwork.WithShortPages(ctx),
		&ccerdata.ListCCERBulletinsRequest{From: yearBefore(head.Day), ByBatch: true, Limit: 1000})
	if err != nil {
		return 0, err
	}
	if !out.Page.Complete {
		return s.lastTradingDay(ctx, head)
	}
	for _, b := range slices.Backward(out.Bulletins) {
		if b.Batch == product.Instrument {
			return b.Day, nil
		}
	}
	return 0, nil
}

// yearBefore is the first day of the same month in the previous year.
func yearBefore(day tx.Day) tx.Day {
	const aYear = 1_00_00
	return day/100*100 + 1 - aYear
}
