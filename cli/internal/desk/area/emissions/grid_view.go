package emissions

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/internal/fileref"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

func facilitySwitches(v *core.Visit, y *companyYear, current string, to func(id string) page.Switch) []page.Block {
	if len(y.Facilities) < 2 {
		return nil
	}
	switches := &page.Switches{Label: v.T("设施", "Facility")}
	for _, f := range y.Facilities {
		s := to(f.Id)
		s.Text, s.Current = f.Id, f.Id == current
		switches.Items = append(switches.Items, s)
	}
	return []page.Block{switches}
}

// filedGrid shows the filed values with the newest verification's corrections, and their chart.
func filedGrid(v *core.Visit, g *facilityGrid, findings []tx.Finding) []page.Block {
	y, marks, corrections := g.y, findingMarks(v, g, findings), map[gridPlace]tx.ValueCorrection{}
	for _, c := range y.newest().GetCorrections() {
		corrections[correctedPlace(c)] = c
	}
	cell := func(at gridPlace) page.GridCell {
		c := marks[at]
		c.Text = gridText(v, y, at, g.values[at])
		if len(g.files[at]) > 1 {
			c.Href = monthLink(v, y, at)
		} else if len(g.files[at]) == 1 {
			c.Href = yearFiles(v, y, g.files[at]...).Links[0].Href
		}
		if fix, ok := corrections[at]; ok {
			c.Was, c.Text, c.Tone, c.Notes = c.Text, gridText(v, y, at, fix.Value), page.Waiting, []string{fix.Reason}
			if r := y.newest(); v.Is(domain.Companies...) && r.Confirmed != 0 && r.Objection == nil {
				c.Links = append(c.Links, page.Link{Text: v.T("提出异议", "Object"),
					Href: v.Action("FileObjection", "Year", y.year, "Origin", mergedOrigin(v, y.company),
						"Text", gridLabel(v, y, at)+v.T("：", ": "))})
			}
		}
		return c
	}
	which := filledRows
	if g.months == [12]*tx.Evidence{} {
		which = usualRows
	}
	number, _ := strconv.Atoi(v.In.Values.Get("rows"))
	rows, blocks := gridPage(v, g.monthlyRows(which, nil, sortedPlaces(corrections)...), number, func(i int) page.Switch {
		return page.Switch{Href: yearLink(v, y.company, y.year, "facility", g.Id, "rows", i)}
	})
	grid := newGrid(v, y, gridTitle(v, g.Facility), rows, everyMonth, cell)
	for i, m := range g.months {
		if m != nil {
			grid.Columns[i].Href = monthLink(v, y, g.at(m.Month, ""))
		}
	}
	verified := recordedTonnes(v, g)
	grid.Groups = append(grid.Groups, reviewFooter(v, g, everyMonth, verified, marks))
	blocks = append(blocks, grid, page.Paragraph(v.T(
		"点击月份可查看各数值的获取方式和佐证文件。黄色为核查更正，红色为有未关闭的问题。",
		"Open a month for each value's method and evidence. Yellow marks a verification's correction, and red an open finding.")))
	if v.Config.Documents != nil && y.Plan != nil {
		blocks = append(blocks, domain.ArchiveButton(v, fileref.FirmYear(y.company, y.year)))
	}
	stated := slices.DeleteFunc(append(g.statedRows(""), g.statedRows(facilityPrefix)...), func(at gridPlace) bool {
		return corrections[at].Field == "" && (g.values[at] == "" || strings.HasPrefix(at.field, facilityPrefix))
	})
	if len(stated) > 0 {
		blocks = append(blocks, newGrid(v, y, v.T("不分月的数据", "Values without a month"), stated, []uint32{0}, cell))
	}
	return append(blocks, monthsChart(v, g, verified))
}

// verify applies corrections to this facility alone. It returns nil if the facility has no filed month.
func (g *facilityGrid) verify(e *edition.Edition, number uint32, all []tx.ValueCorrection,
) (*emissionyear.Verified, *edition.Refusal) {
	annuals := emissionyear.Annuals([]tx.Facility{*g.Facility}, g.y.evidence, g.y.Report.GetFiling().Facilities)
	verified, _, no := emissionyear.Verify(e, number, annuals, all)
	if len(verified) == 0 {
		return nil, no
	}
	return &verified[0], nil
}

// recordedTonnes returns the months of the newest verification, unless today's filings no longer give its result.
func recordedTonnes(v *core.Visit, g *facilityGrid) monthTonnes {
	r := g.y.newest()
	e := editionOf(v, g.y, r)
	if e == nil {
		return nil
	}
	if f, _ := g.verify(e, r.Edition, r.Corrections); f != nil && f.Result.Tonnes == facilityTonnes(r.Results, g.Id) {
		return tonnesOfMonths(f.Corrected.Months)
	}
	return nil
}

func facilityTonnes(results []tx.FacilityYear, id string) tx.Tonnes {
	return core.Find(results, func(r tx.FacilityYear) bool { return r.Facility == id }).Tonnes
}

func evidenceRow(v *core.Visit, g *facilityGrid, months []uint32) page.GridRow {
	const mostListed = 3
	return page.GridRow{Label: v.T("佐证文件", "Evidence"), Cells: gridCells(months, func(month uint32) page.GridCell {
		at := g.at(month, "")
		links := yearFiles(v, g.y, g.files[at]...).Links
		if len(links) > mostListed {
			all := page.Link{Text: v.T("%v个文件", "%v files", len(links)), Href: monthLink(v, g.y, at)}
			if marked := slices.DeleteFunc(links, func(l page.Link) bool { return l.Mark == "" }); len(marked) > 0 {
				all.Mark = v.T("%v：%v个", "%v: %v", marked[0].Mark, len(marked))
			}
			links = []page.Link{all}
		}
		return page.GridCell{Links: links}
	})}
}

// reviewFooter shows each month's tonnes, evidence and findings below a grid.
func reviewFooter(v *core.Visit, g *facilityGrid, months []uint32, verified monthTonnes, marks cellMarks) page.GridGroup {
	tonnes := tonnesRows(v, months, tonnesOfMonths(g.months), verified, v.T("核查后排放量", "Emissions as verified"))
	findings := page.GridRow{Label: v.T("问题", "Findings"), Cells: gridCells(months, func(month uint32) page.GridCell {
		c := marks[g.at(month, "")]
		if v.Is(domain.Reviewers...) && mayFile(v, g, month) {
			c.Links = append(c.Links, raiseLink(v, g.y, g.at(month, "")))
		}
		return c
	})}
	return page.GridGroup{Rows: append(tonnes, evidenceRow(v, g, months), findings)}
}

// raiseLink starts a finding. The ledger's finding has no field, so its text begins with the value's label.
func raiseLink(v *core.Visit, y *companyYear, at gridPlace) page.Link {
	start := ""
	if at.field != "" {
		start = v.Label(y.inputAt(at).Label()) + v.T("：", ": ")
	}
	return page.Link{Text: v.T("提出问题", "Raise"),
		Href: v.Action("RaiseFinding", "Entity", y.company, "Year", y.year, "Facility", at.facility,
			"Month", at.month, "Text", start)}
}

// mostMarked is the number of values above which a rule, such as that on late filing, is about the whole month.
const mostMarked = 3

type cellMarks map[gridPlace]page.GridCell

// findingMarks puts each finding on its month, and an open one also on its values.
func findingMarks(v *core.Visit, g *facilityGrid, findings []tx.Finding) cellMarks {
	marks := cellMarks{}
	for _, f := range findings {
		if cmp.Or(f.Facility, g.Id) != g.Id || !slices.Contains(everyMonth, f.Month) {
			continue
		}
		places := []gridPlace{g.at(f.Month, "")}
		link := page.Link{Text: v.T("问题%v待答复", "%v: open", f.Number)}
		switch {
		case f.Closed != 0:
			link.Text = v.T("问题%v已关闭", "%v: closed", f.Number)
		case f.Answered != 0:
			link.Text = v.T("问题%v已答复", "%v: answered", f.Number)
		case v.Is(domain.Companies...):
			link = page.Link{Text: v.T("答复问题%v", "Answer %v", f.Number), Href: answerLink(v, &f)}
		}
		if f.Closed == 0 {
			if values := g.valuesOf(&f); len(values) <= mostMarked {
				places = append(places, values...)
			}
			if v.Is(domain.Reviewers...) {
				link.Href = v.Action("CloseFinding", "Entity", f.Entity, "Year", f.Year, "Finding", f.Number)
			}
		}
		for _, at := range places {
			c := marks[at]
			c.Links = append(c.Links, link)
			if f.Closed == 0 {
				c.Tone = page.Bad
			}
			marks[at] = c
		}
	}
	return marks
}

// valuesOf returns the cells that a finding is about: those that its rule reads, or whose label starts its text.
func (g *facilityGrid) valuesOf(f *tx.Finding) (places []gridPlace) {
	m := g.months[f.Month-1]
	for _, flag := range m.GetFlags() {
		if flag.Finding != f.Number || len(places) > mostMarked {
			continue
		}
		for path := range emission.RulePaths(g.y.edition.Rule(flag.Rule), flag.Path) {
			if at := g.at(f.Month, path); g.values[at] != "" && !slices.Contains(places, at) {
				places = append(places, at)
			}
		}
	}
	if f.Rule != "" {
		return places
	}
	for _, r := range m.GetReadings() {
		label := g.y.input(g.Id, f.Month, r.Field).Label()
		if strings.HasPrefix(f.Text, label.Chinese()+"：") ||
			strings.HasPrefix(strings.ToLower(f.Text), strings.ToLower(label.String())+":") {
			places = append(places, g.at(f.Month, r.Field))
		}
	}
	return places
}

// monthsChart compares the months with those of the year before, which a new verifier may not read.
func monthsChart(v *core.Visit, g *facilityGrid, verified monthTonnes) *page.Chart {
	year, before := g.y.year, &companyYear{EmissionYear: &tx.EmissionYear{}}
	v.Attempt(func() { before.evidence = filedMonths(v, g.y.company, year-1, g.Id) })
	chart := &page.Chart{Title: v.T("%v各月排放量（吨）", "Emissions of %v by month (t)", g.Id)}
	add := func(name string, tonnes monthTonnes) {
		series, sum := page.Series{Name: name, Points: make([]page.Point, len(everyMonth))}, tx.Tonnes(0)
		for month, t := range tonnes {
			series.Points[month-1], sum = page.Point{Value: float64(t), Text: v.Show(t)}, sum+t
		}
		if len(tonnes) > 0 {
			chart.Series = append(chart.Series, series)
			chart.Summary += v.T("%v：月均%v。", "%v: %v in an average month. ", name, sum/tx.Tonnes(len(tonnes)))
		}
	}
	add(v.T("%v年存证", "%v as filed", year), tonnesOfMonths(g.months))
	add(v.T("%v年存证", "%v as filed", year-1), tonnesOfMonths(before.grid(g.Facility).months))
	add(v.T("%v年核查后", "%v as verified", year), verified)
	for _, month := range everyMonth {
		chart.Labels = append(chart.Labels, fmt.Sprint(month))
	}
	return chart
}
