package series

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// input is a number that a report states for each year.
type input struct {
	name, unit string
	optional   bool
	// signed is set if it may be negative, like a change of stock.
	signed bool
}

// inputs returns those of the methodology. The inputs of a list appear once, as those of its first item.
func (r *Report) inputs() (all []input) {
	for _, in := range r.terms.Inputs {
		if in.Type == tx.NumberType && (in.Source == tx.MonitoredInput || in.Source == tx.OptionalInput) {
			limits := ccerview.Range(r.terms, &in)
			all = append(all, input{
				name: ccerview.InputName(&in, 1), unit: limits.Unit,
				optional: in.Source == tx.OptionalInput, signed: strings.HasPrefix(limits.Min, "-"),
			})
		}
	}
	return all
}

var itemNumber = regexp.MustCompile(`\[[1-9]\d{0,2}\]`)

// input finds an input by a name such as exported_mwh or fuels[2].amount, or by a header that stands for it.
func (r *Report) input(name string) (found input, ok bool) {
	key, item := table.HeaderKey(name), itemNumber.FindString(name)
	key = table.HeaderKey(cmp.Or(aliases[key], key))
	for _, in := range r.inputs() {
		in.name = strings.Replace(in.name, "[1]", cmp.Or(item, "[1]"), 1)
		if in.name == name {
			return in, true
		} else if table.HeaderKey(in.name) == key {
			found, ok = in, true
		}
	}
	return found, ok
}

// additive reports whether the input is a sum over time, unlike a share or a heating value.
func (in input) additive() bool {
	unit, _ := parse.UnitOf(parse.Alternatives(in.unit)[0])
	return slices.ContainsFunc([]string{"MWh", "GJ", "t", "m3", "Nm3", "h"}, func(name string) bool {
		amount, _ := parse.UnitOf(name)
		return unit.Like(amount)
	})
}
