package desk

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/node/api/groups"
	"carbonledger/tx"
)

// accountsOf offers the accounts of some roles.
func accountsOf(roles ...tx.Role) func(*visit, *tx.Party) bool {
	return func(_ *visit, p *tx.Party) bool { return slices.Contains(roles, p.Role) }
}

// counterparties is accountsOf without the own account.
func counterparties(roles ...tx.Role) func(*visit, *tx.Party) bool {
	return func(v *visit, p *tx.Party) bool { return p.Id != v.self.Id && slices.Contains(roles, p.Role) }
}

// vintageChoices lists the vintages, unless the desk's role deals only in CCER.
func vintageChoices(v *visit) (all []page.Option) {
	if !v.is(tx.CCERParticipant, tx.CCERRegistry, tx.CCERExchange) {
		for _, l := range v.instruments() {
			all = append(all, page.Option{Value: l.Instrument, Label: l.Instrument})
		}
	}
	return all
}

// productChoices is vintageChoices for an operation that also takes a batch of CCER, from protocol version 3 on.
func productChoices(v *visit) []page.Option {
	all := vintageChoices(v)
	if v.head.ProtocolVersion >= 3 && !v.is(tx.Registry, tx.Exchange) {
		for _, p := range v.ccerBatches(0) {
			all = append(all, page.Option{Value: p.Batch, Label: p.Batch})
		}
	}
	return all
}

// concernsSender is Action.Concerns for an operation that is about its sender, whichever other party it names.
func concernsSender(*lookup, *tx.Operation) []string { return nil }

// verbIf returns an Action.VerbOf for the contents that have another verb.
func verbIf(verb page.Text, applies func(*tx.Operation) bool) func(page.Language, *tx.Operation) string {
	return func(l page.Language, op *tx.Operation) string {
		if applies(op) {
			return verb.In(l)
		}
		return ""
	}
}

// firstCreditedYear is the earliest year in which a CCER project can have begun.
const firstCreditedYear = 2012

func formYears(first tx.Year) func(*visit) []page.Option {
	return func(v *visit) (all []page.Option) {
		for year := v.head.Day.Year() + 2; year >= first; year-- {
			all = append(all, page.Option{Value: fmt.Sprint(year), Label: v.T("%v年", "%v", year)})
		}
		return all
	}
}

func formKeys(v *visit) []page.Option { return v.keyOptions(false) }

// formOrderKeys includes revoked keys, whose orders stay open.
func formOrderKeys(v *visit) []page.Option { return v.keyOptions(true) }

func (v *visit) keyOptions(revokedToo bool) (all []page.Option) {
	if len(v.self.Keys) == 0 { // the desk's key lacks the right to view them
		v.failures++
	}
	for _, k := range v.self.Keys {
		if k.RevokedHeight != 0 && !revokedToo {
			continue
		}
		label := v.holderOf(&k)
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

func formOperations(v *visit) (all []page.Option) {
	for _, r := range v.ownRules() {
		all = append(all, page.Option{Value: r.Operation, Label: v.ruleName(&r)})
	}
	return all
}

// formRoles are those whose accounts the desk's role opens.
func formRoles(v *visit) (all []page.Option) {
	for _, role := range tx.Roles() {
		opener := tx.Ministry
		if slices.Contains(traders, role) {
			opener = tx.Registry
		} else if role == tx.CCERParticipant {
			opener = tx.CCERRegistry
		}
		if v.is(opener) && role != tx.Ministry && role != tx.Timekeeper && role.Since() <= v.head.ProtocolVersion {
			all = append(all, page.Option{Value: fmt.Sprintf("%d", role), Label: v.Term(role)})
		}
	}
	return all
}

// accountOptions lists the open accounts of some roles.
func (v *visit) accountOptions(roles ...tx.Role) []page.Option {
	return form.AccountOptions(v.parties(), func(p *tx.Party) bool { return p.ClosedHeight == 0 && slices.Contains(roles, p.Role) })
}

// formBodies includes closed accounts, whose past work can still be evaluated.
func formBodies(v *visit) []page.Option {
	return form.AccountOptions(v.parties(), func(p *tx.Party) bool { return p.Role == tx.VerificationBody })
}

func formNotices(v *visit) (all []page.Option) {
	const newest = 500
	notices, _ := v.newestNotices("", newest)
	for _, n := range notices {
		if n.Publisher == v.self.Id && n.ReplacedBy == 0 {
			all = append(all, page.Option{Value: n.Content.Document, Label: joinNames(n.Content.Title, n.Content.Document)})
		}
	}
	return all
}

func formOffences(v *visit) (all []page.Option) {
	year, err := parse.Year(v.in.Values.Get("Year"))
	if err != nil {
		return nil
	}
	if e := v.edition(year); e != nil {
		for _, word := range e.Offences() {
			all = append(all, page.Option{Value: word, Label: v.Term(term.Offence(&tx.RecordEnforcement{OtherOffence: word}))})
		}
	}
	return all
}

func formPenalties(v *visit) (all []page.Option) {
	company := cmp.Or(v.in.Values.Get("Entity"), v.in.Values.Get("Entity-other"))
	if company == "" {
		return nil
	}
	for _, e := range v.enforcementsOf(company) {
		label := v.T("%v · %v年度 · %v", "%v · %v · %v", e.Decision.Document, e.Decision.Year, v.Term(term.Offence(&e.Decision)))
		if state := term.PenaltyState(&e, v.head.Day); state != term.PenaltyOpen {
			label += v.T("（%v）", " (%v)", v.Term(state))
		}
		all = append(all, page.Option{Value: e.Decision.Document, Label: label})
	}
	return all
}

func formGroups(v *visit) []page.Option {
	return distinctOptions(list(v, func(cursor string) ([]tx.GroupMembership, api.Page, error) {
		out, err := groups.NewGroupsClient(v.client.Conn()).ListGroupMembers(v.ctx, &groups.ListGroupMembersRequest{Cursor: cursor})
		return out.GetMembers(), out.GetPage(), err
	}), func(m tx.GroupMembership) string { return m.Group })
}

func formSites(v *visit) []page.Option {
	out, err := v.client.ListValidators(v.ctx, &api.ListValidatorsRequest{})
	v.fail(err)
	return distinctOptions(out.GetValidators(), func(n tx.Validator) string { return n.Site })
}

// distinctOptions offers the names that records have, each once.
func distinctOptions[T any](records []T, name func(T) string) (all []page.Option) {
	for _, r := range records {
		if name(r) != "" {
			all = append(all, page.Option{Value: name(r), Label: name(r)})
		}
	}
	slices.SortFunc(all, func(a, b page.Option) int { return cmp.Compare(a.Value, b.Value) })
	return slices.Compact(all)
}
