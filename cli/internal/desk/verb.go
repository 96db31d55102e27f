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
	for _, op := range principal(operations) {
		verbs = appendNew(verbs, signed.Verb(v.Language, &op))
	}
	if len(verbs) == 2 && operations[len(operations)-1].GetPlaceOrder() != nil && strings.HasSuffix(verbs[1], verbs[0]) {
		return verbs[0] // one order, which takes what the book has and places the rest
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

// principal leaves out the operations that only lead up to others.
func principal(operations []tx.Operation) []tx.Operation {
	rest := slices.DeleteFunc(slices.Clone(operations), func(op tx.Operation) bool {
		return op.GetMoveHolding() != nil || slices.Contains(implied, op.Name())
	})
	if len(rest) == 0 {
		return operations
	}
	return rest
}

// heading has a draft's verb, and whom it concerns.
func (v *visit) heading(d *draft.Draft) string {
	names, known := map[string]bool{}, v.newLookup(d)
	for _, op := range principal(withPrepared(d.Operations(), originOf(d).prepared)) {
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
	message := form.Message(op)
	if o := op.GetOpenAccount(); o != nil {
		return []string{o.Name}
	} else if op.GetPublishProject() != nil || op.GetPledge() != nil || op.GetOfferBlock() != nil {
		return nil
	} else if o := op.GetIssueTable(); o != nil {
		for _, t := range remembered(l, o, func() ([]tx.AllocationTable, error) { return l.v.drawnTables(o.Year, o.Table), nil }) {
			for _, row := range t.Rows {
				names = append(names, l.Account(row.Entry.Entity))
			}
		}
		return names
	}
	ids := form.Accounts([]tx.Operation{*op})
	id := cmp.Or(op.GetIssueAllowances().GetBeneficiary(), signed.Get[string](message, "Entity"), signed.Get[string](message, "Party"))
	if project := signed.Get[tx.ProjectNumber](message, "Project"); project != 0 {
		id = l.Project(project).Owner
	}
	if id == "" && op.GetBid() == nil && op.GetWithdrawOrder() == nil { // these two concern their sender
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
