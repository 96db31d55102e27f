package figure

import (
	"cmp"
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

var marketKinds = map[string]Kind{
	// Trades have no figures: they would name the owner of an order that was never taken. Sessions are not public here,
	// because a preview that touches one shows whose it is.
	"order":           {name: "order", method: "ListOrders", Transient: true, list: message(order)},
	"bidding session": {name: "session", method: "GetSession", list: message(session)},
	"settlement": {name: "settlement", method: public, whole: true, list: message(func(s *sheet, d *tx.DaySettlement) {
		s.about("", "%v", "%v", d.Day)
		s.add("reconciled", "%v对账一致", "Statements for %v agree", d.Reconciled)
		s.add("differences", "%v对账差异项数", "Differences in the statements for %v", int64(len(d.Breaks)))
		s.addIfSet("stated_tonnes", "交易机构报送的%v成交量", "Tonnes that the exchange states for %v", d.Exchange.GetTonnes())
		s.addIfSet("stated_amount", "交易机构报送的%v成交额", "Amount that the exchange states for %v", d.Exchange.GetAmount())
		s.addIfSet("stated_trades", "交易机构报送的%v成交笔数", "Trades that the exchange states for %v", d.Exchange.GetTrades())
		s.addIfSet("stated_holdings", "交易机构报送的%v交易持仓（指纹）", "Holdings that the exchange states for %v (fingerprint)",
			fingerprint(&tx.StateTotals{Tradable: d.Exchange.GetTradable()}))
		s.addIfSet("stated_money", "结算银行报送的%v资金总额", "Money that the bank states for %v", d.Bank.GetMoney())
		ccer := d.Ccer.GetExchange()
		s.addIfSet("ccer_reconciled", "%vCCER对账一致", "CCER statements for %v agree", d.Ccer.GetReconciled())
		s.addIfSet("ccer_differences", "%vCCER对账差异项数", "Differences in the CCER statements for %v", int64(len(d.CcerBreaks)))
		s.addIfSet("ccer_tonnes", "CCER交易机构报送的%v成交量", "Tonnes that the CCER exchange states for %v", ccer.GetTonnes())
		s.addIfSet("ccer_amount", "CCER交易机构报送的%v成交额", "Amount that the CCER exchange states for %v", ccer.GetAmount())
		s.addIfSet("ccer_trades", "CCER交易机构报送的%v成交笔数", "Trades that the CCER exchange states for %v", ccer.GetTrades())
	})},
	"instrument": {name: "instrument", method: public, list: message(func(s *sheet, i *tx.CreateInstrument) {
		s.about("", "%v", "%v", i.Instrument)
		s.add("price", "%v参考价", "Reference price of %v", i.Price)
		s.add("from", "%v首个交易日", "First trading day of %v", i.From)
	})},
	"suspension": {name: "market", method: public, list: func(s *sheet, value []byte) {
		s.subject = s.key[1:]
		s.chineseTitle, s.englishTitle = cmp.Or(s.subject, "全部品种"), cmp.Or(s.subject, "the whole market")
		s.add("suspended", "%v暂停交易", "Suspension of %v", rule.Number(value) != 0)
	}},
	"extension of hours":      extension("extended_until", "%v交易延长至", "Extended hours on %v"),
	"extension of CCER hours": extension("ccer_extended_until", "%vCCER交易延长至", "Extended CCER hours on %v"),
}

func extension(name, chinese, english string) Kind {
	return Kind{name: "market", method: public, list: func(s *sheet, value []byte) {
		var from, until int64
		rule.Numbers(value, &from, &until)
		_, day, _ := rule.Describe([]byte(s.key), nil)
		s.about("", "%v", "%v", day)
		if until != 0 {
			s.add(name, chinese, english, tx.Minute(until).String())
		}
	}}
}

// Unfinished reports whether a record says that work goes on in the following blocks.
func Unfinished(key string, value []byte) bool {
	return Of(key).record.Name == "unfinished market job" && len(value) > 0
}

// OfSweep reports whether a record serves to find and end a party's orders and sessions.
func OfSweep(key string) bool {
	name := Of(key).record.Name
	return name == "index of a party's orders or sessions" || name == "end of a seller's applications of version 2" ||
		name == "unfinished market job" && (strings.Contains(key, "(sweep) ") || strings.Contains(key, "(withdrawal) "))
}

func order(s *sheet, o *tx.OrderRecord) {
	chinese, english, open := "买入", "buy", o.Quantity-o.Filled
	if o.Side == tx.Sell {
		chinese, english = "卖出", "sell"
	}
	if o.State != tx.OrderOpen {
		open = 0
	}
	s.party, s.subject = o.Party, o.Reference
	s.chineseTitle = chinese + o.Instrument + "（每吨" + o.LimitPrice.String() + "元或更优）"
	s.englishTitle = english + " " + o.Instrument + " at " + o.LimitPrice.String() + " yuan or better"
	if o.Sealed {
		s.chineseTitle = chinese + o.Instrument + "（加密申报，数量为上限）"
		s.englishTitle = english + " " + o.Instrument + " (sealed to keepers; its tonnes are an upper bound)"
	}
	s.add("open", "%v的未成交量", "Still open: order to %v", open)
	s.add("filled", "%v的已成交量", "Traded so far: order to %v", o.Filled)
}

func session(s *sheet, b *tx.BiddingSession) {
	s.about("", "场次%v", "session %v", b.Session)
	s.add("state", "%v的状态", "Status of %v", b.State)
	s.add("tonnes", "%v的数量", "Tonnes of %v", b.Tonnes)
	s.add("floor", "%v的底价", "Floor price of %v", b.Floor)
	s.add("low_floor", "%v的底价低于前收盘价", "Floor of %v below the previous close", b.LowFloor)
	if !b.Auction {
		s.addIfSet("ceiling", "%v的最高限价", "Highest price of %v", b.Ceiling)
	}
	s.add("mode", "%v的竞价方式", "Pricing of %v", b.Mode)
	s.add("day", "%v的日期", "Day of %v", b.Day)
	if b.Until != 0 {
		s.add("hours", "%v的时段", "Hours of %v", b.From.String()+"–"+b.Until.String())
	}
	s.add("over", "%v已结束", "Concluded: %v", b.Concluded)
	s.add("sold", "%v的成交量", "Sold in %v", b.Sold)
	s.addIfSet("keepers", "%v的密钥保管方", "Keepers of %v", strings.Join(b.Seal.Parties(), ", "))
	for _, k := range b.Seal.GetKeepers() {
		s.chineseTitle, s.englishTitle = "场次"+b.Session+"中"+k.Party, k.Party+" in session "+b.Session
		s.addIfSet("slot_key", "%v的时段公钥（开头）", "Public key of %v (beginning)", shortHash(k.PublicKey))
		s.addIfSet("revealed", "%v的时段私钥已公开", "Private key of %v revealed", len(k.PrivateKey) > 0)
	}
}
