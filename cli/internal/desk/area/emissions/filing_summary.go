package emissions

import (
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// brokenMonthRules has a row for each rule that a facility breaks, with its months and values.
func brokenMonthRules(v *core.Visit, checked []emission.CheckedMonth) []page.Block {
	type breach struct {
		facility, rule string
		severity       tx.Severity
	}
	var order []breach
	months, labels := map[breach][]string{}, map[breach][]string{}
	for _, m := range checked {
		for _, c := range append([]emission.CheckedCell{{Results: m.Results}}, m.Cells...) {
			for _, r := range c.Results {
				b := breach{m.Filing.Facility, v.T(r.Chinese, term.Capitalize(r.English)), r.Severity}
				order, months[b] = core.AppendNew(order, b), core.AppendNew(months[b], gridMonth(v, m.Filing.Month))
				if c.Path != "" && len(labels[b]) <= mostMarked {
					labels[b] = core.AppendNew(labels[b], v.Label(emissionname.Input{Path: c.Path, Field: c.Field}.Label()))
				}
			}
		}
	}
	if len(order) == 0 {
		return nil
	}
	t, comma := v.Table(text("触发的规则", "Rules broken"), text("规则|结果|设施与月份", "Rule|Result|Facility and months")), v.T("、", ", ")
	for _, b := range order {
		if len(labels[b]) > mostMarked {
			labels[b][mostMarked] = "…"
		}
		t.Row(page.Cell{Text: b.rule, Note: strings.Join(labels[b], comma)}, severityTag(v, b.severity),
			v.T("%v：%v", "%v: %v", b.facility, strings.Join(months[b], comma)))
	}
	t.Whole = true
	return []page.Block{t}
}

// signedGrids shows the filings among operations as a grid for each facility. y has the months that they replace, and
// after the ledger's results.
func signedGrids(v *core.Visit, y, after *companyYear, operations []tx.Operation) (blocks []page.Block) {
	var filings []*tx.FileEvidence
	signed, months := newGridValues(), map[string][]uint32{}
	for _, op := range operations {
		o := op.GetFileEvidence()
		if o == nil {
			continue
		}
		filings = append(filings, o)
		if o.Year != y.year || o.Origin != filings[0].Origin || y.facility(o.Facility) == nil ||
			slices.Contains(months[o.Facility], o.Month) { // a cell cannot show both
			return nil
		}
		signed.addMonth(o.Facility, o.Month, o.Readings)
		months[o.Facility] = append(months[o.Facility], o.Month)
	}
	places := sortedPlaces(signed.values)
	for _, id := range slices.Sorted(maps.Keys(months)) {
		g := y.grid(y.facility(id))
		if len(filings) == 1 && g.months[filings[0].Month-1] == nil {
			return nil
		}
		rows := slices.DeleteFunc(g.monthlyRows(filledRows, nil, places...), func(at gridPlace) bool {
			return len(filings) == 1 && signed.values[at.in(filings[0].Month)] == g.values[at.in(filings[0].Month)]
		})
		grid := newGrid(v, y, gridTitle(v, g.Facility), rows, months[id], func(at gridPlace) (c page.GridCell) {
			c.Text = gridText(v, y, at, signed.values[at])
			if g.months[at.month-1] != nil && signed.values[at] != g.values[at] {
				c.Tone, c.Was = page.Waiting, gridText(v, y, at, g.values[at])
			}
			return c
		})
		grid.Groups = append(grid.Groups, page.GridGroup{Rows: []page.GridRow{{Label: v.T("佐证文件", "Evidence"),
			Cells: gridCells(months[id], func(month uint32) (c page.GridCell) {
				for _, f := range signed.files[g.at(month, "")] {
					c.Notes = append(c.Notes, f.Name)
				}
				return c
			})}}})
		if len(filings) == 1 {
			grid.Title = v.T("改动的数值", "Changed values")
		} else {
			grid.Groups = append(grid.Groups, page.GridGroup{
				Rows: tonnesRows(v, months[id], tonnesOfMonths(g.months), tonnesOfMonths(after.grid(g.Facility).months),
					v.T("本次存证排放量", "Emissions in this filing"))})
		}
		blocks = append(blocks, grid)
	}
	return blocks
}
