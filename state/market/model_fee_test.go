package market_test

import (
	"fmt"

	"carbonledger/tx"
)

func (t modelTrade) fee(side tx.Side) tx.Fen {
	if t.seller == "ministry" {
		return 0
	}
	return cost(t.tonnes, t.price) * t.of.market.rates[side] / 10_000
}

// gross is what a buyer pays for tonnes at an order's price.
func (o *modelOrder) gross(tonnes tx.Tonnes) tx.Fen {
	if o.auction {
		return cost(tonnes, o.price)
	}
	return cost(tonnes, o.price) * (10_000 + o.of.market.rates[tx.Buy]) / 10_000
}

func (m *model) payFees(t modelTrade) {
	market, amount := t.of.market, cost(t.tonnes, t.price)
	m.note("auction free of fees", t.seller == "ministry" && market.rates[tx.Buy] > 0)
	for _, p := range []tx.FeeStatement{
		{Party: t.buyer, Bought: amount, Gross: t.fee(tx.Buy)}, {Party: t.seller, Sold: amount, Gross: t.fee(tx.Sell)},
	} {
		if p.Gross == 0 {
			continue
		}
		m.money[p.Party] -= p.Gross
		m.money[market.payee] += p.Gross
		p.Month, p.Market, p.Payee = fmt.Sprintf("%d-%02d", t.day/1_00_00, t.day/100%100), market.name, market.payee
		m.payments = append(m.payments, modelPayment{p, m.vat})
		m.note("fee paid to "+market.payee, true)
		m.note("fee paid in "+p.Month, true)
		m.note("fee paid in a session", t.kind == tx.Bidding)
	}
}

// modelPayment is one fee, and the VAT rate of its day.
type modelPayment struct {
	tx.FeeStatement
	percent tx.Fen
}

func statementName(s *tx.FeeStatement) [4]string {
	return [4]string{s.Month, s.Party, s.Payee, s.VatRate}
}

// statements adds up all fees that were ever paid.
func (m *model) statements() map[[4]string]tx.FeeStatement {
	all := map[[4]string]tx.FeeStatement{}
	for _, p := range m.payments {
		s := p.FeeStatement
		s.VatRate = fmt.Sprintf("%d/100", int64(p.percent))
		sum := all[statementName(&s)]
		s.Trades, s.Bought, s.Sold, s.Gross = sum.Trades+1, sum.Bought+s.Bought, sum.Sold+s.Sold, sum.Gross+s.Gross
		if s.Net = 100 * s.Gross / (100 + p.percent); 2*(100*s.Gross%(100+p.percent)) >= 100+p.percent {
			s.Net++
		}
		s.Vat = s.Gross - s.Net
		all[statementName(&s)] = s
	}
	return all
}

// payOut takes fees out of an exchange's account.
func (m *model) payOut(o *tx.Withdraw) answer {
	if m.money[o.Party] < o.Amount {
		return counted(tx.InsufficientMoney, m.money[o.Party], o.Amount)
	}
	m.money[o.Party] -= o.Amount
	return accepted
}
