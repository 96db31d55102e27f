package scenario

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"carbonledger/tx"
)

// The institutions of a scenario. The regions' ids stand in the file.
const (
	Ministry     = "ministry"
	Registry     = "registry"
	Exchange     = "exchange"
	Bank         = "bank"
	Auditor      = "auditor"
	Timekeeper   = "timekeeper"
	Verifier     = "verifier"
	Court        = "court"
	CCERRegistry = "ccer-registry"
	CCERExchange = "ccer-exchange"
)

// Plan is a year that a generator made of a file, a seed and the year before, and of nothing else.
type Plan struct {
	File     *File
	Seed     uint64
	Days     []tx.Day // trading days
	Entities []Entity
	// Newcomers are the entities of new sectors.
	Newcomers []Entity
	// Trades in the order in which they are settled.
	Trades []Trade
	// LedgerMatches makes Steps send the orders to the ledger's own matching, in this year and the earlier ones.
	// Otherwise the exchange matches them and reports the trades. The trades are the same.
	LedgerMatches bool

	prices  []dayPrice // by day
	before  *Plan      // that the same ledger played; nil where the year opens the books
	own     int        // the obligation year's own vintage
	special special
	// opening is what was traded before the first year, closes how the last day ended, and end what had
	// been traded by then, in all and of each instrument. reference is the price with which the own
	// vintage begins.
	baseTonnes, baseFen int64
	opening             []int64
	endTonnes, endFen   int64
	endOf               []int64
	closes              []tx.Fen
	reference           tx.Fen
}

// Generate makes the year. Its error names what in the file cannot hold
// together and what to change.
func Generate(f *File, seed uint64, before *Plan) (*Plan, error) {
	if before != nil && len(f.Invented.Regions) == 0 {
		copied := *f
		copied.Invented.Regions = before.File.Invented.Regions
		f = &copied
	}
	p := &Plan{File: f, Seed: seed, Days: f.calendar(), before: before, own: f.own()}
	if len(p.Days) == 0 {
		return nil, fmt.Errorf("calendar.closed_weekdays: no trading day is left")
	}
	random := rand.New(rand.NewPCG(seed, uint64(len(p.years())-1)))
	var err error
	start := slices.Repeat([]tx.Fen{fenOf(f.trading().PreviousYearClose)}, len(f.Instruments))
	if before == nil {
		p.Entities, err = f.entities(random)
	} else {
		if err := f.follows(before); err != nil {
			return nil, err
		}
		copy(start, before.closes)
		p.Entities, err = f.goOn(before)
	}
	if err != nil {
		return nil, err
	}
	if p.Newcomers, err = f.newcomers(); err != nil {
		return nil, err
	}
	if err := p.checkNewcomers(); err != nil {
		return nil, err
	}
	v, err := f.volumes(p.Days, before)
	if err != nil {
		return nil, err
	}
	p.baseTonnes, p.baseFen, p.opening = v.baseTonnes, v.baseFen, v.before
	prices, err := f.prices(p.Days, start, rand.New(rand.NewPCG(seed, uint64(f.Calendar.Year))))
	if err != nil {
		return nil, err
	}
	p.prices = prices
	p.closes, p.reference = prices[len(prices)-1].close, prices[max(0, atOrBefore(p.Days, f.Invented.OwnVintageListedFrom.Day()))].previous[p.own]
	sides := 0
	for i := range p.Entities {
		if p.Entities[i].buys {
			sides++
		}
	}
	if p.Trades, err = f.trades(p.Days, v, prices, random, sides); err != nil {
		return nil, err
	}
	if err := p.match(p.Trades, p.Entities, p.own, before == nil, random); err != nil {
		return nil, err
	}
	if err := f.obligations(p.Entities); err != nil {
		return nil, err
	}
	f.surrenders(p.Days, p.Trades, p.Entities, p.own, before == nil, random)
	p.special = p.pickSpecial()
	p.end()
	return p, nil
}

// checkNewcomers checks that the accounts of new sectors can be opened.
func (p *Plan) checkNewcomers() error {
	if len(p.Newcomers) == 0 {
		return nil
	}
	if from := p.File.Invented.NewSectorsFrom.Day(); p.DayOf(from) == 0 {
		return fmt.Errorf("invented.new_sectors_from: %s is after the last trading day: choose an earlier day", from)
	}
	for _, earlier := range p.before.years() {
		if len(earlier.Newcomers) > 0 {
			return fmt.Errorf("new_sectors: they already joined in %d: keep [new_sectors] in one year only", earlier.File.Calendar.Year)
		}
	}
	return nil
}

// years are the plans that one ledger plays, up to this one.
func (p *Plan) years() []*Plan {
	if p == nil {
		return nil
	}
	return append(p.before.years(), p)
}

// follows checks that a file goes on where another one ended.
func (f *File) follows(before *Plan) error {
	switch last := before.File; {
	case f.Calendar.Year != last.Calendar.Year+1:
		return fmt.Errorf("calendar.year: %d does not follow %d", f.Calendar.Year, last.Calendar.Year)
	case len(f.Instruments) != len(last.Instruments)+1 || !slices.Equal(f.Instruments[:len(last.Instruments)], last.Instruments) || f.own() != len(last.Instruments):
		return fmt.Errorf("instruments: those of %d, and behind them the one of the obligation year", last.Calendar.Year)
	}
	return nil
}

// early is an entity's pre-allocation: of its emissions of the year before 70 %, and 50 % from the
// vintage 2025 on (plans 国环规气候〔2024〕1号 and 〔2026〕1号, part 4).
func (p *Plan) early(e *Entity) tx.Tonnes {
	if e.AtRegion {
		return 0
	}
	percent := tx.Tonnes(70)
	if p.ObligationYear() >= 2025 {
		percent = 50
	}
	return min(e.Emitted*percent/100, e.Allocated)
}

// end sums what had been traded when the year was over.
func (p *Plan) end() {
	p.endTonnes, p.endFen, p.endOf = p.baseTonnes, p.baseFen, slices.Clone(p.opening)
	for i := range p.Trades {
		t := &p.Trades[i]
		p.endTonnes, p.endFen = p.endTonnes+int64(t.Tonnes), p.endFen+t.amount()
		p.endOf[t.Instrument] += int64(t.Tonnes)
	}
}

// traded is the volume and turnover of a quarter.
func (p *Plan) traded(quarter int) (tonnes, fen int64) {
	for i := range p.Trades {
		if t := &p.Trades[i]; month(t.Day)/3+1 == quarter {
			tonnes, fen = tonnes+int64(t.Tonnes), fen+t.amount()
		}
	}
	return tonnes, fen
}

// left is what an entity has of each instrument when the year is over.
func (p *Plan) left(i int) []tx.Tonnes {
	e := &p.Entities[i]
	has := slices.Clone(e.Opening)
	if !e.AtRegion {
		has[p.own] += e.Allocated
	}
	for k := range has {
		has[k] += e.bought[k] - e.sold[k] - e.surrender.tonnes[k]
	}
	if i == p.special.provider {
		has[olderThan(p.own)] -= p.special.quantity
	}
	return has
}

// Instruments for the genesis document: those that exist when the year begins.
func (p *Plan) Instruments() []tx.Instrument {
	var all []tx.Instrument
	for i, code := range p.File.Instruments {
		if i != p.own {
			all = append(all, tx.Instrument{Code: code, Vintage: tx.Year(p.File.Invented.Vintages[code]), ReferencePrice: fenOf(p.File.trading().PreviousYearClose)})
		}
	}
	return all
}

// ClosedDays for the genesis document.
func (p *Plan) ClosedDays() []tx.Day {
	var all []tx.Day
	for _, d := range p.File.Calendar.ClosedWeekdays {
		all = append(all, d.Day())
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// name makes a reference or a document's number one of the year.
func (p *Plan) name(s string) string { return fmt.Sprintf("%s-%d", s, p.File.Calendar.Year) }

// eve is the last day of the year before.
func (p *Plan) eve() tx.Day { return tx.Day((p.File.Calendar.Year-1)*10000 + 1231) }

// Start is the ledger time of the genesis document.
func (p *Plan) Start() tx.Instant { return at(p.eve(), 18, 0) }

func at(d tx.Day, hour, minute int) tx.Instant {
	return d.Start() + tx.Instant((time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute).Milliseconds())
}

// Keys are a party's private keys, one for each person: two of an institution. They follow from the seed, so anybody has them: for
// demonstrations only.
func (p *Plan) Keys(party string) ([]tx.PrivateKey, error) {
	names := []string{party}
	if p.twoPersons(party) {
		names = append(names, party+"/2")
	}
	var keys []tx.PrivateKey
	for _, name := range names {
		k, err := p.key(name, p.scheme(party))
		if err != nil {
			return nil, err
		}
		keys = append(keys, k)
	}
	return keys, nil
}

// twoPersons: institutions have them.
func (p *Plan) twoPersons(party string) bool {
	return party != Timekeeper && !slices.ContainsFunc(p.Entities, func(e Entity) bool { return e.ID == party })
}

func (p *Plan) scheme(party string) tx.KeyScheme {
	for i := range p.Entities {
		if p.Entities[i].ID == party {
			return p.Entities[i].Scheme
		}
	}
	return tx.Ed25519
}

func (p *Plan) key(party string, scheme tx.KeyScheme) (tx.PrivateKey, error) {
	secret := sha256.Sum256(append(binary.BigEndian.AppendUint64([]byte("carbonledger/scenario/key\x00"), p.Seed), party...))
	return tx.NewPrivateKey(scheme, secret[:])
}

// DayOf is the first trading day on or after a day, 0 where there is none.
func (p *Plan) DayOf(d tx.Day) tx.Day {
	if i, _ := slices.BinarySearch(p.Days, d); i < len(p.Days) && d != 0 {
		return p.Days[i]
	}
	return 0
}

// ObligationYear is the year whose obligation the plan meets.
func (p *Plan) ObligationYear() tx.Year { return tx.Year(p.File.obligation().Year) }
