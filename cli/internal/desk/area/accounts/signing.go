package accounts

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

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
		for _, h := range domain.CreditsOf(v, party) {
			holds(h.Tonnes, h.Batch)
		}
	})
	return lines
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
	for _, h := range domain.CreditsOf(v, party) {
		lines = append(lines, v.T("%v尚持有CCER %v（%v），须先转出或注销。",
			"%v must first sell or retire its CCER: %v of %v.", v.Name(party), h.Tonnes, h.Batch))
	}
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
		v.Attempt(func() {
			if closed := cmp.Or(op.GetMergeAccounts().GetFrom(), op.GetCloseAccount().GetParty()); closed != "" {
				m.Lines = append(m.Lines, openBusiness(v, closed)...)
			}
		})
	case tx.AccountRestricted:
		say("请向作出限制的机构了解如何解除。", "Ask the authority that restricts the account how to have that lifted.")
		if no.Subject == v.Self.Id && v.Self.Restriction != tx.Unrestricted {
			say("账户状态：%v。", "Account status: %v.", domain.AccountState(v, &v.Self).Text)
		}
	case tx.InsufficientHolding:
		say("配额可能在另一持仓（登记或交易）中，或已被锁定、质押或冻结。",
			"The allowances may be in your other holding (registry or trading), or locked, pledged or frozen.")
		if v.Is(domain.Traders...) && op.GetMoveHolding() == nil {
			m.Links = append(m.Links,
				page.Link{Text: v.T("查看并划转持仓", "See and move your holdings"), Href: v.Link("account")})
		}
	}
}

func referToFreeze(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所涉冻结", "The freeze")
	if f := domain.FindFreeze(r.Lookup, op.GetUnfreeze().Freeze); f.Party != "" {
		r.Holder = f.Party
		r.Fact("被冻结单位", "Holder", r.Account(f.Party))
		r.Vintage(f.Instrument)
		r.Fact("现冻结量", "Frozen now", f.Tonnes)
	}
}

func referToAccount(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("账户现状", "The account now")
	if p := r.Record(op.GetRestrictAccount().Party); p.Id != "" {
		r.Fact("账户状态", "Account status", domain.AccountState(r.Visit, &p).Text)
	}
}

func referToPledge(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所涉质押", "The pledge")
	if p := domain.FindPledge(r.Lookup, op.GetReleasePledge().Registration); p.Pledgor != "" {
		r.Holder, r.Tonnes = p.Pledgor, p.Tonnes
		r.Fact("出质人", "Pledgor", r.Account(p.Pledgor))
		r.Vintage(p.Instrument)
		r.Fact("数量", "Quantity", p.Tonnes)
		r.Fact("解除条件", "Condition of release", p.Condition)
	}
}

func reportFreeze(o *core.Receipt, op *tx.Operation) {
	m := op.GetFreeze()
	if f := domain.FindFreeze(o.Lookup, m.Document); f.Sold > 0 {
		o.SetTitle("未足额冻结", "Not frozen in full")
		o.Results = append(o.Results, shortfallText(o.Visit, m.Tonnes, f.Sold))
	} else if f.Document == "" {
		o.Unread()
	}
}

// changeableAccounts offers every account to the registry, and to others only their own.
func changeableAccounts(v *core.Visit, p *tx.Party) bool {
	return v.Is(tx.Registry) || p.Id == v.Self.Id
}

// restrictableAccounts leaves out those that an exchange's market does not have.
func restrictableAccounts(v *core.Visit, p *tx.Party) bool {
	if v.Is(tx.Exchange) && v.Head.ProtocolVersion >= domain.VenuesSince {
		return slices.Contains(domain.Traders, p.Role)
	}
	return slices.Contains(domain.Holders, p.Role)
}

func liftsRestriction(op *tx.Operation) bool {
	return op.GetRestrictAccount().Restriction == tx.Unrestricted
}

func pledgeReleased(l *core.Lookup, op *tx.Operation) bool {
	return domain.FindPledge(l, op.GetPledge().Registration).Released
}

func pledgeChoices(v *core.Visit) (options []page.Option) {
	for _, p := range domain.Pledges(v) {
		if !p.Released && p.Pledgor != v.Self.Id {
			options = append(options, domain.Choice(v, p.Registration, p.Registration, v.Name(p.Pledgor), p.Instrument, p.Tonnes))
		}
	}
	return options
}

// formRestrictions are those that the desk's role can set.
func formRestrictions(v *core.Visit) []page.Option {
	option := func(r tx.Restriction) page.Option { return page.Option{Value: fmt.Sprintf("%d", r), Label: v.Label(r)} }
	none, trading := option(tx.Unrestricted), option(tx.NoTrading)
	if v.Head.ProtocolVersion >= domain.VenuesSince {
		none.Label = v.T("解除本机构的限制（其他机构的限制不变）", "Lift your own restriction; those of others stay")
	}
	if v.Is(tx.Registry) {
		return []page.Option{none, trading, option(tx.NoUse)}
	}
	if v.Head.ProtocolVersion >= domain.VenuesSince {
		trading.Label = v.T("限制在%v交易", "No trading in the %v", domain.VenueOf(v.Self.Role).Name)
	}
	return []page.Option{none, trading}
}

// withMoves first moves to the registry holding what the operations need there. Purchases arrive in the trading holding.
func withMoves(v *core.Visit, p *draft.Proposal) {
	defer v.Tolerate()() // a key that cannot read can still sign
	needed := map[string]tx.Tonnes{}
	for _, op := range p.Operations {
		if instrument, tonnes := domain.FromRegistry(v, &op); tonnes > 0 {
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
