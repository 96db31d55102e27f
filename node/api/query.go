package api

import (
	"context"
	"strconv"

	"carbonledger/internal/readwork"
	"carbonledger/tx"
)

func decimal(n int) string { return strconv.Itoa(n) }

// page describes a list; total is negative where it was not counted, and next is empty
// when the list is complete.
func page(height uint64, total int, list, next string) Page {
	p := Page{Height: height, Complete: next == "", Cursor: seal(list, next)}
	if total >= 0 {
		p.Counted = &Page_Total{Total: uint64(total)}
	}
	return p
}

// first is the first of the errors that is one.
func first(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func (s service) GetReceipt(ctx context.Context, in *GetReceiptRequest) (*GetReceiptResponse, error) {
	id, err := wantID(in.Id)
	if err := first(err, mayIDs("more_ids", in.MoreIds)); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*GetReceiptResponse, error) {
		more, err := blocksOf(v, in.MoreIds, readwork.FromContext(ctx))
		if err != nil {
			return nil, err
		}
		r, ok, err := v.Receipt(id)
		if err != nil || !ok {
			return &GetReceiptResponse{Height: h, MoreBlocks: more}, err
		}
		out := &GetReceiptResponse{
			Height: h, Found: true, Id: r.Id, Block: r.Height, Position: r.Position, Accepted: r.Reason == tx.Accepted,
			MoreBlocks: more,
		}
		whole, err := who.whole(r.Party)
		if whole {
			out.Receipt, who.subject = &r, who.about(r.Party)
			err = first(err, who.withhold(&r))
			out.Explanation, out.ExplanationChinese = explain(r.Rejection())
		}
		return out, err
	})
}

// blocksOf returns the height of each transaction's block, or 0 if it has none, until the page is full.
// Where it ends must not reveal the size of a transaction, so the limit is blurred and a repeated ID is read once.
func blocksOf(v View, ids [][]byte, m *readwork.Meter) (heights []uint64, err error) {
	m.Blur()
	seen := map[tx.ID]uint64{}
	for _, id := range ids {
		if m.PageFull() {
			break
		}
		if _, repeated := seen[tx.ID(id)]; !repeated {
			r, _, err := v.Receipt(tx.ID(id))
			if err != nil {
				return nil, err
			}
			seen[tx.ID(id)] = r.Height
		}
		heights = append(heights, seen[tx.ID(id)])
	}
	return heights, nil
}

func (s service) GetParty(ctx context.Context, in *GetPartyRequest) (*GetPartyResponse, error) {
	if err := wantName("id", in.Id, maxPartyBytes); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*GetPartyResponse, error) {
		p, ok, err := v.Party(in.Id)
		if err == nil && !ok {
			err = notFound(h, "party %s has no account", in.Id)
		}
		if err == nil {
			err = who.shorten(&p)
		}
		if len(p.Keys) > 0 {
			who.subject = p.Id
		}
		return &GetPartyResponse{Height: h, Party: p}, err
	})
}

// shorten leaves the public form of an account that the reader does not see whole:
// who it is, and what others must know to trade with it.
func (a *access) shorten(p *tx.Party) error {
	whole, err := a.whole(p.Id)
	if !whole {
		*p = tx.Party{
			Id: p.Id, Role: p.Role, Name: p.Name, Region: p.Region, USCC: p.USCC, Sector: p.Sector, MoreSectors: p.MoreSectors,
			OpenedHeight: p.OpenedHeight, ClosedHeight: p.ClosedHeight, Successor: p.Successor, Restriction: p.Restriction,
			Restrictions: p.Restrictions,
		}
	}
	return err
}

func (s service) ListParties(ctx context.Context, in *ListPartiesRequest) (*ListPartiesResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListParties", in.Cursor)
	if err := first(wantRole(in.Role), mayName("region", in.Region, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListPartiesResponse, error) {
		if err := accounts(v, in.Region); err != nil {
			return nil, err
		}
		items, total, next, err := v.Parties(in.Role, in.Region, after, limit)
		for i := range items {
			err = first(err, who.shorten(&items[i]))
			switch whole := len(items[i].Keys) > 0; {
			case whole && who.subject == "":
				who.subject = items[i].Id
			case whole:
				who.subject = who.about("")
			}
		}
		return &ListPartiesResponse{Page: page(h, total, "ListParties", next), Parties: items}, err
	})
}

func (s service) ListHoldings(ctx context.Context, in *ListHoldingsRequest) (*ListHoldingsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListHoldings", in.Cursor)
	if err := first(mayName("party", in.Party, maxPartyBytes), mayName("instrument", in.Instrument, maxCodeBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListHoldingsResponse, error) {
		party, err := who.list(in.Party)
		if err := first(err, instrument(v, in.Instrument)); err != nil {
			return nil, err
		}
		at, find := h, v.Holdings
		if in.AtHeight != 0 || in.AtTime != 0 {
			if at, err = asOf(v, in.AtHeight, in.AtTime); err != nil {
				return nil, err
			}
			find = func(party, instrument, after string, limit int) ([]tx.Holding, int, string, error) {
				return v.HoldingsAt(at, party, instrument, after, limit)
			}
		}
		items, total, next, err := find(party, in.Instrument, after, limit)
		out := &ListHoldingsResponse{Page: page(at, total, "ListHoldings", next), Holdings: items}
		return out, first(err, who.tradable(out))
	})
}

// tradable shows only what is in trading holdings, of those that the reader does not see
// whole.
func (a *access) tradable(out *ListHoldingsResponse) error {
	for i := range out.Holdings {
		h := &out.Holdings[i]
		whole, err := a.whole(h.Party)
		if err != nil {
			return err
		}
		if !whole {
			*h = tx.Holding{Party: h.Party, Instrument: h.Instrument, TradingAvailable: h.TradingAvailable, Locked: h.Locked}
			out.Page.Hidden = []string{"tonnes", "registry_available", "pending", "pledged", "frozen", "receivable", "brought_forward"}
		}
	}
	return nil
}

func (s service) ListMoney(ctx context.Context, in *ListMoneyRequest) (*ListMoneyResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListMoney", in.Cursor)
	if err := first(mayName("party", in.Party, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListMoneyResponse, error) {
		party, err := who.list(in.Party)
		if err != nil {
			return nil, err
		}
		at, find := h, v.Money
		if in.AtHeight != 0 || in.AtTime != 0 {
			if at, err = asOf(v, in.AtHeight, in.AtTime); err != nil {
				return nil, err
			}
			find = func(party, after string, limit int) ([]tx.Money, int, string, error) {
				return v.MoneyAt(at, party, after, limit)
			}
		}
		items, total, next, err := find(party, after, limit)
		out := &ListMoneyResponse{Page: page(at, total, "ListMoney", next), Money: items}
		return out, first(err, who.hideLockedMoney(out))
	})
}

func (s service) GetOrder(ctx context.Context, in *GetOrderRequest) (*GetOrderResponse, error) {
	if err := first(wantName("party", in.Party, maxPartyBytes), wantReference(in.Reference)); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*GetOrderResponse, error) {
		if err := who.may(in.Party); err != nil {
			return nil, err
		}
		order, ok, err := v.Order(in.Party, in.Reference)
		if err == nil && (!ok || !who.seesOrder(&order)) {
			err = notFound(h, "no order %q of %s is registered", in.Reference, in.Party)
		}
		return &GetOrderResponse{Height: h, Order: order}, err
	})
}

func (s service) ListObligations(ctx context.Context, in *ListObligationsRequest) (*ListObligationsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListObligations", in.Cursor)
	if err := first(wantYear(in.Year), mayName("region", in.Region, maxPartyBytes), mayName("entity", in.Entity, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListObligationsResponse, error) {
		if err := accounts(v, in.Region, in.Entity); err != nil {
			return nil, err
		}
		items, total, next, err := v.Obligations(in.Year, in.Region, in.Entity, after, limit)
		return &ListObligationsResponse{Page: page(h, total, "ListObligations", next), Obligations: items}, err
	})
}

func (s service) ListRegionObligations(ctx context.Context, in *ListRegionObligationsRequest) (*ListRegionObligationsResponse, error) {
	if err := wantYear(in.Year); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListRegionObligationsResponse, error) {
		items, err := v.RegionObligations(in.Year)
		return &ListRegionObligationsResponse{Page: page(h, len(items), "", ""), Regions: items}, err
	})
}

func (s service) GetYearObligation(ctx context.Context, in *GetYearObligationRequest) (*GetYearObligationResponse, error) {
	if err := wantYear(in.Year); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*GetYearObligationResponse, error) {
		o, ok, err := v.YearObligation(in.Year)
		if err == nil && !ok {
			err = notFound(h, "no obligation was set for %d", in.Year)
		}
		return &GetYearObligationResponse{Height: h, Obligation: o}, err
	})
}

func (s service) GetBulletin(ctx context.Context, in *GetBulletinRequest) (*GetBulletinResponse, error) {
	if err := wantDay("day", in.Day); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*GetBulletinResponse, error) {
		b, ok, err := v.Bulletin(in.Day)
		if err == nil && !ok {
			err = notFound(h, "%s was no trading day here", in.Day)
		}
		return &GetBulletinResponse{Height: h, Bulletin: b}, err
	})
}

// ListBulletins takes no day as the first and the last of the calendar.
func (s service) ListBulletins(ctx context.Context, in *ListBulletinsRequest) (*ListBulletinsResponse, error) {
	const list = "ListBulletins"
	from, to := in.From, in.To
	if from == 0 {
		from = 1_01_01
	}
	if to == 0 {
		to = lastYear*1_00_00 + 12_31
	}
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open(list, in.Cursor)
	if err := first(wantDay("from", from), wantDay("to", to), e1, e2); err != nil {
		return nil, err
	}
	if from > to {
		return nil, badRequest("from %s lies after to %s", from, to)
	}
	var cursor tx.Day
	if after != "" {
		day, err := strconv.ParseInt(after, 10, 32)
		if cursor = tx.Day(day); err != nil || cursor < from || cursor > to {
			return nil, badRequest("the cursor does not lie between %s and %s", from, to)
		}
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListBulletinsResponse, error) {
		items, total, nextDay, err := v.Bulletins(from, to, cursor, limit)
		next := ""
		if nextDay != 0 {
			next = decimal(int(nextDay))
		}
		return &ListBulletinsResponse{Page: page(h, total, list, next), Bulletins: items}, err
	})
}

func (s service) GetYearTotals(ctx context.Context, in *GetYearTotalsRequest) (*GetYearTotalsResponse, error) {
	if err := wantYear(in.Year); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*GetYearTotalsResponse, error) {
		t, ok, err := v.YearTotals(in.Year)
		if err == nil && !ok {
			err = notFound(h, "no trading day was opened in %d", in.Year)
		}
		return &GetYearTotalsResponse{Height: h, Totals: t}, err
	})
}

func (s service) ListParameters(ctx context.Context, in *ListParametersRequest) (*ListParametersResponse, error) {
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListParametersResponse, error) {
		items, err := v.Parameters()
		return &ListParametersResponse{Page: page(h, len(items), "", ""), Parameters: items}, err
	})
}

func (s service) ListVolumes(ctx context.Context, in *ListVolumesRequest) (*ListVolumesResponse, error) {
	if err := wantYear(in.Year); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListVolumesResponse, error) {
		items, err := v.Volumes(in.Year)
		return &ListVolumesResponse{Page: page(h, len(items), "", ""), Volumes: items}, err
	})
}

func (s service) ListInstruments(ctx context.Context, in *ListInstrumentsRequest) (*ListInstrumentsResponse, error) {
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListInstrumentsResponse, error) {
		items, err := v.Listings()
		return &ListInstrumentsResponse{Page: page(h, len(items), "", ""), Instruments: items}, err
	})
}

func (s service) GetCalendar(ctx context.Context, in *GetCalendarRequest) (*GetCalendarResponse, error) {
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*GetCalendarResponse, error) {
		return &GetCalendarResponse{Height: h, Calendar: v.Calendar(in.Year)}, nil
	})
}

func (s service) ListValidators(ctx context.Context, in *ListValidatorsRequest) (*ListValidatorsResponse, error) {
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListValidatorsResponse, error) {
		items, err := v.Validators()
		out := &ListValidatorsResponse{Page: page(h, len(items), "", ""), Validators: items}
		if keeper, ok := s.backend.(interface{ ValidatorChain() []byte }); ok && in.WithChain {
			out.Chain = keeper.ValidatorChain()
		}
		if keeper, ok := s.backend.(interface{ RecoveryLinks() ([]byte, uint64) }); ok && in.WithChain {
			out.Recoveries, out.RecoverySignersSince = keeper.RecoveryLinks()
		}
		return out, err
	})
}

func (s service) CheckConservation(ctx context.Context, in *CheckConservationRequest) (*CheckConservationResponse, error) {
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*CheckConservationResponse, error) {
		c, err := v.Conservation()
		out := &CheckConservationResponse{Height: h, Conservation: c}
		who.hideSubBalances(out)
		return out, err
	})
}

func (s service) ListAttestations(context.Context, *ListAttestationsRequest) (*ListAttestationsResponse, error) {
	items := s.backend.Attestations()
	var height uint64
	for i := range items {
		height = max(height, items[i].Height)
	}
	return &ListAttestationsResponse{Page: page(height, len(items), "", ""), Attestations: items}, nil
}

// Status needs no view for its operator: a node that cannot show its state still says why.
func (s service) Status(ctx context.Context, in *StatusRequest) (*StatusResponse, error) {
	who, err := s.readerOf(ctx, fullName("Status"), in)
	if err != nil {
		return nil, err
	}
	if who == nil || who.operator {
		return s.status(ctx, who != nil), nil
	}
	whole, err := look(ctx, s.Server, 0, func(v View, _ uint64) (*bool, error) {
		a, err := who.access(v, "Status")
		return new(err == nil && a.reach == all), err
	})
	if err != nil {
		return nil, err
	}
	return s.status(ctx, *whole), nil
}
