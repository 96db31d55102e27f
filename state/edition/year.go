package edition

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/state/formula"
	"carbonledger/state/internal/slots"
	"carbonledger/tx"
)

// Annual is a facility's year as the firm filed it.
type Annual struct {
	Facility *tx.Facility
	// Months are January to December; nil where nothing is filed.
	Months [12]*tx.Evidence
	// Stated are the yearly values of the firm's report.
	Stated []tx.FiledValue
	// LastYear are the facility's yearly values of the year before, if it has any.
	LastYear []tx.FiledValue
}

// Year adds up a facility's months, and returns the broken rules that do not stop the report.
func (e *Edition) Year(in *Annual) (result tx.FacilityYear, flags []tx.RuleFlag, no *Refusal) {
	result, no = e.sum(in, &flags)
	for i := range flags {
		flags[i].Path = in.Facility.Id
	}
	return result, flags, no
}

func (e *Edition) sum(in *Annual, flags *[]tx.RuleFlag) (tx.FacilityYear, *Refusal) {
	f := in.Facility
	r := e.newRecord(SectorName(f.Sector)+".year", "")
	if no := e.fileAll(r, in.Stated); no != nil {
		return tx.FacilityYear{}, no.within(f.Id)
	}
	months := make([]*slots.Record, 0, len(in.Months))
	for _, evidence := range in.Months {
		if evidence != nil {
			months = append(months, e.restoreMonth(f.Sector, evidence, false).values)
		}
	}
	r.values.Set("months", months)
	if in.LastYear != nil {
		r.values.Set("last_year", e.restoreAll(r.form.Id, in.LastYear).values)
	}
	if no := e.finish(r, e.facilitySupplier(f), flags); no != nil {
		return tx.FacilityYear{}, no.within(f.Id)
	}
	tonnes, no := r.tonnes("emission")
	return tx.FacilityYear{Facility: f.Id, Sector: f.Sector, Tonnes: tonnes, Values: e.flatten(r, true)}, no.within(f.Id)
}

// within says in which facility or month a refusal arose.
func (r *Refusal) within(place string) *Refusal {
	if r != nil {
		r.Subject = place + ": " + r.Subject
	}
	return r
}

// Verify recomputes a facility's year with a verifier's corrections, of which it takes those that name the facility.
// number is this edition's number: a month that it computed is reused if nothing that the month read has changed.
// The corrected records take their places in in; the records that in pointed to stay as they are.
func (e *Edition) Verify(in *Annual, corrections []tx.ValueCorrection, number uint32) (tx.FacilityYear, *Refusal) {
	changed, no := e.correct(in, corrections)
	if no != nil {
		return tx.FacilityYear{}, no.within(in.Facility.Id)
	}
	for month := uint32(1); month <= 12; month++ {
		if in.Months[month-1] != nil && (month >= changed || in.outdated(month, number)) {
			if _, no := e.recompute(in, month); no != nil {
				return tx.FacilityYear{}, no
			}
		}
	}
	return e.sum(in, nil)
}

// outdated reports whether the edition, the facility or an earlier month has changed since a month was filed.
func (in *Annual) outdated(month, edition uint32) bool {
	evidence := in.Months[month-1]
	return evidence.Edition != edition || evidence.FacilityVersion != in.Facility.Version ||
		slices.ContainsFunc(in.Months[:month-1], func(earlier *tx.Evidence) bool { return earlier.GetRevision() > evidence.Revision })
}

// refiling returns a stored month as a filing that sees only its own year.
func (e *Edition) refiling(in *Annual, month uint32) *Filing {
	other := func(year tx.Year, month uint32) *tx.Evidence {
		if year != e.Content.Year {
			return nil
		}
		return in.Months[month-1]
	}
	return &Filing{Facility: in.Facility, Month: in.Months[month-1].Month, Readings: in.Months[month-1].Readings, Other: other}
}

// Recheck returns the rules that a year's values break, by month, and at 0 those of the year. It is for showing what a
// verifier's corrections break: before protocol version 4, the ledger runs only the rules that stop on them.
func (e *Edition) Recheck(in *Annual) (flags [13][]tx.RuleFlag) {
	for month := uint32(1); month <= 12; month++ {
		if in.Months[month-1] == nil {
			continue
		}
		filing := e.refiling(in, month)
		if r, no := e.month(filing, nil); no == nil {
			e.linkLastMonth(r, filing)
			e.check(r, &flags[month])
		}
	}
	_, flags[0], _ = e.Year(in)
	return flags
}

// recompute replaces a month by a copy with newly computed values.
func (e *Edition) recompute(in *Annual, month uint32) (*record, *Refusal) {
	again := *in.Months[month-1]
	r, no := e.month(e.refiling(in, month), nil)
	if no != nil {
		return nil, no.within(fmt.Sprintf("%s month %d", in.Facility.Id, again.Month))
	}
	again.Computed, in.Months[month-1] = e.flatten(r, false), &again
	return r, nil
}

// correct applies corrections, and returns the first month that they can affect: 13 for none.
func (e *Edition) correct(in *Annual, corrections []tx.ValueCorrection) (first uint32, no *Refusal) {
	first = 13
	facility, master := *in.Facility, false
	e.charge(scanWork, len(corrections))
	for _, c := range corrections {
		if c.Facility != facility.Id {
			continue
		}
		e.charge(copyWork, len(facility.Values)+len(in.Stated))
		field, ofFacility := strings.CutPrefix(c.Field, "facility.")
		found := false
		switch {
		case c.Month == 0 && ofFacility:
			facility.Values, found = replace(facility.Values, tx.FiledValue{Field: field, Value: c.Value}, c.Value, (*tx.FiledValue).GetField)
			first, master = 1, true
		case c.Month == 0:
			in.Stated, found = replace(in.Stated, tx.FiledValue{Field: field, Value: c.Value}, c.Value, (*tx.FiledValue).GetField)
		case c.Month <= 12 && in.Months[c.Month-1] != nil:
			evidence, reading := *in.Months[c.Month-1], tx.Reading{Field: c.Field}
			if filed := e.readingOf(&evidence, c.Field); filed != nil {
				reading = *filed
			}
			reading.Value = c.Value
			e.charge(copyWork, len(evidence.Readings))
			evidence.Readings, found = replace(evidence.Readings, reading, c.Value, (*tx.Reading).GetField)
			first, in.Months[c.Month-1] = min(first, c.Month), &evidence
		}
		if !found {
			return 0, refuse(tx.BadValue, "month %d, %s: nothing is filed there", c.Month, c.Field)
		}
	}
	if master {
		facility.Computed, no = e.Facility(facility.Sector, facility.Values)
		in.Facility = &facility
	}
	return first, no
}

// replace returns a copy of a list with an item replaced or added. An empty value removes the item, which must exist.
func replace[T any](list []T, item T, value string, field func(*T) string) ([]T, bool) {
	i := slices.IndexFunc(list, func(other T) bool { return field(&other) == field(&item) })
	list = slices.Clone(list)
	switch {
	case i < 0:
		return append(list, item), value != ""
	case value == "":
		return slices.Delete(list, i, i+1), true
	}
	list[i] = item
	return list, true
}

// Check runs the rules of the form plan or report on values that the caller has worked out.
func (e *Edition) Check(id string, values formula.Record) (flags []tx.RuleFlag, no *Refusal) {
	r := e.adopt(id, values)
	if no := e.runSteps(r); no != nil {
		return nil, no
	}
	no = e.check(r, &flags)
	return flags, no
}

// Parameters returns the parameters that a plan of these sectors can name, each with its field.
func (e *Edition) Parameters(sectors []tx.Sector) (all []tx.EditionField) {
	for _, f := range e.Content.Forms {
		if !slices.ContainsFunc(sectors, func(s tx.Sector) bool { return strings.HasPrefix(f.Id, SectorName(s)+".") }) {
			continue
		}
		e.charge(nameWork, len(f.Fields))
		for _, field := range f.Fields {
			if field.Planned || field.Origin == tx.OriginMeasured {
				field.Id = f.Id + "." + strings.TrimSuffix(field.Id, "_")
				all = append(all, field)
			}
		}
	}
	return all
}

// Plan checks a quality-control plan, and returns the broken rules that do not stop it.
func (e *Edition) Plan(plan *tx.QualityPlan, sectors []tx.Sector) ([]tx.RuleFlag, *Refusal) {
	parameters, missingRules := e.Parameters(sectors), true
	e.charge(2*nameWork, len(parameters)+len(plan.Items))
	known, given := map[string]bool{}, map[string]bool{}
	for i := range parameters {
		known[parameters[i].Id] = true
	}
	for _, item := range plan.Items {
		var problem string
		switch {
		case !known[item.Parameter]:
			problem = "not a parameter of the firm's sectors"
		case given[item.Parameter]:
			problem = "given twice"
		case item.Source == "" || item.Rank < 1 || item.Rank > 9:
			problem = "needs a source, and a rank of 1 to 9"
		case !slices.Contains([]string{"measured", "default", "computed", "design"}, item.Method):
			problem = "the method is measured, default, computed or design"
		}
		if problem != "" {
			return nil, refuse(tx.BadValue, "%s: %s", item.Parameter, problem)
		}
		given[item.Parameter], missingRules = true, missingRules && item.MissingRule != ""
	}
	needed, named, lacking := 0, 0, ""
	for _, p := range parameters {
		if !p.Planned {
			continue
		}
		if needed++; given[p.Id] {
			named++
		} else {
			lacking = cmp.Or(lacking, " It lacks "+p.Id+".")
		}
	}
	flags, no := e.Check("plan", formula.Record{
		"version": whole(plan.Version), "filed": plan.Filed.String(), "due": e.Deadline("plan", sectors).String(), "reason": plan.Reason,
		"parameters_named": whole(named), "parameters_needed": whole(needed), "missing_rule": missingRules,
	})
	if no != nil {
		no.Subject += lacking
	}
	return flags, no
}
