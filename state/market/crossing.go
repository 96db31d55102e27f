package market

import (
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A trader's own orders do not cross: a third party could take both, and the trader would lose the difference.

// maxCrossed is how many resting orders the check looks at. A listed order crosses none, unless
// listed.crossing is `stand`.
const maxCrossed = 1000

const rangeOfferPrices byte = 0xd5

var crossingRecords = []rule.Record{
	{Range: rangeOfferPrices, Name: "prices of a party's public offers", Key: "day party instrument side", Value: "8 bytes each"},
}

// checkNotCrossed refuses a listed order or a public offer that meets one of either kind of its trader.
func checkNotCrossed(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	if !mayCross(x, r) {
		return nil
	}
	if n := checkOwnListed(x, r); n != nil {
		return n
	}
	return checkOwnOffers(x, r)
}

func isPublic(offer *tx.OrderRecord) bool { return offer.To == "" && offer.Answers == 0 }

// mayCross reports whether an order counts for that check. CCER have a stricter rule, and orders from before version 4,
// which record no keys, were not checked.
func mayCross(x *rule.Tx, r *tx.OrderRecord) bool {
	return len(r.Keys) > 0 && isPublic(r) && venueOf(x, r.Instrument) == allowanceMarket
}

func checkOwnListed(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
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

func offerPrices(x *rule.Tx, r *tx.OrderRecord, side tx.Side) (*rule.Cell, []int64) {
	c := x.At(append(rule.DayKey(x.Key(), rangeOfferPrices, r.Day), r.Party+"\x00"+r.Instrument+"\x00"+sideName(side)...))
	return c, decodeNumbers(c.Value)
}

func checkOwnOffers(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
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
	if !mayCross(x, r) {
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
