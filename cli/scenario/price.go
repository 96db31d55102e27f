package scenario

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"carbonledger/tx"
)

// limit of a listed price away from the instrument's previous close: a tenth.
// The ledger checks it; here it says early which point of the path to move.
const listedLimit = 10

// dayPrice is how the instruments trade on a day.
type dayPrice struct {
	// previous close and close of each instrument.
	previous, close []tx.Fen
	// listed says which instruments have listed trades.
	listed []bool
	// bulletin is the published one, if any; first are then the prices, in
	// order, at which the bulletin's instrument trades before it trades at its
	// mean.
	bulletin *Bulletin
	first    []tx.Fen
}

// prices finds closes for every instrument and day such that the composite is
// what was published.
type prices struct {
	f    *File
	days []tx.Day
	// weights of the instruments, and the indices of the obligation year's own vintage and of the
	// bulletins' instrument.
	weights      []int64
	own, carrier int
	// start is each instrument's close at the end of the year before.
	start []tx.Fen
	all   []dayPrice
	// composite by index of the day: a point of the path.
	path map[int]tx.Fen
	// eve holds, for the day before a bulletin, the close of the bulletin's
	// instrument and of the others.
	eve map[int][2]tx.Fen
}

func (f *File) prices(days []tx.Day, start []tx.Fen, random *rand.Rand) ([]dayPrice, error) {
	p := &prices{f: f, days: days, start: start, path: map[int]tx.Fen{}, eve: map[int][2]tx.Fen{}, all: make([]dayPrice, len(days)), own: f.own(), carrier: -1}
	older := int64(0)
	for i, code := range f.Instruments {
		p.weights = append(p.weights, f.Invented.Weights[code])
		if i != p.own {
			older += p.weights[i]
		}
		if code == f.Invented.BulletinInstrument {
			p.carrier = i
		}
	}
	if older == 0 {
		return nil, fmt.Errorf("invented.weights: an older vintage needs a weight")
	}
	if err := p.points(); err != nil {
		return nil, err
	}
	for i := range f.Bulletins {
		if err := p.pin(&f.Bulletins[i]); err != nil {
			return nil, err
		}
	}
	return p.all, p.walk(random)
}

func fenOf(f *Figure) tx.Fen { return tx.Fen(f.span(100).middle()) }

// points collects the composite closes that are given; a published one wins
// over an invented one.
func (p *prices) points() error {
	given := slices.Clone(p.f.Invented.Path)
	given = append(given, p.f.Trading.Closes...)
	if p.f.Trading.Peak != nil {
		given = append(given, *p.f.Trading.Peak)
	}
	for _, c := range given {
		i, err := exactly(p.days, c.Day.Day(), "trading.closes, trading.peak, invented.path")
		if err != nil {
			return err
		}
		p.path[i] = fenOf(c.Yuan)
	}
	return nil
}

// weight of an instrument on a day: none before it is traded.
func (p *prices) weight(i, day int) int64 {
	if i == p.own && !p.live(day) {
		return 0
	}
	return p.weights[i]
}

// composite is Σ weight × price ÷ Σ weight, half up to a fen.
func (p *prices) composite(day int, price []tx.Fen) tx.Fen {
	var sum, all int64
	for i := range p.weights {
		w := p.weight(i, day)
		sum, all = sum+w*int64(price[i]), all+w
	}
	return halfUp(sum, all)
}

// halfUp is n/d rounded half up, for n ≥ 0 and d > 0.
func halfUp(n, d int64) tx.Fen { return tx.Fen((2*n + d) / (2 * d)) }

// solve finds the price of the instruments in which that makes the day's composite the given one;
// the others keep theirs.
func (p *prices) solve(day int, price []tx.Fen, in func(int) bool, composite tx.Fen) (tx.Fen, bool) {
	var weight, rest, all int64
	for i := range p.weights {
		w := p.weight(i, day)
		if all += w; in(i) {
			weight += w
		} else {
			rest += w * int64(price[i])
		}
	}
	if weight == 0 {
		return 0, false
	}
	at := func(x tx.Fen) tx.Fen { return halfUp(rest+weight*int64(x), all) }
	x := tx.Fen((int64(composite)*all - rest) / weight)
	for x -= 3; x > 0 && at(x) < composite; {
		x++
	}
	return x, x > 0 && at(x) == composite
}

func (p *prices) others(i int) bool { return i != p.carrier }

// live says whether the obligation year's own vintage is listed on a day.
func (p *prices) live(day int) bool {
	return day >= 0 && p.days[day] >= p.f.Invented.OwnVintageListedFrom.Day()
}

// pin makes a published bulletin come out. On that day only one instrument, the
// carrier, has listed trades: its mean is the published one, so the others'
// closes, which are those of the day before, follow from the published close;
// and open, high and low are those of the carrier's first trades.
func (p *prices) pin(b *Bulletin) error {
	i, err := exactly(p.days, b.Day.Day(), "bulletins")
	if err != nil {
		return err
	}
	if i == 0 {
		return fmt.Errorf("bulletins: %s: one on the year's first trading day cannot be played: prices are set up the day before", b.Day.Day())
	}
	mean := halfUp(b.ListedYuan.span(100).middle(), b.ListedTonnes.span(1).middle())
	price := make([]tx.Fen, len(p.weights))
	price[p.carrier] = mean
	rest, ok := p.solve(i, price, p.others, fenOf(b.Close))
	if !ok {
		return fmt.Errorf("bulletins: %s: no price of the other instruments gives the close %s; change invented.weights", b.Day.Day(), b.Close)
	}
	for k := range price {
		if p.others(k) {
			price[k] = rest
		}
	}
	d := &p.all[i]
	*d = dayPrice{bulletin: b, close: slices.Clone(price), listed: make([]bool, len(price))}
	d.listed[p.carrier] = true
	for _, target := range []*Figure{b.Open, b.Low, b.High} {
		x, ok := p.solve(i, price, func(k int) bool { return k == p.carrier }, fenOf(target))
		if !ok {
			return fmt.Errorf("bulletins: %s: no price of %s gives %s; change invented.weights or bulletin_instrument", b.Day.Day(), p.f.Instruments[p.carrier], target)
		}
		if !slices.Contains(d.first, x) {
			d.first = append(d.first, x)
		}
	}
	lowest, highest := min(mean, slices.Min(d.first)), max(mean, slices.Max(d.first))
	least, most := (highest*listedLimit+listedLimit)/(listedLimit+1), lowest*listedLimit/(listedLimit-1)
	if least > most {
		return fmt.Errorf("bulletins: %s: %s would trade from %s to %s in one day, beyond the limits", b.Day.Day(), p.f.Instruments[p.carrier], lowest, highest)
	}
	eve := max(least, min(mean, most))
	price[p.carrier] = eve
	p.eve[i-1] = [2]tx.Fen{eve, rest}
	before := p.composite(i-1, price)
	if c, given := p.path[i-1]; given && c != before {
		return fmt.Errorf("bulletins: %s: the day before must close at %s, %s is given", b.Day.Day(), before, c)
	}
	p.path[i-1], p.path[i] = before, fenOf(b.Close)
	return nil
}

// walk goes through the year: straight lines between the points of the path, their daily variation, and
// for every day the closes that make up the composite.
func (p *prices) walk(random *rand.Rand) error {
	at, begin := slices.Sorted(maps.Keys(p.path)), p.composite(-1, p.start)
	composite := func(i int) tx.Fen {
		k, found := slices.BinarySearch(at, i)
		if found {
			return p.path[i]
		}
		if k == len(at) {
			if k == 0 {
				return begin
			}
			return p.path[at[k-1]]
		}
		from, price := -1, begin
		if k > 0 {
			from, price = at[k-1], p.path[at[k-1]]
		}
		n, d := int64(i-from), int64(at[k]-from)
		return halfUp(int64(price)*(d-n)+int64(p.path[at[k]])*n, d)
	}
	line := make([]tx.Fen, len(p.days))
	for i := range line {
		line[i] = composite(i)
	}
	closes, previous := p.vary(line, random), p.start
	for i := range p.days {
		d := &p.all[i]
		d.previous = slices.Clone(previous)
		if p.live(i) && !p.live(i-1) {
			d.previous[p.own] = p.composite(i-1, previous)
		}
		if d.bulletin == nil {
			p.ordinary(i, d, closes[i])
		}
		if err := p.within(i, d); err != nil {
			return err
		}
		previous = d.close
	}
	return nil
}

// ordinary prices a day without a published bulletin: all instruments alike, but on the eve of one.
func (p *prices) ordinary(i int, d *dayPrice, composite tx.Fen) {
	d.close, d.listed = make([]tx.Fen, len(p.weights)), make([]bool, len(p.weights))
	eve, isEve := p.eve[i]
	for k := range d.close {
		d.listed[k] = k != p.own || p.live(i)
		switch {
		case !isEve:
			d.close[k] = composite
		case k == p.carrier:
			d.close[k] = eve[0]
		default:
			d.close[k] = eve[1]
		}
	}
}

// within checks the day's listed prices against the limits.
func (p *prices) within(i int, d *dayPrice) error {
	for k, listed := range d.listed {
		least, most, previous := d.close[k], d.close[k], d.previous[k]
		if d.bulletin != nil && k == p.carrier {
			least, most = min(least, slices.Min(d.first)), max(most, slices.Max(d.first))
		}
		if listed && (listedLimit*(most-previous) > previous || listedLimit*(previous-least) > previous) {
			return fmt.Errorf("%s: %s would trade at %s to %s after a close of %s, beyond the limits: add a point to invented.path before that day, or lower invented.daily_variation_fen", p.days[i], p.f.Instruments[k], least, most, previous)
		}
	}
	return nil
}
