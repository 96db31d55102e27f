package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Outlook is what decides whether the market opens on the right days. It is for monitoring: no rule reads it.
type Outlook struct {
	// LastDay is the latest trading day that was opened, or 0. The next three fields are about it.
	LastDay tx.Day
	// Settlement is nil until that day is settled.
	Settlement *tx.DaySettlement
	// Closes is the end of its trading hours. NextOpens is the start of those of the next business day.
	Closes, NextOpens tx.Instant
	// Venues says which totals each market lacks, also of a day before LastDay.
	Venues []tx.VenueStatus
	// MissingCalendars lists the current and the next year, if the ledger needs its calendar and has none.
	MissingCalendars []tx.Year
}

// Outlook reads a few records and scans none.
func (d Data) Outlook() Outlook {
	x := d.X
	o := Outlook{LastDay: x.Facts.LastDay}
	for _, v := range venues {
		o.Venues = append(o.Venues, d.venueStatus(v))
	}
	if o.LastDay != 0 {
		if c, s := settlement(x, o.LastDay); c.Exists() {
			o.Settlement = &s
		}
		next := o.LastDay.Next()
		for !x.Chain.BusinessDay(next) {
			next = next.Next()
		}
		_, o.Closes = tradingHours(x, o.LastDay)
		o.NextOpens, _ = tradingHours(x, next)
	}
	for _, year := range []tx.Year{x.Today().Year(), x.Today().Year() + 1} {
		if !x.Chain.HasCalendar(year) && needsCalendar(x, year) {
			o.MissingCalendars = append(o.MissingCalendars, year)
		}
	}
	return o
}

// needsCalendar is false on a network that has neither a market nor calendars, such as a new one.
func needsCalendar(x *rule.Tx, year tx.Year) bool {
	lastDayOfYear := tx.Day(year)*1_00_00 + 12_31
	return x.Facts.LastDay != 0 || x.Chain.HasCalendar(year-1) || clockDay(x, x.Today()) || clockDay(x, lastDayOfYear)
}
