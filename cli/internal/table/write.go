package table

import (
	"encoding/csv"
	"errors"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"

	"github.com/xuri/excelize/v2"
)

var (
	// formula matches what a spreadsheet would evaluate, and text that starts like an escaped cell.
	formula  = regexp.MustCompile(`^['=+\-@\t\r\n＝＋－＠]`)
	negative = regexp.MustCompile(`^-\d+(\.\d+)?$`)
	// textFormula is how other programs keep Excel from rounding a code.
	textFormula = regexp.MustCompile(`^="([^"]*)"$`)
	code        = regexp.MustCompile(`^\d{18}$`)
)

// Escape returns text as a CSV cell that a spreadsheet keeps as it is. An apostrophe precedes text that would be evaluated as
// a formula, and an all-digit credit code, which would be rounded. Read removes it again.
func Escape(cell string) string {
	if code.MatchString(cell) {
		return "'" + cell
	}
	return EscapeFormula(cell)
}

// EscapeFormula is Escape for programs: it leaves credit codes as they are.
func EscapeFormula(cell string) string {
	if formula.MatchString(cell) {
		return "'" + cell
	}
	return cell
}

func unescape(cell string) string {
	switch {
	case strings.HasPrefix(cell, "'"):
		return parse.Trim(cell[1:])
	case strings.HasPrefix(cell, `="`):
		return textFormula.ReplaceAllString(cell, "$1")
	}
	return cell
}

// WriteCSV writes rows as UTF-8 with a byte order mark, without which Chinese Excel assumes GBK. Cells are escaped,
// except negative numbers.
func WriteCSV(w io.Writer, rows [][]string) error {
	if _, err := io.WriteString(w, textfile.BOM); err != nil {
		return err
	}
	out := csv.NewWriter(w)
	var record []string
	for _, row := range rows {
		record = record[:0]
		for _, cell := range row {
			if !negative.MatchString(cell) {
				cell = Escape(cell)
			}
			record = append(record, cell)
		}
		if err := out.Write(record); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

// WriteXLSX writes rows as a workbook with one sheet. Every column is formatted as text, so that Excel neither rounds
// nor evaluates what is there or is typed in later.
func WriteXLSX(w io.Writer, rows [][]string) (err error) {
	const sheetName, textFormat, columnWidth = "Sheet1", 49, 22
	f := excelize.NewFile()
	defer func() { err = errors.Join(err, f.Close()) }()
	width := 1
	for _, row := range rows {
		width = max(width, len(row))
	}
	style, err := f.NewStyle(&excelize.Style{NumFmt: textFormat})
	if err != nil {
		return err
	}
	last := letters(width - 1)
	if err := errors.Join(f.SetColStyle(sheetName, "A:"+last, style), f.SetColWidth(sheetName, "A", last, columnWidth)); err != nil {
		return err
	}
	for i := range rows {
		start, err := excelize.CoordinatesToCellName(1, i+1)
		if err != nil {
			return err
		}
		if err := f.SetSheetRow(sheetName, start, &rows[i]); err != nil {
			return err
		}
	}
	return f.Write(w)
}

// Write writes a workbook if the file name ends in .xlsx, and CSV otherwise.
func Write(w io.Writer, name string, rows [][]string) error {
	if strings.EqualFold(filepath.Ext(name), ".xlsx") {
		return WriteXLSX(w, rows)
	}
	return WriteCSV(w, rows)
}
