package emissions

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/fileref"
	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

func showOverview(v *core.Visit) *page.Page {
	if v.Is(domain.Companies...) {
		return showYear(v)
	}
	year, years := chosenDataYear(v)
	if v.Is(tx.VerificationBody, tx.CityDepartment) { // unlike a province, they have nothing to do in an empty year
		inUse := core.Find(years, func(y tx.Year) bool { return y <= year && len(domain.EmissionProgress(v, y)) > 0 })
		year = v.ChosenYear(cmp.Or(inUse, year))
	}
	p := &page.Page{Title: v.T("排放数据", "Emissions")}
	v.AddYearTabs(p, "emissions", enrolmentYears(v), year)
	t := v.Table(text("列入名录的单位", "Enrolled companies"),
		text("单位|下一步|期限|已存证月数|未关闭问题|报告排放量（吨）|核查排放量（吨）",
			"Company|Next step|Due|Months filed|Open findings|Reported (t)|Verified (t)"))
	t.Empty = v.T("暂无单位。省级主管部门列入名录或委托核查后在此列出，也可查看其他年度。",
		"Companies appear once the province enrols them, or commissions you to verify them. Try another year too.")
	var ready []string
	for _, f := range domain.EmissionProgress(v, year) {
		if wanted := v.In.Values.Get("step"); wanted == "" || wanted == f.Next {
			company := f.Enrolment.Entity
			reported, verified := resultCells(&f)
			if v.In.Values.Has(core.DownloadKey) { // programs expect numbers
				reported, verified = f.Reported, f.Verified
			}
			t.Row(page.Cell{Text: v.Name(company), Href: yearLink(v, company, year), Account: company},
				stepLink(v, &f), v.DueCell(f.Due),
				f.MonthsFiled, f.FindingsOpen, reported, verified)
		}
		if f.Next == "allocation" {
			ready = append(ready, f.Enrolment.Entity)
		}
	}
	switch {
	case v.Is(tx.VerificationBody):
		p.Add(page.Buttons{{Text: v.T("按表格登记核查结果", "Record verified emissions from a spreadsheet"),
			Href: v.Link("emissions/verifications")}})
	case v.Is(tx.RegionDepartment) && v.Head.ProtocolVersion > 1:
		var buttons page.Buttons
		for _, s := range selectableSteps {
			buttons = append(buttons, page.Link{Text: v.Show(s.Name), Href: v.Link("emissions/select/"+s.ID, "year", year)})
		}
		if len(ready) > 0 {
			buttons = append(buttons, page.Link{Text: v.T("为待分配的单位编制分配表",
				"Draw up a table for the companies that are ready"), Href: drawTableLink(v, year, tx.FinalAllocation, ready)})
		}
		p.Add(buttons)
	}
	p.Add(v.Downloadable("emissions", t))
	return p
}

// showYear shows a data year of the company that the address names, or else of the desk's own.
func showYear(v *core.Visit) *page.Page {
	company := cmp.Or(v.Request.PathValue("firm"), v.Self.Id)
	year, years := chosenOwnYear(v)
	p := &page.Page{Caption: v.Name(company), Title: v.T("%v年度排放数据", "Emissions of %v", year)}
	v.AddYearTabs(p, "emissions/firm/"+url.PathEscape(company), years, year)
	buttons := page.Buttons(domain.FolderLinks(v, fileref.FirmYear(company, year)))
	record, err := queryYear(v, company, year)
	v.FailUnlessMissing(err)
	if err != nil {
		p.Add(page.Paragraph(v.T("该单位未列入本年度名录，无须在账本上存证。",
			"The company is not enrolled for this year, so it files nothing on the ledger.")))
		r := core.Find(domain.Verifications(v, year), func(r tx.Verification) bool { return r.Entity == company })
		if r.Entity != "" {
			p.Add(page.Figures{{Label: v.T("核查排放量", "Verified"), Value: v.Show(r.Tonnes)}})
			if v.MayAsk("CorrectEmissions") {
				buttons = append(buttons, domain.CorrectLink(v, "emissions", company, "party", company, "year", year))
			}
		}
		if v.Is(domain.Companies...) && slices.Contains(years, year) {
			buttons = append(buttons, filingLink(v, "trial", year))
		}
		p.Add(buttons)
		return p
	}
	next := primaryAction(v, record)
	if v.Is(domain.Companies...) {
		buttons = append(buttons, filingLink(v, "trial", year, "origin", mergedOrigin(v, company)))
	}
	if next.Href != "" {
		buttons = slices.Insert(buttons, 0, next)
	}
	p.Styles = append(p.Styles, "project.css")
	p.Add(yearMilestones(v, record, next))
	if why := v.T(remedy.Stale(record.Progress.Stale)); why != "" {
		p.Add(&page.Message{Tone: page.Waiting, Lines: []string{why}})
	}
	if record.Progress.Next != "edition" {
		p.Add(buttons, yearFigures(v, record))
		addYearPart(v, p, withEdition(v, record))
	} else if next.Href != "" {
		p.Add(page.Buttons{next})
	}
	return p
}

// yearFigures shows a dash for each figure that does not exist yet.
func yearFigures(v *core.Visit, y *tx.EmissionYear) page.Figures {
	figure := func(label string, exists bool, value any) page.Figure {
		if !exists {
			value = nil
		}
		return page.Figure{Label: label, Value: v.Show(value)}
	}
	due := monthsDue(v, y)
	return page.Figures{
		figure(v.T("已存证月数", "Months filed"), due > 0, fmt.Sprintf("%d / %d", y.Progress.MonthsFiled, due)),
		figure(v.T("未关闭问题", "Open findings"), true, y.Progress.FindingsOpen),
		figure(v.T("报告排放量", "Reported"), y.Report != nil, y.Progress.Reported),
		figure(v.T("核查排放量", "Verified"), len(y.Verifications) > 0, y.Progress.Verified),
	}
}

// addYearPart adds tabs for the parts of a year, and the part that the address names.
func addYearPart(v *core.Visit, p *page.Page, y *companyYear) {
	if y == nil {
		return
	}
	tabs := &page.Tabs{Label: v.T("内容", "Part")}
	p.Add(tabs)
	if v.In.Values.Get(core.DownloadKey) == "months" {
		v.In.Values.Set("part", "months")
	}
	for _, part := range []struct {
		id     string
		name   page.Text
		blocks func(*core.Visit, *companyYear) []page.Block
	}{
		{"", text("存证与核查", "Evidence and verification"), evidencePart},
		{"months", text("存证记录", "Filings"), monthsPart},
		{"facilities", text("生产设施", "Facilities"), facilitiesPart},
		{"plan", text("质量控制方案", "Quality-control plan"), planPart},
		{"report", text("年度报告", "Annual report"), reportPart},
	} {
		link := page.Link{Text: part.name.In(v.Language), Href: yearLink(v, y.company, y.year, "part", part.id),
			Current: v.In.Values.Get("part") == part.id}
		tabs.Links = append(tabs.Links, link)
		if !link.Current {
			continue
		}
		blocks := part.blocks(v, y)
		p.Add(blocks...)
		if len(blocks) == 0 {
			p.Add(page.Paragraph(v.T("尚未提交。单位提交后在此显示。", "Not filed yet. It appears here once the company files it.")))
		}
	}
}

// mostFacilitiesShown bounds the facilities whose months a year's page reads.
const mostFacilitiesShown = 4

// evidencePart shows a facility's grid, the verifications and the findings. The address may name a month to show in full.
func evidencePart(v *core.Visit, y *companyYear) (blocks []page.Block) {
	findings := listFindings(v, y.year, y.company, false)
	id, month, _ := strings.Cut(cmp.Or(v.In.Values.Get("month"), v.In.Values.Get("facility")), "/")
	if len(y.Facilities) > 0 {
		g := loadGrid(v, y, cmp.Or(y.facility(id), &y.Facilities[0]))
		blocks = facilitySwitches(v, y, g.Id, func(id string) page.Switch {
			return page.Switch{Href: yearLink(v, y.company, y.year, "facility", id)}
		})
		for _, m := range g.months {
			if m != nil && fmt.Sprint(m.Month) == month {
				blocks = append(blocks, readingsTable(v, y, monthName(v, g.Id, m.Month), m))
			}
		}
		blocks = append(blocks, filedGrid(v, g, findings)...)
	}
	for _, r := range slices.Backward(y.Verifications) {
		for _, c := range r.Corrections {
			if len(y.loaded) < mostFacilitiesShown {
				loadFacility(v, y, c.Facility)
			}
		}
		title := v.T("第%v次核查", "Verification %v", r.Number)
		blocks = append(append(blocks, verificationRecord(v, y, &r, title)), verifiedValues(v, y, &r, title)...)
	}
	return append(blocks, findingsTable(v, findings, y.edition, false))
}

// monthsPart lists the filed months of all facilities.
func monthsPart(v *core.Visit, y *companyYear) []page.Block {
	months := v.Table(text("月度存证", "Monthly evidence"),
		text("设施与月份|排放量（吨）|触发规则|存证日|版本", "Facility and month|Emissions (t)|Rules broken|Filed|Version"))
	if !v.In.Values.Has(core.DownloadKey) { // programs rely on the file's headings
		months.Columns[2] = v.T("触发规则数", "Rules broken")
	}
	months.Empty = v.T("各月结束并存证后在此列出。", "A month appears here once it is over and filed.")
	for _, m := range filedMonths(v, y.company, y.year, "") {
		href := monthLink(v, y, gridPlace{facility: m.Facility, month: m.Month})
		whole, _, _ := strings.Cut(edition.ValueOf(m.Computed, "emission"), ".")
		tonnes, _ := parse.Tonnes(whole) // none counts as 0
		months.Row(page.Link{Text: monthName(v, m.Facility, m.Month), Href: href}, tonnes, len(m.Flags), m.Filed, m.Version)
	}
	return []page.Block{v.Downloadable("months", months)}
}

func readingsTable(v *core.Visit, y *companyYear, title string, m *tx.Evidence) *page.Table {
	t := v.Table(text(title, title), text("参数|填报值|获取方式|佐证文件", "Field|Filed value|How it was found|Files"))
	for _, r := range m.Readings {
		var facts []string
		for _, f := range r.Facts {
			in := emissionname.At(y.edition, y.edition.Form("value"), f.Field)
			facts = append(facts, v.T("%v：%v", "%v: %v", v.Label(in.Label()), filedValue(v, in, f.Value)))
		}
		label, value := valueCells(v, y, m.Facility, m.Month, r.Field, r.Value)
		for _, flag := range m.Flags {
			if rule := y.edition.Rule(flag.Rule); flag.Path == r.Field {
				value.Note += v.T(rule.GetChinese(), rule.GetEnglish()) + "\n"
			}
		}
		if v.Is(domain.Reviewers...) {
			value.Links = []page.Link{raiseLink(v, y, gridPlace{m.Facility, m.Month, r.Field, ""})}
		}
		t.Row(label, value, page.Cell{Note: strings.Join(facts, "\n")}, yearFiles(v, y, r.Files...))
	}
	return t
}

// valueCells returns a value's label, and the value with its correction in the newest verification.
func valueCells(v *core.Visit, y *companyYear, facility string, month uint32, field, value string) (string, page.Cell) {
	in := y.input(facility, month, field)
	cell := page.Cell{Text: filedValue(v, in, value)}
	for _, c := range y.newest().GetCorrections() {
		if c.Facility == facility && c.Month == month && c.Field == field {
			cell.Note = v.T("核查更正：%v（%v）\n", "Corrected by the verification body: %v (%v)\n",
				correctedValue(v, in, c.Value), c.Reason)
		}
	}
	return v.Label(in.Label()), cell
}

// valuesTable lists a facility's values without a month. It skips intermediate results, which have no label.
func valuesTable(v *core.Visit, y *companyYear, facility string, sector tx.Sector, prefix string,
	values []tx.FiledValue,
) *page.Table {
	title := v.T("%v（%v）", "%v (%v)", facility, v.Term(sector))
	t := v.Table(text(title, title), text("参数|数值", "Field|Value"))
	for _, value := range values {
		if y.facility(facility) == nil || y.input(facility, 0, prefix+value.Field).Field.GetChinese() != "" {
			t.Row(valueCells(v, y, facility, 0, prefix+value.Field, value.Value))
		}
	}
	return t
}

func facilitiesPart(v *core.Visit, y *companyYear) (blocks []page.Block) {
	for _, f := range y.Facilities {
		blocks = append(blocks, valuesTable(v, y, f.Id, f.Sector, facilityPrefix, slices.Concat(f.Values, f.Computed)))
	}
	return blocks
}

// recordTable lists pairs of labels and values, without empty texts. Unlike page.Facts, it can link to files.
func recordTable(v *core.Visit, title string, pairs ...any) *page.Table {
	t := v.Table(text(title, title), text("项目|内容", "Item|Content"))
	for pair := range slices.Chunk(pairs, 2) {
		if value, isText := pair[1].(string); !isText || value != "" {
			t.Row(pair...)
		}
	}
	return t
}

func planPart(v *core.Visit, y *companyYear) []page.Block {
	if y.Plan == nil {
		return nil
	}
	names := map[string]string{}
	for _, p := range y.edition.Parameters(sector.IDs()) {
		names[p.Id] = v.T(emissionname.Parameter(&p), term.Capitalize(emissionname.EnglishParameter(&p)))
	}
	t := v.Table(text("参数的确定方法", "How each parameter is determined"),
		text("参数|获取方式|数据来源|优先序|计量设备|缺失处理", "Parameter|Method|Source|Rank|Meter|If data are missing"))
	for _, item := range y.Plan.Items {
		t.Row(cmp.Or(names[item.Parameter], item.Parameter), v.T(emissionname.Word(item.Method), item.Method),
			item.Source, item.Rank,
			cmp.Or(item.Meter, page.None), item.MissingRule)
	}
	return []page.Block{recordTable(v, v.T("数据质量控制方案（第%v版）", "Quality-control plan, version %v", y.Plan.Version),
		v.T("首次提交日", "First filed"), y.Plan.Filed,
		v.T("修订理由", "Reason for the revision"), y.Plan.Reason,
		v.T("文件", "File"), yearFiles(v, y, y.Plan.File)), t}
}

func reportPart(v *core.Visit, y *companyYear) []page.Block {
	r := y.Report
	if r == nil {
		return nil
	}
	writer := r.Filing.Writer
	if r.WriterCorrection != nil {
		writer = r.WriterCorrection.Writer
	}
	blocks := []page.Block{recordTable(v, v.T("年度排放报告（第%v版）", "Annual report, version %v", r.Version),
		v.T("报告排放量", "Reported"), v.Show(r.Tonnes),
		v.T("首次提交日", "First filed"), r.Filed,
		v.T("编制机构", "Written by"), v.Name(cmp.Or(writer, y.company)),
		v.T("说明", "Explanation"), r.Filing.Explanation,
		v.T("文件", "File"), yearFiles(v, y, r.Filing.File))}
	for _, result := range r.Results {
		blocks = append(blocks, valuesTable(v, y, result.Facility, result.Sector, "", result.Values))
	}
	return blocks
}
