package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// heldUnits lists a party's allowances and CCER, as far as the desk may read them.
func heldUnits(v *visit, party string) (lines []string) {
	holds := func(tonnes tx.Tonnes, product string) {
		if tonnes > 0 {
			lines = append(lines, v.T("%v现持有%v%v。", "%v now holds %v of %v.", v.name(party), tonnes, product))
		}
	}
	v.attempt(func() { // the reader may not be allowed to read them
		for _, h := range v.holdings(party) {
			holds(h.Tonnes, h.Instrument)
		}
	})
	v.attempt(func() {
		for _, h := range v.creditsOf(party) {
			holds(h.Tonnes, h.Batch)
		}
	})
	return lines
}

// openBusiness names the units that keep an account from being merged or closed.
func (v *visit) openBusiness(party string) (lines []string) {
	for _, h := range v.holdings(party) {
		add := func(tonnes tx.Tonnes, zh, en string) {
			if tonnes > 0 {
				lines = append(lines, v.T("%v尚有%v%v%v，须先办结。", "%v has %v of %v %v, which must end first.",
					v.name(party), tonnes, h.Instrument, text(zh, en)))
			}
		}
		add(h.Pending, "在申请中", "in applications")
		add(h.Locked, "被交易锁定", "in orders and trades")
		add(h.Pledged, "已质押", "in pledges")
		add(h.Frozen, "被冻结", "under freezes")
	}
	for _, h := range v.creditsOf(party) {
		lines = append(lines, v.T("%v尚持有CCER %v（%v），须先转出或注销。",
			"%v must first sell or retire its CCER: %v of %v.", v.name(party), h.Tonnes, h.Batch))
	}
	return lines
}

func accountRemedy(v *visit, m *page.Message, no *tx.Rejection, op *tx.Operation) {
	say := func(zh, en string, values ...any) { m.Lines = append(m.Lines, v.T(zh, en, values...)) }
	switch no.Reason {
	case tx.InsufficientMoney:
		if v.is(tx.SettlementBank) {
			say("请勿付款。该单位的余额不足，或部分资金被申报锁定。",
				"Do not pay this out. The account has too little money, or its orders lock a part of it.")
		} else {
			say("请先通过结算银行入金，或减少数量。", "Pay money in at the settlement bank, or lower the quantity.")
		}
	case tx.UnknownCounterparty:
		if out, _ := v.client.GetParty(v.ctx, &api.GetPartyRequest{Id: no.Subject}); out.GetParty().ClosedHeight != 0 {
			m.Lines = append(m.Lines, v.closureText(&out.Party))
		}
	case tx.OpenBusiness:
		v.attempt(func() {
			if closed := cmp.Or(op.GetMergeAccounts().GetFrom(), op.GetCloseAccount().GetParty()); closed != "" {
				m.Lines = append(m.Lines, v.openBusiness(closed)...)
			}
		})
	case tx.AccountRestricted:
		say("请向作出限制的机构了解如何解除。", "Ask the authority that restricts the account how to have that lifted.")
		if no.Subject == v.self.Id && v.self.Restriction != tx.Unrestricted {
			say("账户状态：%v。", "Account status: %v.", v.accountState(&v.self).Text)
		}
	case tx.InsufficientHolding:
		say("配额可能在另一持仓（登记或交易）中，或已被锁定、质押或冻结。",
			"The allowances may be in your other holding (registry or trading), or locked, pledged or frozen.")
		if v.is(traders...) && op.GetMoveHolding() == nil {
			m.Links = append(m.Links,
				page.Link{Text: v.T("查看并划转持仓", "See and move your holdings"), Href: v.link("account")})
		}
	}
}

func referToFreeze(r *referent, op *tx.Operation) {
	r.title = r.v.T("所涉冻结", "The freeze")
	if f := r.freeze(op.GetUnfreeze().Freeze); f.Party != "" {
		r.holder = f.Party
		r.fact("被冻结单位", "Holder", r.Account(f.Party))
		r.vintage(f.Instrument)
		r.fact("现冻结量", "Frozen now", f.Tonnes)
	}
}

func referToAccount(r *referent, op *tx.Operation) {
	r.title = r.v.T("账户现状", "The account now")
	if p := r.record(op.GetRestrictAccount().Party); p.Id != "" {
		r.fact("账户状态", "Account status", r.v.accountState(&p).Text)
	}
}

func referToPledge(r *referent, op *tx.Operation) {
	r.title = r.v.T("所涉质押", "The pledge")
	if p := r.pledge(op.GetReleasePledge().Registration); p.Pledgor != "" {
		r.holder, r.tonnes = p.Pledgor, p.Tonnes
		r.fact("出质人", "Pledgor", r.Account(p.Pledgor))
		r.vintage(p.Instrument)
		r.fact("数量", "Quantity", p.Tonnes)
		r.fact("解除条件", "Condition of release", p.Condition)
	}
}

func reportFreeze(o *achievement, op *tx.Operation) {
	m := op.GetFreeze()
	if f := o.freeze(m.Document); f.sold > 0 {
		o.call("未足额冻结", "Not frozen in full")
		o.results = append(o.results, o.v.shortfallText(m.Tonnes, f.sold))
	} else if f.Document == "" {
		o.unread()
	}
}

// changeableAccounts offers every account to the registry, and to others only their own.
func changeableAccounts(v *visit, p *tx.Party) bool { return v.is(tx.Registry) || p.Id == v.self.Id }

// restrictableAccounts leaves out those that an exchange's market does not have.
func restrictableAccounts(v *visit, p *tx.Party) bool {
	if v.is(tx.Exchange) && v.head.ProtocolVersion >= venuesSince {
		return slices.Contains(traders, p.Role)
	}
	return slices.Contains(holders, p.Role)
}

func liftsRestriction(op *tx.Operation) bool {
	return op.GetRestrictAccount().Restriction == tx.Unrestricted
}

func pledgeReleased(l *lookup, op *tx.Operation) bool {
	return l.pledge(op.GetPledge().Registration).Released
}
