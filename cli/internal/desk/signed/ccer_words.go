package signed

import (
	"cmp"
	"regexp"
	"strings"

	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

var (
	// token is a quoted text, an item's input, a word or a comparison.
	token    = regexp.MustCompile(`'[^']*'|\w+\[\d+\]\.\w+|not in\b|\w+|[<>=]=`)
	presence = regexp.MustCompile(`has\(\w+\) and `)
	truth    = regexp.MustCompile(`^(not )?(\w+)$`)
)

// ledgerFindings are those that no methodology declares.
var ledgerFindings = map[string]page.Text{
	"NOT_STATED":       text("未填报扣减项", "deductions are left out"),
	"NO_LIMITS":        text("方法学未设限值", "the methodology has no limits"),
	"GRID_CHOSEN":      text("无法由省份确定区域电网", "the province does not determine the grid"),
	"LOSS_NOT_COUNTED": text("已公示的损失未计入", "a published loss is not counted"),
	"FACILITY_SHARED": text("同一设施的其他项目如有损失，未予计入",
		"any losses of another project at this facility are not counted"),
	"ABOVE_CERTIFICATES": text("报告电量超过已售和冻结绿证对应的电量",
		"the reported output exceeds the green certificates sold and frozen"),
}

// LedgerFinding words a finding that no methodology declares. The texts are empty if the name is unknown.
func LedgerFinding(name string) tx.MethodologyCheck {
	return tx.MethodologyCheck{Name: name, ChineseText: ledgerFindings[name].ZH, Text: ledgerFindings[name].EN}
}

// GridLabel names a regional grid.
func GridLabel(l page.Language, grid string) string {
	return l.T(cmp.Or(grids[grid], grid), term.Capitalize(grid))
}

// InChinese replaces the identifiers of inputs and grids in a Chinese text.
func InChinese(s string) string {
	return token.ReplaceAllStringFunc(s, func(t string) string { return cmp.Or(grids[t], ccervalues.InputLabel(page.Chinese, t)) })
}

var operators = map[string]page.Text{
	"and": text("且", "and"), "or": text("或", "or"), "not": text("非", "not"), "in": text("为", "is"), "not in": text("不是", "is not"),
	"<=": text("≤", "≤"), ">=": text("≥", "≥"), "==": text("=", "="),
}

// Condition words a methodology's formula. unit returns that of an input.
func Condition(l page.Language, holds string, unit func(name string) string) string {
	if m := truth.FindStringSubmatch(holds); m != nil {
		return l.T("%v：%v", "%v: %v", ccervalues.InputLabel(l, m[2]), ccervalues.FactWord(l, map[string]string{"": "yes", "not ": "no"}[m[1]]))
	}
	holds = strings.NewReplacer("['", "'", "']", "'", "', '", "' or '").Replace(presence.ReplaceAllString(holds, ""))
	return token.ReplaceAllStringFunc(holds, func(t string) string {
		if t[0] == '\'' {
			return ccervalues.FactWord(l, strings.Trim(t, "'"))
		} else if u := unit(t); u != "" {
			return l.T("%v（%v）", "%v (%v)", ccervalues.InputLabel(l, t), u)
		}
		return cmp.Or(operators[t].In(l), ccervalues.InputLabel(l, t))
	})
}

// Fields name the fields of the bundled methodologies.
var Fields = map[string]page.Text{
	"01": text("能源产业", "Energy industries"), "06": text("建筑", "Buildings"), "07": text("交通运输", "Transport"),
	"10": text("燃料逸散排放", "Fugitive emissions of fuels"), "11": text("工业气体", "Industrial gases"),
	"14": text("林业和其他碳汇", "Forestry and other sinks"), "15": text("农业", "Agriculture"),
}

// Reviews name the levels at which the registry reviews a file.
var Reviews = [...]page.Text{text("初审", "First review"), text("复审", "Second review"), text("终审", "Final review")}
