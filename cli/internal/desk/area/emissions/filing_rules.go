package emissions

import (
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/tx"
)

// doubts are the plausibility rules that filings break, each with its months.
type doubts struct {
	rules  []string
	months map[string][]string
}

// add takes the rules that open a finding, except that for lateness, which no correction can satisfy.
func (d *doubts) add(v *core.Visit, y *companyYear, month string, flags []tx.RuleFlag) {
	for _, flag := range flags {
		if r := y.edition.Rule(flag.Rule); r.GetSeverity() == tx.SeverityFinding && !strings.Contains(r.Holds, "evidence.days") {
			says := v.T(r.Chinese, r.English)
			d.rules, d.months[says] = core.AppendNew(d.rules, says), core.AppendNew(d.months[says], month)
		}
	}
}

func (d *doubts) warning(v *core.Visit) []page.Block {
	if len(d.rules) == 0 {
		return nil
	}
	m := &page.Message{Tone: page.Bad,
		Title: v.T("请先核对数值和单位：以下情况将记为问题", "Check the values and their units first: these will open findings")}
	for _, says := range d.rules {
		m.Lines = append(m.Lines, v.T("%v：%v", "%v: %v", strings.Join(d.months[says], v.T("；", "; ")), says))
	}
	return []page.Block{signing.TopWarning{m}}
}

// sharedDelays returns the missed time limits that several values of a month have in common, with the values' labels.
func sharedDelays(v *core.Visit, m emission.CheckedMonth) (shared []emission.RuleResult, labels map[emission.RuleResult][]string) {
	labels = map[emission.RuleResult][]string{}
	for _, c := range m.Cells {
		for _, r := range c.Results {
			if r.Severity != tx.SeverityStop && strings.Contains(r.Detail, "days(") {
				labels[r] = append(labels[r], v.Label(emissionname.Input{Path: c.Path, Field: c.Field}.Label()))
				if len(labels[r]) == 2 {
					shared = append(shared, r)
				}
			}
		}
	}
	return shared, labels
}

// foldedFormulas has the comparisons behind a month's broken rules.
func foldedFormulas(v *core.Visit, m emission.CheckedMonth) []page.Block {
	var lines []page.Block
	for _, c := range append([]emission.CheckedCell{{Results: m.Results}}, m.Cells...) {
		for _, r := range c.Results {
			var line page.Block = page.Paragraph(v.T(r.Chinese, r.English) + v.Aside(r.Detail))
			if plainComparison(r.Detail) != "" && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	if lines == nil {
		return nil
	}
	return []page.Block{&page.Fold{Label: v.T("规则的计算式", "The rules' formulas"), Blocks: lines}}
}

var rangeFormula = regexp.MustCompile(`^(?:(-?[\d.]+) <= )?(-?[\d.]+) <= (-?[\d.]+)$`)

// rangeInWords words a formula that is a range or a limit. It returns "" for any other.
func rangeInWords(v *core.Visit, formula string) string {
	m := rangeFormula.FindStringSubmatch(formula)
	if m == nil {
		return ""
	}
	value, most := emissionname.Grouped(m[2]), emissionname.Grouped(m[3])
	if m[1] == "" {
		return v.T("%v大于%v", "%v is more than %v", value, most)
	}
	return v.T("现为%v，应在%v至%v之间", "it is %v, and should be from %v to %v", value, emissionname.Grouped(m[1]), most)
}
