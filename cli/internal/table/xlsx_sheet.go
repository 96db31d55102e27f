package table

import (
	"cmp"
	"encoding/xml"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"

	"github.com/xuri/excelize/v2"
)

// sheetReader reads one sheet of a workbook.
type sheetReader struct {
	*workbook
	sheet  *sheet
	line   line
	column int // of the last cell, counted from 1
	// ranges are those of the current conditional format.
	ranges string
	// edited counts the bytes of the rows that were changed after they were read.
	edited int
	// arrayEnds has, by column, the last row of an array formula. Only the first cell of its range has the formula.
	arrayEnds []int
}

// errStaleSheet restarts the reading of a sheet, whose request for recalculation comes after its cells.
var errStaleSheet = bilingual.Errorf("工作表需要重新计算", "the sheet needs recalculation")

func (w *workbook) readSheet(s *sheet, part string) error {
	r, unpacked := &sheetReader{workbook: w, sheet: s}, w.unpacked
	s.shared = w.shared
	if s.preview {
		return w.stream(part, r.visit)
	}
	err := w.scan(part, r.visit)
	if errors.Is(err, errStaleSheet) {
		again := *w
		again.stale, again.unpacked, *s = true, unpacked, sheet{}
		return again.readSheet(s, part)
	} else if err != nil {
		return err
	}
	return w.readCaptions(s, part)
}

func (r *sheetReader) visit(p *parser, e *xml.StartElement) error {
	switch {
	case p.at("cols", "col") && isHidden(e, "width"):
		first, _ := strconv.Atoi(attribute(e, "min"))
		last, _ := strconv.Atoi(attribute(e, "max"))
		for i := max(first, 1); i <= min(last, MaxColumns) && len(r.sheet.hiddenColumns) < MaxColumns; i++ {
			r.sheet.hiddenColumns = append(r.sheet.hiddenColumns, i-1)
		}
	case p.at("worksheet", "sheetData"):
		return r.readRows(p)
	case p.at("worksheet", "sheetCalcPr") && needsRecalculation(e) && !r.stale && !r.sheet.preview:
		return errStaleSheet
	case p.at("mergeCells", "mergeCell"):
		return r.merge(areaOf(attribute(e, "ref")))
	case p.at("worksheet", "conditionalFormatting"):
		r.ranges = attribute(e, "sqref")
	case p.at("conditionalFormatting", "cfRule") && item(r.styles.conditional, attribute(e, "dxfId")):
		return r.markConditional()
	}
	return nil
}

func isHidden(e *xml.StartElement, size string) bool {
	return isTrue(attribute(e, "hidden")) || attribute(e, size) == "0"
}

func (r *sheetReader) readRows(p *parser) error {
	err := p.children(func(e *xml.StartElement) error {
		if !p.at("sheetData", "row") {
			return nil
		}
		number, err := strconv.Atoi(attribute(e, "r"))
		if err != nil || number < 1 {
			number = r.line.number + 1
		}
		r.line.number, r.line.cells, r.column = number, r.line.cells[:0], 0
		if err := p.children(func(e *xml.StartElement) error { return r.readCell(p, e) }); err != nil {
			return err
		}
		for column, end := range r.arrayEnds {
			if number <= end {
				r.line.at(column).fault = noResult
			}
		}
		if isHidden(e, "ht") && len(r.line.cells) > 0 {
			r.sheet.hiddenRows = append(r.sheet.hiddenRows, number)
		}
		return r.sheet.add(&r.line)
	})
	if err != nil {
		return err
	}
	rows := r.sheet.rows
	slices.Sort(r.sheet.hiddenRows)
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Compare(a.Number, b.Number) })
	for i := 1; i < len(rows); i++ {
		if n := strconv.Itoa(rows[i].Number); rows[i].Number == rows[i-1].Number {
			return errTwice(n + ":" + n)
		}
	}
	return p.children(func(e *xml.StartElement) error { // a sheet has only one grid
		if e.Name.Local == "sheetData" {
			return errTwice(e.Name.Local)
		}
		return r.visit(p, e)
	})
}

// storedCell is the content of the element c.
type storedCell struct {
	kind, value, formula string
	inline               *cell
	hasValue, hasFormula bool
}

func (r *sheetReader) readCell(p *parser, e *xml.StartElement) error {
	if !p.at("row", "c") {
		return nil
	}
	r.column++
	if x, _, err := excelize.CellNameToCoordinates(attribute(e, "r")); err == nil {
		r.column = x
	}
	stored := storedCell{kind: attribute(e, "t")}
	err := p.children(func(e *xml.StartElement) (err error) {
		switch e.Name.Local {
		case "v":
			stored.value, err = p.text()
			stored.value, stored.hasValue = strings.TrimSpace(stored.value), true
		case "f":
			stored.formula, err = p.text()
			stored.hasFormula = true
			r.sheet.doubtfulResults = !r.stale && (!r.calculated || r.imitatesExcel)
			r.noteArray(e)
		case "is":
			stored.inline = new(cell)
			*stored.inline, err = richText(p)
		}
		return err
	})
	c := r.show(&stored, r.styles.of(attribute(e, "s")))
	if err != nil || !c.filled() {
		return err
	}
	place := r.line.at(min(r.column-1, MaxColumns)) // sheet.add refuses a row that is too wide
	if place.filled() && r.column <= MaxColumns {
		return errTwice(letters(r.column-1) + strconv.Itoa(r.line.number))
	}
	*place = c
	return nil
}

// noteArray records the range that a stale formula fills. Each cell of a shared formula has its own element.
func (r *sheetReader) noteArray(formula *xml.StartElement) {
	if !r.stale || attribute(formula, "t") == "shared" {
		return
	}
	a := areaOf(attribute(formula, "ref"))
	r.arrayEnds = append(r.arrayEnds, make([]int, max(0, a.right+1-len(r.arrayEnds)))...)
	for column := a.left; column <= a.right; column++ {
		r.arrayEnds[column] = max(r.arrayEnds[column], a.bottom)
	}
}

// positiveFormula matches formulas whose result cannot be 0. LibreOffice may keep a placeholder when it saves a file.
var positiveFormula = regexp.MustCompile(`^=?[1-9][\d.]*(?:[+*/][1-9][\d.]*)*$`)

func (w *workbook) show(s *storedCell, st style) (c cell) {
	switch {
	case s.inline != nil && (s.kind == "inlineStr" || s.value == ""):
		c = st.format.showText(*s.inline)
	case s.value == "":
	case s.kind == "s":
		c = st.format.showText(w.shared.cell(s.value))
	case s.kind == "b":
		c.text = strconv.FormatBool(isTrue(s.value))
	case s.kind == "e":
		c = cell{text: s.value, fault: errorValue}
	case s.kind == "d":
		c = showISODate(s.value, st.format)
	case s.kind == "" || s.kind == "n":
		c = st.format.showNumber(s.value, w.date1904)
	default:
		c = st.format.showText(textCell(parse.Trim(unescapeXML(s.value))))
	}
	if st.struck && c.text != "" {
		c.fault = struckOut
	}
	if !s.hasFormula {
		return c
	}
	zero := s.inline == nil && s.kind != "s" && strings.Trim(s.value, "0.") == ""
	missing := s.inline == nil && s.value == "" && (s.kind != "str" || !s.hasValue)
	if w.stale || missing || zero && (!w.calculated || positiveFormula.MatchString(s.formula)) {
		c.fault = noResult
	}
	if missing && (strings.Contains(s.formula, `"`) || st.format.showNumber("1", false).flags&formatUnit != 0) {
		c.flags |= unseenUnit
	}
	return c
}

// showISODate shows a date of a strict workbook, which stores it as text.
func showISODate(value string, f *numberFormat) cell {
	const unixEpoch, secondsPerDay = 25569, 86400
	for _, layout := range []string{"2006-01-02T15:04:05", time.DateOnly} {
		t, err := time.Parse(layout, strings.TrimSuffix(value, "Z"))
		if s, _ := f.sectionFor(unixEpoch); err == nil && s.date != "" {
			return s.showDate(unixEpoch+float64(t.Unix())/secondsPerDay, false)
		}
	}
	return cell{text: strings.TrimSuffix(value, "Z")}
}
