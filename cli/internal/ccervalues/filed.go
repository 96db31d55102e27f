package ccervalues

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/state/formula"
	"carbonledger/tx"
)

// Filed recovers a report's values from its computation. It leaves out optional zeros that mean nothing, and values that
// the computation does not determine.
func Filed(terms *tx.PublishMethodology, facts []tx.MonitoredValue, years []tx.ComputedYear) []tx.MonitoredYear {
	r, inputs := NewReader(terms), YearInputs(terms, facts)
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
					continue
				}
				v.Value = formula.Format(n.Add(n, big.NewRat(y.SoldMwh, 1)))
			}
			_ = r.add(filed, v.Name, v.Value) // its field stays empty
		}
		if y.Attested {
			filed.Tonnes = y.Tonnes + y.LossOffset + y.Uncredited - y.Loss
		}
	}
	return r.Years()
}

func unstated(y *tx.ComputedYear, name string) bool {
	return slices.ContainsFunc(y.Findings, func(f tx.MethodologyCheck) bool {
		_, names, _ := strings.Cut(f.Text, ": ")
		return f.Name == "NOT_STATED" && slices.Contains(strings.Split(names, ", "), name)
	})
}

// Named returns a year's values under the names that they have in a table.
func Named(y *tx.MonitoredYear) []tx.MonitoredValue {
	all := append(slices.Clone(y.Values), tx.MonitoredValue{Name: Tonnes, Value: fmt.Sprint(int64(y.Tonnes))})
	items := map[string]int{}
	for _, item := range y.Items {
		items[item.List]++
		for _, v := range item.Values {
			v.Name = ccerview.InputName(&tx.MethodologyInput{List: item.List, Name: v.Name}, items[item.List])
			all = append(all, v)
		}
	}
	return all
}
