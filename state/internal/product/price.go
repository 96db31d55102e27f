// Package product has the trading rules of CCER, which the ledger's order book shares with an outside exchange.
package product

import (
	"math"
	"math/big"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The parameters of the trading rules. Package ccer declares them.
const (
	ParameterTurnDays    = "ccer.turn.days"
	ParameterListedLimit = "ccer.limit.listed"
	ParameterBlockLimit  = "ccer.limit.block"
)

// CheckPrice checks a price against today's limits of a product.
func CheckPrice(x *rule.Tx, p *tx.Product, method tx.TradeKind, price tx.Fen) *tx.Rejection {
	base := BasePrice(p, x.Today())
	if base == 0 {
		return rule.About(tx.NoBasePrice, p.Batch)
	}
	if low, high := PriceLimits(x, base, method); price < low || price > high {
		return rule.Counted(tx.PriceOutOfLimit, p.Batch, min(max(price, low), high), price)
	}
	return nil
}

// RecordTrade enters a trade into the five-day rule, the next base price and the bulletins. It moves no units.
func RecordTrade(x *rule.Tx, o *tx.RecordCCERTrade) {
	c, product := book.ProductNamed(x, o.Batch)
	if c.Exists() {
		noteTurn(x, o)
	}
	if c.Exists() && o.Method == tx.Listed {
		AddListed(product, x.Today(), o.Tonnes, o.Price)
		x.SetMessage(c, product)
	}
	addToBulletins(x, product, o)
}

// whole reads a sum of a product's listed trades, which may exceed 64 bits.
func whole(digits string) *big.Int {
	n, _ := new(big.Int).SetString("0"+digits, 10)
	return n
}

// BasePrice is the weighted mean of the listed trades on the last earlier day that had any, rounded half up, or else
// the first base price. It is 0 while the product cannot be traded.
func BasePrice(p *tx.Product, day tx.Day) tx.Fen {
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

// AddListed adds a listed trade to the sums from which the next base price follows.
func AddListed(p *tx.Product, day tx.Day, tonnes tx.Tonnes, price tx.Fen) {
	if p.ListedDay != day {
		p.BasePrice, p.ListedDay, p.ListedTonnes, p.ListedFen = BasePrice(p, day), day, "", ""
	}
	t, fen := big.NewInt(int64(tonnes)), big.NewInt(int64(price))
	p.ListedFen = fen.Add(fen.Mul(fen, t), whole(p.ListedFen)).String()
	p.ListedTonnes = t.Add(t, whole(p.ListedTonnes)).String()
}

// PriceLimits returns today's lowest and highest price. The distance from the base price is rounded down.
func PriceLimits(x *rule.Tx, base tx.Fen, method tx.TradeKind) (low, high tx.Fen) {
	limit := ParameterBlockLimit
	if method == tx.Listed {
		limit = ParameterListedLimit
	}
	distance := tx.Fen(x.ShareOn(limit, x.Today()).Of(int64(base)))
	return max(1, base-distance), Capped(base, distance)
}

// Capped adds two amounts that are not negative, and stops at the largest number.
func Capped(a, b tx.Fen) tx.Fen { return min(a, math.MaxInt64-b) + b }

// Bulletin reads a day's bulletin of a batch, or with "" that of all batches.
func Bulletin(x *rule.Tx, day tx.Day, batch string) (*rule.Cell, *tx.CCERBulletin) {
	return rule.Read[tx.CCERBulletin](x, append(rule.DayKey(x.Key(), rule.RangeOf[tx.CCERBulletin](), day), batch...))
}

func addToBulletins(x *rule.Tx, product *tx.Product, o *tx.RecordCCERTrade) {
	amount, fits := tx.Amount(o.Tonnes, o.Price)
	if !fits {
		amount = math.MaxInt64
	}
	for _, batch := range []string{o.Batch, ""} {
		c, b := Bulletin(x, x.Today(), batch)
		b.Day, b.Batch, b.Trades = x.Today(), batch, b.Trades+1
		if o.Method == tx.Listed {
			b.ListedTonnes, b.ListedAmount = book.Capped(b.ListedTonnes, o.Tonnes), Capped(b.ListedAmount, amount)
		} else {
			b.BlockTonnes, b.BlockAmount = book.Capped(b.BlockTonnes, o.Tonnes), Capped(b.BlockAmount, amount)
		}
		if batch == "" {
			countTraders(x, b, product, o)
		} else if x.Version >= 4 {
			b.BasePrice = BasePrice(product, b.Day)
		}
		x.SetMessage(c, b)
	}
}

func countTraders(x *rule.Tx, b *tx.CCERBulletin, product *tx.Product, o *tx.RecordCCERTrade) {
	c, p := rule.Read[tx.Project](x, rule.AppendNumbers([]byte{rule.RangeOf[tx.Project]()}, int64(product.Project)))
	if c.Exists() && x.Version >= 3 {
		p.Owner = x.Successor(p.Owner)
	}
	if p.Owner == o.Seller {
		b.SoldByOwners = book.Capped(b.SoldByOwners, o.Tonnes)
	}
	for _, party := range []string{o.Seller, o.Buyer} {
		if c, _, _ := lastTrades(x, party, ""); !c.Exists() {
			x.Set(c, rule.AppendNumbers(nil, 0, 0))
			b.NewTraders++
		}
	}
}
