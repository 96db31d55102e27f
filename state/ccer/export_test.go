package ccer

// The functions that the rules call, for the vectors.
var (
	LastCommentDay   = lastCommentDay
	TradingDaysAfter = tradingDaysAfter
	CheckBuilt       = checkBuilt
	CheckProduced    = checkProduced
	AddListed        = addListed
	BasePrice        = basePrice
	PriceLimits      = priceLimits
)

const (
	ParameterTurnDays = parameterTurnDays
)
