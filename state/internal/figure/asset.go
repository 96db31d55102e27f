package figure

import (
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var assetKinds = map[string]Kind{
	"holding":         {name: "holding", method: holdings, list: holding, Balance: true},
	"money":           {name: "money", method: "ListMoney", list: money, Balance: true},
	"receivable":      {name: "holding", method: holdings, list: tonnes("receivable", "%v应退回量", "%v to hand back")},
	"CCER":            {name: "ccer", method: credits, list: tonnes("held", "%v持有量", "%v held"), Balance: true},
	"encumbered CCER": {name: "ccer", method: "ListFreezes", list: encumbrance, Balance: true},
	"freeze": {name: "freeze", method: "ListFreezes", list: message(func(s *sheet, f *tx.FreezeRecord) {
		s.about(f.Party, "%v项下%v", "%[2]v frozen under %[1]v", f.Document, f.Instrument)
		s.add("tonnes", "%v冻结量", "%v", f.Tonnes)
	})},
	"shortfall of a freeze": {name: "freeze", method: "ListFreezes", list: message(func(s *sheet, f *tx.FreezeShortfall) {
		s.about(f.Party, "%v项下%v", "%[2]v under %[1]v", f.Document, f.Instrument)
		s.add("shortfall", "%v因已卖出而未能冻结的数量", "Already sold, and not frozen: %v", f.Tonnes)
	})},
	"pledge": {name: "pledge", method: "ListPledges", list: message(func(s *sheet, p *tx.PledgeRecord) {
		if p.Released {
			p.Tonnes = 0
		}
		s.about(p.Pledgor, "%v项下%v", "%[2]v pledged under %[1]v", p.Registration, p.Instrument)
		s.add("tonnes", "%v质押量", "%v", p.Tonnes)
	})},
}

// aboutUnits names a record whose key is a party and an instrument or batch.
func (s *sheet) aboutUnits() {
	party, instrument := rule.CutKey(s.key[1:])
	s.about(party, "%v", "%v", instrument)
}

// tonnes lists a record that is one quantity of an instrument or batch.
func tonnes(name, chinese, english string) func(*sheet, []byte) {
	return func(s *sheet, value []byte) {
		s.aboutUnits()
		s.add(name, chinese, english, tx.Tonnes(rule.Number(value)))
	}
}

func holding(s *sheet, value []byte) {
	h := book.DecodeHolding(value)
	s.aboutUnits()
	s.add("held", "%v持有量", "%v held", h.All())
	s.add("registry", "%v登记持仓", "%v in the registry holding", h.Of[book.RegistryAvailable])
	s.add("pending", "%v申请中", "%v in applications", h.Of[book.Pending])
	s.add("pledged", "%v质押量", "%v pledged", h.Of[book.Pledged])
	s.add("frozen", "%v冻结量", "%v frozen", h.Of[book.Frozen])
	s.partial = true // the exchange reads these
	s.add("trading", "%v交易持仓", "%v in the trading holding", h.Of[book.TradingAvailable])
	s.add("locked", "%v交易锁定量", "%v locked in orders and trades", h.Of[book.Locked])
}

func encumbrance(s *sheet, value []byte) {
	var locked, pledged, frozen int64
	rule.Numbers(value, &locked, &pledged, &frozen)
	s.aboutUnits()
	s.add("pledged", "%v质押量", "%v pledged", tx.Tonnes(pledged))
	s.add("frozen", "%v冻结量", "%v frozen", tx.Tonnes(frozen))
	s.method = credits
	s.add("locked", "%v交易锁定量", "%v locked in orders and trades", tx.Tonnes(locked))
}

// LocksUnits reports whether a record is a holding of which orders or trades lock a part.
func LocksUnits(key string, value []byte) bool {
	return key[0] == book.RangeHolding && book.DecodeHolding(value).Of[book.Locked] > 0
}

// LowersMoney reports whether a change takes money out of an account.
func (c Change) LowersMoney() bool {
	var before, after book.Money
	if c.Key[0] == book.RangeMoney {
		before.Read(c.Before)
		after.Read(c.After)
	}
	return after.Balance < before.Balance
}

func money(s *sheet, value []byte) {
	var m book.Money
	m.Read(value)
	s.party, s.partial = s.key[1:], true // the bank does not read what orders lock
	s.add("balance", "资金余额", "Money", m.Balance)
	s.add("proceeds", "待交收卖出款", "Proceeds of unsettled sales", m.Proceeds)
	s.partial = false
	s.add("locked", "交易锁定资金", "Money locked in orders and trades", m.Locked)
	s.add("available", "可用资金", "Money available", m.Power())
}
