package emission

import (
	"cmp"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/internal/workbook"
	"carbonledger/state/edition"
	"carbonledger/state/formula"
	"carbonledger/tx"
)

// gridRow has the cells of a row by the names of their columns.
type gridRow map[string]workbook.Cell

type gridTab struct {
	name    string
	columns []string
	frozen  int
	rows    []gridRow
}

// Columns in the order in which they are written.
const (
	statedHeader = "facility field unit value description"
	planHeader   = "field source rank method meter missing_rule"
	seriesHeader = "every_month 1 2 3 4 5 6 7 8 9 10 11 12 description " +
		"method rank meter mark laboratory calibrated calibrated_to accuracy accuracy_found corrected"
	monthsHeader = "facility item field unit " + seriesHeader
	csvHeader    = "part facility item field unit value " + seriesHeader + " source missing_rule"
)

var columnWidths = map[string]float64{
	"facility": 10, "item": 14, "field": 28, "unit": 13, "value": 26, "every_month": 15, "description": 38, "rank": 8,
	"laboratory": 22, "calibrated_to": 15, "source": 32, "missing_rule": 46,
}

func label(text string) workbook.Cell { return workbook.Cell{Value: text} }

func typed(text string) workbook.Cell { return workbook.Cell{Kind: workbook.Text, Value: text} }

// writeGrid returns the number of rows below the headers.
func (b *blank) writeGrid(w io.Writer, name string) (rows int, err error) {
	facilities := gridTab{name: tabFacilities, columns: strings.Fields(statedHeader), rows: []gridRow{
		{"field": label(b.say(dataYearField.Chinese, "data year")), "value": label(fmt.Sprint(int(b.year)))},
	}}
	plan := gridTab{name: tabPlan, columns: strings.Fields(planHeader), frozen: 1, rows: b.planRows()}
	months := gridTab{name: tabMonths, columns: strings.Fields(monthsHeader), frozen: 4}
	year := gridTab{name: tabYear, columns: facilities.columns}
	for _, f := range b.facilities {
		facilities.rows = append(facilities.rows, gridRow{
			"facility": label(f.Facility), "field": label(b.say(sectorField.Chinese, fieldSector)),
			"value": b.cellOf(input{field: &sectorField}, word(f.Sector)),
		})
		facilities.rows = append(facilities.rows, b.statedRows(f, periodFacility, f.Values)...)
		months.rows = append(months.rows, b.monthRows(f)...)
		year.rows = append(year.rows, b.statedRows(f, periodYear, f.stated)...)
	}
	tabs := []gridTab{facilities, plan, months, year}
	for _, tab := range tabs {
		rows += len(tab.rows)
	}
	if !isWorkbook(name) {
		return rows, table.WriteCSV(w, b.oneTable(tabs))
	}
	sheets := []workbook.Sheet{b.helpSheet()}
	for _, tab := range tabs {
		sheets = append(sheets, tab.sheet(b.language))
	}
	return rows, workbook.Write(w, sheets)
}

func (b *blank) helpSheet() workbook.Sheet {
	title := workbook.Cell{Kind: workbook.Heading,
		Value: fmt.Sprintf(b.say("%d年度温室气体排放数据填报表", "Greenhouse gas emission data for %d"), b.year)}
	s := workbook.Sheet{Name: b.tab(tabHelp), Widths: []float64{125}, Rows: [][]workbook.Cell{{title}}}
	for _, remark := range b.remarks {
		s.Rows = append(s.Rows, []workbook.Cell{typed(b.say("请注意："+remark.Chinese(), "Note: "+remark.String()))})
	}
	for i, line := range helpLines {
		s.Rows = append(s.Rows, []workbook.Cell{label(fmt.Sprintf("%d. %s", i+1, b.say(line, englishHelpLines[i])))})
	}
	return s
}

func (t *gridTab) sheet(l language) workbook.Sheet {
	const usualWidth = 12
	s := workbook.Sheet{Name: l.tab(t.name), English: l.English, Frozen: t.frozen, Rows: make([][]workbook.Cell, 1+len(t.rows))}
	for _, column := range t.columns {
		header := l.header(column)
		if strings.HasPrefix(column, "accuracy") {
			header += l.say("（%）", " (%)")
		}
		s.Widths = append(s.Widths, cmp.Or(columnWidths[column], usualWidth))
		s.Rows[0] = append(s.Rows[0], workbook.Cell{Kind: workbook.Heading, Value: header})
		for i, row := range t.rows {
			s.Rows[i+1] = append(s.Rows[i+1], row[column])
		}
	}
	return s
}

// oneTable joins the tabs for a CSV file.
func (b *blank) oneTable(tabs []gridTab) (lines [][]string) {
	all := gridTab{columns: strings.Fields(csvHeader)}
	for _, tab := range tabs {
		for _, row := range tab.rows {
			row["part"], all.rows = label(b.tab(tab.name)), append(all.rows, row)
		}
	}
	for _, row := range all.sheet(b.language).Rows {
		var line []string
		for _, c := range row {
			line = append(line, c.Value)
		}
		lines = append(lines, line)
	}
	return lines
}

// cellOf returns the cell for an input, with a value as the ledger writes it.
func (b *blank) cellOf(in input, value string) workbook.Cell {
	c := typed(b.say(emissionname.Value(in.field, value), value))
	switch in.field.Type {
	case tx.TextField:
		c.Choices = b.choices(in.field.Words...)
	case tx.TruthField:
		c.Choices = b.choices("yes", "no")
	case tx.DayField:
		c.Kind = workbook.Day
	default:
		shown := func(n *big.Rat) string {
			if in.field.Unit == fraction {
				n = new(big.Rat).Mul(n, big.NewRat(100, 1))
			}
			return formula.Format(n)
		}
		c.Kind = workbook.Number
		if n, ok := formula.ParseNumber(value); ok {
			c.Value = shown(n)
		}
		if least, most, ok := b.edition.Range(in.form.Id, in.field.Id); ok {
			c.Min, c.Max = shown(least), shown(most)
		}
	}
	return c
}

// rowOf returns the cells that name an input.
func (b *blank) rowOf(f *sheetFacility, in input) gridRow {
	unit, hint := emissionname.UnitOf(in.field, in.item), ""
	if unit = b.say(emissionname.Unit(unit), unit); unit == fraction {
		unit = "%"
	}
	switch method := emissionname.FindField(in.form, in.field.Id+"_method"); {
	case in.field.Id == openingStock:
		hint = b.say("留空时取上月的期末库存", "If empty, last month's closing stock")
	case method != nil:
		hint = b.say("“"+method.Chinese+"”为实测时填写", "Needed if the "+emissionname.English(method)+" is measured")
	}
	name := b.fieldName(in.form, in.field)
	if !essential(in) {
		name += b.say(ifApplicable, englishIfApplicable)
	}
	return gridRow{
		"facility": label(f.Facility), "field": label(name), "unit": label(unit),
		"description": label(hint),
	}
}

func (b *blank) statedRows(f *sheetFacility, period string, values []tx.FiledValue) (rows []gridRow) {
	for _, in := range inputsOf(formOf(b.edition, f.Sector, period), "") {
		if value := edition.ValueOf(values, in.path()); value != "" || !superseded(in) {
			row := b.rowOf(f, in)
			row["value"], rows = b.cellOf(in, value), append(rows, row)
		}
	}
	return rows
}

func (b *blank) planRows() (rows []gridRow) {
	for _, p := range b.edition.Parameters(b.sectors()) {
		item, rank := b.planned(p.Id), workbook.Cell{Kind: workbook.Number, Min: "1", Max: "9"}
		if item.Rank > 0 {
			rank.Value = fmt.Sprint(item.Rank)
		}
		if p.Planned || b.optional || item.Parameter != "" {
			rows = append(rows, gridRow{
				"field":  label(b.say(emissionname.Parameter(&p), emissionname.EnglishParameter(&p))),
				"source": typed(item.Source), "rank": rank,
				"method": b.cellOf(input{field: &planMethod}, item.Method), "meter": typed(item.Meter),
				"missing_rule": typed(item.MissingRule),
			})
		}
	}
	return rows
}

// spareItems stand for the lists that a sector's usual items lack.
var spareItems = map[tx.Sector]string{tx.Cement: "substitutes.carbide-slag"}

func (b *blank) monthRows(f *sheetFacility) (rows []gridRow) {
	top := formOf(b.edition, f.Sector, "")
	choices := map[*tx.EditionForm][]string{}
	for _, item := range emissionname.Items(b.edition, top) {
		form, _ := itemForm(b.edition, top, item)
		choices[form] = append(choices[form], b.itemName(item))
	}
	// A row can only be copied from another of its kind, and rows without numbers file nothing.
	if spare := spareItems[f.Sector]; spare != "" && !slices.ContainsFunc(f.items, func(item string) bool {
		return emissionname.ItemOf(item) == emissionname.ItemOf(spare)
	}) {
		f = new(*f)
		f.items = append(slices.Clip(f.items), spare)
	}
	for _, in := range b.monthInputs(f) {
		if !b.offers(in) && readingOf(f.usual, in.path()) == nil {
			continue
		}
		item := workbook.Cell{Value: b.itemName(in.item), Choices: choices[in.form]}
		if in.form.Id == clinkerForm && essential(in) {
			item.Value = b.say(clinker, englishClinker)
		} else if !slices.Contains(item.Choices, item.Value) {
			item.Value = in.item
		}
		for _, row := range b.seriesRows(f, in) {
			row["item"], rows = item, append(rows, row)
		}
	}
	return append(rows, b.filesRow(f))
}

// seriesRows returns the row of a monthly input, and those of its facts that change every month.
func (b *blank) seriesRows(f *sheetFacility, in input) []gridRow {
	row, usual := b.rowOf(f, in), readingOf(f.usual, in.path())
	rows := []gridRow{row}
	row["every_month"] = b.cellOf(in, usual.GetValue())
	for i, readings := range f.months {
		value := readingOf(readings, in.path()).GetValue()
		if value == usual.GetValue() {
			value = ""
		}
		row[strconv.Itoa(i+1)] = b.cellOf(in, value)
	}
	if in.field.Origin != tx.OriginMeasured {
		return rows
	}
	for _, fact := range inputsOf(b.edition.Form("value"), "") {
		id := fact.field.Id
		if value := edition.ValueOf(usual.GetFacts(), id); !demanded(in, fact) || !slices.ContainsFunc(factColumns,
			func(c table.Column) bool { return c.Name == id }) {
			row[id] = b.cellOf(fact, value)
		} else {
			rows = append(rows, b.factRow(f, in, fact, value))
		}
	}
	return rows
}

// factRow gives a fact that a rule demands a row of its own, where it cannot be overlooked.
func (b *blank) factRow(f *sheetFacility, of, fact input, usual string) gridRow {
	row := b.rowOf(f, of)
	row["field"], row["unit"] = label(b.fieldName(of.form, of.field)+b.say("：", ": ")+b.header(fact.field.Id)), label("")
	if !slices.Contains(monthlyFacts, fact.field.Id) {
		row["every_month"] = b.cellOf(fact, usual)
	}
	for i, readings := range f.months {
		value := edition.ValueOf(readingOf(readings, of.path()).GetFacts(), fact.field.Id)
		if value == usual {
			value = ""
		}
		row[strconv.Itoa(i+1)] = b.cellOf(fact, value)
	}
	return row
}

func (b *blank) filesRow(f *sheetFacility) gridRow {
	row := gridRow{
		"facility": label(f.Facility), "field": label(b.header("file")), "every_month": typed(""),
		"description": label(b.say("适用于本设施当月的全部实测值", "For all measured values of the month")),
	}
	for i, readings := range f.months {
		row[strconv.Itoa(i+1)] = typed(strings.Join(fileNames(readings), ";"))
	}
	return row
}
