package extract

import "maps"

// A party whose order was taken sees its own fill in its records, never the taker's other picks.
func init() {
	maps.Copy(audiences, map[string]audience{
		"PlaceOrder": senderOnly, "TakeOrders": senderOnly, "OfferBlock": named("To"), "AcceptBlock": senderOnly,
		"Bid": senderOnly, "RemoveOrder": named("Party"), "ScheduleBidding": everybody, "AnnounceAuction": everybody,
	})
}
