package signed

import (
	"cmp"
	"regexp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

var (
	listItem = regexp.MustCompile(`^(\w+)\[(\d+)\]\.(\w+)$`)
	// token is a quoted text, an item's input, a word or a comparison.
	token    = regexp.MustCompile(`'[^']*'|\w+\[\d+\]\.\w+|not in\b|\w+|[<>=]=`)
	presence = regexp.MustCompile(`has\(\w+\) and `)
	truth    = regexp.MustCompile(`^(not )?(\w+)$`)
)

// InputLabel names an input of a methodology, or of an item such as fuels[1].amount. An unknown one keeps its identifier.
func InputLabel(l page.Language, name string) string {
	if m := listItem.FindStringSubmatch(name); m != nil {
		return l.T("%v%v：%v", "%v %v: %v", InputLabel(l, m[1]), m[2], InputLabel(l, m[3]))
	}
	return cmp.Or(inputs[name].In(l), name)
}

var steps = map[string]page.Text{
	"exported":  text("计入的上网电量", "Exports counted"),
	"imported":  text("计入的下网电量", "Imports counted"),
	"net":       text("净上网电量", "Net electricity"),
	"factor":    text("组合边际排放因子", "Combined margin"),
	"baseline":  text("基准线排放量", "Baseline emissions"),
	"project":   text("项目排放量", "Project emissions"),
	"reduction": text("减排量（取整前）", "Reduction before rounding"),
	"measured":  text("实测甲烷量", "Methane measured"),
	"derived":   text("按供能量反推的甲烷量", "Methane derived from the output"),
	"methane":   text("计入的甲烷量", "Methane counted"),
	"renewable": text("可再生能源制氢量", "Renewable hydrogen"),
}

// StepLabel names a step of a methodology.
func StepLabel(l page.Language, name string) string { return cmp.Or(steps[name].In(l), name) }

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

// InputUnit words a methodology's unit. A pure number has none.
func InputUnit(l page.Language, unit string) string {
	if unit == "" || unit == "1" {
		return ""
	}
	alternatives := strings.Split(unit, " or ")
	for i := range alternatives {
		terms := strings.Split(alternatives[i], "/")
		for k, term := range terms {
			terms[k] = cmp.Or(moreUnits[term], emissionname.Unit(term))
		}
		alternatives[i] = strings.Join(terms, "/")
	}
	return l.T(strings.Join(alternatives, "或"), unit)
}

// FactWord words the value of a fact.
func FactWord(l page.Language, value string) string {
	return l.T(cmp.Or(factWords[value], value), value)
}

// GridLabel names a regional grid.
func GridLabel(l page.Language, grid string) string {
	return l.T(cmp.Or(grids[grid], grid), term.Capitalize(grid))
}

// InChinese replaces the identifiers of inputs and grids in a Chinese text.
func InChinese(s string) string {
	return token.ReplaceAllStringFunc(s, func(t string) string { return cmp.Or(grids[t], InputLabel(page.Chinese, t)) })
}

var operators = map[string]page.Text{
	"and": text("且", "and"), "or": text("或", "or"), "not": text("非", "not"), "in": text("为", "is"), "not in": text("不是", "is not"),
	"<=": text("≤", "≤"), ">=": text("≥", "≥"), "==": text("=", "="),
}

// Condition words a methodology's formula. unit returns that of an input.
func Condition(l page.Language, holds string, unit func(name string) string) string {
	if m := truth.FindStringSubmatch(holds); m != nil {
		return l.T("%v：%v", "%v: %v", InputLabel(l, m[2]), FactWord(l, map[string]string{"": "yes", "not ": "no"}[m[1]]))
	}
	holds = strings.NewReplacer("['", "'", "']", "'", "', '", "' or '").Replace(presence.ReplaceAllString(holds, ""))
	return token.ReplaceAllStringFunc(holds, func(t string) string {
		if t[0] == '\'' {
			return FactWord(l, strings.Trim(t, "'"))
		} else if u := unit(t); u != "" {
			return l.T("%v（%v）", "%v (%v)", InputLabel(l, t), u)
		}
		return cmp.Or(operators[t].In(l), InputLabel(l, t))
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
