package desk

import (
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// The file fields of every form that takes a spreadsheet.
const (
	sheetField       = "sheet" + form.ContentSuffix
	attachmentsField = "attachments"
	folderField      = "folder"
)

func (v *visit) sheetInput(hint string) page.Field {
	return page.Field{Name: sheetField, Control: page.File,
		Label: v.T("表格（Excel或CSV）", "Spreadsheet (Excel or CSV)"), Hint: hint}
}

// attachmentInputs take the files that a spreadsheet names.
func (v *visit) attachmentInputs(label string) []page.Field {
	return []page.Field{
		{Name: attachmentsField, Control: page.Files, Label: label,
			Hint: v.T("请选择表格中列出的文件。", "Choose the files that the spreadsheet names. ") + form.HashHint.In(v.Language)},
		{Name: folderField, Control: page.Folder, Label: v.T("或选择表格所在的文件夹", "Or choose the spreadsheet's folder"),
			Hint: v.T("文件名带目录（如01/化验单.pdf）时须选择文件夹。表格未列出的文件不会离开本机。",
				"Paths such as 01/lab.pdf need this. Files that the spreadsheet does not name never leave this computer.")},
	}
}

func (v *visit) attachments() *form.Attachments {
	return form.NewAttachments(v.in.File(sheetField), slices.Concat(v.in.Files[attachmentsField], v.in.Files[folderField]))
}

func optionalField(f page.Field, hint string) page.Field {
	f.Optional, f.Hint = true, hint
	return f
}

func foldedField(f page.Field, hint string) page.Field {
	f.Folded = true
	return optionalField(f, hint)
}

// forAllRows marks a field that stands for a column.
func (v *visit) forAllRows(f page.Field) page.Field {
	f.Hint = v.T("适用于所有行。表格有此列时可不填。", "For all rows. Leave it empty if the spreadsheet has this column.")
	return f
}

// rejectSheet lists a spreadsheet's problems above its form.
func (v *visit) rejectSheet(err error) {
	v.in.Fail(sheetField, "请更正所列问题后重新上传。没有签署任何内容。",
		"Correct the listed problems, and upload it again. Nothing was signed.")
	v.report = append(v.report, &page.Message{Tone: page.Bad, Title: v.T("表格中的问题", "Problems in the spreadsheet"),
		Lines: v.in.TableProblems(err)})
}

// proposeRows proposes the rows of the uploaded spreadsheet that the ledger does not have yet, for a party to ask. The
// flags that are not empty hold for all rows.
func (v *visit) proposeRows(party string, kind *bulk.Kind, flags map[string]string) {
	file := v.in.File(sheetField)
	if v.in.Failed() || v.err != nil {
		return
	}
	maps.DeleteFunc(flags, func(_, value string) bool { return value == "" })
	in := bulk.Input{Flags: flags, HashFile: v.attachments().Sum}
	if v.sheetFailed(in.Read(kind, file.Name, file.Content, v.in.TableChoice())) {
		return
	}
	t := in.Table
	items, booked, err := kind.Plan(v.ctx, v.client, in)
	routed := v.routeIssues(bulk.Operations(items)...)
	if err == nil && party == v.self.Id {
		v.tryRows(t, items)
	}
	switch {
	case isLedgerFailure(err):
		v.fail(err)
	case errors.Join(err, t.Err()) != nil:
		v.rejectSheet(errors.Join(err, t.Err()))
	case len(items) == 0:
		v.in.Fail(sheetField, "没有需要登记的行：表格共%v行，其中%v行已在账本中。",
			"There is nothing to book. Rows in the file: %v. Already on the ledger: %v.", len(t.Rows), booked)
	}
	from := v.newOrigin()
	from.details = func(v *visit) []page.Block {
		m := &page.Message{Title: v.T("%v：共%v行，其中%v行此前已登记，本次不再办理。",
			"%v: %v rows, of which %v were booked before and are left out.", file.Name, len(items)+booked, booked)}
		m.Lines = form.Notes(v.Language, t.Notes)
		return append(v.routedNote(routed), m)
	}
	v.proposeFor(party, bulk.Operations(items), from)
}

// tryRows records every row that the ledger would refuse, where the draft's own dry run would stop at the first.
func (v *visit) tryRows(t *table.Table, items []bulk.Item) {
	try := func(operations []tx.Operation) (*tx.Rejection, error) {
		_, no, err := v.drafts.Trial(v.ctx, operations...)
		if no != nil && no.Reason == tx.MissingRight { // the draft explains that
			no = nil
		}
		return no, err
	}
	for _, group := range bulk.Transactions(items, bulk.MostRows) {
		_, stop, err := bulk.Sift(t, group, try)
		if v.fail(err); err != nil || stop != nil {
			return
		}
	}
}

// yearSheet is a list of figures of one year, such as a province's obligations.
type yearSheet struct {
	kind        *bulk.Kind
	title, hint page.Text
	attachments bool
}

var obligationSheet = yearSheet{kind: bulk.Obligations, title: text("按表格核定应清缴量", "Set obligations from a spreadsheet"),
	hint: text("每个单位一行，包含“账户”或“统一社会信用代码”，以及“应清缴量”。",
		"One row for each company, with the columns entity or uscc, and tonnes.")}

var verificationSheet = yearSheet{kind: bulk.Verifications,
	title: text("按表格登记核查结果", "Record verified emissions from a spreadsheet"), attachments: true,
	hint: text("每个单位一行，包含“账户”或“统一社会信用代码”、“核查排放量”和“核查报告”（文件名）。",
		"One row for each company, with the columns entity or uscc, tonnes, and report (a file name).")}

func (s *yearSheet) show(v *visit) *page.Page {
	fields := append(form.TableOptions(v.Language), v.sheetInput(s.hint.In(v.Language)),
		v.forAllRows(form.Field[tx.Year](v.Language, "year", v.T("年度", "Year"))))
	if s.attachments {
		fields = append(fields, v.attachmentInputs(v.T("核查报告", "Verification reports"))...)
		fields = append(fields, foldedField(page.Field{Name: "report", Control: page.File,
			Label: v.T("所有行共用的核查报告", "One report for all rows")}, ""))
	}
	return &page.Page{Title: s.title.In(v.Language),
		Blocks: []page.Block{&page.Form{Fields: fields, Buttons: v.continueButton()}}}
}

func (s *yearSheet) submit(v *visit) {
	flags := map[string]string{}
	if year := form.Optional[tx.Year](v.in, "year"); year != 0 {
		flags["year"] = fmt.Sprint(year)
	}
	for _, report := range v.in.Digests("report") {
		flags["report"] = hex.EncodeToString(report.Sha256)
	}
	v.proposeRows(v.self.Id, s.kind, flags)
}
