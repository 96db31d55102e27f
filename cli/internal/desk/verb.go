package desk

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// verb says what signing a draft does, for a heading or a button. In English it starts in lower case.
func (v *visit) verb(d *draft.Draft) string {
	if approved := effective(d); len(approved) > 0 && slices.ContainsFunc(d.Operations(), isApproval) {
		return v.T("同意%v", "agree to %v", v.verbOf(approved))
	}
	return v.verbOf(d.Operations())
}

func isApproval(op tx.Operation) bool { return op.GetApprove() != nil }

func (v *visit) verbOf(operations []tx.Operation) string {
	var verbs []string
	for _, op := range v.catalog.Principal(operations) {
		verbs = appendNew(verbs, v.catalog.Verb(v.Language, &op))
	}
	if len(verbs) == 2 && v.catalog.Of(&operations[len(operations)-1]).Combine != nil && strings.HasSuffix(verbs[1], verbs[0]) {
		return verbs[0] // the parts of one action
	} else if len(verbs) > 3 {
		return v.T("办理%v项业务", "book %v actions", len(operations))
	}
	return strings.Join(verbs, v.T("、", ", "))
}

func appendNew[T comparable](all []T, one T) []T {
	if slices.Contains(all, one) {
		return all
	}
	return append(all, one)
}

// heading has a draft's verb, and whom it concerns.
func (v *visit) heading(d *draft.Draft) string {
	names, known := map[string]bool{}, v.newLookup(d)
	for _, op := range v.catalog.Principal(described(d)) {
		for _, name := range known.concerned(&op) {
			names[name] = true
		}
	}
	whom := cmp.Or(strings.Join(slices.Sorted(maps.Keys(names)), v.T("、", ", ")), known.Account(known.party))
	if len(names) > 2 {
		whom = v.T("%v家单位", "%v companies", len(names))
	}
	return v.T("%v：%v", "%v: %v", term.Capitalize(v.verb(d)), whom)
}

// concerned names the companies that an operation is about, unless that is only its sender.
func (l *lookup) concerned(op *tx.Operation) (names []string) {
	v, message := l.v, form.Message(op)
	if concerns := v.catalog.Of(op).Concerns; concerns != nil {
		return concerns(l, op)
	}
	ids := v.catalog.Accounts([]tx.Operation{*op})
	id := cmp.Or(signed.Get[string](message, "Entity"), signed.Get[string](message, "Party"))
	if project := signed.Get[tx.ProjectNumber](message, "Project"); project != 0 {
		id = v.catalog.Names(l).Project(project).Owner
	}
	if id == "" {
		id = l.referent(op).holder
	}
	if id = cmp.Or(id, signed.Get[string](message, "Body")); id != "" {
		ids = []string{id}
	}
	for _, id := range ids {
		names = append(names, l.Account(id))
	}
	return names
}
