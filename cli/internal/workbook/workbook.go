// Package workbook writes .xlsx forms for people to fill in: typed cells, lists of allowed values, ranges and a frozen
// header.
package workbook

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"
)

// Kind decides how a cell is stored and shown.
type Kind int

const (
	// Label is shaded text that needs no input.
	Label Kind = iota
	// Heading is a cell of the header.
	Heading
	// Text is never rounded or evaluated.
	Text
	// Number has a decimal value.
	Number
	// Day has a value such as 2025-03-15.
	Day
)

// Cell is a value, and what may be typed in its place. The zero value is an empty label.
type Cell struct {
	Kind  Kind
	Value string
	// Choices fill a drop-down list.
	Choices []string
	// Min and Max bound a Number, if they are set.
	Min, Max string
}

// Sheet is a table whose first row is its header.
type Sheet struct {
	Name string
	// Widths are in digits; a Chinese character takes two.
	Widths []float64
	// Frozen is the number of columns that stay in view.
	Frozen int
	Rows   [][]Cell
	// English is for the messages about invalid input, which are otherwise Chinese.
	English bool
}

// ListSheet is the hidden sheet that holds the drop-down lists, which may be longer than a validation's 255 characters.
const ListSheet = "选项"

type writer struct {
	*excelize.File
	styles map[Kind]int
	// lists has the range of each list of choices.
	lists map[string]string
	err   error
}

func (w *writer) check(err error) {
	if w.err == nil {
		w.err = err
	}
}

// Write writes a workbook of at least one sheet.
func Write(to io.Writer, sheets []Sheet) error {
	w := &writer{File: excelize.NewFile(), styles: map[Kind]int{}, lists: map[string]string{}}
	w.addStyles()
	w.check(w.SetSheetName("Sheet1", sheets[0].Name))
	for _, s := range sheets[1:] {
		_, err := w.NewSheet(s.Name)
		w.check(err)
	}
	_, err := w.NewSheet(ListSheet)
	w.check(errors.Join(err, w.SetSheetVisible(ListSheet, false)))
	for i := range sheets {
		w.layOut(&sheets[i])
		w.fill(&sheets[i])
	}
	if w.err == nil {
		w.check(w.File.Write(to))
	}
	return errors.Join(w.err, w.Close())
}

func (w *writer) addStyles() {
	const textFormat = 49
	shade := func(colour string) excelize.Fill {
		return excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{colour}}
	}
	for kind, style := range []excelize.Style{
		Label: {Fill: shade("F0F2F4"), Alignment: &excelize.Alignment{Vertical: "center", WrapText: true}},
		Heading: {
			Fill: shade("1F4E5F"), Font: &excelize.Font{Family: "Calibri", Size: 11, Bold: true, Color: "FFFFFF"},
			Alignment: &excelize.Alignment{Horizontal: "center", Vertical: "center", WrapText: true},
		},
		Text:   {NumFmt: textFormat, Alignment: &excelize.Alignment{Vertical: "center", WrapText: true}},
		Number: {Alignment: &excelize.Alignment{Vertical: "center"}},
		Day:    {CustomNumFmt: new("yyyy-mm-dd"), Alignment: &excelize.Alignment{Vertical: "center"}},
	} {
		for _, side := range []string{"left", "right", "top", "bottom"} {
			style.Border = append(style.Border, excelize.Border{Type: side, Color: "C4C9CE", Style: 1})
		}
		id, err := w.NewStyle(&style)
		w.styles[Kind(kind)] = id
		w.check(err)
	}
}

// address names a cell. Columns and rows count from 0.
func (w *writer) address(column, row int, absolute ...bool) string {
	name, err := excelize.CoordinatesToCellName(column+1, row+1, absolute...)
	w.check(err)
	return name
}

func (w *writer) layOut(s *Sheet) {
	for i, width := range s.Widths {
		name, err := excelize.ColumnNumberToName(i + 1)
		w.check(errors.Join(err, w.SetColWidth(s.Name, name, name, width)))
	}
	panes := excelize.Panes{Freeze: true, XSplit: s.Frozen, YSplit: 1, TopLeftCell: w.address(s.Frozen, 1)}
	if panes.ActivePane = "bottomLeft"; s.Frozen > 0 {
		panes.ActivePane = "bottomRight"
	}
	w.check(w.SetPanes(s.Name, &panes))
	w.check(w.SetSheetProps(s.Name, &excelize.SheetPropsOptions{FitToPage: new(true)}))
	const digitsOnPage = 230
	total := 0.0
	for _, width := range s.Widths {
		total += width
	}
	w.check(w.SetPageLayout(s.Name, &excelize.PageLayoutOptions{
		Orientation: new("landscape"), FitToWidth: new(1 + int(total/digitsOnPage)), FitToHeight: new(0),
	}))
}

// rule is a cell's validation. Neighbours with the same rule share one range.
type rule struct {
	kind           Kind
	list, min, max string
}

func (w *writer) fill(s *Sheet) {
	for y, row := range s.Rows {
		w.check(w.SetRowHeight(s.Name, y+1, s.height(row)))
		for x := 0; x < len(row); {
			first, r := w.address(x, y), w.ruleOf(&row[x])
			for ; x < len(row) && w.ruleOf(&row[x]) == r; x++ {
				if row[x].Value != "" {
					w.check(w.SetCellValue(s.Name, w.address(x, y), row[x].stored()))
				}
			}
			last := w.address(x-1, y)
			w.check(w.SetCellStyle(s.Name, first, last, w.styles[r.kind]))
			w.validate(s, first+":"+last, r)
		}
	}
}

// height returns the points that a row needs for its wrapped texts. Not every program fits rows when it opens a file.
func (s *Sheet) height(row []Cell) float64 {
	const line, padding, mostLines = 15, 6, 20
	lines := 1.0
	for x, c := range row[:min(len(row), len(s.Widths))] {
		digits := (len(c.Value) + utf8.RuneCountInString(c.Value)) / 2 // a Chinese character has three bytes
		lines = max(lines, math.Ceil(float64(digits)/s.Widths[x]))
	}
	return line*min(lines, mostLines) + padding
}

// stored returns a cell's value in its type, or as text if a spreadsheet cannot hold that exactly.
func (c *Cell) stored() any {
	const exactDigits = 15
	switch c.Kind {
	case Number:
		if n, err := strconv.ParseFloat(c.Value, 64); err == nil && len(c.Value) <= exactDigits {
			return n
		}
	case Day:
		if day, err := time.Parse(time.DateOnly, c.Value); err == nil && day.Year() > 1900 {
			return day
		}
	}
	return c.Value
}

func (w *writer) ruleOf(c *Cell) rule {
	key := strings.Join(c.Choices, "\n")
	if column := len(w.lists); key != "" && w.lists[key] == "" {
		w.check(w.SetSheetCol(ListSheet, w.address(column, 0), &c.Choices))
		w.lists[key] = fmt.Sprintf("'%s'!%s:%s", ListSheet, w.address(column, 0, true), w.address(column, len(c.Choices)-1, true))
	}
	return rule{c.Kind, w.lists[key], c.Min, c.Max}
}

func (w *writer) validate(s *Sheet, cells string, r rule) {
	say := func(chinese, english string) string {
		if s.English {
			return english
		}
		return chinese
	}
	v := excelize.NewDataValidation(true)
	switch v.Sqref = cells; {
	case r.list != "":
		v.SetSqrefDropList(r.list)
		v.SetError(excelize.DataValidationErrorStyleStop, say("不是可选的值", "Not a choice"),
			say("请从下拉列表中选择。", "Choose from the list."))
	case r.kind == Day:
		const first, last = 367, 401_768 // the serial numbers of 1901-01-01 and 2999-12-31
		w.check(v.SetRange(first, last, excelize.DataValidationTypeDate, excelize.DataValidationOperatorBetween))
		v.SetError(excelize.DataValidationErrorStyleStop, say("不是有效日期", "Not a date"),
			say("请填写日期，如2025-03-15。", "Enter a date, such as 2025-03-15."))
	case r.min != "":
		// Only a warning, because the number may be in another unit.
		w.check(v.SetRange(r.min, r.max, excelize.DataValidationTypeDecimal, excelize.DataValidationOperatorBetween))
		v.SetError(excelize.DataValidationErrorStyleWarning, say("数值超出范围", "Out of range"),
			fmt.Sprintf(say("按模板的单位，应为%s至%s之间的数字。请核对数值和单位。",
				"In the template's unit, this is between %s and %s. Check the value and its unit."), r.min, r.max))
	default:
		return
	}
	w.check(w.AddDataValidation(s.Name, v))
}
