package compliance

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/tx"
)

type standingTone struct {
	tx.Standing
	tone page.Tone
}

// standings are in the order in which an official should look at them.
var standings = []standingTone{
	{tx.StandingLate, page.Bad},
	{tx.StandingShort, page.Bad},
	{tx.StandingNotApplied, page.Waiting},
	{tx.StandingPartlyApplied, page.Waiting},
	{tx.StandingApplied, ""},
	{tx.StandingCovered, page.Good},
}

// standingRank returns a company's place in standings.
func standingRank(r *tx.Risk) int {
	return max(0, slices.IndexFunc(standings, func(s standingTone) bool { return s.Standing == r.Standing }))
}

// riskSummary counts companies by what they still have to do.
type riskSummary struct {
	companies, fulfilled, applied, short int
	gap, due, covered, submitted, usable tx.Tonnes
}

func summarize(risks []tx.Risk) (s riskSummary) {
	for i := range risks {
		s.add(&risks[i])
	}
	return s
}

func (s *riskSummary) add(r *tx.Risk) {
	s.companies, s.gap, s.due = s.companies+1, s.gap+r.Gap, s.due+r.Due
	s.covered, s.submitted, s.usable = s.covered+r.Covered, s.submitted+r.Submitted, s.usable+r.Usable
	switch {
	case r.Standing == tx.StandingCovered:
		s.fulfilled++
	case r.Covered+r.Submitted >= r.Due:
		s.applied++
	case r.Gap > 0:
		s.short++
	}
}

func (s riskSummary) open() int { return s.companies - s.fulfilled - s.applied }

func riskFigures(v *core.Visit, year tx.Year, s riskSummary) page.Figures {
	due, _ := v.Due(domain.Deadline(domain.Parameters(v), year))
	short := page.Figure{Label: v.T("其中配额不足", "Of these, short"), Value: v.Show(s.short),
		Note: v.T("共缺%v，未计待发放的配额", "by %v in total, before coming allocations", s.gap)}
	if s.short > 0 {
		short.Tone = page.Bad
	}
	return page.Figures{
		{Label: v.T("%v年度已足额单位", "Fulfilled for %v", year), Value: v.Show(s.fulfilled),
			Note: v.T("共%v家", "of %v companies", s.companies)},
		{Label: v.T("已足额申请、待审核的单位", "Applied in full, awaiting approval"), Value: v.Show(s.applied),
			Note: v.T("%v年度", "For %v", year)},
		{Label: v.T("尚未足额申请的单位", "Yet to apply in full"), Value: v.Show(s.open()), Note: due},
		short,
	}
}

func addCompaniesAtRisk(v *core.Visit, a *core.Agenda) {
	first := len(a.Todo) // earlier years are due earlier
	summaries := map[tx.Year]riskSummary{}
	for _, year := range obligationYears(v) {
		risks := listRisks(v, api.ListRisksRequest{Year: year, Region: v.Self.Id})
		s, held := summarize(risks), awaitingRelease(v, v.Self.Id, year, risks)
		if s.companies > 0 {
			summaries[year] = s
		}
		if open := s.open() - len(held); open > 0 {
			a.Todo = slices.Insert(a.Todo, first, v.Task(v.T("督促%v年度清缴", "Follow up the surrenders for %v", year),
				v.Link("firms", "year", year),
				v.T("尚未足额申请：%v家；其中配额不足：%v家。",
					"Companies yet to apply in full: %v. Of these, short: %v.", open, s.short),
				domain.Deadline(domain.Parameters(v), year)))
		}
	}
	if len(a.Figures) == 0 && len(summaries) > 0 {
		year := currentYear(v, slices.Collect(maps.Keys(summaries)))
		a.Figures = riskFigures(v, year, summaries[year])
	}
}

// currentYear picks a summary's default year from years. It returns 0 if there are none.
func currentYear(v *core.Visit, years []tx.Year) tx.Year {
	return emissionyear.Current(years, v.Head.Day, domain.ParameterValues(v))
}

// addNationalFigures shows how far all companies are with the current year's obligations.
func addNationalFigures(v *core.Visit, a *core.Agenda) {
	year := currentYear(v, obligationYears(v))
	if year != 0 {
		s := summarize(listRisks(v, api.ListRisksRequest{Year: year}))
		a.Figures = append(a.Figures, riskFigures(v, year, s)...)
	}
	if capped := domain.CappedVintages(v); len(capped) > 0 {
		l := slices.MaxFunc(capped, func(a, b tx.Listing) int { return cmp.Compare(a.Vintage, b.Vintage) })
		a.Figures = append(a.Figures, page.Figure{Value: v.Show(l.Cap.Left),
			Label: v.T("%v总量剩余", "Left of the %v cap", l.Instrument),
			Note:  v.T("总量%v，已用%v", "Cap %v, used %v", l.Cap.Cap, l.Cap.Used)})
	}
}

// showCompanies lists a year's obligations. A national reader starts from the provinces.
func showCompanies(v *core.Visit) *page.Page {
	years := obligationYears(v)
	year := v.ChosenYear(cmp.Or(currentYear(v, years), v.Head.Day.Year()))
	province, view := cmp.Or(domain.OwnProvince(v), v.In.Values.Get("province")), v.In.Values.Get("view")
	byProvince := province == "" && view != "companies" && v.In.Values.Get(core.DownloadKey) != "firms"
	risks := listRisks(v, api.ListRisksRequest{Year: year, Region: province})
	p := &page.Page{Caption: v.Name(province), Title: v.T("履约情况", "Companies")}
	v.AddYearTabs(p, "firms", years, year, "province", v.In.Values.Get("province"), "view", view)
	p.Add(riskFigures(v, year, summarize(risks)))
	if domain.OwnProvince(v) == "" {
		p.Add(&page.Tabs{Label: v.T("查看方式", "View"), Links: []page.Link{
			{Text: v.T("按省份", "By province"), Href: v.Link("firms", "year", year), Current: byProvince},
			{Text: v.T("全部单位", "All companies"), Href: v.Link("firms", "year", year, "view", "companies"),
				Current: !byProvince && province == ""},
		}})
	}
	if byProvince {
		p.Lead = v.T("缺口最大的省份排在最前。", "The provinces with the largest shortfall come first.")
		p.Add(provincesTable(v, year, risks))
	} else {
		p.Lead = v.T("风险最高的单位排在最前。", "The companies that are most at risk come first.")
		p.Add(risksTable(v, year, risks, awaitingRelease(v, province, year, risks)))
	}
	return p
}

func provincesTable(v *core.Visit, year tx.Year, risks []tx.Risk) *page.Table {
	sums := map[string]riskSummary{}
	for i := range risks {
		s := sums[risks[i].Region]
		s.add(&risks[i])
		sums[risks[i].Region] = s
	}
	t := v.Table(text("各省份履约情况", "Provinces"),
		text("省级主管部门|单位数|已足额|待审核|尚未足额申请|缺口（吨）|应清缴（吨）|已清缴（吨）",
			"Province|Companies|Fulfilled|Applied|Yet to apply in full|Short by (t)|Due (t)|Surrendered (t)"))
	row := func(name any, s riskSummary) []any {
		return []any{name, s.companies, s.fulfilled, s.applied, s.open(), s.gap, s.due, s.covered}
	}
	byGap := func(a, b string) int { return cmp.Or(cmp.Compare(sums[b].gap, sums[a].gap), cmp.Compare(a, b)) }
	for _, id := range slices.SortedFunc(maps.Keys(sums), byGap) {
		t.Row(row(page.Cell{Text: v.Name(id), Keywords: id, Href: v.Link("firms", "year", year, "province", id)}, sums[id])...)
	}
	t.Total(row(v.Label(term.Total), summarize(risks))...)
	return v.Downloadable("provinces", t)
}

func risksTable(v *core.Visit, year tx.Year, risks []tx.Risk, held map[string]bool) *page.Table {
	slices.SortFunc(risks, func(a, b tx.Risk) int {
		return cmp.Or(standingRank(&a)-standingRank(&b), cmp.Compare(b.Gap, a.Gap), cmp.Compare(b.Due-b.Covered, a.Due-a.Covered),
			cmp.Compare(a.Entity, b.Entity))
	})
	t := v.Table(text("重点排放单位（吨）", "Obligations (tonnes)"),
		text("单位|状态|缺口|应清缴|已清缴|待审核|可用配额", "Company|Status|Short by|Due|Surrendered|Applied for|Usable"))
	t.Empty = v.T("核定应清缴量后，单位在此列出。", "A company appears here once its obligation is set.")
	t.Searchable = true
	ofYear := fmt.Sprint("?year=", year)
	for _, r := range risks {
		company := v.CompanyCell(r.Entity)
		company.Href += ofYear
		standing := v.StateTag(r.Standing, standings[standingRank(&r)].tone)
		if held[r.Entity] {
			standing.Note = v.Show(heldStatus)
		}
		t.Row(company, standing, r.Gap, r.Due, r.Covered, r.Submitted, r.Usable)
	}
	sum, provinceColumn := summarize(risks), len(t.Columns)
	t.Total(v.Label(term.Total), "", sum.gap, sum.due, sum.covered, sum.submitted, sum.usable)
	core.DescribeAccounts(v, t)
	for i := range risks { // the obligation's province, which the table of provinces counts, even if the company has moved
		t.Rows[i][provinceColumn] = core.ProvinceCell(v, risks[i].Region)
	}
	return v.Downloadable("firms", t)
}

// obligationYears lists the years in which any company has an obligation, newest first.
func obligationYears(v *core.Visit) (years []tx.Year) {
	for year := v.Head.Day.Year(); year >= domain.FirstYear && v.Err == nil; year-- {
		// GetYearObligation would also read the allocations of all years.
		out, err := v.Client.ListRegionObligations(v.Ctx, &api.ListRegionObligationsRequest{Year: year})
		v.Fail(err)
		if len(out.GetRegions()) > 0 {
			years = append(years, year)
		}
	}
	return years
}

func listRisks(v *core.Visit, in api.ListRisksRequest) []tx.Risk {
	return core.List(v, v.Client.ListRisks, &in, (*api.ListRisksResponse).GetRisks)
}
