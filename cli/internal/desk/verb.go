package desk

import (
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/state/rule"
)

// verb says what signing a draft does, for a heading or a button. In English it starts in lower case.
func (v *visit) verb(d *draft.Draft) string {
	operations := d.Operations()
	r := rule.For(&operations[len(operations)-1])
	return v.T(r.Chinese, r.English)
}
