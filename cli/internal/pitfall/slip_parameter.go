package pitfall

import (
	"strconv"
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// checkTradingTerms checks fees and minimum sizes, which cannot be corrected once their day is open. The references are
// assumptions.
func (f *slipFinder) checkTradingTerms(o *tx.SetParameter) {
	name := textf("%s", "%s", o.GetName())
	switch o.GetName() {
	case "fee.allowance.buy", "fee.allowance.sell", "fee.ccer.buy", "fee.ccer.sell":
		f.compare(share(o.Value, name), tolerance{unusual: 5, gross: 10, onlyAbove: true}, share("1/1000", Text{EN: "a moderate fee", ZH: "一般费率"}))
	case "fee.vat":
		f.compare(share(o.Value, name), tolerance{unusual: 3, gross: 8}, share("6/100", Text{EN: "the default rate", ZH: "默认税率"}))
	case "order.listed.least", "ccer.listed.least":
		f.compare(decimal(o.Value, name), tolerance{unusual: 5, gross: 10, onlyAbove: true}, inTonnes(1000, Text{EN: "a large lot", ZH: "较大申报单位"}))
	}
}

// checkCap compares a cap with what is used of its vintage, with the present cap, and with the vintage before.
func (f *slipFinder) checkCap(o *tx.SetParameter) {
	vintage := rule.CappedVintage(o.GetName())
	total, capped := rule.ParseWhole(o.GetValue())
	if vintage == 0 || !capped {
		return
	}
	of := func(year tx.Year) *tx.VintageCap {
		return find(f.instruments(), func(l tx.Listing) bool { return l.Vintage == year }).Cap
	}
	used := func(c *tx.VintageCap) figure {
		return inTonnes(c.GetUsed(), textf("what is used of %d", "%d年度已用量", c.GetVintage()))
	}
	present := func(c *tx.VintageCap) figure {
		return inTonnes(c.GetCap(), textf("the present cap of %d", "%d年度现行配额总量", c.GetVintage()))
	}
	value := inTonnes(tx.Tonnes(total), textf("Cap of %d", "%d年度配额总量", vintage))
	own, previous := of(vintage), of(vintage-1)
	// What is used so far is only a lower bound, because most of the vintage may still be unallocated.
	if tx.Tonnes(total) < own.GetUsed() {
		f.compare(value, tolerance{unusual: 1, gross: 5}, used(own))
		return
	}
	f.compare(value, tolerance{unusual: 3, gross: 8}, present(own), present(previous), used(previous))
}

// share is a fraction such as 3/1000, shown with its percentage. It is absent if it is malformed, which the ledger refuses.
func share(fraction string, name Text) figure {
	above, below, _ := strings.Cut(fraction, "/")
	numerator, denominator := decimal(above, name), decimal(below, name)
	if denominator.absent() {
		return figure{}
	}
	percent := 100 * numerator.number / denominator.number
	return figure{name, textf(" = %s %%", "，即%s%%", strconv.FormatFloat(percent, 'g', 4, 64)), percent, fraction}
}
