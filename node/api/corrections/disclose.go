package corrections

import (
	"context"
	"slices"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// supervised are the kinds whose confidential parts follow the right to read holdings. Any other kind, such as a payment
// or a bidding application, follows the party's statement, which its province and its successor do not read.
var supervised = []string{"emissions", "allocation", "allocation-cut", "surrender", "facility", "month"}

// disclose removes the changes that the reader may not see, and reports whether it may see the rest.
func disclose(ctx context.Context, v View, r *record) bool {
	if readsTransactions(ctx, r.Party) || slices.Contains(supervised, r.Kind) && readsHoldings(ctx, v, r.Party) {
		return true
	}
	r.Changes = slices.DeleteFunc(r.Changes, func(c tx.ValueChange) bool { return c.Confidential })
	return r.Public || readsTransactions(ctx, r.Sender)
}

func readsTransactions(ctx context.Context, party string) bool {
	return api.MayRead(ctx, "GetTransaction", party, nil)
}

// readsHoldings also admits the successor of a merged firm, which has taken them over.
func readsHoldings(ctx context.Context, v View, party string) bool {
	return api.MayRead(ctx, "ListHoldings", party, func(reader string) (bool, error) { return succeeds(v, reader, party) })
}

func succeeds(v View, reader, party string) (bool, error) {
	firms, err := v.WithOrigins(reader)
	return slices.Contains(firms, party), err
}
