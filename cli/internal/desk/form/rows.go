package form

import (
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// A repeated field NAME is entered in the inputs NAME-ROW-COLUMN, and NAME-rows counts the rows. Without that count,
// NAME itself has one item on each line, as links fill it in.

const (
	countSuffix = "-rows"
	// spareRows is how many empty rows a form starts with, and how many its button adds.
	spareRows = 3
	// maxRowOptions bounds a list's options over all rows. Beyond it, a filled row offers only its own.
	maxRowOptions = 5000
)

// period is a row of a list of weekdays. It leaves out weekends, so working weekends are entered singly.
type period struct{ First, Last tx.Day }

func (s *slot) holdsDays() bool { return s.value.Type() == reflect.TypeFor[[]tx.Day]() }

// repeated reports whether a field is entered in rows.
func (s *slot) repeated() bool {
	_, isScalar := scalarOf(s.value.Type())
	return s.holdsDays() || s.value.Kind() == reflect.Slice && !isScalar && !isFile(s) && !s.Has(Long)
}

// newRow returns an empty item of a repeated field, and its inputs.
func (o *Operation) newRow(s *slot) (item reflect.Value, columns []slot) {
	item = reflect.New(s.value.Type().Elem()).Elem()
	if s.holdsDays() && s.field != "Working" {
		item = reflect.ValueOf(&period{}).Elem()
		last := Spec{Label: text("末日", "Last day"), Hint: text("只有一天的不填。", "Leave it empty for a single day.")}
		return item, []slot{
			{field: "First", Label: text("首日", "First day"), value: item.Field(0)},
			{field: "Last", Spec: last, value: item.Field(1), optional: true},
		}
	}
	if _, isScalar := scalarOf(item.Type()); isScalar {
		return item, []slot{{message: s.message, field: s.field, Label: s.Label, Is: s.Is, value: item}}
	}
	for i := range item.NumField() {
		if _, isScalar := scalarOf(item.Field(i).Type()); isScalar {
			column := o.Specs.slot(&o.Rule, item, i)
			column.optional = i > 0 && !column.Has(RequiredColumn)
			columns = append(columns, column)
		}
	}
	return item, columns
}

func cellName(s *slot, row int, column *slot) string {
	return fmt.Sprint(s.name, "-", row, "-", column.field)
}

// enteredRows returns the texts of a repeated field, including its empty rows.
func enteredRows(values url.Values, s *slot, columns []slot) (rows [][]string) {
	if values.Has(s.name + countSuffix) {
		count, _ := strconv.Atoi(values.Get(s.name + countSuffix)) // anything else is no row
		for row := range min(count, MaxParts) {
			cells := make([]string, len(columns))
			for i := range columns {
				cells[i] = parse.Trim(values.Get(cellName(s, row, &columns[i])))
			}
			rows = append(rows, cells)
		}
		return rows
	}
	lines := values.Get(s.name)
	if s.holdsDays() {
		lines = strings.NewReplacer(",", "\n", "..", "\t").Replace(lines)
	}
	for line := range strings.Lines(lines) {
		rows = append(rows, append(splitColumns(strings.TrimRight(line, "\r\n")), make([]string, len(columns))...))
	}
	return rows
}

func (o *Operation) rowsField(l page.Language, s *slot, f page.Field) page.Field {
	_, columns := o.newRow(s)
	rows := enteredRows(o.Values, s, columns)
	if len(rows) == 0 || o.Values.Get(page.RedisplayButton) == s.name {
		rows = append(rows, slices.Repeat([][]string{make([]string, len(columns))}, spareRows)...)
		if o.Values.Has(s.name + countSuffix) { // for a change of language
			o.Values.Set(s.name+countSuffix, strconv.Itoa(len(rows)))
		}
	}
	f.Control, f.Hint = page.Rows, l.T("不需要的行请留空。", "Leave rows that you do not need empty.")
	f.Rows = make([][]page.Field, len(rows))
	for i := range columns {
		blank := o.field(l, &columns[i])
		f.Dependent = f.Dependent || blank.Dependent
		for row, cells := range rows {
			cell := blank
			cell.Name, cell.Value = cellName(s, row, &columns[i]), parse.Trim(cells[i])
			if ticked, _ := parse.Bool(cell.Value); cell.Control == page.Checkbox && !ticked {
				cell.Value = ""
			}
			if cell.Value != "" && len(rows)*len(cell.Options) > maxRowOptions {
				cell.Options = slices.Clone(slices.DeleteFunc(slices.Clone(cell.Options),
					func(c page.Option) bool { return c.Value != "" && c.Value != cell.Value }))
			}
			o.keepValue(l, &cell, cell.Value)
			if row > 0 {
				cell.Hint = ""
			}
			f.Rows[row] = append(f.Rows[row], cell)
		}
	}
	return f
}

func (o *Operation) readRows(in *Input, s *slot, directory *directory) {
	_, columns := o.newRow(s)
	for row, cells := range enteredRows(in.Values, s, columns) {
		if strings.Join(cells, "") == "" {
			continue
		}
		item, columns := o.newRow(s)
		for i := range columns {
			columns[i].name = cellName(s, row, &columns[i])
			in.readValue(&columns[i], cells[i], directory)
		}
		if p, ok := item.Interface().(period); !ok {
			s.value.Set(reflect.Append(s.value, item))
		} else if p.First != 0 {
			s.value.Set(reflect.AppendSlice(s.value, reflect.ValueOf(in.daysOf(p, columns[1].name))))
		}
	}
	if days, ok := s.value.Addr().Interface().(*[]tx.Day); ok {
		slices.Sort(*days)
		*days = slices.Compact(*days)
	}
	if s.value.Len() == 0 && !s.optional {
		in.Fail(s.name, "请至少填写一行。", "Fill in at least one row.")
	}
}

func (in *Input) daysOf(p period, name string) []tx.Day {
	if p.Last == 0 {
		return []tx.Day{p.First}
	}
	days, err := parse.Days(p.First.String() + ".." + p.Last.String())
	if err != nil {
		in.Fail(name, "末日应在首日之后，且相隔不超过一年。", "The last day must follow the first within a year.")
	}
	return days
}
