package consensus

import (
	"carbonledger/state"
	"carbonledger/tx"
)

// Booking says which request put a transaction on the ledger. Its numbers are those of the API and of the peer protocol.
type Booking uint8

const (
	// BookingUnknown also stands for a rejection that left no record.
	BookingUnknown Booking = iota
	// BookingNew is reported to at most one request for each transaction.
	BookingNew
	BookingFound
)

// Answer is a receipt, and whether the request that gets it booked the transaction.
type Answer struct {
	tx.Receipt
	Booking Booking
}

// answersOf classifies a block's receipts. New records have rising indexes, and a repetition has its first receipt.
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

// settle corrects the leader's answer with what this node knows: the ledger's height when the request arrived, and
// whether an earlier attempt of the request may have been booked.
func (a *Answer) settle(arrival uint64, retried bool) {
	switch {
	case a.Index == 0:
		a.Booking = BookingUnknown
	case a.Height <= arrival:
		a.Booking = BookingFound
	case retried && a.Booking == BookingFound:
		a.Booking = BookingUnknown
	}
}
