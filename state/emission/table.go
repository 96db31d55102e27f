package emission

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/big"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/edition"
	"carbonledger/state/internal/cut"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const sourceOfTables = "plan 国环规气候〔2026〕1号, annexes 1 and 2"

var tableRules = []*rule.Rule{
	{
		Operation: "DrawTable", Chinese: "编制配额分配表", English: "allocation table",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Amend("DrawTable").Note("until the registry issues the table", "限于注册登记机构发放前"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "draw up the table of the {Stage} of {Year} by document {Document}, with the amounts that the ledger computes{Entries}",
		SaysChinese: "依据文件{Document}编制{Year}年度的配额分配表（{Stage}），数量由账本计算",
		Source:      sourceOfTables,
		Promise: "Computes the rows of 1 to 100 companies from their confirmed results. The province can only lower the share of a " +
			"pre-allocation, or send a row to its own account. A company whose result is being verified again, or objected to, has " +
			"no final row. From version 3 on, every result must be final, and the rows may take half of a transaction's work, so " +
			"that the table can be issued.",
		Reasons: []tx.Reason{
			tx.SectorOnlyReports,
			tx.BadDocument, tx.BadStage, tx.BadValue, tx.UnknownInstrument, tx.NoEdition, tx.NotEnrolled, tx.NotOwnEntity, tx.IssuedBefore, tx.ResultMissing,
			tx.ObjectionOpen, tx.FindingOpen, tx.ShareTooHigh, tx.FormulaFailed, tx.ValueMissing, tx.RuleBroken, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetDrawTable, drawTable),
	},
	{
		Operation: "IssueTable", Chinese: "按分配表发放配额", English: "issue of an allocation table",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Correct("DrawTable IssueTable").
			Note("at a later stage or as an adjustment", "在后续阶段或以调整方式办理"),
		Effects:     effect.IssueUnits,
		Audience:    rule.Everybody, // it holds only a number and a hash
		Says:        "issue all rows of allocation table {Table} of {Year}\ntable SHA-256 {TableSha256}",
		SaysChinese: "按{Year}年度第{Table}号分配表发放全部配额\n分配表SHA-256 {TableSha256}",
		Source:      sourceOfTables,
		Promise: "Issues all rows of a table or none, with the province's signature and the checks of IssueAllowances. It computes the rows again, " +
			"and is refused if an input has changed. Rows of 0 t are skipped, except that a final one still takes a pre-allocation back.",
		Reasons: []tx.Reason{
			tx.OverVintageCap,
			tx.TableDiffers, tx.IssuedBefore, tx.MissingCosignature, tx.NoPreAllocation, tx.DiffersFromVerified, tx.AllocationOverMost, tx.DocumentUsed, tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetIssueTable, issueTable),
	},
}

const (
	maxRows = 100
	// maxTableWork bounds the rows of a new table. IssueTable computes them again, and needs the rest for booking them.
	maxTableWork = meter.PerTransaction / 2
)

func drawTable(x *rule.Tx, o *tx.DrawTable) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if o.Stage == tx.StageUnspecified {
		return rule.About(tx.BadStage, o.Stage.String())
	}
	if len(o.Entries) == 0 || len(o.Entries) > maxRows {
		return rule.About(tx.BadValue, fmt.Sprintf("a table has 1 to %d rows", maxRows))
	}
	t := &tx.AllocationTable{Year: o.Year, Region: x.Asker.Id, Stage: o.Stage, Document: o.Document}
	for i, entry := range o.Entries {
		if slices.ContainsFunc(o.Entries[:i], func(e tx.TableEntry) bool { return e.Entity == entry.Entity }) {
			return rule.About(tx.BadValue, entry.Entity+": given twice")
		}
		if entry.Share != 0 && o.Stage != tx.PreAllocation {
			return rule.About(tx.BadValue, entry.Entity+": only a pre-allocation has a share")
		}
		t.Rows = append(t.Rows, tx.AllocationRow{Entry: entry})
	}
	if instrumentOf(x, o.Year) == "" {
		return rule.About(tx.UnknownInstrument, "vintage "+rule.YearName(o.Year))
	}
	t.Number = next(x, key(rangeTableCount, o.Year))
	if n := openTables.Take(x, countsUntil(x.Today())); n != nil {
		return n
	}
	if n := computeTable(x, t); n != nil {
		return n
	}
	t.Drawn = x.Today()
	put(x, key(rangeTable, t.Year, t.Number), t)
	return nil
}

// computeTable fills in the edition, the amounts of the rows, and the hash.
func computeTable(x *rule.Tx, t *tx.AllocationTable) *tx.Rejection {
	e, number, n := newestEdition(x, t.Year)
	if n != nil {
		return n
	}
	bounded, began := x.Version >= boundedSince && t.Drawn == 0, x.Meter.Used()
	t.Edition, t.Sha256, t.Drawn = number, nil, 0
	for i := range t.Rows {
		row := &t.Rows[i]
		x.Meter.Add(2 * firmWork)
		f, n := enrolledFirm(x, t.Year, row.Entry.Entity)
		if n != nil {
			return n
		}
		if a := &f.account; a.Region != t.Region {
			return rule.About(tx.NotOwnEntity, a.Id+" of "+a.Region)
		}
		f.edition = e
		if n := f.checkForms(); n != nil {
			return n
		}
		if n := f.computeRow(t.Stage, row); n != nil {
			n.Subject = f.Entity + ": " + n.Subject
			return n
		}
		sanction := cut.Of(x, t.Year, f.Entity)
		if row.Cut = cut.Tonnes(sanction, row.Approved); t.Stage == tx.Adjustment {
			row.Cut -= sanction.Withheld
		}
		if bounded && i > 0 && x.Meter.Used()-began > maxTableWork {
			return rule.Counted(tx.TooMany, "rows of such large firms: draw up several tables", i, len(t.Rows))
		}
	}
	hash := sha256.Sum256(rule.Encode(nil, t))
	t.Sha256 = hash[:]
	return nil
}

func (f *firm) computeRow(stage tx.Stage, row *tx.AllocationRow) *tx.Rejection {
	allocated := allocationOf(f.x, f.Year, f.Entity)
	switch {
	case stage != tx.Adjustment && allocated.Final, stage == tx.PreAllocation && allocated.Pre:
		return rule.About(tx.IssuedBefore, allocated.Instrument)
	case stage == tx.PreAllocation:
		return f.computePreAllocation(row)
	case stage == tx.Adjustment && !allocated.Final:
		return rule.About(tx.ResultMissing, "final allocation")
	}
	v := f.verification(f.Confirmed)
	if v == nil || v.Revision != f.Revision {
		return rule.About(tx.ResultMissing, "confirmed emissions")
	}
	if objectionOpen(v) {
		return rule.About(tx.ObjectionOpen, rule.YearName(f.Year))
	}
	if n := f.checkFinal(v, "confirmed emissions"); n != nil {
		return n
	}
	if n := f.checkCovered(v); n != nil {
		return n
	}
	approved, no := f.approved(v)
	row.Verified, row.Verification, row.Approved, row.Tonnes = v.Tonnes, v.Number, approved, approved
	if stage == tx.Adjustment {
		row.Tonnes -= allocated.FinalTonnes + allocated.Adjusted
	}
	return rejection(no)
}

// approved returns the allocation that the formulas give for a result.
func (f *firm) approved(v *tx.VerificationReport) (tx.Tonnes, *edition.Refusal) {
	results, _ := f.x.Coverage().Results(rule.ParameterFinal, v.Results, f.Year)
	return f.edition.Allocate(results, func(s tx.Sector) string {
		return get[tx.BalancePoint](f.x, balanceKey(f.Year, s)).GetPoint()
	})
}

// basis returns a firm's result for the next year's pre-allocation, or nil. A typed result counts as one facility of
// the given sector.
func (f *firm) basis(sector tx.Sector) (*tx.VerificationReport, *tx.Rejection) {
	public := publicVerification(f.x, f.Year, f.Entity)
	switch v := f.verification(f.Confirmed); {
	case public == nil:
		return nil, nil
	case (v == nil || v.Tonnes != public.Tonnes) && !(f.Restored && f.enrolled()):
		return &tx.VerificationReport{Tonnes: public.Tonnes, Results: []tx.FacilityYear{{Facility: f.Entity, Sector: sector, Tonnes: public.Tonnes}}}, nil
	case f.enrolled():
		return v, f.checkFinal(v, "confirmed emissions of "+f.Entity+" for "+rule.YearName(f.Year))
	default:
		return v, nil
	}
}

// computePreAllocation rests on the year before, of the firm and of the origins that it has absorbed.
func (f *firm) computePreAllocation(row *tx.AllocationRow) *tx.Rejection {
	x := f.x
	row.Approved, row.Tonnes = 0, 0
	if f.nothingDue() {
		return nil
	}
	own, n := loadFirm(x, f.Year-1, f.Entity).basis(f.sectors()[0])
	if n != nil {
		return n
	}
	results := own.GetResults()
	row.Verified, row.Verification = own.GetTonnes(), own.GetNumber()
	for _, id := range merger.Absorbed(x, f.Entity, instrumentOf(x, f.Year)) {
		origin := loadFirm(x, f.Year-1, id)
		v, n := origin.basis(origin.account.Sectors[0])
		if n != nil {
			return n
		}
		results, row.Verified = append(results, v.GetResults()...), book.Capped(row.Verified, v.GetTonnes())
	}
	if own == nil && (results == nil || book.Enrolled(x, f.Year-1, f.Entity)) {
		return rule.About(tx.ResultMissing, "verified emissions of "+rule.YearName(f.Year-1))
	}
	results, _ = x.Coverage().Results(rule.ParameterPre, results, f.Year)
	if results == nil { // no month was due in the year before, or its sectors have no pre-allocation
		return nil
	}
	tonnes, no := f.edition.PreAllocate(results, func(s tx.Sector) *big.Rat {
		share, _ := x.Coverage().Share(rule.ParameterPre, s, f.Year)
		percent := big.NewRat(share.Numerator, share.Denominator)
		return percent.Mul(percent, big.NewRat(100, 1))
	}, row.Entry.Share)
	row.Approved, row.Tonnes = tonnes, tonnes
	return rejection(no)
}

func issueTable(x *rule.Tx, o *tx.IssueTable) *tx.Rejection {
	at, name := key(rangeTable, o.Year, o.Table), fmt.Sprint("table ", o.Table)
	t := get[tx.AllocationTable](x, at)
	switch {
	case t == nil || !bytes.Equal(t.Sha256, o.TableSha256):
		return rule.About(tx.TableDiffers, name)
	case t.Issued != 0:
		return rule.About(tx.IssuedBefore, name)
	}
	if n := x.Agrees(t.Region, "IssueTable", rule.Consenting); n != nil {
		return n
	}
	again := get[tx.AllocationTable](x, at)
	if n := computeTable(x, again); n != nil {
		return rule.About(tx.TableDiffers, name+": "+n.Reason.String()+" "+n.Subject)
	}
	if !bytes.Equal(again.Sha256, t.Sha256) {
		return rule.About(tx.TableDiffers, name+": an input has changed; draw it up again")
	}
	for i := range t.Rows {
		row := &t.Rows[i]
		if row.Tonnes != 0 || t.Stage == tx.FinalAllocation {
			if n := compliance.Allocate(x, t, row, instrumentOf(x, t.Year)); n != nil {
				return n
			}
		}
		f := loadFirm(x, t.Year, row.Entry.Entity)
		f.Tables = append(f.Tables, t.Number)
		f.save()
	}
	t.Issued = x.Today()
	openTables.Free(x, t.Region, countsUntil(t.Drawn))
	put(x, at, t)
	return nil
}
