package ccer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

func methodChoices(v *core.Visit) []page.Option { return ccerEnumOptions(v, tx.Listed, tx.BlockTrade) }

func gridChoices(v *core.Visit) []page.Option {
	return ccerGridOptions(v, strings.Fields("north northeast east central northwest south southwest")...)
}

func openBodies(v *core.Visit) []page.Option { return domain.AccountOptions(v, tx.VerificationBody) }

func approvedBodies(v *core.Visit) (all []page.Option) {
	for _, a := range ccerApprovals(v) {
		if a.Withdrawn == 0 {
			all = core.AppendNew(all, page.Option{Value: a.Body, Label: v.Name(a.Body)})
		}
	}
	return all
}

func ccerEnumOptions[T ~int32](v *core.Visit, values ...T) (all []page.Option) {
	for _, value := range values {
		all = append(all, page.Option{Value: fmt.Sprint(int32(value)), Label: v.Label(value)})
	}
	return all
}

// bodyOptions lists the bodies that are approved for the methodology's field and not banned, except the project's validator.
func (c *ccerCase) bodyOptions() []page.Option {
	approvals, banned := ccerApprovals(c.Visit), map[string]bool{}
	c.Attempt(func() {
		for _, b := range domain.BodyBans(c.Visit) {
			banned[b.Ban.Body] = b.Until == 0 || c.Head.Day < b.Until
		}
	})
	return slices.DeleteFunc(domain.AccountOptions(c.Visit, tx.VerificationBody), func(o page.Option) bool {
		barred, byCode := banned[c.Account(o.Value).CreditCode] // a record under the code is the newer one
		barred = barred || !byCode && banned[o.Value]
		return barred || o.Value == c.project.Design.Body || !slices.ContainsFunc(approvals, func(a tx.BodyApproval) bool {
			return a.Body == o.Value && a.Field == c.terms.Field && a.Withdrawn == 0
		})
	})
}

// ccerGridOptions lists some grids, and those that have factors.
func ccerGridOptions(v *core.Visit, grids ...string) (all []page.Option) {
	for _, f := range ccerGridFactors(v) {
		grids = core.AppendNew(grids, f.Grid)
	}
	for _, grid := range grids {
		all = append(all, page.Option{Value: grid, Label: signed.GridLabel(v.Language, grid)})
	}
	return all
}

func ccerFieldName(v *core.Visit, field string) string {
	return strings.TrimSpace(field + " " + signed.Fields[field].In(v.Language))
}

func ccerFieldOptions(v *core.Visit) (all []page.Option) {
	fields := slices.Sorted(maps.Keys(signed.Fields))
	for _, m := range domain.CCERMethodologies(v, 0) {
		fields = core.AppendNew(fields, m.Terms.Field)
	}
	for _, a := range ccerApprovals(v) {
		fields = core.AppendNew(fields, a.Field)
	}
	for _, field := range fields {
		all = append(all, page.Option{Value: field, Label: ccerFieldName(v, field)})
	}
	return all
}

// ccerVintage names the year of a product. A typed batch has none.
func ccerVintage(v *core.Visit, batch string) string {
	if _, year, ok := tx.ParseProductName(batch); ok {
		return v.T("%v年减排量", "Reductions of %v", year)
	}
	return ""
}
