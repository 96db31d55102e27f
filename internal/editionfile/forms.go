package editionfile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/tx"
)

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// formulaName is how formulas write a field: "in" is a keyword.
func formulaName(id string) string {
	if id == "in" {
		return "in_"
	}
	return id
}

// suppliedLists are the lists that the ledger fills from other records, with the form of their items.
var suppliedLists = map[string]string{"products": "steel.material", "inputs": "steel.material", "facilities": "allocation"}

// suppliedFacts are the fields of the form "value" that the ledger knows, whatever forms.json says.
var suppliedFacts = []string{"parameter", "plan_rank", "plan_method", "last_year_rank", "month_end", "filed", "files", "file"}

// atPublication is the severity of a rule "NAME == FORMULA" that repeats a step. No filing can break it, so it tests the
// draft and is left out of the edition.
const atPublication = "publish"

var severities = map[string]tx.Severity{"notice": tx.SeverityNotice, "finding": tx.SeverityFinding, "stop": tx.SeverityStop}

// buildForms joins fields, steps and rules. The form of a list's items comes before the form that has the list.
func (s *Source) buildForms() ([]tx.EditionForm, error) {
	sources := map[string]form{}
	for id := range s.steps.Records {
		sources[id] = form{ID: id}
	}
	for _, f := range slices.Concat(s.forms.Records, s.additions.Records) {
		before := sources[f.ID]
		sources[f.ID] = form{ID: f.ID, Key: slices.Concat(before.Key, f.Key), Fields: slices.Concat(before.Fields, f.Fields)}
	}
	var all []tx.EditionForm
	added := map[string]bool{}
	var add func(id string)
	add = func(id string) {
		if source, known := sources[id]; known && !added[id] {
			added[id] = true
			f := s.buildForm(source)
			for _, field := range f.Fields {
				add(field.Items)
			}
			all = append(all, f)
		}
	}
	for _, id := range sortedKeys(sources) {
		add(id)
	}
	for _, f := range all {
		if s.isItem(f.Id) && len(f.Key) == 0 {
			return nil, fmt.Errorf(`the record %s is an item of a list: give it a "key" with the field that names the item`, f.Id)
		}
	}
	for _, c := range s.checks.Rules {
		if c.Severity == atPublication {
			continue
		}
		i := slices.IndexFunc(all, func(f tx.EditionForm) bool { return f.Id == c.Record })
		severity, known := severities[c.Severity]
		if i < 0 || !known {
			return nil, fmt.Errorf("checks.json: rule %s has an unknown record or severity", c.ID)
		}
		all[i].Rules = append(all[i].Rules, tx.EditionRule{Id: c.ID, When: c.When, Holds: c.Holds, Severity: severity, English: c.En, Chinese: c.Zh})
	}
	return all, nil
}

// isFiledList tells the lists that a firm files from a year's months and a firm's units.
func isFiledList(name string) bool { return name != "months" && name != "units" }

// isItem reports whether a firm files records of a form as items of a list.
func (s *Source) isItem(id string) bool {
	for _, r := range s.steps.Records {
		for name, items := range r.Lists {
			if items == id && isFiledList(name) {
				return true
			}
		}
	}
	return false
}

func (s *Source) buildForm(source form) tx.EditionForm {
	steps := s.steps.Records[source.ID]
	f := tx.EditionForm{Id: source.ID, Steps: steps.Steps}
	supplied := steps.Ledger
	if source.ID == "value" {
		supplied = slices.Concat(suppliedFacts, supplied)
	}
	for _, in := range source.Fields {
		if in.ID == "year" || steps.Lists[in.ID] != "" { // every record has the year, and the lists follow
			continue
		}
		out := s.buildField(source.ID, in)
		if slices.Contains(supplied, in.ID) {
			out.Origin, out.Required = tx.OriginLedger, false
		} else if slices.Contains(steps.Told, in.ID) {
			out.Origin = tx.OriginStated
		}
		if s.isItem(source.ID) && slices.Contains(source.Key, in.ID) {
			f.Key = append(f.Key, in.ID)
		}
		if in.Min != "" && in.Max != "" {
			f.Rules = append(f.Rules, rangeRule(source.ID, in))
		}
		f.Fields = append(f.Fields, out)
	}
	for _, name := range supplied {
		if !slices.ContainsFunc(f.Fields, func(f tx.EditionField) bool { return f.Id == name }) {
			field := tx.EditionField{Id: name, Origin: tx.OriginLedger, Items: suppliedLists[name]}
			if field.Items != "" {
				field.Type = tx.ListField
			}
			f.Fields = append(f.Fields, field)
		}
	}
	for _, name := range sortedKeys(steps.Lists) {
		list := tx.EditionField{Id: name, Type: tx.ListField, Origin: tx.OriginLedger, Items: steps.Lists[name]}
		if isFiledList(name) {
			list.Origin = tx.OriginStated
		}
		f.Fields = append(f.Fields, list)
	}
	return f
}

func rangeID(form, field string) string { return form + "." + field + ".range" }

// rangeRule writes a field's min and max as the rule that edition.Range reads.
func rangeRule(form string, in field) tx.EditionRule {
	r := tx.EditionRule{
		Id: rangeID(form, in.ID), Holds: fmt.Sprintf("%s <= %s <= %s", in.Min, formulaName(in.ID), in.Max), Severity: tx.SeverityStop,
		English: "The value is out of range.", Chinese: "数值超出允许范围。",
	}
	switch in.Unit {
	case "number":
	case "1":
		r.English, r.Chinese = r.English+" Write 60 % as 60% or 0.6.", r.Chinese+"60%应填为60%或0.6。"
	default:
		r.English += " Check its unit: " + in.Unit + "."
		r.Chinese += "请核对单位：" + strings.ReplaceAll(in.Unit, " or ", "或") + "。"
	}
	return r
}

var types = map[string]tx.FieldType{
	"word": tx.TextField, "text": tx.TextField, "hash": tx.TextField, "yes/no": tx.TruthField, "day": tx.DayField,
}

var origins = map[string]tx.FieldOrigin{
	"told": tx.OriginStated, "measured": tx.OriginMeasured, "either measured or default": tx.OriginMeasured,
}

func (s *Source) buildField(form string, in field) tx.EditionField {
	out := tx.EditionField{
		Id: formulaName(in.ID), Type: types[in.Unit], Origin: origins[in.How], Decimals: in.Decimals, English: in.En, Chinese: in.Zh,
		Required: in.Need == "key" && in.How != "computed" || in.ID == "emission",
		Planned:  len(in.Priority) > 0 && (in.Need == "key" || in.How == "measured"),
	}
	if out.Type == tx.NumberField {
		out.Unit = in.Unit
	}
	for _, word := range s.additions.Words[form+"."+in.ID] {
		prefix, suffix, isPattern := strings.Cut(word, "*")
		if !isPattern {
			out.Words = append(out.Words, word)
			continue
		}
		for _, f := range s.factors.Factors {
			if rest, ok := strings.CutPrefix(f.ID, prefix); ok && strings.HasSuffix(rest, suffix) {
				out.Words = append(out.Words, strings.TrimSuffix(rest, suffix))
			}
		}
	}
	return out
}
