package desk

import (
	"fmt"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// restrictionNames say who restricts an account, and in which market. Before venuesSince, the ledger did not record that.
func (v *visit) restrictionNames(p *tx.Party) (all []any) {
	if v.head.ProtocolVersion < venuesSince {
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

// restrictedAdvice says whom to ask if the own account cannot trade in a market. It is empty if it can.
func (v *visit) restrictedAdvice(m venue) string {
	var authorities []string
	for _, authority := range []tx.Role{tx.Registry, m.exchange} {
		if v.self.RestrictionBy(authority) >= tx.NoTrading {
			authorities = append(authorities, v.Term(authority))
		}
	}
	if authorities == nil {
		return ""
	}
	return v.T("本单位账户在%v已被限制交易，请向%v了解如何解除。",
		"Your account is restricted from trading in the %v. Ask the %v how to have that lifted.",
		m.name, strings.Join(authorities, v.T("和", " and the ")))
}

// formRestrictions are those that the desk's role can set.
func formRestrictions(v *visit) []page.Option {
	option := func(r tx.Restriction) page.Option { return page.Option{Value: fmt.Sprintf("%d", r), Label: v.Label(r)} }
	none, trading := option(tx.Unrestricted), option(tx.NoTrading)
	if v.head.ProtocolVersion >= venuesSince {
		none.Label = v.T("解除本机构的限制（其他机构的限制不变）", "Lift your own restriction; those of others stay")
	}
	if v.is(tx.Registry) {
		return []page.Option{none, trading, option(tx.NoUse)}
	}
	if v.head.ProtocolVersion >= venuesSince {
		trading.Label = v.T("限制在%v交易", "No trading in the %v", venueOf(v.self.Role).name)
	}
	return []page.Option{none, trading}
}
