package market

import (
	"cmp"
	"slices"
	"strconv"

	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
)

// Bids are ranked by an external merge sort after the slot. A structure that each Bid kept sorted would show the
// other prices in that Bid's work.

const (
	// bidsPerRun is how many orders of a session one step reads and sorts.
	bidsPerRun     = 128
	rankedBidBytes = 24
	// priceRankedBid is decoding and sorting one bid, which no cache holds.
	priceRankedBid meter.Work = 10_000
)

// rankedBid is an open bid. entry is its number in the session, which follows the order of arrival.
type rankedBid struct{ price, tonnes, entry int64 }

// run is a stored list of bids, best first. Earlier runs have earlier bids.
type run struct {
	// best is the price of its first bid. price is that of the bid at position, or 0 at the end.
	best, position, price int64
	// cell is nil until this part needs the record.
	cell *rule.Cell
}

func runCell(x *rule.Tx, index int) *rule.Cell { return backlog.Progress(x, "run"+strconv.Itoa(index)) }

// ranking yields the bids of its runs by price, then by time.
type ranking []run

// add stores bids, which are in their order of arrival, as a run.
func (r *ranking) add(x *rule.Tx, bids []rankedBid) {
	if len(bids) == 0 {
		return
	}
	x.Meter.Add(priceRankedBid * meter.Work(len(bids)))
	slices.SortStableFunc(bids, func(a, b rankedBid) int { return cmp.Compare(b.price, a.price) })
	value := x.Room(rankedBidBytes * len(bids))[:0]
	for _, b := range bids {
		value = rule.AppendNumbers(value, b.price, b.tonnes, b.entry)
	}
	*r = append(*r, run{best: bids[0].price, price: bids[0].price})
	x.Set(runCell(x, len(*r)-1), value)
}

// next returns the best bid that is left. In the last pass, it removes each run after its last bid.
func (r ranking) next(x *rule.Tx, lastPass bool) (b rankedBid, ok bool) {
	x.Meter.Add(meter.Comparison * meter.Work(len(r)))
	at := -1
	for i := range r {
		if r[i].price > b.price {
			at, b.price = i, r[i].price
		}
	}
	if at < 0 {
		return b, false
	}
	from := &r[at]
	if from.cell == nil {
		from.cell = runCell(x, at)
	}
	rest := from.cell.Value[from.position*rankedBidBytes:]
	rule.Numbers(rest[:rankedBidBytes], &b.price, &b.tonnes, &b.entry)
	from.position, from.price = from.position+1, 0
	if rest = rest[rankedBidBytes:]; len(rest) > 0 {
		from.price = rule.Number(rest[:8])
	} else if lastPass {
		x.Set(from.cell, nil)
	}
	return b, true
}

// rewind starts another pass.
func (r ranking) rewind() {
	for i := range r {
		r[i].position, r[i].price = 0, r[i].best
	}
}
