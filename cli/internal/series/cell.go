package series

import (
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
)

// Times and durations are in seconds.
const (
	minute  = 60
	hour    = 60 * minute
	day     = 24 * hour
	beijing = 8 * hour
)

// clock reads times. It remembers the last date and zone, which most rows repeat.
type clock struct {
	// zone is the offset of times that state none.
	zone             int64
	date, suffix     string
	midnight, offset int64
}

// read returns the Unix time of a date with an optional time of day and zone.
func (c *clock) read(cell string) (int64, error) {
	date, ofDay := parse.Fold(cell), "0:00"
	if colon := strings.IndexByte(date, ':'); colon >= 0 {
		start := len(strings.TrimRight(date[:colon], "0123456789"))
		date, ofDay = strings.TrimRight(date[:start], " Tt"), date[start:]
	}
	if date == "" {
		return 0, errTime(cell)
	}
	if date != c.date {
		d, err := parse.Day(date)
		if err != nil {
			return 0, err
		}
		c.date, c.midnight = date, int64(d.Start())/1000+beijing
	}
	suffix := strings.TrimLeft(ofDay, "0123456789:.")
	seconds, ok := readTimeOfDay(strings.TrimSuffix(ofDay, suffix))
	if !ok {
		return 0, errTime(cell)
	}
	if suffix == "" {
		return c.midnight + seconds - c.zone, nil
	}
	if suffix != c.suffix {
		offset, ok := readZone(suffix)
		if !ok {
			return 0, errTime(cell)
		}
		c.suffix, c.offset = suffix, offset
	}
	return c.midnight + seconds - c.offset, nil
}

func errTime(cell string) error {
	return bilingual.Errorf("%s不是有效时间，请按2024-01-02 15:04的格式填写",
		"%s is not a time: use the form 2024-01-02 15:04", parse.Quote(cell))
}

// readTimeOfDay reads 0:00 to 24:00:00, and drops a fraction of a second.
func readTimeOfDay(text string) (seconds int64, ok bool) {
	text, _, fraction := strings.Cut(text, ".")
	unit := int64(hour)
	for part := range strings.SplitSeq(text, ":") {
		n, err := strconv.ParseInt(part, 10, 64)
		if err != nil || n >= 60 || unit == 0 {
			return 0, false
		}
		seconds, unit = seconds+n*unit, unit/60
	}
	return seconds, seconds <= day && (!fraction || unit == 0)
}

var zoneSyntax = regexp.MustCompile(`^(?:z|utc|gmt|(?:utc|gmt)?([+-])(0?\d|1[0-4])(?::?([0-5]\d))?)$`)

func readZone(text string) (offset int64, ok bool) {
	if text = parse.Key(text); text == "北京时间" {
		return beijing, true
	}
	parts := zoneSyntax.FindStringSubmatch(text)
	if parts == nil {
		return 0, false
	}
	hours, _ := strconv.ParseInt(parts[1]+"0"+parts[2], 10, 64)
	minutes, _ := strconv.ParseInt(parts[1]+"0"+parts[3], 10, 64)
	return hours*hour + minutes*minute, true
}

// showTime writes Beijing time.
func showTime(at int64) string {
	return strings.TrimSuffix(time.Unix(at+beijing, 0).UTC().Format(time.DateTime), ":00")
}

// decimals is the precision of a reading. Readings are held as integers, times scale, because fractions add slowly.
const decimals = 40

var (
	powersOfTen = func() (all [decimals + 1]*big.Int) {
		for i := range all {
			all[i] = new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(i)), nil)
		}
		return all
	}()
	scale = new(big.Rat).SetInt(powersOfTen[decimals])

	errBlank = bilingual.Errorf("没有读数；如确为零请填0", "there is no reading: write 0 if there was nothing to measure")
)

// reading is the result of readNumber.
type reading struct {
	value big.Int
	err   error
}

// read parses the cells of a column and of its share.
func (c *column) read(cells []string, into []reading) {
	r := &into[c.index]
	r.err = readNumber(&r.value, cells[c.index], c.cellUnit)
	if r.err != nil {
		c.sum = nil
	} else if c.sum != nil {
		c.sum.Add(c.sum, &r.value)
	}
	if c.share != nil {
		c.share.read(cells, into)
	}
}

// Sum implements table.Meter.
func (c *column) Sum() *big.Rat {
	if c.sum == nil {
		return nil
	}
	return new(big.Rat).SetFrac(c.sum, scale.Num())
}

// Parse implements table.Meter.
func (c *column) Parse(text string) (*big.Rat, error) {
	if f, err := strconv.ParseFloat(text, 64); err == nil && strings.ContainsAny(text, "eE") {
		text = strconv.FormatFloat(f, 'f', -1, 64) // unlike a reading, it is checked for dropped digits
	}
	var n big.Int
	err := readNumber(&n, text, c.cellUnit)
	return new(big.Rat).SetFrac(&n, scale.Num()), err
}

// readNumber sets z to a cell's value in a unit, times scale.
func readNumber(z *big.Int, cell, unit string) error {
	if digits, places, ok := plainNumber(cell); ok {
		z.Mul(big.NewInt(digits), powersOfTen[decimals-places])
		return nil
	}
	if parse.Blank(cell) {
		return errBlank
	}
	n, err := parse.Quantity(cell, unit, decimals)
	if err == nil {
		z.Set(n.Mul(n, scale).Num())
	}
	return err
}

// plainNumber reads what loggers write, such as 12.5 or 1.2e-05. It leaves 1.2E+11 to package parse, which refuses it
// because a spreadsheet has probably dropped whole digits.
func plainNumber(cell string) (digits int64, places int, ok bool) {
	cell, exponent, scientific := strings.Cut(strings.ToLower(cell), "e")
	if scientific {
		n, err := strconv.ParseInt(exponent, 10, 8)
		if err != nil {
			return 0, 0, false
		}
		places = -int(n)
	}
	whole, fraction, _ := strings.Cut(cell, ".")
	digits, err := strconv.ParseInt(whole+fraction, 10, 64)
	places += len(fraction)
	return digits, places, err == nil && whole != "" && places >= 0 && places <= decimals
}

// showNumber writes a number with the six decimals that the ledger takes, or fewer.
func showNumber(n *big.Rat) string {
	if n == nil {
		return ""
	}
	if text := strings.TrimSuffix(strings.TrimRight(n.FloatString(6), "0"), "."); text != "-0" {
		return text
	}
	return "0"
}
