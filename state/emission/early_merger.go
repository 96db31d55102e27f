package emission

import (
	"carbonledger/state/compliance"
	"carbonledger/state/internal/merger"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// divideEarlyMerger gives a firm that merged before version 3 its parts of its successor's records, as far as its
// results and tables show them. No sum changes: what version 2 lost shows as the next step of one of the two firms.
// It returns the last year of which the firm has a record.
func divideEarlyMerger(x *rule.Tx, origin string, holder rule.Account) (last tx.Year) {
	for year := rule.FirstYear; year <= x.Today().Year(); year++ {
		if v := publicVerification(x, year, origin); v != nil {
			last = year
			divideObligation(x, v, holder)
		}
	}
	for _, i := range x.Chain.Instruments {
		if c, _ := compliance.AllocationOf(x, origin, i.Code); c.Exists() {
			last = max(last, i.Vintage)
			divideAllocation(loadFirm(x, i.Vintage, origin), holder.Id, i.Code)
		}
	}
	return last
}

// divideObligation gives an origin its verified tonnes, unless the obligation never moved, or the successor's own
// result has replaced the sum since.
func divideObligation(x *rule.Tx, v *tx.Verification, holder rule.Account) {
	origin, _ := x.Account(v.Entity)
	if c, left := compliance.ObligationOf(x, v.Year, origin); !c.Exists() || left.Due > 0 {
		return
	}
	_, sum := compliance.ObligationOf(x, v.Year, holder)
	if own := merger.Due(x, holder.Id, &sum); own >= v.Tonnes && own != publicVerification(x, v.Year, holder.Id).GetTonnes() {
		x.SetNumber(merger.DueCell(x, v.Year, v.Entity), int64(v.Tonnes))
	}
}

// divideAllocation gives an origin what its tables issued. A typed amount is not known, and stays in the successor's
// part. The origin's part is final in either case, so that only an adjustment adds to it.
func divideAllocation(origin *firm, holder, instrument string) {
	x := origin.x
	own, part := merger.Allocation(x, holder, instrument), tx.Allocation{Entity: origin.Entity, Instrument: instrument, Final: true}
	issued := &own.PreTonnes
	if own.Final {
		issued = &own.FinalTonnes
	}
	for _, t := range origin.issuedTables() {
		switch t.Stage {
		case tx.FinalAllocation:
			part.FinalTonnes = min(t.Rows[0].Tonnes, *issued)
		case tx.Adjustment:
			part.Adjusted += t.Rows[0].Tonnes
		}
	}
	*issued -= part.FinalTonnes
	part.SetOff = max(0, own.SetOff-*issued)
	own.Adjusted, own.SetOff, own.PreTonnes = own.Adjusted-part.Adjusted, own.SetOff-part.SetOff, min(own.PreTonnes, *issued)
	own.Pre = own.PreTonnes > 0
	merger.PutAllocation(x, own)
	merger.PutAllocation(x, part)
}
