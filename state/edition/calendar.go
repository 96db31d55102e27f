package edition

import (
	"maps"
	"slices"
	"time"

	"carbonledger/tx"
)

// MonthEnd returns the last day of a month.
func MonthEnd(year tx.Year, month uint32) tx.Day {
	first := tx.Day(year)*10000 + tx.Day(month)*100
	return first + tx.Day(time.Date(int(year), time.Month(month)+1, 0, 0, 0, 0, 0, time.UTC).Day())
}

// Days returns a period of the edition: evidence.days, objection.days, decision.days or review.days.TIER.
func (e *Edition) Days(period string) int { return int(e.table[period].Num().Int64()) }

// After returns the day on which a period of calendar days after a day ends.
func (e *Edition) After(day tx.Day, period string) tx.Day {
	t := time.Date(int(day/10000), time.Month(day/100%100), int(day%100)+e.Days(period), 0, 0, 0, 0, time.UTC)
	return tx.Day(t.Year()*10000 + int(t.Month())*100 + t.Day())
}

// EvidenceDue returns the last day to file a month.
func (e *Edition) EvidenceDue(month uint32) tx.Day {
	return e.extended(e.After(MonthEnd(e.Content.Year, month), "evidence.days"))
}

// Extended returns the edition with a function that maps each deadline of a plan, month, report or verification to
// the day that now applies.
func (e *Edition) Extended(extend func(tx.Day) tx.Day) *Edition {
	extended := *e
	extended.extend = extend
	return &extended
}

func (e *Edition) extended(deadline tx.Day) tx.Day {
	if e.extend == nil {
		return deadline
	}
	return e.extend(deadline)
}

// forMonth returns the edition whose factor evidence.days includes a month's extension. The rule for late evidence
// reads that factor, not a day.
func (e *Edition) forMonth(month uint32) *Edition {
	const dayLength = 24 * 3600 * 1000
	end := MonthEnd(e.Content.Year, month)
	due := e.EvidenceDue(month)
	if due == e.After(end, "evidence.days") {
		return e
	}
	e.charge(fieldWork, len(e.table))
	longer := *e
	longer.table, longer.extend = maps.Clone(e.table), nil
	longer.table["evidence.days"] = whole((due.Start() - end.Start()) / dayLength)
	return &longer
}

// Deadline returns the last day for the plan, the report or the verification. A firm of several sectors has the latest.
func (e *Edition) Deadline(step string, sectors []tx.Sector) (day tx.Day) {
	for _, d := range e.Content.Deadlines {
		if d.Step == step && slices.Contains(sectors, d.Sector) {
			day = max(day, e.extended(d.Day))
		}
	}
	return day
}

// MonthsDue returns a bit for each month of the year in which a facility exists: 1 is January.
func (e *Edition) MonthsDue(f *tx.Facility) (months uint32) {
	started, closed := ValueOf(f.Values, "started"), ValueOf(f.Values, "closed")
	for month := uint32(1); month <= 12; month++ {
		end := MonthEnd(e.Content.Year, month)
		if started <= end.String() && (closed == "" || closed >= (end-end%100+1).String()) {
			months |= 1 << (month - 1)
		}
	}
	return months
}
