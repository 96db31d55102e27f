package market

import (
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A trader's own orders do not cross: a third party could take both, and the trader would lose the difference.

const crossingSince = 4

// maxCrossed is how many resting orders the check looks at. Only listed.crossing `stand` lets so many be crossed.
const maxCrossed = 1000

const rangeOfferPrices byte = 0xd5

var crossingRecords = []rule.Record{
	{Range: rangeOfferPrices, Name: "prices of a party's public offers", Key: "day party instrument side", Value: "8 bytes each"},
}

// checkOwnListed refuses a listed order of allowances that meets one of its trader's. CCER have a stricter rule.
func checkOwnListed(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	if x.Version < crossingSince || venueOf(x, r.Instrument) == ccerMarket {
		return nil
	}
	other, searched := sideOf(x, r.Instrument, r.Side.Opposite()), 0
	for price := range other.prices() {
		if other.better(r.LimitPrice, price) {
			break
		}
		q := queue{r.Instrument, other.side, price}
		for number := q.at(x, 0).next; number != 0; number = q.at(x, number).next {
			searched++
			if searched > maxCrossed {
				return nil
			}
			if _, own := orderOfDay(x, r.Day, number); own.Party == r.Party && !hasLapsed(x, &own) {
				return rule.Counted(tx.OwnOrderCrossed, own.Reference, price, r.LimitPrice)
			}
		}
	}
	return nil
}

func isPublic(offer *tx.OrderRecord) bool { return offer.To == "" && offer.Answers == 0 }

// hasOfferPrice reports whether an offer counts for crossing. Those of version 3 have no keys, and were never entered.
func hasOfferPrice(x *rule.Tx, offer *tx.OrderRecord) bool {
	return isPublic(offer) && len(offer.Keys) > 0 && venueOf(x, offer.Instrument) == allowanceMarket
}

func offerPrices(x *rule.Tx, r *tx.OrderRecord, side tx.Side) (*rule.Cell, []int64) {
	c := x.At(append(rule.DayKey(x.Key(), rangeOfferPrices, r.Day), r.Party+"\x00"+r.Instrument+"\x00"+sideName(side)...))
	return c, decodeNumbers(c.Value)
}

// checkOwnOffers refuses a public block offer that meets one of its trader's public offers.
func checkOwnOffers(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	if !hasOfferPrice(x, r) {
		return nil
	}
	other := bookSide{side: r.Side.Opposite()}
	_, prices := offerPrices(x, r, other.side)
	for _, price := range prices {
		if !other.better(r.LimitPrice, tx.Fen(price)) {
			return rule.Counted(tx.OwnOrderCrossed, "block offer of "+r.Instrument, price, r.LimitPrice)
		}
	}
	return nil
}

// noteOfferPrice enters the price of an offer that has been made, or removes that of one that has ended.
func noteOfferPrice(x *rule.Tx, r *tx.OrderRecord) {
	if !hasOfferPrice(x, r) {
		return
	}
	c, prices := offerPrices(x, r, r.Side)
	if r.State == tx.OrderOpen {
		prices = append(prices, int64(r.LimitPrice))
	} else if i := slices.Index(prices, int64(r.LimitPrice)); i >= 0 {
		prices = slices.Delete(prices, i, i+1)
	}
	x.Set(c, rule.AppendNumbers(nil, prices...))
}
