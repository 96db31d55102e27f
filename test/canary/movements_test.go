//go:build unix

package canary

import (
	"math"
	"slices"

	"carbonledger/node/api"
)

func init() {
	samples["ListMovements.kind"] = unset
	samples["GetStatementAnnex.until"] = statementSizes
}

// statementSizes ask for the annex of a whole statement: the canary's, and the reader's own.
func statementSizes(n *network, reader string) (sizes []any) {
	for _, party := range someParties(n, reader)[1:] {
		out, err := n.client.ListStatement(n.t.Context(), &api.ListStatementRequest{Party: party.(string), After: math.MaxUint64})
		if err == nil { // a validator has no account
			sizes = append(sizes, int64(out.Size_))
		}
	}
	return slices.Compact(sizes)
}
