package receipt

import (
	"context"
	"fmt"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/voided"
	"carbonledger/tx"
)

// explainVoid adds to the error about a missing transaction that a forced recovery voided it, if the validator knows
// that and the reader may learn it.
func explainVoid(ctx context.Context, c *api.Client, id tx.ID, missing error) error {
	if out, err := c.ListRefoundings(ctx, &api.ListRefoundingsRequest{}); err != nil || len(out.Refoundings) == 0 {
		return missing
	}
	found, _ := paging.List(ctx, voided.NewVoidedClient(c.Conn()).ListVoided, &voided.ListVoidedRequest{Id: id[:]},
		(*voided.ListVoidedResponse).GetTransactions)
	if len(found) == 0 || found[0].Booked != "" {
		return missing
	}
	return fmt.Errorf(`the transaction is void: forced recovery %d did not keep it ("carbonledger query voided"): %w`,
		found[0].Recovery, missing)
}
