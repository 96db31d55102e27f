package table

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"math/big"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"
)

// Recognizer returns the column that a header names, or nil, and the unit that the header states.
type Recognizer func(header string) (column *Column, unit string)

// Stream applies the rules for titles, headers, units and totals to a text file that is too long to hold.
// Its reader parses the data rows.
type Stream struct {
	*Table
	// Header is empty if the file has none.
	Header []string

	text      io.Reader
	separator rune
	// lastOfHeader is the row of units, or else the header.
	lastOfHeader line
	rows         int
	// lastRemarks has the last text of each column of remarks or units.
	lastRemarks [MaxColumns]string
	// totalBytes estimates the memory that the total rows take.
	totalBytes int
}

// Meter is the reader's side of a column. Its numbers are in the unit of the cells.
type Meter interface {
	// Sum returns the sum of the rows so far, or nil if one was not a number.
	Sum() *big.Rat
	// Parse reads a total.
	Parse(text string) (*big.Rat, error)
}

// tally has what is needed to check a column's totals.
type tally struct {
	Meter
	multiplier *big.Rat
	decimals   int
	upTo       []span
}

const maxTotalBytes = 16 << 20

// OpenStream reads the titles and the header of decoded text.
func OpenStream(decoded io.Reader, recognize Recognizer) (*Stream, error) {
	text, m := bufio.NewReaderSize(decoded, maxLineBytes), &matcher{recognize: recognize}
	start, _ := text.Peek(maxLineBytes) // errors come up again in Scan
	s := &Stream{Table: &Table{columns: map[string]*boundColumn{}, streamed: true}, text: text}
	s.separator = separatorOf(func() io.Reader { return bytes.NewReader(start) }, m)
	var top sheet
	err := split(bytes.NewReader(start), s.separator, &top)
	lines := top.top()
	at, score := m.findHeader(lines)
	if score == 0 {
		return s, err
	}
	s.lastOfHeader = lines[s.readHeader(&top, m)-1]
	for _, c := range m.headers(lines, at) {
		s.Header = append(s.Header, c.text)
	}
	return s, s.settleUnits()
}

func (s *Stream) settleUnits() error {
	s.applyMentions()
	for _, c := range s.bound {
		for _, unit := range parse.Alternatives(c.SumUnit) { // a title cannot choose among them
			if _, _, against := settle(s.mentions, unit, unit); against != nil && c.Kind == Measure && c.unit == "" {
				s.fail(against.row, c.label(), against.conflict(c))
			}
		}
	}
	return s.Err()
}

// Unit returns the unit that the file states for a column, or "".
func (s *Stream) Unit(column int) string { return cmp.Or(s.columnAt(column), new(boundColumn)).unit }

// CheckTotalsOf makes Scan check the totals of a column. If it has a multiplier, they may include it.
func (s *Stream) CheckTotalsOf(column int, meter Meter, multiplier *big.Rat) {
	s.columnAt(column).tally = &tally{Meter: meter, multiplier: multiplier}
}

// AllowYearToDate lets the total of a year exceed the rows, for a file that covers only a part of one.
func (s *Stream) AllowYearToDate() { s.partOfYear = true }

// Scan visits the rows below the header, and reuses the slice. visit passes each to Skip or Add.
// Afterwards, Problems has the wrong totals.
func (s *Stream) Scan(visit func(number int, cells []string) error) error {
	err := scan(s.text, s.separator, func(number int, cells []string) error {
		if number == s.header.number { // columns without a name may have values
			s.Header = append(s.Header, make([]string, max(0, min(len(cells), MaxColumns)-len(s.Header)))...)
		}
		for len(cells) > 0 && cells[len(cells)-1] == "" {
			cells = cells[:len(cells)-1]
		}
		if number <= s.lastOfHeader.number || len(cells) == 0 {
			return nil
		}
		return visit(number, cells)
	})
	if err = cmp.Or(err, s.settleUnits()); err != nil {
		return err
	}
	s.endSpans()
	s.notePoints()
	s.checkTotals(func(c *boundColumn) []span {
		if c.tally == nil || c.tally.Sum() == nil {
			return nil
		}
		return c.tally.upTo
	})
	return nil
}

// Skip takes a row that is not valid data, and reports whether it is a total, a remark or a repeated header.
func (s *Stream) Skip(number int, cells []string) bool {
	l := &line{number: number}
	for _, text := range cells {
		// A last line can be the first that is not ASCII, long after the encoding was chosen.
		l.cells = append(l.cells, textCell(string(textfile.DecodeIfText([]byte(text)))))
	}
	switch label := l.cell(max(0, l.first())); {
	case l.repeats(&s.header), l.repeats(&s.lastOfHeader):
	case label.fault != 0 || strings.HasPrefix(label.text, "###"):
		return false
	case remark.MatchString(labelKey(label)):
		s.note("已跳过备注行", "rows of remarks are skipped")
		s.addMentions(l.joined(), number, false)
	case !totalLabel.MatchString(labelKey(label)):
		return false
	case s.totalBytes > maxTotalBytes:
		s.note("合计行过多，其余未核对", "there are too many total rows, and the last ones are not checked")
	default:
		const spanBytes = 128
		s.totalBytes += len(pack(l.cells)) + spanBytes*len(s.bound)
		s.addTotal(l, s.rows)
		s.readRemarks(number, cells)
		s.endSpans()
	}
	return true
}

// Add takes a data row with a cell for each header.
func (s *Stream) Add(number int, cells []string) {
	s.rows++
	for _, c := range s.bound {
		s.points.see(c, cells[c.index])
		if c.tally != nil {
			c.tally.decimals = max(c.tally.decimals, decimalsOf(cells[c.index]))
		}
	}
	s.readRemarks(number, cells)
}

func (s *Stream) readRemarks(number int, cells []string) {
	for _, i := range s.remarks {
		if i >= len(cells) || cells[i] == s.lastRemarks[i] {
			continue
		}
		s.lastRemarks[i] = cells[i]
		if multiplierHeader.MatchString(s.Header[i]) {
			s.addMentions(s.Header[i]+" "+cells[i], number, false)
		}
		for _, m := range unitsInRemark(cells[i]) {
			m.row = number
			if !besideReadings(m) {
				s.addMention(m)
			}
		}
	}
}

func (s *Stream) endSpans() {
	for _, c := range s.bound {
		if c.tally != nil {
			c.tally.upTo = append(c.tally.upTo, span{s.rows, c.tally.Sum()})
		}
	}
}
