package locks

import (
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// FinalSince is the first protocol version in which a matched trade always settles. See ADR 082.
const FinalSince = 4

// Auction is the seller under which auctioned units are counted. They exist only once they are delivered.
const Auction = ""

const rangeSold byte = 0xd1

func soldCell(x *rule.Tx, party, instrument string) *rule.Cell {
	return x.At(rule.KeyOf2(x.Key(), rangeSold, party, instrument))
}

// Sold is how many of a holding's locked units are sold and not yet delivered. It is 0 before FinalSince.
func Sold(x *rule.Tx, party, instrument string) tx.Tonnes {
	if x.Version < FinalSince {
		return 0
	}
	return tx.Tonnes(soldCell(x, party, instrument).Number())
}

// AddSold counts a sale, or with negative tonnes its delivery.
func AddSold(x *rule.Tx, party, instrument string, tonnes tx.Tonnes) {
	book.Add(x, soldCell(x, party, instrument), int64(tonnes))
}

// FitsSupply reports whether so many more units can be issued, beside those that auctions have yet to deliver.
func FitsSupply(x *rule.Tx, instrument string, tonnes tx.Tonnes) bool {
	_, s := book.SupplyOf(x, instrument)
	return book.Fits(s.BroughtForward, s.Issued, int64(Sold(x, Auction, instrument)), int64(tonnes))
}
