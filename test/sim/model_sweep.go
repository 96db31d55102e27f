package sim

import (
	"slices"

	"carbonledger/tx"
)

// What changes do to orders and sessions from version 3 on. The model stores no shortfall: it adds up the claims.

func (m *model) sweeps() bool { return m.founding.ProtocolVersion >= 3 }

// missing is how many locked units a party's sell orders and unsettled sales lack.
func (m *model) missing(party, code string) int64 {
	if !m.sweeps() {
		return 0
	}
	n := -m.units[of{party, code}].locked
	for _, name := range m.queue {
		if o := m.orders[name]; o.open && o.party == party && o.instrument == code && o.side == tx.Sell {
			n += o.rest()
		}
	}
	for _, t := range m.trades {
		if t.seller == party && t.instrument == code {
			n += t.tonnes
		}
	}
	return n
}

func (m *model) anyMissing(party string) bool {
	return slices.ContainsFunc(m.instruments, func(code string) bool { return m.missing(party, code) > 0 })
}

// refill locks free units for what is missing.
func (m *model) refill(party, code string) {
	if n := m.missing(party, code); n > 0 {
		m.give(party, code, func(u *units) {
			for _, from := range []*int64{&u.registry, &u.trading} {
				took := min(*from, n)
				*from, u.locked, n = *from-took, u.locked+took, n-took
			}
		})
	}
}

// unlock frees the units of a claim that is about to end.
func (m *model) unlock(party, code string, tonnes int64) {
	tonnes = max(0, tonnes-m.missing(party, code))
	m.give(party, code, func(u *units) {
		back := min(u.locked, tonnes)
		u.locked, u.trading = u.locked-back, u.trading+back
	})
}

// endOrders ends a party's open orders that ends picks, newest first. A session ends with its sell order.
func (m *model) endOrders(party string, ends func(of, order) bool) {
	for _, name := range slices.Backward(m.queue) {
		if o := m.orders[name]; o.open && o.party == party && ends(name, o) {
			if m.release(name, o); o.side == tx.Sell && o.session != "" {
				m.endSession(o.session)
			}
		}
	}
}

func (m *model) endSession(name string) {
	s := m.sessions[name]
	s.concluded = true
	set(m, m.sessions, name, s)
	for _, bid := range m.queue {
		if o := m.orders[bid]; o.open && o.session == name {
			m.release(bid, o)
		}
	}
}

// stop ends a party's sessions, and its orders on some sides.
func (m *model) stop(party string, sides ...tx.Side) {
	if !m.sweeps() {
		return
	}
	m.endOrders(party, func(_ of, o order) bool { return slices.Contains(sides, o.side) })
	for name, s := range m.sessions {
		if s.seller == party && !s.concluded && !m.lapsed(s) {
			m.endSession(name)
		}
	}
}

func (m *model) withdrawAll(o *tx.WithdrawAllOrders) verdict {
	if o.Instrument != "" || o.Key != nil {
		return m.withdrawSelected(o)
	}
	m.endOrders(m.body.Party, func(of, order) bool { return true })
	return fine
}

// uncover ends what a freeze has left without cover.
func (m *model) uncover(party, code string) {
	m.endOrders(party, func(name of, o order) bool {
		n := m.missing(party, code)
		if o.side != tx.Sell || o.instrument != code || n == 0 {
			return false
		}
		if o.kind != tx.Listed || n >= o.rest() {
			return true
		}
		o.quantity -= n
		set(m, m.orders, name, o)
		return false
	})
	m.endOrders(party, func(_ of, o order) bool {
		return o.side == tx.Buy && m.anyMissing(party) && m.money[party].locked > m.money[party].balance
	})
}
