package emissions

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// enteredCompanyYear returns what a generated form names so far. The company is empty if it names none.
func enteredCompanyYear(v *core.Visit) (company string, year tx.Year) {
	year, _ = parse.Year(v.In.Values.Get("Year"))
	if year == 0 {
		year, _ = chosenDataYear(v)
	}
	entered := parse.Trim(cmp.Or(v.In.Values.Get("Entity"), v.In.Values.Get("Origin"), v.In.Values.Get("From")))
	if entered == "" && v.Is(domain.Companies...) {
		return v.Self.Id, year
	} else if entered == "" || v.Account(entered).Name != "" {
		return entered, year
	}
	return core.Find(v.Parties(), func(p tx.Party) bool { return p.Id == entered || p.Name == entered || p.USCC == entered }).Id, year
}

func optionalChoice(name, label, none string, options []page.Option) page.Field {
	return page.Field{Name: name, Label: label, Control: page.Select, Optional: true,
		Options: append([]page.Option{{Label: none}}, options...)}
}

func facilityChoices(v *core.Visit) []page.Option {
	company, year := enteredCompanyYear(v)
	return facilityOptions(v, company, year)
}

func facilityOptions(v *core.Visit, company string, year tx.Year) (all []page.Option) {
	v.Attempt(func() {
		if y := enrolledYear(v, company, year); y != nil {
			for _, f := range y.Facilities {
				all = append(all, page.Option{Value: f.Id, Label: f.Id + v.Aside(v.Term(f.Sector))})
			}
		}
	})
	return all
}

func monthChoices(v *core.Visit) (all []page.Option) {
	for _, month := range everyMonth {
		all = append(all, page.Option{Value: fmt.Sprint(month), Label: v.T("%v月", "Month %v", month)})
	}
	return all
}

func findingChoices(v *core.Visit) (all []page.Option) {
	v.Attempt(func() {
		if company, year := enteredCompanyYear(v); company != "" {
			all = findingOptions(v, findings(v, year, company, true))
		}
	})
	return all
}
