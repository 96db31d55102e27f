package compliance

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/merger"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Determine records verified emissions that the ledger has computed, and sets the obligation. A result of 0 t sets
// none, but ends one that an earlier result set. The caller's transaction is rolled back on a refusal.
func Determine(x *rule.Tx, v *tx.Verification) *tx.Rejection {
	c, _ := verification(x, v.Year, v.Entity)
	if _, y := YearOf(x, v.Year); y.Closed != 0 {
		return rule.About(tx.YearClosed, rule.YearName(v.Year))
	}
	x.SetMessage(c, v)
	e, _ := merger.FirmOf(x, v.Entity, v.Year)
	due := chargeable(x, &e, v)
	if _, o := ObligationOf(x, v.Year, e.Holder); due == 0 && o.Due == 0 {
		return nil
	}
	return setDue(x, &tx.SetObligation{Entity: v.Entity, Year: v.Year, Tonnes: due})
}

// Allocate issues a row of an allocation table, with the checks of IssueAllowances. The province's account receives
// the row where the rules or the table say so.
func Allocate(x *rule.Tx, t *tx.AllocationTable, row *tx.AllocationRow, instrument string) *tx.Rejection {
	e, n := merger.FirmOf(x, row.Entry.Entity, t.Year)
	if n != nil {
		return n
	}
	o := &tx.IssueAllowances{
		To: e.Id, Instrument: instrument, Tonnes: row.Tonnes, Document: t.Document, Stage: t.Stage, TableSha256: t.Sha256,
		Reason: correction.Standard(x, reasonRecomputed),
	}
	_, a := AllocationOf(x, e.Holder.Id, instrument)
	if row.Entry.ToProvince || toProvince(x, &e, &a, t.Year) {
		o.To, o.Beneficiary = e.Region, e.Id
	}
	return issue(x, o, &e, t.Year)
}

// toProvince reports whether the province's account must receive a firm's units.
func toProvince(x *rule.Tx, e *merger.Firm, sum *tx.Allocation, year tx.Year) bool {
	return sum.AtRegion > 0 || throughProvince(x, year) || book.StaysAtProvince(x, &e.Account, year)
}
