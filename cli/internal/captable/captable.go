// Package captable has the columns in which queries and the audit show a vintage's cap.
package captable

import (
	"carbonledger/cli/output"
	"carbonledger/tx"
)

// Reasons why a cap has no figure.
const (
	NoCap      = output.Missing("no cap")
	NotCounted = output.Missing("not counted")
)

// Columns name the figures of a vintage's cap.
var Columns = []string{"cap", "used", "left", "above_cap"}

// Row has the values of Columns. A nil cap is one that the ledger or the validator does not count.
func Row(c *tx.VintageCap) []any {
	switch {
	case c == nil:
		return []any{NotCounted, NotCounted, NotCounted, NotCounted}
	case !c.Capped:
		return []any{NoCap, c.Used, NoCap, NoCap}
	}
	return []any{c.Cap, c.Used, c.Left, max(0, c.Used-c.Cap)}
}
