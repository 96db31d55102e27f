package signed

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/sector"
)

// filed names an emission value by the year's edition. A path that the edition does not have stays as it is.
func (r *Reader) filed(p *place, path, value string) field {
	e := r.Ledger.Edition(p.year)
	if e == nil {
		return field{label: path, value: value}
	}
	facility, month, form := e.Forms(cmp.Or(p.sector, r.Ledger.Sector(p.company, p.year, p.facility)))
	rest, ofFacility := strings.CutPrefix(path, "facility.")
	switch {
	case p.key() == "Reading.Facts":
		form = e.Form("value")
	case p.rule.Operation == "SetFacility" || ofFacility:
		form = facility
	case p.rule.Operation == "FileEvidence" || Get[uint32](p.message, "Month") != 0:
		form = month
	}
	in := emissionname.At(e, form, rest)
	if in.Field == nil {
		return field{label: path, value: value}
	}
	label, shown := in.Label(), in.Show(value)
	return field{label: r.Label(label), value: shown.In(r.Language)}
}

// compactFilings puts the folded values of many months into one fold, and a table with one column on one line.
func (l *layout) compactFilings(blocks []page.Block) []page.Block {
	first := blocks[0]
	if t, ok := first.(*page.Table); ok && len(t.Columns) == 1 {
		var values []string
		for _, row := range t.Rows {
			values = append(values, join(" ", row[0].Text, row[0].Note))
		}
		first = page.Facts{{Label: t.Columns[0], Value: strings.Join(values, l.T("、", ", "))}}
	}
	return []page.Block{first, &page.Fold{Blocks: blocks[1:],
		Label: l.T("逐月明细：各数值及其获取方式和文件", "Each month in full: values, methods and files")}}
}

// planned names a parameter of a quality-control plan.
func (r *Reader) planned(s scope, id string) string {
	if e := r.Ledger.Edition(s.year); e != nil {
		for _, f := range e.Parameters(sector.IDs()) {
			if f.Id == id {
				form := strings.ReplaceAll(strings.TrimSuffix(emissionname.ItemOf(id), ".month"), ".", " / ")
				return r.T(emissionname.Parameter(&f), term.Capitalize(r.within(form, cmp.Or(f.English, id))))
			}
		}
	}
	return id
}
