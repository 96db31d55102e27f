package sim

import (
	"slices"
	"strconv"
	"strings"

	"carbonledger/tx"
)

func isDeadline(name string) bool {
	return strings.HasPrefix(name, "obligation.deadline.") || name == "carryover.until" || name == "ccer.old.until"
}

// setDeadline is setParameter for a deadline, from version 3 on.
func (m *model) setDeadline(o tx.SetParameter) verdict {
	o.From = max(o.From, m.today())
	day, _ := tx.ParseDay(o.Value)
	year, err := strconv.Atoi(strings.TrimPrefix(o.Name, "obligation.deadline."))
	switch {
	case err == nil && m.closedYears[tx.Year(year)]:
		return refuse(tx.YearClosed)
	case day < m.date(o.Name, o.From) && day < o.From:
		return refuse(tx.DateInPast, int64(o.From), int64(day))
	}
	all := slices.DeleteFunc(slices.Clone(m.parameters[o.Name]), func(p tx.SetParameter) bool {
		return p.From == o.From || p.From > o.From && p.Value < o.Value
	})
	set(m, m.parameters, o.Name, append(all, o))
	return fine
}
