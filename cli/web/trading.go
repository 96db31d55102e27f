package web

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/query"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

func init() {
	addSection(menuEntry{15, "trading", "/trading", "盘口", "Order book"},
		page{"/trading", "trading", "trading", []string{"instrument"}, (*Site).tradingNow})
}

// How many rows the page shows, and how many sessions it reads to find the newest.
const (
	shownSessions = 15
	readSessions  = 5000
	// shortSessionPages bounds the search through applications, which are stored among the sessions.
	shortSessionPages = 2
)

// tradingPage is the allowance market at this moment.
type tradingPage struct {
	bookView
	Instruments []string
	Sessions    []sessionRow
	// SessionsPartial is set if not all records were searched: any firm can add them.
	SessionsPartial bool

	Corrections correctionList
}

type sessionRow struct {
	tx.BiddingSession
	// Price is what the winners paid on average, 0 without winners.
	Price          tx.Fen
	MissingKeepers []string
}

func (s *Site) tradingNow(ctx context.Context, a *asked) (any, error) {
	instruments, err := s.Client.ListInstruments(ctx, &api.ListInstrumentsRequest{})
	if err != nil {
		return nil, err
	}
	p, market := &tradingPage{}, marketdata.NewMarketDataClient(s.Client.Conn())
	var newest tx.Listing
	for _, i := range instruments.Instruments {
		if p.Instruments = append(p.Instruments, i.Instrument); i.Vintage >= newest.Vintage && i.From <= a.Head.Day {
			newest = i
		}
	}
	if instrument := cmp.Or(a.get("instrument"), newest.Instrument); instrument != "" {
		if !slices.Contains(p.Instruments, instrument) {
			return nil, errNoPage
		}
		if err := p.readBook(ctx, market, instrument); err != nil {
			return nil, err
		}
		// Validators of earlier releases lack this query, and the page works without it.
		status, err := s.bookStatus(ctx, instrument)
		if err == nil {
			p.setPhase(&status)
		}
	}
	day, err := s.lastTradingDay(ctx, a.Head)
	if err != nil {
		return nil, err
	}
	if err := p.readTrades(ctx, market, day, p.Instruments...); err != nil {
		return nil, err
	}
	if p.Corrections, err = s.correctionsOf(ctx, a, correctionFilter{Kind: sessionKinds}); err != nil {
		return nil, err
	}
	p.Sessions, p.SessionsPartial, err = newestSessions(readwork.WithShortPages(ctx), market)
	return p, err
}

// lastTradingDay is the open day, or else the last one of the past two months; 0 if there is none.
func (s *Site) lastTradingDay(ctx context.Context, head *tx.Head) (tx.Day, error) {
	if head.OpenDay != 0 {
		return head.OpenDay, nil
	}
	const twoMonths = 61 * 24 * time.Hour
	from := (head.Time - tx.Instant(twoMonths.Milliseconds())).Day()
	out, err := s.Client.ListBulletins(ctx, &api.ListBulletinsRequest{From: from, To: head.Day, Limit: 100})
	if err != nil || len(out.Bulletins) == 0 {
		return 0, err
	}
	return out.Bulletins[len(out.Bulletins)-1].Day, nil
}

// newestSessions lists the bidding sessions and auctions with the latest slots.
func newestSessions(ctx context.Context, market marketdata.MarketDataClient) (all []sessionRow, partial bool, err error) {
	shortPages := 0
	err = paging.Each(func(cursor string) (api.Page, error) {
		out, err := market.ListSessions(ctx, &marketdata.ListSessionsRequest{Limit: 500, Cursor: cursor})
		for _, session := range out.GetSessions() {
			all = append(all, sessionRow{session, query.Mean(out.Result(session.Session).Amount, session.Sold), term.MissingKeepers(&session)})
		}
		if readwork.EndedEarly(out.GetPage().Cursor) {
			shortPages++
		}
		if len(all) >= readSessions || shortPages == shortSessionPages {
			partial = !out.Page.Complete
			return out.Page, paging.ErrSkipRest
		}
		return out.GetPage(), err
	})
	if err != nil {
		return nil, false, err
	}
	slices.SortStableFunc(all, func(a, b sessionRow) int { return cmp.Compare(b.Day.At(b.From), a.Day.At(a.From)) })
	return all[:min(len(all), shownSessions)], partial, nil
}

// Clock is a time of day in UTC+8, to the second.
func (language) Clock(i tx.Instant) string {
	return i.String()[len("2006-01-02T"):len("2006-01-02T15:04:05")]
}

// Method names a trade method.
func (l language) Method(kind tx.TradeKind, auction bool) string {
	if auction {
		return l.label(term.Auction)
	}
	return l.label(cmp.Or(kind, tx.Listed))
}

// Side names the side of an offer.
func (l language) Side(side tx.Side) string { return l.label(side) }

// Progress says how far a session has come at a time.
func (l language) Progress(s sessionRow, now tx.Instant) string {
	switch {
	case s.State == tx.SessionCancelled || s.State == tx.SessionWithdrawn:
		return l.label(s.State)
	case s.NotHeld == tx.NotHeldOutage || s.NotHeld == tx.NotHeldSuspended || s.State == tx.SessionNotHeld:
		return fmt.Sprintf(l.T("%s（%s）", "%s: %s"), l.label(tx.SessionNotHeld), l.term(cmp.Or(s.NotHeld, tx.NotHeldMarketClosed)))
	case s.Concluded && s.Sold == 0:
		return l.T("未成交", "Unsold")
	case s.Concluded:
		return l.T("已成交", "Concluded")
	case s.Seal.Opened():
		return l.T("正在开启申报", "Opening the bids")
	case s.Seal.GetKeysDue() != 0:
		return l.T("等待密钥，截至", "Waiting for keys until ") + l.Clock(s.Seal.KeysDue)
	case s.State == tx.SessionOpen && now >= s.Day.At(s.From):
		return l.label(tx.SessionOpen)
	}
	return l.label(tx.SessionScheduled)
}
