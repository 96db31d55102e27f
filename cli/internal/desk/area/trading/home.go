package trading

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// addPrice shows the price of the instrument with which the trading screen opens.
func addPrice(v *core.Visit, a *core.Agenda) {
	l, _ := chosenListing(v)
	if l.PreviousClose == 0 {
		return
	}
	base := v.T("前收盘", "previous close")
	if l.ccer {
		base = v.T("基准价", "base price")
	}
	label, price, note := base, l.PreviousClose, l.project
	if l.matched(domain.Parameters(v), tx.Listed) {
		if last := domain.Board(v, l.Instrument).LastPrice; last > 0 {
			label, price, note = v.T("最新价", "last price"), last, v.T("%v%v", "%v %v", base, l.PreviousClose)
		}
	}
	a.Figure(l.Instrument+" "+label, v.Show(price), note)
}

// addVolume shows the latest bulletin's total for its year.
func addVolume(v *core.Visit, a *core.Agenda) {
	all := core.List(v, v.Client.ListBulletins, &api.ListBulletinsRequest{From: v.DaysAgo(31), To: v.Head.Day},
		(*api.ListBulletinsResponse).GetBulletins)
	if len(all) > 0 {
		b := all[len(all)-1]
		a.Figure(v.T("%v年配额成交量", "Allowances traded in %v", b.Day.Year()), v.Show(b.YearTonnes), v.Show(b.YearAmount))
	}
}

func addBankFigures(v *core.Visit, a *core.Agenda) {
	var sum tx.Money
	for _, m := range domain.Money(v, "") {
		sum.Amount, sum.Proceeds = sum.Amount+m.Amount, sum.Proceeds+m.Proceeds
	}
	a.Figure(v.T("结算资金总额", "Money of all accounts"), v.Show(sum.Amount), "")
	a.Figure(v.T("待交收卖出款", "Sales to be settled"), v.Show(sum.Proceeds), "")
}

func addClock(v *core.Visit, a *core.Agenda) {
	a.Figure(v.T("账本时间", "Ledger time"), v.Show(v.Head.Time), "")
	a.Figure(v.T("当前交易日", "Open trading day"), v.Show(v.Head.OpenDay), "")
}
