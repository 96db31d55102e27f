package trading

import (
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// marketTurns has the first day for each side of a CCER batch that a recent opposite trade bars today.
type marketTurns map[tx.Side]tx.Day

// turns reads the own recent trades in the ledger's book. The ledger itself refuses what these do not show.
func turns(v *core.Visit, parameters map[string]string, l marketListing) marketTurns {
	if !l.ccer || !v.Is(domain.Holders...) {
		return nil
	}
	defer v.Tolerate()()
	const mostDaysRead = 20
	calendar, period := biddingRulesOn(v, v.Head.Day), domain.ParameterNumber[int](parameters["ccer.turn.days"])
	trading := func(day tx.Day) bool { return !rule.Weekend(day) && calendar.working(day) }
	turns := marketTurns{}
	for day, read := v.Head.Day, 0; read < min(period, mostDaysRead) && v.Err == nil; day = (day.Start() - 1).Day() {
		if !trading(day) {
			continue
		}
		read++
		for _, trade := range domain.OwnTrades(v, day) {
			barred := tx.Buy
			if trade.Buy.Party == v.Self.Id {
				barred = tx.Sell
			}
			if trade.Instrument != l.Instrument || turns[barred] != 0 {
				continue
			}
			from := day
			for left := period; left > 0; {
				from = from.Next()
				if trading(from) {
					left--
				}
			}
			turns[barred] = from
		}
	}
	return turns
}

// problem is empty if the side is free today.
func (t marketTurns) problem(v *core.Visit, side tx.Side) string {
	switch {
	case t[side] == 0:
		return ""
	case side == tx.Sell:
		return v.T("近日买入过该产品，自%v起方可卖出。", "You bought this product recently, and can sell it from %v.", t[side])
	}
	return v.T("近日卖出过该产品，自%v起方可买入。", "You sold this product recently, and can buy it from %v.", t[side])
}

// toSell is the part of a holding that can be sold today.
func (t marketTurns) toSell(held tx.Holding) tx.Tonnes {
	if t[tx.Sell] != 0 {
		return 0
	}
	return domain.Available(&held)
}

// unsaleable names the parts of a holding that are not free. It is empty if there are none.
func unsaleable(v *core.Visit, held tx.Holding) string {
	var parts []string
	add := func(tonnes tx.Tonnes, zh, en string) {
		if tonnes > 0 {
			parts = append(parts, v.T(zh, en, tonnes))
		}
	}
	add(held.Frozen, "冻结%v", "%v frozen")
	add(held.Pledged, "质押%v", "%v pledged")
	add(held.Locked, "交易锁定%v", "%v in orders or unsettled sales")
	add(held.Pending, "待审核%v", "%v in applications")
	if parts == nil {
		return ""
	}
	return v.T("不含%v。", "Excludes %v.", strings.Join(parts, v.T("、", ", ")))
}

func saleLimit(v *core.Visit, held tx.Holding) string {
	return strings.TrimSpace(v.T("最多可卖出%v。%v", "You have %v to sell. %v", domain.Available(&held), unsaleable(v, held)))
}
