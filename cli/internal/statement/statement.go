// Package statement is an account's statement: opening balances, movements and closing balances. The commands and the
// desk get it from here, either from a validator or from a verified file.
package statement

import (
	"context"

	"carbonledger/cli/internal/paging"
	"carbonledger/cli/output"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

// Statement is a period of one account.
type Statement struct {
	Totals    []movement.Total
	Movements []tx.Movement
}

// New sums movements.
func New(opening []tx.Balance, list []tx.Movement) *Statement {
	return &Statement{Totals: movement.Summarize(movement.BalancesOf(opening), list), Movements: list}
}

// Read asks a validator for the statement of a period, and returns the height at which it was complete.
func Read(ctx context.Context, c *api.Client, in movements.ListMovementsRequest) (*Statement, uint64, error) {
	var opening []tx.Balance
	list, err := paging.All(func(cursor string) ([]tx.Movement, api.Page, error) {
		in.Cursor = cursor
		out, err := movements.NewMovementsClient(c.Conn()).ListMovements(ctx, &in)
		opening, in.MinHeight = append(opening, out.GetOpening()...), out.GetPage().Height
		return out.GetMovements(), out.GetPage(), err
	})
	return New(opening, list), in.MinHeight, err
}

// Columns are those of Row. The export's table has the same names.
var Columns = []string{
	"time", "registration_number", "kind", "account", "counterparty", "instrument", "tonnes", "yuan", "price_yuan", "fee_yuan",
	"tonnes_after", "yuan_after", "document", "reference", "signers", "trade_day", "trade_number",
}

const none = output.Missing("-")

// Row has the cells of a movement. Figures that do not apply are missing.
func Row(m *tx.Movement) []any {
	first := m.Kind == movement.FirstBalance
	return []any{
		m.Time, m.RegistrationNumber, m.Kind, m.Account, m.Counterparty, m.Instrument,
		when(m.Tonnes != 0, m.Tonnes), when(m.Amount != 0, m.Amount), when(m.Price != 0, m.Price), when(m.TradeDay != 0, m.Fee),
		when(m.Tonnes != 0 || first && m.Instrument != "", m.TonnesAfter),
		when(m.Amount != 0 || first && m.Instrument == "", m.AmountAfter),
		m.Document, m.Reference, movement.Names(m.Signers), when(m.TradeDay != 0, m.TradeDay), when(m.TradeDay != 0, m.TradeNumber),
	}
}

func when(applies bool, value any) any {
	if applies {
		return value
	}
	return none
}

// Tables returns the balances and the movements.
func (s *Statement) Tables() (balances, list *output.Table) {
	balances = &output.Table{Name: "balances", Columns: []string{"instrument", "unit", "opening", "increase", "decrease", "closing"}}
	for _, t := range s.Totals {
		row := []any{t.Instrument, "t", t.Amount(t.Opening), t.Amount(t.Increase), t.Amount(t.Decrease)}
		if t.Asset == movement.Money {
			row[0], row[1] = "money", "yuan"
		}
		if t.Partial {
			const unknown = output.Missing("not proven")
			row = append(row[:2], unknown, unknown, unknown)
		}
		balances.Row(append(row, t.Amount(t.Closing))...)
	}
	list = &output.Table{Name: "movements", Columns: Columns}
	for i := range s.Movements {
		list.Row(Row(&s.Movements[i])...)
	}
	return balances, list
}
