package emissions

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/tx"
)

// verificationRecord shows a verification's result and history, with any objection.
func verificationRecord(v *core.Visit, y *companyYear, r *tx.VerificationReport, title string) *page.Table {
	confirmed := v.T("尚未确认", "Not yet")
	if r.Confirmed != 0 {
		confirmed = v.T("%v，文号%v", "%v, by document %v", r.Confirmed, r.Document)
	}
	t := recordTable(v, title,
		v.T("核查排放量", "Verified"), v.Show(r.Tonnes),
		v.T("核查机构", "Verification body"), v.T("%v，%v提交", "%v, on %v", v.Name(r.Body), r.Submitted),
		v.T("核查报告", "Verification report"), yearFiles(v, y, r.File),
		v.T("省级确认", "Confirmed"), confirmed)
	if o := r.Objection; o != nil {
		objection := yearFiles(v, y, o.Files...)
		objection.Text, objection.Note = o.Text, v.Show(o.Filed)
		t.Row(v.T("异议", "Objection"), objection)
		t.Row(v.T("复核决定", "Decision"), objectionDecision(v, o))
	}
	return t
}

// verifiedValues shows what a verification corrects. The ledger keeps no corrected months, so they are computed here.
func verifiedValues(v *core.Visit, y *companyYear, r *tx.VerificationReport, title string) (blocks []page.Block) {
	if y.large() {
		return verificationDetails(v, y, r, nil, title)
	}
	e := editionOf(v, y, r)
	if e == nil {
		return nil
	}
	verified, sum, no := emissionyear.Verify(e, r.Edition, y.annuals(), r.Corrections)
	for _, result := range r.Results {
		if y.facility(result.Facility) != nil && !slices.Contains(y.loaded, result.Facility) {
			sum += result.Tonnes
		}
	}
	if no != nil || sum != r.Tonnes {
		verified = nil
		blocks = append(blocks, &page.Message{Tone: page.Waiting,
			Title: v.T("填报数据在此次核查后已变更。下列填报值是现行数据。",
				"The filings have changed since this verification. The filed values below are today's.")})
	}
	return append(blocks, verificationDetails(v, y, r, verified, title)...)
}

func objectionDecision(v *core.Visit, o *tx.Objection) page.Cell {
	if o.Decided == 0 {
		return page.Tag(v.T("应于%v前作出", "Due %v", o.Due), page.Waiting)
	}
	outcome := v.T("异议不成立", "Dismissed")
	if o.Upheld {
		outcome = v.T("异议成立", "Upheld")
	}
	return page.Cell{Text: v.T("%v：%v", "%v: %v", outcome, o.Decision),
		Note: v.T("%v，文号%v", "%v, by document %v", o.Decided, o.Document)}
}

// verificationDetails shows the corrections, and the tonnes of each facility and of each month that changed.
func verificationDetails(v *core.Visit, y *companyYear, r *tx.VerificationReport,
	verified []emissionyear.Verified, title string,
) []page.Block {
	t := v.Table(text(title+"：对排放量的影响（吨）", title+": effect in tonnes"),
		text("范围|填报|核查后|增减", "Scope|Filed|Verified|Change"))
	for _, f := range verified {
		for i, filed := range f.Filed.Months {
			before, after := emissionyear.Emission(filed), emissionyear.Emission(f.Corrected.Months[i])
			if before != nil && after != nil && before.Cmp(after) != 0 {
				t.Row(changeRow(monthName(v, f.Result.Facility, filed.Month), before, after)...)
			}
		}
	}
	addFacilityRows(v, t, y.Report.GetResults(), r.Results)
	return append([]page.Block{correctedValues(v, y, r.Corrections, title), t}, brokenRules(v, y, verified)...)
}

func brokenRules(v *core.Visit, y *companyYear, verified []emissionyear.Verified) []page.Block {
	if y.large() {
		return []page.Block{page.Paragraph(v.T(
			"该单位的月度数据超过%v项，此处未对更正值重新运行合理性检查。填报值为现行数据。",
			"The company has over %v monthly values, so plausibility checks are not repeated here. Filed values are today's.",
			mostRechecked))}
	}
	broken := &page.Message{Tone: page.Waiting, Title: v.T("更正后的数据触发以下规则", "The corrected values break these rules")}
	for _, f := range verified {
		for month, flags := range f.Broken(y.edition) {
			for _, flag := range flags {
				rule := y.edition.Rule(flag.Rule)
				broken.Lines = append(broken.Lines, v.T("%v：%v", "%v: %v", monthName(v, f.Result.Facility, uint32(month)),
					cmp.Or(v.T(rule.GetChinese(), rule.GetEnglish()), flag.Rule)))
			}
		}
	}
	if len(broken.Lines) == 0 {
		return nil
	}
	return []page.Block{broken}
}

// addFacilityRows compares two results by facility and in total.
func addFacilityRows(v *core.Visit, t *page.Table, before, after []tx.FacilityYear) {
	tonnes, totals := map[string][2]*big.Rat{}, [2]tx.Tonnes{}
	for side, results := range [][]tx.FacilityYear{before, after} {
		for _, r := range results {
			both := tonnes[r.Facility]
			both[side] = exactTonnes(r.Tonnes)
			tonnes[r.Facility], totals[side] = both, totals[side]+r.Tonnes
		}
	}
	for _, id := range slices.Sorted(maps.Keys(tonnes)) {
		t.Row(changeRow(monthName(v, id, 0), tonnes[id][0], tonnes[id][1])...)
	}
	var earlier *big.Rat
	if len(before) > 0 {
		earlier = exactTonnes(totals[0])
	}
	t.Total(changeRow(v.T("全年合计", "Total of the year"), earlier, exactTonnes(totals[1]))...)
}

func exactTonnes(t tx.Tonnes) *big.Rat { return big.NewRat(int64(t), 1) }

// changeRow returns a row with a name, two amounts and their difference. Either amount may be nil.
func changeRow(name string, before, after *big.Rat) []any {
	show := func(n *big.Rat) string {
		if n == nil {
			return ""
		}
		return strings.Replace(emissionname.Grouped(strings.TrimSuffix(n.FloatString(2), ".00")), "-", "−", 1)
	}
	change := ""
	if before != nil && after != nil {
		change = show(new(big.Rat).Sub(after, before))
		if after.Cmp(before) > 0 {
			change = "+" + change
		}
	}
	return []any{name, page.Decimal(show(before)), page.Decimal(show(after)), page.Decimal(change)}
}

func correctedValues(v *core.Visit, y *companyYear, corrections []tx.ValueCorrection, title string) *page.Table {
	t := v.Table(text(title+"：更正的数据", title+": corrected values"),
		text("参数|填报值|更正值及理由", "Field|Filed|Corrected, and why"))
	t.Empty = v.T("没有更正。", "Nothing is corrected.")
	grids := map[string]gridValues{}
	for _, c := range corrections {
		if f := y.facility(c.Facility); f != nil && grids[f.Id].values == nil {
			grids[f.Id] = y.grid(f).gridValues
		}
		in := y.input(c.Facility, c.Month, c.Field)
		before := page.Link{Text: filedValue(v, in, grids[c.Facility].values[correctedPlace(c)])}
		if c.Month != 0 && y.facility(c.Facility) != nil && !slices.Contains(y.loaded, c.Facility) {
			before = page.Link{Text: v.T("查看该月", "See the month"), Href: monthLink(v, y, correctedPlace(c))}
		}
		t.Row(page.Cell{Text: v.Label(in.Label()), Note: monthName(v, c.Facility, c.Month)},
			before, page.Cell{Text: correctedValue(v, in, c.Value), Note: c.Reason})
	}
	return t
}

func correctedValue(v *core.Visit, in emissionname.Input, value string) string {
	if value == "" {
		return v.T("删除", "remove")
	}
	return filedValue(v, in, value)
}
