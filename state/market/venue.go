package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// venue is one of the two markets that share the trading day, the order book, money and settlement. See ADR 066.
type venue struct {
	// name is stored in keys and shown in queries.
	name string
	// exchange supervises the market and receives its fees.
	exchange tx.Role
	// all stands for all its instruments in a suspension.
	all string
	// The names of its parameters.
	leastListed, leastBlock, listedLimit, buyFee, sellFee, payee string
	// The grounds on which a sweep ends a party's sales, or all its orders, in this market alone.
	owing, removed grounds
}

var (
	allowanceMarket = &venue{
		name: "allowance", exchange: tx.Exchange, owing: groundOwing, removed: groundRemoved,
		leastListed: "order.listed.least", leastBlock: parameterBlockLeast, listedLimit: parameterListedLimit,
		buyFee: "fee.allowance.buy", sellFee: "fee.allowance.sell", payee: "fee.allowance.account",
	}
	ccerMarket = &venue{
		name: "ccer", exchange: tx.CCERExchange, all: "CCER.*", owing: groundCompensating, removed: groundRemovedCCER,
		leastListed: "ccer.listed.least", leastBlock: "ccer.block.least", listedLimit: product.ParameterListedLimit,
		buyFee: "fee.ccer.buy", sellFee: "fee.ccer.sell", payee: "fee.ccer.account",
	}
)

// exchanges and exchangesSince are the roles of an operation with which each exchange supervises its own market.
var (
	exchanges      = []tx.Role{tx.Exchange, tx.CCERExchange}
	exchangesSince = map[tx.Role]uint32{tx.CCERExchange: asset.Since}
)

func venueOf(x *rule.Tx, instrument string) *venue {
	if book.IsCCER(x, instrument) {
		return ccerMarket
	}
	return allowanceMarket
}

// ownVenue is the market of the exchange that sent the transaction.
func ownVenue(x *rule.Tx) *venue {
	if x.Asker.Role == tx.CCERExchange {
		return ccerMarket
	}
	return allowanceMarket
}
