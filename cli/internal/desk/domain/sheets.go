package domain

import (
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// The file fields of every form that takes a spreadsheet.
const (
	SheetField       = "sheet" + form.ContentSuffix
	AttachmentsField = "attachments"
	FolderField      = "folder"
)

// SheetInput returns the input for uploading a spreadsheet.
func SheetInput(v *core.Visit, hint string) page.Field {
	return page.Field{Name: SheetField, Control: page.File,
		Label: v.T("表格（Excel或CSV）", "Spreadsheet (Excel or CSV)"), Hint: hint}
}

// AttachmentInputs returns the inputs for the files that a spreadsheet names.
func AttachmentInputs(v *core.Visit, label string) []page.Field {
	return []page.Field{
		{Name: AttachmentsField, Control: page.Files, Label: label,
			Hint: v.T("请选择表格中列出的文件。", "Choose the files that the spreadsheet names. ") + form.HashHint.In(v.Language)},
		{Name: FolderField, Control: page.Folder, Label: v.T("或选择表格所在的文件夹", "Or choose the spreadsheet's folder"),
			Hint: v.T("文件名带目录（如01/化验单.pdf）时须选择文件夹。表格未列出的文件不会离开本机。",
				"Paths such as 01/lab.pdf need this. Files that the spreadsheet does not name never leave this computer.")},
	}
}

// Attachments returns the files that were uploaded with a spreadsheet.
func Attachments(v *core.Visit) *form.Attachments {
	return form.NewAttachments(v.In.File(SheetField), slices.Concat(v.In.Files[AttachmentsField], v.In.Files[FolderField]))
}

func OptionalField(f page.Field, hint string) page.Field {
	f.Optional, f.Hint = true, hint
	return f
}

// FoldedField makes an input optional, and folds it under "More options".
func FoldedField(f page.Field, hint string) page.Field {
	f.Folded = true
	return OptionalField(f, hint)
}

// ForAllRows adds the hint that an input replaces a column of the spreadsheet.
func ForAllRows(v *core.Visit, f page.Field) page.Field {
	f.Hint = v.T("适用于所有行。表格有此列时可不填。", "For all rows. Leave it empty if the spreadsheet has this column.")
	return f
}

// SheetFailed reports whether err is set. A ledger failure fails the page, and any other error fails the form.
func SheetFailed(v *core.Visit, err error) bool {
	if core.IsLedgerFailure(err) {
		v.Fail(err)
	} else if err != nil {
		rejectSheet(v, err)
	}
	return err != nil
}

// rejectSheet lists a spreadsheet's problems above its form.
func rejectSheet(v *core.Visit, err error) {
	v.In.Fail(SheetField, "请更正所列问题后重新上传。没有签署任何内容。",
		"Correct the listed problems, and upload it again. Nothing was signed.")
	v.Report = append(v.Report, &page.Message{Tone: page.Bad, Title: v.T("表格中的问题", "Problems in the spreadsheet"),
		Lines: v.In.TableProblems(err)})
}

// ProposeRows proposes, in a party's name, the rows of the uploaded spreadsheet that are not on the ledger yet. Non-
// empty flags apply to all rows.
func ProposeRows(v *core.Visit, party string, kind *bulk.Kind, flags map[string]string) {
	file := v.In.File(SheetField)
	if v.In.Failed() || v.Err != nil {
		return
	}
	maps.DeleteFunc(flags, func(_, value string) bool { return value == "" })
	in := bulk.Input{Flags: flags, HashFile: Attachments(v).Sum}
	if SheetFailed(v, in.Read(kind, file.Name, file.Content, v.In.TableChoice())) {
		return
	}
	t := in.Table
	items, booked, err := kind.Plan(v.Ctx, v.Client, in)
	routed := RouteIssues(v, bulk.Operations(items)...)
	if err == nil && party == v.Self.Id {
		tryRows(v, t, items)
	}
	switch {
	case core.IsLedgerFailure(err):
		v.Fail(err)
	case errors.Join(err, t.Err()) != nil:
		rejectSheet(v, errors.Join(err, t.Err()))
	case len(items) == 0:
		v.In.Fail(SheetField, "没有需要登记的行：表格共%v行，其中%v行已在账本中。",
			"There is nothing to book. Rows in the file: %v. Already on the ledger: %v.", len(t.Rows), booked)
	}
	from := signing.NewOrigin(v)
	from.Details = func(v *core.Visit) []page.Block {
		m := &page.Message{Title: v.T("%v：共%v行，其中%v行此前已登记，本次不再办理。",
			"%v: %v rows, of which %v were booked before and are left out.", file.Name, len(items)+booked, booked)}
		m.Lines = form.Notes(v.Language, t.Notes)
		return append(RoutedNote(v, routed), m)
	}
	signing.ProposeFor(v, party, bulk.Operations(items), from)
}

// tryRows records every row that the ledger would refuse, where the draft's own dry run would stop at the first.
func tryRows(v *core.Visit, t *table.Table, items []bulk.Item) {
	try := func(operations []tx.Operation) (*tx.Rejection, error) {
		_, no, err := v.Drafts.Trial(v.Ctx, operations...)
		if no != nil && no.Reason == tx.MissingRight { // the draft explains that
			no = nil
		}
		return no, err
	}
	for _, group := range bulk.Transactions(items, bulk.MostRows) {
		_, stop, err := bulk.Sift(t, group, try)
		v.Fail(err)
		if err != nil || stop != nil {
			return
		}
	}
}

// YearSheet is a screen for uploading one year's figures, such as a province's obligations.
type YearSheet struct {
	Kind        *bulk.Kind
	Title, Hint page.Text
	Attachments bool
}

func (s *YearSheet) Show(v *core.Visit) *page.Page {
	fields := append(form.TableOptions(v.Language), SheetInput(v, s.Hint.In(v.Language)),
		ForAllRows(v, form.Field[tx.Year](v.Language, "year", v.T("年度", "Year"))))
	if s.Attachments {
		fields = append(fields, AttachmentInputs(v, v.T("核查报告", "Verification reports"))...)
		fields = append(fields, FoldedField(page.Field{Name: "report", Control: page.File,
			Label: v.T("所有行共用的核查报告", "One report for all rows")}, ""))
	}
	return &page.Page{Title: s.Title.In(v.Language),
		Blocks: []page.Block{&page.Form{Fields: fields, Buttons: v.ContinueButton()}}}
}

func (s *YearSheet) Submit(v *core.Visit) {
	flags := map[string]string{}
	if year := form.Optional[tx.Year](v.In, "year"); year != 0 {
		flags["year"] = fmt.Sprint(year)
	}
	for _, report := range v.In.Digests("report") {
		flags["report"] = hex.EncodeToString(report.Sha256)
	}
	ProposeRows(v, v.Self.Id, s.Kind, flags)
}
