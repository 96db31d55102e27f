package ccervalues

import (
	"regexp"
	"slices"
	"strings"

	"carbonledger/state/formula"
	"carbonledger/tx"
)

// DesignInputs returns what a design can state: its sizes, then its facts.
func DesignInputs(terms *tx.PublishMethodology) []tx.MethodologyInput {
	facts := slices.DeleteFunc(slices.Clone(terms.Inputs), func(in tx.MethodologyInput) bool { return in.Source != tx.FactInput })
	return slices.Concat(terms.Limits.GetSizes(), facts)
}

// YearInputs returns what a report can state for each year of a project with these facts.
func YearInputs(terms *tx.PublishMethodology, facts []tx.MonitoredValue) []tx.MethodologyInput {
	all := slices.DeleteFunc(slices.Clone(terms.Inputs), func(in tx.MethodologyInput) bool {
		return in.Source == tx.ConstantInput || in.Source == tx.GridInput ||
			in.List == "" && slices.ContainsFunc(facts, func(v tx.MonitoredValue) bool { return v.Name == in.Name })
	})
	if len(terms.Steps) == 0 {
		all = append(all, tx.MethodologyInput{Name: Tonnes, Source: tx.MonitoredInput, Unit: "t"})
	}
	return all
}

// Dispensable reports whether a year can do without an input.
func Dispensable(terms *tx.PublishMethodology, in *tx.MethodologyInput) bool {
	if in.Source != tx.FactInput && in.Source != tx.YearFactInput {
		return in.Source == tx.OptionalInput
	}
	named := regexp.MustCompile(`\b` + regexp.QuoteMeta(in.Name) + `\b`)
	return !slices.ContainsFunc(terms.Conditions, func(c tx.MethodologyCondition) bool {
		return named.MatchString(c.Holds) && !strings.Contains(c.Holds, "has("+in.Name+")")
	})
}

var oneOf = regexp.MustCompile(`^(\w+) in \['([^\]]*)'\]$`)

// Choices returns the only texts that a methodology accepts for an input, or nil if it lists none.
func Choices(terms *tx.PublishMethodology, name string) []string {
	var binding []string
	for _, c := range terms.Conditions {
		if !c.YearCountsZero {
			binding = append(binding, c.Holds)
		}
	}
	for _, c := range terms.Limits.GetChecks() {
		if !c.Finding {
			binding = append(binding, c.Holds)
		}
	}
	for _, holds := range binding {
		if m := oneOf.FindStringSubmatch(holds); m != nil && m[1] == name {
			return strings.Split(m[2], "', '")
		}
	}
	return nil
}

// InRange reports whether a result of Value is within the range that the ledger enforces.
func (r *Reader) InRange(name, value string) bool {
	in, _ := r.input(name)
	n, isNumber := formula.ParseNumber(value)
	return !isNumber || in.least == nil || in.most == nil || n.Cmp(in.least) >= 0 && n.Cmp(in.most) <= 0
}
