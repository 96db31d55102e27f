// Package emissions serves the queries about emission reporting, verification and allocation. Clients call
// NewEmissionsClient with api.Client.Conn.
package emissions

import (
	"context"
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// View is what these queries read from the ledger.
type View interface {
	Editions(year tx.Year, after string, limit int) ([]tx.Edition, int, string, error)
	Edition(year tx.Year, number uint32) (*tx.Edition, []byte, error)
	Enrolments(year tx.Year, region, after string, limit int) ([]tx.Enrolment, int, string, error)
	IsEmissionDelegate(year tx.Year, entity, reader string) (bool, error)
	EmissionProgress(year tx.Year, party, delegate, after string, limit int) ([]tx.EmissionProgress, int, string, error)
	EmissionResults(year tx.Year, party, delegate, after string, limit int) ([]tx.VerificationReport, int, string, error)
	EmissionYear(year tx.Year, entity string) (*tx.EmissionYear, error)
	Evidence(year tx.Year, entity, facility string, month uint32, after string, limit int) ([]tx.Evidence, int, string, error)
	Findings(year tx.Year, party, delegate string, open bool, after string, limit int) ([]tx.Finding, int, string, error)
	AllocationTables(year tx.Year, number uint32, after string, limit int) ([]tx.AllocationTable, int, string, error)
	BalancePoints(year tx.Year, after string, limit int) ([]tx.BalancePoint, int, string, error)
	ComputeBalance(year tx.Year, sector tx.Sector) (*tx.BalancePoint, *tx.Rejection, error)
	BodyEvaluations(after string, limit int) ([]tx.BodyEvaluation, int, string, error)
	BodyBans(after string, limit int) ([]tx.BodyBan, int, string, error)
	Enforcements(entity, after string, limit int) ([]tx.Enforcement, int, string, error)
}

func init() {
	// The registry reads every transaction, and so these values too.
	confidential := api.Rights{Entity: api.ScopeOwn, Region: api.ScopeRegion, Registry: api.ScopeAll, Auditor: api.ScopeAll}
	api.Register(api.Module{
		Service:  &_Emissions_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{
			{Name: "ListEditions", Route: "/v1/emissions/{year}/editions", Read: api.Public()},
			{Name: "GetEdition", Route: "/v1/emissions/{year}/edition", Read: api.Public()},
			{Name: "ListEnrolments", Route: "/v1/emissions/{year}/enrolments", Read: api.Public()},
			{Name: "ListBalancePoints", Route: "/v1/emissions/{year}/balance-points", Read: api.Rights{
				Anonymous: api.ScopePart, Entity: api.ScopePart, Region: api.ScopePart, Exchange: api.ScopePart, Bank: api.ScopePart,
				CCER: api.ScopePart, Validator: api.ScopePart, Registry: api.ScopeAll, Auditor: api.ScopeAll,
			}},
			{Name: "ListBodyEvaluations", Route: "/v1/body-evaluations", Read: api.Public()},
			{Name: "ListBodyBans", Route: "/v1/body-bans", Read: api.Public()},
			{Name: "ListEnforcements", Route: "/v1/enforcements", Read: api.Public()},
			{Name: "ListEmissionProgress", Route: "/v1/emissions/{year}/progress", Read: confidential},
			{Name: "GetEmissionYear", Route: "/v1/emissions/{year}/firms/{party}", Read: confidential},
			{Name: "ListEvidence", Route: "/v1/emissions/{year}/firms/{party}/evidence", Read: confidential},
			{Name: "ListFindings", Route: "/v1/emissions/{year}/findings", Read: confidential},
			{Name: "ListEmissionResults", Route: "/v1/emissions/{year}/results", Read: confidential},
			{Name: "ListAllocationTables", Route: "/v1/emissions/{year}/tables", Read: api.Rights{
				Region: api.ScopeOwn, Registry: api.ScopeAll, Auditor: api.ScopeAll,
			}},
			// With few firms in a sector, the point shows a firm's intensity.
			{Name: "ComputeBalancePoint", Route: "/v1/emissions/{year}/computed-balance-point", Read: api.Rights{Auditor: api.ScopeAll}},
		},
	})
}

// largeItems bounds a page whose items can have 100 kB each.
const largeItems = 24

type handlers struct{ server *api.Server }

type yearRequest interface {
	api.ListRequest
	GetYear() tx.Year
}

type firmRequest interface {
	yearRequest
	GetParty() string
}

func listYear[Item any](ctx context.Context, h handlers, in yearRequest,
	list func(v View, after string, limit int) ([]Item, int, string, error),
) ([]Item, api.Page, error) {
	if err := api.CheckYear(in.GetYear()); err != nil {
		return nil, api.Page{}, err
	}
	return api.List(ctx, h.server, in, "", list)
}

func delegation(year tx.Year, party string) api.Delegation[View] {
	return api.Delegation[View]{Party: party, Covers: func(v View, reader string) (bool, error) {
		return v.IsEmissionDelegate(year, party, reader)
	}}
}

func listFirms[Item any](ctx context.Context, h handlers, in firmRequest,
	list func(v View, delegate, after string, limit int) ([]Item, int, string, error),
) ([]Item, api.Page, error) {
	if err := api.CheckYear(in.GetYear()); err != nil {
		return nil, api.Page{}, err
	}
	return api.ListDelegated(ctx, h.server, in, delegation(in.GetYear(), in.GetParty()), list)
}

func (h handlers) ListEditions(ctx context.Context, in *ListEditionsRequest) (*ListEditionsResponse, error) {
	items, page, err := listYear(ctx, h, in, func(v View, after string, limit int) ([]tx.Edition, int, string, error) {
		return v.Editions(in.Year, after, limit)
	})
	return &ListEditionsResponse{Page: page, Editions: items}, err
}

func (h handlers) GetEdition(ctx context.Context, in *GetEditionRequest) (*GetEditionResponse, error) {
	if err := api.CheckYear(in.Year); err != nil {
		return nil, err
	}
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*GetEditionResponse, error) {
		edition, content, err := v.Edition(in.Year, in.Edition)
		if err != nil {
			return nil, err
		}
		if edition == nil {
			return nil, api.NotFound(height, "no such edition of %d is in effect", in.Year)
		}
		return &GetEditionResponse{Height: height, Edition: *edition, Content: content}, nil
	})
}

func (h handlers) ListEnrolments(ctx context.Context, in *ListEnrolmentsRequest) (*ListEnrolmentsResponse, error) {
	items, page, err := listYear(ctx, h, in, func(v View, after string, limit int) ([]tx.Enrolment, int, string, error) {
		return v.Enrolments(in.Year, in.Region, after, limit)
	})
	return &ListEnrolmentsResponse{Page: page, Enrolments: items}, err
}

func (h handlers) ListEmissionProgress(ctx context.Context, in *ListEmissionProgressRequest) (*ListEmissionProgressResponse, error) {
	items, page, err := listFirms(ctx, h, in, func(v View, delegate, after string, limit int) ([]tx.EmissionProgress, int, string, error) {
		return v.EmissionProgress(in.Year, in.Party, delegate, after, limit)
	})
	return &ListEmissionProgressResponse{Page: page, Firms: items}, err
}

func (h handlers) GetEmissionYear(ctx context.Context, in *GetEmissionYearRequest) (*GetEmissionYearResponse, error) {
	if err := api.CheckYear(in.Year); err != nil {
		return nil, err
	}
	if in.Party == "" {
		return nil, api.BadRequest("party: name a company")
	}
	return api.QueryDelegated(ctx, h.server, in, delegation(in.Year, in.Party), func(v View, height uint64, _ string) (*GetEmissionYearResponse, error) {
		year, err := v.EmissionYear(in.Year, in.Party)
		if err != nil {
			return nil, err
		}
		if year == nil {
			return nil, api.NotFound(height, "%s is not enrolled for %d", in.Party, in.Year)
		}
		return &GetEmissionYearResponse{Height: height, Firm: *year}, nil
	})
}

func (h handlers) ListEvidence(ctx context.Context, in *ListEvidenceRequest) (*ListEvidenceResponse, error) {
	if in.Party == "" {
		return nil, api.BadRequest("party: name a company")
	}
	items, page, err := listFirms(ctx, h, in, func(v View, _, after string, limit int) ([]tx.Evidence, int, string, error) {
		return v.Evidence(in.Year, in.Party, in.Facility, in.Month, after, min(limit, largeItems))
	})
	return &ListEvidenceResponse{Page: page, Evidence: items}, err
}

func (h handlers) ListFindings(ctx context.Context, in *ListFindingsRequest) (*ListFindingsResponse, error) {
	items, page, err := listFirms(ctx, h, in, func(v View, delegate, after string, limit int) ([]tx.Finding, int, string, error) {
		return v.Findings(in.Year, in.Party, delegate, in.Open, after, limit)
	})
	return &ListFindingsResponse{Page: page, Findings: items}, err
}

func (h handlers) ListEmissionResults(ctx context.Context, in *ListEmissionResultsRequest) (*ListEmissionResultsResponse, error) {
	items, page, err := listFirms(ctx, h, in, func(v View, delegate, after string, limit int) ([]tx.VerificationReport, int, string, error) {
		return v.EmissionResults(in.Year, in.Party, delegate, after, min(limit, largeItems))
	})
	return &ListEmissionResultsResponse{Page: page, Results: items}, err
}

func (h handlers) ListAllocationTables(ctx context.Context, in *ListAllocationTablesRequest) (*ListAllocationTablesResponse, error) {
	items, page, err := listYear(ctx, h, in, func(v View, after string, limit int) ([]tx.AllocationTable, int, string, error) {
		return v.AllocationTables(in.Year, in.Table, after, min(limit, largeItems))
	})
	return &ListAllocationTablesResponse{Page: page, Tables: items}, err
}

// balanceView is a View that knows which balance points are confidential.
type balanceView interface {
	ConfidentialBalance(year tx.Year, sector tx.Sector) (firms []string, confidential bool, err error)
}

func (h handlers) ListBalancePoints(ctx context.Context, in *ListBalancePointsRequest) (*ListBalancePointsResponse, error) {
	var hidden []string
	items, page, err := listYear(ctx, h, in, func(v View, after string, limit int) ([]tx.BalancePoint, int, string, error) {
		points, total, next, err := v.BalancePoints(in.Year, after, limit)
		for i := range points {
			if readable, err := readsPoint(ctx, v, &points[i]); err != nil {
				return nil, 0, "", err
			} else if !readable {
				points[i].Point, hidden = "", []string{"point"}
			}
		}
		return points, total, next, err
	})
	page.Hidden = hidden
	return &ListBalancePointsResponse{Page: page, Points: items}, err
}

// readsPoint reports whether a point is public, or the reader needs it to check the allocation of a firm of its sector.
func readsPoint(ctx context.Context, v View, p *tx.BalancePoint) (bool, error) {
	view, ok := v.(balanceView)
	if !ok || p.Given {
		return p.Given || api.MayRead(ctx, "GetEmissionYear", "", nil), nil
	}
	firms, confidential, err := view.ConfidentialBalance(p.Year, p.Sector)
	return !confidential || slices.ContainsFunc(firms, func(firm string) bool {
		return api.MayRead(ctx, "GetEmissionYear", firm, func(reader string) (bool, error) {
			return v.IsEmissionDelegate(p.Year, firm, reader)
		})
	}), err
}

func (h handlers) ComputeBalancePoint(ctx context.Context, in *ComputeBalancePointRequest) (*ComputeBalancePointResponse, error) {
	if err := api.CheckYear(in.Year); err != nil {
		return nil, err
	}
	if in.Sector == tx.Power || sector.Of(in.Sector).Name == "" {
		return nil, api.BadRequest("sector: use %s", sector.Choices(sector.ByIntensity()))
	}
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*ComputeBalancePointResponse, error) {
		point, no, err := v.ComputeBalance(in.Year, in.Sector)
		out := &ComputeBalancePointResponse{Height: height, Point: point}
		if no != nil {
			out.Missing = no.Error()
		}
		return out, err
	})
}

func (h handlers) ListBodyEvaluations(ctx context.Context, in *ListBodyEvaluationsRequest) (*ListBodyEvaluationsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", View.BodyEvaluations)
	return &ListBodyEvaluationsResponse{Page: page, Evaluations: items}, err
}

func (h handlers) ListBodyBans(ctx context.Context, in *ListBodyBansRequest) (*ListBodyBansResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", View.BodyBans)
	return &ListBodyBansResponse{Page: page, Bans: items}, err
}

func (h handlers) ListEnforcements(ctx context.Context, in *ListEnforcementsRequest) (*ListEnforcementsResponse, error) {
	account := in.Party
	if tx.ValidUSCC(account) { // a service body need not have an account
		account = ""
	}
	items, page, err := api.List(ctx, h.server, in, account, func(v View, after string, limit int) ([]tx.Enforcement, int, string, error) {
		return v.Enforcements(in.Party, after, limit)
	})
	return &ListEnforcementsResponse{Page: page, Decisions: items}, err
}
