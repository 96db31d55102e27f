package emission

import (
	"math/big"
	"slices"

	"carbonledger/state/edition"
	"carbonledger/state/formula"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var balanceRules = []*rule.Rule{
	{
		Operation: "FixBalance", Chinese: "确定行业平衡值", English: "balance point of a sector",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("CorrectBalance"),
		Effects:     effect.FixBalance,
		Audience:    rule.Everybody,
		Says:        "fix the balance point of {Sector} for {Year} permanently at {Point}, {Given?as given|as the ledger computes it,} by document {Document}",
		SaysChinese: "依据文件{Document}将{Sector}行业{Year}年度的平衡值确定为{Point}（{Given?文件给定|账本计算}），此后不再变更",
		Source:      "plans 国环规气候〔2025〕2号 and 〔2026〕1号",
		Promise: "Fixes the intensity at which a sector's allowances equal its emissions. Unless the point is given, every enrolled " +
			"company of the sector needs a confirmed result, and the ledger must compute the same point. From version 3 on, each " +
			"result must be final. A later correction changes a company's row, not the point.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadYear, tx.BadValue, tx.BalanceFixed, tx.NoEdition, tx.ResultMissing, tx.ObjectionOpen, tx.FindingOpen, tx.BalanceDiffers},
		Run:     rule.By((*tx.Operation).GetFixBalance, fixBalance),
	},
	correctBalanceRule,
}

func balanceKey(year tx.Year, s tx.Sector) []byte {
	return key(rangeBalance, year, edition.SectorName(s))
}

// intensities returns what a balance point needs of a verification. Texts and corrections cannot enlarge it.
func intensities(v *tx.VerificationReport) *tx.VerificationReport {
	short := &tx.VerificationReport{Number: v.Number, Body: v.Body, Edition: v.Edition, Revision: v.Revision, Confirmed: v.Confirmed}
	if o := v.Objection; o != nil {
		short.Objection = &tx.Objection{Filed: o.Filed, Decided: o.Decided, Upheld: o.Upheld}
	}
	for _, r := range v.Results {
		line := tx.FacilityYear{Sector: r.Sector, Tonnes: r.Tonnes}
		for _, value := range r.Values {
			if value.Field == "intensity" || value.Field == "special" && value.Value == "yes" {
				line.Values = append(line.Values, value)
			}
		}
		short.Results = append(short.Results, line)
	}
	return short
}

// ComputeBalance returns the balance point that follows from the confirmed results of a sector's enrolled firms.
func ComputeBalance(x *rule.Tx, year tx.Year, s tx.Sector) (*tx.BalancePoint, *tx.Rejection) {
	point, _, n := computeBalance(x, year, s)
	return point, n
}

// computeBalance also returns on how many firms the point rests.
func computeBalance(x *rule.Tx, year tx.Year, s tx.Sector) (_ *tx.BalancePoint, firms int64, _ *tx.Rejection) {
	e, _, n := newestEdition(x, year)
	if n != nil {
		return nil, 0, n
	}
	sector := edition.SectorName(s)
	if x.Version >= plausibleSince && !e.Allocates(s) {
		return nil, 0, rule.About(tx.NoEdition, "with the allocation figures of "+sector+" for "+rule.YearName(year))
	}
	var lines []tx.FacilityYear
	for i := range uint32(x.At(key(rangeSectorCount, year, sector)).Number()) {
		x.Meter.Add(firmWork)
		entity := string(x.At(key(rangeSectorMember, year, sector, i+1)).Value)
		f := loadFirm(x, year, entity)
		if f.enrolment.Ended || !slices.Contains(f.sectors(), s) {
			continue
		}
		v := get[tx.VerificationReport](x, key(rangeIntensities, year, entity))
		if v == nil { // confirmed under version 2, or not at all
			v = f.verification(f.Confirmed)
		}
		if v == nil {
			return nil, 0, rule.About(tx.ResultMissing, "confirmed emissions of "+entity)
		}
		if n := f.checkFinal(v, "confirmed emissions of "+entity); n != nil {
			return nil, 0, n
		}
		if linesOf(v, s) > 0 {
			firms++
		}
		for _, result := range v.Results {
			if result.Sector == s {
				lines = append(lines, result)
			}
		}
	}
	_, point, count := e.Balance(lines)
	if count == 0 {
		return nil, 0, rule.About(tx.ResultMissing, "no facility of "+sector+" has an intensity")
	}
	return &tx.BalancePoint{Year: year, Sector: s, Point: point, Lines: uint32(count)}, firms, nil
}

func fixBalance(x *rule.Tx, o *tx.FixBalance) *tx.Rejection {
	point, n := statedPoint(x, o)
	if n != nil {
		return n
	}
	if x.At(balanceKey(o.Year, o.Sector)).Exists() {
		return rule.About(tx.BalanceFixed, edition.SectorName(o.Sector))
	}
	return putBalance(x, point, new(balanceHistory))
}

// statedPoint checks the form of a point.
func statedPoint(x *rule.Tx, o *tx.FixBalance) (*tx.BalancePoint, *tx.Rejection) {
	if n := rule.ValidDocument(o.Document); n != nil {
		return nil, n
	}
	if n := x.CheckYear(o.Year); n != nil {
		return nil, n
	}
	point, err := formula.ParseFiled(o.Point)
	switch {
	case o.Sector == tx.SectorUnspecified || o.Sector == tx.Power:
		return nil, rule.About(tx.BadValue, "sector: use steel, cement or aluminium")
	case err != nil || point.Sign() <= 0 || !new(big.Rat).Mul(point, big.NewRat(10_000, 1)).IsInt():
		return nil, rule.About(tx.BadValue, "point: use a number above 0 with at most 4 decimals")
	}
	return &tx.BalancePoint{Year: o.Year, Sector: o.Sector, Point: point.FloatString(4), Given: o.Given, Document: o.Document}, nil
}

// putBalance stores a point and adds it to the history. Unless it is given, the ledger must compute the same.
func putBalance(x *rule.Tx, p *tx.BalancePoint, h *balanceHistory) *tx.Rejection {
	if !p.Given {
		computed, firms, n := computeBalance(x, p.Year, p.Sector)
		if n != nil {
			return n
		}
		if computed.Point != p.Point {
			return rule.About(tx.BalanceDiffers, "the ledger computes "+computed.Point)
		}
		p.Lines = computed.Lines
		h.addComputed(int64(p.Lines), firms)
	}
	put(x, balanceKey(p.Year, p.Sector), p)
	if x.Version >= correction.Since {
		h.save(x, p.Year, p.Sector)
	}
	return nil
}
