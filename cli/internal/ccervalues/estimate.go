package ccervalues

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/state/formula"
	"carbonledger/state/methodology"
	"carbonledger/tx"
)

// Estimate is a report that is computed before the ledger has its values.
type Estimate struct {
	Terms       *tx.PublishMethodology
	Design      *tx.PublishProject
	From, Until tx.Day
	Years       []tx.MonitoredYear
	// Factors are in the order of their years.
	Factors []tx.SetGridFactor
	SoldMWh map[tx.Year]int64
	// Limited applies the limits and losses of protocol version 3.
	Limited bool
	// Loss is what a sink has to make up before this report.
	Loss tx.Tonnes
}

// Compute returns the years, or the reason for which the ledger would refuse them.
func (e *Estimate) Compute() (years []tx.ComputedYear, _ *tx.Rejection) {
	m, no := methodology.Compile(e.Terms)
	if no != nil {
		return nil, no
	}
	for i, filed := range e.Years {
		in := methodology.Year{
			Facts: e.Design.Facts, Filed: &e.Years[i], SoldMWh: e.SoldMWh[filed.Year], Explain: true,
			Check: e.Limited, AllDeductions: e.Limited, Days: methodology.Days(filed.Year, e.From, e.Until),
		}
		if in.Days == 0 {
			return nil, &tx.Rejection{Reason: tx.BadValue, Subject: "years"}
		}
		for k, f := range e.Factors {
			if f.Grid == e.Design.Grid && f.Year <= filed.Year {
				in.Grid = &e.Factors[k]
			}
		}
		y, no := m.Compute(in)
		if no != nil {
			return nil, no
		}
		days := methodology.Days(y.Year, max(e.From, e.Design.CreditingFrom), min(e.Until, e.Design.CreditingUntil))
		credited := tx.Tonnes(int64(y.Tonnes)/in.Days*days + int64(y.Tonnes)%in.Days*days/in.Days)
		y.Tonnes, y.Uncredited = credited, y.Tonnes-credited
		years = append(years, y)
	}
	if e.Limited && methodology.IsSink(e.Terms) {
		methodology.OffsetLosses(years, e.Loss)
	}
	return years, nil
}

// Recorded returns the grid factors and green certificates with which the ledger has computed years.
func Recorded(grid string, years []tx.ComputedYear) (factors []tx.SetGridFactor, soldMWh map[tx.Year]int64) {
	soldMWh = map[tx.Year]int64{}
	for _, y := range years {
		values := map[string]string{}
		for _, v := range y.Inputs {
			values[v.Name] = v.Value
		}
		factors = append(factors, tx.SetGridFactor{Grid: grid, Year: y.Year, OperatingMargin: values["om"], BuildMargin: values["bm"]})
		soldMWh[y.Year] = y.SoldMwh
	}
	return factors, soldMWh
}

// Filed recovers a report's values from its computation. It leaves out optional zeros that mean nothing, and values that
// the computation does not determine; exact is false if there is one of those.
func Filed(terms *tx.PublishMethodology, facts []tx.MonitoredValue, years []tx.ComputedYear) (_ []tx.MonitoredYear, exact bool) {
	r, inputs, exact := NewReader(terms), YearInputs(terms, facts), len(years) > 0
	for _, y := range years {
		filed := r.year(y.Year)
		for _, v := range y.Inputs {
			first := itemName.ReplaceAllString(v.Name, "$1[1].$3")
			i := slices.IndexFunc(inputs, func(in tx.MethodologyInput) bool { return ccerview.InputName(&in, 1) == first })
			if i < 0 || v.Source == tx.OptionalInput && v.Value == "0" &&
				(!ccerview.Range(terms, &inputs[i]).Deduction || unstated(&y, v.Name)) {
				continue
			}
			if n, ok := formula.ParseNumber(v.Value); ok && v.Name == terms.CertificateInput && y.SoldMwh > 0 {
				if n.Sign() == 0 { // any value up to what was sold gives 0
					exact = false
					continue
				}
				v.Value = formula.Format(n.Add(n, big.NewRat(y.SoldMwh, 1)))
			}
			exact = r.add(filed, v.Name, v.Value) == nil && exact
		}
		if y.Attested {
			filed.Tonnes, exact = y.Tonnes+y.LossOffset+y.Uncredited-y.Loss, exact && y.ZeroBecause == "" && y.Impossible == ""
		}
	}
	return r.Years(), exact
}

func unstated(y *tx.ComputedYear, name string) bool {
	return slices.ContainsFunc(y.Findings, func(f tx.MethodologyCheck) bool {
		_, names, _ := strings.Cut(f.Text, ": ")
		return f.Name == "NOT_STATED" && slices.Contains(strings.Split(names, ", "), name)
	})
}

// Named returns a year's values under the names that they have in a table.
func Named(y *tx.MonitoredYear) []tx.MonitoredValue {
	all, items := append(slices.Clone(y.Values), tx.MonitoredValue{Name: Tonnes, Value: fmt.Sprint(int64(y.Tonnes))}), map[string]int{}
	for _, item := range y.Items {
		items[item.List]++
		for _, v := range item.Values {
			v.Name = ccerview.InputName(&tx.MethodologyInput{List: item.List, Name: v.Name}, items[item.List])
			all = append(all, v)
		}
	}
	return all
}
