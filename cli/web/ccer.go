package web

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/reversed"
	"carbonledger/internal/methodfile"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

func init() {
	addSection(menuEntry{27, "ccer", "/ccer", "自愿减排", "CCER"},
		page{"/ccer", "ccer", "ccer", nil, (*Site).ccer},
		page{"/ccer/projects", "ccer-projects", "ccer", []string{"after"}, (*Site).ccerProjects},
		page{"/ccer/projects/{project}", "ccer-project", "ccer", []string{"report"}, (*Site).ccerProject},
		page{"/ccer/methodologies", "ccer-methodologies", "ccer", nil, (*Site).ccerMethodologies},
		page{"/ccer/methodologies/{code}/{version}", "ccer-methodology", "ccer", nil, (*Site).ccerMethodology},
		page{"/ccer/prices", "ccer-prices", "ccer", []string{"after"}, (*Site).ccerPrices},
		page{"/ccer/trading", "ccer-trading", "ccer", []string{"product", "cursor"}, (*Site).ccerTrading},
		page{"/ccer/serial", "ccer-serial", "ccer", []string{"q"}, (*Site).ccerSerial},
	)
}

// ccerRows is how many rows of a list a page shows.
const ccerRows = 100

// ccerWords gives the templates of the voluntary market their labels.
type ccerWords struct{ language }

func (w ccerWords) pick(words ccerview.Words) string { return w.T(words.ZH, words.EN) }

func (w ccerWords) State(s tx.FileState) string    { return w.pick(ccerview.States[s]) }
func (w ccerWords) Stale(f *tx.ProjectFile) string { return w.pick(ccerview.Stale(f)) }
func (w ccerWords) Turn(t tx.FileTurn) string      { return w.pick(ccerview.Turns[t]) }
func (w ccerWords) Source(s tx.InputSource) string { return w.pick(ccerview.Sources[s]) }
func (w ccerWords) Status(p *tx.Project) string    { return w.pick(ccerview.Status(p)) }
func (ccerWords) Commenting(t tx.FileTurn) bool    { return t == tx.PublicsTurn }
func (ccerWords) Number(value string) string       { return ccerview.Number(value) }
func (ccerWords) Mean(b *tx.CCERBulletin) tx.Fen   { return ccerview.Mean(b.Amount(), b.Tonnes()) }

func (ccerWords) Input(in *tx.MethodologyInput) string { return ccerview.InputName(in, 1) }

// T implements bilingual.Language.
func (w ccerWords) T(zh, en string, values ...any) string {
	if len(values) == 0 {
		return w.language.T(zh, en)
	}
	return fmt.Sprintf(w.language.T(zh, en), values...)
}

func (w ccerWords) InputLabel(name string) string { return ccervalues.InputLabel(w, name) }
func (w ccerWords) StepLabel(name string) string  { return ccervalues.StepLabel(w, name) }
func (w ccerWords) Unit(unit string) string       { return ccervalues.InputUnit(w, unit) }
func (w ccerWords) Value(s string) string         { return emissionname.Grouped(ccervalues.FactWord(w, s)) }

func (w ccerWords) Use(kind tx.CancellationKind) string { return w.term(kind) }

func (w ccerWords) Title(m *tx.PublishMethodology) string {
	if m.ChineseName == "" {
		return m.Name
	}
	return w.T(m.ChineseName, m.Name)
}

// yearView is a computed year for the template "ccer-year".
type yearView struct {
	ccerWords
	*tx.ComputedYear
}

func (w ccerWords) Computed(y *tx.ComputedYear) yearView { return yearView{w, y} }

func (y yearView) Obstacles() []ccerview.Words { return ccerview.Obstacles(y.ComputedYear) }

func (s *Site) ccerData() ccerdata.CCERDataClient { return ccerdata.NewCCERDataClient(s.Client.Conn()) }

type ccerPage struct {
	ccerWords
	Totals     tx.CCERTotals
	Open, Late []tx.ProjectFile
	Sanctions  []tx.OwnerStanding
	More       bool
	// OpenPartial and LatePartial are set if not all files were searched.
	OpenPartial, LatePartial bool
}

func (s *Site) ccer(ctx context.Context, a *asked) (any, error) {
	c, short := s.ccerData(), readwork.WithShortPages(ctx) // any firm can add files
	totals, e1 := c.GetCCERTotals(ctx, &ccerdata.GetCCERTotalsRequest{})
	open, e2 := c.ListProjectFiles(short, &ccerdata.ListProjectFilesRequest{Turn: tx.PublicsTurn, Limit: ccerRows})
	late, e3 := c.ListProjectFiles(short, &ccerdata.ListProjectFilesRequest{Late: true, Limit: ccerRows})
	sanctions, e4 := c.ListOwnerSanctions(ctx, &ccerdata.ListOwnerSanctionsRequest{Limit: ccerRows})
	if err := errors.Join(e1, e2, e3, e4); err != nil {
		return nil, err
	}
	more := !open.Page.Complete || !late.Page.Complete || !sanctions.Page.Complete
	return &ccerPage{
		ccerWords: ccerWords{a.language}, Totals: totals.Totals, Open: open.Files, Late: late.Files, Sanctions: sanctions.Owners,
		More: more, OpenPartial: readwork.EndedEarly(open.Page.Cursor), LatePartial: readwork.EndedEarly(late.Page.Cursor),
	}, nil
}

type ccerProjectsPage struct {
	ccerWords
	*ccerdata.ListProjectsResponse
}

func (s *Site) ccerProjects(ctx context.Context, a *asked) (any, error) {
	out, err := s.ccerData().ListProjects(ctx, &ccerdata.ListProjectsRequest{Cursor: a.get("after"), Limit: ccerRows})
	return &ccerProjectsPage{ccerWords{a.language}, out}, err
}

type ccerProjectPage struct {
	ccerWords
	*ccerdata.GetProjectResponse
	Files    []tx.ProjectFile
	Products []tx.ProductQuote
	// File is the design or report that is shown in full.
	File     *tx.ProjectFile
	Years    []tx.ComputedYear
	Comments []tx.FileComment
	Retired  []tx.SerialRange
	More     bool

	Corrections    correctionList
	CommentAddress string
}

// FactUnit returns the unit of one of the design's facts.
func (p *ccerProjectPage) FactUnit(name string) string {
	terms := methodfile.WithLimits(&p.Methodology.Terms)
	for _, in := range slices.Concat(terms.Inputs, terms.Limits.GetSizes()) {
		if in.Name == name && in.List == "" {
			return p.Unit(ccerview.Range(terms, &in).Unit)
		}
	}
	return ""
}

func (s *Site) ccerProject(ctx context.Context, a *asked) (any, error) {
	number, err := tx.ParseProjectNumber(a.get("project"))
	report, reportErr := strconv.ParseUint("0"+a.get("report"), 10, 32)
	if err != nil || reportErr != nil {
		return nil, errNoPage
	}
	c := s.ccerData()
	project, err := c.GetProject(ctx, &ccerdata.GetProjectRequest{Project: number})
	if err != nil {
		return nil, err
	}
	file, err := c.GetProjectFile(ctx, &ccerdata.GetProjectFileRequest{Project: number, Report: uint32(report)})
	if err != nil {
		return nil, err
	}
	files, e1 := c.ListProjectFiles(ctx, &ccerdata.ListProjectFilesRequest{Project: number})
	products, e2 := c.ListProducts(ctx, &ccerdata.ListProductsRequest{Project: number})
	comments, e3 := c.ListFileComments(ctx, &ccerdata.ListFileCommentsRequest{Project: number, Report: uint32(report), Limit: ccerRows})
	retired, e4 := c.ListSerialRanges(ctx, &ccerdata.ListSerialRangesRequest{Project: number, Limit: ccerRows})
	changed, e5 := s.correctionsOf(ctx, a, correctionFilter{Kind: projectKinds, Subject: number.String()})
	if err := errors.Join(e1, e2, e3, e4, e5); err != nil {
		return nil, err
	}
	return &ccerProjectPage{
		ccerWords: ccerWords{a.language}, GetProjectResponse: project, Files: files.Files, Products: products.Products,
		File: &file.File, Years: file.Years, Comments: comments.Comments, Retired: retired.Ranges, Corrections: changed,
		More: !files.Page.Complete || !comments.Page.Complete || !retired.Page.Complete, CommentAddress: s.CommentAddress,
	}, nil
}

type ccerMethodologiesPage struct {
	ccerWords
	All     []tx.Methodology
	Factors []tx.SetGridFactor
	Bodies  []tx.BodyApproval
}

func (s *Site) ccerMethodologies(ctx context.Context, a *asked) (any, error) {
	c := s.ccerData()
	all, e1 := paging.List(ctx, c.ListMethodologies, &ccerdata.ListMethodologiesRequest{},
		(*ccerdata.ListMethodologiesResponse).GetMethodologies)
	factors, e2 := c.ListGridFactors(ctx, &ccerdata.ListGridFactorsRequest{})
	bodies, e3 := c.ListBodyApprovals(ctx, &ccerdata.ListBodyApprovalsRequest{})
	return &ccerMethodologiesPage{ccerWords{a.language}, all, factors.GetFactors(), bodies.GetApprovals()}, errors.Join(e1, e2, e3)
}

type ccerMethodologyPage struct {
	ccerWords
	Terms *tx.PublishMethodology
}

func (s *Site) ccerMethodology(ctx context.Context, a *asked) (any, error) {
	terms, err := ccerview.Methodology(ctx, s.ccerData(), a.get("code"), a.get("version"))
	if errors.Is(err, ccerview.ErrNoMethodology) {
		err = errNoPage
	}
	return &ccerMethodologyPage{ccerWords{a.language}, terms}, err
}

type ccerPricesPage struct {
	ccerWords
	*ccerdata.ListProductsResponse
	Days []tx.CCERBulletin
}

func (s *Site) ccerPrices(ctx context.Context, a *asked) (any, error) {
	c := s.ccerData()
	products, e1 := c.ListProducts(ctx, &ccerdata.ListProductsRequest{Cursor: a.get("after"), Limit: ccerRows})
	days, e2 := c.ListCCERBulletins(ctx, &ccerdata.ListCCERBulletinsRequest{From: yearBefore(a.Head.Day)})
	slices.Reverse(days.GetBulletins())
	return &ccerPricesPage{ccerWords{a.language}, products, days.GetBulletins()}, errors.Join(e1, e2)
}

type ccerSerialPage struct {
	ccerWords
	Asked string
	Trace *ccerview.Trace
	// Found are the retirements for a beneficiary, if Asked is not a serial number.
	Found []tx.SerialRange
	More  bool
}

// Reversal says what was reversed of the traced cancellation.
func (p *ccerSerialPage) Reversal() ccerview.Words { return reversed.Of(p.Trace.Range) }

func (s *Site) ccerSerial(ctx context.Context, a *asked) (any, error) {
	p := &ccerSerialPage{ccerWords: ccerWords{a.language}, Asked: a.get("q")}
	if p.Asked == "" {
		return p, nil
	}
	if batch, serial, err := ccerview.ParseSerial(p.Asked); err == nil {
		if p.Trace, err = ccerview.Why(ctx, s.ccerData(), batch, serial); !api.IsNotFound(err) {
			return p, err
		}
	}
	out, err := s.ccerData().ListSerialRanges(ctx, &ccerdata.ListSerialRangesRequest{Beneficiary: p.Asked, Limit: ccerRows})
	p.Found, p.More = out.GetRanges(), !out.GetPage().Complete
	return p, err
}
