package table

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"
)

// maxLineBytes bounds a line before it is split, because splitting costs memory for each separator.
const maxLineBytes = 64 << 10

// readDelimited reads a text file with the separator that gives the best header.
func readDelimited(content []byte, m *matcher) ([]sheet, error) {
	text, err := textfile.Decode(content)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")) {
		return nil, errors.New("this is an HTML or XML document: open it in a spreadsheet and save it as .xlsx")
	}
	if err := checkLineLengths(text); err != nil {
		return nil, err
	}
	separator, best := ',', 0
	for _, candidate := range ",\t;，；|" {
		start, _ := split(text[:min(len(text), 4*maxLineBytes)], candidate, maxTitleRows) // an error comes up again below
		if _, score := m.findHeader(start.lines); score > best {
			separator, best = candidate, score
		}
	}
	s, err := split(text, separator, MaxRows+1)
	return []sheet{s}, err
}

// checkLineLengths treats a quoted cell with line breaks as part of one line.
func checkLineLengths(text []byte) error {
	number, first, size, quotes := 0, 1, 0, 0
	for l := range bytes.Lines(text) {
		number, size, quotes = number+1, size+len(l), quotes+bytes.Count(l, []byte(`"`))
		if size > maxLineBytes {
			return fmt.Errorf("line %d is longer than %d bytes or has an unclosed quotation mark; a cell may have %d bytes",
				first, maxLineBytes, MaxCellBytes)
		}
		if quotes%2 == 0 {
			first, size = number+1, 0
		}
	}
	return nil
}

// split reads up to the given number of rows that are not empty.
func split(text []byte, separator rune, rows int) (s sheet, err error) {
	r := csv.NewReader(bytes.NewReader(text))
	r.Comma, r.FieldsPerRecord, r.ReuseRecord, r.TrimLeadingSpace = separator, -1, true, separator != '\t'
	var b budget
	for breaks := 0; len(s.lines) < rows; {
		record, err := r.Read()
		if err == io.EOF {
			break
		}
		if syntax := new(csv.ParseError); errors.As(err, &syntax) {
			return s, fmt.Errorf("row %d has a stray or unclosed quotation mark: put the cell in quotes and double those inside it",
				syntax.StartLine-breaks)
		} else if err != nil {
			return s, err
		}
		number, _ := r.FieldPos(0)
		number -= breaks // a spreadsheet shows a cell with line breaks in one row
		width := 0
		for i, cell := range record {
			breaks += strings.Count(cell, "\n")
			if record[i] = unescape(parse.Trim(cell)); record[i] != "" {
				width = i + 1
			}
		}
		if err := b.add(&s, line{number: number, cells: slices.Clone(record[:width])}); err != nil {
			return s, err
		}
	}
	return s, nil
}
