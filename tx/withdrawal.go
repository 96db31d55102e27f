package tx

import "slices"

// Limited reports whether the withdrawal is limited to an instrument or a key. A nil one is not.
func (m *WithdrawAllOrders) Limited() bool { return m.GetInstrument() != "" || m.GetKey() != nil }

// Selects reports whether the withdrawal ends an open order of its sender.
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
