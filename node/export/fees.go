package export

import (
	"maps"

	"carbonledger/tx"
)

func init() {
	titles["fees"] = "手续费"
	maps.Copy(headings, map[string]string{
		"payee": "收款账户", "trades": "成交笔数", "bought_yuan": "买入金额（元）", "sold_yuan": "卖出金额（元）", "vat_rate": "增值税率",
		"net_yuan": "不含税（元）", "vat_yuan": "增值税（元）", "gross_yuan": "含税（元）",
	})
}

// fee is what a party paid to an exchange in a month.
type fee struct {
	Month   string `parquet:"month,dict"`
	Party   string `parquet:"party"`
	Market  string `parquet:"market,dict"`
	Payee   string `parquet:"payee,dict"`
	Trades  int64  `parquet:"trades"`
	Bought  tx.Fen `parquet:"bought_yuan,decimal(2:18)"`
	Sold    tx.Fen `parquet:"sold_yuan,decimal(2:18)"`
	VATRate string `parquet:"vat_rate,dict"`
	Net     tx.Fen `parquet:"net_yuan,decimal(2:18)"`
	VAT     tx.Fen `parquet:"vat_yuan,decimal(2:18)"`
	Gross   tx.Fen `parquet:"gross_yuan,decimal(2:18)"`
}

func (e *export) fees() error {
	return writeTable(e, "fees", uncounted, func(take func(fee) error) error {
		return listOf2(e.v.Fees).each(func(s *tx.FeeStatement) error {
			return take(fee{s.Month, s.Party, s.Market, s.Payee, s.Trades, s.Bought, s.Sold, s.VatRate, s.Net, s.Vat, s.Gross})
		})
	})
}
