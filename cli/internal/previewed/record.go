package previewed

import (
	"strings"

	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/node/api/preview"
)

// Record returns the answer as --json prints it.
func (a *Answer) Record() (r output.Record) {
	r.Add("verdict", strings.TrimPrefix(a.Verdict.String(), "VERDICT_"))
	r.Add("height", a.Height)
	r.Add("booked", a.Booked)
	r.Add("explanation", a.Explanation)
	r.Add("explanation_zh", a.ExplanationChinese)
	if a.Rejection != nil {
		r.Add("rejection", outcome.Record(a.Rejection))
	}
	missing := []output.Record{}
	for _, s := range a.Missing {
		missing = append(missing, output.Record{
			Names:  []string{"party", "role", "persons", "too_few_persons"},
			Values: []any{s.Party, s.Role, s.Persons, s.TooFewPersons},
		})
	}
	r.Add("missing", missing)
	r.Add("orders", outcome.OrderRecords(a.Orders))
	r.Add("changes", figureRecords(a.Changes))
	r.Add("omitted", a.Omitted)
	r.Add("since_height", a.SinceHeight)
	r.Add("outdated", figureRecords(a.Outdated))
	return r
}

func figureRecords(figures []preview.Figure) []output.Record {
	all := []output.Record{}
	for _, f := range figures {
		all = append(all, output.Record{
			Names:  []string{"kind", "name", "party", "subject", "label", "label_zh", "unit", "before", "after"},
			Values: []any{f.Kind, f.Name, f.Party, f.Subject, f.Label, f.LabelChinese, f.Unit, f.Before, f.After},
		})
	}
	return all
}
