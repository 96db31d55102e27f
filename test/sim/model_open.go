package sim

import "carbonledger/tx"

// withinLimit counts the sender's open things again after an operation has opened one.
func (m *model) withinLimit(o *tx.Operation) verdict {
	me, kind, open := m.body.Party, "", int64(0)
	count := func(is bool) {
		if is {
			open++
		}
	}
	switch nameOf(o) {
	case "Prepare":
		kind = "prepared"
		for _, p := range m.prepared {
			count(p.party == me && !p.done && p.lapses.Day() >= m.today())
		}
	case "Surrender", "SurrenderOnBehalf", "Offset", "ApplyCarryOver", "CancelVoluntarily":
		kind = "applications"
		for name, a := range m.applications {
			count(name.party == me && !a.decided)
		}
	case "RegisterOrder":
		newest := m.orders[m.queue[len(m.queue)-1]]
		block := newest.kind == tx.BlockTrade
		if kind = "orders"; block {
			kind = "offers"
		}
		for _, name := range m.queue {
			r := m.orders[name]
			count(r.party == newest.party && r.open && block == (r.kind == tx.BlockTrade))
		}
	case "ApplyBidding":
		kind = "sessions"
		for _, s := range m.sessions {
			count(s.seller == me && s.day == 0 && !s.concluded && !m.lapsed(s))
		}
	case "Pledge":
		kind = "pledges"
		for _, p := range m.pledges {
			count(p.pledgor == me && !p.released)
		}
	case "Freeze":
		kind = "freezes"
		for _, f := range m.freezes {
			count(f.court == me && f.tonnes > 0)
		}
	}
	if kind == "" || m.founding.ProtocolVersion < 3 {
		return fine
	}
	if most := m.whole("open."+kind, m.today()); open > most {
		return refuse(tx.TooMany, most, open)
	}
	return fine
}
