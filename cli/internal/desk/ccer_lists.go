package desk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

func offsetChoices(v *visit) []page.Option {
	return v.ccerHoldingOptions(v.offsettable(v.self.Id, v.parameters()))
}

func methodChoices(v *visit) []page.Option { return ccerEnumOptions(v, tx.Listed, tx.BlockTrade) }

func gridChoices(v *visit) []page.Option {
	return v.ccerGridOptions(strings.Fields("north northeast east central northwest south southwest")...)
}

func openBodies(v *visit) []page.Option { return v.accountOptions(tx.VerificationBody) }

func approvedBodies(v *visit) (all []page.Option) {
	for _, a := range v.ccerApprovals() {
		if a.Withdrawn == 0 {
			all = appendNew(all, page.Option{Value: a.Body, Label: v.name(a.Body)})
		}
	}
	return all
}

func ccerEnumOptions[T ~int32](v *visit, values ...T) (all []page.Option) {
	for _, value := range values {
		all = append(all, page.Option{Value: fmt.Sprint(int32(value)), Label: v.Label(value)})
	}
	return all
}

// bodyOptions lists the bodies that are approved for the methodology's field and not banned, except the project's validator.
func (c *ccerCase) bodyOptions() []page.Option {
	approvals, banned := c.ccerApprovals(), map[string]bool{}
	c.attempt(func() {
		for _, b := range c.bodyBans() {
			banned[b.Ban.Body] = b.Until == 0 || c.head.Day < b.Until
		}
	})
	return slices.DeleteFunc(c.accountOptions(tx.VerificationBody), func(o page.Option) bool {
		barred, byCode := banned[c.account(o.Value).creditCode] // a record under the code is the newer one
		barred = barred || !byCode && banned[o.Value]
		return barred || o.Value == c.project.Design.Body || !slices.ContainsFunc(approvals, func(a tx.BodyApproval) bool {
			return a.Body == o.Value && a.Field == c.terms.Field && a.Withdrawn == 0
		})
	})
}

// ccerGridOptions lists some grids, and those that have factors.
func (v *visit) ccerGridOptions(grids ...string) (all []page.Option) {
	for _, f := range v.ccerGridFactors() {
		grids = appendNew(grids, f.Grid)
	}
	for _, grid := range grids {
		all = append(all, page.Option{Value: grid, Label: signed.GridLabel(v.Language, grid)})
	}
	return all
}

func (v *visit) ccerFieldName(field string) string {
	return strings.TrimSpace(field + " " + signed.Fields[field].In(v.Language))
}

func (v *visit) ccerFieldOptions() (all []page.Option) {
	fields := slices.Sorted(maps.Keys(signed.Fields))
	for _, m := range v.ccerMethodologies(0) {
		fields = appendNew(fields, m.Terms.Field)
	}
	for _, a := range v.ccerApprovals() {
		fields = appendNew(fields, a.Field)
	}
	for _, field := range fields {
		all = append(all, page.Option{Value: field, Label: v.ccerFieldName(field)})
	}
	return all
}

func (v *visit) ccerMethodologyName(m *tx.PublishMethodology) string {
	return cmp.Or(v.T(m.ChineseName, m.Name), m.Name, m.Code)
}

// ccerVintage names the year of a product. A typed batch has none.
func (v *visit) ccerVintage(batch string) string {
	if _, year, ok := tx.ParseProductName(batch); ok {
		return v.T("%v年减排量", "Reductions of %v", year)
	}
	return ""
}

func (v *visit) ccerBatchOptions() (all []page.Option) {
	for _, b := range v.ccerBatches(0) {
		all = append(all, page.Option{Value: b.Batch, Label: v.T("%v（%v）", "%v (%v)", b.ProjectName, b.Batch)})
	}
	return all
}

func (v *visit) ccerHoldingOptions(held []tx.ReductionHolding) (all []page.Option) {
	names := map[string]string{}
	for _, o := range v.ccerBatchOptions() {
		names[o.Value] = o.Label
	}
	for _, h := range held {
		all = append(all, page.Option{Value: h.Batch, Label: v.T("可用%v：%v", "%v free: %v", h.Tonnes, cmp.Or(names[h.Batch], h.Batch))})
	}
	return all
}
