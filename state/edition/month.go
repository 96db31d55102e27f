package edition

import (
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
	// Received is the day on which this version of the month was filed. It is 0 before protocol version 4.
	Received tx.Day
	// Other returns the facility's evidence of another month, or nil.
	Other func(year tx.Year, month uint32) *tx.Evidence
}

// Facility checks a facility's values, and returns those that follow from them.
func (e *Edition) Facility(sector tx.Sector, values []tx.FiledValue) ([]tx.FiledValue, *Refusal) {
	if SectorName(sector) == "" {
		return nil, refuse(tx.BadValue, "sector: use power, steel, cement or aluminium")
	}
	if !e.Covers(sector) {
		return nil, e.lacksForms(sector)
	}
	r := e.newRecord(facilityForm(sector), "")
	if no := e.fileAll(r, values); no != nil {
		return nil, no
	}
	if no := e.finish(r, nil, nil); no != nil {
		return nil, no
	}
	return e.flatten(r, false), nil
}

// facilitySupplier supplies the names that a month or a year takes from its facility.
func (e *Edition) facilitySupplier(f *tx.Facility) supplier {
	values := e.restoreAll(facilityForm(f.Sector), f.Values, f.Computed).values
	conventional, classified := values.Get("conventional").(bool)
	return func(_ *record, name string) formula.Value {
		if classified && name == "unconventional" {
			return !conventional
		}
		return values.Get(name)
	}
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
	r := e.newRecord(SectorName(in.Facility.Sector)+".month", "")
	all := make([]measured, 0, len(in.Readings))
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
	var o origins
	if flags != nil {
		o = e.originsOf(in)
		o.filed = in.Filed.String()
	}
	for _, m := range all {
		if n, ok := m.item.values.Get(m.field.Id).(interface{ Sign() int }); ok && n.Sign() < 0 {
			return nil, refuse(tx.BadValue, "%s: a measured value is not below 0", m.Field)
		}
		if flags != nil {
			if no := e.checkOrigin(&o, m, flags); no != nil {
				return nil, no
			}
		}
	}
	return r, nil
}

// restoreMonth reads stored evidence; with items false only the month's own fields.
func (e *Edition) restoreMonth(sector tx.Sector, evidence *tx.Evidence, items bool) *record {
	e.charge(scanWork, len(evidence.Readings)+len(evidence.Computed))
	r := e.newRecord(SectorName(sector)+".month", "")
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
	e.link(top, in.Facility.Sector, in.Other(year, month))
}

// link makes evidence, which may be nil, the last_month of a record and its items.
func (e *Edition) link(top *record, sector tx.Sector, evidence *tx.Evidence) {
	if evidence == nil {
		return
	}
	last := e.restoreMonth(sector, evidence, true)
	top.each(func(r *record) *Refusal {
		if same := last.find(r.path); same != nil {
			r.values.Set("last_month", same.values)
		}
		return nil
	})
}

func (e *Edition) monthSupplier(in *Filing) supplier {
	facility, days := e.facilitySupplier(in.Facility), MonthEnd(e.Content.Year, in.Month)%100
	return func(r *record, name string) formula.Value {
		switch name {
		case "days":
			return integer(days)
		case "calendar_hours":
			return integer(days * 24)
		case "ncv_method_first":
			for month := uint32(1); month < in.Month; month++ {
				if first := e.readingOf(in.Other(e.Content.Year, month), r.path+methodField); first != nil {
					return first.Value
				}
			}
			return r.values.Get(methodField)
		}
		return facility(r, name)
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

// origins is what the measured values of a filing have in common.
type origins struct {
	// scratch is filled again for each value.
	scratch         *record
	plan            []tx.PlanItem
	lastYear        *tx.Evidence
	monthEnd, filed formula.Value
	received, days  formula.Value
}

func (e *Edition) originsOf(in *Filing) origins {
	end := MonthEnd(e.Content.Year, in.Month)
	o := origins{
		scratch: e.forms["value"].allocate(), plan: in.Plan, lastYear: in.Other(e.Content.Year-1, in.Month),
		monthEnd: end.String(),
	}
	if in.Received != 0 {
		o.received, o.days = in.Received.String(), integer(end%100)
	}
	return o
}

// checkOrigin runs the form "value" on what is known of a measured value.
func (e *Edition) checkOrigin(o *origins, m measured, flags *[]tx.RuleFlag) *Refusal {
	if no := CheckFiles(m.Field, m.Files...); no != nil {
		return no
	}
	r := e.begin(o.scratch, m.Field+".")
	for _, fact := range m.Facts {
		if _, _, no := e.file(r, fact.Field, fact.Value); no != nil {
			no.Subject = m.Field + ": " + no.Subject
			return no
		}
	}
	return e.finish(r, e.originSupplier(o, m), flags)
}

func (e *Edition) originSupplier(o *origins, m measured) supplier {
	e.charge(originWork, 1)
	e.charge(scanWork, len(o.plan))
	parameter := m.item.form.Id + "." + strings.TrimSuffix(m.field.Id, "_")
	planned := slices.IndexFunc(o.plan, func(p tx.PlanItem) bool { return p.Parameter == parameter })
	before := e.readingOf(o.lastYear, m.Field)
	return func(_ *record, name string) formula.Value {
		switch {
		case name == "parameter":
			return parameter
		case name == "files":
			return integer(len(m.Files))
		case name == "month_end":
			return o.monthEnd
		case name == "filed":
			return o.filed
		case name == "received":
			return o.received
		case name == "days":
			return o.days
		case name == "plan_rank" && planned >= 0:
			return integer(o.plan[planned].Rank)
		case name == "plan_method" && planned >= 0:
			return o.plan[planned].Method
		case name == "last_year_rank" && before != nil:
			if rank, ok := formula.ParseNumber(ValueOf(before.Facts, "rank")); ok {
				return rank
			}
		}
		return nil
	}
}

// CheckFiles refuses a digest that is incomplete, and too many of them.
func CheckFiles(of string, files ...tx.FileDigest) *Refusal {
	if n := attachment.Check(of, files...); n != nil {
		return refuse(n.Reason, "%s", n.Subject)
	}
	return nil
}
