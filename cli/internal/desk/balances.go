package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// measure is a kind of balance.
type measure int

const (
	unitsHeld measure = iota
	unitsInRegistry
	unitsInTrading
	unitsPledged
	unitsFrozen
	unitsOwed
	creditsHeld
	moneyHeld
	moneySpendable
	tonnesDue
	tonnesCovered
	tonnesNotApplied
	tonnesAllocated
	tonnesAdjusted
)

var measureNames = map[measure]page.Text{
	unitsHeld:        text("%v持有量", "%v held"),
	unitsInRegistry:  text("%v登记持仓", "%v in the registry holding"),
	unitsInTrading:   text("%v交易持仓", "%v in the trading holding"),
	unitsPledged:     text("%v质押量", "%v pledged"),
	unitsFrozen:      text("%v冻结量", "%v frozen"),
	unitsOwed:        text("%v应退回量", "%v to hand back"),
	creditsHeld:      text("%v持有量", "%v held"),
	moneyHeld:        text("资金余额%v", "Money%v"),
	moneySpendable:   text("可用资金%v", "Money available%v"),
	tonnesDue:        text("%v年度应清缴量", "Due for %v"),
	tonnesCovered:    text("%v年度已清缴量", "Surrendered for %v"),
	tonnesNotApplied: text("%v年度尚须申请清缴", "Still to surrender for %v"),
	tonnesAllocated:  text("%v预分配或核定量", "%v allocated"),
	tonnesAdjusted:   text("%v调整后分配量", "%v allocated, with adjustments"),
}

// balance identifies one figure of a party: of an instrument or batch, of a year, or its money.
type balance struct {
	party      string
	measure    measure
	instrument string
	year       tx.Year
}

func (b balance) name(l page.Language) string {
	name := measureNames[b.measure]
	if b.year != 0 {
		return l.T(name.ZH, name.EN, b.year)
	}
	return l.T(name.ZH, name.EN, b.instrument)
}

// isAsset reports whether the ledger refuses to take more than the balance has.
func (b balance) isAsset() bool {
	return slices.Contains([]measure{unitsHeld, unitsInRegistry, unitsInTrading, creditsHeld, moneyHeld, moneySpendable}, b.measure)
}

func (b balance) cell(l page.Language, n int64) page.Cell {
	if b.measure == moneyHeld || b.measure == moneySpendable {
		return page.Decimal(l.Show(tx.Fen(n)))
	}
	return page.Decimal(l.Show(tx.Tonnes(n)))
}

// readBalance fails the visit if the desk may not read the balance.
func (v *visit) readBalance(b balance) int64 {
	switch b.measure {
	case moneyHeld:
		return int64(append(v.money(b.party), tx.Money{})[0].Amount)
	case moneySpendable:
		return int64(spendable(append(v.money(b.party), tx.Money{})[0]))
	case creditsHeld:
		return int64(find(v.creditsOf(b.party), func(h tx.ReductionHolding) bool { return h.Batch == b.instrument }).Tonnes)
	case tonnesDue, tonnesCovered, tonnesNotApplied:
		out, err := v.desk.client.ListObligations(v.ctx, &api.ListObligationsRequest{Year: b.year, Entity: b.party})
		v.failUnlessMissing(err)
		o := &append(out.GetObligations(), tx.Obligation{})[0]
		return int64(map[measure]tx.Tonnes{
			tonnesDue: o.Due, tonnesCovered: covered(o), tonnesNotApplied: stillDue(o) - o.Submitted,
		}[b.measure])
	case tonnesAllocated, tonnesAdjusted:
		out, err := v.desk.client.GetAllocation(v.ctx, &api.GetAllocationRequest{Entity: b.party, Instrument: b.instrument})
		v.failUnlessMissing(err)
		a := out.GetAllocation()
		if b.measure == tonnesAllocated {
			a.Adjusted = 0
		}
		return int64(cmp.Or(a.FinalTonnes, a.PreTonnes) + a.Adjusted)
	}
	h := holding(v.holdings(b.party), b.instrument)
	return int64(map[measure]tx.Tonnes{
		unitsHeld: h.Tonnes, unitsInRegistry: h.RegistryAvailable, unitsInTrading: h.TradingAvailable,
		unitsPledged: h.Pledged, unitsFrozen: h.Frozen, unitsOwed: h.Receivable,
	}[b.measure])
}
