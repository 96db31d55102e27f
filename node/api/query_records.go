package api

import (
	"context"

	gogoproto "github.com/cosmos/gogoproto/proto"

	"carbonledger/tx"
)

// listRequest is what every list of a party's records is asked with.
type listRequest interface {
	gogoproto.Message
	GetParty() string
	GetCursor() string
	GetLimit() uint32
	GetMinHeight() uint64
}

// list answers with the records of one message that stand in a party's name: of the one that is
// asked for, or of all whose the reader may see.
func list[M, Out any, P interface {
	*M
	Unmarshal([]byte) error
}](ctx context.Context, s service, name string, in listRequest, answer func(Page, []M) *Out) (*Out, error) {
	limit, e1 := wantLimit(in.GetLimit())
	after, e2 := open(name, in.GetCursor())
	if err := first(mayName("party", in.GetParty(), maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.GetMinHeight(), func(v View, h uint64, who *access) (*Out, error) {
		party, err := who.list(in.GetParty())
		if err != nil {
			return nil, err
		}
		var items []M
		var bad error
		total, next, err := v.Records(P(new(M)), party, after, limit, func(value []byte) {
			var m M
			bad = first(bad, P(&m).Unmarshal(value))
			items = append(items, m)
		})
		return answer(page(h, total, name, next), items), first(err, bad)
	})
}

func (s service) ListOrders(ctx context.Context, in *ListOrdersRequest) (*ListOrdersResponse, error) {
	return list(ctx, s, "ListOrders", in, func(p Page, all []tx.OrderRecord) *ListOrdersResponse {
		return &ListOrdersResponse{Page: p, Orders: all}
	})
}

func (s service) ListTrades(ctx context.Context, in *ListTradesRequest) (*ListTradesResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListTrades", in.Cursor)
	if err := first(wantDay("day", in.Day), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListTradesResponse, error) {
		if err := who.may(""); err != nil {
			return nil, err
		}
		items, total, next, err := v.Trades(in.Day, after, limit)
		return &ListTradesResponse{Page: page(h, total, "ListTrades", next), Trades: items}, err
	})
}

func (s service) GetSettlement(ctx context.Context, in *GetSettlementRequest) (*GetSettlementResponse, error) {
	if err := wantDay("day", in.Day); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*GetSettlementResponse, error) {
		x, ok, err := v.Settlement(in.Day)
		if err == nil && !ok {
			err = notFound(h, "no trading day %s was closed here, or its settlement is still running", in.Day)
		}
		return &GetSettlementResponse{Height: h, Settlement: x}, err
	})
}

func (s service) GetSession(ctx context.Context, in *GetSessionRequest) (*GetSessionResponse, error) {
	if err := wantReference(in.Session); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*GetSessionResponse, error) {
		x, ok, err := v.Session(in.Session)
		if err == nil && ok {
			ok, err = who.hideSeller(&x)
		}
		if err == nil && !ok {
			err = notFound(h, "no bidding session %q was announced", in.Session)
		}
		return &GetSessionResponse{Height: h, Session: x}, err
	})
}

func (s service) ListLots(ctx context.Context, in *ListLotsRequest) (*ListLotsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListLots", in.Cursor)
	if err := first(mayName("entity", in.Entity, maxPartyBytes), mayName("instrument", in.Instrument, maxCodeBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListLotsResponse, error) {
		if err := who.may(in.Entity); err != nil {
			return nil, err
		}
		if err := instrument(v, in.Instrument); err != nil {
			return nil, err
		}
		items, total, next, err := v.Lots(in.Entity, in.Instrument, after, limit)
		return &ListLotsResponse{Page: page(h, total, "ListLots", next), Lots: items}, err
	})
}

func (s service) GetAllocation(ctx context.Context, in *GetAllocationRequest) (*GetAllocationResponse, error) {
	if err := first(wantName("entity", in.Entity, maxPartyBytes), wantName("instrument", in.Instrument, maxCodeBytes)); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*GetAllocationResponse, error) {
		if err := who.may(in.Entity); err != nil {
			return nil, err
		}
		if err := instrument(v, in.Instrument); err != nil {
			return nil, err
		}
		x, ok, err := v.Allocation(in.Entity, in.Instrument)
		if err == nil && !ok {
			err = notFound(h, "nothing of %s was allocated to %s", in.Instrument, in.Entity)
		}
		return &GetAllocationResponse{Height: h, Allocation: x}, err
	})
}

func (s service) ListVerifications(ctx context.Context, in *ListVerificationsRequest) (*ListVerificationsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListVerifications", in.Cursor)
	if err := first(wantYear(in.Year), mayName("entity", in.Entity, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListVerificationsResponse, error) {
		if err := who.may(in.Entity); err != nil {
			return nil, err
		}
		items, total, next, err := v.Verifications(in.Year, in.Entity, after, limit)
		return &ListVerificationsResponse{Page: page(h, total, "ListVerifications", next), Verifications: items}, err
	})
}

func (s service) ListApplications(ctx context.Context, in *ListApplicationsRequest) (*ListApplicationsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListApplications", in.Cursor)
	if err := first(mayName("applicant", in.Applicant, maxPartyBytes), mayName("beneficiary", in.Beneficiary, maxPartyBytes), wantApplicationState(in.State), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListApplicationsResponse, error) {
		// Either of the two may be the reader's.
		err := who.may(in.Applicant)
		if sees, failed := who.whole(in.Beneficiary); sees {
			err = first(failed, accounts(v, in.Applicant))
		}
		if err := first(err, accounts(v, in.Beneficiary)); err != nil {
			return nil, err
		}
		items, total, next, err := v.Applications(in.Applicant, in.Beneficiary, in.State, after, limit)
		return &ListApplicationsResponse{Page: page(h, total, "ListApplications", next), Applications: items}, err
	})
}

func (s service) ListVoluntaryCancellations(ctx context.Context, in *ListVoluntaryCancellationsRequest) (*ListVoluntaryCancellationsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListVoluntaryCancellations", in.Cursor)
	if err := first(e1, e2); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListVoluntaryCancellationsResponse, error) {
		items, total, next, err := v.VoluntaryCancellations(after, limit)
		return &ListVoluntaryCancellationsResponse{Page: page(h, total, "ListVoluntaryCancellations", next), Cancellations: items}, err
	})
}

func (s service) ListCancellations(ctx context.Context, in *ListCancellationsRequest) (*ListCancellationsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListCancellations", in.Cursor)
	if err := first(mayName("owner", in.Owner, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListCancellationsResponse, error) {
		if err := accounts(v, in.Owner); err != nil {
			return nil, err
		}
		items, total, next, err := v.Cancellations(in.Owner, after, limit)
		return &ListCancellationsResponse{Page: page(h, total, "ListCancellations", next), Cancellations: items}, err
	})
}

func (s service) ListReductions(ctx context.Context, in *ListReductionsRequest) (*ListReductionsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListReductions", in.Cursor)
	if err := first(e1, e2); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListReductionsResponse, error) {
		items, total, next, err := v.Reductions(after, limit)
		return &ListReductionsResponse{Page: page(h, total, "ListReductions", next), Reductions: items}, err
	})
}

func (s service) ListReductionHoldings(ctx context.Context, in *ListReductionHoldingsRequest) (*ListReductionHoldingsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListReductionHoldings", in.Cursor)
	if err := first(mayName("party", in.Party, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListReductionHoldingsResponse, error) {
		party, err := who.list(in.Party)
		if err != nil {
			return nil, err
		}
		out, find := &ListReductionHoldingsResponse{Past: in.AtHeight != 0 || in.AtTime != 0}, v.ReductionHoldings
		if out.Past {
			if h, err = asOf(v, in.AtHeight, in.AtTime); err != nil {
				return nil, err
			}
			past, ok := v.(ccerView)
			if !ok {
				return nil, badRequest("this server's backend has no past holdings of CCER")
			}
			find = func(party, after string, limit int) ([]tx.ReductionHolding, int, string, error) {
				return past.ReductionHoldingsAt(h, party, after, limit)
			}
		}
		items, total, next, err := find(party, after, limit)
		out.Page, out.Holdings = page(h, total, "ListReductionHoldings", next), items
		return out, first(err, who.addEncumbered(out))
	})
}

func (s service) ListPrepared(ctx context.Context, in *ListPreparedRequest) (*ListPreparedResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListPrepared", in.Cursor)
	if err := first(mayName("party", in.Party, maxPartyBytes), mayID(in.Id), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListPreparedResponse, error) {
		if err := who.may(in.Party); err != nil {
			return nil, err
		}
		items, total, next, err := v.Prepared(in.Party, string(in.Id), after, limit)
		return &ListPreparedResponse{Page: page(h, total, "ListPrepared", next), Prepared: items}, err
	})
}

func (s service) ListDrills(ctx context.Context, in *ListDrillsRequest) (*ListDrillsResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListDrills", in.Cursor)
	if err := first(e1, e2); err != nil {
		return nil, err
	}
	return look(ctx, s.Server, in.MinHeight, func(v View, h uint64) (*ListDrillsResponse, error) {
		items, total, next, err := v.Drills(after, limit)
		return &ListDrillsResponse{Page: page(h, total, "ListDrills", next), Drills: items}, err
	})
}

func (s service) ListFreezes(ctx context.Context, in *ListFreezesRequest) (*ListFreezesResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListFreezes", in.Cursor)
	if err := first(mayName("party", in.Party, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListFreezesResponse, error) {
		if err := who.may(in.Party); err != nil {
			return nil, err
		}
		items, total, next, err := v.Freezes(in.Party, after, limit)
		out := &ListFreezesResponse{Page: page(h, total, "ListFreezes", next), Freezes: items}
		return out, first(err, who.hideCarried(out), addShortfalls(v, out))
	})
}

// shortfallView is a View that knows what freezes could not take.
type shortfallView interface {
	FreezeShortfall(document string) (tx.FreezeShortfall, error)
}

func addShortfalls(v View, out *ListFreezesResponse) error {
	view, ok := v.(shortfallView)
	for i := 0; ok && i < len(out.Freezes); i++ {
		s, err := view.FreezeShortfall(out.Freezes[i].Document)
		if err != nil {
			return err
		}
		if s.Tonnes > 0 {
			out.Shortfalls = append(out.Shortfalls, s)
		}
	}
	return nil
}

func (s service) ListPledges(ctx context.Context, in *ListPledgesRequest) (*ListPledgesResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListPledges", in.Cursor)
	if err := first(mayName("party", in.Party, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListPledgesResponse, error) {
		if err := who.may(in.Party); err != nil {
			return nil, err
		}
		items, total, next, err := v.Pledges(in.Party, after, limit)
		return &ListPledgesResponse{Page: page(h, total, "ListPledges", next), Pledges: items}, err
	})
}

func (s service) GetCarryOver(ctx context.Context, in *GetCarryOverRequest) (*GetCarryOverResponse, error) {
	if err := wantName("entity", in.Entity, maxPartyBytes); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*GetCarryOverResponse, error) {
		if err := who.may(in.Entity); err != nil {
			return nil, err
		}
		x, err := v.CarryOver(in.Entity)
		return &GetCarryOverResponse{Height: h, Standing: x}, err
	})
}

func (s service) ListRisks(ctx context.Context, in *ListRisksRequest) (*ListRisksResponse, error) {
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open("ListRisks", in.Cursor)
	if err := first(wantYear(in.Year), mayName("region", in.Region, maxPartyBytes), mayName("entity", in.Entity, maxPartyBytes), e1, e2); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*ListRisksResponse, error) {
		region := in.Region
		if who.reach == its && region == "" {
			region = who.party
		}
		if err := first(who.may(region), who.may(in.Entity)); err != nil {
			return nil, err
		}
		entity := in.Entity
		if who.reach == own && entity == "" {
			entity = who.party // obligations are public, so that the view hides none
		}
		items, total, next, err := v.Risks(in.Year, region, entity, in.Standing, after, limit)
		out := &ListRisksResponse{Page: page(h, total, "ListRisks", next), Risks: items}
		for i := range items {
			sees, failed := who.sees("ListMoney", items[i].Entity)
			if err = first(err, failed); !sees {
				items[i].Money, out.Page.Hidden = 0, []string{"money"}
			}
		}
		return out, err
	})
}

func (s service) GetPenalty(ctx context.Context, in *GetPenaltyRequest) (*GetPenaltyResponse, error) {
	if err := first(wantName("entity", in.Entity, maxPartyBytes), wantYear(in.Year)); err != nil {
		return nil, err
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*GetPenaltyResponse, error) {
		if err := who.may(in.Entity); err != nil {
			return nil, err
		}
		x, ok, err := v.Penalty(in.Entity, in.Year)
		if err == nil && !ok {
			err = notFound(h, "%s owes nothing for %d, or the year has no deadline", in.Entity, in.Year)
		}
		return &GetPenaltyResponse{Height: h, Penalty: x}, err
	})
}
