package edition

import (
	"math/big"
	"slices"
	"strings"

	"carbonledger/state/formula"
	"carbonledger/state/internal/attachment"
	"carbonledger/tx"
)

// Filing is a month of a facility, with the other records that its formulas and rules read.
type Filing struct {
	Facility *tx.Facility
	Month    uint32
	Readings []tx.Reading
	Plan     []tx.PlanItem
	// Filed is the day on which the month was first filed.
	Filed tx.Day
	// Other returns the facility's evidence of another month, or nil.
	Other func(year tx.Year, month uint32) *tx.Evidence
}

// Facility checks a facility's values, and returns those that follow from them.
func (e *Edition) Facility(sector tx.Sector, values []tx.FiledValue) ([]tx.FiledValue, *Refusal) {
	if facilityForms[sector] == "" {
		return nil, refuse(tx.BadValue, "sector: use power, steel, cement or aluminium")
	}
	r := e.newRecord(facilityForms[sector], "")
	if no := e.fileAll(r, values); no != nil {
		return nil, no
	}
	if no := e.finish(r, nil, nil); no != nil {
		return nil, no
	}
	return e.flatten(r, false), nil
}

// facilityValues are the names that a month or a year takes from its facility.
func (e *Edition) facilityValues(f *tx.Facility) formula.Record {
	values := e.restoreAll(facilityForms[f.Sector], f.Values, f.Computed).values
	if conventional, ok := values["conventional"].(bool); ok {
		values["unconventional"] = !conventional
	}
	return values
}

// Month computes a filing, and returns the computed values and the broken rules that do not stop it.
func (e *Edition) Month(in *Filing) (computed []tx.FiledValue, flags []tx.RuleFlag, no *Refusal) {
	e = e.forMonth(in.Month)
	r, no := e.month(in, &flags)
	if no != nil {
		return nil, nil, no
	}
	return e.flatten(r, false), flags, nil
}

// measured is a reading of a measured field.
type measured struct {
	*tx.Reading
	item  *record
	field *tx.EditionField
}

// month computes a filing. With nil flags it is a verifier's recomputation: a corrected value needs no files.
func (e *Edition) month(in *Filing, flags *[]tx.RuleFlag) (*record, *Refusal) {
	if len(in.Readings) > maxReadings {
		return nil, refuse(tx.BadValue, "a month has at most %d values", maxReadings)
	}
	r := e.newRecord(sectorNames[in.Facility.Sector]+".month", "")
	var all []measured
	for i := range in.Readings {
		reading := &in.Readings[i]
		item, field, no := e.file(r, reading.Field, reading.Value)
		if no != nil {
			return nil, no
		}
		if field.Origin == tx.OriginMeasured {
			all = append(all, measured{reading, item, field})
		} else if len(reading.Facts)+len(reading.Files) > 0 {
			return nil, refuse(tx.BadValue, "%s: only a measured value has a method, a meter and files", reading.Field)
		}
	}
	if flags != nil || len(e.carried) > 0 {
		e.linkLastMonth(r, in)
	}
	if no := e.finish(r, e.monthSupplier(in), flags); no != nil {
		return nil, no
	}
	var lastYear *tx.Evidence
	if flags != nil {
		lastYear = in.Other(e.Content.Year-1, in.Month)
	}
	for _, m := range all {
		if n, ok := m.item.values[m.field.Id].(*big.Rat); ok && n.Sign() < 0 {
			return nil, refuse(tx.BadValue, "%s: a measured value is not below 0", m.Field)
		}
		if flags != nil {
			if no := e.checkOrigin(in, m, lastYear, flags); no != nil {
				return nil, no
			}
		}
	}
	return r, nil
}

// restoreMonth reads stored evidence; with items false only the month's own fields.
func (e *Edition) restoreMonth(sector tx.Sector, evidence *tx.Evidence, items bool) *record {
	e.charge(scanWork, len(evidence.Readings)+len(evidence.Computed))
	r := e.newRecord(sectorNames[sector]+".month", "")
	for _, reading := range evidence.Readings {
		if items || !strings.Contains(reading.Field, ".") {
			e.restore(r, reading.Field, reading.Value)
		}
	}
	for _, v := range evidence.Computed {
		if items || !strings.Contains(v.Field, ".") {
			e.restore(r, v.Field, v.Value)
		}
	}
	return r
}

func (e *Edition) linkLastMonth(top *record, in *Filing) {
	year, month := e.Content.Year, in.Month-1
	if month == 0 {
		year, month = year-1, 12
	}
	evidence := in.Other(year, month)
	if evidence == nil {
		return
	}
	last := e.restoreMonth(in.Facility.Sector, evidence, true)
	top.each(func(r *record) *Refusal {
		if same := last.find(r.path); same != nil {
			r.values["last_month"] = same.values
		}
		return nil
	})
}

func (e *Edition) monthSupplier(in *Filing) supplier {
	facility := e.facilityValues(in.Facility)
	days := MonthEnd(e.Content.Year, in.Month) % 100
	facility["days"], facility["calendar_hours"] = whole(days), whole(days*24)
	return func(r *record, name string) formula.Value {
		if name != "ncv_method_first" {
			return facility[name]
		}
		for month := uint32(1); month < in.Month; month++ {
			if first := e.readingOf(in.Other(e.Content.Year, month), r.path+methodField); first != nil {
				return first.Value
			}
		}
		return r.values[methodField]
	}
}

func (e *Edition) readingOf(evidence *tx.Evidence, field string) *tx.Reading {
	if evidence != nil {
		e.charge(scanWork, len(evidence.Readings))
		if i := slices.IndexFunc(evidence.Readings, func(r tx.Reading) bool { return r.Field == field }); i >= 0 {
			return &evidence.Readings[i]
		}
	}
	return nil
}

// checkOrigin runs the form "value" on what is known of a measured value.
func (e *Edition) checkOrigin(in *Filing, m measured, lastYear *tx.Evidence, flags *[]tx.RuleFlag) *Refusal {
	if no := CheckFiles(m.Field, m.Files...); no != nil {
		return no
	}
	r := e.newRecord("value", m.Field+".")
	for _, fact := range m.Facts {
		if _, _, no := e.file(r, fact.Field, fact.Value); no != nil {
			no.Subject = m.Field + ": " + no.Subject
			return no
		}
	}
	e.charge(originWork, 1)
	e.charge(scanWork, len(in.Plan))
	parameter := m.item.form.Id + "." + strings.TrimSuffix(m.field.Id, "_")
	known := formula.Record{
		"parameter": parameter, "files": whole(len(m.Files)),
		"month_end": MonthEnd(e.Content.Year, in.Month).String(), "filed": in.Filed.String(),
	}
	if i := slices.IndexFunc(in.Plan, func(p tx.PlanItem) bool { return p.Parameter == parameter }); i >= 0 {
		known["plan_rank"], known["plan_method"] = whole(in.Plan[i].Rank), in.Plan[i].Method
	}
	if before := e.readingOf(lastYear, m.Field); before != nil {
		if rank, ok := formula.ParseNumber(ValueOf(before.Facts, "rank")); ok {
			known["last_year_rank"] = rank
		}
	}
	return e.finish(r, func(_ *record, name string) formula.Value { return known[name] }, flags)
}

// CheckFiles refuses a digest that is incomplete, and too many of them.
func CheckFiles(of string, files ...tx.FileDigest) *Refusal {
	if n := attachment.Check(of, files...); n != nil {
		return refuse(n.Reason, "%s", n.Subject)
	}
	return nil
}
