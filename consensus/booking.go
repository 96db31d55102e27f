package consensus

import (
	"carbonledger/state"
	"carbonledger/tx"
)

// Booking tells a request whether it put a transaction on the ledger or found it already there. The numeric values are
// part of the API and of the peer protocol.
type Booking uint8

const (
	// BookingUnknown means that the node cannot tell which request recorded the transaction, or that the transaction
	// was rejected without a record.
	BookingUnknown Booking = iota
	// BookingNew means that this request recorded the transaction. At most one request gets it for each transaction.
	BookingNew
	// BookingFound means that the transaction was already recorded.
	BookingFound
)

// Answer is a transaction's receipt, together with whether this request recorded the transaction or found it recorded.
type Answer struct {
	tx.Receipt
	Booking Booking
}

// answersOf returns an executed block's receipts, each marked as newly recorded or as a duplicate. New records have
// increasing log indexes, while a duplicate carries the receipt of its first execution.
func answersOf(applied *state.Applied) []Answer {
	answers := make([]Answer, len(applied.Receipts))
	var newest uint64
	for i, r := range applied.Receipts {
		answers[i].Receipt = r
		if r.Height == applied.Height && r.Index > newest {
			answers[i].Booking, newest = BookingNew, r.Index
		} else if r.Index > 0 {
			answers[i].Booking = BookingFound
		}
	}
	return answers
}

// correctBooking corrects the Booking that the leader reported, using what the submitting node knows. arrival is the
// ledger's height when the request arrived. retried means that an earlier attempt of the request had an unknown
// outcome, and so may itself have recorded the transaction.
func (a *Answer) correctBooking(arrival uint64, retried bool) {
	switch {
	case a.Index == 0:
		a.Booking = BookingUnknown
	case a.Height <= arrival:
		a.Booking = BookingFound
	case retried && a.Booking == BookingFound:
		a.Booking = BookingUnknown
	}
}
