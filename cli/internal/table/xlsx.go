package table

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/parse"

	"github.com/xuri/excelize/v2"
)

// workbook reads the cells of an .xlsx file (ECMA-376) as a stream. excelize's streaming reader does not tell dates
// from numbers or uncalculated formulas from empty cells, and its other reader allocates every cell up to the last
// one used, so that a small file can exhaust memory.
type workbook struct {
	archive  *zip.Reader
	unpacked uint64
	budget   budget
	strings  []string
	formats  []numberFormat // by style
	date1904 bool
}

var errUnpacked = fmt.Errorf("the workbook unpacks to more than %d MiB, the limit for a table: remove unused rows and sheets",
	maxUnpackedBytes>>20)

func readWorkbook(file []byte) ([]sheet, error) {
	archive, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, errors.New("the workbook is incomplete or damaged: save or copy it again")
	}
	w := &workbook{archive: archive}
	type entry struct{ name, id string }
	var entries []entry
	if w.part("xl/workbook.xml") == nil {
		return nil, errors.New("this is not an .xlsx workbook: open it in a spreadsheet and save it as .xlsx")
	}
	err = w.scan("xl/workbook.xml", func(_ *xml.Decoder, e *xml.StartElement) error {
		switch e.Name.Local {
		case "workbookPr":
			w.date1904 = isTrue(attribute(e, "date1904"))
		case "sheet":
			entries = append(entries, entry{attribute(e, "name"), attribute(e, "id")})
		}
		return nil
	})
	targets, byType := map[string]string{}, map[string]string{}
	err = errors.Join(err, w.scan("xl/_rels/workbook.xml.rels", func(_ *xml.Decoder, e *xml.StartElement) error {
		target, absolute := strings.CutPrefix(attribute(e, "Target"), "/")
		if !absolute {
			target = path.Join("xl", target)
		}
		targets[attribute(e, "Id")], byType[path.Base(attribute(e, "Type"))] = target, target
		return nil
	}))
	if err != nil {
		return nil, err
	}
	if err := errors.Join(w.readStrings(byType["sharedStrings"]), w.readStyles(byType["styles"])); err != nil {
		return nil, err
	}
	sheets := make([]sheet, len(entries))
	for i, e := range entries {
		sheets[i].name = e.name
		if err := w.readSheet(&sheets[i], targets[e.id]); err != nil {
			return nil, fmt.Errorf("sheet %s: %w", parse.Quote(e.name), err)
		}
	}
	return sheets, nil
}

func (w *workbook) part(name string) *zip.File {
	if i := slices.IndexFunc(w.archive.File, func(f *zip.File) bool { return strings.EqualFold(f.Name, name) }); i >= 0 {
		return w.archive.File[i]
	}
	return nil
}

// maxDepth bounds the nesting of XML elements.
const maxDepth = 64

// scan calls visit for each element of a part. If visit reads from the decoder, it must read to the element's end.
func (w *workbook) scan(name string, visit func(*xml.Decoder, *xml.StartElement) error) error {
	f := w.part(name)
	if f == nil {
		return fmt.Errorf("the workbook lacks its part %s: save it again", parse.Quote(name))
	}
	// archive/zip refuses a part that is longer than it declares.
	if w.unpacked += f.UncompressedSize64; f.UncompressedSize64 > maxUnpackedBytes || w.unpacked > maxUnpackedBytes {
		return errUnpacked
	}
	r, err := f.Open()
	if err != nil {
		return fmt.Errorf("the workbook is damaged (%w): save it again", err)
	}
	defer func() { _ = r.Close() }()
	d := xml.NewTokenDecoder(&shallow{decoder: xml.NewDecoder(&shortTokens{reader: r})})
	for {
		token, err := d.Token()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return fmt.Errorf("the workbook is damaged (%w): save it again", err)
		}
		if start, ok := token.(xml.StartElement); ok {
			if err := visit(d, &start); err != nil {
				return err
			}
		}
	}
}

// shallow refuses deeply nested XML.
type shallow struct {
	decoder *xml.Decoder
	depth   int
}

func (s *shallow) Token() (xml.Token, error) {
	token, err := s.decoder.RawToken()
	switch token.(type) {
	case xml.StartElement:
		if s.depth++; s.depth > maxDepth {
			return nil, errors.New("its XML is nested too deeply")
		}
	case xml.EndElement:
		s.depth--
	}
	return token, err
}

// shortTokens refuses XML with a very long text or tag, which the decoder would hold in memory.
type shortTokens struct {
	reader io.Reader
	run    int
}

func (s *shortTokens) Read(p []byte) (int, error) {
	n, err := s.reader.Read(p)
	if s.run += n; bytes.IndexByte(p[:n], '<') >= 0 {
		s.run = 0
	}
	if s.run > 1<<20 {
		return 0, fmt.Errorf("a cell is far longer than the limit of %d bytes", MaxCellBytes)
	}
	return n, err
}

func attribute(e *xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

func isTrue(s string) bool { return s == "1" || s == "true" }

// content reads to the end of a cell or a shared string. It returns the value, without phonetic guides, and whether
// there is a formula.
func content(d *xml.Decoder) (value string, formula bool, err error) {
	var text []byte
	for open := []string{""}; len(open) > 0; {
		token, err := d.Token()
		if err != nil {
			return "", false, fmt.Errorf("the workbook is damaged (%w): save it again", err)
		}
		switch token := token.(type) {
		case xml.StartElement:
			open, formula = append(open, token.Name.Local), formula || token.Name.Local == "f"
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			if in := open[len(open)-1]; (in == "t" || in == "v") && !slices.Contains(open, "rPh") && len(text) <= MaxCellBytes {
				text = append(text, token...)
			}
		}
	}
	return strings.ReplaceAll(string(text), "_x000D_", ""), formula, nil
}

func (w *workbook) readStrings(part string) error {
	if w.part(part) == nil {
		return nil
	}
	return w.scan(part, func(d *xml.Decoder, e *xml.StartElement) error {
		if e.Name.Local != "si" {
			return nil
		}
		if len(w.strings) == MaxCells {
			return errUnpacked
		}
		text, _, err := content(d)
		w.strings = append(w.strings, text)
		return err
	})
}

func (w *workbook) readStyles(part string) error {
	if w.part(part) == nil {
		return nil
	}
	custom, inCellStyles := map[string]numberFormat{}, false
	return w.scan(part, func(_ *xml.Decoder, e *xml.StartElement) error {
		switch id := attribute(e, "numFmtId"); e.Name.Local {
		case "numFmt":
			custom[id] = customFormat(attribute(e, "formatCode"))
		case "cellXfs", "cellStyleXfs":
			inCellStyles = e.Name.Local == "cellXfs"
		case "xf":
			format, ok := custom[id]
			if !ok {
				format = builtInFormat(id)
			}
			if inCellStyles {
				w.formats = append(w.formats, format)
			}
		}
		if len(w.formats)+len(custom) > MaxRows {
			return errUnpacked
		}
		return nil
	})
}

func (w *workbook) readSheet(s *sheet, part string) error {
	var current line
	column := 0
	flush := func() error {
		done := current
		current.cells = nil
		return w.budget.add(s, done)
	}
	err := w.scan(part, func(d *xml.Decoder, e *xml.StartElement) error {
		switch e.Name.Local {
		case "row":
			err := flush()
			number, bad := strconv.Atoi(attribute(e, "r"))
			if bad != nil || number <= current.number {
				number = current.number + 1
			}
			current, column = line{number: number, hidden: isTrue(attribute(e, "hidden"))}, 0
			return err
		case "c":
			column++
			if x, _, err := excelize.CellNameToCoordinates(attribute(e, "r")); err == nil {
				column = x
			}
			text, err := w.cell(d, e)
			switch {
			case err != nil || text == "":
				return err
			case column > MaxColumns:
				return errTooWide(current.number)
			}
			current.set(column-1, text)
		case "mergeCell":
			return errors.Join(flush(), w.merge(s, attribute(e, "ref")))
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

func (l *line) set(column int, text string) {
	l.cells = append(l.cells, make([]string, max(0, column+1-len(l.cells)))...)
	l.cells[column] = text
}

// cell returns the text of a cell as a CSV file would have it, but with all digits of a number.
func (w *workbook) cell(d *xml.Decoder, e *xml.StartElement) (string, error) {
	kind, style := attribute(e, "t"), attribute(e, "s")
	value, formula, err := content(d)
	switch {
	case err != nil:
		return "", err
	case value == "" && formula && kind != "str":
		return "", fmt.Errorf("cell %s has a formula without a result: open the workbook in a spreadsheet and save it", attribute(e, "r"))
	case value == "":
	case kind == "s":
		i, err := strconv.Atoi(value)
		if err != nil || i < 0 || i >= len(w.strings) {
			return "", errors.New("the workbook is damaged (a text is missing): save it again")
		}
		value = w.strings[i]
	case kind == "b":
		value = strconv.FormatBool(isTrue(value))
	case kind == "" || kind == "n":
		var format numberFormat
		if i, err := strconv.Atoi(style); err == nil && i >= 0 && i < len(w.formats) {
			format = w.formats[i]
		}
		value = format.show(value, w.date1904)
	}
	return parse.Trim(value), nil
}

// merge repeats the value of a merged range in the rows below its first.
func (w *workbook) merge(s *sheet, ref string) error {
	from, to, _ := strings.Cut(ref, ":")
	x, top, err1 := excelize.CellNameToCoordinates(from)
	_, bottom, err2 := excelize.CellNameToCoordinates(to)
	at, found := slices.BinarySearchFunc(s.lines, top, func(l line, number int) int { return l.number - number })
	if err1 != nil || err2 != nil || !found || s.lines[at].cell(x-1) == "" {
		return nil
	}
	for i := at + 1; i < len(s.lines) && s.lines[i].number <= bottom; i++ {
		l := &s.lines[i]
		if w.budget.cells += max(1, x-len(l.cells)); w.budget.cells > MaxCells {
			return errUnpacked
		}
		l.set(x-1, s.lines[at].cell(x-1))
		l.merged = append(l.merged, x-1)
	}
	return nil
}
