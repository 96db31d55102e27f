package api

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"carbonledger/tx"
)

// detailed is a backend that reports bookings, and loses some answers after their effect.
type detailed struct {
	*solo
	losses atomic.Int64
}

func (d *detailed) SubmitDetailed(ctx context.Context, raws [][]byte) (*SubmitResponse, error) {
	before := d.ledger.Head().Height
	receipts, err := d.Submit(ctx, raws)
	if d.losses.Add(-1) >= 0 {
		return nil, ErrUnknownOutcome
	}
	out := &SubmitResponse{Receipts: receipts}
	for _, r := range receipts {
		out.Bookings = append(out.Bookings, map[bool]Booking{true: BookingNew, false: BookingFound}[r.Height > before])
	}
	return out, err
}

func TestClientTellsARepeatFromItsOwnRetry(t *testing.T) {
	for name, test := range map[string]struct {
		older, booked       bool
		losses              int64
		withHeight, without Booking
	}{
		"new":                          {false, false, 0, BookingNew, BookingNew},
		"repeat":                       {false, true, 0, BookingFound, BookingFound},
		"retry":                        {false, false, 1, BookingNew, BookingUnknown},
		"retry of a repeat":            {false, true, 1, BookingFound, BookingUnknown},
		"new at an older validator":    {true, false, 0, BookingUnknown, BookingUnknown},
		"repeat at an older validator": {true, true, 0, BookingFound, BookingUnknown},
	} {
		d := &detailed{solo: newSolo(t, 1)}
		var backend Backend = d
		if test.older {
			backend = d.solo
		}
		raws := [][]byte{d.sign(t, "bank", "d", deposit("e00", 1))}
		d.must(t, "bank", map[bool]string{true: "d", false: "other"}[test.booked], deposit("e00", 1))
		d.losses.Store(test.losses)
		before := d.ledger.Head().Height
		answers, err := newClient(t, ClientConfig{Addresses: []string{start(t, backend, Config{}).Address()}}).
			SubmitDetailed(t.Context(), raws)
		if err != nil {
			t.Fatal(name, err)
		}
		if a := answers[0]; a.Reason != tx.Accepted || a.Booking(before) != test.withHeight || a.Booking(0) != test.without {
			t.Errorf("%s: %v with the height, %v without (%v)", name, a.Booking(before), a.Booking(0), a.Reason)
		}
	}
}

func TestStreamGivesEachRequestItsBookings(t *testing.T) {
	d := &detailed{solo: newSolo(t, 1)}
	d.must(t, "bank", "old", deposit("e00", 1))
	request := func(references ...string) *SubmitRequest {
		in := new(SubmitRequest)
		for _, r := range references {
			in.Transactions = append(in.Transactions, d.sign(t, "bank", r, deposit("e00", 1)))
		}
		return in
	}
	var got [][]Booking
	err := service{start(t, d, Config{})}.submitEach(t.Context(), []*SubmitRequest{request("a"), request("old", "b")},
		func(_ *SubmitRequest, out *SubmitResponse) error {
			got = append(got, out.Bookings)
			return nil
		})
	if err != nil || !slices.EqualFunc(got, [][]Booking{{BookingNew}, {BookingFound, BookingNew}}, slices.Equal) {
		t.Errorf("%v (%v)", got, err)
	}
}
