package sim

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

// Amendments in the market. The workload always gives a document and a reason, and leaves bidding.lapse at 90 days.

func (m *model) lapsed(s session) bool {
	const validity = 90 * 24 * 60 * 60 * 1000
	return m.founding.ProtocolVersion >= 3 && s.day == 0 && !s.concluded && m.today().Start()-s.applied.Start() > validity
}

func (m *model) withdrawBidding(o *tx.WithdrawBidding) verdict {
	switch s := m.sessions[o.Session]; {
	case s.seller != m.body.Party:
		return refuse(tx.UnknownSession)
	case s.concluded:
		return refuse(tx.SessionConcluded)
	case s.day != 0:
		return refuse(tx.NotAmendable)
	case m.lapsed(s):
		return refuse(tx.ApplicationLapsed)
	}
	m.endSession(o.Session)
	return fine
}

func (m *model) cancelBidding(o *tx.CancelBidding) verdict {
	isBid := func(name of) bool { return m.orders[name].session == o.Session && m.orders[name].side == tx.Buy }
	switch s, known := m.sessions[o.Session]; {
	case !known:
		return refuse(tx.UnknownSession)
	case s.concluded || m.lapsed(s) || s.day == m.openDay && slices.ContainsFunc(m.queue, isBid):
		return refuse(tx.NotAmendable)
	}
	m.endSession(o.Session)
	return fine
}

// amendBidding knows what the workload sends: a lower floor.
func (m *model) amendBidding(o *tx.AmendBidding) verdict {
	s, known := m.sessions[o.Session]
	switch {
	case !known:
		return refuse(tx.UnknownSession)
	case s.concluded || s.day != 0 || m.lapsed(s):
		return refuse(tx.NotAmendable)
	case s.lowFloor:
		return refuse(tx.NothingChanged)
	}
	if v := m.traderSigns(s.seller); v != fine {
		return v
	}
	s.lowFloor = true
	set(m, m.sessions, o.Session, s)
	return fine
}

// signedAs is the operation whose requirements bind a trader that signs the running one.
func (m *model) signedAs() string {
	if m.running.GetAmendBidding() != nil {
		return "ApplyBidding"
	}
	return nameOf(m.running)
}

// amendInstrument knows what the workload sends: a later first day.
func (m *model) amendInstrument(o *tx.AmendInstrument) verdict {
	switch {
	case !slices.Contains(m.instruments, o.Instrument):
		return refuse(tx.UnknownInstrument)
	case m.tradedFrom[o.Instrument] <= m.today():
		return refuse(tx.NotAmendable)
	case o.From <= m.today():
		return refuse(tx.DateInPast, int64(m.today().Next()), int64(o.From))
	case o.From == m.tradedFrom[o.Instrument]:
		return refuse(tx.NothingChanged)
	}
	if v := m.agreesByRole(tx.Ministry, "AmendInstrument"); v != fine {
		return v
	}
	set(m, m.tradedFrom, o.Instrument, o.From)
	return fine
}

type deposit struct {
	bank, reference, party string
	amount                 int64
}

func (m *model) noteDeposit(o *tx.Deposit) {
	put(m, &m.deposits, append(m.deposits, deposit{m.body.Party, m.body.Reference, o.Party, int64(o.Amount)}))
}

// correctPayment knows what the workload sends: a deposit that was too high.
func (m *model) correctPayment(o *tx.CorrectPayment) verdict {
	i := slices.Index(m.deposits, deposit{m.body.Party, o.Original, o.Party, int64(o.Recorded)})
	if i < 0 {
		for _, d := range slices.Backward(m.deposits) {
			if d.bank == m.body.Party && d.reference == o.Original && d.party == o.Party {
				return refuse(tx.PaymentDiffers, d.amount, int64(o.Recorded))
			}
		}
		return refuse(tx.UnknownPayment)
	}
	holder, excess := m.successor(o.Party), int64(o.Recorded-o.Amount)
	switch free := m.money[holder].free(); {
	case !m.trader(holder):
		return refuse(tx.UnknownCounterparty)
	case free < excess:
		return refuse(tx.InsufficientMoney, free, excess)
	case excess == 0:
		return refuse(tx.NothingChanged)
	}
	corrected := slices.Clone(m.deposits)
	corrected[i].amount = int64(o.Amount)
	put(m, &m.deposits, corrected)
	put(m, &m.deposited, m.deposited-excess)
	m.pay(holder, func(p *purse) { p.balance -= excess })
	return fine
}

func (w *workload) amendMarket() request {
	if w.m.founding.ProtocolVersion < 3 {
		return w.direct()
	}
	name := w.known("session")
	for range 8 {
		if s := w.m.sessions[name]; s.seller == "" || s.concluded || s.day != 0 || w.m.lapsed(s) {
			name = w.known("session")
		}
	}
	seller := cmp.Or(w.m.sessions[name].seller, "exchange")
	switch w.r.IntN(8) {
	case 0:
		return ask(seller, &tx.WithdrawBidding{Session: name})
	case 1:
		return ask("exchange", &tx.CancelBidding{Session: w.known("session"), Document: "d", Reason: "r"})
	case 2:
		return ask("exchange", &tx.AmendBidding{Session: name, LowFloor: true, Document: "d", Reason: "r"}).and(seller)
	case 3:
		return ask("ministry", pick[any](w,
			&tx.AmendAuction{Session: name, Document: "d", Reason: "r"}, &tx.CancelAuction{Session: name, Document: "d", Reason: "r"}))
	case 4, 5, 6:
		code := w.m.instruments[len(w.m.instruments)-1]
		from := max(w.m.today(), w.m.tradedFrom[code]).Next()
		return ask("registry", &tx.AmendInstrument{Instrument: code, From: from, Document: "d", Reason: "r"}).and("ministry")
	}
	d := deposit{reference: "none", party: seller}
	if len(w.m.deposits) > 0 {
		d = pick(w, w.m.deposits...)
	}
	return ask("bank", &tx.CorrectPayment{
		Original: d.reference, Party: d.party, Recorded: tx.Fen(d.amount / pick[int64](w, 1, 1, 2)), Amount: tx.Fen(d.amount / 10),
		Document: "d", Reason: "r",
	})
}
