package web

import (
	"cmp"
	"context"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

func init() {
	addSection(menuEntry{25, "emissions", "/emissions", "排放", "Emissions"},
		page{"/emissions", "emissions", "emissions", []string{"year"}, (*Site).emissions},
		page{"/emissions/{region}", "entities", "emissions", []string{"year"}, (*Site).entities},
		page{"/bodies", "bodies", "emissions", nil, (*Site).bodies},
		page{"/penalties", "penalties", "emissions", nil, (*Site).penalties})
}

// entityRow is a firm of a year's list, or one with verified emissions that is not on it.
type entityRow struct {
	tx.Enrolment
	Name, Sector string
	Verified     *tx.Verification
}

// entityRows returns the firms of a data year by id.
func (s *Site) entityRows(ctx context.Context, a *asked, year tx.Year) ([]entityRow, error) {
	enrolled, err := paging.List(ctx, emissions.NewEmissionsClient(s.Client.Conn()).ListEnrolments,
		&emissions.ListEnrolmentsRequest{Year: year}, (*emissions.ListEnrolmentsResponse).GetEnrolments)
	if err != nil {
		return nil, err
	}
	verified, err := paging.List(ctx, s.Client.ListVerifications, &api.ListVerificationsRequest{Year: year},
		(*api.ListVerificationsResponse).GetVerifications)
	if err != nil {
		return nil, err
	}
	companies, err := s.companiesByID(ctx)
	rows := map[string]entityRow{}
	for _, e := range enrolled {
		rows[e.Entity] = entityRow{Enrolment: e}
	}
	for i, v := range verified {
		row := rows[v.Entity]
		row.Entity, row.Verified = v.Entity, &verified[i]
		rows[v.Entity] = row
	}
	var all []entityRow
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		row, company := rows[id], companies[id]
		if row.Region == "" {
			row.Region, row.Sectors = company.Region, append([]tx.Sector{company.Sector}, company.MoreSectors...)
		}
		var sectors []string
		for _, sector := range row.Sectors {
			sectors = append(sectors, a.term(sector))
		}
		row.Name, row.Sector = company.Name, strings.Join(sectors, a.T("、", ", "))
		all = append(all, row)
	}
	return all, err
}

func (s *Site) companiesByID(ctx context.Context) (map[string]tx.Party, error) {
	all, err := s.everyCompany(ctx)
	byID := map[string]tx.Party{}
	for _, p := range all {
		byID[p.Id] = p
	}
	return byID, err
}

type emissionsPage struct {
	Year    tx.Year
	Years   []tx.Year
	All     provinceEmissions
	Rows    []*provinceEmissions
	Points  []pointRow
	Edition string

	Corrections, PointCorrections correctionList
}

type provinceEmissions struct {
	Region, Name       string
	Enrolled, Verified int64
	Tonnes             tx.Tonnes
}

type pointRow struct {
	tx.BalancePoint
	Name string
}

func (p *provinceEmissions) add(row *entityRow) {
	if row.Day != 0 && !row.Ended {
		p.Enrolled++
	}
	if row.Verified != nil {
		p.Verified, p.Tonnes = p.Verified+1, p.Tonnes+row.Verified.Tonnes
	}
}

// dataYears finds the years that have a list or verified emissions, and the current one with verified emissions.
func (s *Site) dataYears(ctx context.Context, a *asked) (years []tx.Year, usual tx.Year, err error) {
	var verifiedYears []tx.Year
	for year := a.Head.Day.Year() + 1; year > a.Head.Day.Year()-8 && year >= 2019; year-- {
		list, err := emissions.NewEmissionsClient(s.Client.Conn()).ListEnrolments(ctx, &emissions.ListEnrolmentsRequest{Year: year, Limit: 1})
		if err != nil {
			return nil, 0, err
		}
		verified, err := s.Client.ListVerifications(ctx, &api.ListVerificationsRequest{Year: year, Limit: 1})
		if err != nil {
			return nil, 0, err
		}
		if len(list.Enrolments)+len(verified.Verifications) > 0 {
			years = append(years, year)
		}
		if len(verified.Verifications) > 0 {
			verifiedYears = append(verifiedYears, year)
		}
	}
	usual, err = s.currentYear(ctx, a, verifiedYears)
	if err != nil {
		return nil, 0, err
	}
	if usual == 0 && len(years) > 0 {
		usual = years[0]
	}
	asked, err := a.year()
	if asked == 0 {
		return years, usual, err
	}
	if !slices.Contains(years, asked) {
		return nil, 0, errNoPage
	}
	return years, asked, nil
}

func (s *Site) emissions(ctx context.Context, a *asked) (_ any, err error) {
	p := &emissionsPage{}
	if p.Years, p.Year, err = s.dataYears(ctx, a); err != nil || p.Year == 0 {
		return p, err
	}
	rows, err := s.entityRows(ctx, a, p.Year)
	if err != nil {
		return nil, err
	}
	names, err := s.regions(ctx)
	if err != nil {
		return nil, err
	}
	provinces := map[string]*provinceEmissions{}
	for i, row := range rows {
		if provinces[row.Region] == nil {
			provinces[row.Region] = &provinceEmissions{Region: row.Region, Name: names[row.Region]}
		}
		provinces[row.Region].add(&rows[i])
		p.All.add(&rows[i])
	}
	for _, region := range slices.Sorted(maps.Keys(provinces)) {
		p.Rows = append(p.Rows, provinces[region])
	}
	client := emissions.NewEmissionsClient(s.Client.Conn())
	points, err := client.ListBalancePoints(ctx, &emissions.ListBalancePointsRequest{Year: p.Year})
	if err != nil {
		return nil, err
	}
	for _, point := range points.Points {
		p.Points = append(p.Points, pointRow{point, a.term(point.Sector)})
	}
	if p.Corrections, err = s.correctionsOf(ctx, a, correctionFilter{Kind: emissionKinds, Year: p.Year}); err != nil {
		return nil, err
	}
	if p.PointCorrections, err = s.correctionsOf(ctx, a, correctionFilter{Kind: pointKinds, Year: p.Year}); err != nil {
		return nil, err
	}
	editions, err := client.ListEditions(ctx, &emissions.ListEditionsRequest{Year: p.Year})
	for _, e := range editions.GetEditions() {
		if len(e.Sha256) >= 8 {
			p.Edition = e.Document + " (SHA-256 " + hex.EncodeToString(e.Sha256[:8]) + "…)"
		}
	}
	return p, err
}

type entitiesPage struct {
	Name string
	Year tx.Year
	Rows []entityRow
}

func (s *Site) entities(ctx context.Context, a *asked) (any, error) {
	names, err := s.regions(ctx)
	if err != nil {
		return nil, err
	}
	p := &entitiesPage{Name: names[a.get("region")]}
	if _, p.Year, err = s.dataYears(ctx, a); err != nil {
		return nil, err
	}
	if p.Name == "" || p.Year == 0 {
		return nil, errNoPage
	}
	p.Rows, err = s.entityRows(ctx, a, p.Year)
	p.Rows = slices.DeleteFunc(p.Rows, func(r entityRow) bool { return r.Region != a.get("region") })
	return p, err
}

type bodiesPage struct {
	Bans        []banRow
	Evaluations []evaluationRow
}

type banRow struct {
	tx.BodyBan
	Kind, Term string
}

type evaluationRow struct {
	tx.BodyEvaluation
	Kind, Grade, Authority string
}

func (s *Site) bodies(ctx context.Context, a *asked) (any, error) {
	p, client := &bodiesPage{}, emissions.NewEmissionsClient(s.Client.Conn())
	bans, err := paging.List(ctx, client.ListBodyBans, &emissions.ListBodyBansRequest{},
		(*emissions.ListBodyBansResponse).GetBans)
	if err != nil {
		return nil, err
	}
	for _, b := range bans {
		p.Bans = append(p.Bans, banRow{b, a.term(b.Ban.Kind), a.term(b.Ban.Term)})
	}
	evaluations, err := paging.List(ctx, client.ListBodyEvaluations, &emissions.ListBodyEvaluationsRequest{},
		(*emissions.ListBodyEvaluationsResponse).GetEvaluations)
	if err != nil {
		return nil, err
	}
	names, err := s.regions(ctx)
	for _, e := range slices.Backward(evaluations) {
		row := evaluationRow{e, a.term(e.Evaluation.Kind), a.term(e.Evaluation.Grade), a.authority(names, e.By)}
		p.Evaluations = append(p.Evaluations, row)
	}
	return p, err
}

// authority names a province, or else the ministry.
func (a *asked) authority(provinces map[string]string, id string) string {
	if name, isProvince := provinces[id]; isProvince {
		return a.province(name)
	}
	return a.label(tx.Ministry)
}

type penaltyRow struct {
	tx.Enforcement
	// Name is empty for a trader that is not a company. Such a trader has no page.
	Name, Kind, Authority, Offence, Status string
}

func (s *Site) penalties(ctx context.Context, a *asked) (any, error) {
	all, err := paging.List(ctx, emissions.NewEmissionsClient(s.Client.Conn()).ListEnforcements,
		&emissions.ListEnforcementsRequest{}, (*emissions.ListEnforcementsResponse).GetDecisions)
	if err != nil {
		return nil, err
	}
	companies, err := s.companiesByID(ctx)
	if err != nil {
		return nil, err
	}
	names, err := s.regions(ctx)
	slices.SortStableFunc(all, func(a, b tx.Enforcement) int { return int(b.Recorded - a.Recorded) })
	var rows []penaltyRow
	for _, e := range all {
		d := &e.Decision
		rows = append(rows, penaltyRow{
			e, cmp.Or(d.Name, companies[d.Entity].Name), a.term(d.Kind), a.authority(names, e.Region),
			a.term(term.Offence(d)), a.term(term.PenaltyState(&e, a.Head.Day)),
		})
	}
	return rows, err
}
