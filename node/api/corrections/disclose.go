package corrections

import (
	"context"
	"slices"

	"carbonledger/internal/correcting"
	"carbonledger/node/api"
)

// disclose removes the changes that the reader may not see, and reports whether it may see the rest.
func disclose(ctx context.Context, v View, r *record) bool {
	return correcting.Disclose(r, func(method, party string) bool {
		if method == "ListHoldings" {
			return readsHoldings(ctx, v, party)
		}
		return api.MayRead(ctx, method, party, nil)
	})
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
