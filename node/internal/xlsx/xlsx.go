// Package xlsx streams tables into an Office Open XML workbook (ECMA-376, part 1). A row is compressed into the file when
// it is added, so memory does not grow with the workbook. The same input gives the same bytes. See ADR 092.
package xlsx

import (
	"archive/zip"
	"compress/flate"
	"fmt"
	"io"
	"strconv"
	"time"
)

const (
	// MaxRows is the number of rows in a full sheet, including the header.
	MaxRows = 1 << 20
	// maxSheetBytes keeps a sheet below 4 GiB, from where Excel refuses a streamed ZIP entry.
	maxSheetBytes = 3 << 30
	// flushBytes of XML are compressed at once.
	flushBytes = 64 << 10
)

// Style is how a cell is shown: its position in the workbook's cellXfs.
type Style int

// The value of a Bool is 0 or 1. That of a Date or a Time counts days since 1899-12-30.
const (
	General Style = iota
	Text
	Bool
	Integer
	Grouped
	Money
	Date
	Time
	header
)

// Cell is a text or a decimal number, as its style says. The zero value is no cell.
type Cell struct {
	Style Style
	Value string
}

// Column has a heading, and a width in characters.
type Column struct {
	Heading string
	Width   int
}

// Writer writes one sheet after another. After an error, every call returns that error.
type Writer struct {
	zip *zip.Writer
	err error
	// part is the open entry of the archive, and xml what it has not received yet.
	part    io.Writer
	xml     []byte
	written int64

	sheets []*sheet
	open   *sheet
}

type sheet struct {
	name string
	// number names its part. letters name its columns.
	number  int
	letters []string
	rows    int
}

// New starts a workbook.
func New(to io.Writer) *Writer {
	w := &Writer{zip: zip.NewWriter(to)}
	w.zip.RegisterCompressor(zip.Deflate, func(to io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(to, flate.BestSpeed)
	})
	return w
}

// AddSheet ends the open sheet and starts another, whose header stays in sight and filters the rows.
// With front, the workbook opens at it.
func (w *Writer) AddSheet(name string, columns []Column, front bool) error {
	w.endSheet()
	s := &sheet{name: name, number: len(w.sheets) + 1}
	if front {
		w.sheets = append([]*sheet{s}, w.sheets...)
	} else {
		w.sheets = append(w.sheets, s)
	}
	w.open = s
	w.create(fmt.Sprintf("xl/worksheets/sheet%d.xml", s.number))
	w.xml = append(w.xml, sheetStart...)
	headings := make([]Cell, len(columns))
	for i, c := range columns {
		w.xml = fmt.Appendf(w.xml, `<col min="%d" max="%[1]d" width="%d" customWidth="1"/>`, i+1, c.Width)
		s.letters, headings[i] = append(s.letters, letters(i)), Cell{header, c.Heading}
	}
	w.xml = append(w.xml, "</cols><sheetData>"...)
	return w.row(headings, ` ht="32" customHeight="1"`)
}

// letters names a column: A for 0, AA for 26.
func letters(column int) string {
	last := string(rune('A' + column%26))
	if column < 26 {
		return last
	}
	return letters(column/26-1) + last
}

// Full reports whether the open sheet has that many rows, or is too large for more.
func (w *Writer) Full(rows int) bool { return w.open.rows >= rows || w.written >= maxSheetBytes }

// AddRow adds a cell for each column to the open sheet.
func (w *Writer) AddRow(cells []Cell) error { return w.row(cells, "") }

func (w *Writer) row(cells []Cell, attributes string) error {
	w.open.rows++
	number := strconv.Itoa(w.open.rows)
	b := appendAll(w.xml, `<row r="`, number, `"`, attributes, `>`)
	for i, c := range cells {
		if c == (Cell{}) {
			continue
		}
		b = appendAll(b, `<c r="`, w.open.letters[i], number, `" s="`, strconv.Itoa(int(c.Style)))
		switch c.Style {
		case Text, header:
			b = append(appendText(append(b, `" t="inlineStr"><is>`...), c.Value), "</is></c>"...)
		case Bool:
			b = appendAll(b, `" t="b"><v>`, c.Value, "</v></c>")
		default:
			b = appendAll(b, `"><v>`, c.Value, "</v></c>")
		}
	}
	if w.xml = append(b, "</row>"...); len(w.xml) >= flushBytes {
		w.flush()
	}
	return w.err
}

func appendAll(b []byte, texts ...string) []byte {
	for _, text := range texts {
		b = append(b, text...)
	}
	return b
}

func (w *Writer) endSheet() {
	if s := w.open; s != nil {
		w.xml = fmt.Appendf(w.xml, `</sheetData><autoFilter ref="A1:%s%d"/></worksheet>`, s.lastColumn(), s.rows)
	}
}

func (s *sheet) lastColumn() string { return s.letters[len(s.letters)-1] }

// create ends the open part and starts another.
func (w *Writer) create(name string) {
	w.flush()
	if w.err == nil {
		w.part, w.err = w.zip.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate})
	}
	w.xml, w.written = append(w.xml, `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>`+"\n"...), 0
}

func (w *Writer) flush() {
	if w.err == nil && len(w.xml) > 0 {
		_, w.err = w.part.Write(w.xml)
	}
	w.xml, w.written = w.xml[:0], w.written+int64(len(w.xml))
}

// Close completes the workbook, which says that it was created at the given time.
func (w *Writer) Close(created time.Time) error {
	w.endSheet()
	for _, p := range packageParts(w.sheets, created) {
		w.create(p.name)
		w.xml = append(w.xml, p.xml...)
	}
	w.flush()
	if w.err != nil {
		return w.err
	}
	return w.zip.Close()
}
