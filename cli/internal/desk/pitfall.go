package desk

import (
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/pitfall"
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
	say := func(t pitfall.Text) string { return v.T(t.Chinese, t.English) }
	for _, w := range pitfall.Check(v.ctx, v.desk.client, &v.head, v.self.Id, d.Parts[0].Body.Party, effective(d)) {
		blocks = append(blocks, &page.Message{Tone: page.Bad, Title: say(pitfall.Title), Lines: []string{say(w.Outcome), say(w.Remedy)}})
	}
	return blocks
}
