package trading

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// differences has a warning if a statement differs from the ledger, and is empty otherwise.
func differences(v *core.Visit, s *domain.MarketDay) []page.Block {
	m := &page.Message{Tone: page.Bad,
		Title: v.T("对账不符，%v不能开市。", "The totals differ, so the %v cannot open.", s.Venue.Name)}
	for _, t := range domain.StatedTotals(v, s) {
		if t.Differs() && (t.By == tx.SettlementBank || !s.BankOnly) {
			m.Lines = append(m.Lines,
				v.T("%v：%v报送%v，账本为%v。", "%v: the %v states %v, and the ledger has %v.", t.Name, v.Term(t.By), t.Stated, t.Ledger))
		}
	}
	if m.Lines == nil {
		return nil
	}
	return []page.Block{m}
}

func comparison(v *core.Visit, s *domain.MarketDay) []page.Block {
	t := v.Table(text("对账单与账本", "Statements and ledger"), text("项目|报送数|账本数|差额", "Figure|Stated|Ledger|Difference"))
	if s.Venue == domain.CCERVenue {
		t.Title = v.T("CCER对账单与账本", "CCER statements and ledger")
	}
	t.Whole, t.Empty = true, v.T("尚无对账单。", "There is no statement yet.")
	for _, total := range domain.StatedTotals(v, s) {
		t.Row(total.Name, page.Decimal(v.Show(total.Stated)), page.Decimal(v.Show(total.Ledger)), page.Decimal(v.Show(total.Difference)))
	}
	return append(differences(v, s), t)
}

// comparisons shows a statement or a reconciliation beside the ledger's totals, which are public.
func comparisons(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, s := range statedDays(signing.NewLookup(v, d), signing.Described(d)) {
		blocks = append(blocks, comparison(v, &s)...)
	}
	return blocks
}

// differenceCaveat warns if a draft states or reconciles totals that differ from the ledger's.
func differenceCaveat(v *core.Visit, d *draft.Draft) *page.Message {
	l := signing.NewLookup(v, d)
	if !slices.ContainsFunc(statedDays(l, l.Operations), func(s domain.MarketDay) bool { return differences(v, &s) != nil }) {
		return nil
	}
	return &page.Message{Tone: page.Waiting, Title: v.T("报送数与账本不符，尚未登记。请先核对下方的差额。",
		"The stated totals do not match the ledger's. Nothing is booked yet: check the differences below first.")}
}

// statedDays returns the days that operations reconcile, and those that they state with only that statement.
func statedDays(l *core.Lookup, operations []tx.Operation) (days []domain.MarketDay) {
	for _, op := range operations {
		stated := op.GetStateTotals()
		day := cmp.Or(stated.GetDay(), op.GetReconcile().GetDay())
		if day == 0 {
			continue
		}
		sender := l.Record(l.Party).Role
		switch s := domain.VenueOf(sender).PartOf(signing.FindSettlement(l, day)); {
		case s.Day == 0: // the dry run says why
		case stated == nil:
			days = append(days, s)
		default:
			s.Exchange, s.Bank = stated, nil
			if sender == tx.SettlementBank {
				s.Exchange, s.Bank = nil, stated
			}
			days = append(days, s)
		}
	}
	return days
}
