package series

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
)

const (
	// The header is among the first headerLines lines and headerBytes bytes.
	headerLines = 30
	headerBytes = 64 << 10
	// sampleRows is how many rows decide the interval and the order.
	sampleRows = 200
)

// row is a line with a valid time.
type row struct {
	line  int
	at    int64
	cells []string
}

// scanner passes the rows of a file to a timeline and to the totals.
type scanner struct {
	*layout
	report *Report
	result *Result
	clock  clock
	// sample holds the first rows back. Until it is full, timeline and totals are nil.
	sample   []row
	timeline *timeline
	totals   *totals
}

// scan returns an error if the file as a whole is not a series.
func (r *Report) scan(file io.Reader) (*Result, error) {
	decoded, err := textfile.NewReader(file)
	if err != nil {
		return nil, bilingual.Errorf("数据序列须为CSV文件，不能是工作簿或压缩包：%w",
			"a series must be a CSV file, not a workbook or an archive: %w", err)
	}
	text := bufio.NewReaderSize(decoded, headerBytes)
	start, _ := text.Peek(headerBytes) // an error comes up again below
	header, separator := findHeader(start)
	if header.line == 0 {
		return nil, bilingual.Errorf("前%d行中没有表头，请以如time,exported_mwh的一行开头",
			"the first %d lines have no header with a time column: start with a line such as time,exported_mwh", headerLines)
	}
	l, err := r.readHeader(header.cells)
	if err != nil {
		return nil, err
	}
	s := &scanner{layout: l, report: r, result: new(Result), clock: clock{zone: l.zone}}
	if len(l.ignored) > 0 {
		s.result.note(bilingual.New("未读取的列：%s", "Columns not read: %s", enumerate(l.ignored)))
	}
	err = table.Scan(text, separator, func(line int, cells []string) error {
		switch {
		case !slices.ContainsFunc(cells, filled) || slices.Equal(cells, l.header):
		case line < header.line:
			s.result.note(skippedLines)
		default:
			return s.read(line, cells)
		}
		return nil
	})
	if err == nil && s.timeline == nil {
		err = s.start()
	}
	if err != nil {
		return nil, err
	}
	s.timeline.findGaps()
	s.totals.compare()
	r.findUnread(l, s.result)
	return s.result, nil
}

var skippedLines = bilingual.New("未读取标题、备注和合计行，其中的单位不适用。",
	"Titles, remarks and total rows were not read; a unit in them does not apply.")

func filled(cell string) bool { return cell != "" }

// findHeader returns the header under the separator that gives it the most columns.
func findHeader(start []byte) (header row, separator rune) {
	for _, candidate := range table.Separators {
		_ = table.Scan(bytes.NewReader(start), candidate, func(line int, cells []string) error {
			switch {
			case line > headerLines:
			case !isHeader(cells):
				return nil
			case len(cells) > len(header.cells):
				header, separator = row{line: line, cells: slices.Clone(cells)}, candidate
			}
			return io.EOF
		})
	}
	return header, separator
}

func (s *scanner) read(line int, cells []string) error {
	for len(cells) < len(s.header) {
		cells = append(cells, "")
	}
	at, err := s.timeOf(cells)
	switch {
	case err != nil && isAnnotation(cells):
		s.result.note(skippedLines)
		return nil
	case err == nil && slices.ContainsFunc(cells[len(s.header):], filled):
		err = errExtraCells
	}
	if err != nil {
		s.result.add(badRow, line, func() bilingual.Text { return bilingual.Of(err) })
		return nil
	}
	if s.result.Rows++; s.timeline != nil {
		s.count(row{line, at, cells})
	} else if s.sample = append(s.sample, row{line, at, slices.Clone(cells[:len(s.header)])}); len(s.sample) == sampleRows {
		return s.start()
	}
	return nil
}

var errExtraCells = bilingual.Errorf("该行的单元格多于表头；数字中请勿使用逗号",
	"the row has more cells than the header: write numbers without commas")

func isAnnotation(cells []string) bool {
	// A last line can be the first that is not ASCII, long after the encoding was chosen.
	return table.IsAnnotation(string(textfile.DecodeIfText([]byte(cells[slices.IndexFunc(cells, filled)]))))
}

func (s *scanner) timeOf(cells []string) (int64, error) {
	text := cells[s.timeAt]
	if s.dateAt >= 0 && strings.IndexByte(text, ':') <= len("24") {
		text = cells[s.dateAt] + " " + text
	}
	return s.clock.read(text)
}

// start decides the interval, and counts the rows that were held back.
func (s *scanner) start() (err error) {
	switch {
	case len(s.sample) > 0:
	case s.result.Passed():
		return bilingual.Errorf("表头下没有数据，请为每个时段填写一行", "there is nothing below the header: add a row for each interval")
	default:
		first := s.result.Problems[0]
		return bilingual.Errorf("没有可读取的行；第%d行：%s", "no row can be read; line %d: %s", first.Line, first.Text)
	}
	if s.timeline, err = newTimeline(s.report, s.layout, s.sample, s.result); err != nil {
		return err
	}
	s.result.Interval = time.Duration(s.timeline.step) * time.Second
	s.totals = newTotals(s.report, s.layout, s.timeline.step, s.result)
	for _, r := range s.sample {
		s.count(r)
	}
	return nil
}

func (s *scanner) count(r row) {
	start, ok := s.timeline.place(r)
	switch r.at = start; {
	case !ok:
	case s.cumulative:
		s.totals.addRegisters(r, s.timeline.direction)
	default:
		s.totals.addAmounts(r)
	}
}
