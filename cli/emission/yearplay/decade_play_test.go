//go:build linux

package yearplay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/samplefile"
	"carbonledger/cli/scenario"
	"carbonledger/internal/editionfile"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

const (
	// tradesADay are about those of the national market in 2024. The trader takes part in one of them.
	tradesADay = 20
	trader     = "firm-0010"
	// traded is an older vintage, so that trading does not disturb the compliance of the data years.
	traded  = "CEA24"
	closing = "the close"
)

// decade repeats the demo's data year without its stories, and adds trading on every weekday.
type decade struct {
	*Year
	periods []*period
	// settled is the newest day's settlement. The consumer of the steps sets it after the close.
	settled tx.DaySettlement
}

// newDecade has a data year before the whole calendar years and one after them: a year is enrolled in the one before,
// and verified and surrendered in the next.
func newDecade(firms, years int) (*decade, error) {
	y, err := New(1, firms)
	if err != nil {
		return nil, err
	}
	d := &decade{Year: y, periods: []*period{&y.first}}
	y.found("exchange", "Exchange", tx.Exchange, "", 2)
	y.found("bank", "Bank", tx.SettlementBank, "", 2)
	g := &y.Genesis
	g.Instruments = append(g.Instruments[:1], tx.Instrument{Code: traded, Vintage: 2024, ReferencePrice: 70_00})
	g.Parameters = g.Parameters[:1]
	set := func(name, value string, from tx.Day) {
		g.Parameters = append(g.Parameters, tx.SetParameter{Name: name, From: from, Value: value})
	}
	set("engine.day", "ledger", 2025_01_01)
	set("engine.listed", "ledger", 2025_01_01)
	set("allocation.unverified", "any", firstDay)
	for year := firstYear + 1; year <= firstYear+tx.Year(years)+1; year++ {
		p := &period{year: year, instrument: fmt.Sprint("CEA", year%100), points: map[tx.Sector]string{}}
		if p.edition, err = repeatedEdition(year); err != nil {
			return nil, err
		}
		for _, f := range y.first.firms {
			p.firms = append(p.firms, &firm{index: f.index, id: f.id, province: f.province, plant: f.plant})
		}
		d.periods = append(d.periods, p)
		g.Instruments = append(g.Instruments, tx.Instrument{Code: p.instrument, Vintage: year, ReferencePrice: 70_00})
		set(fmt.Sprint("obligation.deadline.", year), fmt.Sprint(year+1, "-12-31"), firstDay)
	}
	return d, nil
}

// repeatedEdition is that of 2026 for a later year, for which no figures are published.
func repeatedEdition(year tx.Year) (*edition.Edition, error) {
	content, err := editionfile.Build(editionfile.Bundled(), 2026)
	if err != nil {
		return nil, err
	}
	content.Year = year
	for i := range content.Deadlines {
		content.Deadlines[i].Day += tx.Day(year-2026) * 10000
	}
	for i := range content.Factors {
		if name, dated := strings.CutSuffix(content.Factors[i].Field, ".2026"); dated && strings.HasPrefix(name, "benchmark.") {
			content.Factors[i].Field = fmt.Sprint(name, ".", year)
		}
	}
	return edition.Compile(content)
}

// play yields the steps, and calls ended after each calendar year.
func (d *decade) play(chainID string, domain tx.Domain, yield func(scenario.Step, error) bool, ended func(tx.Year)) {
	p := &player{Year: d.Year, chainID: chainID, domain: domain, yield: yield, step: scenario.Step{Day: firstDay}}
	last := d.periods[len(d.periods)-2].year
	for _, e := range d.calendar(p) {
		if year := p.step.Day.Year(); e.day.Year() > year && year >= firstYear {
			p.flush()
			ended(year)
			if year == last {
				return
			}
		}
		p.period, p.files = e.period, samplefile.Set{}
		p.begin(e.what)
		if e.day != p.step.Day {
			p.step.Day = e.day
			p.send(scenario.Timekeeper, &tx.SetClock{Time: e.day.At(10 * 60)})
			p.flush()
		}
		e.play()
	}
}

func (d *decade) calendar(p *player) []event {
	all := []event{
		{firstDay, d.periods[0], "accounts", p.openAccounts},
		{firstDay, d.periods[0], "funds", p.fund},
	}
	for i, y := range d.periods {
		add := func(later tx.Year, day tx.Day, what string, play func()) {
			all = append(all, event{tx.Day(y.year+later)*10000 + day, y, what, play})
		}
		add(-1, 12_15, "the edition", p.enrol)
		add(-1, 12_16, "facilities and plans", p.declare)
		for month := uint32(1); month <= 12; month++ {
			add(0, edition.MonthEnd(y.year, month).Next()+14-tx.Day(y.year)*10000, "evidence", func() { p.fileMonth(month) })
		}
		if i == 0 {
			add(0, 7_15, "typed emissions", p.typeEmissions)
		}
		add(0, 7_15, "pre-allocation", func() {
			if i > 1 { // preAllocate reads the year before from first
				defer func(own []*firm) { d.first.firms = own }(d.first.firms)
				d.first.firms = d.periods[i-1].firms
			}
			p.preAllocate()
		})
		add(1, 3_16, "annual reports", p.report)
		add(1, 5_18, "verification", p.verify)
		add(1, 6_22, "confirmation", p.confirm)
		if i == 0 {
			add(1, 6_25, "an objection", p.object)
		}
		add(1, 9_14, "balance points", p.issue)
		add(1, 11_16, "transfers", func() { p.transfer(debtor) })
		add(1, 12_14, "surrender", p.surrender)
		add(2, 1_11, "the end of the year", func() { p.send(scenario.Registry, &tx.CloseYear{Year: y.year}) })
		for day := tx.Day(y.year)*10000 + 1_01; day.Year() == y.year; day = day.Next() {
			if weekday := time.UnixMilli(int64(day.At(12 * 60))).UTC().Weekday(); weekday != time.Saturday && weekday != time.Sunday {
				add(0, day%10000, "trading", func() { p.trade(&d.settled) })
			}
		}
	}
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.day, b.day) })
	return all
}

// traders are two in five firms, as in 2024.
func (p *player) traders() []*firm { return p.firms[:len(p.firms)*2/5] }

func (p *player) fund() {
	for _, f := range p.traders() {
		p.send(scenario.Registry+"+"+f.province, &tx.IssueAllowances{
			To: f.id, Instrument: traded, Tonnes: 100_000, Document: "funds", Stage: tx.Adjustment, TableSha256: p.domain[:],
		})
		p.send("bank", &tx.Deposit{Party: f.id, Amount: 10_000_000_00})
	}
	p.flush()
	for _, f := range p.traders() {
		p.send(f.id, &tx.MoveHolding{Instrument: traded, Tonnes: 100_000, To: tx.TradingAvailable})
	}
}

// trade plays a day's trades, its close and its reconciliation.
func (p *player) trade(s *tx.DaySettlement) {
	traders, day := p.traders(), p.step.Day
	others := slices.DeleteFunc(slices.Clone(traders), func(f *firm) bool { return f.id == trader })
	other := func(i int) string { return others[(int(day)*tradesADay+i)%len(others)].id }
	for i := range tradesADay {
		p.send(other(i), &tx.PlaceOrder{
			Reference: fmt.Sprint("s-", day, "-", i), Day: day, Instrument: traded, Side: tx.Sell, Price: 70_00, Tonnes: 1,
		})
	}
	p.flush()
	for i := range tradesADay {
		buyer := other(i + len(others)/2)
		if i == 0 {
			buyer = trader
		}
		p.send(buyer, &tx.TakeBest{
			Reference: fmt.Sprint("b-", day, "-", i), Day: day, Instrument: traded, Side: tx.Buy, Price: 70_00, Tonnes: 1,
		})
	}
	p.begin(closing)
	p.send(scenario.Timekeeper, &tx.SetClock{Time: day.At(15 * 60)})
	p.begin("reconciliation")
	p.send("bank", &tx.StateTotals{Day: day, Money: s.Money})
	p.send("exchange", &tx.StateTotals{Day: day, Trades: s.Trades, Tonnes: s.Tonnes, Amount: s.Amount, Tradable: s.Tradable})
	p.send(scenario.Registry, &tx.Reconcile{Day: day})
}
