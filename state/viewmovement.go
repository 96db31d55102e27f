package state

import (
	"cmp"
	"errors"
	"slices"
	"sort"

	"carbonledger/state/book"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// This file has the queries that an account's movements need besides its statement entries. Validators sign the
// results, so these must not depend on the height of the view. The queries ignore the filter set by Only.

// Signers returns the persons who signed a log entry's transaction, preceded by those who signed any prepared
// transactions that it carried out.
func (v *View) Signers(record *tx.OutcomeRecord) ([]tx.Signatory, error) {
	if record.Receipt == nil {
		return nil, nil
	}
	var signed tx.Transaction
	if err := signed.Unmarshal(record.Transaction); err != nil {
		return nil, err
	}
	var keys []tx.PublicKey
	for _, carried := range record.CarriedOut {
		preparation, err := v.recordAt(carried.Index)
		if err != nil {
			return nil, err
		}
		var prepared tx.Prepared
		if err := v.lookUp(&prepared, string(preparation.Receipt.Id)); err != nil {
			return nil, err
		}
		keys = append(keys, prepared.Signers...)
	}
	for _, s := range signed.Signatures {
		keys = append(keys, s.Key)
	}
	return v.holders(keys...)
}

func (v *View) holders(keys ...tx.PublicKey) (all []tx.Signatory, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	for _, key := range keys {
		facts, known := x.KeyOwner(&key)
		signer := tx.Signatory{Party: facts.Party, Person: facts.Person}
		if known && !slices.Contains(all, signer) {
			all = append(all, signer)
		}
	}
	return all, nil
}

func (v *View) recordAt(index uint64) (record *tx.OutcomeRecord, _ error) {
	err := v.Entries(index, index+1, func(_ uint64, entry []byte) (err error) {
		record, err = tx.DecodeRecord(slices.Clone(entry))
		return err
	})
	return record, err
}

// BalancesAfter returns the records of a party's money, allowances and CCER as they were after the given number of
// entries of its statement. If a key occurs more than once, the last value counts.
func (v *View) BalancesAfter(party string, entries uint64) (puts []proof.Put, err error) {
	if entries == 0 {
		return nil, nil
	}
	last, err := v.Statement(party, entries-1, 1)
	if err != nil || len(last.Entries) == 0 {
		return nil, cmp.Or(err, errors.New("state: the statement is shorter"))
	}
	record, err := v.recordAt(last.Entries[0].Index)
	if err != nil {
		return nil, err
	}
	// The history has balances only at the ends of blocks, and the entry may be in the middle of one.
	before := reader{store: v.store, past: true, height: record.Height - 1}
	key := rule.KeyOf1(nil, book.RangeMoney, party)
	money, err := before.get(key)
	puts = append(puts, proof.Put{Key: key, Value: money})
	for _, units := range []byte{book.RangeHolding, book.RangeReductionHeld} {
		prefix := rule.KeyOf2(nil, units, party, "")
		for instrument, value := range before.each(prefix, &err) {
			puts = append(puts, proof.Put{Key: slices.Concat(prefix, instrument), Value: slices.Clone(value)})
		}
	}
	earlier, sizeErr := before.Statement(party, entries, 0)
	if err = errors.Join(err, sizeErr); err != nil {
		return nil, err
	}
	inBlock, err := v.Statement(party, earlier.Size, int(entries-earlier.Size))
	for _, entry := range inBlock.Entries {
		written, decodeErr := proof.DecodePuts(entry.Puts)
		puts, err = append(puts, written...), errors.Join(err, decodeErr)
	}
	return puts, err
}

// SettledTrades returns the party's trades that the log entry record settled. operations are the operations that this
// entry executed.
func (v *View) SettledTrades(party string, record *tx.OutcomeRecord, operations []tx.Done,
) (all []tx.SettledTrade, err error) {
	defer rule.Recover(&err)
	times := settlementTimes(record, operations)
	if len(times) == 0 {
		return nil, nil
	}
	trades, reported, err := v.reportedTrades(party, record.Height, times)
	if err == nil && !reported {
		trades, err = v.tradesBeforeVersion3(party, record, operations)
	}
	if err != nil {
		return nil, err
	}
	known := map[string][]tx.Signatory{} // by the order's reference
	for _, t := range trades {
		order := t.Buy
		if order.Party != party {
			order = t.Sell
		}
		if order.Party != party || t.State != tx.TradeSettled {
			continue
		}
		if known[order.Reference] == nil {
			if known[order.Reference], err = v.orderSigners(order); err != nil {
				return nil, err
			}
		}
		all = append(all, tx.SettledTrade{Trade: t, Signers: known[order.Reference]})
	}
	return all, nil
}

// settlementTimes returns the ledger times at which a log entry may have settled trades.
func settlementTimes(record *tx.OutcomeRecord, operations []tx.Done) (times []tx.Instant) {
	if settledDay(record) != 0 {
		return []tx.Instant{record.Work.Time}
	}
	now := record.Receipt.GetTime()
	for _, o := range operations {
		if clock := o.GetSetClock(); clock != nil {
			now = clock.Time
		}
		if o.GetSetClock() != nil || o.GetCloseDay() != nil {
			times = append(times, now)
		}
	}
	return times
}

// settledDay returns the trading day that a log entry's time-driven work settled in whole or in part, or 0.
func settledDay(record *tx.OutcomeRecord) tx.Day {
	for _, step := range record.GetWork().GetSteps() {
		if step.Kind == tx.WorkSettlePart || step.Kind == tx.WorkSettleDay {
			return step.Day
		}
	}
	return 0
}

// reportedTrades uses a party's order events to find its trades that the block at height settled at one of the given
// times. reported is false if the party had no order events up to that height, as is the case before protocol version
// 3.
func (v *View) reportedTrades(party string, height uint64, times []tx.Instant,
) (trades []tx.TradeRecord, reported bool, err error) {
	data := market.Data{X: v.rules()}
	_, count := data.OrderEvents(party, 0, 0)
	event := func(i int) tx.OrderEvent {
		one, _ := data.OrderEvents(party, uint64(i), 1)
		return one[0]
	}
	end := sort.Search(int(count), func(i int) bool { return event(i).Height > height })
	for i := end - 1; i >= 0 && event(i).Height == height; i-- {
		e := event(i)
		if e.Kind != tx.EventSettled || !slices.Contains(times, e.Time) {
			continue
		}
		t, _, err := v.trade(e.Day, e.Trade)
		if err != nil {
			return nil, false, err
		}
		trades = append(trades, t)
	}
	slices.Reverse(trades)
	return trades, end > 0, nil
}

func (v *View) trade(day tx.Day, number int64) (tx.TradeRecord, bool, error) {
	return readMessage[tx.TradeRecord](&v.reader, rule.NumberKey(nil, rule.RangeOf[tx.TradeRecord](), day, number))
}

func (v *View) orderSigners(name tx.OrderName) ([]tx.Signatory, error) {
	order, found, err := v.Order(name.Party, name.Reference)
	if err != nil || !found {
		return nil, err
	}
	if !order.Direct {
		return v.holders(order.Key)
	}
	receipt, _, err := v.Receipt(tx.ID(order.OrderId))
	if err != nil {
		return nil, err
	}
	record, err := v.recordAt(receipt.Index)
	if err != nil {
		return nil, err
	}
	return v.Signers(record)
}
