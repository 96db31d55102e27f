package rule

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"carbonledger/internal/sector"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// values are those that a parameter may have. The same table checks what the ministry
// sets and what a founding document says.
type values struct {
	// looks follows "use" where a value is wrong.
	looks string
	holds func(c *Chain, of, value string) bool
	// byVersion is set if the values depend on the protocol version. The other fields are then those of the newest.
	byVersion func(version uint32) values
}

// in returns the values of a protocol version.
func (v values) in(version uint32) values {
	if v.byVersion == nil {
		return v
	}
	return v.byVersion(version)
}

// sectorsIn are the lists of the sectors that a protocol version has.
func sectorsIn(version uint32) values {
	v := read(sector.List(sector.InVersion(version), "and")+" with spaces between, or none", func(s string) (any, bool) {
		all, ok := ParseSectors(s)
		return nil, ok && !slices.ContainsFunc(all, func(id tx.Sector) bool { return sector.Of(id).Since > version })
	})
	v.byVersion = sectorsIn
	return v
}

// read are the values that a function reads.
func read[V any](looks string, parse func(string) (V, bool)) values {
	return values{looks: looks, holds: func(_ *Chain, _, value string) bool { _, ok := parse(value); return ok }}
}

// Words are the only values.
func Words(all ...string) values {
	return values{looks: strings.Join(all, " or "), holds: func(_ *Chain, _, value string) bool { return slices.Contains(all, value) }}
}

// UpTo are the whole numbers from 1 to most.
func UpTo(most int64) values {
	return read("a whole number from 1 to "+strconv.FormatInt(most, 10), func(s string) (int64, bool) {
		n, ok := ParseWhole(s)
		return n, ok && n >= 1 && n <= most
	})
}

// ShareUpTo are the shares of at most so many per cent.
func ShareUpTo(percent int64) values {
	return read("a share from 0/1 to "+strconv.FormatInt(percent, 10)+"/100 with terms up to 10000", func(s string) (Share, bool) {
		share, ok := parseShare(s)
		return share, ok && 100*share.Numerator <= percent*share.Denominator
	})
}

// AnAccount is the id of an account.
var AnAccount = read("the id of an account", func(s string) (string, bool) { return s, ValidID(s) })

// TwoOrThreeAccounts are the ids of different accounts, or "none".
var TwoOrThreeAccounts = read("the ids of two or three accounts, separated by spaces, or none", func(s string) (string, bool) {
	ids := strings.Split(s, " ")
	for i, id := range ids {
		if !ValidID(id) || slices.Contains(ids[:i], id) {
			return s, false
		}
	}
	return s, s == "none" || len(ids) == 2 || len(ids) == 3
})

var (
	AShare   = read("a share such as 10/100 with terms up to 10000", parseShare)
	ANumber  = read("a whole number such as 100000", func(s string) (int64, bool) { n, ok := ParseWhole(s); return n, ok && n <= maxWhole })
	APrice   = read("a price in yuan with two decimals such as 79.42", ParsePrice)
	ADay     = read("a day such as 2024-12-31", func(s string) (tx.Day, bool) { d, err := tx.ParseDay(s); return d, err == nil })
	AYear    = read("a year of four digits", func(s string) (string, bool) { return s, validYear(s) })
	Hours    = read("periods such as 09:30-11:30 13:00-15:00, one after the other", ParseHours)
	Sectors  = sectorsIn(ProtocolVersion)
	Vintages = read("rows such as 2025-2026:2025-2026 or 2019-2024:2019-own, obligation years before vintages, with spaces between", ParsePayable)
	// YearShares are read by ParseYearShares, Most is a number or no bound.
	YearShares = read("rows such as 2019-2024:70/100 2025:50/100, years before a share, with spaces between", ParseYearShares)
	Most       = read("a whole number such as 50000000, or any", ParseMost)
	Weights    = values{
		looks: "instruments of this network, each once with a weight up to 10000, such as CEA22:3 CEA23:2",
		holds: func(c *Chain, _, value string) bool { _, ok := c.ParseWeights(value); return ok },
	}
	// ATotal is the tonnes of a whole market, which exceed what ANumber takes.
	ATotal = read("a total in tonnes such as 8000000000, or none", func(s string) (int64, bool) {
		n, ok := ParseWhole(s)
		return n, ok && n <= maxTotal || s == "none"
	})
	// IDs are a few names that have the form of an account's id.
	IDs = read("up to 8 names such as north northeast, with spaces between", func(s string) ([]string, bool) {
		all := strings.Split(s, " ")
		return all, len(all) <= 8 && !slices.ContainsFunc(all, func(id string) bool { return !ValidID(id) })
	})
	Witnesses = values{
		looks: "none, or how many of them must sign and for each its name, key and URL, such as: 1 omni omni.example+1a2b3c4d+Aa… https://omni.example",
		holds: func(_ *Chain, _, value string) bool { _, _, err := proof.ParseWitnesses(value); return err == nil },
	}
	persons = values{
		looks: "1 to 16 persons, and no fewer than the operation asks for by itself",
		holds: func(_ *Chain, operation, value string) bool {
			n, ok := ParsePersons(value)
			return ok && n >= Named[operation].Persons
		},
	}
	onePersonWord = values{
		looks: "off; only a network with a script clock does without second persons",
		holds: func(c *Chain, _, value string) bool { return value == "off" || value == "on" && c.ScriptClock },
	}
)

// What a parameter may be of.
func AYearIs(_ *Chain, what string) bool        { return validYear(what) }
func anOperation(_ *Chain, what string) bool    { return Named[what] != nil }
func (c *Chain) HasInstrument(what string) bool { return c.Instrument[what].Code != "" }

const (
	maxWeight = 10_000
	maxTerm   = 10_000 // of a share's numerator and denominator
	maxValue  = 2_000  // bytes of a parameter's value
)

// maxWhole keeps whole numbers of parameters within what rules multiply.
const maxWhole = 1_000_000_000

// maxTotal is about twenty times what the world emits in a year.
const maxTotal = 1_000_000_000_000

func validYear(s string) bool {
	n, err := strconv.Atoi(s)
	return err == nil && n >= 1000 && n <= 9999 && strconv.Itoa(n) == s
}

// Share is a fraction, exactly.
type Share struct{ Numerator, Denominator int64 }

// Of is floor(share × n) for n ≥ 0; what does not fit is the greatest number.
func (s Share) Of(n int64) int64 {
	high, low := bits.Mul64(uint64(n), uint64(s.Numerator))
	if high >= uint64(s.Denominator) {
		return 1<<63 - 1
	}
	q, _ := bits.Div64(high, low, uint64(s.Denominator))
	return int64(min(q, 1<<63-1))
}

func parseShare(s string) (Share, bool) {
	a, b, ok := strings.Cut(s, "/")
	numerator, ok1 := ParseWhole(a)
	denominator, ok2 := ParseWhole(b)
	ok = ok && ok1 && ok2 && numerator <= maxTerm && denominator >= 1 && denominator <= maxTerm
	return Share{numerator, denominator}, ok
}

// ParseWhole reads digits alone, in their shortest form.
func ParseWhole(s string) (int64, bool) {
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil && n >= 0 && strconv.FormatInt(n, 10) == s
}

// ParsePersons reads 1 to MaxPersons.
func ParsePersons(s string) (int, bool) {
	n, ok := ParseWhole(s)
	return int(n), ok && n >= 1 && n <= MaxPersons
}

// ParseSectors reads names with spaces between, or "none".
func ParseSectors(s string) ([]tx.Sector, bool) {
	if s == "none" {
		return nil, true
	}
	var all []tx.Sector
	for name := range strings.SplitSeq(s, " ") {
		row, known := sector.Named(name)
		if !known || slices.Contains(all, row.ID) {
			return nil, false
		}
		all = append(all, row.ID)
	}
	return all, true
}

// period is a part of a day in minutes after midnight: from its first minute on,
// until its last has not yet begun.
type period struct{ From, To int }

// ParseHours reads periods such as 09:30-11:30 with spaces between, one after the
// other.
func ParseHours(s string) ([]period, bool) {
	var all []period
	last := 0
	for part := range strings.SplitSeq(s, " ") {
		a, b, ok := strings.Cut(part, "-")
		from, ok1 := parseMinute(a)
		to, ok2 := parseMinute(b)
		if !ok || !ok1 || !ok2 || from < last || to <= from {
			return nil, false
		}
		all, last = append(all, period{from, to}), to
	}
	return all, true
}

// parseMinute reads 00:00 to 24:00.
func parseMinute(s string) (int, bool) {
	if len(s) != 5 || s[2] != ':' {
		return 0, false
	}
	if strings.ContainsAny(s, "+-") {
		return 0, false
	}
	hour, err1 := strconv.Atoi(s[:2])
	minute, err2 := strconv.Atoi(s[3:])
	n := hour*60 + minute
	return n, err1 == nil && err2 == nil && hour >= 0 && minute >= 0 && minute < 60 && n <= 24*60
}

func ParsePrice(s string) (tx.Fen, bool) {
	f, err := tx.ParseFen(s)
	return f, err == nil && f > 0 && f <= MaxPrice && f.String() == s
}

// ParseWeights reads "CEA21:2 CEA22:3": weights by instrument, in genesis order.
func (c *Chain) ParseWeights(s string) (map[string]int64, bool) {
	weights := map[string]int64{}
	for part := range strings.SplitSeq(s, " ") {
		code, number, ok := strings.Cut(part, ":")
		weight, whole := ParseWhole(number)
		_, known := c.Instrument[code]
		_, twice := weights[code]
		if !ok || !whole || !known || twice || weight > maxWeight {
			return nil, false
		}
		weights[code] = weight
	}
	return weights, true
}

// Payable says that vintages from First to Last may pay obligations of the years From to Until;
// Last is 0 where the year's own vintage is the last one.
type Payable struct{ From, Until, First, Last tx.Year }

// ParsePayable reads a table of them.
func ParsePayable(s string) (all []Payable, ok bool) {
	for row := range strings.SplitSeq(s, " ") {
		years, vintages, is := strings.Cut(row, ":")
		from, until, e1 := cutYears(years)
		own := strings.HasSuffix(vintages, "-own")
		first, last, e2 := cutYears(strings.Replace(vintages, "-own", "-9999", 1))
		if !is || !e1 || !e2 {
			return nil, false
		}
		if own {
			last = 0
		}
		all = append(all, Payable{from, until, first, last})
	}
	return all, true
}

// YearShare is a share for some years.
type YearShare struct {
	From, Until tx.Year
	Share
}

// ParseYearShares reads a table of them.
func ParseYearShares(s string) (all []YearShare, ok bool) {
	for row := range strings.SplitSeq(s, " ") {
		years, share, is := strings.Cut(row, ":")
		from, until, e1 := cutYears(years)
		of, e2 := parseShare(share)
		if !is || !e1 || !e2 {
			return nil, false
		}
		all = append(all, YearShare{from, until, of})
	}
	return all, true
}

// ParseMost reads a whole number, or "any" for the greatest.
func ParseMost(s string) (int64, bool) {
	if s == "any" {
		return 1<<63 - 1, true
	}
	n, ok := ParseWhole(s)
	return n, ok && n <= maxWhole
}

func cutYears(s string) (first, last tx.Year, ok bool) {
	a, b, is := strings.Cut(s, "-")
	if !is {
		b = a
	}
	x, _ := strconv.Atoi(a)
	y, _ := strconv.Atoi(b)
	return tx.Year(x), tx.Year(y), validYear(a) && validYear(b) && x <= y
}
