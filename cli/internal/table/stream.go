package table

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"math"
	"math/big"
	"slices"
	"strconv"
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
	tallies      [MaxColumns]*tally
	// remarks has the last text of each column of remarks or units.
	remarks map[int]string
	// totalBytes estimates the memory that the total rows take.
	totalBytes int
}

// tally adds up a column for its total rows. Floating point suffices, because they may be rounded.
type tally struct {
	sum      float64
	decimals int
	upTo     []span
}

const maxTotalBytes = 16 << 20

// OpenStream reads the titles and the header of decoded text.
func OpenStream(decoded io.Reader, recognize Recognizer) (*Stream, error) {
	text, m := bufio.NewReaderSize(decoded, maxLineBytes), &matcher{recognize: recognize}
	start, _ := text.Peek(maxLineBytes) // errors come up again in Scan
	s := &Stream{Table: &Table{columns: map[string]*boundColumn{}, streamed: true}, text: text, remarks: map[int]string{}}
	s.separator = separatorOf(func() io.Reader { return bytes.NewReader(start) }, m)
	var top sheet
	err := split(bytes.NewReader(start), s.separator, &top)
	lines := top.top()
	at, score := m.findHeader(lines)
	if score == 0 {
		return s, err
	}
	s.lastOfHeader = lines[s.readHeader(&top, m)-1]
	for i, c := range m.headers(lines, at) {
		s.Header = append(s.Header, c.text)
		if slices.Contains(slices.Concat(alwaysIgnored, unitHeaders), HeaderKey(c.text)) {
			s.remarks[i] = ""
		}
	}
	return s, s.settleUnits()
}

func (s *Stream) settleUnits() error {
	s.applyMentions()
	for _, c := range s.bound {
		for _, unit := range parse.Alternatives(c.Unit) { // a title cannot choose among them
			if _, _, against := settle(s.mentions, unit, unit); against != nil && c.Kind == Measure && c.unit == "" {
				s.fail(against.row, c.label(), against.conflict(c.example(unit)))
			}
		}
	}
	return s.Err()
}

// Unit returns the unit that the file states for a column, or "".
func (s *Stream) Unit(column int) string { return cmp.Or(s.columnAt(column), new(boundColumn)).unit }

// Sum has the totals of a column checked.
func (s *Stream) Sum(column int) { s.tallies[column] = new(tally) }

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
		t := s.tallies[c.index]
		if t == nil || math.IsNaN(t.sum) {
			return nil
		}
		c.rounding = roundingError(t.decimals)
		return t.upTo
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
		s.endSpans()
	}
	return true
}

// Add takes a data row with a cell for each header.
func (s *Stream) Add(number int, cells []string) {
	s.rows++
	for _, c := range s.bound {
		s.points.see(c, cells[c.index])
		if t := s.tallies[c.index]; t != nil {
			n, _ := c.reading(cells[c.index])
			t.sum, t.decimals = t.sum+n, max(t.decimals, decimalsOf(cells[c.index]))
		}
	}
	for _, i := range s.ignored {
		if last, ok := s.remarks[i]; ok && cells[i] != last {
			s.remarks[i] = cells[i]
			if len(unitsInRemark(cells[i])) > 0 {
				s.addMentions(cells[i], number, false)
			}
		}
	}
}

func (s *Stream) endSpans() {
	for _, t := range s.tallies {
		if t != nil {
			t.upTo = append(t.upTo, span{s.rows, fromFloat(t.sum)})
		}
	}
}

// reading returns a cell in the unit that the file states for its column, or NaN.
func (c *boundColumn) reading(text string) (float64, error) {
	if n, err := strconv.ParseFloat(text, 64); err == nil && math.Abs(n) < math.MaxInt64 {
		return n, nil
	}
	exact, err := parse.Quantity(text, cmp.Or(c.unit, c.Unit), -1)
	if err != nil {
		return math.NaN(), err
	}
	n, _ := exact.Float64()
	return n, nil
}

// fromFloat drops the noise of floating point. It returns nil for NaN.
func fromFloat(f float64) *big.Rat {
	n, _ := new(big.Rat).SetString(strconv.FormatFloat(f, 'g', 13, 64))
	return n
}
