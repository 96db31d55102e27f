package accounts

import (
	"cmp"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// prependMoves prepends moves to the registry holding if the operations spend more than it has. This is common, because
// purchases arrive in the trading holding.
func prependMoves(v *core.Visit, p *draft.Proposal) {
	defer v.Tolerate()() // a key that cannot read can still sign
	needed := map[string]tx.Tonnes{}
	for _, op := range p.Operations {
		if instrument, tonnes := domain.SpentFromRegistry(v, &op); tonnes > 0 {
			needed[instrument] += tonnes
		}
	}
	if len(needed) == 0 {
		return
	}
	var all []tx.Operation
	for _, h := range domain.Holdings(v, p.Party) {
		if short := min(needed[h.Instrument]-h.RegistryAvailable, h.TradingAvailable); short > 0 {
			all = append(all, form.Wrap(&tx.MoveHolding{Instrument: h.Instrument, Tonnes: short, To: tx.RegistryAvailable}))
		}
	}
	p.Operations = append(all, p.Operations...)
}

// heldUnits lists a party's allowances and CCER, as far as the desk may read them.
func heldUnits(v *core.Visit, party string) (lines []string) {
	holds := func(tonnes tx.Tonnes, product string) {
		if tonnes > 0 {
			lines = append(lines, v.T("%v现持有%v%v。", "%v now holds %v of %v.", v.Name(party), tonnes, product))
		}
	}
	v.Attempt(func() { // the reader may not be allowed to read them
		for _, h := range domain.Holdings(v, party) {
			holds(h.Tonnes, h.Instrument)
		}
	})
	v.Attempt(func() {
		for _, h := range domain.CCERHoldings(v, party) {
			holds(h.Tonnes, h.Batch)
		}
	})
	return lines
}

func accountRemedy(v *core.Visit, m *page.Message, no *tx.Rejection, op *tx.Operation) {
	say := func(zh, en string, values ...any) { m.Lines = append(m.Lines, v.T(zh, en, values...)) }
	switch no.Reason {
	case tx.InsufficientMoney:
		if v.Is(tx.SettlementBank) {
			say("请勿付款。该单位的余额不足，或部分资金被申报锁定。",
				"Do not pay this out. The account has too little money, or its orders lock a part of it.")
		} else {
			say("请先通过结算银行入金，或减少数量。", "Pay money in at the settlement bank, or lower the quantity.")
		}
	case tx.UnknownCounterparty:
		if out, _ := v.Client.GetParty(v.Ctx, &api.GetPartyRequest{Id: no.Subject}); out.GetParty().ClosedHeight != 0 {
			m.Lines = append(m.Lines, core.ClosureText(v, &out.Party))
		}
	case tx.OpenBusiness:
		if closed := cmp.Or(op.GetMergeAccounts().GetFrom(), op.GetCloseAccount().GetParty()); closed != "" {
			v.Attempt(func() { m.Lines = append(m.Lines, openBusiness(v, closed)...) })
		}
	case tx.AccountRestricted:
		say("请向作出限制的机构了解如何解除。", "Ask the authority that restricts the account how to have that lifted.")
		if no.Subject == v.Self.Id && v.Self.Restriction != tx.Unrestricted {
			say("账户状态：%v。", "Account status: %v.", domain.AccountState(v, &v.Self).Text)
		}
	case tx.InsufficientHolding:
		say("配额可能在另一持仓（登记或交易）中，仍由省级账户代持，或已被锁定、质押或冻结。",
			"The allowances may be in your other holding (registry or trading), still held by the province, "+
				"or locked, pledged or frozen.")
		if v.Is(domain.Traders...) && op.GetMoveHolding() == nil {
			m.Links = append(m.Links,
				page.Link{Text: v.T("查看并划转持仓", "See and move your holdings"), Href: v.Link("account")})
		}
	}
}

// openBusiness names the units that keep an account from being merged or closed.
func openBusiness(v *core.Visit, party string) (lines []string) {
	for _, h := range domain.Holdings(v, party) {
		add := func(tonnes tx.Tonnes, zh, en string) {
			if tonnes > 0 {
				lines = append(lines, v.T("%v尚有%v%v%v，须先办结。", "%v has %v of %v %v, which must end first.",
					v.Name(party), tonnes, h.Instrument, text(zh, en)))
			}
		}
		add(h.Pending, "在申请中", "in applications")
		add(h.Locked, "被交易锁定", "in orders and trades")
		add(h.Pledged, "已质押", "in pledges")
		add(h.Frozen, "被冻结", "under freezes")
	}
	for _, h := range domain.CCERHoldings(v, party) {
		lines = append(lines, v.T("%v尚持有CCER %v（%v），须先转出或注销。",
			"%v must first sell or retire its CCER: %v of %v.", v.Name(party), h.Tonnes, h.Batch))
	}
	return lines
}
