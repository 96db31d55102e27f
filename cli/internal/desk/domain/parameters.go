package domain

import (
	"fmt"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ParameterValues lists the past, present and planned values, ordered by name and day.
func ParameterValues(v *core.Visit) []tx.ParameterValue {
	return core.List(v, v.Client.ListParameters, &api.ListParametersRequest{}, (*api.ListParametersResponse).GetParameters)
}

// Parameters returns the values in force today, by name.
func Parameters(v *core.Visit) map[string]string { return ParametersOn(v, v.Head.Day) }

func ParametersOn(v *core.Visit, day tx.Day) map[string]string {
	values := map[string]string{}
	for _, p := range ParameterValues(v) {
		if p.From <= day { // the list is in order of the days
			values[p.Name] = p.Value
		}
	}
	return values
}

// AllocatedResults returns a verification's results without those of the sectors that only report.
func AllocatedResults(v *core.Visit, report *tx.VerificationReport) []tx.FacilityYear {
	results, _ := rule.CoverageOn(v.Head.Day, ParameterValues(v)).Results(rule.ParameterFinal, report.Results, report.Year)
	return results
}

// Deadline returns the surrender deadline of a year, or 0.
func Deadline(parameters map[string]string, year tx.Year) tx.Day {
	day, _ := tx.ParseDay(parameters["obligation.deadline."+rule.YearName(year)]) // a year may have none
	return day
}

// ParameterShare reads a value such as 5/100. A parameter that the protocol version lacks is 0.
func ParameterShare(value string) (s rule.Share) {
	if _, err := fmt.Sscanf(value, "%d/%d", &s.Numerator, &s.Denominator); err != nil {
		return rule.Share{Denominator: 1}
	}
	return s
}

// ParameterNumber reads a whole number. A parameter that the protocol version lacks is 0.
func ParameterNumber[T ~int | ~int32 | ~int64](value string) T {
	n, _ := rule.ParseWhole(value)
	return T(n)
}
