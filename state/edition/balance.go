package edition

import (
	"math/big"
	"math/bits"
	"slices"

	"carbonledger/tx"
)

// line is a facility that counts for the balance point.
type line struct {
	tonnes    tx.Tonnes
	intensity *big.Rat
	// scaled is the intensity times the common denominator of all lines.
	scaled *big.Int
}

// sortedLines returns the facilities that count by rising intensity, and the common denominator of the intensities.
func (e *Edition) sortedLines(results []tx.FacilityYear) (lines []line, scale *big.Int) {
	scale = big.NewInt(1)
	var rest big.Int
	for _, r := range results {
		intensity, ok := e.parseNumber(ValueOf(r.Values, "intensity"))
		if !ok || intensity.Sign() <= 0 || r.Tonnes <= 0 || ValueOf(r.Values, "special") == "yes" {
			continue
		}
		e.charge(lineWork, 1+scale.BitLen()/512)
		if d := intensity.Denom(); rest.Rem(scale, d).Sign() != 0 {
			scale.Mul(scale, rest.Quo(d, rest.GCD(nil, nil, scale, d)))
		}
		lines = append(lines, line{tonnes: r.Tonnes, intensity: intensity})
	}
	e.charge(lineWork, len(lines)*(1+scale.BitLen()/512))
	for i := range lines {
		l := &lines[i]
		l.scaled = new(big.Int).Mul(rest.Quo(scale, l.intensity.Denom()), l.intensity.Num())
	}
	slices.SortFunc(lines, func(a, b line) int { return a.scaled.Cmp(b.scaled) })
	return lines, scale
}

// Balance returns the least intensity at which the facilities' allowances equal their emissions before rounding: exact,
// and rounded half up to four decimals. count is how many facilities it rests on; with none there is no point.
func (e *Edition) Balance(results []tx.FacilityYear) (exact *big.Rat, point string, count int) {
	lines, scale := e.sortedLines(results)
	if count = len(lines); count == 0 {
		return nil, "", 0
	}
	size := 1 + scale.BitLen()/2048
	e.charge(searchWork, bits.Len(uint(count))*size*size)
	// Both hold the sums over the lines before an index.
	emitted, weighted := make([]big.Int, count+1), make([]big.Int, count+1)
	var n big.Int
	for i, l := range lines {
		emitted[i+1].Add(&emitted[i], n.SetInt64(int64(l.tonnes)))
		weighted[i+1].Add(&weighted[i], n.Mul(&n, l.scaled))
	}
	sum := func(sums []big.Int, from, to int) *big.Rat { return new(big.Rat).SetInt(n.Sub(&sums[to], &sums[from])) }
	linesBelow := func(intensity *big.Rat) int {
		i, _ := slices.BinarySearchFunc(lines, intensity, func(l line, than *big.Rat) int { return l.intensity.Cmp(than) })
		return i
	}
	// A line gets the least up to the point intensity/above, and the most from intensity/below on. These are its edges.
	slope, limit := e.table["intensity.slope"], e.table["intensity.cap"]
	band := new(big.Rat).Quo(limit, slope)
	above, below := new(big.Rat).Add(whole(1), band), new(big.Rat).Sub(whole(1), band)
	// Just below a point p, allowances less emissions are b - a/p. They are continuous and never fall as p rises.
	terms := func(p *big.Rat) (a, b *big.Rat) {
		from, to := linesBelow(new(big.Rat).Mul(p, below)), linesBelow(new(big.Rat).Mul(p, above))
		a, b = sum(weighted, from, to), sum(emitted, from, to)
		outside := new(big.Rat).Sub(sum(emitted, 0, from), sum(emitted, to, count))
		return a.Quo(a.Mul(a, slope), new(big.Rat).SetInt(scale)), b.Add(b.Mul(b, slope), outside.Mul(outside, limit))
	}
	var edges []*big.Rat // of each kind, the first at which the difference is not negative
	for _, divisor := range []*big.Rat{above, below} {
		if i, _ := slices.BinarySearchFunc(lines, divisor, func(l line, divisor *big.Rat) int {
			edge := new(big.Rat).Quo(l.intensity, divisor)
			a, b := terms(edge)
			return b.Cmp(a.Quo(a, edge))
		}); i < count {
			edges = append(edges, new(big.Rat).Quo(lines[i].intensity, divisor))
		}
	}
	// The difference is negative at the edge before and not at this one, so some line is inside and b is above 0.
	a, b := terms(slices.MinFunc(edges, (*big.Rat).Cmp))
	exact = a.Quo(a, b)
	return exact, exact.FloatString(4), count
}
