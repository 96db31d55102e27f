package sentence

import (
	"fmt"
	"maps"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

func init() {
	maps.Copy(valueNames, map[any]bilingual.Text{
		tx.CCERParticipant:   {ZH: "自愿减排市场参与方", EN: "CCER participant"},
		tx.MarketRegulator:   {ZH: "市场监管部门", EN: "market regulator"},
		tx.CertificateCentre: {ZH: "绿证核发机构", EN: "green certificate centre"},

		tx.Compensation: {ZH: "等量补偿", EN: "compensation"}, tx.TransferAbroad: {ZH: "跨境使用", EN: "use abroad"},

		tx.InputSourceUnspecified: {ZH: "未指明", EN: "unspecified"}, tx.MonitoredInput: {ZH: "监测值", EN: "monitored"},
		tx.OptionalInput: {ZH: "可选监测值", EN: "optional"}, tx.ConstantInput: {ZH: "常数", EN: "constant"}, tx.GridInput: {ZH: "电网因子", EN: "grid factor"},
		tx.FactInput: {ZH: "项目事实", EN: "fact"}, tx.YearFactInput: {ZH: "年度事实", EN: "yearly fact"},

		tx.NumberType: {ZH: "数值", EN: "number"}, tx.TextType: {ZH: "文本", EN: "text"}, tx.TruthType: {ZH: "是否", EN: "yes or no"},
	})
}

// ccerLines writes the lists in operations of the voluntary market, each item after a line break. It reports false
// for any other value.
func (w Wording) ccerLines(value any) (string, bool) {
	var b strings.Builder
	switch all := value.(type) {
	case []tx.MonitoredValue:
		for _, v := range all {
			b.WriteString("\n" + assignments(v))
		}
	case []tx.MonitoredYear:
		for _, y := range all {
			fmt.Fprintf(&b, "\n%d: %s", y.Year, assignments(y.Values...))
			if y.Tonnes != 0 {
				b.WriteString(" " + w.tonnes(y.Tonnes))
			}
			for _, item := range y.Items {
				fmt.Fprintf(&b, "\n%d, %s: %s", y.Year, plainly(item.List), assignments(item.Values...))
			}
		}
	case []tx.MethodologyInput:
		for _, in := range all {
			name, source := strings.TrimPrefix(in.List+"."+in.Name, "."), valueNames[in.Source]
			fmt.Fprintf(&b, "\n%s %s", w.in(source.ZH, source.EN), plainly(name))
			if in.Value != "" {
				b.WriteString(" = " + plainly(in.Value))
			}
		}
	case []tx.MethodologyCondition:
		for _, c := range all {
			if c.Holds == "" {
				fmt.Fprintf(&b, w.in("\n由机构确认的条件 %q", "\ncondition that the body attests: %q"), c.Text)
				continue
			}
			fmt.Fprintf(&b, w.in("\n条件 %s: %q", "\ncondition %s: %q"), plainly(c.Name), c.Holds)
			if c.YearCountsZero {
				b.WriteString(w.in("，否则该年度为0吨", ", or else the year earns 0 t"))
			}
		}
	case []tx.MethodologyStep:
		for _, s := range all {
			fmt.Fprintf(&b, "\n%s = %q", plainly(s.Name), s.Formula)
		}
	case *tx.MethodologyLimits:
		for _, size := range all.GetSizes() {
			fmt.Fprintf(&b, w.in("\n项目设计须载明 %s", "\na design must state %s"), plainly(size.Name))
		}
		for _, r := range all.GetRanges() {
			fmt.Fprintf(&b, w.in("\n%s：%s至%s，单位 %s", "\n%s: %s to %s, unit %s"),
				plainly(r.Name), plainly(r.Min), plainly(r.Max), plainly(r.Unit))
			if r.Deduction {
				b.WriteString(w.in("，未填报即列为疑点", ", and a finding if it is left out"))
			}
		}
		for _, c := range all.GetChecks() {
			outcome := w.in("拒绝", "refusal")
			if c.Finding {
				outcome = w.in("疑点", "finding")
			}
			fmt.Fprintf(&b, w.in("\n%s %s，除非 %q", "\n%s %s unless %q"), outcome, plainly(c.Name), c.Holds)
		}
	default:
		return "", false
	}
	return b.String(), true
}

func assignments(values ...tx.MonitoredValue) string {
	var all []string
	for _, v := range values {
		all = append(all, plainly(v.Name)+" = "+plainly(v.Value))
	}
	return strings.Join(all, ", ")
}
