package statement

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/workbook"
	"carbonledger/cli/output"
	"carbonledger/internal/movement"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// Formats are the values of --format.
const Formats = "text, csv, xlsx or html"

// Target is where and how a statement is written: the values of --format and --out.
type Target struct{ Format, Out string }

// Check refuses what Write could not write.
func (t Target) Check(asJSON bool) error {
	switch {
	case !slices.Contains([]string{"text", "csv", "xlsx", "html"}, t.Format):
		return exit.Usage(fmt.Errorf("--format %q: use %s", t.Format, Formats))
	case asJSON && t.Format != "text":
		return exit.Usage(errors.New("give --json or --format"))
	case t.Format == "xlsx" && t.Out == "":
		return exit.Usage(errors.New("--format xlsx writes a file: name it with --out"))
	}
	return nil
}

// Write writes a statement under a heading that says whose it is and how far it is proven. Only the text has the
// appendix, which may be nil. If the statement goes to a file or is CSV, the heading and the balances also go to notes.
func (t Target) Write(to, notes io.Writer, heading output.Record, s *Statement, asJSON bool, appendix func(io.Writer) error) error {
	var file bytes.Buffer
	if t.Out != "" {
		to = &file
	}
	var err error
	balances, list := s.Tables()
	switch {
	case asJSON:
		heading.AddJSON(balances.Name, records(balances))
		heading.AddJSON(list.Name, records(list))
		err = heading.Print(to, true)
	case t.Format == "csv":
		err = list.Print(to, io.Discard, output.Format{CSV: true, Excel: t.Out != ""})
	case t.Format == "xlsx":
		err = workbook.Write(to, []workbook.Sheet{sheet(asTable(heading)), sheet(balances), sheet(list)})
	case t.Format == "html":
		err = page.Execute(to, []*output.Table{asTable(heading), balances, forPeople(list)})
	default:
		err = printText(to, heading, balances, forPeople(list))
		if err == nil && appendix != nil {
			err = appendix(to)
		}
	}
	if err == nil && t.Out != "" {
		err = durable.Create(t.Out, file.Bytes(), 0o600)
	}
	if err != nil || t.Out == "" && t.Format != "csv" {
		return err
	}
	return printText(notes, heading, balances)
}

func records(t *output.Table) []output.Record {
	all := make([]output.Record, len(t.Rows))
	for i, row := range t.Rows {
		all[i] = output.Record{Names: t.Columns, Values: row}
	}
	return all
}

func asTable(r output.Record) *output.Table {
	t := &output.Table{Name: "statement", Columns: []string{"item", "value"}}
	for i, name := range r.Names {
		t.Row(strings.TrimSpace(chinese[name]+" "+output.Heading(name)), output.Cell(r.Values[i]))
	}
	return t
}

// forPeople leaves out the columns that only programs need, so that the rest fits a page.
func forPeople(t *output.Table) *output.Table {
	narrow := &output.Table{Name: t.Name, Rows: make([][]any, len(t.Rows))}
	for column, name := range t.Columns {
		if slices.Contains([]string{"account", "reference", "trade_day", "trade_number"}, name) {
			continue
		}
		narrow.Columns = append(narrow.Columns, name)
		for i, row := range t.Rows {
			narrow.Rows[i] = append(narrow.Rows[i], withoutZone(row[column]))
		}
	}
	return narrow
}

// withoutZone shortens an instant to its day and second in China Standard Time.
func withoutZone(cell any) any {
	if at, ok := cell.(tx.Instant); ok {
		return strings.Replace(at.String()[:len("2006-01-02T15:04:05")], "T", " ", 1)
	}
	return cell
}

func printText(to io.Writer, heading output.Record, tables ...*output.Table) error {
	err := heading.Print(to, false)
	for _, t := range tables {
		_, blankErr := fmt.Fprintln(to)
		err = errors.Join(err, blankErr, t.PrintRows(to))
	}
	return err
}

func sheet(t *output.Table) workbook.Sheet {
	const width, valueWidth = 20, 100
	s := workbook.Sheet{Name: chinese[t.Name] + " " + t.Name, Rows: make([][]workbook.Cell, 1, 1+len(t.Rows))}
	for _, name := range t.Columns {
		s.Rows[0] = append(s.Rows[0], workbook.Cell{Kind: workbook.Heading, Value: chinese[name] + " " + name})
		if name == "value" {
			s.Widths = append(s.Widths, valueWidth)
		} else {
			s.Widths = append(s.Widths, width)
		}
	}
	for _, row := range t.Rows {
		cells := make([]workbook.Cell, len(row))
		for i, value := range row {
			cells[i].Kind = workbook.Text
			if isNumber(value) {
				cells[i].Kind = workbook.Number
			}
			if value != none {
				cells[i].Value = fmt.Sprint(withoutZone(value))
			}
		}
		s.Rows = append(s.Rows, cells)
	}
	return s
}

func isNumber(cell any) bool {
	switch cell.(type) {
	case tx.Tonnes, tx.Fen, int64, uint64:
		return true
	}
	return false
}

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"cell": output.Cell, "isNumber": isNumber, "english": output.Heading,
	"chinese": func(name string) string { return chinese[name] },
	"kind":    func(kind string) string { return movement.Chinese[kind] },
}).Parse(pageText + output.PageText))

// chinese names the tables and their columns.
var chinese = map[string]string{
	"statement": "对账单", "item": "项目", "value": "内容",
	"verdict": "结论", "party": "账户", "from": "起始日", "to": "截止日",
	"from_close_of": "自该日收市", "to_close_of": "至该日收市",
	"from_time": "起始时点", "to_time": "截止时点", "not_included": "不含截止时点后的入账",
	"to_end_of": "至该日24时", "proven_by": "所依据的状态根",
	"to_height": "至高度", "entries_before": "此前笔数", "entries": "笔数", "ids_and_signatures": "标识与签名", "extracts": "摘录数",
	"annex": "附件", "log": "账本日志", "last_entry_at": "末笔时间", "read_at": "查询时间", "height": "高度",
	"balances": "余额", "instrument": "品种", "unit": "单位", "opening": "期初", "increase": "增加", "decrease": "减少", "closing": "期末",
	"movements": "明细", "time": "北京时间", "registration_number": "登记号", "kind": "类别", "account": "账户", "counterparty": "对方",
	"tonnes": "吨", "yuan": "元", "price_yuan": "单价", "fee_yuan": "手续费", "tonnes_after": "持有余额", "yuan_after": "资金余额",
	"document": "文号", "reference": "参考号", "signers": "签署人", "trade_day": "成交日", "trade_number": "成交序号",
}
