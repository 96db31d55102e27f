package export

import (
	"fmt"
	"maps"

	"carbonledger/genesis"
	"carbonledger/tx"
)

func init() {
	titles["reconciliations"] = "对账"
	maps.Copy(headings, map[string]string{
		"figure": "对账项目", "stated": "申报数（笔或吨）", "ledger": "账本数（笔或吨）", "stated_yuan": "申报金额（元）",
		"ledger_yuan": "账本金额（元）", "differs": "不符",
	})
}

// dayStatement is what an exchange or the bank stated of a day. The ledger's state has only the last one of each.
type dayStatement struct {
	receipt *tx.Receipt
	totals  *tx.StateTotals
}

// reconciliation is a stated figure beside the ledger's. Money has the columns in yuan, and all else the other two.
type reconciliation struct {
	Day                *int32  `parquet:"day,optional,date"`
	RegistrationNumber ordinal `parquet:"registration_number"`
	Party              string  `parquet:"party,dict"`
	Figure             string  `parquet:"figure,dict"`
	Instrument         string  `parquet:"instrument,dict"`
	Stated             *int64  `parquet:"stated,optional"`
	Ledger             *int64  `parquet:"ledger,optional"`
	StatedYuan         *tx.Fen `parquet:"stated_yuan,decimal(2:18)"`
	LedgerYuan         *tx.Fen `parquet:"ledger_yuan,decimal(2:18)"`
	Differs            bool    `parquet:"differs"`
}

func countFigure[N ~int64](figure, instrument string, stated, own N) reconciliation {
	return reconciliation{
		Figure: figure, Instrument: instrument, Stated: new(int64(stated)), Ledger: new(int64(own)), Differs: stated != own,
	}
}

func moneyFigure(figure string, stated, own tx.Fen) reconciliation {
	return reconciliation{Figure: figure, StatedYuan: &stated, LedgerYuan: &own, Differs: stated != own}
}

func (e *export) figuresOf(s dayStatement, own *tx.DaySettlement) []reconciliation {
	switch e.named[s.receipt.Party].Role {
	case genesis.RoleName(tx.SettlementBank):
		return []reconciliation{moneyFigure("money", s.totals.Money, own.Money)}
	case genesis.RoleName(tx.CCERExchange):
		return []reconciliation{
			countFigure("ccer_trades", "", s.totals.Trades, own.Ccer.GetTrades()),
			countFigure("ccer_tonnes", "", s.totals.Tonnes, own.Ccer.GetTonnes()),
			moneyFigure("ccer_amount", s.totals.Amount, own.Ccer.GetAmount()),
		}
	}
	all := []reconciliation{
		countFigure("trades", "", s.totals.Trades, own.Trades),
		countFigure("tonnes", "", s.totals.Tonnes, own.Tonnes),
		moneyFigure("amount", s.totals.Amount, own.Amount),
	}
	for i, t := range own.Tradable { // an accepted statement has the same instruments
		all = append(all, countFigure("tradable", t.Instrument, s.totals.Tradable[i].Tonnes, t.Tonnes))
	}
	return all
}

// reconciliations writes every statement, also one that a later one replaced, and notes the differences.
func (e *export) reconciliations() error {
	var rows []reconciliation
	for _, s := range e.statements {
		own, _, err := e.v.Settlement(s.totals.Day)
		if err != nil {
			return fmt.Errorf("reconciliations: %w", err)
		}
		for _, r := range e.figuresOf(s, &own) {
			r.Day, r.RegistrationNumber, r.Party = dateOf(own.Day), ordinal(s.receipt.Index), s.receipt.Party
			rows = append(rows, r)
			if r.Differs {
				e.except(totalDiffers, own.Day, r.Party, "%s", r.difference()).RegistrationNumber = &r.RegistrationNumber
			}
		}
	}
	return writeTable(e, "reconciliations", uncounted, sliceRows(rows))
}

func (r *reconciliation) difference() string {
	if r.StatedYuan != nil {
		return fmt.Sprintf("%s: stated %s yuan, ledger %s yuan", r.Figure, r.StatedYuan, r.LedgerYuan)
	}
	figure := r.Figure
	if r.Instrument != "" {
		figure += " " + r.Instrument
	}
	return fmt.Sprintf("%s: stated %s, ledger %s", figure, tx.Grouped(*r.Stated), tx.Grouped(*r.Ledger))
}
