package desk

import (
	"context"
	"errors"
	"maps"
	"slices"

	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Events carry no CCER, and no query has them at a past height. They are read from the records that the entries of the
// account's statement wrote.

// batchBalances are tonnes by batch.
type batchBalances map[string]tx.Tonnes

// statementPage is how many entries of a statement are requested at once.
const statementPage = 200

var errBadStatement = errors.New("the node sent an incomplete or damaged statement")

// readBatches adds the CCER to the movements of a range. It reads backwards from today's holdings, until it has the
// balance before the range of every batch that has changed since.
func (v *visit) readBatches(m *movements, r heightRange) {
	opening, height := batchBalances{}, uint64(0)
	for _, h := range list(v, func(cursor string) ([]tx.ReductionHolding, api.Page, error) {
		out, err := v.desk.client.ListReductionHoldings(v.ctx,
			&api.ListReductionHoldingsRequest{Party: v.self.Id, Cursor: cursor, MinHeight: r.until})
		height = max(height, out.GetPage().Height)
		return out.GetHoldings(), out.GetPage(), err
	}) {
		opening[h.Batch] = h.Tonnes
	}
	if len(opening) == 0 { // the list keeps a batch that is used up
		return
	}
	ctx, cancel := context.WithTimeout(v.ctx, v.desk.config.Timeout/2) // the rest of the page can do without CCER
	defer cancel()
	before, sought, written := v.statementSize(r.after), map[string]bool{}, map[uint64]batchBalances{}
	for number := v.statementSize(height); v.err == nil && (number > before || number > 0 && len(sought) > 0); {
		entries, err := v.batchesWritten(ctx, height, number-min(number, statementPage), number)
		v.fail(err)
		for _, balances := range slices.Backward(entries) {
			for batch, tonnes := range balances {
				if number > before {
					opening[batch], sought[batch], written[number] = 0, true, balances
				} else if sought[batch] {
					opening[batch] = tonnes
					delete(sought, batch)
				}
			}
			number--
		}
	}
	if v.err != nil {
		return
	}
	for _, batch := range slices.Sorted(maps.Keys(opening)) {
		item := &statementItem{code: batch, ccer: true, opening: int64(opening[batch])}
		for _, e := range m.events {
			if tonnes, ok := written[e.Number][batch]; ok {
				item.moveTo(int64(tonnes), e)
			}
		}
		m.addUnits(item)
	}
}

// batchesWritten returns the balances that each entry of a part of the statement wrote.
func (v *visit) batchesWritten(ctx context.Context, height, after, until uint64) (all []batchBalances, _ error) {
	held := find(rule.Records(), func(r rule.Record) bool { return r.Name == "CCER" }).Range
	for after < until {
		out, err := v.desk.client.ListStatement(ctx,
			&api.ListStatementRequest{Party: v.self.Id, AtHeight: height, After: after, Limit: uint32(until - after)})
		if err != nil {
			return nil, err
		}
		if after += uint64(len(out.Entries)); len(out.Entries) == 0 || after > until {
			return nil, errBadStatement
		}
		for _, e := range out.Entries {
			puts, err := proof.DecodePuts(e.Puts)
			if err != nil {
				return nil, err
			}
			balances := batchBalances{}
			for _, put := range puts {
				if len(put.Key) == 0 || put.Key[0] != held {
					continue
				} else if len(put.Value) != 0 && len(put.Value) != 8 {
					return nil, errBadStatement
				}
				_, batch := rule.CutKey(string(put.Key[1:]))
				balances[batch] = tx.Tonnes(rule.Number(put.Value))
			}
			all = append(all, balances)
		}
	}
	return all, nil
}
