package scenario

import (
	"fmt"
	"maps"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// Entity is a key emitting entity of the year.
type Entity struct {
	ID, Name, Region string
	Scheme           tx.KeyScheme
	Sector           tx.Sector
	// MayTrade: a new entity may have an account and nobody who trades for it.
	MayTrade bool
	// Allocated of the obligation year's own vintage, Due for it, Offset with
	// CCER, Short of it in the end.
	Allocated, Due, Offset, Short tx.Tonnes
	// Emitted is what was verified for the year before: its pre-allocation is a share of it.
	Emitted tx.Tonnes
	// AtRegion: its province's account receives its allocation, because it owes for the year before.
	AtRegion bool
	// Holdings by instrument when the year begins, and money.
	Opening      []tx.Tonnes
	OpeningMoney tx.Fen

	region       int
	sells, buys  bool
	sold, bought []tx.Tonnes
	// kept is what it must still have at the year's end.
	kept      []tx.Tonnes
	surrender surrendering
}

// surrendering is when an entity hands in what of each instrument.
type surrendering struct {
	day    int // index of the trading day after whose close it does
	tonnes []tx.Tonnes
}

// count is a figure that is a number of things, or other where it is not given.
func count(f *Figure, other int64) int {
	if f == nil {
		return int(other)
	}
	return int(floor(f.value()).Int64())
}

// entities makes them with their regions, and decides who trades.
func (f *File) entities(random *rand.Rand) ([]Entity, error) {
	o, t := f.obligation(), f.trading()
	if o.Entities == nil || t.EntitiesTrading == nil {
		return nil, fmt.Errorf("obligation.entities, trading.entities_trading: the first year needs them; give them in [invented.obligation] and [invented.trading] if they were not published, or, if this file continues another, name the year before it too")
	}
	all := make([]Entity, count(o.Entities, 0))
	if err := f.place(all); err != nil {
		return nil, err
	}
	sizes := make([]int64, len(all))
	for i := range all {
		if n := f.Invented.SM2KeyEvery; n > 0 && i%n == n-1 {
			all[i].Scheme = tx.SM2
		}
		sizes[i] = 1000 + random.Int64N(1000*(f.Invented.LargestToSmallest-1)+1)
	}
	for i, a := range apportion(floor(o.Allocated.value()).Int64(), sizes) {
		all[i].Allocated, all[i].Emitted = tx.Tonnes(a), tx.Tonnes(a)
	}
	trading := count(t.EntitiesTrading, 0)
	if trading > len(all) || trading < 2 {
		return nil, fmt.Errorf("trading.entities_trading: %d of %d entities", trading, len(all))
	}
	for k, i := range random.Perm(len(all))[:trading] {
		all[i].buys, all[i].sells = k%2 == 0, k%2 == 1
		if f.Invented.OpeningMoney != nil {
			all[i].OpeningMoney = fenOf(f.Invented.OpeningMoney)
		}
	}
	return all, f.keep(all)
}

// place gives entities their names and regions.
func (f *File) place(all []Entity) error {
	regions := f.Invented.Regions
	if len(regions) == 0 || len(regions) > len(all) {
		return fmt.Errorf("invented.regions: %d regions for %d entities", len(regions), len(all))
	}
	weights := make([]int64, len(regions))
	for i, r := range regions {
		weights[i] = r.Weight
	}
	perRegion := apportion(int64(len(all)-len(regions)), weights)
	region, left := 0, perRegion[0]+1
	width := len(strconv.Itoa(len(all)))
	for i := range all {
		for left == 0 {
			region++
			left = perRegion[region] + 1
		}
		left--
		number := fmt.Sprintf("%0*d", width, i+1)
		all[i] = Entity{ID: "kee-" + number, Name: regions[region].Name + " " + number, Region: regions[region].ID, region: region, Scheme: tx.Ed25519, Sector: tx.Power, MayTrade: true}
		all[i].begin(make([]tx.Tonnes, len(f.Instruments)))
	}
	return nil
}

// begin lets an entity begin a year with what it has.
func (e *Entity) begin(has []tx.Tonnes) {
	n := len(has)
	e.Opening, e.sold, e.bought, e.kept = has, make([]tx.Tonnes, n), make([]tx.Tonnes, n), make([]tx.Tonnes, n)
	e.surrender = surrendering{day: -1, tonnes: make([]tx.Tonnes, n)}
}

// keepers of the sellers keep something for the next year.
const keepers = 40

// keep decides who still has what at the year's end.
func (f *File) keep(all []Entity) error {
	weights, some := make([]int64, len(all)), 0
	for i := range all {
		if all[i].sells && some < keepers {
			weights[i] = int64(all[i].Allocated)
			some++
		}
	}
	for k, code := range f.Instruments {
		g := f.Invented.Kept[code]
		if g == nil {
			continue
		}
		for i, part := range apportion(floor(g.value()).Int64(), weights) {
			if all[i].kept[k] = tx.Tonnes(part); k == f.own() && all[i].kept[k] > all[i].Allocated {
				return fmt.Errorf("invented.kept_tonnes: %s would keep %d t of %s, and is allocated %d t", all[i].ID, part, code, all[i].Allocated)
			}
		}
	}
	return nil
}

// goOn are the entities of the year before, with what they have left. Who traded trades again, on the
// same side; who still owes has its allocation sent to its province.
func (f *File) goOn(before *Plan) ([]Entity, error) {
	all, o := slices.Clone(before.Entities), f.obligation()
	if n := count(o.Entities, int64(len(all))); n != len(all) {
		return nil, fmt.Errorf("obligation.entities: %d, the year before had %d: new ones join in new_sectors", n, len(all))
	}
	sizes := make([]int64, len(all))
	for i := range all {
		e := &all[i]
		sizes[i] = int64(e.Allocated)
		e.AtRegion, e.Emitted = e.Short > 0, e.Due
		e.Allocated, e.Due, e.Offset, e.Short, e.OpeningMoney = 0, 0, 0, 0, 0
		e.begin(append(before.left(i), make([]tx.Tonnes, len(f.Instruments)-len(before.File.Instruments))...))
	}
	for i, a := range apportion(floor(o.Allocated.value()).Int64(), sizes) {
		all[i].Allocated = tx.Tonnes(a)
	}
	return all, f.keep(all)
}

// newcomers are the entities of new sectors, of which some cannot trade yet.
func (f *File) newcomers() ([]Entity, error) {
	if f.NewSectors.Entities == nil {
		return nil, nil
	}
	all := make([]Entity, count(f.NewSectors.Entities, 0))
	if err := f.place(all); err != nil {
		return nil, err
	}
	sectors := slices.Sorted(maps.Keys(f.Invented.NewSectors))
	var weights []int64
	for _, s := range sectors {
		weights = append(weights, f.Invented.NewSectors[s])
	}
	sector, trading := 0, count(f.NewSectors.TradingAccounts, int64(len(all)))
	parts := apportion(int64(len(all)), weights)
	for i := range all {
		for parts[sector] == 0 {
			sector++
		}
		parts[sector]--
		e := &all[i]
		e.Sector, e.MayTrade = newSectors[sectors[sector]], i < trading
		e.ID = sectors[sector] + strings.TrimPrefix(e.ID, "kee")
	}
	return all, nil
}

// match gives every trade its parties, in turn. Nobody sells more of the own vintage than its
// pre-allocation; in a year that another one went before, nobody sells more of the others than it has.
func (p *Plan) match(trades []Trade, all []Entity, own int, first bool, random *rand.Rand) error {
	has := func(s, instrument int) tx.Tonnes {
		switch {
		case instrument == own && all[s].AtRegion:
			return 0
		case instrument == own:
			return p.early(&all[s]) - all[s].kept[own]
		case first:
			return math.MaxInt64
		}
		return all[s].Opening[instrument] - all[s].kept[instrument]
	}
	var buyers, sellers []int
	for i := range all {
		if all[i].buys {
			buyers = append(buyers, i)
		}
		if all[i].sells {
			sellers = append(sellers, i)
		}
	}
	random.Shuffle(len(buyers), func(i, j int) { buyers[i], buyers[j] = buyers[j], buyers[i] })
	random.Shuffle(len(sellers), func(i, j int) { sellers[i], sellers[j] = sellers[j], sellers[i] })
	next := 0
	for n := range trades {
		t := &trades[n]
		t.Buyer = buyers[n%len(buyers)]
		seller := -1
		for range sellers {
			s := sellers[next%len(sellers)]
			next++
			if all[s].sold[t.Instrument] <= has(s, t.Instrument)-max(t.Tonnes, t.Offered) {
				seller = s
				break
			}
		}
		if seller < 0 {
			return fmt.Errorf("%s: no seller has %d t of an instrument left: of the own vintage start the trade later, or allocate more; of others raise invented.kept_tonnes of the year before", t.Day, t.Tonnes)
		}
		t.Seller = seller
		all[seller].sold[t.Instrument] += t.Tonnes
		all[t.Buyer].bought[t.Instrument] += t.Tonnes
	}
	return nil
}

// obligations decides what each entity owes, who falls short, and who offsets.
func (f *File) obligations(all []Entity) error {
	o := f.obligation()
	due := floor(o.Due.value()).Int64()
	allocated := floor(o.Allocated.value()).Int64()
	if o.Deficit != nil && !o.Deficit.agrees(big.NewRat(due-allocated, 1)) {
		return fmt.Errorf("obligation: due_tonnes less allocated_tonnes is %d, not deficit_tonnes", due-allocated)
	}
	short := int64(0)
	if o.CompletionPercent != nil {
		missing := new(big.Rat).Sub(big.NewRat(100, 1), o.CompletionPercent.value())
		short = floor(half(missing.Mul(missing, big.NewRat(due, 100)))).Int64()
	}
	if err := f.fallShort(all, short); err != nil {
		return err
	}
	if err := distribute(all, due-allocated-short); err != nil {
		return err
	}
	return f.offsets(all)
}

// fallShort picks the entities that do not meet their obligation, in as many
// regions as are not complete.
func (f *File) fallShort(all []Entity, short int64) error {
	o := f.obligation()
	number := count(o.EntitiesIncomplete, 0)
	regions := count(o.RegionsComplete, int64(len(f.Invented.Regions)-min(number, 1)))
	regions = len(f.Invented.Regions) - regions
	switch {
	case number == 0 && short > 0:
		return fmt.Errorf("obligation.entities_incomplete: with a completion of %s %% some entities are incomplete: say how many, in [invented.obligation] if it was not published", o.CompletionPercent)
	case regions < min(number, 1) || regions > number:
		return fmt.Errorf("obligation: %d entities are incomplete in %d regions", number, regions)
	case number > 0 && short < int64(number):
		return fmt.Errorf("obligation: %d t cannot be missing from %d entities", short, number)
	case number == 0:
		return nil
	}
	// The last regions of the list that have entities which do not trade.
	picked, perRegion := []int(nil), map[int]int{}
	var chosen []int
	for r := len(f.Invented.Regions) - 1; r >= 0 && len(chosen) < regions; r-- {
		if slices.ContainsFunc(all, func(e Entity) bool { return e.region == r && !e.buys && !e.sells }) {
			chosen = append(chosen, r)
		}
	}
	for pass := 0; len(picked) < number && pass < number; pass++ {
		for _, r := range chosen {
			at := slices.IndexFunc(all, func(e Entity) bool { return e.region == r && !e.buys && !e.sells && e.Short == 0 })
			if at < 0 || len(picked) == number {
				continue
			}
			picked = append(picked, at)
			perRegion[r]++
			all[at].Short = 1
		}
	}
	if len(picked) < number || len(perRegion) != regions {
		return fmt.Errorf("obligation.entities_incomplete: too few entities that do not trade to have %d incomplete in %d regions", number, regions)
	}
	weights := make([]int64, number)
	for i := range weights {
		weights[i] = 1
	}
	for k, part := range apportion(short, weights) {
		all[picked[k]].Short = tx.Tonnes(part)
	}
	return nil
}

// distribute sets what is due: the allocation, what the entities fall short of,
// and the rest of the deficit for those that bought, in proportion.
func distribute(all []Entity, deficit int64) error {
	weights := make([]int64, len(all))
	any := false
	for i := range all {
		e := &all[i]
		e.Due = e.Allocated + e.Short
		switch {
		case deficit >= 0 && e.buys:
			for _, b := range e.bought {
				weights[i] += int64(b)
			}
		case deficit < 0 && e.Short == 0:
			weights[i] = int64(e.Allocated)
		}
		any = any || weights[i] > 0
	}
	if !any {
		return fmt.Errorf("obligation: nobody is there to take a deficit of %d t", deficit)
	}
	parts := apportion(max(deficit, -deficit), weights)
	for i := range all {
		if deficit < 0 {
			parts[i] = -parts[i]
		}
		if all[i].Due += tx.Tonnes(parts[i]); all[i].Due <= 0 {
			return fmt.Errorf("obligation: nothing would be due from %s", all[i].ID)
		}
	}
	return nil
}

// offsetShare of what is due may be offset with CCER: a twentieth (Trial
// Measures, Art. 29). The ledger checks it.
const offsetShare = 20

// offsets picks the largest entities of the regions with the largest ones.
func (f *File) offsets(all []Entity) error {
	o := f.obligation()
	number, total := count(o.OffsetEntities, 0), int64(0)
	if o.Offset != nil {
		total = floor(o.Offset.value()).Int64()
	}
	regions := count(o.OffsetRegions, int64(min(number, len(f.Invented.Regions))))
	if number == 0 && total == 0 {
		return nil
	}
	if regions > number || regions > len(f.Invented.Regions) || number == 0 || regions == 0 || total < int64(number) {
		return fmt.Errorf("obligation: %d t cannot be offset by %d entities in %d regions", total, number, regions)
	}
	order := make([]int, 0, len(all))
	for i := range all {
		if all[i].Short == 0 {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return int(all[b].Due - all[a].Due) })
	taken, seen := []int(nil), map[int]bool{}
	for _, i := range order {
		if len(seen) < regions && !seen[all[i].region] {
			seen[all[i].region] = true
			taken = append(taken, i)
		}
	}
	for _, i := range order {
		if len(taken) < number && seen[all[i].region] && !slices.Contains(taken, i) {
			taken = append(taken, i)
		}
	}
	if len(taken) < number || len(seen) < regions {
		return fmt.Errorf("obligation.offset_entities: only %d entities in %d regions can offset", len(taken), len(seen))
	}
	weights := make([]int64, number)
	for k, i := range taken {
		weights[k] = int64(all[i].Due)
	}
	for k, part := range apportion(total, weights) {
		e := &all[taken[k]]
		if e.Offset = tx.Tonnes(part); e.Offset > e.Due/offsetShare {
			return fmt.Errorf("obligation.offset_tonnes: %s would offset %d t of %d t, more than a twentieth; more entities must offset", e.ID, e.Offset, e.Due)
		}
	}
	return nil
}

// surrenders decides what each entity hands in and when. In the first year it gives it at the opening
// what it sells and keeps of older vintages, and what it lacks.
func (f *File) surrenders(days []tx.Day, trades []Trade, all []Entity, own int, first bool, random *rand.Rand) {
	from, last := max(0, atOrBefore(days, f.Invented.SurrenderFrom.Day())), atOrBefore(days, f.obligation().Deadline.Day())
	older := olderThan(own)
	bought := make([]tx.Tonnes, len(all))
	for i := range trades {
		if t := &trades[i]; last >= 0 && t.Day <= days[last] {
			bought[t.Buyer] += f.usable(t.Instrument, t.Tonnes)
		}
	}
	for i := range all {
		e := &all[i]
		if first {
			for k := range e.Opening {
				if k != own {
					e.Opening[k] = e.sold[k] + e.kept[k]
				}
			}
			need := e.Due - e.Offset - e.Short
			if lack := need - (e.Allocated - e.kept[own] - e.sold[own] + bought[i]); lack > 0 {
				e.Opening[older] += lack
			}
		}
		if f.Invented.SurrenderFrom != 0 {
			e.surrender.day = from + random.IntN(max(0, last-from)+1)
		}
	}
	if f.Invented.SurrenderFrom != 0 {
		f.collect(days, trades, all, own)
	}
}

// olderThan is the instrument of the vintages before the own one; where that is
// the first, the one after it.
func olderThan(own int) int {
	if own == 0 {
		return 1
	}
	return own - 1
}

// usable is what of an instrument counts for the obligation year.
func (f *File) usable(instrument int, t tx.Tonnes) tx.Tonnes {
	if f.Invented.Vintages[f.Instruments[instrument]] > f.obligation().Year {
		return 0
	}
	return t
}

// collect goes through the year, and moves an entity's day to the first one on
// which it has what it hands in and does not sell later.
func (f *File) collect(days []tx.Day, trades []Trade, all []Entity, own int) {
	free := make([][]tx.Tonnes, len(all))
	for i := range all {
		e := &all[i]
		free[i] = slices.Clone(e.Opening)
		free[i][own] += e.Allocated
		for k := range e.sold {
			free[i][k] -= e.sold[k] + e.kept[k]
		}
	}
	done := make([]bool, len(all))
	for day, n := 0, 0; day < len(days); day++ {
		for ; n < len(trades) && trades[n].Day == days[day]; n++ {
			free[trades[n].Buyer][trades[n].Instrument] += trades[n].Tonnes
		}
		for i := range all {
			e := &all[i]
			need := e.Due - e.Offset - e.Short
			if done[i] || day < e.surrender.day {
				continue
			}
			var have tx.Tonnes
			for k := range free[i] {
				have += f.usable(k, free[i][k])
			}
			if have < need {
				continue
			}
			done[i], e.surrender.day = true, day
			take := func(k int) {
				part := min(need, f.usable(k, free[i][k]))
				e.surrender.tonnes[k] = part
				need -= part
			}
			take(own)
			for k := range free[i] {
				if k != own {
					take(k)
				}
			}
		}
	}
}
