package form

import (
	"errors"
	"strings"

	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// The fields that stand for a command's --sheet and --ignore-column.
const worksheetField, ignoreField = "worksheet", "ignore-column"

// TableOptions are the fields of every form that reads a table.
func TableOptions(l page.Language) []page.Field {
	return []page.Field{
		{Name: worksheetField, Label: l.T("工作表名称", "Name of the sheet"), Optional: true, Folded: true,
			Hint: l.T("多个工作表都有此表时填写。", "If several sheets of the workbook have such a table.")},
		{Name: ignoreField, Label: l.T("不读取的列", "Columns to ignore"), Control: page.Lines, Optional: true, Folded: true,
			Hint: l.T("每行填写一个表头，如“联系人”。", "One header on each line, such as Contact.")},
	}
}

// TableChoice returns a schema without columns that has the entered TableOptions.
func (in *Input) TableChoice() table.Schema {
	s := table.Schema{Sheet: parse.Trim(in.Values.Get(worksheetField)), InForm: true}
	for line := range strings.Lines(in.Values.Get(ignoreField)) {
		if line = parse.Fold(line); line != "" { // one header, or a list of them
			s.Ignore = append(s.Ignore, line)
			s.Ignore = append(s.Ignore, strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(",;、\t", r) })...)
		}
	}
	return s
}

// TableProblems lists a table's problems, and marks the option that would resolve them.
func (in *Input) TableProblems(err error) []string {
	var unknown []string
	if problems, ok := errors.AsType[*table.Problems](err); ok {
		for _, p := range problems.List {
			if p.UnknownHeader != "" {
				unknown = append(unknown, p.UnknownHeader)
			}
		}
	}
	if len(unknown) > 0 {
		in.Fail(ignoreField, "如果这些列无须登记，请在此填写：%v", "If these columns are not to be booked, enter them here: %v",
			strings.Join(unknown, in.Language.T("、", ", ")))
	}
	if errors.Is(err, table.ErrSelectSheet) {
		in.Fail(worksheetField, "请填写要读取的工作表。", "Enter the sheet to read.")
	}
	return Problems(in.Language, err)
}

// monitoredYears reads a table of a CCER project's values, as the commands do.
func (in *Input) monitoredYears(name string, file Upload, terms *tx.PublishMethodology) []tx.MonitoredYear {
	schema, values := in.TableChoice(), ccervalues.NewReader(terms)
	schema.Columns = ccervalues.Schema.Columns
	t, err := table.Parse(file.Name, file.Content, schema)
	if err == nil {
		err = values.AddTable(t)
		in.Notes = t.Notes
	}
	if err != nil {
		in.Fail(name, "%v", "%v", strings.Join(in.TableProblems(err), " "))
	}
	return values.Years()
}

// MonitoredYears reads the table of a CCER project's values in a file field.
func (in *Input) MonitoredYears(name string, terms *tx.PublishMethodology) []tx.MonitoredYear {
	return in.monitoredYears(name, in.File(name), terms)
}

// Rows returns the cells of each line of a field, typed with commas or pasted from a spreadsheet.
func (in *Input) Rows(name string) (rows [][]string) {
	for line := range strings.Lines(in.Values.Get(name)) {
		cells := splitColumns(strings.TrimRight(line, "\r\n"))
		if len(cells) == 0 && parse.Trim(line) != "" {
			in.Fail(name, "第%v行的引号有误，请更正。", "Correct the quotation marks in line %v.", len(rows)+1)
		}
		rows = append(rows, cells)
	}
	return rows
}
