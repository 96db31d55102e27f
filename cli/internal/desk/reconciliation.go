package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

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
func (v *visit) statedTotals(s *tx.DaySettlement) (all []statedTotal) {
	if e := s.Exchange; e != nil {
		all = append(all,
			compareTotal(tx.Exchange, v.T("成交笔数", "Trades"), e.Trades, s.Trades),
			compareTotal(tx.Exchange, v.T("成交量", "Volume"), e.Tonnes, s.Tonnes),
			compareTotal(tx.Exchange, v.T("成交额", "Turnover"), e.Amount, s.Amount))
		for _, own := range s.Tradable {
			stated := find(e.Tradable, func(t tx.InstrumentTotal) bool { return t.Instrument == own.Instrument })
			name := v.T("%v交易持仓", "%v in trading holdings", own.Instrument)
			all = append(all, compareTotal(tx.Exchange, name, stated.Tonnes, own.Tonnes))
		}
	}
	if s.Bank != nil {
		all = append(all, compareTotal(tx.SettlementBank, v.T("结算资金总额", "Money of all accounts"), s.Bank.Money, s.Money))
	}
	return all
}

// differences has a warning if a statement differs from the ledger, and is empty otherwise.
func (v *visit) differences(s *tx.DaySettlement) []page.Block {
	m := &page.Message{Tone: page.Bad, Title: v.T("对账不符，下一交易日不能开市。", "The totals differ, so the next day cannot open.")}
	for _, t := range v.statedTotals(s) {
		if t.differs() {
			m.Lines = append(m.Lines,
				v.T("%v：%v报送%v，账本为%v。", "%v: the %v states %v, and the ledger has %v.", t.name, v.Term(t.by), t.stated, t.ledger))
		}
	}
	if m.Lines == nil {
		return nil
	}
	return []page.Block{m}
}

func (v *visit) comparison(s *tx.DaySettlement) []page.Block {
	t := v.table(text("对账单与账本", "Statements and ledger"), text("项目|报送数|账本数|差额", "Figure|Stated|Ledger|Difference"))
	t.Whole, t.Empty = true, v.T("尚无对账单。", "There is no statement yet.")
	for _, total := range v.statedTotals(s) {
		t.Row(total.name, page.Decimal(v.Show(total.stated)), page.Decimal(v.Show(total.ledger)), page.Decimal(v.Show(total.difference)))
	}
	return append(v.differences(s), t)
}

// comparisons shows a statement or a reconciliation beside the ledger's totals, which are public.
func (l *lookup) comparisons(operations []tx.Operation) (blocks []page.Block) {
	for _, s := range l.statedDays(operations) {
		blocks = append(blocks, l.v.comparison(&s)...)
	}
	return blocks
}

// statesDifference reports whether a draft states or reconciles totals that differ from the ledger's.
func (v *visit) statesDifference(d *draft.Draft) bool {
	l := v.newLookup(d)
	return slices.ContainsFunc(l.statedDays(l.operations), func(s tx.DaySettlement) bool { return v.differences(&s) != nil })
}

// statedDays returns the days that operations reconcile, and those that they state with only that statement.
func (l *lookup) statedDays(operations []tx.Operation) (days []tx.DaySettlement) {
	for _, op := range operations {
		stated := op.GetStateTotals()
		day := cmp.Or(stated.GetDay(), op.GetReconcile().GetDay())
		if day == 0 {
			continue
		}
		switch s := l.settlement(day); {
		case s.Day == 0: // the dry run says why
		case stated == nil:
			days = append(days, s)
		default:
			if s.Exchange, s.Bank = stated, nil; l.record(l.party).Role == tx.SettlementBank {
				s.Exchange, s.Bank = nil, stated
			}
			days = append(days, s)
		}
	}
	return days
}
