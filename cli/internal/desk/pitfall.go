package desk

import (
	"regexp"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// effective returns a draft's operations, with what it approves in place of each approval.
func effective(d *draft.Draft) (operations []tx.Operation) {
	for _, op := range d.Operations() {
		if id, ok := preparedID(&op); ok && op.GetApprove() != nil {
			operations = append(operations, originOf(d).prepared[id].GetOperations()...)
		} else {
			operations = append(operations, op)
		}
	}
	return operations
}

// pitfalls warns of the known wrong outcomes of a draft.
func (v *visit) pitfalls(d *draft.Draft) (blocks []page.Block) {
	named := v.naming(effective(d))
	say := func(t pitfall.Text) string { return v.T(named(t.ZH), t.EN) }
	warn := func(title pitfall.Text, warnings []pitfall.Warning) {
		for _, w := range warnings {
			blocks = append(blocks, &page.Message{Tone: page.Bad, Title: say(title), Lines: []string{say(w.Outcome), say(w.Remedy)}})
		}
	}
	warn(pitfall.ReplaceTitle, pitfall.Replacements(effective(d)))
	warn(pitfall.Title, pitfall.Check(v.ctx, v.client, &v.head, v.self.Id, d.Parts[0].Body.Party, effective(d)))
	return blocks
}

var identifier = regexp.MustCompile(`[\w-]+`)

// naming returns a function that replaces identifiers by names in a Chinese warning about operations. A parameter's
// name contains an operation's identifier, so a warning about one keeps those.
func (v *visit) naming(operations []tx.Operation) func(string) string {
	accounts := v.catalog.Accounts(operations)
	parameter := slices.ContainsFunc(operations, func(op tx.Operation) bool { return op.GetSetParameter() != nil })
	name := func(id string) string {
		if r := rule.Named[id]; r != nil && !parameter {
			return "“" + v.ruleName(r) + "”"
		} else if slices.Contains(accounts, id) {
			return v.name(id)
		}
		return id
	}
	return func(warning string) string { return identifier.ReplaceAllStringFunc(warning, name) }
}
