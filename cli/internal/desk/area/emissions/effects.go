package emissions

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

func reportEffects(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, c := range domain.Written[tx.EmissionReport](v, d.Preview) {
		if c.After.Version == c.Before.GetVersion() { // only its writer is corrected
			continue
		}
		t := v.Table(text("各设施排放量（吨）", "Emissions by facility (t)"),
			text("范围|上一版报告|本报告|增减", "Scope|Previous version|This report|Change"))
		addFacilityRows(v, t, c.Before.GetResults(), c.After.Results)
		blocks = append(blocks, reportedFigure(v, c.After.Year, c.After.Tonnes), t)
	}
	if blocks != nil || !d.Signable() {
		return blocks
	}
	for _, op := range signing.Effective(d) {
		if o := op.GetFileReport(); o != nil {
			blocks = append(blocks, estimatedReport(v, cmp.Or(o.Origin, d.Sender()), o)...)
		}
	}
	return blocks
}

func reportedFigure(v *core.Visit, year tx.Year, tonnes tx.Tonnes) page.Figures {
	return page.Figures{{Label: v.T("%v年度报告排放量", "Reported for %v", year), Value: v.Show(tonnes)}}
}

// resultFigures compares a verified result with the report, and with the confirmed result that it would replace.
func resultFigures(v *core.Visit, y *companyYear, r *tx.VerificationReport) page.Figures {
	before := y.Report.GetTonnes()
	figures := page.Figures{{Label: v.T("报告排放量", "Reported"), Value: v.Show(before)}}
	change := v.T("较报告增减", "Change")
	if binding := confirmedOf(y.EmissionYear); binding != nil && binding.Number != r.Number {
		before, change = binding.Tonnes, v.T("较此前确认增减", "Change from the confirmed")
		figures = append(figures, page.Figure{Label: v.T("此前确认", "Confirmed before"), Value: v.Show(before)})
	}
	return append(figures, page.Figure{Label: v.T("核查排放量", "Verified"), Value: v.Show(r.Tonnes)},
		page.Figure{Label: change, Value: signing.WithSign(v, r.Tonnes-before)})
}

// verificationEffects shows the verifications that a draft submits, confirms or disputes.
func verificationEffects(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, c := range domain.Written[tx.VerificationReport](v, d.Preview) {
		r, name := c.After, yearName(v, c.After.Entity, c.After.Year)
		y := yearWithMonths(v, r.Entity, r.Year)
		if y == nil {
			return nil
		}
		if !r.Objection.Equal(c.Before.GetObjection()) {
			m := objectionEffect(v, r)
			if !d.Preview.Booked {
				m.Title, m.Lines = v.T("登记后", "Once this is booked"), []string{m.Title}
			}
			blocks = append(blocks, m)
		}
		record := c.Before // a preview's dates and documents are not facts yet
		if d.Preview.Booked {
			record = r
		}
		blocks = append(blocks, resultFigures(v, y, r))
		if c.Before != nil {
			blocks = append(blocks, verificationRecord(v, y, record, name))
		}
		blocks = append(blocks, verifiedValues(v, y, r, name)...)
	}
	for _, op := range signing.Effective(d) {
		if o := op.GetSubmitVerification(); o != nil && blocks == nil && d.Signable() {
			return estimatedVerification(v, o)
		}
	}
	return blocks
}

func objectionEffect(v *core.Visit, r *tx.VerificationReport) *page.Message {
	outcome := text("异议不成立：已确认的%v维持不变。", "Dismissed: the confirmed %v stand.")
	if r.Objection.GetDecided() == 0 {
		outcome = text("提出异议不改变已确认的%v，须待省级主管部门复核。",
			"The objection does not change the confirmed %v. The province decides on it.")
	} else if r.Objection.Upheld {
		outcome = text("异议成立：须重新核查。新结果确认前，排放量仍为%v。",
			"Upheld: the year is verified again. The %v stand until the new result is confirmed.")
	}
	return &page.Message{Title: outcome.In(v.Language, r.Tonnes)}
}

// monthEffects compares the months that a draft files with those that they replace. A form files one company's year.
func monthEffects(v *core.Visit, d *draft.Draft) []page.Block {
	if d.Preview.GetVerdict() == preview.NotChecked && d.Signable() {
		return estimatedMonths(v, d)
	}
	months := domain.Written[tx.Evidence](v, d.Preview)
	if len(months) == 0 {
		return nil
	}
	y := yearWithoutMonths(v, months[0].After.Entity, months[0].After.Year)
	if y == nil {
		return nil
	}
	blocks := comparedMonths(v, text("各月排放量（吨）", "Emissions by month (t)"), y, months, filingsOf(d))
	if warning, ok := blocks[0].(*page.Message); ok && d.Preview.Booked {
		warning.Title = v.T("以下情况已记为问题", "These have opened findings")
	}
	if d.Preview.Omitted > 0 {
		blocks = append(blocks, page.Paragraph(v.T("月份过多，此表可能不完整，请查看排放数据页面。",
			"This table may lack some months, because there are so many. The company's year has them all.")))
	}
	return blocks
}

// comparedMonths shows months beside those that they replace. It adds the latter to y, which must have no months.
func comparedMonths(v *core.Visit, title page.Text, y *companyYear, months []preview.Change[tx.Evidence],
	filings []*tx.FileEvidence,
) []page.Block {
	t := v.Table(title, text("设施与月份|此前存证|本次存证|增减", "Facility and month|Filed before|This filing|Change"))
	var after []tx.Evidence
	for _, c := range months {
		name := monthName(v, c.After.Facility, c.After.Month)
		t.Row(changeRow(name, emissionyear.Emission(c.Before), emissionyear.Emission(c.After))...)
		after = append(after, *c.After)
		if c.Before != nil {
			y.evidence = append(y.evidence, *c.Before)
		}
	}
	return slices.Concat(findingsWarning(v, y, after), []page.Block{t}, signedGrids(v, y, filings))
}

// signedGrids shows filings as one grid for each facility. The year y holds the months that they replace.
func signedGrids(v *core.Visit, y *companyYear, filings []*tx.FileEvidence) (blocks []page.Block) {
	filed, months := newGridValues(), map[string][]uint32{}
	for _, o := range filings {
		if o.Year != y.year || y.facility(o.Facility) == nil || slices.Contains(months[o.Facility], o.Month) {
			return nil // the filing has no column of its own
		}
		filed.addMonth(o.Facility, o.Month, o.Readings)
		months[o.Facility] = append(months[o.Facility], o.Month)
	}
	places := sortedPlaces(filed.values)
	for _, id := range slices.Sorted(maps.Keys(months)) {
		g := y.grid(y.facility(id))
		refiled := !slices.ContainsFunc(months[id], func(month uint32) bool { return g.months[month-1] == nil })
		if len(filings) == 1 && !refiled {
			return nil
		}
		rows := slices.DeleteFunc(g.monthlyRows(filledRows, nil, places...), func(at gridPlace) bool {
			changed := func(month uint32) bool { return filed.values[at.in(month)] != g.values[at.in(month)] }
			return refiled && !slices.ContainsFunc(months[id], changed)
		})
		grid := newGrid(v, y, gridTitle(v, g.Facility), rows, months[id], func(at gridPlace) (c page.GridCell) {
			c.Text = gridText(v, y, at, filed.values[at])
			if g.months[at.month-1] != nil && filed.values[at] != g.values[at] {
				c.Tone, c.Was = page.Waiting, gridText(v, y, at, g.values[at])
			}
			return c
		})
		grid.Groups = append(grid.Groups, page.GridGroup{Rows: []page.GridRow{{Label: v.T("佐证文件", "Evidence"),
			Cells: gridCells(months[id], func(month uint32) (c page.GridCell) {
				for _, f := range filed.files[g.at(month, "")] {
					c.Notes = append(c.Notes, f.Name)
				}
				return c
			})}}})
		if refiled {
			grid.Title = core.JoinNames(id, v.T("改动的数值", "Changed values"))
		}
		blocks = append(blocks, grid)
	}
	return blocks
}

// findingsWarning lists the rules for which months will open findings. It leaves out the rule on late filing, which no
// correction can satisfy.
func findingsWarning(v *core.Visit, y *companyYear, filed []tx.Evidence) []page.Block {
	var rules []string
	months := map[string][]string{}
	for _, m := range filed {
		for _, flag := range m.Flags {
			r := y.edition.Rule(flag.Rule)
			if r.GetSeverity() == tx.SeverityFinding && !strings.Contains(r.Holds, "evidence.days") {
				name := v.T(r.Chinese, r.English)
				rules = core.AppendNew(rules, name)
				months[name] = core.AppendNew(months[name], monthName(v, m.Facility, m.Month))
			}
		}
	}
	if len(rules) == 0 {
		return nil
	}
	m := &page.Message{Tone: page.Bad, Title: v.T("请先核对数值和单位：以下情况将记为问题",
		"Check the values and their units first: these will open findings")}
	for _, name := range rules {
		m.Lines = append(m.Lines, v.T("%v：%v", "%v: %v", strings.Join(months[name], v.T("；", "; ")), name))
	}
	return []page.Block{m}
}

// Without a preview, as when a large company's filing or verification is too much work, the desk evaluates the edition.

// estimatedReport also serves a report that the ledger refuses for now, as while a finding is open.
func estimatedReport(v *core.Visit, company string, o *tx.FileReport) []page.Block {
	y := yearWithMonths(v, company, o.Year)
	if y == nil {
		return nil
	}
	sum, no := emissionyear.Total(y.edition, emissionyear.Annuals(y.Facilities, y.evidence, o.Facilities))
	if no != nil {
		return domain.NoResultWarning(v, refusalText(v, y, no))
	}
	figures := reportedFigure(v, o.Year, sum)
	if missing := y.Progress.MonthsDue - y.Progress.MonthsFiled; missing > 0 {
		figures[0].Note = v.T("尚缺%v份月度存证，未计入", "Months still to file, and not counted: %v", missing)
	}
	return []page.Block{estimateNote(v), figures}
}

func estimatedVerification(v *core.Visit, o *tx.SubmitVerification) []page.Block {
	y := yearWithMonths(v, o.Entity, o.Year)
	if y == nil || y.Report == nil {
		return nil
	}
	verified, sum, no := emissionyear.Verify(y.edition, y.number, y.annuals(), o.Corrections)
	if no != nil {
		return domain.NoResultWarning(v, refusalText(v, y, no))
	}
	r := &tx.VerificationReport{Corrections: o.Corrections, Tonnes: sum}
	for _, f := range verified {
		r.Results = append(r.Results, f.Result)
	}
	details := verificationDetails(v, y, r, verified, yearName(v, y.company, y.year))
	return append([]page.Block{estimateNote(v), resultFigures(v, y, r)}, details...)
}

func estimateNote(v *core.Visit) page.Block {
	return page.Paragraph(v.T("以下结果由本工作台计算，未经账本预览。",
		"This desk has computed the following, without a preview."))
}

// filingsOf returns the months that a draft files. It returns nil unless all belong to one company's year, as those
// from a form do.
func filingsOf(d *draft.Draft) (filings []*tx.FileEvidence) {
	for _, op := range signing.Effective(d) {
		if o := op.GetFileEvidence(); o != nil {
			filings = append(filings, o)
			if o.Year != filings[0].Year || o.Origin != filings[0].Origin {
				return nil
			}
		}
	}
	return filings
}

func estimatedMonths(v *core.Visit, d *draft.Draft) []page.Block {
	filings := filingsOf(d)
	if filings == nil {
		return nil
	}
	y := yearWithoutMonths(v, cmp.Or(filings[0].Origin, d.Sender()), filings[0].Year)
	if y == nil {
		return nil
	}
	var months []preview.Change[tx.Evidence]
	filed := map[string][]tx.Evidence{}
	for _, o := range filings {
		facility := y.facility(o.Facility)
		if facility == nil || !slices.Contains(everyMonth, o.Month) {
			return domain.NoResultWarning(v, v.T("%v：没有此设施或月份。", "%v: there is no such facility or month.",
				monthName(v, o.Facility, o.Month)))
		}
		if filed[o.Facility] == nil {
			// The company may have had no earlier year.
			v.Attempt(func() { filed[o.Facility] = filedMonths(v, y.company, y.year-1, o.Facility) })
			filed[o.Facility] = append(filed[o.Facility], filedMonths(v, y.company, y.year, o.Facility)...)
		}
		replaced, month, no := emissionyear.Month(y.edition, facility, y.Plan.GetItems(), filed[o.Facility], o, v.Head.Day)
		if no != nil {
			return domain.NoResultWarning(v, refusalText(v, y, no))
		}
		filed[o.Facility] = append(filed[o.Facility], month)
		months = append(months, preview.Change[tx.Evidence]{Before: replaced, After: &month})
	}
	title := text("本工作台计算的各月排放量（吨）", "Emissions by month, as this desk computes them (t)")
	return append([]page.Block{estimateNote(v)}, comparedMonths(v, title, y, months, filings)...)
}
