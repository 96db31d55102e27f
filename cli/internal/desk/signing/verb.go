package signing

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// Verb says what signing a draft does, for a heading or a button. In English it starts in lower case.
func Verb(v *core.Visit, d *draft.Draft) string {
	if approved := Effective(d); len(approved) > 0 && slices.ContainsFunc(d.Operations(), IsApproval) {
		return v.T("同意%v", "agree to %v", VerbOf(v, approved))
	}
	return VerbOf(v, d.Operations())
}

func IsApproval(op tx.Operation) bool { return op.GetApprove() != nil }

func VerbOf(v *core.Visit, operations []tx.Operation) string {
	var verbs []string
	for _, op := range v.Catalog.Principal(operations) {
		verbs = core.AppendNew(verbs, v.Catalog.Verb(v.Language, &op))
	}
	if len(verbs) == 2 && v.Catalog.Of(&operations[len(operations)-1]).Combine != nil && strings.HasSuffix(verbs[1], verbs[0]) {
		return verbs[0] // the parts of one action
	} else if len(verbs) > 3 {
		return v.T("办理%v项业务", "book %v actions", len(operations))
	}
	return strings.Join(verbs, v.T("、", ", "))
}

// Heading has a draft's verb, and whom it concerns.
func Heading(v *core.Visit, d *draft.Draft) string {
	names, known := map[string]bool{}, NewLookup(v, d)
	for _, op := range v.Catalog.Principal(Described(d)) {
		for _, name := range Concerned(known, &op) {
			names[name] = true
		}
	}
	whom := cmp.Or(strings.Join(slices.Sorted(maps.Keys(names)), v.T("、", ", ")), known.Account(known.Party))
	if len(names) > 2 {
		whom = v.T("%v家单位", "%v companies", len(names))
	}
	return v.T("%v：%v", "%v: %v", term.Capitalize(Verb(v, d)), whom)
}

// Concerned names the companies that an operation is about, unless that is only its sender.
func Concerned(l *core.Lookup, op *tx.Operation) (names []string) {
	v, message := l.Visit, form.Message(op)
	if concerns := v.Catalog.Of(op).Concerns; concerns != nil {
		return concerns(l, op)
	}
	ids := v.Catalog.Accounts([]tx.Operation{*op})
	id := cmp.Or(signed.Get[string](message, "Entity"), signed.Get[string](message, "Party"))
	if project := signed.Get[tx.ProjectNumber](message, "Project"); project != 0 {
		id = v.Catalog.Names(l).Project(project).Owner
	}
	if id == "" {
		id = l.Referent(op).Holder
	}
	id = cmp.Or(id, signed.Get[string](message, "Body"))
	if id != "" {
		ids = []string{id}
	}
	for _, id := range ids {
		names = append(names, l.Account(id))
	}
	return names
}
