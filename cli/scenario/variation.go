package scenario

import (
	"math"
	"math/rand/v2"
	"slices"

	"carbonledger/tx"
)

// vary moves the closes between the points of the path by a random walk that returns to the line at each point. It
// uses integers only, so that a seed gives the same prices on every machine.
func (p *prices) vary(line []tx.Fen, random *rand.Rand) []tx.Fen {
	closes, most := slices.Clone(line), int64(p.f.Invented.DailyVariation)
	if most == 0 {
		return closes
	}
	for from := 0; from < len(line); {
		// The walk goes up to the next point of the path, or to the end of the year.
		var walk []int64
		for away, pinned := int64(0), false; !pinned && from+len(walk) < len(line); {
			_, pinned = p.path[from+len(walk)]
			away = away*9/10 + random.Int64N(most+1) - random.Int64N(most+1)
			walk = append(walk, away)
		}
		for k, away := range walk {
			away -= walk[len(walk)-1] * int64(k+1) / int64(len(walk))
			i := from + k
			if low, high := p.bounds(line, i); low <= line[i] && line[i] <= high { // an extreme itself stays
				closes[i] = reflected(line[i]+tx.Fen(away), low, high)
			}
		}
		from += len(walk)
	}
	return closes
}

// bounds are the closes that a day may have without changing a published extreme, which the line already meets.
func (p *prices) bounds(line []tx.Fen, day int) (low, high tx.Fen) {
	t := &p.f.Trading
	low, high = 1, math.MaxInt32
	keep := func(keepLow, keepHigh bool, within func(tx.Day) bool) {
		least, most := tx.Fen(math.MaxInt32), tx.Fen(0)
		for i, price := range line {
			if within(p.days[i]) {
				least, most = min(least, price), max(most, price)
			}
		}
		if keepLow {
			low = max(low, least+1)
		}
		if keepHigh {
			high = min(high, most-1)
		}
	}
	keep(t.CloseLow != nil, t.CloseHigh != nil || t.Peak != nil, func(tx.Day) bool { return true })
	if fourth := func(d tx.Day) bool { return month(d) >= 9 }; fourth(p.days[day]) {
		keep(t.FourthQuarterCloseLow != nil, t.FourthQuarterCloseHigh != nil, fourth)
	}
	if c := t.FirstCloseAbove; c != nil && c.Yuan != nil && p.days[day] < c.Day.Day() {
		high = min(high, fenOf(c.Yuan))
	} else if c != nil && p.days[day] == c.Day.Day() {
		low = line[day]
	}
	return low, high
}

// reflected folds a price back into a range, so that prices do not pile up at its ends.
func reflected(price, low, high tx.Fen) tx.Fen {
	switch {
	case price < low:
		return min(high, 2*low-price)
	case price > high:
		return max(low, 2*high-price)
	}
	return price
}
