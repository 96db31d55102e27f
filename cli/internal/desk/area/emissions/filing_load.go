package emissions

import (
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// mostLoaded bounds the values that a workbook puts into the grid: a year of the largest facility fits.
const mostLoaded = 5000

// foldedUpload hides the inputs for a spreadsheet, unless that has a problem.
func foldedUpload(v *core.Visit, label string, fields []page.Field, more ...page.Block) page.Block {
	inputs := &page.FieldGroup{List: append(fields, form.TableOptions(v.Language)...),
		Button: page.Button{Label: v.T("载入", "Load into the grid"), Value: "load"}}
	if slices.ContainsFunc(inputs.List, func(f page.Field) bool { return v.In.Errors[f.Name] != "" || len(v.In.Files[f.Name]) > 0 }) {
		return inputs
	}
	return &page.Fold{Label: label, Blocks: append([]page.Block{inputs}, more...)}
}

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
	file, choice, attached, unread := v.In.File(domain.SheetField), v.In.TableChoice(), domain.Attachments(v), map[string]string{}
	if v.In.Failed() {
		return
	}
	w, err := emission.ReadWorkbook(v.Ctx, v.Client, emission.WorkbookSource{
		Name: file.Name, Content: file.Content, Sheet: choice.Sheet, Ignore: choice.Ignore, Months: everyMonth, Year: e.y.year, Firm: e.y.company,
		Digest: func(name string) (tx.FileDigest, error) {
			digest, err := attached.Digest(name)
			if err != nil {
				digest.Name, unread[name] = name, strings.Join(form.Problems(v.Language, err), " ")
			}
			return digest, nil
		}})
	if domain.SheetFailed(v, err) || !e.fits(w.Filings()) {
		return
	}
	loaded, skipped := 0, 0
	var missing []string
	for _, f := range w.Filings() {
		if g := e.filingGrid(f.Facility); mayFile(v, g, f.Month) {
			e.loadMonth(g, f)
			loaded++
			for _, name := range g.lackedFiles(f) {
				missing = core.AppendNew(missing, name)
			}
		} else {
			skipped++
		}
	}
	m := &page.Message{Title: v.T("已从%v载入%v个月，尚未提交。", "Months loaded from %v: %v. Nothing is filed yet.", file.Name, loaded)}
	if skipped > 0 {
		m.Lines = append(m.Lines, v.T("另有%v个月尚未结束或不在设施运行期内，未载入。",
			"Left out, because they are not over or are outside the facility's life: %v.", skipped))
	}
	if len(w.Report().Facilities) > 0 {
		m.Lines = append(m.Lines, v.T("年度数据未载入，请在提交年度报告时填写或上传。",
			"Annual values are not loaded. Give them with the annual report."))
	}
	if len(missing) > 0 {
		m.Tone, m.Lines = page.Waiting, append(m.Lines, v.T("有%v个佐证文件未能载入，已存证的数值保留原文件。第一个：%v。",
			"Evidence files not loaded: %v. Filed values keep theirs. The first: %v.", len(missing), unread[missing[0]]))
	}
	v.Report = append(append(v.Report, m), sheetNotes(w.Notes())(v)...)
	v.In.Files[gridFilesField] = slices.Concat(v.In.Files[gridFilesField], v.In.Files[domain.AttachmentsField], v.In.Files[domain.FolderField])
	maps.DeleteFunc(v.In.Files, func(name string, _ []form.Upload) bool { return name != gridFilesField })
}

// lackedFiles names the files that a month's new or changed values refer to, and that were not attached.
func (g *facilityGrid) lackedFiles(f *tx.FileEvidence) (names []string) {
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
			in.Fail(domain.SheetField, "设施%v尚未申报，请先申报生产设施。", "The facility %v is not declared. Declare it first.", f.Facility)
		}
	}
	if values > mostLoaded {
		in.Fail(domain.SheetField, "表格有%v个数值，一次最多载入%v个。请在排放数据页选择“按表格存证”。",
			`The spreadsheet has %v values, and the grid loads at most %v. Use "File from a workbook" on the year's page.`, values, mostLoaded)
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
