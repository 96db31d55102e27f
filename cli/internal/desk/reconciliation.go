package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// marketDay is one market's part of a settled day, with the bank's total, which both markets share.
type marketDay struct {
	tx.DaySettlement
	venue venue
	// bankOnly marks a CCER book without trades, which needs no statement of its exchange and no reconciliation.
	bankOnly bool
	// bankFinal is set once either market has reconciled the day.
	bankFinal bool
}

func (m venue) partOf(s tx.DaySettlement) marketDay {
	d := marketDay{DaySettlement: s, venue: m, bankFinal: s.Reconciled || s.Ccer.GetReconciled()}
	if m == ccerVenue {
		c := cmp.Or(s.Ccer, &tx.CCERSettlement{})
		d.Trades, d.Tonnes, d.Amount, d.Exceptions, d.Tradable = c.Trades, c.Tonnes, c.Amount, c.Exceptions, nil
		d.Exchange, d.Breaks, d.Reconciled, d.bankOnly = c.Exchange, d.CcerBreaks, c.Reconciled, !c.MustReconcile
	}
	return d
}

// statedTotal is a figure of a daily statement, beside the ledger's.
type statedTotal struct {
	by                         tx.Role
	name                       string
	stated, ledger, difference any
}

func compareTotal[T ~int64](by tx.Role, name string, stated, ledger T) statedTotal {
	return statedTotal{by, name, stated, ledger, stated - ledger}
}

func (t statedTotal) differs() bool { return t.stated != t.ledger }

// statedTotals compares the statements that a day has so far.
func (v *visit) statedTotals(s *marketDay) (all []statedTotal) {
	if e := s.Exchange; e != nil {
		all = append(all,
			compareTotal(s.venue.exchange, v.T("成交笔数", "Trades"), e.Trades, s.Trades),
			compareTotal(s.venue.exchange, v.T("成交量", "Volume"), e.Tonnes, s.Tonnes),
			compareTotal(s.venue.exchange, v.T("成交额", "Turnover"), e.Amount, s.Amount))
		for _, own := range s.Tradable {
			stated := find(e.Tradable, func(t tx.InstrumentTotal) bool { return t.Instrument == own.Instrument })
			name := v.T("%v交易持仓", "%v in trading holdings", own.Instrument)
			all = append(all, compareTotal(s.venue.exchange, name, stated.Tonnes, own.Tonnes))
		}
	}
	if s.Bank != nil {
		all = append(all, compareTotal(tx.SettlementBank, v.T("结算资金总额", "Money of all accounts"), s.Bank.Money, s.Money))
	}
	return all
}

// differences has a warning if a statement differs from the ledger, and is empty otherwise.
func (v *visit) differences(s *marketDay) []page.Block {
	m := &page.Message{Tone: page.Bad,
		Title: v.T("对账不符，%v不能开市。", "The totals differ, so the %v cannot open.", s.venue.name)}
	for _, t := range v.statedTotals(s) {
		if t.differs() && (t.by == tx.SettlementBank || !s.bankOnly) {
			m.Lines = append(m.Lines,
				v.T("%v：%v报送%v，账本为%v。", "%v: the %v states %v, and the ledger has %v.", t.name, v.Term(t.by), t.stated, t.ledger))
		}
	}
	if m.Lines == nil {
		return nil
	}
	return []page.Block{m}
}

func (v *visit) comparison(s *marketDay) []page.Block {
	t := v.table(text("对账单与账本", "Statements and ledger"), text("项目|报送数|账本数|差额", "Figure|Stated|Ledger|Difference"))
	if s.venue == ccerVenue {
		t.Title = v.T("CCER对账单与账本", "CCER statements and ledger")
	}
	t.Whole, t.Empty = true, v.T("尚无对账单。", "There is no statement yet.")
	for _, total := range v.statedTotals(s) {
		t.Row(total.name, page.Decimal(v.Show(total.stated)), page.Decimal(v.Show(total.ledger)), page.Decimal(v.Show(total.difference)))
	}
	return append(v.differences(s), t)
}

// comparisons shows a statement or a reconciliation beside the ledger's totals, which are public.
func (v *visit) comparisons(d *draft.Draft) (blocks []page.Block) {
	for _, s := range v.newLookup(d).statedDays(described(d)) {
		blocks = append(blocks, v.comparison(&s)...)
	}
	return blocks
}

// differenceCaveat warns if a draft states or reconciles totals that differ from the ledger's.
func (v *visit) differenceCaveat(d *draft.Draft) *page.Message {
	l := v.newLookup(d)
	if !slices.ContainsFunc(l.statedDays(l.operations), func(s marketDay) bool { return v.differences(&s) != nil }) {
		return nil
	}
	return &page.Message{Tone: page.Waiting, Title: v.T("报送数与账本不符，尚未登记。请先核对下方的差额。",
		"The stated totals do not match the ledger's. Nothing is booked yet: check the differences below first.")}
}

// statedDays returns the days that operations reconcile, and those that they state with only that statement.
func (l *lookup) statedDays(operations []tx.Operation) (days []marketDay) {
	for _, op := range operations {
		stated := op.GetStateTotals()
		day := cmp.Or(stated.GetDay(), op.GetReconcile().GetDay())
		if day == 0 {
			continue
		}
		sender := l.record(l.party).Role
		switch s := venueOf(sender).partOf(l.settlement(day)); {
		case s.Day == 0: // the dry run says why
		case stated == nil:
			days = append(days, s)
		default:
			if s.Exchange, s.Bank = stated, nil; sender == tx.SettlementBank {
				s.Exchange, s.Bank = nil, stated
			}
			days = append(days, s)
		}
	}
	return days
}
