package compliance

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// heldBy returns the allocations of which a province's account has a part.
func heldBy(v *core.Visit, province string) []tx.Allocation {
	return heldFor(v, province, sync.OnceValue(func() (companies []string) {
		for _, p := range v.Parties() {
			if p.Role == tx.KeyEmittingEntity && p.Region == province && p.ClosedHeight == 0 {
				companies = append(companies, p.Id)
			}
		}
		return companies
	}))
}

// heldFor is heldBy for some companies. The API has no list of allocations, so this makes one query for each company
// and each vintage in the province's account.
func heldFor(v *core.Visit, province string, companies func() []string) []tx.Allocation {
	var all []tx.Allocation
	for _, h := range domain.Holdings(v, province) {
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
			out, err := v.Client.GetAllocation(v.Ctx, &api.GetAllocationRequest{Entity: a.Entity, Instrument: a.Instrument})
			all[i].AtRegion = out.GetAllocation().AtRegion
			if api.IsNotFound(err) {
				return nil
			}
			return err
		})
	}
	v.Fail(group.Wait())
	return slices.DeleteFunc(all, func(a tx.Allocation) bool { return a.AtRegion == 0 })
}

// destinations names the account that receives each entry of a table, or has received it.
func destinations(v *core.Visit, t *tx.AllocationTable) func(tx.TableEntry) string {
	c, toProvince := domain.ReadCustody(v), map[string]bool{}
	for instrument, vintage := range c.Vintages {
		if vintage != t.Year || t.Issued == 0 {
			continue
		}
		for _, lot := range domain.LotsOf(v, instrument) {
			if bytes.Equal(lot.TableSha256, t.Sha256) {
				toProvince[cmp.Or(lot.Beneficiary, lot.To)] = lot.To == lot.Region
			}
		}
	}
	if t.Issued == 0 && !c.ForAll(t.Year) {
		for _, a := range heldBy(v, t.Region) {
			if c.Vintages[a.Instrument] == t.Year {
				toProvince[a.Entity] = true
			}
		}
	}
	return func(e tx.TableEntry) string {
		if held, known := toProvince[e.Entity]; held || !known && (e.ToProvince || c.Required(e.Entity, t.Year)) {
			return v.T("省级账户", "The province")
		}
		return v.T("单位账户", "The company")
	}
}

// awaitingRelease returns the companies that have enough for a year, but only with what the rules put in their
// province's account.
func awaitingRelease(v *core.Visit, province string, year tx.Year, risks []tx.Risk) map[string]bool {
	spare := map[string]tx.Tonnes{}
	for _, r := range risks {
		if open := r.Due - r.Covered; r.Gap == 0 && r.Submitted < open {
			spare[r.Entity] = max(0, r.Usable-open)
		}
	}
	if province == "" || len(spare) == 0 {
		return nil
	}
	c, waiting := domain.ReadCustody(v), map[string]bool{}
	for _, a := range heldFor(v, province, func() []string { return slices.Collect(maps.Keys(spare)) }) {
		if vintage := c.Vintages[a.Instrument]; pays(c.Parameters, vintage, year) && c.Required(a.Entity, vintage) {
			spare[a.Entity] -= a.AtRegion
			if spare[a.Entity] < 0 {
				waiting[a.Entity] = true
			}
		}
	}
	return waiting
}
