package book

import "carbonledger/state/rule"

// RangeFreezeDay holds the day on which a court ordered a freeze. Freezes from protocol version 1 or from an
// opening position have no such record.
const RangeFreezeDay byte = 0x3b

// FreezeDay is the record of the day on which the freeze with this document began.
func FreezeDay(x *rule.Tx, document string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), RangeFreezeDay, document))
}
