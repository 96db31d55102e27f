package emissions

import (
	"cmp"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// A company fills in its months in the grid, and files those that changed.

func filingGridLink(v *core.Visit, company string, year tx.Year, pairs ...any) page.Link {
	return page.Link{Text: v.T("填写月度数据", "Fill in the months"),
		Href: v.Link("emissions/grid", append([]any{"year", year, "origin", mergedOrigin(v, company)}, pairs...)...)}
}

// mayFile reports whether a month is over, and within the facility's life as far as the ledger shows that.
func mayFile(v *core.Visit, g *facilityGrid, month uint32) bool {
	known := core.Find(g.y.Months, func(m tx.FacilityMonths) bool { return m.Facility == g.Id })
	return month != 0 && v.Head.Day > edition.MonthEnd(g.y.year, month) &&
		(known.Facility == "" || (known.Due|known.Filed)>>(month-1)&1 == 1)
}

// lastingFacts are the facts about a value that usually stay the same in the next month.
var lastingFacts = []string{"meter", "mark", "laboratory", "calibrated", "calibrated_to", "accuracy"}

// filingGrid returns a facility's grid, in which unfiled months inherit the last filed month's choices and meters.
func (e *gridEditor) filingGrid(facility string) *facilityGrid {
	if g := e.grids[facility]; g != nil {
		return g
	}
	g := e.grid(facility)
	for at, value := range maps.Clone(g.values) {
		isChoice := at.fact == "" && e.y.inputAt(at).Field.GetType() != tx.NumberField
		if at.month != 0 && (isChoice || slices.Contains(lastingFacts, at.fact)) {
			for month := at.month + 1; month <= 12 && g.months[month-1] == nil; month++ {
				g.values[at.in(month)] = value
			}
		}
	}
	return g
}

func showFilingGrid(v *core.Visit) *page.Page {
	year, _ := chosenDataYear(v)
	if !v.Is(domain.Companies...) { // others get the read-only grid, or choose a company first
		v.Redirect(yearHomeLink(v, filer(v), year))
		return nil
	}
	p := &page.Page{Caption: yearName(v, filer(v), year), Title: filingGridLink(v, filer(v), year).Text}
	y := enrolledYear(v, filer(v), year)
	if y == nil || len(y.Facilities) == 0 || y.Plan == nil {
		p.Add(page.Paragraph(v.T("列入名录、申报生产设施并提交数据质量控制方案后，方可填写月度数据。",
			"You can fill in months once the company is enrolled, and has filed its facilities and its quality-control plan.")),
			page.Buttons{{Text: v.T("查看下一步", "See the next step"), Href: yearLink(v, filer(v), year), Primary: true}})
		return p
	}
	e := newGridEditor(v, y)
	loading := e.loading()
	if loading {
		e.loadWorkbook()
	}
	checked, findings := e.changedMonths(), listFindings(v, year, y.company, true)
	if e.pressed("") && !loading && len(e.problems) == 0 {
		e.proposeMonths(checked, findings)
		if v.Answered {
			return nil
		}
	}
	p.Lead = v.T("可直接填写，或从Excel复制单元格区域后粘贴。"+
		"只提交有变动的月份；所填内容自动存为草稿。",
		"Type the values, or paste a block of cells from Excel. Only changed months are filed. Your draft is saved as you type.")
	if y.Report != nil {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("年度报告已提交：除非设施变更后须重新报告，修改月度数据须作为对某个问题的答复。",
				"The annual report is filed. A month now changes only in answer to a finding, or after a change of facilities.")})
	}
	f := &page.Form{Action: filingGridLink(v, y.company, year).Href,
		Above: slices.Concat([]page.Block{e.workbookInputs()}, e.filingFigures(checked), e.filingBlocks(checked, findings),
			[]page.Block{e.moreRows()})}
	if len(findings) > 0 {
		f.Fields = append(f.Fields, answeredFindingInput(v, findings))
	}
	e.finish(p, f)
	p.Add(f)
	return p
}

// changedMonths checks the edits of all facilities.
func (e *gridEditor) changedMonths() (checked []emission.CheckedMonth) {
	maps.DeleteFunc(e.Values, func(at gridPlace, value string) bool { return value == e.filingGrid(at.facility).values[at] })
	edited := map[string][]uint32{}
	for _, at := range append(sortedPlaces(e.Values), sortedPlaces(e.Files)...) {
		if mayFile(e.v, e.filingGrid(at.facility), at.month) {
			edited[at.facility] = core.AppendNew(edited[at.facility], at.month)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(edited)) {
		checked = append(checked, e.checkMonths(e.filingGrid(id), edited[id])...)
	}
	slices.SortStableFunc(checked, func(a, b emission.CheckedMonth) int { return cmp.Compare(a.Filing.Month, b.Filing.Month) })
	return checked
}

func (e *gridEditor) proposeMonths(checked []emission.CheckedMonth, findings []tx.Finding) {
	v, number, answered := e.v, form.Optional[uint32](e.v.In, "finding"), false
	finding := core.Find(findings, func(f tx.Finding) bool { return f.Number == number })
	var filings []*tx.FileEvidence
	for _, m := range checked {
		if o := m.Filing; cmp.Or(finding.Facility, o.Facility) == o.Facility && cmp.Or(finding.Month, o.Month) == o.Month {
			o.Finding, answered = number, true
		}
		filings = append(filings, m.Filing)
	}
	if len(checked) == 0 {
		v.In.Fail("", "没有需要提交的月份：所填内容与账本一致。",
			"There is nothing to file: no month differs from the ledger.")
	} else if !answered {
		v.In.Fail("finding", "该问题所涉月份没有变动，请核对所选问题。",
			"The month of this finding has not changed. Check your choice.")
	}
	e.save()
	propose(v, func(v *core.Visit) []page.Block {
		if len(checked) == 1 {
			return checkedMonths(v, checked, false)
		}
		return brokenMonthRules(v, checked) // signedGrids shows the values of several months
	}, filings...)
}

func (e *gridEditor) filingFigures(checked []emission.CheckedMonth) []page.Block {
	if len(checked) == 0 || slices.ContainsFunc(checked, func(m emission.CheckedMonth) bool { return m.Refused }) {
		return nil
	}
	v := e.v
	var before, after tx.Tonnes
	var facilities []string
	for _, m := range checked {
		before, after = before+tonnesOfMonths(e.grid(m.Filing.Facility).months)[m.Filing.Month], after+m.Emissions
		facilities = core.AppendNew(facilities, m.Filing.Facility)
	}
	return []page.Block{page.Figures{
		{Label: v.T("待提交月数", "Months to file"), Value: v.Show(len(checked)), Note: strings.Join(facilities, v.T("、", ", "))},
		{Label: v.T("这些月份的排放量", "Their emissions"), Value: v.Show(after),
			Note: v.T("各月舍去小数后相加", "Each month rounded down")},
		{Label: v.T("较已存证增减", "Change from the filed"), Value: signing.WithSign(v, after-before)},
	}}
}

// filingBlocks returns the grid with its inputs, results and evidence.
func (e *gridEditor) filingBlocks(checked []emission.CheckedMonth, findings []tx.Finding) []page.Block {
	v, g, tonnes := e.v, e.filingGrid(e.Facility), monthTonnes{}
	checked = slices.DeleteFunc(slices.Clone(checked),
		func(m emission.CheckedMonth) bool { return m.Refused || m.Filing.Facility != g.Id })
	for _, m := range checked {
		tonnes[m.Filing.Month] = m.Emissions
	}
	marks := findingMarks(v, g, findings)
	var rows []gridPlace
	blocks, grid := e.monthlyGrid(usualRows, func(at gridPlace) page.GridCell {
		rows = append(rows, at)
		if !mayFile(v, g, at.month) {
			return page.GridCell{}
		}
		c := e.cell(at)
		c.Follows, c.Tone = g.months[at.month-1] == nil, cmp.Or(c.Tone, marks[at].Tone)
		return c
	})
	grid.Due = 1 + slices.IndexFunc(e.months(),
		func(month uint32) bool { return mayFile(v, g, month) && g.months[month-1] == nil })
	if grid.Due > 0 {
		grid.Columns[grid.Due-1].Text += v.T(" 待存证", " (due)")
	}
	evidence := page.GridRow{Label: v.T("本月佐证文件", "The month's evidence"),
		Cells: gridCells(e.months(), func(month uint32) page.GridCell { return e.fileCell(g.at(month, "")) })}
	footer := append([]page.GridRow{evidence}, tonnesRows(v, e.months(), tonnesOfMonths(g.months), tonnes,
		v.T("本次填报排放量", "Emissions as entered"))...)
	e.markOptional(grid, rows)
	if e.Month != 0 {
		e.addOrigins(grid, rows)
	}
	grid.Groups = append(grid.Groups, page.GridGroup{Rows: footer})
	return append(append(blocks, grid, page.Paragraph(v.T(
		"月份结束后方可填写。本月佐证文件用于当月新填或改动的实测值，其余数值保留原文件。"+
			"在上方选择月份，可为每个数值单独选择文件、填写计量设备。",
		"A month opens when it is over. Its evidence goes to the measured values that are new or changed; "+
			"the others keep theirs. Choose a month above to give each value its own file and meter."))),
		brokenMonthRules(v, checked)...)
}

// markOptional marks the rows that not every company fills in.
func (e *gridEditor) markOptional(grid *page.Grid, places []gridPlace) {
	_, top, _ := e.y.edition.Forms(e.y.facility(e.Facility).Sector)
	for _, group := range grid.Groups {
		inputs := emission.Inputs(e.y.edition, top, emissionname.ItemOf(places[0].field))
		for i := range group.Rows {
			at := places[0]
			group.Rows[i].Optional = at.fact == "" &&
				!core.Find(inputs, func(in emission.Input) bool { return in.Path == at.field }).Essential
			places = places[len(grid.Columns):]
		}
	}
}

func (e *gridEditor) fileCell(at gridPlace) (c page.GridCell) {
	v, g := e.v, e.grid(at.facility)
	if !mayFile(v, g, at.month) {
		return c
	}
	c.Input = &page.Field{Name: at.about(gridFile).name(), Label: gridLabel(v, e.y, at.about(gridFile)), Control: page.Files}
	chosen := e.Files[at]
	if at.field == "" {
		c.Links = evidenceRow(v, g, []uint32{at.month}).Cells[0].Links
		for _, other := range sortedPlaces(e.Files) {
			if other.wholeMonth() == at {
				chosen = withFiles(chosen, e.Files[other])
			}
		}
	} else if chosen == nil {
		c.Links = yearFiles(v, e.y, g.files[at]...).Links
	}
	for _, f := range chosen {
		c.Tone = page.Waiting
		c.Links = append(c.Links, signing.ChosenFileLink(v, gridFilesField, hex.EncodeToString(f.Sha256), f.Name))
	}
	return c
}

// addOrigins puts a row below each measured value of a single month, for its files and the facts that have no row.
func (e *gridEditor) addOrigins(grid *page.Grid, places []gridPlace) {
	v := e.v
	all := e.grid(e.Facility).monthlyRows(usualRows, nil, append(sortedPlaces(e.Values), places...)...)
	for i, group := range grid.Groups {
		var rows []page.GridRow
		for _, row := range group.Rows {
			at := places[0]
			rows, places = append(rows, row), places[1:]
			if row.Cells[0].Input == nil || e.y.inputAt(at).Field.GetOrigin() != tx.OriginMeasured {
				continue
			}
			c := e.fileCell(at)
			c.Fold = v.T("获取方式与计量设备", "Method and meter")
			for _, fact := range emission.Facts(e.y.edition) {
				if at := at.about(fact.Id); !slices.Contains(all, at.in(1)) {
					f, name := e.input(at, e.value(at)), gridRow(v, e.y, at)
					f.Label, f.Unit = name.Label, name.Unit
					c.More = append(c.More, *f)
				}
			}
			rows = append(rows, page.GridRow{Label: v.T("佐证文件", "Evidence"), Minor: true, Cells: []page.GridCell{c}})
		}
		grid.Groups[i].Rows = rows
	}
}

// mostLoaded bounds the values that a workbook puts into the grid: a year of the largest facility fits.
const mostLoaded = 5000

func (e *gridEditor) workbookInputs() page.Block {
	v := e.v
	sheet := domain.SheetInput(v, v.T("表格中已填写的月份将取代下方的相应月份。载入后仍可修改。",
		"The months that it has replace those below. You can still change them afterwards."))
	return foldedUpload(v, v.T("从表格文件载入", "Load a workbook"),
		append([]page.Field{sheet}, domain.AttachmentInputs(v, v.T("佐证文件", "Evidence files"))...), templateLinks(v, e.y.year, nil))
}

// loadWorkbook replaces the months that the uploaded spreadsheet has. Files that were not attached can be chosen later.
func (e *gridEditor) loadWorkbook() {
	v := e.v
	from, attached, unread := uploadedSource(v), domain.Attachments(v), map[string]string{}
	if v.In.Failed() {
		return
	}
	from.Months, from.Year, from.Firm = everyMonth, e.y.year, e.y.company
	from.Digest = func(name string) (tx.FileDigest, error) {
		digest, err := attached.Digest(name)
		if err != nil {
			digest.Name, unread[name] = name, strings.Join(form.Problems(v.Language, err), " ")
		}
		return digest, nil
	}
	w, err := emission.ReadWorkbook(v.Ctx, v.Client, from)
	if domain.SheetFailed(v, err) || !e.fits(w.Filings()) {
		return
	}
	loaded := 0
	var missing []string
	for _, f := range w.Filings() {
		if g := e.filingGrid(f.Facility); mayFile(v, g, f.Month) {
			e.loadMonth(g, f)
			loaded++
			for _, name := range g.missingFiles(f) {
				missing = core.AppendNew(missing, name)
			}
		}
	}
	m := &page.Message{Title: v.T("已从%v载入%v个月，尚未提交。",
		"Months loaded from %v: %v. Nothing is filed yet.", from.Name, loaded)}
	if skipped := len(w.Filings()) - loaded; skipped > 0 {
		m.Lines = append(m.Lines, v.T("另有%v个月尚未结束或不在设施运行期内，未载入。",
			"Left out, because they are not over or are outside the facility's life: %v.", skipped))
	}
	if len(w.Report().Facilities) > 0 {
		m.Lines = append(m.Lines, v.T("年度数据未载入，请在提交年度报告时填写或上传。",
			"Annual values are not loaded. Give them with the annual report."))
	}
	if len(missing) > 0 {
		m.Tone = page.Waiting
		m.Lines = append(m.Lines, v.T("有%v个佐证文件未能载入，已存证的数值保留原文件。第一个：%v。",
			"Evidence files not loaded: %v. Filed values keep theirs. The first: %v.", len(missing), unread[missing[0]]))
	}
	v.Report = append(append(v.Report, m), sheetNotes(w.Notes())(v)...)
	v.In.Files[gridFilesField] = slices.Concat(v.In.Files[gridFilesField], v.In.Files[domain.AttachmentsField],
		v.In.Files[domain.FolderField])
	maps.DeleteFunc(v.In.Files, func(name string, _ []form.Upload) bool { return name != gridFilesField })
}

// missingFiles names the files that a month's new or changed values refer to, and that were not attached.
func (g *facilityGrid) missingFiles(f *tx.FileEvidence) (names []string) {
	for _, r := range f.Readings {
		at := g.at(f.Month, r.Field)
		for _, file := range r.Files {
			if file.Length == 0 && (r.Value != g.values[at] || len(g.files[at]) == 0) {
				names = append(names, file.Name)
			}
		}
	}
	return names
}

// fits reports whether the grid can take a workbook's months.
func (e *gridEditor) fits(filings []*tx.FileEvidence) bool {
	values, in := 0, e.v.In
	for _, f := range filings {
		values += len(f.Readings)
		if e.y.facility(f.Facility) == nil {
			in.Fail(domain.SheetField, "设施%v尚未申报，请先申报生产设施。",
				"The facility %v is not declared. Declare it first.", f.Facility)
		}
	}
	if values > mostLoaded {
		in.Fail(domain.SheetField, "表格有%v个数值，一次最多载入%v个。请在排放数据页选择“按表格存证”。",
			`The spreadsheet has %v values, and the grid loads at most %v. Use "File from a workbook" on the year's page.`,
			values, mostLoaded)
	}
	return !in.Failed()
}

func (e *gridEditor) loadMonth(g *facilityGrid, f *tx.FileEvidence) {
	loaded := newGridValues()
	loaded.addMonth(g.Id, f.Month, f.Readings)
	for _, earlier := range []map[gridPlace]string{e.Values, g.values} {
		for at := range earlier {
			if at.wholeMonth() == g.at(f.Month, "") {
				e.Values[at] = ""
			}
		}
	}
	maps.Copy(e.Values, loaded.values)
	for at, files := range loaded.files {
		if at.field != "" && len(files) > 0 && !slices.ContainsFunc(files, func(f tx.FileDigest) bool { return f.Length == 0 }) {
			e.Files[at] = files
		}
	}
}
