package sim

import "carbonledger/tx"

// holder is who owes and receives for a firm's year.
func (m *model) holder(id string, year tx.Year) string {
	if year > m.lastYears[id] {
		return id
	}
	for m.parties[id].successor != "" {
		id = m.parties[id].successor
	}
	return id
}

// origins are the firms that were merged into one, in any order.
func (m *model) origins(holder string) (all []string) {
	for id, last := range m.lastYears {
		if m.holder(id, last) == holder {
			all = append(all, id)
		}
	}
	return all
}

// plus adds a merged firm's allocation. The sum is final only if both are.
func (a allocation) plus(b allocation) allocation {
	if b == (allocation{}) {
		return a
	}
	sum := allocation{pre: a.pre || b.pre || a.final || b.final, preTonnes: a.received() + b.received()}
	if a.final && b.final {
		sum = allocation{pre: a.pre || b.pre, final: true, preTonnes: a.preTonnes + b.preTonnes, finalTonnes: a.finalTonnes + b.finalTonnes}
	}
	sum.atRegion, sum.setOff, sum.adjusted = a.atRegion, a.setOff+b.setOff, a.adjusted+b.adjusted
	return sum
}

// deferRest moves what is not set off to a later year, once the holder's own allocation is final.
func (m *model) deferRest(at of) {
	year, done := yearly{at.party, m.vintage[at.what]}, m.allocations[at].setOff
	if owed := m.deductions[year]; m.ownAllocations[at].final && owed > done {
		set(m, m.deductions, year, done)
		m.later(at.party, year.year+1, owed-done)
	}
}

// keepsParts reports whether merged firms keep their parts. In version 2, the sums become the successor's own.
func (m *model) keepsParts() bool { return m.founding.ProtocolVersion >= 3 }

// becomeOrigin moves a merged firm's later deductions, and notes its last year.
func (m *model) becomeOrigin(o *tx.MergeAccounts) {
	last := m.today().Year()
	for year := tx.Year(2019); year <= last+2; year++ {
		m.later(o.To, year, m.deductions[yearly{o.From, year}])
		set(m, m.deductions, yearly{o.From, year}, 0)
	}
	for code, year := range m.vintage {
		if m.ownAllocations[of{o.From, code}] != (allocation{}) {
			last = max(last, year)
		}
	}
	set(m, m.lastYears, o.From, last)
}
