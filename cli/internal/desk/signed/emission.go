package signed

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

var sectors = []tx.Sector{tx.Power, tx.Steel, tx.Cement, tx.Aluminium}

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
	f, item := fieldAt(e, form, strings.Split(rest, ".")), emissionname.ItemOf(rest)
	if f == nil {
		return field{label: path, value: value}
	}
	label := r.T(join("/", emissionname.Item(item), f.Chinese), join(": ", strings.ReplaceAll(item, ".", " / "), f.English))
	if f.Chinese == "" || f.English == "" {
		label = path
	}
	if f.Type == tx.NumberField {
		value = r.withUnit(value, emissionname.UnitOf(f, item))
	}
	return field{label: sentenceCase(label), value: r.T(emissionname.Value(f, value), value)}
}

// fieldAt follows a path, in which each list is followed by the name of an item.
func fieldAt(e *edition.Edition, form *tx.EditionForm, path []string) *tx.EditionField {
	for i := range form.GetFields() {
		switch f := &form.Fields[i]; {
		case emissionname.ID(f) != path[0]:
		case len(path) == 1:
			return f
		case len(path) > 2:
			return fieldAt(e, e.Form(f.Items), path[2:])
		}
	}
	return nil
}

// planned names a parameter of a quality-control plan.
func (r *Reader) planned(s scope, id string) string {
	if e := r.Ledger.Edition(s.year); e != nil {
		for _, f := range e.Parameters(sectors) {
			if f.Id == id {
				form := strings.ReplaceAll(strings.TrimSuffix(emissionname.ItemOf(id), ".month"), ".", " / ")
				return r.T(emissionname.Parameter(&f), sentenceCase(r.within(form, cmp.Or(f.English, id))))
			}
		}
	}
	return id
}

// moreUnits are the terms of the methodologies' units.
var moreUnits = map[string]string{
	"km": "千米", "m2": "平方米", "m3": "立方米", "ha": "公顷", "tCO2e": "吨二氧化碳当量", "tH2": "吨氢", "years": "年", "months": "个月",
}

func (r *Reader) withUnit(value, unit string) string {
	if value == "" || unit == "" || unit == "1" {
		return value
	}
	alternatives := strings.Split(unit, " or ")
	for i := range alternatives {
		terms := strings.Split(alternatives[i], "/")
		for k, term := range terms {
			terms[k] = cmp.Or(moreUnits[term], emissionname.Unit(term))
		}
		alternatives[i] = strings.Join(terms, "/")
	}
	return value + " " + r.T(strings.Join(alternatives, "或"), unit)
}
