package ccer

import (
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// dayParameter reads a parameter that holds a day. Its value was checked when it was set.
func dayParameter(x *rule.Tx, name string) tx.Day {
	day, _ := tx.ParseDay(x.Parameter(name, x.Today()))
	return day
}

func addDays(day tx.Day, n int64) tx.Day { return (day.Start() + tx.Instant(n)*rule.DayLength).Day() }

func endOfYear(x *rule.Tx) tx.Day { return tx.Day(x.Today().Year())*10000 + 12_31 }

// addYears returns the same date in another year. 29 February becomes 1 March.
func addYears(day tx.Day, n int64) tx.Day {
	if day += tx.Day(n * 10000); day%10000 == 229 && !day.Valid() {
		return day - 229 + 301
	}
	return day
}

// lastCommentDay is the last of so many working days, counting the day of publication.
func lastCommentDay(c *rule.Chain, published tx.Day, days uint32) tx.Day {
	return c.WorkingDaysAfter(addDays(published, -1), int(days))
}

// extended returns the day to which the ministry has moved a deadline, or else the deadline itself.
func extended(x *rule.Tx, deadline tx.Day) tx.Day { return x.Extended(parameterExtension, deadline) }

// commentsUntil is the last day for comments on a file.
func commentsUntil(x *rule.Tx, f *tx.ProjectFile) tx.Day {
	last := lastCommentDay(x.Chain, f.Published, f.CommentDays)
	chargeDays(x, f.Published, last)
	return extended(x, last)
}

// chargeDays charges for counting through the calendar day by day.
func chargeDays(x *rule.Tx, from, until tx.Day) {
	x.Meter.Add(meter.CalendarStep * meter.Work(max(0, until.Start()-from.Start())/rule.DayLength))
}

func checkBuilt(x *rule.Tx, built tx.Day) *tx.Rejection {
	if after := dayParameter(x, parameterBuiltAfter); built <= after {
		return rule.Counted(tx.BuiltTooEarly, "", after, built)
	}
	return nil
}

// checkProduced checks the first day of a report. applied is the day of its application, or 0 before that.
func checkProduced(x *rule.Tx, from, applied tx.Day) *tx.Rejection {
	if earliest := earliestProduced(x, from, applied); from < earliest {
		return rule.Counted(tx.ProducedTooEarly, "", earliest, from)
	}
	return nil
}

func earliestProduced(x *rule.Tx, from, applied tx.Day) tx.Day {
	earliest := dayParameter(x, parameterProducedAfter).Next()
	if applied != 0 {
		years := x.WholeOn(parameterAgeYears, x.Today())
		last := addYears(from, years)
		if addYears(last, -years) > from { // from is 29 February
			last = addDays(last, -1)
		}
		if applied <= extended(x, last) {
			applied = min(applied, last)
		}
		earliest = max(earliest, addYears(applied, -years))
	}
	return earliest
}
