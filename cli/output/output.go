// Package output prints what a command answers: records and tables, for people, as JSON
// and as CSV.
package output

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/textfile"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Record is one thing with named values, in the order in which they show.
type Record struct {
	Title  string
	Names  []string
	Values []any
	// jsonOnly has keys that are kept for programs and not shown to people.
	jsonOnly *Record
}

// AddJSON adds a key to the JSON form alone, after all others.
func (r *Record) AddJSON(name string, value any) {
	if r.jsonOnly == nil {
		r.jsonOnly = &Record{}
	}
	r.jsonOnly.Add(name, value)
}

// Add puts a value behind the others.
func (r *Record) Add(name string, value any) {
	r.Names, r.Values = append(r.Names, name), append(r.Values, value)
}

// MarshalJSON keeps the order of the names.
func (r Record) MarshalJSON() ([]byte, error) {
	if r.jsonOnly != nil {
		r.Names, r.Values = slices.Concat(r.Names, r.jsonOnly.Names), slices.Concat(r.Values, r.jsonOnly.Values)
	}
	var b bytes.Buffer
	b.WriteByte('{')
	for i, name := range r.Names {
		if i > 0 {
			b.WriteByte(',')
		}
		value, err := json.Marshal(plain(r.Values[i]))
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(&b, "%q:%s", name, value)
	}
	b.WriteByte('}')
	return b.Bytes(), nil
}

// plain turns what JSON has no word for into text: hashes, days, money. Tonnes
// stay numbers.
func plain(v any) any {
	switch v := v.(type) {
	case []byte:
		return fmt.Sprintf("%x", v)
	case tx.Tonnes:
		return int64(v)
	case tx.Day:
		if v == 0 {
			return ""
		}
		return v.String()
	case Price:
		if v == 0 {
			return ""
		}
		return tx.Fen(v).String()
	case Missing:
		return nil
	case fmt.Stringer:
		return v.String()
	}
	return v
}

// Price is in fen a tonne; 0 is none, and shows as nothing.
type Price tx.Fen

// Cell is a value in a table for people.
func Cell(v any) string {
	switch v := v.(type) {
	case tx.Tonnes:
		return amount.Grouped(int64(v))
	case tx.Fen:
		return strings.TrimSuffix(amount.Yuan(v), " yuan")
	case Missing:
		return string(v)
	case Unset:
		return OrDash("")
	}
	return OrDash(field(v))
}

// field is a value in CSV.
func field(v any) string {
	switch v := plain(v).(type) {
	case []string:
		return strings.Join(v, " ")
	case Lines:
		return strings.Join(v, "; ")
	case string:
		return v
	case nil: // missing
		return ""
	default:
		return fmt.Sprint(v)
	}
}

// Print writes the record as a list of names and values, or as one JSON object.
// For people, what has parts of its own follows below.
func (r Record) Print(to io.Writer, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(to).Encode(r)
	}
	w := NewAligner(to)
	var below []int
	for i, name := range r.Names {
		name = Heading(name)
		switch v := r.Values[i].(type) {
		case Record, Verbatim:
			below = append(below, i)
		case []Record:
			if len(v) > 0 {
				below = append(below, i)
			}
		case Lines:
			for _, line := range v {
				fmt.Fprintf(w, "%s\t%s\n", name, line)
			}
		default:
			fmt.Fprintf(w, "%s\t%s\n", name, Cell(v))
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, i := range below {
		if _, err := fmt.Fprintf(to, "\n%s:\n", Heading(r.Names[i])); err != nil {
			return err
		}
		if err := printPart(to, r.Values[i]); err != nil {
			return err
		}
	}
	return nil
}

// Heading is a name as people read it.
func Heading(name string) string { return strings.ReplaceAll(name, "_", " ") }

// printPart writes a record, or records: as a table where all have the same
// names.
func printPart(to io.Writer, part any) error {
	var all []Record
	switch v := part.(type) {
	case Record:
		return v.Print(to, false)
	case Verbatim:
		_, err := io.WriteString(to, string(v))
		return err
	case []Record:
		all = v
	}
	t := Table{Columns: all[0].Names}
	for i, r := range all {
		if !slices.Equal(r.Names, t.Columns) || r.deep() {
			for k := range all {
				if k > 0 {
					fmt.Fprintln(to)
				}
				if err := all[k].Print(to, false); err != nil {
					return err
				}
			}
			return nil
		}
		t.Rows = append(t.Rows, all[i].Values)
	}
	return t.PrintRows(to)
}

// deep reports whether a value does not fit one cell.
func (r Record) deep() bool {
	return slices.ContainsFunc(r.Values, func(v any) bool {
		switch v.(type) {
		case Record, []Record, Lines, Verbatim:
			return true
		}
		return false
	})
}

// Verbatim is a text of several lines, each ended, that people copy.
type Verbatim string

// Missing says to people why there is no value; in JSON it is null.
type Missing string

// NotShown is what the reader may not see: it may be anything.
const NotShown = Missing("hidden")

// Unset is the text that JSON and CSV have for a field without a value. People see a dash.
type Unset string

// Lines are texts that people read one below the other.
type Lines []string

// Table is a list of things alike.
type Table struct {
	Name    string
	Columns []string
	Rows    [][]any
	Page    api.Page
	// Total is what the first page counted; nil behind a cursor.
	Total *uint64
	// Items is how many things the rows show where one has several rows; else 0.
	Items int
	// From is the height of the first page where --all read several at
	// different heights; else 0.
	From uint64
	// Text replaces the rows for people, if they are too wide for a table. Notes follow the rows. CSV and JSON have neither.
	Text, Notes Lines
}

func (t *Table) shown() int {
	if t.Items > 0 {
		return t.Items
	}
	return len(t.Rows)
}

// Row adds one with a value for each column.
func (t *Table) Row(values ...any) { t.Rows = append(t.Rows, values) }

// Hide replaces what the reader may not see of a page's rows, whose columns have the
// names of the API's fields, or what they are given as.
func (t *Table) Hide(rows int, hidden []string, names map[string]string) {
	for _, field := range hidden {
		i := slices.Index(t.Columns, cmp.Or(names[field], field))
		for _, row := range t.Rows[len(t.Rows)-rows:] {
			row[i] = NotShown
		}
	}
}

// Format says how a list is printed.
type Format struct {
	JSON, CSV bool
	// Excel makes CSV a file for Excel: it begins with a byte order mark, and all-digit credit codes are kept as text.
	// Do not use it with a terminal.Writer, which escapes the mark.
	Excel bool
}

// Print writes the table with its page: a list always says its height and whether it
// is complete, and how many items the whole has unless it begins behind a cursor.
func (t *Table) Print(to, errTo io.Writer, f Format) error {
	switch {
	case f.JSON:
		return t.printJSON(to)
	case f.CSV:
		if err := t.printCSV(to, f.Excel); err != nil {
			return err
		}
		_, err := fmt.Fprintln(errTo, t.extent())
		return err
	}
	if t.Text == nil {
		if err := t.PrintRows(to); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintln(to, strings.Join(slices.Concat(t.Text, t.Notes, Lines{t.extent()}), "\n"))
	return err
}

// PrintRows writes the table for people, without its page.
func (t *Table) PrintRows(to io.Writer) error {
	w := NewAligner(to)
	fmt.Fprintln(w, strings.ToUpper(strings.Join(t.Columns, "\t")))
	for _, row := range t.Rows {
		cells := make([]string, len(row))
		for i, v := range row {
			cells[i] = Cell(v)
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	return w.Flush()
}

// itemNouns names the items of the lists whose JSON key is not a plural noun.
var itemNouns = map[string]string{"money": "balances", "prepared": "prepared transactions", "voter_sets": "voter sets"}

// extent says how much of the list this is.
func (t *Table) extent() string {
	rest := "complete"
	if !t.Page.Complete {
		rest = "goes on: --cursor " + t.Page.Cursor + ", or --all"
	}
	at := fmt.Sprintf("at height %d", t.Page.Height)
	if t.From != 0 {
		at = fmt.Sprintf("read page by page at heights %d to %d", t.From, t.Page.Height)
	}
	of := ""
	if t.Total != nil {
		of = " of " + amount.Grouped(int64(*t.Total))
		if t.From != 0 {
			at += fmt.Sprintf(", counted at %d", t.From)
		}
	}
	items := cmp.Or(itemNouns[t.Name], t.Name)
	return fmt.Sprintf("%s%s %s %s; %s", amount.Grouped(int64(t.shown())), of, items, at, rest)
}

func (t *Table) printJSON(to io.Writer) error {
	items := make([]Record, len(t.Rows))
	for i, row := range t.Rows {
		items[i] = Record{Names: t.Columns, Values: row}
	}
	r := Record{}
	r.Add("height", t.Page.Height)
	if t.From != 0 {
		r.Add("height_of_first_page", t.From)
	}
	if t.Total != nil {
		r.Add("total", *t.Total)
	}
	r.Add("complete", t.Page.Complete)
	r.Add("cursor", t.Page.Cursor)
	r.Add(t.Name, items)
	return json.NewEncoder(to).Encode(r)
}

// printCSV writes a table in which no spreadsheet takes a text for a formula.
func (t *Table) printCSV(to io.Writer, forExcel bool) error {
	escape := table.EscapeFormula
	if forExcel {
		escape = table.Escape
		if _, err := io.WriteString(to, textfile.BOM); err != nil {
			return err
		}
	}
	all := [][]string{t.Columns}
	for _, row := range t.Rows {
		cells := make([]string, len(row))
		for i, v := range row {
			cells[i] = field(v)
			switch v.(type) {
			case tx.Tonnes, tx.Fen, Price, int64: // which may be negative
			default:
				cells[i] = escape(cells[i])
			}
		}
		all = append(all, cells)
	}
	return csv.NewWriter(to).WriteAll(all)
}

// OrDash is a dash for an empty text.
func OrDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// List is never null.
func List(all []string) []string {
	if all == nil {
		return []string{}
	}
	return all
}

// YesNo is a word for people.
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// ByName are the values by their names.
func (r Record) ByName() map[string]any {
	value := map[string]any{}
	for i, name := range r.Names {
		value[name] = r.Values[i]
	}
	return value
}
