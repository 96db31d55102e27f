package ccer

import (
	"math"
	"math/big"

	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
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
			By: "ccer-exchange",
		},
		Source: tradingRules + ", Art. 16, 17 and 29",
		Promise: "Moves units like TradeCCER. A product trades on trading days, within the limits around its base price, and not within " +
			"five trading days of the same party's opposite trade.",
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
			By:      "ccer-exchange",
		},
		Source: tradingRules + ", Art. 17",
		Promise: "Sets the base price of a product that has had no listed trade. It holds from the next trading day, and until then " +
			"the product does not trade.",
		Reasons: []tx.Reason{tx.BadDocument, tx.UnknownBatch, tx.PriceOutOfLimit, tx.PriceExists},
		Run:     rule.By((*tx.Operation).GetSetCCERPrice, setPrice),
	},
}

var tradeReasons = []tx.Reason{
	tx.UnknownBatch, tx.AmountNotPositive, tx.SameParty, tx.NotTrader, tx.MissingCosignature, tx.AccountRestricted,
	tx.InsufficientHolding, tx.CompensationOwed, tx.NotBusinessDay, tx.NoBasePrice, tx.PriceOutOfLimit, tx.TurnTooSoon,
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
	c, product := book.ProductNamed(x, o.Batch)
	if c.Exists() {
		if n := checkTradingRules(x, product, o); n != nil {
			return n
		}
	}
	// Past this point the units change hands.
	book.ChangeReduction(x, o.Seller, o.Batch, -o.Tonnes)
	book.ChangeReduction(x, o.Buyer, o.Batch, o.Tonnes)
	if x.Version < 2 {
		return nil
	}
	if c.Exists() {
		noteTurn(x, o)
	}
	if c.Exists() && o.Method == tx.Listed {
		addListed(product, x.Today(), o.Tonnes, o.Price)
		x.SetMessage(c, product)
	}
	addToBulletins(x, product, o)
	return nil
}

func checkTradingRules(x *rule.Tx, product *tx.Product, o *tx.RecordCCERTrade) *tx.Rejection {
	today := x.Today()
	if !x.Chain.BusinessDay(today) {
		return rule.About(tx.NotBusinessDay, today.String())
	}
	base := basePrice(product, today)
	if base == 0 {
		return rule.About(tx.NoBasePrice, o.Batch)
	}
	if low, high := priceLimits(x, base, o.Method); o.Price < low || o.Price > high {
		return rule.Counted(tx.PriceOutOfLimit, o.Batch, min(max(o.Price, low), high), o.Price)
	}
	_, bought, _ := lastTrades(x, o.Seller, o.Batch)
	if n := checkTurn(x, o.Seller, tx.Day(bought)); n != nil {
		return n
	}
	_, _, sold := lastTrades(x, o.Buyer, o.Batch)
	return checkTurn(x, o.Buyer, tx.Day(sold))
}

// lastTrades returns the days on which a party last bought and sold a product; 0 for never.
func lastTrades(x *rule.Tx, party, batch string) (c *rule.Cell, bought, sold int64) {
	c = x.At(rule.KeyOf2(x.Key(), rangeTurn, party, batch))
	rule.Numbers(c.Value, &bought, &sold)
	return c, bought, sold
}

// checkTurn refuses a trade that follows the party's opposite one too closely.
func checkTurn(x *rule.Tx, party string, opposite tx.Day) *tx.Rejection {
	if opposite == 0 {
		return nil
	}
	from := tradingDaysAfter(x.Chain, opposite, x.WholeOn(parameterTurnDays, x.Today()))
	if chargeDays(x, opposite, from); x.Today() < from {
		return rule.Counted(tx.TurnTooSoon, party, from, x.Today())
	}
	return nil
}

func noteTurn(x *rule.Tx, o *tx.RecordCCERTrade) {
	c, bought, _ := lastTrades(x, o.Seller, o.Batch)
	x.Set(c, rule.AppendNumbers(nil, bought, int64(x.Today())))
	c, _, sold := lastTrades(x, o.Buyer, o.Batch)
	x.Set(c, rule.AppendNumbers(nil, int64(x.Today()), sold))
}

// whole reads a sum of a product's listed trades, which may exceed 64 bits.
func whole(digits string) *big.Int {
	n, _ := new(big.Int).SetString("0"+digits, 10)
	return n
}

// basePrice is the weighted mean of the listed trades on the last earlier day that had any, rounded half up, or else
// the first base price. It is 0 while the product cannot be traded.
func basePrice(p *tx.Product, day tx.Day) tx.Fen {
	if p.ListedDay != 0 && p.ListedDay < day {
		tonnes, fen := whole(p.ListedTonnes), whole(p.ListedFen)
		fen.Add(fen.Lsh(fen, 1), tonnes)
		return tx.Fen(fen.Quo(fen, tonnes.Lsh(tonnes, 1)).Int64())
	}
	if day < p.PricedFrom {
		return 0
	}
	return p.BasePrice
}

func addListed(p *tx.Product, day tx.Day, tonnes tx.Tonnes, price tx.Fen) {
	if p.ListedDay != day {
		p.BasePrice, p.ListedDay, p.ListedTonnes, p.ListedFen = basePrice(p, day), day, "", ""
	}
	t, fen := big.NewInt(int64(tonnes)), big.NewInt(int64(price))
	p.ListedFen = fen.Add(fen.Mul(fen, t), whole(p.ListedFen)).String()
	p.ListedTonnes = t.Add(t, whole(p.ListedTonnes)).String()
}

// priceLimits returns today's lowest and highest price. The distance from the base price is rounded down.
func priceLimits(x *rule.Tx, base tx.Fen, method tx.TradeKind) (low, high tx.Fen) {
	limit := parameterBlockLimit
	if method == tx.Listed {
		limit = parameterListedLimit
	}
	distance := tx.Fen(x.ShareOn(limit, x.Today()).Of(int64(base)))
	return max(1, base-distance), capped(base, distance)
}

// capped adds two amounts that are not negative, and stops at the largest number.
func capped(a, b tx.Fen) tx.Fen { return min(a, math.MaxInt64-b) + b }

func addToBulletins(x *rule.Tx, product *tx.Product, o *tx.RecordCCERTrade) {
	amount, fits := tx.Amount(o.Tonnes, o.Price)
	if !fits {
		amount = math.MaxInt64
	}
	for _, batch := range []string{o.Batch, ""} {
		c, b := rule.Read[tx.CCERBulletin](x, append(rule.DayKey(x.Key(), rangeBulletin, x.Today()), batch...))
		b.Day, b.Batch, b.Trades = x.Today(), batch, b.Trades+1
		if o.Method == tx.Listed {
			b.ListedTonnes, b.ListedAmount = book.Capped(b.ListedTonnes, o.Tonnes), capped(b.ListedAmount, amount)
		} else {
			b.BlockTonnes, b.BlockAmount = book.Capped(b.BlockTonnes, o.Tonnes), capped(b.BlockAmount, amount)
		}
		if batch == "" {
			countTraders(x, b, product, o)
		}
		x.SetMessage(c, b)
	}
}

func countTraders(x *rule.Tx, b *tx.CCERBulletin, product *tx.Product, o *tx.RecordCCERTrade) {
	if _, p := projectAt(x, product.Project); p.Owner == o.Seller {
		b.SoldByOwners = book.Capped(b.SoldByOwners, o.Tonnes)
	}
	for _, party := range []string{o.Seller, o.Buyer} {
		if c, _, _ := lastTrades(x, party, ""); !c.Exists() {
			x.Set(c, rule.AppendNumbers(nil, 0, 0))
			b.NewTraders++
		}
	}
}

func setPrice(x *rule.Tx, o *tx.SetCCERPrice) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	c, product := book.ProductNamed(x, o.Batch)
	switch {
	case !c.Exists():
		return rule.About(tx.UnknownBatch, o.Batch)
	case o.Price < 1 || o.Price > rule.MaxPrice:
		return rule.Counted(tx.PriceOutOfLimit, o.Batch, min(max(o.Price, 1), rule.MaxPrice), o.Price)
	case product.ListedDay != 0:
		return rule.About(tx.PriceExists, o.Batch)
	}
	// Past this point the price is set.
	product.BasePrice, product.PricedFrom = o.Price, tradingDaysAfter(x.Chain, x.Today(), 1)
	chargeDays(x, x.Today(), product.PricedFrom)
	x.SetMessage(c, product)
	return nil
}
