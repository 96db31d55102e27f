package signing

import (
	"regexp"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// saidElsewhere matches the parts of a rule's sentence that have their own place on the signing page.
var saidElsewhere = regexp.MustCompile(strings.Join([]string{
	`(?s:\[?\n.*)|\{(Items|Files?|Values|Corrections|Entries|Limits|Years|Series|PageSha256)\}`, // details
	`( for| of) \{party\}|\{party\}'s |\{party\}[的 ]?`,                                          // the sender
	` \(application \{Application\}\)|（申请号\{Application\}）|；申请号\{Application\}| (tCO2/)?MWh`,    // names and units
	`,? for ever( and)?| permanently|永久|，((批准后)?不可撤回|此后不再变更)`,                                   // the way out
}, "|"))

// Sentence says what signing a draft does. Each kind of operation has a clause, so that none goes unnoticed.
func Sentence(v *core.Visit, d *draft.Draft) string {
	var kinds, clauses []string
	groups, known := map[string][]tx.Operation{}, NewLookup(v, d)
	for _, op := range v.Catalog.Revealed(v, Effective(d)...) {
		kind := op.Name() + v.Catalog.Verb(v.Language, &op)
		kinds, groups[kind] = core.AppendNew(kinds, kind), append(groups[kind], op)
	}
	for _, kind := range kinds {
		clauses = append(clauses, clauseOf(known, groups[kind]))
	}
	return v.T("%v拟%v。", "%v will %v.", known.Account(known.Party), strings.Join(clauses, v.T("；", "; ")))
}

// clauseOf describes operations with the same verb. If their template does not fit, it gives the verb and the totals.
func clauseOf(l *core.Lookup, operations []tx.Operation) string {
	v, op := l.Visit, &operations[0]
	a, verb := v.Catalog.Of(op), v.Catalog.Verb(v.Language, op)
	var sum string
	if totals := addUp(v, operations); len(totals) == 1 && (totals[0].count > 1 || totals[0].moves()) {
		sum = TotalFact(v, totals[0]).Value
	}
	says := a.Says
	if verb != v.Show(a.Verb) && a.SaysOtherwise.EN != "" {
		says, sum = a.SaysOtherwise, strings.ReplaceAll(sum, "−", "") // the verb gives the direction
	}
	template := strings.NewReplacer("{verb}", verb, "{total}", sum).Replace(v.T(says.ZH, says.EN))
	if row := rule.For(op); template == "" && (a.VerbOf == nil || verb == v.Show(a.Verb)) {
		template = saidElsewhere.ReplaceAllString(v.T(row.SaysChinese, row.Says), "")
	}
	// An order is known by its terms, not by its reference.
	if r := l.Referent(op); len(operations) == 1 && sum == "" && r.Side != 0 && r.Tonnes > 0 {
		sum = v.T("%[1]v%[3]v，%[2]v", "%v %v of %v", v.Term(r.Side), r.Tonnes, r.Instrument)
	} else if clause := l.Reader().Clause(template, operations); clause != "" {
		return clause
	}
	return verb + v.Aside(core.JoinSet(v.T("，", ", "), concernedText(l, operations), sum))
}
