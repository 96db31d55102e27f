package relay

import (
	"context"

	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// Upstream is the source of a relay. Follow delivers each event once and in order, like marketdata.Follow.
type Upstream interface {
	Follow(ctx context.Context, in *marketdata.MarketFeedRequest, take func(*tx.MarketEvent) error) error
	ListBooks(context.Context, *marketdata.ListBooksRequest) (*marketdata.ListBooksResponse, error)
	GetBook(context.Context, *marketdata.GetBookRequest) (*marketdata.GetBookResponse, error)
	// Refounding is the number of the newest forced recovery that a query has revealed.
	Refounding() uint32
}

// Validators is the Upstream of a client, which fails over between its validators. It does not fill short pages, so a
// snapshot costs the work of one page and has one feed position.
type Validators struct{ *api.Client }

// Follow implements Upstream.
func (v Validators) Follow(ctx context.Context, in *marketdata.MarketFeedRequest, take func(*tx.MarketEvent) error) error {
	return marketdata.Follow(ctx, v.Client, in, take)
}

// ListBooks implements Upstream.
func (v Validators) ListBooks(ctx context.Context, in *marketdata.ListBooksRequest) (*marketdata.ListBooksResponse, error) {
	return marketdata.NewTradingClient(v.Client.Conn()).ListBooks(readwork.WithShortPages(ctx), in)
}

// GetBook implements Upstream.
func (v Validators) GetBook(ctx context.Context, in *marketdata.GetBookRequest) (*marketdata.GetBookResponse, error) {
	return marketdata.NewTradingClient(v.Client.Conn()).GetBook(readwork.WithShortPages(ctx), in)
}

// position returns the number of the newest event that a validator has now.
func (r *Relay) position(ctx context.Context) (uint64, error) {
	return r.positions.do(ctx, struct{}{}, func(ctx context.Context) (uint64, error) {
		out, err := r.upstream.ListBooks(readwork.WithoutTotals(ctx), &marketdata.ListBooksRequest{Market: "allowance", Limit: 1})
		return out.GetFeed(), err
	})
}
