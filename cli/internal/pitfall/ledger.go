package pitfall

import (
	"context"
	"fmt"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/corrections"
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
	l := &ledger{ctx: ctx, client: c, head: head, reader: reader, answers: map[string]answer{}}
	if c != nil {
		l.emissions = emissions.NewEmissionsClient(c.Conn())
		l.market = marketdata.NewMarketDataClient(c.Conn())
		l.ccer = ccerdata.NewCCERDataClient(c.Conn())
	}
	return l
}

// get runs a query, which the type of its result and the key identify.
func get[T any](l *ledger, key any, query func() (T, error)) (value T) {
	if l.client == nil {
		l.incomplete = true
		return value
	}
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

func (l *ledger) sessions() []tx.BiddingSession {
	return list(l, nil, func(cursor string) ([]tx.BiddingSession, api.Page, error) {
		out, err := l.market.ListSessions(l.ctx, &marketdata.ListSessionsRequest{Cursor: cursor})
		return out.GetSessions(), out.GetPage(), err
	})
}

func (l *ledger) session(name string) tx.BiddingSession {
	return get(l, name, func() (tx.BiddingSession, error) {
		out, err := l.client.GetSession(l.ctx, &api.GetSessionRequest{Session: name})
		return out.GetSession(), err
	})
}

// fundedSessions returns the sessions for which a seller's units are locked, without their sellers.
func (l *ledger) fundedSessions() []tx.BiddingSession {
	return slices.DeleteFunc(slices.Clone(l.sessions()), func(s tx.BiddingSession) bool {
		return s.Auction || s.State != tx.SessionFunded && s.State != tx.SessionOpen
	})
}

func (l *ledger) fundedSessionsOf(seller string) (all []tx.BiddingSession) {
	for _, listed := range l.fundedSessions() {
		if !l.mayRead(seller, tx.Exchange) {
			return nil
		}
		if s := l.session(listed.Session); s.Seller == seller {
			all = append(all, s)
		}
	}
	return all
}

// enrolments includes those that have ended.
func (l *ledger) enrolments(year tx.Year) []tx.Enrolment {
	return list(l, year, func(cursor string) ([]tx.Enrolment, api.Page, error) {
		out, err := l.emissions.ListEnrolments(l.ctx, &emissions.ListEnrolmentsRequest{Year: year, Cursor: cursor})
		if corrections.IsUnsupported(err) { // a validator of protocol version 1 has none
			return nil, api.Page{Complete: true}, nil
		}
		return out.GetEnrolments(), out.GetPage(), err
	})
}

func (l *ledger) evidence(entity string, year tx.Year) []tx.Evidence {
	return list(l, []any{entity, year}, func(cursor string) ([]tx.Evidence, api.Page, error) {
		out, err := l.emissions.ListEvidence(l.ctx, &emissions.ListEvidenceRequest{Year: year, Party: entity, Cursor: cursor})
		return out.GetEvidence(), out.GetPage(), err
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

func (l *ledger) projectFile(project tx.ProjectNumber, report uint32) *ccerdata.GetProjectFileResponse {
	return get(l, []any{project, report}, func() (*ccerdata.GetProjectFileResponse, error) {
		return l.ccer.GetProjectFile(l.ctx, &ccerdata.GetProjectFileRequest{Project: project, Report: report})
	})
}

func (l *ledger) file(project tx.ProjectNumber, report uint32) tx.ProjectFile {
	return l.projectFile(project, report).GetFile()
}

func (l *ledger) computed(project tx.ProjectNumber, report uint32) []tx.ComputedYear {
	return l.projectFile(project, report).GetYears()
}

func (l *ledger) project(number tx.ProjectNumber) (tx.Project, *tx.PublishMethodology) {
	out := get(l, number, func() (*ccerdata.GetProjectResponse, error) {
		return l.ccer.GetProject(l.ctx, &ccerdata.GetProjectRequest{Project: number})
	})
	m := out.GetMethodology()
	return out.GetProject(), &m.Terms
}

func (l *ledger) projects() []tx.Project {
	return list(l, nil, func(cursor string) ([]tx.Project, api.Page, error) {
		out, err := l.ccer.ListProjects(l.ctx, &ccerdata.ListProjectsRequest{Cursor: cursor})
		return out.GetProjects(), out.GetPage(), err
	})
}

func (l *ledger) methodology(code, version string) *tx.PublishMethodology {
	all := list(l, code, func(cursor string) ([]tx.Methodology, api.Page, error) {
		out, err := l.ccer.ListMethodologies(l.ctx, &ccerdata.ListMethodologiesRequest{Code: code, Cursor: cursor})
		return out.GetMethodologies(), out.GetPage(), err
	})
	m := find(all, func(m tx.Methodology) bool { return m.Terms.Version == version })
	return &m.Terms
}

func (l *ledger) year() tx.Year { return l.today().Year() }

func (l *ledger) today() tx.Day {
	return get(l, nil, func() (tx.Day, error) {
		head, err := l.client.Head(l.ctx)
		return head.GetDay(), err
	})
}

func (l *ledger) balance(party string) tx.Fen {
	if !l.mayRead(party, tx.SettlementBank) {
		return 0
	}
	return get(l, party, func() (tx.Fen, error) {
		out, err := l.client.ListMoney(l.ctx, &api.ListMoneyRequest{Party: party})
		return find(out.GetMoney(), func(m tx.Money) bool { return m.Party == party }).Amount, err
	})
}

func (l *ledger) products() []tx.ProductQuote {
	return list(l, nil, func(cursor string) ([]tx.ProductQuote, api.Page, error) {
		out, err := l.ccer.ListProducts(l.ctx, &ccerdata.ListProductsRequest{Cursor: cursor})
		return out.GetProducts(), out.GetPage(), err
	})
}

func (l *ledger) gridFactors() []tx.SetGridFactor {
	return list(l, nil, func(cursor string) ([]tx.SetGridFactor, api.Page, error) {
		out, err := l.ccer.ListGridFactors(l.ctx, &ccerdata.ListGridFactorsRequest{Cursor: cursor})
		return out.GetFactors(), out.GetPage(), err
	})
}

func (l *ledger) balancePoints(year tx.Year) []tx.BalancePoint {
	return list(l, year, func(cursor string) ([]tx.BalancePoint, api.Page, error) {
		out, err := l.emissions.ListBalancePoints(l.ctx, &emissions.ListBalancePointsRequest{Year: year, Cursor: cursor})
		return out.GetPoints(), out.GetPage(), err
	})
}

func (l *ledger) voluntaryCancellations() []tx.Application {
	return list(l, nil, func(cursor string) ([]tx.Application, api.Page, error) {
		out, err := l.client.ListVoluntaryCancellations(l.ctx, &api.ListVoluntaryCancellationsRequest{Cursor: cursor})
		return out.GetCancellations(), out.GetPage(), err
	})
}

func (l *ledger) cancellations(owner string) []tx.Cancellation {
	return list(l, owner, func(cursor string) ([]tx.Cancellation, api.Page, error) {
		out, err := l.client.ListCancellations(l.ctx, &api.ListCancellationsRequest{Owner: owner, Cursor: cursor})
		return out.GetCancellations(), out.GetPage(), err
	})
}
