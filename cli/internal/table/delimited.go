package table

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
)

// separators are the characters that may separate the cells of a text file.
const separators = ",\t;，；|"

// maxLineBytes bounds a line before it is split, because splitting costs memory for each separator.
const maxLineBytes = 64 << 10

// openDelimited opens a text file, which is decoded as it is read.
func openDelimited(content []byte) ([]*tab, error) {
	text, err := textfile.Detect(content)
	if err != nil {
		return nil, err
	}
	if start, _ := io.ReadAll(io.LimitReader(text.Reader(), 1024)); bytes.HasPrefix(bytes.TrimSpace(start), []byte("<")) {
		return nil, bilingual.Errorf("这是HTML或XML文件，请在表格软件中打开并另存为.xlsx",
			"this is an HTML or XML document: open it in a spreadsheet and save it as .xlsx")
	}
	read := func(m *matcher, s *sheet) error {
		if !s.preview {
			s.rows = make([]Row, 0, min(MaxRows, 1+bytes.Count(content, []byte("\n"))))
		}
		return split(text.Reader(), separatorOf(text.Reader, m), s)
	}
	top := func(m *matcher) ([]line, error) { return preview(func(s *sheet) error { return read(m, s) }) }
	return []*tab{{top: top, read: read}}, nil
}

// separatorOf returns the separator that gives the best header.
func separatorOf(text func() io.Reader, m *matcher) rune {
	separator, best := ',', 0
	for _, candidate := range separators {
		// An error comes up again when the file is read.
		lines, _ := preview(func(s *sheet) error { return split(io.LimitReader(text(), 4*maxLineBytes), candidate, s) })
		if _, score := m.findHeader(lines); score > best {
			separator, best = candidate, score
		}
	}
	return separator
}

// shortLines refuses a long line. A quoted cell with line breaks is part of one line.
type shortLines struct {
	reader              io.Reader
	breaks, first, size int
	quoted              bool
}

func (s *shortLines) Read(p []byte) (int, error) {
	n, err := s.reader.Read(p)
	for i, c := range p[:n] {
		switch s.size++; {
		case s.size > maxLineBytes:
			return i, bilingual.Errorf("第%d行超过%d字节或有未闭合的引号；每个单元格最多%d字节",
				"line %d is longer than %d bytes or has an unclosed quotation mark; a cell may have %d bytes",
				s.first+1, maxLineBytes, MaxCellBytes)
		case c == '"':
			s.quoted = !s.quoted
		case c == '\n':
			if s.breaks++; !s.quoted {
				s.first, s.size = s.breaks, 0
			}
		}
	}
	return n, err
}

func split(text io.Reader, separator rune, s *sheet) error {
	var l line
	s.commaSeparated = separator == ','
	return scan(text, separator, func(number int, cells []string) error {
		l.number, l.cells = number, l.cells[:0]
		for _, text := range cells {
			l.cells = append(l.cells, textCell(text))
		}
		return s.add(&l)
	})
}

// scan calls visit with each row of decoded text, until it fails. It holds one row at a time and reuses the slice.
func scan(text io.Reader, separator rune, visit func(number int, cells []string) error) error {
	r := csv.NewReader(&shortLines{reader: text})
	r.Comma, r.FieldsPerRecord, r.ReuseRecord, r.TrimLeadingSpace = separator, -1, true, separator != '\t'
	for breaks := 0; ; {
		record, err := r.Read()
		if err == io.EOF {
			return nil
		}
		if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
			return bilingual.Errorf("第%d行有多余或未闭合的引号，请用引号括起整个单元格，并将其中的引号写两次",
				"row %d has a stray or unclosed quotation mark: put the cell in quotes and double those inside it",
				syntax.StartLine-breaks)
		} else if err != nil {
			return err
		}
		number, _ := r.FieldPos(0)
		number -= breaks // a spreadsheet shows a cell with line breaks in one row
		for i, field := range record {
			breaks += strings.Count(field, "\n")
			record[i] = unescape(parse.Trim(field))
		}
		if err := visit(number, record); err != nil {
			return err
		}
	}
}
