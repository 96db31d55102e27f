package audit

import (
	"errors"
	"math"

	"carbonledger/tx"
)

// CCERTrades adds up the CCER trades of a calendar year that have the same status.
type CCERTrades struct {
	Year tx.Year
	// Status is "settled", "failed" or "pending" for a trade of the ledger's own market. It is "external" for one
	// that the CCER exchange matched elsewhere, of which the ledger moves the units but no money.
	Status string
	Trades int64
	Tonnes tx.Tonnes
	Amount tx.Fen
}

var tradeStatus = map[tx.TradeState]string{tx.TradeRecorded: "pending", tx.TradeSettled: "settled", tx.TradeException: "failed"}

// ccerSums does not use the CCER bulletins: they count a trade when it is matched, even if it fails later, and lack
// the trades of protocol version 1.
type ccerSums struct {
	view *View
	rows sums[CCERTrades]
}

func ccerTrades(v *View) ([]CCERTrades, error) {
	s := ccerSums{v, sums[CCERTrades]{}}
	days, _, _, daysErr := v.Bulletins(0, math.MaxInt32, 0, math.MaxInt)
	exchanges, _, _, err := v.Parties(tx.CCERExchange, "", "", math.MaxInt)
	err = errors.Join(daysErr, err)
	for i := 0; i < len(days) && err == nil; i++ {
		err = s.addDay(days[i].Day)
	}
	for i := 0; i < len(exchanges) && err == nil; i++ {
		err = s.addExchange(exchanges[i].Id)
	}
	return s.rows.sorted(), err
}

func (s ccerSums) add(day tx.Day, status string, trades int64, tonnes tx.Tonnes, amount tx.Fen) {
	row := s.rows.row(day.Year(), status, CCERTrades{Year: day.Year(), Status: status})
	row.Trades, row.Tonnes, row.Amount = row.Trades+trades, capped(row.Tonnes, tonnes), capped(row.Amount, amount)
}

// addDay adds a trading day of the ledger's own market. It reads single trades only if some are not settled.
func (s ccerSums) addDay(day tx.Day) error {
	settlement, closed, err := s.view.Settlement(day)
	switch totals := settlement.Ccer; {
	case err != nil, closed && totals == nil:
		return err
	case closed && totals.Exceptions == 0:
		s.add(day, tradeStatus[tx.TradeSettled], totals.Trades, totals.Tonnes, totals.Amount)
		return nil
	}
	list := func(after string) ([]tx.TradeRecord, int, string, error) { return s.view.Trades(day, after, pageSize) }
	return each(list, func(t *tx.TradeRecord) {
		if !s.view.HasInstrument(t.Instrument) {
			s.add(day, tradeStatus[t.State], 1, t.Tonnes, t.Amount)
		}
	})
}

// addExchange adds the trades that an exchange recorded. Its statement lists every transaction that it sent.
func (s ccerSums) addExchange(id string) error {
	for after := uint64(0); ; after += pageSize {
		statement, err := s.view.Statement(id, after, pageSize)
		for i := 0; i < len(statement.Entries) && err == nil; i++ {
			index := statement.Entries[i].Index
			err = s.view.Entries(index, index+1, func(_ uint64, entry []byte) error { return s.addEntry(id, entry) })
		}
		if err != nil || after+pageSize >= statement.Size {
			return err
		}
	}
}

func (s ccerSums) addEntry(exchange string, entry []byte) error {
	record, err := tx.DecodeRecord(entry)
	if err != nil || record.Receipt == nil || record.Receipt.Reason != tx.Accepted || record.Receipt.Party != exchange {
		return err
	}
	decoded, err := tx.Decode(record.Transaction)
	if err != nil {
		return err
	}
	done, err := record.Done(&decoded.Body)
	for _, d := range done {
		trade, block := d.GetRecordCCERTrade(), d.GetTradeCCER()
		if block != nil {
			trade = &tx.RecordCCERTrade{Tonnes: block.Tonnes, Price: block.Price}
		}
		if trade == nil {
			continue
		}
		amount, fits := tx.Amount(trade.Tonnes, trade.Price)
		if !fits {
			amount = math.MaxInt64
		}
		s.add(record.Receipt.Time.Day(), "external", 1, trade.Tonnes, amount)
	}
	return err
}
