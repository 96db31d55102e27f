package draft

import (
	"cmp"
	"context"

	"carbonledger/tx"
)

// Objection returns why the ledger would not accept an operation from this person alone, or nil. It keeps no draft.
func (s *Store) Objection(ctx context.Context, op tx.Operation) (*tx.Rejection, error) {
	d := Draft{ID: newID()}
	err := s.try(ctx, &d, tx.Body{Party: s.Party}, [][]tx.Operation{{op}})
	return cmp.Or(d.Refusal, d.Obstacle), err
}
