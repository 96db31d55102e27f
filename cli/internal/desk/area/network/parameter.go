package network

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/setting"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func findSetting(v *core.Visit, name string) *setting.Setting {
	return setting.Find(name, v.Head.ProtocolVersion, domain.ParameterValues(v))
}

func parameterReader(v *core.Visit) *signed.Reader { return (&core.Lookup{Visit: v}).Reader() }

func parameterValue(v *core.Visit, s *setting.Setting, value string) string {
	return cmp.Or(parameterReader(v).ParameterValue(s.Name, value), v.T("未设置", "Not set"))
}

func showParameters(v *core.Visit) *page.Page {
	if name := v.In.Values.Get("Name"); name != "" {
		return parameterPage(v, findSetting(v, name))
	}
	planned := v.Table(text("即将生效的变更", "Planned changes"),
		text("参数|生效日期|原值|新值", "Parameter|From|Old value|New value"))
	planned.Empty = v.T("没有计划中的变更。", "No change is planned.")
	all := v.Table(text("全部参数", "All parameters"),
		text("参数及含义|现行值|类别|设置方", "Parameter and meaning|Current value|Subject|Set by"))
	for _, s := range setting.All(v.Head.ProtocolVersion, domain.ParameterValues(v)) {
		name := page.Cell{Text: parameterReader(v).Parameter(s.Name), Href: v.Link("parameters", "Name", s.Name), Keywords: s.Name}
		now := page.Cell{Text: parameterValue(v, s, s.On(v.Head.Day))}
		if s.Member() != "" {
			now.Text = v.T("逐项设置", "Set one by one")
		}
		for _, change := range s.ChangesAfter(v.Head.Day) {
			value := parameterValue(v, s, change.Value)
			planned.Row(name, change.From, parameterValue(v, s, s.On(change.From-1)), value)
			now.Note = cmp.Or(now.Note, v.T("%v起：%v", "From %v: %v", change.From, value))
		}
		name.Note = s.Meaning.In(v.Language)
		all.Row(name, now, v.Category(s.Subject), v.Category(s.Setter()))
	}
	slices.SortStableFunc(planned.Rows, func(a, b []page.Cell) int { return strings.Compare(a[1].Text, b[1].Text) })
	return &page.Page{Title: v.T("参数", "Parameters"), Blocks: []page.Block{planned, all},
		Lead: v.T("账本据以办理业务的限额、费率和期限。点击参数可查看历次取值，设置方可在此变更。",
			"The limits, rates and deadlines that the ledger applies. Open one to see its history or, if you set it, to change it.")}
}

func parameterPage(v *core.Visit, s *setting.Setting) *page.Page {
	if s == nil {
		return v.NotFound()
	}
	p := &page.Page{Caption: v.T("参数", "Parameter"),
		Title: parameterReader(v).Parameter(s.Name), Lead: s.Meaning.In(v.Language)}
	if s.Member() == "" {
		p.Add(parameterHistory(v, s))
	}
	if strings.HasPrefix(s.Name, rule.ParameterCap) {
		p.Add(domain.CapsOf(v, domain.Instruments(v))...)
	}
	back := page.Link{Text: v.T("全部参数", "All parameters"), Href: v.Link("parameters")}
	if !v.Is(s.Setter()) {
		p.Add(page.Paragraph(v.T("此参数由%v设置。", "The %v sets this parameter.", v.Term(s.Setter()))), page.Buttons{back})
		return p
	}
	from := form.Field[tx.Day](v.Language, "From", core.FieldLabel[tx.SetParameter](v, "From"))
	from.Value = v.Head.Day.Next().String()
	if s.Rule.LastDay && v.Head.ProtocolVersion >= 3 {
		from.Value = v.Head.Day.String()
	}
	p.Add(&page.Form{Title: v.T("变更", "Change it"), Buttons: v.ContinueButton(), Back: back,
		Fields: append(parameterMemberField(v, s), parameterValueField(v, s), from)})
	return p
}

func parameterHistory(v *core.Visit, s *setting.Setting) *page.Table {
	t := v.Table(text("历次取值", "Values"), text("生效日期|数值|状态", "From|Value|Status"))
	t.Empty = v.T("尚未设置。", "It has not been set.")
	begun := page.Tag(v.T("现行", "Current"), page.Good)
	for _, change := range slices.Backward(s.ChangesAfter(0)) {
		tag := page.Tag(v.T("即将生效", "Planned"), page.Waiting)
		value := page.Cell{Text: parameterValue(v, s, change.Value)}
		if change.From <= v.Head.Day {
			tag, begun = begun, page.Tag(v.T("已被取代", "Replaced"), "")
		} else if before := s.On(change.From - 1); before != "" && v.Is(s.Setter()) {
			value.Links = []page.Link{{Text: v.T("取消此变更，沿用原值", "Cancel it and keep the old value"),
				Href: v.Link("parameters", "Name", s.Name, "From", change.From, "Value", parameterInput(v, s, before))}}
		}
		t.Row(change.From, value, tag)
	}
	return t
}

// feeRecipients are the roles of the accounts that parameters name.
var feeRecipients = map[string]tx.Role{"fee.allowance.account": tx.Exchange, "fee.ccer.account": tx.CCERExchange}

// parameterInput formats a value as it is entered in the form.
func parameterInput(v *core.Visit, s *setting.Setting, value string) string {
	if _, isAccount := feeRecipients[s.Name]; isAccount || s.Choices() != nil {
		return value
	}
	return parameterReader(v).ParameterValue(s.Name, value)
}

func parameterValueField(v *core.Visit, s *setting.Setting) page.Field {
	f := page.Field{Name: "Value", Label: core.FieldLabel[tx.SetParameter](v, "Value"),
		Value: parameterInput(v, s, s.On(v.Head.Day))}
	for _, choice := range s.Choices() {
		f.Control = page.Radios
		f.Options = append(f.Options, page.Option{Value: choice, Label: parameterValue(v, s, choice)})
	}
	if role, isAccount := feeRecipients[s.Name]; isAccount {
		f.Control, f.Options = page.Radios, domain.AccountOptions(v, role)
	} else if f.Options == nil {
		f.Hint = v.T("请填写%v。", "Enter %v.", s.Expected(v.Language))
	}
	return f
}

// parameterMemberField asks which parameter of a family is meant.
func parameterMemberField(v *core.Visit, s *setting.Setting) []page.Field {
	f := page.Field{Name: "of", Label: v.T("适用于", "Applies to"), Control: page.Select, Options: v.Choose()}
	switch s.Member() {
	case "":
		return nil
	case "YEAR":
		f = form.Field[tx.Year](v.Language, f.Name, v.T("年度", "Year"))
	case "DAY":
		f = form.Field[tx.Day](v.Language, f.Name, v.T("原期限", "Old deadline"))
	case "REGION":
		f.Options = append(f.Options, domain.AccountOptions(v, tx.RegionDepartment)...)
	case "INSTRUMENT":
		for _, listing := range domain.Instruments(v) {
			f.Options = append(f.Options, page.Option{Value: listing.Instrument, Label: listing.Instrument})
		}
	case "OPERATION":
		for _, r := range state.Rules() {
			if r.Since <= v.Head.ProtocolVersion {
				f.Options = append(f.Options, page.Option{Value: r.Operation, Label: v.RuleName(&r)})
			}
		}
	}
	return []page.Field{f}
}

func submitParameter(v *core.Visit) {
	s := findSetting(v, strings.TrimSpace(v.In.Values.Get("Name")))
	if s == nil || !v.Is(s.Setter()) {
		v.In.Fail("", "请从表中选择一项由本单位设置的参数。", "Choose a parameter from the table that your account sets.")
		return
	}
	o := &tx.SetParameter{Name: s.Name, From: form.Get[tx.Day](v.In, "From"), Value: s.Read(v.In.Values.Get("Value"))}
	switch s.Member() {
	case "":
	case "YEAR":
		o.Name += fmt.Sprint(form.Get[tx.Year](v.In, "of"))
	case "DAY":
		o.Name += form.Get[tx.Day](v.In, "of").String()
	default:
		o.Name += form.Get[string](v.In, "of")
	}
	signing.ProposeWith(v, func(no *tx.Rejection) {
		if no.Reason == tx.BadParameterValue && s.Choices() == nil {
			v.In.Fail("Value", "账本不接受此取值。请填写%v。", "The ledger does not take this value. Enter %v.", s.Expected(v.Language))
		}
	}, o)
}

// laterValues warns of planned values that will replace the one being set.
func laterValues(v *core.Visit, o *tx.SetParameter) (lines []string) {
	s := findSetting(v, o.Name)
	if s == nil {
		return nil
	}
	for _, later := range s.Values {
		// A value that is set overrides later defaults, and an extended deadline drops earlier ones.
		dropped := later.Height == 0 && s.HasDefaultFrom(later.From, v.Head.ProtocolVersion) ||
			s.Rule.LastDay && v.Head.ProtocolVersion >= 3 && later.Value < o.Value
		if later.From > max(o.From, v.Head.Day) && later.Value != o.Value && !dropped {
			lines = append(lines, v.T("自%v起，此前设定的%v将取代本次的取值。如不需要，请对该日再作一次变更。",
				"From %v, the value %v that was set earlier replaces this one. To prevent that, change the value of that day too.",
				later.From, parameterValue(v, s, later.Value)))
		}
	}
	return lines
}

func reportParameter(o *core.Receipt, op *tx.Operation) {
	m := op.GetSetParameter()
	r := o.Reader()
	o.Result("%v：自%v起为%v。", "%v: from %v on, %v.", r.Parameter(m.Name), m.From, r.ParameterValue(m.Name, m.Value))
}
