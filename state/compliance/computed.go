package compliance

import (
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Determine records verified emissions that the ledger has computed, and sets the obligation. A result of 0 t sets
// none, but ends one that an earlier result set. The caller's transaction is rolled back on a refusal.
func Determine(x *rule.Tx, v *tx.Verification) *tx.Rejection {
	if _, y := YearOf(x, v.Year); y.Closed != 0 {
		return rule.About(tx.YearClosed, rule.YearName(v.Year))
	}
	c, _ := verification(x, v.Year, v.Entity)
	x.SetMessage(c, v)
	e, _ := x.Account(v.Entity)
	if _, o := ObligationOf(x, v.Year, e); v.Tonnes == 0 && o.Due == 0 {
		return nil
	}
	return setDue(x, &tx.SetObligation{Entity: v.Entity, Year: v.Year, Tonnes: v.Tonnes})
}

// Allocate issues a row of an allocation table, with the checks of IssueAllowances. The province's account receives
// the row where the rules or the table say so.
func Allocate(x *rule.Tx, t *tx.AllocationTable, row *tx.AllocationRow, instrument string) *tx.Rejection {
	e, n := x.Entity(row.Entry.Entity)
	if n != nil {
		return n
	}
	o := &tx.IssueAllowances{
		To: e.Id, Instrument: instrument, Tonnes: row.Tonnes, Document: t.Document, Stage: t.Stage, TableSha256: t.Sha256,
	}
	_, a := AllocationOf(x, e.Id, instrument)
	if row.Entry.ToProvince || a.AtRegion > 0 || throughProvince(x, t.Year) || book.StaysAtProvince(x, &e, t.Year) {
		o.To, o.Beneficiary = e.Region, e.Id
	}
	return issue(x, o, &e, t.Year)
}
