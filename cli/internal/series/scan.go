package series

import (
	"io"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
)

// sampleRows is how many rows decide the interval and the order.
const sampleRows = 200

// row is a line with a valid time.
type row struct {
	line  int
	at    int64
	cells []string
	// readings are by the index of the cell.
	readings []reading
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
	// readings are those of the current row.
	readings []reading
}

// scan returns an error if the file as a whole is not a series.
func (r *Report) scan(file io.Reader) (*Result, error) {
	decoded, err := textfile.NewReader(file)
	if err != nil {
		return nil, bilingual.Errorf("数据序列须为CSV文件，不能是工作簿或压缩包：%w",
			"a series must be a CSV file, not a workbook or an archive: %w", err)
	}
	stream, err := table.OpenStream(decoded, r.recognize)
	if err != nil {
		return nil, err
	}
	l, err := r.readHeader(stream)
	if err != nil {
		return nil, err
	}
	s := &scanner{layout: l, report: r, result: new(Result), clock: clock{zone: l.zone}}
	if len(l.ignored) > 0 {
		s.result.note(bilingual.New("未读取的列：%s", "Columns not read: %s", enumerate(l.ignored)))
	}
	if r.From%1_00_00 != 1_01 || r.Until%1_00_00 != 12_31 {
		stream.AllowYearToDate()
	}
	err = stream.Scan(s.read)
	if err == nil && s.timeline == nil {
		err = s.start()
	}
	if err != nil {
		return nil, err
	}
	s.result.Notes = append(s.result.Notes, stream.Notes...)
	for _, p := range stream.Problems.List {
		s.result.add(wrongTotal, p.Row, table.Problem{Column: p.Column, Message: p.Message}.Text)
	}
	if stream.Problems.Count > 0 {
		s.result.Counts[wrongTotal] = stream.Problems.Count
	}
	s.timeline.findGaps()
	s.totals.compare()
	r.findUnread(l, s.result)
	return s.result, nil
}

func (s *scanner) read(line int, filled []string) error {
	cells := filled
	for len(cells) < len(s.stream.Header) {
		cells = append(cells, "")
	}
	at, err := s.timeOf(cells)
	switch {
	case err != nil && s.stream.Skip(line, filled):
		return nil
	case err == nil && len(cells) > len(s.stream.Header):
		err = errExtraCells
	}
	if err != nil {
		s.result.add(badRow, line, func() bilingual.Text { return bilingual.Of(err) })
		return nil
	}
	s.stream.Add(line, cells)
	s.result.Rows++
	if s.timeline == nil { // the sample keeps them
		s.readings = make([]reading, len(cells))
	}
	for _, c := range s.columns {
		c.read(cells, s.readings)
	}
	if s.timeline != nil {
		s.count(row{line, at, cells, s.readings})
	} else if s.sample = append(s.sample, row{line, at, slices.Clone(cells), s.readings}); len(s.sample) == sampleRows {
		return s.start()
	}
	return nil
}

var errExtraCells = bilingual.Errorf("该行的单元格多于表头；数字中请勿使用逗号",
	"the row has more cells than the header: write numbers without commas")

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
