package pitfall

import (
	"context"
	"fmt"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/emissions"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// ledger makes each query once. It uses only queries that every validator of version 2 answers.
type ledger struct {
	ctx       context.Context
	client    *api.Client
	emissions emissions.EmissionsClient
	market    marketdata.MarketDataClient
	ccer      ccerdata.CCERDataClient
	head      *tx.Head
	reader    string
	answers   map[string]answer
	// incomplete is set by a read that fails or is not allowed. Such a read returns the zero value.
	incomplete bool
}

type answer struct {
	value any
	err   error
}

func newLedger(ctx context.Context, c *api.Client, head *tx.Head, reader string) *ledger {
	return &ledger{
		ctx: ctx, client: c, head: head, reader: reader, answers: map[string]answer{},
		emissions: emissions.NewEmissionsClient(c.Conn()),
		market:    marketdata.NewMarketDataClient(c.Conn()),
		ccer:      ccerdata.NewCCERDataClient(c.Conn()),
	}
}

// get runs a query, which the type of its result and the key identify.
func get[T any](l *ledger, key any, query func() (T, error)) (value T) {
	name := fmt.Sprintf("%T %v", value, key)
	a, ok := l.answers[name]
	if !ok {
		a.value, a.err = query()
		l.answers[name] = a
	}
	if a.err != nil {
		l.incomplete = l.incomplete || !api.IsNotFound(a.err)
		return value
	}
	return a.value.(T)
}

// list is get for all pages of a list.
func list[T any](l *ledger, key any, page func(cursor string) ([]T, api.Page, error)) []T {
	return get(l, key, func() ([]T, error) { return paging.All(page) })
}

// find returns the first item that matches, or the zero value.
func find[T any](items []T, matches func(T) bool) (item T) {
	if i := slices.IndexFunc(items, matches); i >= 0 {
		return items[i]
	}
	return item
}

// mayRead reports whether the reader is the party, a national authority, or has one of the roles. Nobody else sends
// the query, so that a court's refused read cannot announce a freeze in the read log.
func (l *ledger) mayRead(party string, roles ...tx.Role) bool {
	roles = append(roles, tx.Ministry, tx.Registry)
	ok := l.reader != "" && (l.reader == party || slices.Contains(roles, l.party(l.reader).Role))
	l.incomplete = l.incomplete || !ok
	return ok
}

func (l *ledger) party(id string) tx.Party {
	return get(l, id, func() (tx.Party, error) {
		out, err := l.client.GetParty(l.ctx, &api.GetPartyRequest{Id: id})
		return out.GetParty(), err
	})
}

func (l *ledger) parties(role tx.Role) []tx.Party {
	return list(l, role, func(cursor string) ([]tx.Party, api.Page, error) {
		out, err := l.client.ListParties(l.ctx, &api.ListPartiesRequest{Role: role, Cursor: cursor})
		return out.GetParties(), out.GetPage(), err
	})
}

func (l *ledger) instruments() []tx.Listing {
	return get(l, nil, func() ([]tx.Listing, error) {
		out, err := l.client.ListInstruments(l.ctx, &api.ListInstrumentsRequest{})
		return out.GetInstruments(), err
	})
}

func (l *ledger) parameters() []tx.ParameterValue {
	return get(l, nil, func() ([]tx.ParameterValue, error) {
		out, err := l.client.ListParameters(l.ctx, &api.ListParametersRequest{})
		return out.GetParameters(), err
	})
}

func (l *ledger) holdings(party string) []tx.Holding {
	if !l.mayRead(party, tx.Exchange, tx.RegionDepartment) {
		return nil
	}
	return list(l, party, func(cursor string) ([]tx.Holding, api.Page, error) {
		out, err := l.client.ListHoldings(l.ctx, &api.ListHoldingsRequest{Party: party, Cursor: cursor})
		return out.GetHoldings(), out.GetPage(), err
	})
}

func (l *ledger) holding(party, instrument string) tx.Holding {
	return find(l.holdings(party), func(h tx.Holding) bool { return h.Instrument == instrument })
}

func (l *ledger) ccerHoldings(party string) []tx.ReductionHolding {
	return list(l, party, func(cursor string) ([]tx.ReductionHolding, api.Page, error) {
		out, err := l.client.ListReductionHoldings(l.ctx, &api.ListReductionHoldingsRequest{Party: party, Cursor: cursor})
		return out.GetHoldings(), out.GetPage(), err
	})
}

func (l *ledger) allocation(entity, instrument string) tx.Allocation {
	return get(l, []any{entity, instrument}, func() (tx.Allocation, error) {
		out, err := l.client.GetAllocation(l.ctx, &api.GetAllocationRequest{Entity: entity, Instrument: instrument})
		return out.GetAllocation(), err
	})
}

// orders returns a party's orders of the open day.
func (l *ledger) orders(party string) []tx.OrderRecord {
	if l.head.OpenDay == 0 || !l.mayRead(party, tx.Exchange) {
		return nil
	}
	return list(l, party, func(cursor string) ([]tx.OrderRecord, api.Page, error) {
		out, err := l.client.ListOrders(l.ctx, &api.ListOrdersRequest{Party: party, Cursor: cursor})
		return slices.DeleteFunc(out.GetOrders(), func(o tx.OrderRecord) bool { return o.Day != l.head.OpenDay }), out.GetPage(), err
	})
}

// fundedSessions returns the sessions for which a seller's units are locked, without their sellers.
func (l *ledger) fundedSessions() []tx.BiddingSession {
	return list(l, nil, func(cursor string) ([]tx.BiddingSession, api.Page, error) {
		out, err := l.market.ListSessions(l.ctx, &marketdata.ListSessionsRequest{Cursor: cursor})
		return slices.DeleteFunc(out.GetSessions(), func(s tx.BiddingSession) bool {
			return s.Auction || s.State != tx.SessionFunded && s.State != tx.SessionOpen
		}), out.GetPage(), err
	})
}

func (l *ledger) fundedSessionsOf(seller string) (all []tx.BiddingSession) {
	for _, listed := range l.fundedSessions() {
		if !l.mayRead(seller, tx.Exchange) {
			return nil
		}
		s := get(l, listed.Session, func() (tx.BiddingSession, error) {
			out, err := l.client.GetSession(l.ctx, &api.GetSessionRequest{Session: listed.Session})
			return out.GetSession(), err
		})
		if s.Seller == seller {
			all = append(all, s)
		}
	}
	return all
}

func (l *ledger) enrolments(year tx.Year) []tx.Enrolment {
	return list(l, year, func(cursor string) ([]tx.Enrolment, api.Page, error) {
		out, err := l.emissions.ListEnrolments(l.ctx, &emissions.ListEnrolmentsRequest{Year: year, Cursor: cursor})
		return slices.DeleteFunc(out.GetEnrolments(), func(e tx.Enrolment) bool { return e.Ended }), out.GetPage(), err
	})
}

func (l *ledger) verifications(year tx.Year) []tx.Verification {
	return list(l, year, func(cursor string) ([]tx.Verification, api.Page, error) {
		out, err := l.client.ListVerifications(l.ctx, &api.ListVerificationsRequest{Year: year, Cursor: cursor})
		return out.GetVerifications(), out.GetPage(), err
	})
}

func (l *ledger) progress(year tx.Year) []tx.EmissionProgress {
	return list(l, year, func(cursor string) ([]tx.EmissionProgress, api.Page, error) {
		out, err := l.emissions.ListEmissionProgress(l.ctx, &emissions.ListEmissionProgressRequest{Year: year, Cursor: cursor})
		return out.GetFirms(), out.GetPage(), err
	})
}

func (l *ledger) firmYear(entity string, year tx.Year) tx.EmissionYear {
	return get(l, []any{entity, year}, func() (tx.EmissionYear, error) {
		out, err := l.emissions.GetEmissionYear(l.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: entity})
		return out.GetFirm(), err
	})
}

func (l *ledger) table(year tx.Year, number uint32) tx.AllocationTable {
	return get(l, []any{year, number}, func() (tx.AllocationTable, error) {
		out, err := l.emissions.ListAllocationTables(l.ctx, &emissions.ListAllocationTablesRequest{Year: year, Table: number})
		return find(out.GetTables(), func(t tx.AllocationTable) bool { return t.Number == number }), err
	})
}

func (l *ledger) bans() []tx.BodyBan {
	return list(l, nil, func(cursor string) ([]tx.BodyBan, api.Page, error) {
		out, err := l.emissions.ListBodyBans(l.ctx, &emissions.ListBodyBansRequest{Cursor: cursor})
		return out.GetBans(), out.GetPage(), err
	})
}

func (l *ledger) approvals() []tx.BodyApproval {
	return list(l, nil, func(cursor string) ([]tx.BodyApproval, api.Page, error) {
		out, err := l.ccer.ListBodyApprovals(l.ctx, &ccerdata.ListBodyApprovalsRequest{Cursor: cursor})
		return out.GetApprovals(), out.GetPage(), err
	})
}

func (l *ledger) file(project tx.ProjectNumber, report uint32) tx.ProjectFile {
	return get(l, []any{project, report}, func() (tx.ProjectFile, error) {
		out, err := l.ccer.GetProjectFile(l.ctx, &ccerdata.GetProjectFileRequest{Project: project, Report: report})
		return out.GetFile(), err
	})
}
