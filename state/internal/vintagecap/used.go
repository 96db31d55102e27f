package vintagecap

import (
	"encoding/binary"
	"iter"
	"math"
	"math/bits"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeUsed   byte = 0xe0
	usedNumbers      = "allocations allocated_high allocated_low auctioned_high auctioned_low opening"
)

// used is what a vintage's records add up to.
type used struct {
	// allocations counts the records of allocations.
	allocations          int64
	allocated, auctioned sum
	// opening is the year's total of an opening position that brought no allocations of the vintage.
	opening int64
}

// sum has 128 bits, because nothing bounds the tonnes that auctions announce.
type sum struct{ high, low int64 }

func (s *sum) add(tonnes tx.Tonnes) {
	low, carry := bits.Add64(uint64(s.low), uint64(tonnes), 0)
	s.high += int64(carry) + int64(tonnes>>63)
	s.low = int64(low)
}

// tonnes returns the nearest number from 0 to the greatest of 63 bits.
func (s sum) tonnes() tx.Tonnes {
	switch {
	case s.high < 0:
		return 0
	case s.high > 0 || s.low < 0:
		return math.MaxInt64
	}
	return tx.Tonnes(s.low)
}

func (s sum) exceeds(other sum) bool {
	return s.high > other.high || s.high == other.high && uint64(s.low) > uint64(other.low)
}

func (u used) exceeds(other used) bool {
	return u.allocated.exceeds(other.allocated) || u.auctioned.exceeds(other.auctioned)
}

func usedCell(x *rule.Tx, vintage tx.Year) *rule.Cell {
	return x.At(rule.YearKey(nil, rangeUsed, vintage))
}

func vintageOf(c *rule.Cell) tx.Year { return tx.Year(binary.BigEndian.Uint32([]byte(c.Key[1:]))) }

func decodeUsed(b []byte) (u used) {
	rule.Numbers(b, &u.allocations, &u.allocated.high, &u.allocated.low, &u.auctioned.high, &u.auctioned.low, &u.opening)
	return u
}

func (u used) encode() []byte {
	return rule.AppendNumbers(nil, u.allocations, u.allocated.high, u.allocated.low, u.auctioned.high, u.auctioned.low, u.opening)
}

// part is what one record uses of a vintage.
type part struct {
	vintage              tx.Year
	allocations          int64
	allocated, auctioned tx.Tonnes
}

// sources returns the ranges whose records have a part, in ascending order.
func sources() [3]byte {
	return [3]byte{rule.RangeOf[tx.BiddingSession](), rule.RangeOf[tx.Allocation](), rule.RangeOf[tx.AllocationCut]()}
}

func partOf(chain *rule.Chain, r byte, value []byte) part {
	if len(value) == 0 {
		return part{}
	}
	switch r {
	case rule.RangeOf[tx.Allocation](): // a successor's includes those of the firms that merged into it
		var a tx.Allocation
		rule.Decode(value, &a)
		return part{vintage: chain.Instrument[a.Instrument].Vintage, allocations: 1, allocated: Allocated(&a)}
	case rule.RangeOf[tx.AllocationCut]():
		var c tx.AllocationCut
		rule.Decode(value, &c)
		return part{vintage: c.Year, allocated: -c.Withheld}
	}
	var s tx.BiddingSession
	rule.Decode(value, &s)
	if !s.Auction {
		return part{}
	}
	return part{vintage: chain.Instrument[s.Instrument].Vintage, auctioned: Auctioned(&s)}
}

// Allocated is the newest stage of an allocation with its adjustments, before a cut.
func Allocated(a *tx.Allocation) tx.Tonnes {
	tonnes := a.PreTonnes
	if a.Final {
		tonnes = a.FinalTonnes
	}
	return max(0, book.Capped(tonnes, max(0, a.Adjusted))+min(0, a.Adjusted))
}

// Auctioned is what an auction has announced, and after its end what it has sold.
func Auctioned(s *tx.BiddingSession) tx.Tonnes {
	if s.Concluded {
		return s.Sold
	}
	return s.Tonnes
}

// add counts a part once, or with the sign -1 takes it out.
func add(x *rule.Tx, p part, sign int64) {
	if p.vintage == 0 {
		return
	}
	c := usedCell(x, p.vintage)
	u := decodeUsed(c.Value)
	x.Set(c, u.with(p, sign).encode())
}

func (u used) with(p part, sign int64) used {
	u.allocations += sign * p.allocations
	u.allocated.add(tx.Tonnes(sign) * p.allocated)
	u.auctioned.add(tx.Tonnes(sign) * p.auctioned)
	return u
}

// Compare reports each vintage whose counter differs from the sum of its records. It scans each source once, and none
// while the ledger has no complete count.
func Compare(x *rule.Tx, scan func(prefix []byte) iter.Seq2[[]byte, []byte], broken func(string, ...any)) {
	if counted(x) != everything {
		return
	}
	sums := map[tx.Year]used{}
	for _, r := range sources() {
		for _, value := range scan([]byte{r}) {
			p := partOf(x.Chain, r, value)
			sums[p.vintage] = sums[p.vintage].with(p, 1)
		}
	}
	for _, i := range x.Chain.Instruments {
		have := decodeUsed(usedCell(x, i.Vintage).Value)
		want := sums[i.Vintage]
		want.opening = have.opening
		if have != want {
			broken("%s: %d allocations come to %d t and the auctions to %d t, the cap counts %d with %d t and %d t", i.Code,
				want.allocations, want.allocated.tonnes(), want.auctioned.tonnes(),
				have.allocations, have.allocated.tonnes(), have.auctioned.tonnes())
		}
	}
}
