package domain

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"iter"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/choice"
	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/table"
	"carbonledger/state/rule"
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
	in := bulk.Input{Flags: flags, HashFile: Attachments(v).Sum, ParseKeys: form.ParseKeys}
	if SheetFailed(v, in.Read(kind, file.Name, file.Content, v.In.TableChoice())) {
		return
	}
	t := in.Table
	items, booked, err := kind.Plan(v.Ctx, v.Client, in)
	routed := RouteIssues(v, bulk.Operations(items)...)
	if err == nil && party == v.Self.Id {
		for i, no := range Refusals(v, bulk.Operations(items)) {
			bulk.Refuse(items[i:i+1], no)
			if t.Problems.Count >= table.MaxProblems {
				break
			}
		}
	}
	switch {
	case core.IsLedgerFailure(err):
		v.Fail(err)
	case errors.Join(err, t.Err()) != nil:
		rejectSheet(v, errors.Join(err, t.Err()))
	case len(items) == 0:
		v.In.Fail(SheetField, "没有需要登记的行：表格共%v行，其中%v行已在账本中。",
			"There is nothing to book. Rows in the file: %v. Already on the ledger: %v.", len(t.Rows), booked)
		if len(t.Notes) > 0 {
			v.Report = append(v.Report, &page.Message{Title: v.T("表格说明", "Notes on the spreadsheet"),
				Lines: form.Notes(v.Language, t.Notes)})
		}
	}
	from := signing.NewOrigin(v)
	from.Details = func(v *core.Visit) []page.Block {
		m := &page.Message{Title: v.T("%v：共%v行，本次办理%v行，此前已登记%v行。",
			"%v: %v rows. To sign now: %v. Booked before: %v.", file.Name, len(t.Rows), len(items), booked)}
		m.Lines = form.Notes(v.Language, t.Notes)
		return append(RoutedNote(v, routed), m)
	}
	signing.ProposeFor(v, party, bulk.Join(items), from)
}

// Refusals yields the index of every operation that the ledger would refuse, where a draft's own dry run stops at the
// first. The operations must not depend on each other. Refusals that concern the signers are left to the draft.
func Refusals(v *core.Visit, operations []tx.Operation) iter.Seq2[int, *tx.Rejection] {
	return func(yield func(int, *tx.Rejection) bool) {
		for next := 0; next < len(operations) && v.Err == nil; {
			group := draft.Split(operations[next:min(next+bulk.MostRows, len(operations))])[0]
			_, no, err := v.Drafts.Trial(v.Ctx, group...)
			v.Fail(err)
			if no == nil || no.Reason == tx.MissingRight || no.Reason == tx.WorkLimit || slices.Contains(bulk.SignerReasons, no.Reason) {
				next += len(group)
				continue
			}
			next += min(int(no.Operation)+1, len(group))
			if !yield(next-1, no) {
				return
			}
		}
	}
}

// SheetScreen takes the spreadsheet of an operation. Without one, the path's wildcard names it.
func SheetScreen(path, operation string) *core.Screen {
	requested := func(v *core.Visit) (name string, sheet *core.Sheet) {
		name = cmp.Or(operation, v.Request.PathValue("operation"))
		return name, v.Catalog.Action(name).Sheet
	}
	show := func(v *core.Visit) *page.Page {
		name, sheet := requested(v)
		if sheet != nil && v.In.Values.Has("template") {
			return sendTemplate(v, name, sheet.Kind)
		} else if core.SheetOf(v, name) == nil {
			return v.NotFound()
		}
		p := &page.Page{Title: sheet.Title.In(v.Language), Lead: v.Show(v.Catalog.Action(name).Fields["Entity"].Hint),
			Blocks: []page.Block{SheetForm(v, name)}}
		if p.Title == "" {
			p.Caption = v.T("按表格批量办理", "From a spreadsheet")
			p.Title = v.RuleName(rule.Named[name])
		}
		return p
	}
	return &core.Screen{Path: path, Show: show, Submit: func(v *core.Visit) {
		switch name, sheet := requested(v); {
		case core.SheetOf(v, name) == nil:
		case sheet.Kind == bulk.Calendar:
			proposeCalendar(v)
		default:
			ProposeRows(v, v.Self.Id, sheet.Kind, SheetFlags(v, name))
		}
	}}
}

func sendTemplate(v *core.Visit, name string, kind *bulk.Kind) *page.Page {
	var header []string
	for _, c := range kind.Columns {
		header = append(header, v.T(c.Chinese(), c.Name))
	}
	var content bytes.Buffer
	err := table.WriteCSV(&content, [][]string{header})
	return v.SendFile(name+".csv", content.Bytes(), err)
}

// SheetForm returns the form for an operation's spreadsheet.
func SheetForm(v *core.Visit, operation string) *page.Form {
	sheet := v.Catalog.Action(operation).Sheet
	fields := append([]page.Field{SheetInput(v, sheet.Hint.In(v.Language))}, flagInputs(v, operation)...)
	if slices.Contains(sheet.Kind.Flags, "report") {
		fields = append(fields, AttachmentInputs(v, v.T("核查报告", "Verification reports"))...)
		fields = append(fields, FoldedField(page.Field{Name: "report", Control: page.File,
			Label: v.T("所有行共用的核查报告", "One report for all rows")}, ""))
	}
	return &page.Form{Fields: append(fields, form.TableOptions(v.Language)...), Buttons: v.ContinueButton(),
		Back: page.Link{Text: v.T("下载空白表格", "Download a template"), Href: v.Link("tables/"+operation, "template", 1)}}
}

// flagInputs returns the inputs of an operation's own form that can apply to all rows, under the names of their flags.
func flagInputs(v *core.Visit, operation string) (inputs []page.Field) {
	kind, own := v.Catalog.Action(operation).Sheet.Kind, core.NewForm(v, rule.Named[operation])
	own.Omit("From", "To", "Role", "Sector") // their flags take other values
	if !HasCorrections(v) {
		own.Omit("Reason")
	}
	for _, f := range own.Generated.Fields(v.Language) {
		f.Name, f.Narrows, f.Dependent = strings.ToLower(f.Name), false, false
		if slices.ContainsFunc(kind.Columns, func(c table.Column) bool { return c.Name == f.Name }) {
			f = OptionalField(f, v.T("表格没有此列时在此填写，适用于所有行。如都填写，须一致。",
				"For all rows, if the spreadsheet has no such column. If both are given, they must agree."))
		} else if f.Name == "reason" {
			f = FoldedField(f, v.T("理由将予公开。", "It is published."))
		}
		if slices.Contains(kind.Flags, f.Name) {
			inputs = append(inputs, f)
		}
	}
	return inputs
}

// SheetFlags reads the values that a SheetForm gives for all rows.
func SheetFlags(v *core.Visit, operation string) map[string]string {
	flags := map[string]string{}
	for _, f := range flagInputs(v, operation) {
		read := form.Get[string]
		if f.Optional {
			read = form.Optional[string]
		}
		flags[f.Name] = read(v.In, f.Name)
	}
	if flags["stage"] != "" {
		flags["stage"] = choice.Stages.Word(form.Get[tx.Stage](v.In, "stage"))
	}
	for _, report := range v.In.Digests("report") {
		flags["report"] = hex.EncodeToString(report.Sha256)
	}
	return flags
}

// proposeCalendar reads a holiday file, all of whose rows make one operation.
func proposeCalendar(v *core.Visit) {
	file, year := v.In.File(SheetField), form.Get[tx.Year](v.In, "year")
	if v.In.Failed() {
		return
	}
	calendar, notes, err := bulk.Holidays(file.Name, file.Content, v.In.TableChoice(), year)
	calendar.Closed = slices.DeleteFunc(calendar.Closed, rule.Weekend)
	calendar.Year, v.In.Notes = year, notes
	if !SheetFailed(v, err) {
		signing.ProposeForm(&core.Form{Visit: v, Sender: v.Self.Id}, &calendar)
	}
}
