package ccer

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/product"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var tradeRules = []*rule.Rule{
	{
		Operation: "RecordCCERTrade", Chinese: "CCER成交登记", English: "listed or block trade of CCER",
		Roles: rule.CCERExchange, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Trade | effect.RecordTrade,
		Audience:    rule.Audience{Parties: "Seller Buyer"},
		Says:        "hand {Tonnes} of {Batch} from {Seller} to {Buyer} at {Price} a tonne ({Method})",
		SaysChinese: "{Seller}向{Buyer}转让{Batch} {Tonnes}，每吨{Price}（{Method}）",
		Command: rule.Command{
			Use: "ccer record-trade {Batch} --method {Method|listed or block} --seller {Seller|id of the seller} " +
				"--buyer {Buyer|id of the buyer} --tonnes {Tonnes} --price {Price|price in yuan a tonne}",
			Short: "Record a listed or block trade that seller and buyer both sign (CCER exchange)",
			Long: `Record a listed or block trade. Seller and buyer both sign with the trade right, and the CCER
exchange settles the money. "ccer products" shows today's price limits.`,
			Example: "CCER.000002.2022 --method listed --seller owner --buyer plant --tonnes 500 --price 80.45 " +
				"--cosign owner.key --cosign plant.key",
			By: "ccer-exchange", Heading: "CCER exchange",
		},
		Source: tradingRules + ", Art. 16, 17 and 29",
		Promise: "Moves units like TradeCCER. A product trades on trading days, within the limits around its base price, and not within " +
			"five trading days of the same party's opposite trade. From version 4 on, every batch trades only in the CCER market's " +
			"hours, and neither during a suspension nor while the totals of the CCER book are overdue.",
		Reasons: append([]tx.Reason{tx.BadValue}, tradeReasons...),
		Run:     rule.By((*tx.Operation).GetRecordCCERTrade, recordTrade),
	},
	{
		Operation: "SetCCERPrice", Chinese: "确定首日基准价", English: "first base price of a product",
		Roles: rule.CCERExchange, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Amend("SetCCERPrice").Note("until the first listed trade", "限于首笔挂牌成交前"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "set the base price of {Batch} to {Price} a tonne from the next trading day, by document {Document}",
		SaysChinese: "依据文件{Document}将{Batch}的基准价定为每吨{Price}，自下一交易日起生效",
		Command: rule.Command{
			Use:     "ccer set-price {Batch} --price {Price|price in yuan a tonne} --document {Document|number of the confirmation}",
			Short:   "Set a product's first base price (CCER exchange)",
			Example: "CCER.000002.2022 --price 80.00 --document P-1 --cosign ccer-exchange-2.key",
			By:      "ccer-exchange", Heading: "CCER exchange",
		},
		Source: tradingRules + ", Art. 17",
		Promise: "Sets the base price of a product that has had no listed trade. It holds from the next trading day, and until then " +
			"the product does not trade. From version 3 on, a batch from RegisterReduction can get a price too, and then follows " +
			"the same trading rules.",
		Reasons: []tx.Reason{tx.BadDocument, tx.UnknownBatch, tx.PriceOutOfLimit, tx.PriceExists},
		Run:     rule.By((*tx.Operation).GetSetCCERPrice, setPrice),
	},
}

var tradeReasons = []tx.Reason{
	tx.UnknownBatch, tx.AmountNotPositive, tx.SameParty, tx.NotTrader, tx.MissingCosignature, tx.AccountRestricted,
	tx.InsufficientHolding, tx.CompensationOwed, tx.NotBusinessDay, tx.NoBasePrice, tx.PriceOutOfLimit, tx.TurnTooSoon,
	tx.OppositeOrderOpen, tx.OutsideHours, tx.TradingSuspended, tx.DayNotOpen,
}

func recordTrade(x *rule.Tx, o *tx.RecordCCERTrade) *tx.Rejection {
	if o.Method != tx.Listed && o.Method != tx.BlockTrade {
		return rule.About(tx.BadValue, "method")
	}
	return trade(x, o, "RecordCCERTrade")
}

// trade hands CCER from a seller to a buyer, both of whom sign the operation.
func trade(x *rule.Tx, o *tx.RecordCCERTrade, operation string) *tx.Rejection {
	if n := checkTrade(x, o, operation); n != nil {
		return n
	}
	if n := book.CheckNoCompensation(x, o.Seller); n != nil {
		return n
	}
	if c, p := book.ProductNamed(x, o.Batch); c.Exists() {
		if n := checkTradingRules(x, p, o); n != nil {
			return n
		}
	}
	if n := market.AdmitOutsideTrade(x, o); n != nil {
		return n
	}
	// Past this point the units change hands.
	book.ChangeReduction(x, o.Seller, o.Batch, -o.Tonnes)
	book.ChangeReduction(x, o.Buyer, o.Batch, o.Tonnes)
	if x.Version >= 2 {
		product.RecordTrade(x, o)
	}
	return nil
}

func checkTradingRules(x *rule.Tx, p *tx.Product, o *tx.RecordCCERTrade) *tx.Rejection {
	today := x.Today()
	if !x.Chain.BusinessDay(today) {
		return rule.About(tx.NotBusinessDay, today.String())
	}
	if n := product.CheckPrice(x, p, o.Method, o.Price); n != nil {
		return n
	}
	if n := product.CheckTurn(x, o.Seller, o.Batch, tx.Sell); n != nil {
		return n
	}
	return product.CheckTurn(x, o.Buyer, o.Batch, tx.Buy)
}

func setPrice(x *rule.Tx, o *tx.SetCCERPrice) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	c, p := book.ProductNamed(x, o.Batch)
	batch, _ := book.ReductionNamed(x, o.Batch)
	switch {
	case !batch.Exists(), !c.Exists() && x.Version < asset.Since:
		return rule.About(tx.UnknownBatch, o.Batch)
	case o.Price < 1 || o.Price > rule.MaxPrice:
		return rule.Counted(tx.PriceOutOfLimit, o.Batch, min(max(o.Price, 1), rule.MaxPrice), o.Price)
	case p.ListedDay != 0:
		return rule.About(tx.PriceExists, o.Batch)
	}
	// Past this point the price is set.
	p.Batch, p.BasePrice, p.PricedFrom = o.Batch, o.Price, product.TradingDaysAfter(x, x.Today(), 1)
	x.SetMessage(c, p)
	return nil
}
