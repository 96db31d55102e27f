package core

import "carbonledger/tx"

// Booking is a booked transaction as a list describes it.
type Booking struct {
	*Lookup
	// Height is 0, and Orders are nil, where the list does not have the receipt.
	Height uint64
	Orders []tx.ReceiptOrder
	// Moved has the movements of the desk's own account, if InStatement is set.
	Moved       []tx.Movement
	InStatement bool
}

// Outcome returns what an operation achieved, or "" if the request says it all. In English it starts in lower case.
// A nil booking has achieved nothing, and an operation with parts of a later release cannot be judged.
func (b *Booking) Outcome(op *tx.Operation) string {
	if b == nil {
		return ""
	}
	if outcome := b.Visit.Catalog.Of(op).Outcome; outcome != nil && tx.KnownOperations(*op) {
		return outcome(b, op)
	}
	return ""
}

// MayBeAt reports whether a record of this height can come from the booking.
func (b *Booking) MayBeAt(height uint64) bool { return b.Height == 0 || b.Height == height }

// Only returns the match if there is exactly one.
func Only[T any](all []T, matches func(*T) bool) (found *T) {
	for i := range all {
		if !matches(&all[i]) {
			continue
		}
		if found != nil {
			return nil
		}
		found = &all[i]
	}
	return found
}
