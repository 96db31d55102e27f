package desk

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// enteredCompanyYear returns what a generated form names so far. The company is empty if it names none.
func (v *visit) enteredCompanyYear() (company string, year tx.Year) {
	if year, _ = parse.Year(v.in.Values.Get("Year")); year == 0 {
		year, _ = v.chosenDataYear()
	}
	entered := parse.Trim(cmp.Or(v.in.Values.Get("Entity"), v.in.Values.Get("Origin"), v.in.Values.Get("From")))
	if entered == "" && v.is(firms...) {
		return v.self.Id, year
	} else if entered == "" || v.account(entered).name != "" {
		return entered, year
	}
	return find(v.parties(), func(p tx.Party) bool { return p.Id == entered || p.Name == entered || p.USCC == entered }).Id, year
}

// filingChoice is an optional list.
func (v *visit) filingChoice(name string, label, none page.Text, options []page.Option) page.Field {
	return page.Field{Name: name, Label: label.In(v.Language), Control: page.Select, Optional: true,
		Options: append([]page.Option{{Label: none.In(v.Language)}}, options...)}
}

func facilityChoices(v *visit) []page.Option { return v.facilityOptions(v.enteredCompanyYear()) }

func (v *visit) facilityOptions(company string, year tx.Year) (all []page.Option) {
	v.attempt(func() {
		if y := v.enrolledYear(company, year); y != nil {
			for _, f := range y.Facilities {
				all = append(all, page.Option{Value: f.Id, Label: f.Id + v.aside(v.Term(f.Sector))})
			}
		}
	})
	return all
}

func monthChoices(v *visit) (all []page.Option) {
	for _, month := range everyMonth {
		all = append(all, page.Option{Value: fmt.Sprint(month), Label: v.T("%v月", "Month %v", month)})
	}
	return all
}

func findingChoices(v *visit) (all []page.Option) {
	v.attempt(func() {
		if company, year := v.enteredCompanyYear(); company != "" {
			all = v.findingOptions(v.findings(year, company, true))
		}
	})
	return all
}
