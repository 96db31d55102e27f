package emissionyear

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/tx"
)

// Current returns the year on which a summary opens: of the given years, the one whose surrender deadline is nearest to
// today, before or after it. It returns 0 if there are no years. parameters are in the order of ListParameters.
func Current(years []tx.Year, today tx.Day, parameters []tx.ParameterValue) tx.Year {
	if len(years) == 0 {
		return 0
	}
	distance := func(year tx.Year) tx.Instant {
		away := deadline(year, today, parameters).Start() - today.Start()
		return max(away, -away)
	}
	return slices.MinFunc(years, func(a, b tx.Year) int {
		return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(b, a))
	})
}

// deadline returns a year's surrender deadline. If none is set, it assumes the usual one, the end of the next year.
func deadline(year tx.Year, today tx.Day, parameters []tx.ParameterValue) tx.Day {
	name := fmt.Sprint("obligation.deadline.", year)
	var day tx.Day
	for _, p := range parameters {
		if p.Name == name && p.From <= today {
			day, _ = tx.ParseDay(p.Value) // a year may have none
		}
	}
	return cmp.Or(day, tx.Day(year+1)*10000+1231)
}
