package export

import (
	"maps"
	"slices"

	"carbonledger/internal/movement"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

func init() {
	titles["movements"] = "账户变动"
	maps.Copy(headings, map[string]string{
		"account": "账户", "movements.counterparty": "对方账户", "movements.instrument": "品种", "movements.yuan": "资金变动（元）",
		"movements.tonnes": "数量变动（吨）", "fee_yuan": "手续费（元）", "tonnes_after": "持有余额（吨）", "yuan_after": "资金余额（元）",
		"trade_day": "成交日", "trade_number": "成交序号",
	})
}

// movementRow has the columns of "query movements". Figures that do not apply are empty.
type movementRow struct {
	Time               tx.Instant `parquet:"time,timestamp(millisecond:utc)"`
	RegistrationNumber ordinal    `parquet:"registration_number"`
	Kind               string     `parquet:"kind,dict"`
	Account            string     `parquet:"account,dict"`
	Counterparty       string     `parquet:"counterparty,dict"`
	Instrument         string     `parquet:"instrument,dict"`
	Tonnes             *tx.Tonnes `parquet:"tonnes,optional"`
	Yuan               *tx.Fen    `parquet:"yuan,decimal(2:18)"`
	Price              *tx.Fen    `parquet:"price_yuan,decimal(2:18)"`
	Fee                *tx.Fen    `parquet:"fee_yuan,decimal(2:18)"`
	TonnesAfter        *tx.Tonnes `parquet:"tonnes_after,optional"`
	YuanAfter          *tx.Fen    `parquet:"yuan_after,decimal(2:18)"`
	Document           string     `parquet:"document"`
	Reference          string     `parquet:"reference"`
	Signers            string     `parquet:"signers,dict"`
	TradeDay           *int32     `parquet:"trade_day,date"`
	TradeNumber        *ordinal   `parquet:"trade_number,optional"`
}

func (e *export) movements() error {
	return writeTable(e, "movements", uncounted, func(take func(movementRow) error) error {
		parties := slices.Sorted(maps.Keys(e.named))
		start, share := e.progress.done, e.v.Head().Transactions
		return movements.Each(e.v, parties, false, func(m tx.Movement) error {
			before, _ := slices.BinarySearch(parties, m.Account)
			e.advance(max(e.progress.done, start+share*uint64(before)/uint64(len(parties))) - e.progress.done)
			return take(movementRowOf(&m))
		})
	})
}

func movementRowOf(m *tx.Movement) movementRow {
	row := movementRow{
		Time: m.Time, RegistrationNumber: ordinal(m.RegistrationNumber), Kind: m.Kind, Account: m.Account,
		Counterparty: m.Counterparty, Instrument: m.Instrument, Document: m.Document, Reference: m.Reference,
		Signers: movement.Names(m.Signers), TradeDay: dateOf(m.TradeDay),
	}
	if m.Tonnes != 0 {
		row.Tonnes, row.TonnesAfter = &m.Tonnes, &m.TonnesAfter
	}
	if m.Amount != 0 {
		row.Yuan, row.YuanAfter = &m.Amount, &m.AmountAfter
	}
	if m.Price != 0 {
		row.Price = &m.Price
	}
	if m.TradeDay != 0 {
		row.Fee, row.TradeNumber = &m.Fee, new(ordinal(m.TradeNumber))
	}
	return row
}
