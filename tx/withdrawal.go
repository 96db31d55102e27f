package tx

import "slices"

// Limited reports whether m withdraws only the orders for one instrument or those signed by one key. It returns false
// for a nil m.
func (m *WithdrawAllOrders) Limited() bool { return m.GetInstrument() != "" || m.GetKey() != nil }

// Selects reports whether m withdraws r, which must be an open order of m's sender.
func (m *WithdrawAllOrders) Selects(r *OrderRecord) bool {
	switch {
	case !m.Limited():
		return true
	case r.Kind == Bidding && !m.Bids, m.Instrument != "" && m.Instrument != r.Instrument:
		return false
	case m.Key == nil:
		return true
	case !r.Direct:
		return r.Key.Equal(m.Key)
	}
	return len(r.Keys) == 0 || slices.ContainsFunc(r.Keys, func(k PublicKey) bool { return k.Equal(m.Key) })
}
