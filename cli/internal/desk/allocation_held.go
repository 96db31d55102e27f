package desk

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strconv"
	"sync"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"golang.org/x/sync/errgroup"
)

// custody knows which allowances pass through a province's account. It follows the rules of state/compliance.
type custody struct {
	v          *visit
	parameters map[string]string
	vintages   map[string]tx.Year
}

func (v *visit) custody() *custody {
	c := &custody{v, v.parameters(), map[string]tx.Year{}}
	for _, l := range v.instruments() {
		c.vintages[l.Instrument] = l.Vintage
	}
	return c
}

// forAll reports whether the provinces receive a whole vintage.
func (c *custody) forAll(vintage tx.Year) bool {
	since, err := strconv.Atoi(c.parameters["allocation.province.since"])
	return err == nil && int(vintage) >= since
}

// untilCovered reports whether a company's allowances stay at the province until their year's obligation is covered.
func (c *custody) untilCovered(company string, vintage tx.Year) bool {
	return c.v.head.ProtocolVersion > 1 && allocatedAsVerified(c.parameters, vintage, c.v.account(company).sectors)
}

// allocatedAsVerified reports whether a company with these sectors receives exactly its verified emissions.
func allocatedAsVerified(parameters map[string]string, year tx.Year, own []any) bool {
	sectors, _ := rule.ParseSectors(parameters["allocation.verified."+rule.YearName(year)])
	return len(own) > 0 && !slices.ContainsFunc(own, func(s any) bool { return !slices.Contains(sectors, s.(tx.Sector)) })
}

func (c *custody) required(company string, vintage tx.Year) bool {
	return c.forAll(vintage) || c.untilCovered(company, vintage)
}

// heldBy returns the allocations of which a province's account has a part.
func (v *visit) heldBy(province string) []tx.Allocation {
	return v.heldFor(province, sync.OnceValue(func() (companies []string) {
		for _, p := range v.parties() {
			if p.Role == tx.KeyEmittingEntity && p.Region == province && p.ClosedHeight == 0 {
				companies = append(companies, p.Id)
			}
		}
		return companies
	}))
}

// heldFor is heldBy for some companies. The API has no list of allocations, so this makes one query for each company
// and each vintage in the province's account.
func (v *visit) heldFor(province string, companies func() []string) []tx.Allocation {
	var all []tx.Allocation
	for _, h := range v.holdings(province) {
		if h.RegistryAvailable == 0 {
			continue
		}
		for _, id := range companies() {
			all = append(all, tx.Allocation{Entity: id, Instrument: h.Instrument})
		}
	}
	const parallel = 8
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, a := range all {
		group.Go(func() error {
			out, err := v.client.GetAllocation(v.ctx, &api.GetAllocationRequest{Entity: a.Entity, Instrument: a.Instrument})
			if all[i].AtRegion = out.GetAllocation().AtRegion; api.IsNotFound(err) {
				return nil
			}
			return err
		})
	}
	v.fail(group.Wait())
	return slices.DeleteFunc(all, func(a tx.Allocation) bool { return a.AtRegion == 0 })
}

// destinations names the account that receives each entry of a table, or has received it.
func (v *visit) destinations(t *tx.AllocationTable) func(tx.TableEntry) string {
	c, toProvince := v.custody(), map[string]bool{}
	for instrument, vintage := range c.vintages {
		if vintage != t.Year || t.Issued == 0 {
			continue
		}
		for _, lot := range v.lotsOf(instrument) {
			if bytes.Equal(lot.TableSha256, t.Sha256) {
				toProvince[cmp.Or(lot.Beneficiary, lot.To)] = lot.To == lot.Region
			}
		}
	}
	if t.Issued == 0 && !c.forAll(t.Year) {
		for _, a := range v.heldBy(t.Region) {
			if c.vintages[a.Instrument] == t.Year {
				toProvince[a.Entity] = true
			}
		}
	}
	return func(e tx.TableEntry) string {
		if held, known := toProvince[e.Entity]; held || !known && (e.ToProvince || c.required(e.Entity, t.Year)) {
			return v.T("省级账户", "The province")
		}
		return v.T("单位账户", "The company")
	}
}

// routeIssues addresses to the province the issues that the ledger accepts in no other way, and counts them.
func (v *visit) routeIssues(operations ...tx.Operation) (changed int) {
	if len(operations) == 0 || operations[0].GetIssueAllowances() == nil {
		return 0
	}
	c := v.custody()
	for _, op := range operations {
		o := op.GetIssueAllowances()
		vintage, province := c.vintages[o.GetInstrument()], v.account(o.GetTo()).region
		if province != "" && o.Beneficiary == "" && (c.forAll(vintage) || o.Tonnes > 0 && c.untilCovered(o.To, vintage)) {
			o.To, o.Beneficiary = province, o.To
			changed++
		}
	}
	return changed
}

func (v *visit) routedNote(changed int) []page.Block {
	if changed == 0 {
		return nil
	}
	return []page.Block{&page.Message{Title: v.T("有%v行按规定须先发放至省级账户，已照此填写。",
		"Rows that must go to the province's account: %v. They are filled in accordingly.", changed)}}
}

// awaitingRelease returns the companies that have enough for a year, but only with what the rules put in their
// province's account.
func (v *visit) awaitingRelease(province string, year tx.Year, risks []tx.Risk) map[string]bool {
	spare := map[string]tx.Tonnes{}
	for _, r := range risks {
		if open := r.Due - r.Covered; r.Gap == 0 && r.Submitted < open {
			spare[r.Entity] = max(0, r.Usable-open)
		}
	}
	if province == "" || len(spare) == 0 {
		return nil
	}
	c, waiting := v.custody(), map[string]bool{}
	for _, a := range v.heldFor(province, func() []string { return slices.Collect(maps.Keys(spare)) }) {
		if vintage := c.vintages[a.Instrument]; pays(c.parameters, vintage, year) && c.required(a.Entity, vintage) {
			if spare[a.Entity] -= a.AtRegion; spare[a.Entity] < 0 {
				waiting[a.Entity] = true
			}
		}
	}
	return waiting
}
