package domain

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// AccountsOf offers the accounts of some roles.
func AccountsOf(roles ...tx.Role) func(*core.Visit, *tx.Party) bool {
	return func(_ *core.Visit, p *tx.Party) bool { return slices.Contains(roles, p.Role) }
}

// Counterparties offers the accounts of some roles, except the desk's own.
func Counterparties(roles ...tx.Role) func(*core.Visit, *tx.Party) bool {
	return func(v *core.Visit, p *tx.Party) bool { return p.Id != v.Self.Id && slices.Contains(roles, p.Role) }
}

// vintageChoices lists the vintages, unless the desk's role deals only in CCER.
func vintageChoices(v *core.Visit) (all []page.Option) {
	if !v.Is(tx.CCERParticipant, tx.CCERRegistry, tx.CCERExchange) {
		for _, l := range Instruments(v) {
			all = append(all, page.Option{Value: l.Instrument, Label: l.Instrument})
		}
	}
	return all
}

// ProductChoices offers the vintages and, from protocol version 3, the CCER batches that the desk's role deals in.
func ProductChoices(v *core.Visit) []page.Option {
	all := vintageChoices(v)
	if v.Head.ProtocolVersion >= 3 && !v.Is(tx.Registry, tx.Exchange) {
		for _, p := range CCERBatches(v, 0) {
			all = append(all, page.Option{Value: p.Batch, Label: p.Batch})
		}
	}
	return all
}

// YearChoices offers the years from first to the year after next, newest first.
func YearChoices(first tx.Year) func(*core.Visit) []page.Option {
	return func(v *core.Visit) (all []page.Option) {
		for year := v.Head.Day.Year() + 2; year >= first; year-- {
			all = append(all, page.Option{Value: fmt.Sprint(year), Label: v.T("%v年", "%v", year)})
		}
		return all
	}
}

// KeyOptions offers the keys of the desk's party.
func KeyOptions(v *core.Visit, revokedToo bool) (all []page.Option) {
	if len(v.Self.Keys) == 0 { // the desk's key lacks the right to view them
		v.Failures++
	}
	for _, k := range v.Self.Keys {
		if k.RevokedHeight != 0 && !revokedToo {
			continue
		}
		label := KeyHolder(v, &k)
		if k.Person != k.Key.String() { // one person may have several
			label += v.T(" · 校验码%.9s", " · check code %.9s", checkcode.OfKey(k.Key))
		}
		if k.RevokedHeight != 0 {
			label += v.T("（已撤销）", " (revoked)")
		}
		all = append(all, page.Option{Value: k.Key.String(), Label: label})
	}
	return all
}

// AccountOptions lists the open accounts of some roles.
func AccountOptions(v *core.Visit, roles ...tx.Role) []page.Option {
	fits := func(p *tx.Party) bool { return p.ClosedHeight == 0 && slices.Contains(roles, p.Role) }
	return form.AccountOptions(v.Parties(), fits)
}

// BodyChoices offers the verification bodies. It includes closed ones, whose past work can still be evaluated.
func BodyChoices(v *core.Visit) []page.Option {
	return form.AccountOptions(v.Parties(), func(p *tx.Party) bool { return p.Role == tx.VerificationBody })
}

// DistinctOptions offers the names that records have, each once.
func DistinctOptions[T any](records []T, name func(T) string) (all []page.Option) {
	for _, r := range records {
		if name(r) != "" {
			all = append(all, page.Option{Value: name(r), Label: name(r)})
		}
	}
	slices.SortFunc(all, func(a, b page.Option) int { return cmp.Compare(a.Value, b.Value) })
	return slices.Compact(all)
}

// Choice returns an option whose label consists of several parts.
func Choice(v *core.Visit, value string, parts ...any) page.Option {
	option := page.Option{Value: value}
	for _, part := range parts {
		option.Label = core.JoinNames(option.Label, v.Show(part))
	}
	return option
}

// FreezeChoices offers the freezes that are in force, or else those that were lifted at least in part.
func FreezeChoices(inForce bool) func(*core.Visit) []page.Option {
	return func(v *core.Visit) (options []page.Option) {
		for _, f := range Freezes(v) {
			if inForce && f.Tonnes > 0 || !inForce && len(f.Lifts) > 0 {
				frozen := v.T("现冻结%v", "%v frozen now", f.Tonnes)
				options = append(options, Choice(v, f.Document, f.Document, v.Name(f.Party), f.Instrument, frozen))
			}
		}
		return options
	}
}

// Picked returns the items whose checkboxes are ticked. It fails the form if none is, or if one no longer exists.
func Picked[T any](v *core.Visit, items []T, key func(*T) string) (chosen []*T) {
	wanted := map[string]bool{}
	for _, value := range v.In.Values["pick"] {
		wanted[value] = true
	}
	for i := range items {
		if wanted[key(&items[i])] {
			chosen = append(chosen, &items[i])
		}
	}
	if len(wanted) == 0 {
		v.In.Fail("", "请至少选择一项。", "Select at least one row.")
	} else if len(chosen) < len(wanted) {
		v.In.Fail("", "所选内容中有的已被处理，请核对更新后的列表。",
			"Some of the selected rows have been dealt with meanwhile. Check the list again.")
	}
	return chosen
}
