package warning

import (
	"fmt"

	"carbonledger/tx"
)

// Next year's calendar is due from 1 December, because the State Council usually publishes the holidays in November.
// It is critical from 25 December: 1 January is the first holiday, and cannot be closed once it has begun.
const calendarDue, calendarCritical = 12_01, 12_25

// Calendar warns if the calendar of this year is missing, or late in the year that of the next. missing reports whether
// the ledger needs a year's calendar and has none.
func Calendar(today tx.Day, missing func(tx.Year) bool) (all []Warning) {
	add := func(year tx.Year, critical bool, effect string) {
		if missing(year) {
			all = append(all, Warning{
				Kind: KindCalendar, Subject: fmt.Sprint(year), Critical: critical,
				Text:   fmt.Sprintf("%d has no calendar, so its holidays %s as trading and working days", year, effect),
				Remedy: fmt.Sprintf(`have the ministry run "calendar set %d"`, year),
			})
		}
	}
	add(today.Year(), true, "count")
	if date := today % 1_00_00; date >= calendarDue {
		add(today.Year()+1, date >= calendarCritical, "will count")
	}
	return all
}
