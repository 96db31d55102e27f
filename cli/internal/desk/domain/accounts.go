package domain

import (
	"net/url"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ProofSince is the first protocol version in which an opening can name its proof.
const ProofSince = 4

// AccountPage starts a page about the desk's own account, with the tab current selected.
func AccountPage(v *core.Visit, current string) *page.Page {
	tabs := &page.Tabs{Label: v.T("账户页面", "Account pages"), Links: []page.Link{
		{Text: v.T("持仓与资金", "Holdings and money"), Href: v.Link("account"), Current: current == "account"},
		{Text: v.T("对账单", "Statement"), Href: v.Link("account/statement"), Current: current == "statement"},
	}}
	if HasCorrections(v) {
		tabs.Links = append(tabs.Links,
			page.Link{Text: v.T("更正记录", "Corrections"), Href: v.Link("account/corrections"), Current: current == "corrections"})
	}
	return &page.Page{Caption: strings.TrimSpace(v.Self.Name + " " + v.Self.USCC), Title: v.T("账户", "Account"),
		Blocks: []page.Block{tabs}}
}

// AccountState returns an account's status tag: open, closed, or its restrictions.
func AccountState(v *core.Visit, p *tx.Party) page.Cell {
	switch {
	case p.ClosedHeight != 0:
		return v.StateTag(term.AccountClosed, "")
	case p.Restriction != tx.Unrestricted:
		c := v.Category(restrictionNames(v, p)...)
		c.Tag = new(page.Bad)
		return c
	}
	return v.StateTag(term.AccountOpen, page.Good)
}

// restrictionNames lists who restricts an account, and in which market. The ledger records that from VenuesSince on.
func restrictionNames(v *core.Visit, p *tx.Party) (all []any) {
	if v.Head.ProtocolVersion < VenuesSince {
		return []any{p.Restriction}
	}
	if r := p.RestrictionBy(tx.Registry); r != tx.Unrestricted {
		all = append(all, term.Text{ZH: term.Of(r).ZH + "（注册登记机构）", EN: term.Of(r).EN + " (registry)"})
	}
	if p.RestrictionBy(tx.Exchange) != tx.Unrestricted {
		all = append(all, term.Text{ZH: "限制配额交易（交易机构）", EN: "no trading in allowances (exchange)"})
	}
	if p.RestrictionBy(tx.CCERExchange) != tx.Unrestricted {
		all = append(all, term.Text{ZH: "限制CCER交易（自愿减排交易机构）", EN: "no trading in CCER (CCER exchange)"})
	}
	return all
}

// RestrictedAdvice says whom to ask if the desk's party is restricted in a market. Otherwise it is empty.
func RestrictedAdvice(v *core.Visit, m Venue) string {
	var authorities []string
	for _, authority := range []tx.Role{tx.Registry, m.Exchange} {
		if v.Self.RestrictionBy(authority) >= tx.NoTrading {
			authorities = append(authorities, v.Term(authority))
		}
	}
	if authorities == nil {
		return ""
	}
	return v.T("本单位账户在%v已被限制交易，请向%v了解如何解除。",
		"Your account is restricted from trading in the %v. Ask the %v how to have that lifted.",
		m.Name, strings.Join(authorities, v.T("和", " and the ")))
}

// AddSigningRules shows the party's policies with all that they cover, and the limits of its people.
func AddSigningRules(v *core.Visit, p *page.Page) {
	if len(v.Self.Policies) > 0 {
		t := v.Table(text("签署规则", "Policies on signatures"), text("业务|签署人数|适用范围", "Action|People|Covers"))
		for _, policy := range v.Self.Policies {
			t.Row(v.RuleName(rule.Named[policy.Operation]), int(policy.Persons), PolicyScope(v, policy.Operation))
		}
		p.Add(t)
	}
	t := v.Table(text("超出以下限额须由第二人签署", "Limits above which a second person signs"),
		text("人员|单笔数量|单笔金额|单日数量|单日金额",
			"Person|Tonnes a transaction|Amount a transaction|Tonnes a day|Amount a day"))
	seen := map[string]bool{}
	for _, k := range v.Self.Keys {
		if l := k.Limit; l != nil && k.RevokedHeight == 0 && !seen[k.Person] {
			seen[k.Person] = true
			t.Row(v.Person(k.Key), limitText(v, l.Tonnes), limitText(v, l.Amount),
				limitText(v, l.DayTonnes), limitText(v, l.DayAmount))
		}
	}
	if len(seen) > 0 {
		p.Add(t)
	}
}

func limitText[N tx.Tonnes | tx.Fen](v *core.Visit, limit N) string {
	if limit == 0 {
		return v.T("不限", "No limit")
	}
	return v.Show(limit)
}

// PolicyScope names the actions that a signing policy on an operation covers for the desk's role.
func PolicyScope(v *core.Visit, named string) string {
	var names []string
	for _, operation := range rule.Covers(named, v.Self.Role, v.Head.ProtocolVersion) {
		names = append(names, v.RuleName(rule.Named[operation]))
	}
	return strings.Join(names, v.T("、", "; "))
}

// IsOwnKey reports whether a key is the one that the desk signs with.
func IsOwnKey(v *core.Visit, k *tx.KeyRecord) bool {
	return k.Key.Equal(new(v.OwnKey()))
}

// KeyHolder names a key's holder, and marks the desk's own.
func KeyHolder(v *core.Visit, k *tx.KeyRecord) string {
	name := k.Person
	if name == k.Key.String() {
		name = core.UnnamedKey(v, k.Key)
	}
	if IsOwnKey(v, k) {
		name += v.T("（本人）", " (you)")
	}
	return name
}

func CompanyStatementPath(id string) string { return "firms/" + url.PathEscape(id) + "/statement" }
