package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// venuesSince is the first protocol version in which each exchange has its own hours, restrictions, totals and alerts.
const venuesSince = 4

// venue is one of the two markets that share the trading day, the order book, money and settlement. See ADR 066 and 082.
type venue struct {
	// name is stored in keys and shown in queries.
	name string
	// exchange supervises the market and receives its fees.
	exchange tx.Role
	// all stands for all its instruments in a suspension or an extension.
	all string
	// exchangeName and registryName are part of refusals and of a day's differences, so they never change.
	exchangeName, registryName string
	// methods are the names under which its hours are set; the first is that of listed trading.
	methods []string
	// extensions is the key range of its extended hours.
	extensions byte
	// The names of its parameters, and the prefix of those of its alerts.
	leastListed, leastBlock, listedLimit, buyFee, sellFee, payee, grace, alerts string
	// The grounds on which a sweep ends a party's sales, or all its orders, in this market alone.
	owing, removed, restricted grounds
}

var (
	allowanceMarket = &venue{
		name: "allowance", exchange: tx.Exchange, exchangeName: "exchange", registryName: "registry",
		methods: []string{hoursListed, hoursBlock, hoursBidding}, extensions: rangeExtension,
		leastListed: "order.listed.least", leastBlock: parameterBlockLeast, listedLimit: parameterListedLimit,
		buyFee: "fee.allowance.buy", sellFee: "fee.allowance.sell", payee: "fee.allowance.account",
		grace: "outage.grace", alerts: "alert.",
		owing: groundOwing, removed: groundRemoved, restricted: groundBarred,
	}
	ccerMarket = &venue{
		name: "ccer", exchange: tx.CCERExchange, all: "CCER.*", exchangeName: "CCER exchange", registryName: "CCER registry",
		methods: []string{hoursCCER}, extensions: rangeCCERExtension,
		leastListed: "ccer.listed.least", leastBlock: "ccer.block.least", listedLimit: product.ParameterListedLimit,
		buyFee: "fee.ccer.buy", sellFee: "fee.ccer.sell", payee: "fee.ccer.account",
		grace: "outage.ccer.grace", alerts: "alert.ccer.",
		owing: groundCompensating, removed: groundRemovedCCER, restricted: groundBarredCCER,
	}
	venues = []*venue{allowanceMarket, ccerMarket}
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

// ownVenue is the market of the exchange or the registry that sent the transaction.
func ownVenue(x *rule.Tx) *venue {
	if x.Asker.Role == tx.CCERExchange || x.Asker.Role == tx.CCERRegistry {
		return ccerMarket
	}
	return allowanceMarket
}

// governedBy is the market whose hours, totals and alert thresholds apply to v. Before venuesSince, CCER had none.
func (v *venue) governedBy(x *rule.Tx) *venue {
	if x.Version < venuesSince {
		return allowanceMarket
	}
	return v
}

// runsCCERBook reports whether the CCER book has a say in when a day opens and closes.
func runsCCERBook(x *rule.Tx, day tx.Day) bool {
	return x.Version >= venuesSince && ledgerRuns(x, parameterEngineCCER, day)
}
