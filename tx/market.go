package tx

import (
	"fmt"
	"strconv"
)

// Limits of TakeOrders.
const (
	// MaxPicks is the maximum number of resting orders that one TakeOrders operation may name.
	MaxPicks = 50
	// MaxPickedPrices is the maximum number of distinct prices among the orders that one TakeOrders names. It is also
	// the depth of the public order book.
	MaxPickedPrices = 5
)

// Minute is a time of day in minutes after midnight, UTC+8.
type Minute int32

// String shows the time as 09:30.
func (m Minute) String() string {
	if m < 0 {
		return strconv.Itoa(int(m))
	}
	return fmt.Sprintf("%02d:%02d", m/60, m%60)
}

// ParseMinute reads a time from 00:00 to 24:00.
func ParseMinute(s string) (Minute, error) {
	var hour, minute Minute
	_, err := fmt.Sscanf(s, "%d:%d", &hour, &minute)
	if m := hour*60 + minute; err == nil && m >= 0 && m <= 24*60 && m.String() == s {
		return m, nil
	}
	return 0, fmt.Errorf("%q is not a time of day in the form 09:30", s)
}

// At returns the instant at which minute m of the day begins, in UTC+8.
func (d Day) At(m Minute) Instant { return d.Start() + Instant(m)*60_000 }

// Opposite is the side of the counterparty.
func (s Side) Opposite() Side {
	if s == Buy {
		return Sell
	}
	return Buy
}

// OrderReference returns a pointer to the Reference field of an operation that creates an order in the ledger's own
// matching engine, and nil for any other operation.
func (m *Operation) OrderReference() *string {
	switch o := m.Operation.(type) {
	case *Operation_PlaceOrder:
		return &o.PlaceOrder.Reference
	case *Operation_TakeOrders:
		return &o.TakeOrders.Reference
	case *Operation_TakeBest:
		return &o.TakeBest.Reference
	case *Operation_OfferBlock:
		return &o.OfferBlock.Reference
	case *Operation_AcceptBlock:
		return &o.AcceptBlock.Reference
	case *Operation_Bid:
		return &o.Bid.Reference
	case *Operation_SealedBid:
		return &o.SealedBid.Reference
	}
	return nil
}

// checkOrderForm reports whether an operation that places an order directly meets the same requirements as a
// SignedOrder: a valid reference and a side. A block offer may name an addressee or answer another offer, but not both.
// Other operations always pass.
func checkOrderForm(m *Operation) bool {
	if reference := m.OrderReference(); reference != nil && !ValidReference(*reference) {
		return false
	}
	switch o := m.Operation.(type) {
	case *Operation_PlaceOrder:
		return o.PlaceOrder.Side != SideUnspecified
	case *Operation_TakeOrders:
		return o.TakeOrders.Side != SideUnspecified
	case *Operation_TakeBest:
		return o.TakeBest.Side != SideUnspecified
	case *Operation_OfferBlock:
		return o.OfferBlock.Side != SideUnspecified && (o.OfferBlock.To == "" || o.OfferBlock.Answers == 0)
	}
	return true
}

// wellFormed reports whether w, the record of a block's time-driven work, has a non-negative time and at least one
// step, and whether every step has a known kind and a valid day.
func (w *DueWork) wellFormed() bool {
	for _, s := range w.Steps {
		if _, known := WorkKind_name[int32(s.Kind)]; !known || s.Kind == WorkKindUnspecified || !s.Day.Valid() {
			return false
		}
	}
	return w.Time >= 0 && len(w.Steps) > 0
}
