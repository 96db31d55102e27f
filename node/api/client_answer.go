package api

import "carbonledger/tx"

// Answer is a receipt, with what is known about the request that booked its transaction.
type Answer struct {
	tx.Receipt
	// Retried is true if an earlier attempt may have arrived. Set it if that attempt was in an earlier call.
	Retried  bool
	reported Booking
}

// Booking says whether the caller booked the transaction, in any of its attempts, or found it booked. before is the
// ledger's height just before the first attempt, or 0. It decides after a retry, and helps with an older validator.
func (a *Answer) Booking(before uint64) Booking {
	switch {
	case a.Index == 0 || a.reported == BookingNew:
		return a.reported
	case a.Height <= before:
		return BookingFound
	case !a.Retried || a.reported != BookingFound:
		return a.reported
	case before > 0:
		return BookingNew
	}
	return BookingUnknown
}
