package pitfall

import (
	"strconv"
	"strings"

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
