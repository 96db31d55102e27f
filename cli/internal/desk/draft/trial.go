package draft

import (
	"context"
	"fmt"

	"carbonledger/tx"
)

// Trial runs operations dry without keeping a draft or changing them. If they need more signers, the ledger does not
// check their content.
func (s *Store) Trial(ctx context.Context, operations []tx.Operation) (refusal *tx.Rejection, needsSigners bool, err error) {
	d := Draft{ID: newID()}
	for i := range operations {
		if name := OwnName(&operations[i]); name != nil && *name == "" {
			*name = fmt.Sprintf("%s%s-%d", namePrefix, d.ID, i+1)
			defer func() { *name = "" }()
		}
	}
	err = s.try(ctx, &d, tx.Body{Party: s.Party}, [][]tx.Operation{operations})
	return d.Refusal, d.Route != Send, err
}
