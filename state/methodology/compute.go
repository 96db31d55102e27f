package methodology

import (
	"math"
	"math/big"

	"carbonledger/state/formula"
	"carbonledger/tx"
)

// Year is what one calendar year of a report is computed from.
type Year struct {
	// Facts are those of the project.
	Facts []tx.MonitoredValue
	Filed *tx.MonitoredYear
	// Grid is nil if no factors are known.
	Grid *tx.SetGridFactor
	// SoldMWh were sold as green certificates and earn nothing.
	SoldMWh int64
	// Trial skips conditions whose facts are absent. The ledger refuses them.
	Trial bool
	// Explain also returns the inputs and steps.
	Explain bool
}

// Compute returns the tonnes of a year: the reduction rounded down, and never less than 0.
func (m *Methodology) Compute(y Year) (tx.ComputedYear, *tx.Rejection) {
	out := tx.ComputedYear{Year: y.Filed.Year, Attested: len(m.steps) == 0}
	values, n := m.valuesOf(&y)
	if n != nil {
		return out, n
	}
	missing := m.complete(values, "")
	if out.ZeroBecause, n = m.checkYear(values, y.Trial); n != nil {
		return out, n
	}
	if missing != "" {
		return out, refuse(tx.ValueMissing, missing)
	}
	if name := m.terms.CertificateInput; name != "" && y.SoldMWh > 0 {
		left := new(big.Rat).Sub(values[name].(*big.Rat), big.NewRat(y.SoldMWh, 1))
		if left.Sign() < 0 {
			left = new(big.Rat)
		}
		values[name], out.SoldMwh = left, y.SoldMWh
	}
	if y.Explain {
		out.Inputs = m.shown(values)
	}
	if out.Attested {
		out.Tonnes = y.Filed.Tonnes
	} else if n := m.runSteps(values, &out, y.Explain); n != nil {
		return out, n
	}
	if out.ZeroBecause != "" {
		out.Tonnes = 0
	}
	return out, nil
}

func (m *Methodology) valuesOf(y *Year) (formula.Record, *tx.Rejection) {
	if y.Filed.Tonnes < 0 || y.Filed.Tonnes > 0 && len(m.steps) > 0 {
		return nil, refuse(tx.BadValue, "tonnes")
	}
	values := m.constants()
	if n := m.file(values, "", y.Facts, tx.FactInput, tx.YearFactInput); n != nil {
		return nil, n
	}
	if n := m.file(values, "", y.Filed.Values, tx.MonitoredInput, tx.OptionalInput, tx.FactInput, tx.YearFactInput); n != nil {
		return nil, n
	}
	if y.Grid != nil {
		for _, factor := range [][2]string{{"om", y.Grid.OperatingMargin}, {"bm", y.Grid.BuildMargin}} {
			number, ok := formula.ParseNumber(factor[1])
			if in := m.input("", factor[0]); ok && in != nil && in.Source == tx.GridInput {
				values[in.Name] = number
			}
		}
	}
	return values, m.fileItems(values, y.Filed.Items)
}

// checkYear runs the conditions. It returns the first broken one by which the year earns nothing.
func (m *Methodology) checkYear(values formula.Record, trial bool) (zeroBecause string, n *tx.Rejection) {
	for i, c := range m.terms.Conditions {
		if c.Holds == "" {
			continue
		}
		switch ran, broken := m.evaluator.Check(m.conditions[i], values); {
		case broken && !c.YearCountsZero:
			return "", refuse(tx.ConditionNotMet, c.Name)
		case broken && zeroBecause == "":
			zeroBecause = c.Name
		case !ran && !trial && n == nil:
			n = refuse(tx.ValueMissing, c.Name+": "+c.Holds)
		}
	}
	return zeroBecause, n
}

func (m *Methodology) runSteps(values formula.Record, out *tx.ComputedYear, explain bool) *tx.Rejection {
	for i, s := range m.steps {
		applied, err := m.evaluator.Run(s, values)
		if err != nil {
			return refuse(tx.FormulaFailed, s.Name)
		}
		if applied && explain {
			out.Steps = append(out.Steps, tx.ComputedValue{
				Name: s.Name, Value: m.evaluator.Format(values[s.Name]), Unit: m.terms.Steps[i].Unit,
				Formula: s.Is.String(), Working: m.evaluator.Substitute(s.Is, values),
			})
		}
	}
	if values[result] == nil {
		return refuse(tx.ValueMissing, result)
	}
	reduction, ok := values[result].(*big.Rat)
	if !ok {
		return refuse(tx.FormulaFailed, result)
	}
	if reduction.Sign() < 0 {
		loss := new(big.Int).Div(reduction.Num(), reduction.Denom()) // rounds away from 0
		if out.Loss = math.MaxInt64; loss.Neg(loss).IsInt64() {
			out.Loss = tx.Tonnes(loss.Int64())
		}
	}
	if reduction.Sign() > 0 {
		tonnes := new(big.Int).Quo(reduction.Num(), reduction.Denom())
		if !tonnes.IsInt64() {
			return refuse(tx.FormulaFailed, result)
		}
		out.Tonnes = tx.Tonnes(tonnes.Int64())
	}
	return nil
}
