package rule

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"carbonledger/state/internal/meter"
	"carbonledger/tx"
)

// Chain is what genesis fixed for ever, and the vintages and calendars that the ledger added to
// it. It never changes: With and WithCalendar make another one.
type Chain struct {
	tx.Founding // its Instruments are all that there are now
	Instrument  map[string]tx.Instrument
	calendars   map[tx.Year]tx.SetCalendar
}

const (
	rangeInstrument byte = 0x37
	rangeCalendar   byte = 0x38
)

var chainRecords = []Record{
	{Range: rangeInstrument, Name: "instrument", Key: "number", Message: A[tx.CreateInstrument]}, // beside those of genesis
	{Range: rangeCalendar, Name: "calendar", Key: "year", Message: A[tx.SetCalendar]},
}

// MaxInstruments bounds the sums of the composite: see market.
const MaxInstruments = 64

func NewChain(f tx.Founding) (*Chain, error) {
	c := &Chain{Founding: f, Instrument: map[string]tx.Instrument{}, calendars: map[tx.Year]tx.SetCalendar{}}
	if f.ProtocolVersion < 1 || f.ProtocolVersion > ProtocolVersion {
		return nil, fmt.Errorf("state: genesis asks for protocol version %d, this program knows 1 to %d: use a program that fits", f.ProtocolVersion, ProtocolVersion)
	}
	if len(f.Instruments) > MaxInstruments {
		return nil, fmt.Errorf("state: genesis has %d instruments, at most %d are possible", len(f.Instruments), MaxInstruments)
	}
	if f.Start < 0 || f.Start > MaxInstant {
		return nil, fmt.Errorf("state: genesis starts at %d ms, which is no time between 1970 and 9999", f.Start)
	}
	vintages := map[tx.Year]string{}
	for _, i := range f.Instruments {
		// A year's deduction and true-up are of the units of its vintage.
		if other, twice := vintages[i.Vintage]; twice {
			return nil, fmt.Errorf("state: genesis has two instruments of the vintage %d: %q and %q", i.Vintage, other, i.Code)
		}
		vintages[i.Vintage] = i.Code
		if _, twice := c.Instrument[i.Code]; twice || !ValidID(i.Code) || i.ReferencePrice < 0 || i.ReferencePrice > MaxPrice {
			return nil, fmt.Errorf("state: genesis names the instrument %q twice, or its code or price is impossible", i.Code)
		}
		c.Instrument[i.Code] = i
	}
	for _, d := range slices.Sorted(slices.Values(f.ClosedDays)) {
		year := c.Calendar(d.Year())
		year.Closed = append(year.Closed, d)
		c.calendars[d.Year()] = year
	}
	return c, nil
}

// With is the chain with one more instrument, or with new values for the one of that code.
func (c *Chain) With(o *tx.CreateInstrument) *Chain {
	more := *c
	i := tx.Instrument{Code: o.Instrument, Vintage: o.Vintage, ReferencePrice: o.Price, From: o.From}
	more.Instruments, more.Instrument = slices.Clone(c.Instruments), maps.Clone(c.Instrument)
	if n := c.position(i.Code); n < len(c.Instruments) {
		more.Instruments[n] = i
	} else {
		more.Instruments = append(more.Instruments, i)
	}
	more.Instrument[i.Code] = i
	return &more
}

// position is the index that an instrument has, or would get.
func (c *Chain) position(code string) int {
	if n := slices.IndexFunc(c.Instruments, func(i tx.Instrument) bool { return i.Code == code }); n >= 0 {
		return n
	}
	return len(c.Instruments)
}

// WithCalendar is the chain with another calendar of a year.
func (c *Chain) WithCalendar(o *tx.SetCalendar) *Chain {
	more := *c
	more.calendars = maps.Clone(c.calendars)
	more.calendars[o.Year] = *o
	return &more
}

// Calendar of a year: it has no days where none was set.
func (c *Chain) Calendar(year tx.Year) tx.SetCalendar {
	if known, ok := c.calendars[year]; ok {
		return known
	}
	return tx.SetCalendar{Year: year}
}

// HasCalendar reports whether a year's calendar was set, even if to one without holidays.
func (c *Chain) HasCalendar(year tx.Year) bool {
	_, ok := c.calendars[year]
	return ok
}

// AddInstrument and SetCalendar write what the ledger adds to the chain.
func (x *Tx) AddInstrument(o *tx.CreateInstrument) {
	x.SetMessage(x.At(AppendNumbers(append(x.Key(), rangeInstrument), int64(x.Chain.position(o.Instrument)))), o)
	x.Chain = x.Chain.With(o)
}

func (x *Tx) SetCalendar(o *tx.SetCalendar) {
	x.SetMessage(x.At(YearKey(x.Key(), rangeCalendar, o.Year)), o)
	const priceCopiedYear meter.Work = 120
	x.Meter.Add(priceCopiedYear * meter.Work(len(x.Chain.calendars)))
	x.Chain = x.Chain.WithCalendar(o)
}

// Grown is the chain of genesis with what the ledger added; each reads all records of a range.
func (c *Chain) Grown(each func(r byte, take func(value []byte)) error) (*Chain, error) {
	err := each(rangeInstrument, func(value []byte) {
		var o tx.CreateInstrument
		Decode(value, &o)
		c = c.With(&o)
	})
	if err != nil {
		return nil, err
	}
	err = each(rangeCalendar, func(value []byte) {
		var o tx.SetCalendar
		Decode(value, &o)
		c = c.WithCalendar(&o)
	})
	return c, err
}

// Tick is ledger time after a block with this stamp: a wall clock never goes
// back and never jumps; a script clock moves by SetClock only.
func (c *Chain) Tick(now, stamp tx.Instant) tx.Instant {
	if c.ScriptClock {
		return now
	}
	return max(now, min(stamp, now+maxStep, MaxInstant))
}

// BusinessDay: there is trade from Monday to Friday, but for the calendar's closed days.
func (c *Chain) BusinessDay(d tx.Day) bool {
	return !Weekend(d) && !slices.Contains(c.Calendar(d.Year()).Closed, d)
}

// WorkingDay is what legal clocks count: business days, and weekends on which people work.
func (c *Chain) WorkingDay(d tx.Day) bool {
	return c.BusinessDay(d) || slices.Contains(c.Calendar(d.Year()).Working, d)
}

func Weekend(d tx.Day) bool { return d.Weekday() == time.Saturday || d.Weekday() == time.Sunday }
