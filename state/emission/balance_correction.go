package emission

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var correctBalanceRule = &rule.Rule{
	Operation: "CorrectBalance", Chinese: "更正行业平衡值", English: "correction of a balance point",
	Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: correction.Since, Preparable: true,
	WayOut:   wayout.Correct("CorrectBalance"),
	Effects:  effect.FixBalance,
	Audience: rule.Everybody,
	Says: "correct the balance point of {Sector} for {Year} to {Point}, {Given?as given|as the ledger computes it,} " +
		"by document {Document}, and publish the reason: {\"Reason\"}\nallocations that used the old point must be adjusted",
	SaysChinese: "依据文件{Document}将{Sector}行业{Year}年度的平衡值更正为{Point}（{Given?文件给定|账本计算}），" +
		"并公开理由：{\"Reason\"}\n按原平衡值核定的配额须作调整",
	Fields: map[string]rule.Field{
		"Year":     yearField,
		"Sector":   {Chinese: "行业", English: "Sector"},
		"Point":    {Chinese: "更正后的平衡值", English: "Correct balance point"},
		"Given":    {Chinese: "文件给定", English: "Given by the document", Optional: true},
		"Document": {Chinese: "文件号", English: "Document"},
		"Reason":   {Chinese: "理由（公开）", English: "Reason (public)"},
	},
	Source: "design: a point can be mistyped, or rest on results that are corrected later",
	Promise: "Replaces a fixed point with the checks of FixBalance, also in a closed year. Each company whose allocation it changes " +
		"then waits for an adjustment, and a table with an outdated row cannot be issued.",
	Reasons: []tx.Reason{
		tx.BadDocument, tx.ReasonMissing, tx.BadYear, tx.BadValue, tx.ResultMissing, tx.NothingChanged, tx.NoEdition, tx.ObjectionOpen,
		tx.FindingOpen, tx.BalanceDiffers,
	},
	Run: rule.By((*tx.Operation).GetCorrectBalance, correctBalance),
}

// balanceHistory is what the ledger keeps of all points of a sector and year.
type balanceHistory struct {
	corrections int64
	// The block of the present point, and how many tables the year had then.
	height, tables int64
	// The fewest facilities and firms on which a computed point rested; 0 if all points were given.
	lines, firms int64
}

func historyOf(x *rule.Tx, year tx.Year, s tx.Sector) *balanceHistory {
	h, c := new(balanceHistory), x.At(key(rangeBalanceHistory, year, edition.SectorName(s)))
	if c.Exists() {
		rule.Numbers(c.Value, &h.corrections, &h.height, &h.tables, &h.lines, &h.firms)
	} else { // version 2 counted no firms, so assume the fewest
		h.lines = int64(get[tx.BalancePoint](x, balanceKey(year, s)).GetLines())
		h.firms = (h.lines + maxFacilities - 1) / maxFacilities
	}
	return h
}

func (h *balanceHistory) addComputed(lines, firms int64) {
	h.lines, h.firms = min(cmp.Or(h.lines, lines), lines), min(cmp.Or(h.firms, firms), firms)
}

func (h *balanceHistory) save(x *rule.Tx, year tx.Year, s tx.Sector) {
	h.height, h.tables = int64(x.Height), x.At(key(rangeTableCount, year)).Number()
	x.Set(x.At(key(rangeBalanceHistory, year, edition.SectorName(s))),
		rule.AppendNumbers(nil, h.corrections, h.height, h.tables, h.lines, h.firms))
}

// published returns a point for a public record. One that may rest on one or two firms would show their intensity.
func (h *balanceHistory) published(p *tx.BalancePoint) string {
	if !p.Given && h.firms <= 2 {
		return "confidential"
	}
	return p.Point
}

func correctBalance(x *rule.Tx, o *tx.CorrectBalance) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	point, n := statedPoint(x, &tx.FixBalance{Year: o.Year, Sector: o.Sector, Point: o.Point, Given: o.Given, Document: o.Document})
	if n != nil {
		return n
	}
	sector, before := edition.SectorName(o.Sector), get[tx.BalancePoint](x, balanceKey(o.Year, o.Sector))
	switch {
	case before == nil:
		return rule.About(tx.ResultMissing, "fixed balance point of "+sector)
	case before.Point == point.Point && before.Given == point.Given:
		return rule.About(tx.NothingChanged, sector)
	}
	h := historyOf(x, o.Year, o.Sector)
	r := tx.CorrectionRecord{
		Public: true, Kind: "balance-point", Subject: sector, Year: o.Year,
		OriginalDocument: before.Document, OriginalHeight: uint64(h.height), Document: o.Document, Reason: o.Reason,
	}
	h.corrections++
	if n := putBalance(x, point, h); n != nil {
		return n
	}
	basis := map[bool]string{false: "computed", true: "given"}
	r.Changes = []tx.ValueChange{
		correction.Text("point", h.published(before), h.published(point)),
		correction.Text("basis", basis[before.Given], basis[point.Given]),
		correction.Text("version", fmt.Sprint(h.corrections), fmt.Sprint(h.corrections+1)),
	}
	correction.Record(x, r)
	return nil
}

// balanceCorrected reports whether a point of a result's sectors was corrected after the firm's last table was drawn up.
func (f *firm) balanceCorrected(v *tx.VerificationReport) bool {
	for _, s := range sector.ByIntensity() {
		if len(f.Tables) == 0 || !slices.ContainsFunc(v.Results, func(r tx.FacilityYear) bool { return r.Sector == s.ID }) {
			continue
		}
		if h := historyOf(f.x, f.Year, s.ID); h.corrections > 0 && int64(f.Tables[len(f.Tables)-1]) <= h.tables {
			return true
		}
	}
	return false
}
