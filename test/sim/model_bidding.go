package sim

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"carbonledger/tx"
)

var biddingAnswers = []answer{
	to((*model).applyBidding), to((*model).announce), to((*model).conclude), to((*model).suspend), to((*model).stateTotals), to((*model).reconcile),
}

func (m *model) applyBidding(o *tx.ApplyBidding) verdict {
	_, known := m.sessions[o.Session]
	switch {
	case o.Session == "" || o.Mode == 0:
		return refuse(tx.BadSession)
	case known:
		return refuse(tx.SessionExists)
	}
	if v := m.amount(o.Instrument, o.Tonnes); v != fine {
		return v
	}
	least := m.whole("order.bidding.least", m.today())
	switch {
	case m.parties[m.body.Party].restrictions.barAllowances():
		return refuse(tx.AccountRestricted)
	case m.owes(m.body.Party):
		return refuse(tx.ReceivableOutstanding)
	case int64(o.Tonnes) < least:
		return refuse(tx.BlockTooSmall, least, int64(o.Tonnes))
	}
	set(m, m.sessions, o.Session, session{seller: m.body.Party, instrument: o.Instrument, tonnes: int64(o.Tonnes), mode: o.Mode, lowFloor: o.LowFloor, applied: m.today()})
	return fine
}

func (m *model) announce(o *tx.AnnounceBidding) verdict {
	s, known := m.sessions[o.Session]
	switch {
	case !known:
		return refuse(tx.UnknownSession)
	case s.day != 0 || s.concluded:
		return refuse(tx.SessionConcluded)
	case m.lapsed(s):
		return refuse(tx.ApplicationLapsed)
	}
	if v := m.dayRuns(); v != fine {
		return v
	}
	previous, passed, notice := m.closes[s.instrument], int64(0), m.whole("bidding.notice", m.openDay)
	for d := s.applied.Next(); d <= m.openDay && passed < notice; d = d.Next() {
		if weekend(d) == m.special[d.Year()][d] { // a working weekend, or a weekday that is not closed
			passed++
		}
	}
	switch {
	case !m.trader(s.seller):
		return refuse(tx.NotTrader)
	case passed < notice:
		return refuse(tx.BiddingTooSoon, passed, notice)
	case previous == 0, m.tradedFrom[s.instrument] > m.openDay:
		return refuse(tx.PriceOutOfLimit)
	}
	if u := m.units[of{s.seller, s.instrument}]; u.registry+u.trading < s.tonnes {
		return refuse(tx.InsufficientHolding, u.registry+u.trading, s.tonnes)
	}
	// Floor and ceiling lie within the limit: the last fen that does.
	n, d := m.share("price.limit.bidding", m.openDay)
	step := new(big.Int).Div(new(big.Int).Mul(big.NewInt(n), big.NewInt(previous)), big.NewInt(d)).Int64()
	s.day, s.floor, s.ceiling = m.openDay, previous, previous+step
	if s.lowFloor {
		s.floor = previous - step
	}
	set(m, m.sessions, o.Session, s)
	return fine
}

func (m *model) conclude(o *tx.ConcludeBidding) verdict {
	s, known := m.sessions[o.Session]
	sell := of{s.seller, s.sellOrder}
	switch {
	case !known:
		return refuse(tx.UnknownSession)
	case s.concluded || s.day == 0 || s.day != m.openDay:
		return refuse(tx.SessionConcluded)
	case m.suspended[""] || m.suspended[s.instrument]:
		return refuse(tx.TradingSuspended)
	case s.sellOrder == "" || !m.orders[sell].open:
		return refuse(tx.UnknownOrder)
	}
	var bids []of
	for _, name := range m.queue {
		if b := m.orders[name]; b.open && b.session == o.Session && b.side == tx.Buy {
			bids = append(bids, name)
		}
	}
	slices.SortStableFunc(bids, func(a, b of) int {
		x, y := m.orders[a], m.orders[b]
		return cmp.Or(cmp.Compare(y.price, x.price), cmp.Compare(x.number, y.number))
	})
	type win struct {
		bid    of
		tonnes int64
		price  int64
	}
	var winners []win
	left := m.orders[sell].rest()
	for _, name := range bids {
		if n := min(left, m.orders[name].rest()); n > 0 {
			winners, left = append(winners, win{name, n, m.orders[name].price}), left-n
		}
	}
	for _, w := range winners {
		price := w.price
		if s.mode == tx.UniformPrice {
			price = winners[len(winners)-1].price
		}
		m.match(w.bid, sell, w.tonnes, price)
	}
	for _, name := range append(bids, sell) {
		if r := m.orders[name]; r.open {
			m.release(name, r)
		}
	}
	s.concluded = true
	set(m, m.sessions, o.Session, s)
	return fine
}

func (m *model) suspend(o *tx.SuspendTrading) verdict {
	_, known := m.vintage[o.Instrument]
	code := o.Instrument
	if m.sentByCCERMarket() {
		code = "CCER.*"
	}
	switch {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case o.Instrument != "" && !known:
		return refuse(tx.UnknownInstrument)
	case known && m.sentByCCERMarket():
		return refuse(tx.WrongRole)
	case m.suspended[code] == o.Suspended:
		return refuse(tx.NothingChanged)
	}
	set(m, m.suspended, code, o.Suspended)
	return fine
}

// unreconciled checks that the sender can still state or reconcile a day. The bank's total is final once either
// market has reconciled it.
func (m *model) unreconciled(day tx.Day) verdict {
	s, settled := m.settlements[day]
	done := s.reconciled
	if m.sentByCCERMarket() {
		done = s.ccerReconciled
	} else if m.parties[m.body.Party].role == tx.SettlementBank {
		done = s.reconciled || s.ccerReconciled
	}
	switch {
	case m.openDay != 0 && m.openDay == day: // any other is not the last one
		return refuse(tx.DayOpen)
	case !settled, day != m.lastDay && done:
		return refuse(tx.NotLastDay)
	case done:
		return refuse(tx.AlreadyReconciled)
	}
	return fine
}

func (m *model) stateTotals(o *tx.StateTotals) verdict {
	if v := m.unreconciled(o.Day); v != fine {
		return v
	}
	s, said := m.settlements[o.Day], statement{trades: o.Trades, tonnes: int64(o.Tonnes), amount: int64(o.Amount), money: int64(o.Money)}
	settled := strings.Fields(s.ledger.tradable)
	bad := o.Trades < 0 || o.Tonnes < 0 || o.Amount < 0 || o.Money < 0
	for i, t := range o.Tradable {
		said.tradable += " " + t.Instrument + ":" + t.Tonnes.String()
		bad = bad || t.Tonnes < 0 || i >= len(settled) || !strings.HasPrefix(settled[i], t.Instrument+":")
	}
	switch m.parties[m.body.Party].role {
	case tx.CCERExchange:
		if bad || o.Money != 0 || len(o.Tradable) != 0 {
			return refuse(tx.BadStatement)
		}
		s.ccerExchange = &said
	case tx.Exchange:
		if bad || o.Money != 0 || len(o.Tradable) != len(settled) {
			return refuse(tx.BadStatement)
		}
		s.exchange, s.stated[0] = said, true
	default:
		if bad || o.Trades != 0 || o.Tonnes != 0 || o.Amount != 0 || len(o.Tradable) != 0 {
			return refuse(tx.BadStatement)
		}
		s.bank, s.stated[1] = said, true
	}
	set(m, m.settlements, o.Day, s)
	return fine
}

func (m *model) reconcile(o *tx.Reconcile) verdict {
	if v := m.unreconciled(o.Day); v != fine {
		return v
	}
	s := m.settlements[o.Day]
	if m.sentByCCERMarket() {
		if s.ccerExchange == nil || !s.stated[1] {
			return refuse(tx.StatementMissing)
		}
		s.ccerReconciled = *s.ccerExchange == statement{} && s.bank.money == s.ledger.money
		set(m, m.settlements, o.Day, s)
		return fine
	}
	if s.stated != [2]bool{true, true} {
		return refuse(tx.StatementMissing)
	}
	said := s.exchange
	said.money = s.bank.money
	s.reconciled = said == s.ledger
	set(m, m.settlements, o.Day, s)
	return fine
}
