// Package ccerdata serves the queries of the voluntary market. Clients call NewCCERDataClient with api.Client.Conn.
package ccerdata

import (
	"context"

	"carbonledger/node/api"
	"carbonledger/state/ccer"
	"carbonledger/tx"
)

// View is what these queries read from the ledger.
type View interface {
	CCER() ccer.Queries
	HeightAt(at tx.Instant) (uint64, error)
}

func init() {
	m := api.Module{Service: &_CCERData_serviceDesc, Handlers: func(s *api.Server) any { return handlers{s} }}
	for _, r := range [][2]string{
		{"ListMethodologies", "methodologies"}, {"ListGridFactors", "grid-factors"}, {"ListBodyApprovals", "bodies"},
		{"ListProjects", "projects"}, {"GetProject", "projects/{project}"}, {"ListProjectFiles", "files"},
		{"GetProjectFile", "files/{project}/{report}"}, {"ListFileComments", "files/{project}/{report}/comments"},
		{"ListProducts", "products"}, {"ListProductIssues", "issues"}, {"ListSerialRanges", "serials"},
		{"GetSerialRange", "serial"}, {"GetSerialProof", "serial-proof"}, {"ListCCERBulletins", "bulletins"},
		{"GetCCERTotals", "totals"}, {"ListCertificateMonths", "green-certificates"}, {"ListOwnerSanctions", "sanctions"},
	} {
		m.Methods = append(m.Methods, api.Method{Name: r[0], Route: "/v1/ccer/" + r[1], Read: api.Public()})
	}
	api.Register(m)
}

type handlers struct{ server *api.Server }

// checkDays refuses a day that is set and invalid.
func checkDays(days ...tx.Day) error {
	for _, day := range days {
		if day != 0 && !day.Valid() {
			return api.BadRequest("%d is not a valid day: use a number such as 20250307", int32(day))
		}
	}
	return nil
}

func (h handlers) ListMethodologies(ctx context.Context, in *ListMethodologiesRequest) (*ListMethodologiesResponse, error) {
	if err := checkDays(in.InForce); err != nil {
		return nil, err
	}
	// A methodology can have 60 kB, and an answer must stay below 4 MiB.
	const most = 60
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.Methodology, int, string, error) {
		return v.CCER().Methodologies(in.Code, in.InForce, after, min(limit, most))
	})
	return &ListMethodologiesResponse{Page: page, Methodologies: items}, err
}

func (h handlers) ListGridFactors(ctx context.Context, in *ListGridFactorsRequest) (*ListGridFactorsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.SetGridFactor, int, string, error) {
		return v.CCER().GridFactors(after, limit)
	})
	return &ListGridFactorsResponse{Page: page, Factors: items}, err
}

func (h handlers) ListBodyApprovals(ctx context.Context, in *ListBodyApprovalsRequest) (*ListBodyApprovalsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.BodyApproval, int, string, error) {
		return v.CCER().Approvals(after, limit)
	})
	return &ListBodyApprovalsResponse{Page: page, Approvals: items}, err
}

// mostLarge bounds a page of records that can have 20 kB each.
const mostLarge = 200

func (h handlers) ListProjects(ctx context.Context, in *ListProjectsRequest) (*ListProjectsResponse, error) {
	if err := checkDays(in.Until); err != nil {
		return nil, err
	}
	keep := func(p *tx.Project) bool {
		day := p.Published
		if in.Registered {
			day = p.Registered
		}
		return day != 0 && (in.Until == 0 || day <= in.Until) && (in.Owner == "" || in.Owner == p.Owner) &&
			(in.Methodology == "" || in.Methodology == p.Design.Methodology)
	}
	if !in.Registered && in.Until == 0 && in.Owner == "" && in.Methodology == "" {
		keep = nil
	}
	items, page, err := api.List(ctx, h.server, in, in.Owner, func(v View, after string, limit int) ([]tx.Project, int, string, error) {
		return v.CCER().Projects(keep, after, min(limit, mostLarge))
	})
	return &ListProjectsResponse{Page: page, Projects: items}, err
}

func (h handlers) GetProject(ctx context.Context, in *GetProjectRequest) (*GetProjectResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*GetProjectResponse, error) {
		p, m, err := v.CCER().Project(in.Project)
		if err != nil {
			return nil, err
		}
		if p == nil {
			return nil, api.NotFound(height, "there is no project %s", in.Project)
		}
		return &GetProjectResponse{Height: height, Project: *p, Methodology: *m}, nil
	})
}

func (h handlers) ListProjectFiles(ctx context.Context, in *ListProjectFilesRequest) (*ListProjectFilesResponse, error) {
	items, page, err := api.List(ctx, h.server, in, in.Party, func(v View, after string, limit int) ([]tx.ProjectFile, int, string, error) {
		return v.CCER().Files(in.Project, in.Party, in.Turn, in.Late, after, limit)
	})
	return &ListProjectFilesResponse{Page: page, Files: items}, err
}

func (h handlers) GetProjectFile(ctx context.Context, in *GetProjectFileRequest) (*GetProjectFileResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*GetProjectFileResponse, error) {
		f, years, err := v.CCER().File(in.Project, in.Report)
		if err != nil {
			return nil, err
		}
		if f == nil {
			return nil, api.NotFound(height, "there is no file %s", (&tx.ProjectFile{Project: in.Project, Report: in.Report}).Name())
		}
		return &GetProjectFileResponse{Height: height, File: *f, Years: years}, nil
	})
}

func (h handlers) ListFileComments(ctx context.Context, in *ListFileCommentsRequest) (*ListFileCommentsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.FileComment, int, string, error) {
		return v.CCER().Comments(in.Project, in.Report, after, limit)
	})
	return &ListFileCommentsResponse{Page: page, Comments: items}, err
}

func (h handlers) ListProducts(ctx context.Context, in *ListProductsRequest) (*ListProductsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.ProductQuote, int, string, error) {
		return v.CCER().Products(in.Project, after, limit)
	})
	return &ListProductsResponse{Page: page, Products: items}, err
}

func (h handlers) ListProductIssues(ctx context.Context, in *ListProductIssuesRequest) (*ListProductIssuesResponse, error) {
	if err := checkDays(in.From, in.To); err != nil {
		return nil, err
	}
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.ProductIssue, int, string, error) {
		return v.CCER().Issues(in.Project, in.From, in.To, after, limit)
	})
	return &ListProductIssuesResponse{Page: page, Issues: items}, err
}

func (h handlers) ListSerialRanges(ctx context.Context, in *ListSerialRangesRequest) (*ListSerialRangesResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.SerialRange, int, string, error) {
		return v.CCER().SerialRanges(in.Project, in.Batch, in.Beneficiary, after, min(limit, mostLarge))
	})
	return &ListSerialRangesResponse{Page: page, Ranges: items}, err
}

func findRange(q ccer.Queries, height uint64, in *GetSerialRangeRequest) (r *tx.SerialRange, err error) {
	if (in.Cancellation == "") == (in.Batch == "") {
		return nil, api.BadRequest("give a batch with a serial number, or a cancellation")
	}
	if in.Batch != "" {
		if r, err = q.Serial(in.Batch, in.Serial); r == nil && err == nil {
			err = api.NotFound(height, "number %d of %.64q has not been assigned: units get their numbers when they are retired", in.Serial, in.Batch)
		}
		return r, err
	}
	if r, err = q.Cancellation(in.Cancellation); r == nil && err == nil {
		err = api.NotFound(height, "there is no cancellation %.100q with serial numbers", in.Cancellation)
	}
	return r, err
}

func (h handlers) GetSerialRange(ctx context.Context, in *GetSerialRangeRequest) (*GetSerialRangeResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*GetSerialRangeResponse, error) {
		r, err := findRange(v.CCER(), height, in)
		if err != nil {
			return nil, err
		}
		return &GetSerialRangeResponse{Height: height, Range: *r}, nil
	})
}

func (h handlers) GetSerialProof(ctx context.Context, in *GetSerialRangeRequest) (*api.GetStateProofResponse, error) {
	return api.ProvePublic(ctx, h.server, in, func(v View, height uint64) ([]byte, error) {
		q := v.CCER()
		r, err := findRange(q, height, in)
		if err != nil {
			return nil, err
		}
		if r.Cancellation == "" {
			return nil, api.NotFound(height, "%s was cancelled before serial numbers were assigned: use the receipt of its transaction", r.Serials())
		}
		return q.SerialKey(r), nil
	})
}

func (h handlers) ListCCERBulletins(ctx context.Context, in *ListCCERBulletinsRequest) (*ListCCERBulletinsResponse, error) {
	if err := checkDays(in.From, in.To); err != nil {
		return nil, err
	}
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.CCERBulletin, int, string, error) {
		return v.CCER().Bulletins(in.From, in.To, in.ByBatch, after, limit)
	})
	return &ListCCERBulletinsResponse{Page: page, Bulletins: items}, err
}

func (h handlers) GetCCERTotals(ctx context.Context, in *GetCCERTotalsRequest) (*GetCCERTotalsResponse, error) {
	if err := checkDays(in.From, in.To); err != nil {
		return nil, err
	}
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (_ *GetCCERTotalsResponse, err error) {
		end := height
		if in.To != 0 {
			if end, err = v.HeightAt(in.To.Next().Start() - 1); err != nil {
				return nil, err
			}
		}
		totals, err := v.CCER().Totals(in.From, in.To, end)
		return &GetCCERTotalsResponse{Height: height, Totals: totals}, err
	})
}

func (h handlers) ListCertificateMonths(ctx context.Context, in *ListCertificateMonthsRequest) (*ListCertificateMonthsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.CertificateMonth, int, string, error) {
		return v.CCER().CertificateMonths(in.Project, in.Uncancelled, after, limit)
	})
	return &ListCertificateMonthsResponse{Page: page, Months: items}, err
}

func (h handlers) ListOwnerSanctions(ctx context.Context, in *ListOwnerSanctionsRequest) (*ListOwnerSanctionsResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.OwnerStanding, int, string, error) {
		return v.CCER().Sanctions(after, limit)
	})
	return &ListOwnerSanctionsResponse{Page: page, Owners: items}, err
}
