// Package book keeps the books that all subjects write in: units by sub-balance, money, and
// what came and went of both. Its functions do not ask whether something is allowed; the rule that
// calls them has checked that.
package book

import (
	"slices"

	"carbonledger/state/rule"
)

// Subject is what the engine is told of this package: the books have records, and no operation
// of their own.
var Subject = rule.Subject{
	Records: slices.Concat(holdingRecords, moneyRecords, supplyRecords, reductionRecords, serialRecords, encumbranceRecords),
	Open:    open, Opened: opened,
}
