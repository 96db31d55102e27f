package emission

import (
	"slices"
	"strings"

	"carbonledger/internal/formulapath"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// Input is a value that a firm can file, for programs that ask for what the template does.
type Input struct {
	Path  string
	Field *tx.EditionField
	// Essential means that every firm files it. Usual means that the template has a row for it.
	Essential, Usual bool
	// Facts are those that a rule demands of the value, such as the day of sampling.
	Facts []string
}

// Inputs lists the inputs of a form's item, or for "" those of the form itself. An unknown item has none.
func Inputs(e *edition.Edition, form *tx.EditionForm, item string) (all []Input) {
	b := &blank{sheet: &sheet{edition: e}}
	if item != "" {
		form, _ = itemForm(e, form, item)
	}
	facts := inputsOf(e.Form("value"), "")
	for _, in := range inputsOf(form, item) {
		one := Input{Path: in.path(), Field: in.field, Essential: essential(in), Usual: b.offers(in)}
		for _, fact := range facts {
			if in.field.Origin == tx.OriginMeasured && demanded(in, fact) {
				one.Facts = append(one.Facts, fact.field.Id)
			}
		}
		if !superseded(in) {
			all = append(all, one)
		}
	}
	return all
}

// UsualItems returns the fuels, materials and processes of a sector's template.
func UsualItems(sector tx.Sector) []string { return slices.Clone(usualItems[sector]) }

// Facts returns the fields in which a spreadsheet says how a measured value was found.
func Facts(e *edition.Edition) (all []*tx.EditionField) {
	for _, column := range factColumns {
		if _, fact := findField(e, e.Form("value"), column.Name); fact != nil {
			all = append(all, fact)
		}
	}
	return all
}

// demanded reports whether a rule demands a fact of an input.
func demanded(in, fact input) bool {
	return slices.ContainsFunc(fact.form.Rules, func(r tx.EditionRule) bool {
		return strings.Contains(r.When, "'"+in.parameter()+"'") && slices.Contains(formulapath.In(r.Holds), fact.field.Id)
	})
}

// RulePaths returns the path at which a rule is broken, and the paths of the values that its formula names.
func RulePaths(rule *tx.EditionRule, at string) map[string]bool {
	paths := map[string]bool{at: true}
	for _, name := range formulapath.In(rule.GetWhen() + " " + rule.GetHolds()) {
		paths[pathOf(at, strings.TrimSuffix(name, "_"))] = true
	}
	return paths
}
