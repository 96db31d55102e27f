package emissions

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// A company keeps its data year in one spreadsheet. These screens file its parts, and try it out.

func filingLink(v *core.Visit, id string, year tx.Year, pairs ...any) page.Link {
	name := domain.StepOf(id).Name
	switch id {
	case "trial":
		name = text("按表格试算", "Trial calculation from a workbook")
	case "evidence":
		name = text("按表格存证", "File from a workbook")
	}
	return page.Link{Text: name.In(v.Language), Href: v.Link("emissions/file/"+id, append([]any{"year", year}, pairs...)...)}
}

func showFiling(v *core.Visit) *page.Page {
	id := v.Request.PathValue("step")
	year, years := chosenDataYear(v)
	p := &page.Page{Title: filingLink(v, id, year).Text}
	f := &page.Form{Buttons: v.ContinueButton(), Fields: []page.Field{
		domain.SheetInput(v, v.T("全年使用同一份表格，数据年度以表格为准。",
			"One spreadsheet holds the whole year, and names it.")),
	}}
	document := page.Field{Name: "document", Control: page.File, Hint: form.HashHint.In(v.Language)}
	switch id {
	case "facilities": // needs only the spreadsheet
	case "trial":
		p.Lead = v.T("在本机计算全年排放量和配额。不签名，也不向账本发送您的数据。",
			"Computes the year's emissions and allowances on this computer. Nothing is signed, and your values are not sent.")
		f.Buttons = []page.Button{{Label: v.T("计算", "Calculate")}}
	case "plan":
		document.Label = core.FieldLabel[tx.FilePlan](v, "File")
		reason := form.Field[string](v.Language, "reason", core.FieldLabel[tx.FilePlan](v, "Reason"))
		f.Fields = append(f.Fields, document, domain.OptionalField(reason, v.T("修订方案时必填。", "A revision needs one.")))
	case "evidence":
		v.AddYearTabs(p, "emissions/file/evidence", years, year, "origin", mergedOrigin(v, filer(v)))
		p.Add(page.Buttons{filingGridLink(v, filer(v), year)})
		f.Fields = append(f.Fields, evidenceInputs(v, year)...)
	case "report":
		var y *companyYear
		v.Attempt(func() { y = enrolledYear(v, filer(v), year) })
		if y != nil {
			v.AddYearTabs(p, "emissions/file/report", years, year, "origin", mergedOrigin(v, y.company))
			p.Caption = yearName(v, y.company, year)
			p.Add(reportStatus(v, y)...)
			p.Scripts, f.Above = []string{"grid.js"}, []page.Block{annualGrid(v, y)}
			f.Fields[0] = domain.OptionalField(f.Fields[0], v.T("也可从表格读取年度数据，此时数据年度以表格为准。",
				"In place of typing the annual values. The spreadsheet then names the data year."))
		}
		f.Fields = append(f.Fields, reportInputs(v, document)...)
	default:
		return v.NotFound()
	}
	f.Fields = append(f.Fields, domain.FoldedField(form.Field[tx.Year](v.Language, "data-year", v.T("数据年度", "Data year")),
		v.T("仅在表格未写明年度时填写。", "Only if the spreadsheet names none.")))
	f.Fields = append(f.Fields, form.TableOptions(v.Language)...)
	if domain.HasCorrections(v) {
		merged := form.AccountOptions(core.FormChoices(v, "").Merged, func(*tx.Party) bool { return true })
		if len(merged) > 0 {
			origin := optionalChoice("origin", core.FieldLabel[tx.FileReport](v, "Origin"), v.T("无", "None"), merged)
			f.Fields = append(f.Fields, domain.FoldedField(origin,
				v.T("代已并入本单位的单位申报时选择。", "To file for a company that was merged into yours.")))
		}
	}
	p.Add(f, page.Heading(v.T("还没有表格？", "No spreadsheet yet?")), templateLinks(v, year, years))
	return p
}

// reportStatus says what blocks the annual report, and what the filed months add up to.
func reportStatus(v *core.Visit, y *companyYear) (blocks []page.Block) {
	if open := y.Progress.FindingsOpen; open > 0 {
		blocks = append(blocks, &page.Message{Tone: page.Waiting, Links: []page.Link{findingsLink(v, y.company, y.year)},
			Title: v.T("有%v项问题未关闭。全部关闭后，账本才受理年度报告。",
				"Open findings: %v. The ledger accepts the annual report only once all are closed.", open)})
	}
	if due, filed := y.Progress.MonthsDue, y.Progress.MonthsFiled; filed < due {
		return append(blocks, &page.Message{Tone: page.Waiting, Links: []page.Link{filingGridLink(v, y.company, y.year)},
			Title: v.T("还有%v份月度存证未提交，全部存证后方可提交年度报告。",
				"Months still to file before the annual report: %v.", due-filed)})
	}
	if !v.Attempt(func() { y.evidence = filedMonths(v, y.company, y.year, "") }) {
		return blocks // the signing page has the total too
	}
	if sum, no := emissionyear.Total(y.edition, y.annuals()); no == nil {
		blocks = append(blocks, page.Figures{{Label: v.T("各月存证合计", "Total of the filed months"), Value: v.Show(sum)}})
	}
	return blocks
}

func optionalChoice(name, label, none string, options []page.Option) page.Field {
	return page.Field{Name: name, Label: label, Control: page.Select, Optional: true,
		Options: append([]page.Option{{Label: none}}, options...)}
}

func evidenceInputs(v *core.Visit, year tx.Year) []page.Field {
	label := core.FieldLabel[tx.FileEvidence]
	month := page.Field{Name: "month", Label: label(v, "Month"), Control: page.Select,
		Options: slices.Concat(v.Choose(), monthChoices(v),
			[]page.Option{{Value: "all", Label: v.T("表格中已填写的全部月份", "Every month that is filled in")}})}
	fields := append([]page.Field{month}, domain.AttachmentInputs(v, v.T("佐证文件", "Evidence files"))...)
	var open []tx.Finding
	v.Attempt(func() { open = listFindings(v, year, filer(v), true) })
	facility := optionalChoice("facility", label(v, "Facility"), v.T("全部", "All"), facilityOptions(v, filer(v), year))
	return append(fields, answeredFindingInput(v, open), domain.FoldedField(facility,
		v.T("只申报一个设施，或表格未写明设施时选择。", "To file only this one, or if the spreadsheet names none.")))
}

func reportInputs(v *core.Visit, document page.Field) []page.Field {
	label := core.FieldLabel[tx.FileReport]
	document.Label = label(v, "File")
	writer := optionalChoice("writer", label(v, "Writer"), v.T("自行编制，或不在此列", "The company itself, or not in this list"),
		domain.BodyChoices(v))
	return []page.Field{document, writer,
		domain.OptionalField(form.Field[string](v.Language, "writer-code",
			v.T("其他编制机构的统一社会信用代码", "Credit code of another consultant")), ""),
		domain.OptionalField(form.Field[string](v.Language, "explanation", label(v, "Explanation")),
			v.T("排放量较上年变化的原因。", "Why emissions differ from those of the year before.")),
		form.Field[bool](v.Language, "declared", label(v, "Declared"))}
}

// details builds a part of the signing page, in the language of whoever opens it.
type details = func(*core.Visit) []page.Block

// sheetNotes shows which parts of a workbook were skipped, and what was assumed.
func sheetNotes(chinese, english []string) details {
	return func(v *core.Visit) []page.Block {
		if len(english) == 0 {
			return nil
		}
		m := &page.Message{Tone: page.Waiting, Lines: english}
		if v.Language == page.Chinese {
			m.Lines = chinese
		}
		return []page.Block{m}
	}
}

// propose is signing.Propose with details for the signing page.
func propose[M any](v *core.Visit, shown details, messages ...*M) {
	from := signing.NewOrigin(v)
	from.Details = shown
	signing.ProposeFor(v, v.Self.Id, form.WrapAll(messages), from)
}

func uploadedSource(v *core.Visit) emission.WorkbookSource {
	file, choice := v.In.File(domain.SheetField), v.In.TableChoice()
	return emission.WorkbookSource{Name: file.Name, Content: file.Content, Sheet: choice.Sheet, Ignore: choice.Ignore}
}

// readWorkbook reads the uploaded spreadsheet. It returns nil if that or the form has a mistake.
func readWorkbook(v *core.Visit, months []uint32, digest func(string) (tx.FileDigest, error)) *emission.Workbook {
	from := uploadedSource(v)
	from.Months, from.Digest = months, digest
	from.Year, from.Origin = form.Optional[tx.Year](v.In, "data-year"), parse.Fold(form.Optional[string](v.In, "origin"))
	if months != nil {
		from.Firm, from.Facility = filer(v), parse.Fold(form.Optional[string](v.In, "facility"))
	}
	if v.In.Failed() {
		return nil
	}
	w, err := emission.ReadWorkbook(v.Ctx, v.Client, from)
	domain.SheetFailed(v, err)
	return w
}

// filer returns the company that a form files for: the desk's own, or one that was merged into it.
func filer(v *core.Visit) string { return cmp.Or(parse.Fold(v.In.Values.Get("origin")), v.Self.Id) }

func submitFiling(v *core.Visit) {
	switch v.Request.PathValue("step") {
	case "trial":
		runTrial(v)
	case "evidence":
		proposeEvidence(v)
	case "facilities":
		if w := readWorkbook(v, nil, nil); w != nil && !domain.SheetFailed(v, w.CheckFacilities()) {
			all := w.Facilities()
			if len(all) == 0 {
				v.In.Fail(domain.SheetField, "表格中没有设施，请使用模板。",
					"The spreadsheet has no facility. Start from the template.")
			}
			propose(v, sheetNotes(w.Notes()), all...)
		}
	case "plan":
		document, reason := v.In.File("document"), form.Optional[string](v.In, "reason")
		if w := readWorkbook(v, nil, nil); w != nil {
			plan := w.Plan()
			plan.File, plan.Reason = document.FileDigest, reason
			propose(v, sheetNotes(w.Notes()), plan)
		}
	case "report":
		document := v.In.File("document")
		writer, explanation := form.Optional[string](v.In, "writer"), form.Optional[string](v.In, "explanation")
		if code := form.Optional[string](v.In, "writer-code"); writer == "" {
			writer = code
		} else if code != "" {
			v.In.Fail("writer-code", "请选择编制机构或填写代码，二者只选其一。", "Choose a consultant or give a code, not both.")
		}
		if !form.Get[bool](v.In, "declared") {
			v.In.Fail("declared", "提交报告须作出此项声明。", "A report needs this declaration.")
		}
		if w := reportWorkbook(v); w != nil {
			report := w.Report()
			report.File, report.Writer, report.Explanation, report.Declared = document.FileDigest, writer, explanation, true
			propose(v, sheetNotes(w.Notes()), report)
		}
	}
}

func proposeEvidence(v *core.Visit) {
	months, finding := everyMonth, form.Optional[uint32](v.In, "finding")
	all := v.In.Values.Get("month") == "all"
	if !all {
		months = []uint32{form.Get[uint32](v.In, "month")}
		if !slices.Contains(everyMonth, months[0]) {
			v.In.Fail("month", "请选择月份。", "Choose a month.")
		}
	}
	attached := domain.Attachments(v)
	w := readWorkbook(v, months, attached.Digest)
	if w == nil {
		return
	}
	if filled := w.FilledMonths(); all && len(filled) > 0 {
		months = filled
	}
	checked, err := w.CheckMonths(filer(v), months, v.Head.Day)
	if domain.SheetFailed(v, err) || rejectRefused(v, checked) {
		return
	}
	var filings []*tx.FileEvidence
	for _, m := range checked {
		m.Filing.Finding = finding
		filings = append(filings, m.Filing)
	}
	paths, notes := attached.Paths(), sheetNotes(w.Notes())
	propose(v, func(v *core.Visit) []page.Block {
		files := monthFiles(v, checked, paths)
		if len(checked) == 1 {
			return slices.Concat(notes(v), checkedMonths(v, checked, true), []page.Block{files})
		}
		folded := &page.Fold{Label: files.Title, Blocks: []page.Block{files}}
		return slices.Concat(notes(v), brokenMonthRules(v, checked), []page.Block{folded})
	}, filings...)
}

// monthFiles shows where each month's files came from. The ledger gets their names without the folders.
// It repeats the tonnes, because a filing can be too large for a preview.
func monthFiles(v *core.Visit, checked []emission.CheckedMonth, paths map[string][]string) *page.Table {
	t := v.Table(text("各月佐证文件", "Evidence files by month"),
		text("设施与月份|所选文件|排放量（吨）", "Facility and month|Files chosen|Emissions (t)"))
	for _, m := range checked {
		var all []string
		for _, r := range m.Filing.Readings {
			for _, f := range r.Files {
				all = append(all, paths[string(f.Sha256)]...)
			}
		}
		slices.Sort(all)
		t.Row(monthName(v, m.Filing.Facility, m.Filing.Month), strings.Join(slices.Compact(all), v.T("、", ", ")), m.Emissions)
	}
	return t
}

// annualValues returns the cells of all facilities' annual values, and what the last report has in them.
func (y *companyYear) annualValues() (rows []gridPlace, filed map[gridPlace]string) {
	filed = map[gridPlace]string{}
	for i := range y.Facilities {
		g := y.grid(&y.Facilities[i])
		for _, at := range g.statedRows("") {
			rows, filed[at] = append(rows, at), g.values[at]
		}
	}
	return rows, filed
}

// annualGrid asks for the values that a report states.
func annualGrid(v *core.Visit, y *companyYear) *page.Grid {
	rows, filed := y.annualValues()
	title := v.T("年度数据（不适用的可留空）", "Annual values, where they apply")
	return newGrid(v, y, title, rows, []uint32{0}, func(at gridPlace) page.GridCell {
		return page.GridCell{Input: gridInput(v, y, at, filed[at])}
	})
}

// reportWorkbook reads the annual values from the upload, or else from the grid. It returns nil after a mistake.
func reportWorkbook(v *core.Visit) *emission.Workbook {
	year, _ := chosenDataYear(v)
	y, s, typed := enrolledYear(v, filer(v), year), &typedSheet{header: "facility period field value"}, false
	if y != nil {
		rows, filed := y.annualValues()
		for _, at := range rows {
			value := parse.Trim(v.In.Values.Get(at.name()))
			s.add(at, at.facility, "year", at.field, value)
			typed = typed || value != "" && value != filed[at]
		}
	}
	if y == nil || len(v.In.Files[domain.SheetField]) > 0 {
		if typed {
			v.In.Fail(domain.SheetField, "请填写年度数据或上传表格，二者只选其一。",
				"Type the annual values or upload them, not both.")
		}
		if w := readWorkbook(v, nil, nil); w != nil && !domain.SheetFailed(v, w.CheckReport()) {
			return w
		}
		return nil
	}
	s.add(gridPlace{}, "", "year", "data_year", v.Show(year)) // a table needs a row
	w, err := emission.ReadWorkbook(v.Ctx, v.Client, typedSource(v, y, s))
	if err == nil {
		err = w.CheckReport()
	}
	problems := map[gridPlace]string{}
	if !placeProblems(v, s, err, problems) {
		return w
	}
	for at, problem := range problems {
		v.In.Fail(at.name(), "%v", "%v", problem)
	}
	return nil
}

func templateLinks(v *core.Visit, year tx.Year, years []tx.Year) page.Buttons {
	downloads := page.Buttons{
		{Text: v.T("下载空白模板", "Download a template"), Href: v.Link("emissions/template", "year", year)},
		{Text: v.T("下载示例及其佐证文件", "Download the example with its files"),
			Href: v.Link("emissions/template", "year", year, "files", 1)},
	}
	for _, next := range []tx.Year{year, year + 1} {
		if slices.Contains(years, next) && len(ownFacilities(v, next-1)) > 0 {
			downloads = append(downloads, page.Link{
				Text: v.T("下载%v年度表格（沿用上年数据）", "Download %v, begun from the year before", next),
				Href: v.Link("emissions/template", "year", next, "carry", 1),
			})
		}
	}
	return downloads
}

func ownFacilities(v *core.Visit, year tx.Year) []tx.Facility {
	record, err := queryYear(v, v.Self.Id, year)
	v.FailUnlessMissing(err)
	return record.Facilities
}

func serveTemplate(v *core.Visit) *page.Page {
	year, _ := chosenDataYear(v)
	e, sector := domain.Edition(v, year), cmp.Or(v.Self.Sector, tx.Power)
	var facilities []string
	for _, f := range ownFacilities(v, year) {
		if f.Sector == sector {
			facilities = append(facilities, f.Id)
		}
	}
	if v.Err != nil {
		return nil
	}
	var content bytes.Buffer
	var err error
	name := fmt.Sprintf("emissions-%d.xlsx", year)
	template := emission.Template{English: v.Language == page.English}
	switch {
	case v.In.Values.Has("carry"):
		err = template.WriteNextYear(v.Ctx, v.Client, &content, name, e, v.Self.Id)
	case v.In.Values.Has("files"):
		name, err = fmt.Sprintf("example-files-%d.zip", year), writeExampleFolder(&content, template, e, sector)
	default:
		err = template.Write(&content, name, e, sector, facilities, v.In.Values.Has("example"))
	}
	return v.SendFile(name, content.Bytes(), err)
}

// writeExampleFolder writes a ZIP archive of the example's workbook and the files that it names.
func writeExampleFolder(w io.Writer, t emission.Template, e *edition.Edition, sector tx.Sector) error {
	var files bytes.Buffer
	if err := emission.WriteExampleFiles(&files, e, sector); err != nil {
		return err
	}
	evidence, err := zip.NewReader(bytes.NewReader(files.Bytes()), int64(files.Len()))
	if err != nil {
		return err
	}
	const name = "example.xlsx"
	archive := zip.NewWriter(w)
	workbook, err := archive.CreateHeader(&zip.FileHeader{Name: name, Modified: time.Now()})
	if err != nil {
		return err
	}
	return errors.Join(t.Write(workbook, name, e, sector, nil, true), archive.AddFS(evidence), archive.Close())
}
