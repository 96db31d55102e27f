// Package market is the trading day: orders, trades, bidding sessions, suspensions, and settlement at the close.
// An outside exchange can match and report trades, or the ledger matches them itself: see engine.go.
package market

import (
	"slices"

	"carbonledger/state/rule"
)

// Subject is what the engine is told of this package.
var Subject = rule.Subject{
	Rules: slices.Concat(marketRules, orderRules, tradeRules, biddingRules, suspendRules, reconcileRules,
		listedRules, bulkRules, scheduleRules, bidRules, auctionRules, rescheduleRules, extensionRules,
		applicationRules, amendRules, cancelRules, instrumentRules, withdrawRules, sealedBidRules, keeperRules),
	Parameters: slices.Concat(orderParameters, biddingParameters, marketParameters, hoursParameters,
		engineParameters, directParameters, listedParameters, scheduleParameters, auctionParameters, alertParameters,
		extensionParameters, applicationParameters, amendParameters, ccerParameters, feeParameters, graceParameters,
		sealParameters),
	Records: slices.Concat(marketRecords, orderRecords, tradeRecords, settlementRecords, biddingRecords, suspendRecords,
		scheduleRecords, bookRecords, feedRecords, directRecords, bidRecords, auctionRecords, bulkRecords, extensionRecords,
		indexRecords, adoptionRecords, applicationRecords, eventRecords, feeRecords, ccerRecords, breakRecords, queueRecords,
		finalRecords, activationRecords, lapseRecords, crossingRecords, outsideRecords, overdueRecords, phaseRecords,
		envelopeRecords),
	Open: open, Opened: opened, Timer: timer, Business: business,
}
