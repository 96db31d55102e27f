package desk

import "carbonledger/tx"

// ProposedOperations returns what the draft with an ID would sign.
func (d *Desk) ProposedOperations(id string) []tx.Operation {
	found, _ := d.drafts.Get(id)
	return found.Operations()
}
