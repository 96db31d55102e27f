package form

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// Choices are what the ledger offers for fields that name one of its records.
type Choices struct {
	// Parties are the open accounts, and Merged those that were merged into the own one.
	Parties, Merged []tx.Party
	// Fits reports whether a field offers an account. If it is nil, all do.
	Fits func(message, field string, p *tx.Party) bool
	// List returns the choices of any other field, if it has a list. An option without a value labels the empty choice.
	// List may be nil.
	List func(message, field string) (options []page.Option, listed, unreadable bool)
}

// otherSuffix ends the name of the second input of an open list.
const otherSuffix = "-other"

// AccountOptions offers accounts by name, with what tells equal names apart.
func AccountOptions(parties []tx.Party, fits func(*tx.Party) bool) (options []page.Option) {
	uses := map[string]int{}
	for i := range parties {
		uses[parties[i].Name]++
	}
	for i := range parties {
		if p := &parties[i]; fits(p) {
			label := p.Name
			if p.USCC != "" || uses[p.Name] > 1 {
				label += " · " + cmp.Or(p.USCC, p.Id)
			}
			options = append(options, page.Option{Value: p.Id, Label: label})
		}
	}
	return options
}

// offer turns a field into a list, if there is one for it.
func (o *Operation) offer(l page.Language, s *slot, f *page.Field) {
	if s.Has(NewName) || s.generated {
		return
	}
	var options []page.Option
	c, listed, unreadable := &o.Choices, false, false
	if c.List != nil {
		options, listed, unreadable = c.List(s.message, s.field)
		f.Dependent = listed && !s.Has(FixedList)
	}
	switch {
	case listed && !unreadable:
	case s.field == "Origin":
		options = AccountOptions(c.Merged, func(*tx.Party) bool { return true })
	case namesAccount(s):
		options = AccountOptions(c.Parties, func(p *tx.Party) bool { return c.Fits == nil || c.Fits(s.message, s.field, p) })
	case unreadable:
		f.Hint = l.T("无法读取可选项，请照原始凭据填写。",
			"The choices cannot be read. Copy the value from your records. ") + f.Hint
		return
	default:
		return
	}
	f.Control, f.Hint, f.Options = page.Select, s.Hint.In(l), slices.Clip(options)
	if len(options) == 0 || options[0].Value != "" {
		f.Options = slices.Concat([]page.Option{noChoice(l, s.optional)}, options)
	}
}

func noChoice(l page.Language, optional bool) page.Option {
	if optional {
		return page.Option{Label: l.T("不选", "None")}
	}
	return page.Option{Label: l.T("请选择", "Choose")}
}

// keepValue adds an entered value to a list that lacks it. The ledger decides whether it is valid.
func (o *Operation) keepValue(l page.Language, f *page.Field, value string) {
	if f.Control != page.Select || slices.ContainsFunc(f.Options, func(c page.Option) bool { return c.Value == value }) {
		return
	}
	label := l.T("%v（不在列表中）", "%v (not in the list)", value)
	if i := slices.IndexFunc(o.Choices.Parties, func(p tx.Party) bool { return p.Id == value || p.USCC == value }); i >= 0 {
		label = o.Choices.Parties[i].Name
	}
	f.Options = append(slices.Clip(f.Options), page.Option{Value: value, Label: label})
}

// explainLists says why a list is empty, and leaves Narrows only on fields above a dependent list.
func (o *Operation) explainLists(l page.Language, fields []page.Field) {
	var unchosen []string
	for i := range fields {
		f := &fields[i]
		if f.Control == page.Select && len(f.Options) == 1 {
			why := l.T("账本中目前没有可用于此业务的记录。", "The ledger has no record at present that this action can use.")
			if f.Dependent && len(unchosen) > 0 {
				why = l.T("请先选择：%v。", "First choose: %v.", strings.Join(unchosen, l.T("、", ", ")))
			}
			f.Hint = strings.TrimSpace(f.Hint + l.T("", " ") + why)
		}
		f.Narrows = f.Narrows && slices.ContainsFunc(fields[i+1:], func(below page.Field) bool { return below.Dependent })
		if f.Narrows && !f.Optional && o.Values.Get(f.Name) == "" {
			unchosen = append(unchosen, f.Label)
		}
	}
}

// entered returns the text of a field, or of the second input of an open list.
func (in *Input) entered(s *slot) string {
	chosen, other := in.Values.Get(s.name), strings.TrimSpace(in.Values.Get(s.name+otherSuffix))
	if s.Other.EN == "" {
		return chosen
	}
	if chosen != "" && other != "" {
		in.Fail(s.name+otherSuffix, "已在上方选择，请只保留其一。", "You also chose from the list above. Keep only one.")
	}
	return cmp.Or(chosen, other)
}

// Undecided records that none of a decision's alternatives was chosen.
func (in *Input) Undecided(name string) {
	in.Fail(name, "请选择一项。", "Choose one of the options.")
}
