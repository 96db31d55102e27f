package cli_test

import (
	"fmt"
	"strconv"

	"carbonledger/cli/internal/paging"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

// This file calculates what TestProvinceYear expects, and compares it with the ledger.

// yearFigures are the tonnes of one account, or a sum of accounts. Surrendered includes Forced.
type yearFigures struct {
	Issued, Released, Due, Surrendered, Forced, Short, Deducted, Held, AtProvince tx.Tonnes
}

func (f yearFigures) plus(other yearFigures) yearFigures {
	f.Issued += other.Issued
	f.Released += other.Released
	f.Due += other.Due
	f.Surrendered += other.Surrendered
	f.Forced += other.Forced
	f.Short += other.Short
	f.Deducted += other.Deducted
	f.Held += other.Held
	f.AtProvince += other.AtProvince
	return f
}

func sumFigures(accounts map[string]yearFigures) (sum yearFigures) {
	for _, f := range accounts {
		sum = sum.plus(f)
	}
	return sum
}

// yearCompany is an invented power company. Its tonnes are calculated from the test's inputs, and never read from
// the ledger.
type yearCompany struct {
	id, uscc string
	plant    emissionsample.Plant
	// enrolled is false for a company with a typed result. A defaulter surrenders nothing by itself.
	enrolled, defaulter          bool
	lastYear, emitted, allocated tx.Tonnes
	want                         yearFigures
}

func newYearCompany(i int) *yearCompany {
	c := &yearCompany{
		id:        fmt.Sprintf("plant-%04d", i),
		uscc:      tx.PracticeUSCC(1000 + i),
		plant:     emissionsample.Plant{ID: "unit-1", Sector: tx.Power, Size: 50 + int64(i)*373%1000},
		enrolled:  i%5 != 0,
		defaulter: i%7 == 1 || i%50 == 10,
	}
	c.plant.Excess = int64(i) * 29 % 80
	c.lastYear = tx.Tonnes(c.plant.Size*3900 + int64(i))
	if !c.enrolled {
		c.emitted = c.lastYear + 1000
		c.allocated = c.emitted * tx.Tonnes(105-i%9) / 100
		return c
	}

	// A tonne of the plant's coal emits 0.56 × 0.99 × 44/12 = 2.0328 t. The guideline rounds a fuel's emissions to
	// hundredths of a tonne, and then the month's to whole tonnes.
	var generated int64
	for month := uint32(1); month <= 12; month++ {
		for _, r := range c.plant.Month(2025, month).Readings {
			value, _ := strconv.ParseInt(r.Value, 10, 64) // both fields below are whole numbers
			switch r.Field {
			case "fuels.bituminous.amount":
				hundredths := (value*20328 + 50) / 100
				c.emitted += tx.Tonnes((hundredths + 50) / 100)
			case "generation":
				generated += value
			}
		}
	}
	benchmark := int64(8017) // tonnes for 10,000 MWh
	if c.plant.Size >= 400 {
		benchmark = 7902
	}
	c.allocated = tx.Tonnes(generated * benchmark / 10_000)
	return c
}

func (c *yearCompany) expectAllocation(total tx.Tonnes) {
	c.want.AtProvince += total - c.want.Issued
	c.want.Issued = total
}

func (c *yearCompany) expectRelease() {
	c.want.Released += c.want.AtProvince
	c.want.Held += c.want.AtProvince
	c.want.AtProvince = 0
}

// expectSurrender surrenders as much of the shortfall as the company holds, and returns that amount.
func (c *yearCompany) expectSurrender() tx.Tonnes {
	tonnes := min(c.want.Held, c.want.Short)
	c.want.Held -= tonnes
	c.want.Short -= tonnes
	c.want.Surrendered += tonnes
	return tonnes
}

// expected returns the figures of every account. The companies' unreleased allowances are in the province's account.
func (p *provinceYear) expected() map[string]yearFigures {
	accounts := map[string]yearFigures{}
	var province yearFigures
	for _, c := range p.companies {
		own := c.want
		province.AtProvince += own.AtProvince
		own.AtProvince = 0
		accounts[c.id] = own
	}
	accounts["region"] = province
	return accounts
}

// booked reads the figures of every account from the ledger.
func (p *provinceYear) booked() map[string]yearFigures {
	ctx := p.T.Context()
	accounts := map[string]yearFigures{}
	add := func(account string, f yearFigures) {
		accounts[account] = accounts[account].plus(f)
	}

	lots, err := paging.List(ctx, p.auditor.ListLots, &api.ListLotsRequest{Instrument: "CEA25"},
		(*api.ListLotsResponse).GetLots)
	p.must(err)
	for _, l := range lots {
		add(l.Beneficiary, yearFigures{Issued: l.Tonnes})
	}

	releases, err := paging.List(ctx, movements.NewMovementsClient(p.auditor.Conn()).ListMovements,
		&movements.ListMovementsRequest{Party: "region", Kind: movement.Release},
		(*movements.ListMovementsResponse).GetMovements)
	p.must(err)
	for _, m := range releases {
		add(m.Counterparty, yearFigures{Released: -m.Tonnes})
	}

	obligations, err := paging.List(ctx, p.auditor.ListObligations, &api.ListObligationsRequest{Year: 2025},
		(*api.ListObligationsResponse).GetObligations)
	p.must(err)
	for _, o := range obligations {
		short := o.Due - o.Surrendered - o.Deducted
		add(o.Entity, yearFigures{
			Due: o.Due, Surrendered: o.Surrendered, Forced: o.Forced, Short: short, Deducted: o.Deducted,
		})
	}

	holdings, err := paging.List(ctx, p.auditor.ListHoldings, &api.ListHoldingsRequest{Instrument: "CEA25"},
		(*api.ListHoldingsResponse).GetHoldings)
	p.must(err)
	for _, h := range holdings {
		if h.Party == "region" {
			add(h.Party, yearFigures{AtProvince: h.Tonnes})
		} else {
			add(h.Party, yearFigures{Held: h.Tonnes})
		}
	}
	return accounts
}

// compare checks each account and the totals against the test's own calculation.
func (p *provinceYear) compare(after string) {
	p.T.Helper()
	got := p.booked()
	want := p.expected()
	for account := range want {
		if got[account] != want[account] {
			p.T.Fatalf("after %s, %s has\n%+v, want\n%+v", after, account, got[account], want[account])
		}
	}
	if sumFigures(got) != sumFigures(want) {
		p.T.Fatalf("after %s, the totals are\n%+v, want\n%+v", after, sumFigures(got), sumFigures(want))
	}
}
