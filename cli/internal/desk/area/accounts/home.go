package accounts

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// addOwnAssets shows what a holder owns, and all that restricts it.
func addOwnAssets(v *core.Visit, a *core.Agenda) {
	var allowances, credits tx.Tonnes
	newAllowances, newCredits := unsettledPurchases(v)
	held := domain.Holdings(v, v.Self.Id)
	for _, h := range held {
		allowances += h.Tonnes
	}
	if v.Is(domain.Traders...) {
		a.Figure(v.T("配额持仓", "Allowances"), v.Show(allowances), holdingNote(v, newAllowances, held...))
	}
	for _, h := range domain.OwnCCER(v) {
		credits += h.Tonnes
	}
	bound := core.List(v, v.Client.ListReductionHoldings, &api.ListReductionHoldingsRequest{Party: v.Self.Id},
		(*api.ListReductionHoldingsResponse).GetEncumbered)
	a.Figure(v.T("CCER持仓", "CCER"), v.Show(credits), holdingNote(v, newCredits, bound...))
	m := domain.OwnMoney(v)
	a.Figure(v.T("可用资金", "Money to spend"), v.Show(domain.Spendable(m)), core.JoinNames(
		unlessZero(v, m.Locked, "另有%v买入锁定", "%v more locked for purchases"),
		unlessZero(v, m.Proceeds, "含待交收卖出款%v", "includes %v to be settled")))
	if m := restrictions(v); len(m.Lines) > 0 {
		a.Top = append(a.Top, m)
	}
}

// unsettledPurchases returns the tonnes that the desk's party has bought, and gets at the close.
func unsettledPurchases(v *core.Visit) (allowances, credits tx.Tonnes) {
	vintages := domain.Instruments(v)
	for _, t := range domain.OwnTrades(v, domain.TradingDay(v)) {
		switch {
		case t.Buy.Party != v.Self.Id || t.State != tx.TradeRecorded:
		case slices.ContainsFunc(vintages, func(l tx.Listing) bool { return l.Instrument == t.Instrument }):
			allowances += t.Tonnes
		default:
			credits += t.Tonnes
		}
	}
	return allowances, credits
}

// holdingNote lists the parts of some holdings that their owner cannot use, and what is yet to arrive.
func holdingNote(v *core.Visit, bought tx.Tonnes, held ...tx.Holding) string {
	var frozen, pledged, pending, locked tx.Tonnes
	for _, h := range held {
		frozen, pledged = frozen+h.Frozen, pledged+h.Pledged
		pending, locked = pending+h.Pending, locked+h.Locked
	}
	return core.JoinSet(v.T("、", ", "),
		unlessZero(v, frozen, "冻结%v", "%v frozen"), unlessZero(v, pledged, "质押%v", "%v pledged"),
		unlessZero(v, pending, "申请中%v", "%v in applications"), unlessZero(v, locked, "卖出锁定%v", "%v locked for sales"),
		unlessZero(v, bought, "另已买入%v，收市后到账", "%v more bought, arriving at the close"))
}

func unlessZero[N tx.Tonnes | tx.Fen](v *core.Visit, n N, zh, en string) string {
	if n == 0 {
		return ""
	}
	return v.T(zh, en, n)
}

// restrictions lists what authorities have imposed on the desk's account, for as long as it is in force.
func restrictions(v *core.Visit) *page.Message {
	m := &page.Message{Tone: page.Bad, Title: v.T("账户或持仓受到限制", "Restrictions on your account")}
	if v.Self.Restriction != tx.Unrestricted || v.Self.ClosedHeight != 0 {
		m.Lines = []string{v.T("账户状态：%v。", "Account status: %v.", domain.AccountState(v, &v.Self).Text)}
	}
	for _, f := range domain.Freezes(v) {
		if f.Tonnes > 0 {
			m.Lines = append(m.Lines, v.T("%[1]v已冻结%[3]v %[2]v（%[4]v）。", "%v has frozen %v of %v (%v).",
				v.Name(f.Court), f.Tonnes, f.Instrument, f.Document))
			m.Links = []page.Link{{Text: v.T("查看持仓和冻结记录", "See the holdings and freezes"), Href: v.Link("account")}}
		}
	}
	if len(m.Lines) > maxDetailLines {
		m.Lines = append(m.Lines[:maxDetailLines], v.T("另有%v项", "and %v more", len(m.Lines)-maxDetailLines))
	}
	return m
}

func addFreezeFigures(v *core.Visit, a *core.Agenda) {
	count, tonnes := 0, tx.Tonnes(0)
	for _, f := range domain.Freezes(v) {
		if f.Tonnes > 0 {
			count, tonnes = count+1, tonnes+f.Tonnes
		}
	}
	a.Figure(v.T("未解除的冻结", "Freezes in force"), v.Show(count), "")
	a.Figure(v.T("现冻结量", "Frozen now"), v.Show(tonnes), "")
}
