package pitfall

import (
	"fmt"
	"time"

	"carbonledger/tx"
)

var ofRegisteredValues = tolerance{unusual: 2, gross: 5}

// checkReport compares the corrected values of a CCER report with the registered ones. No review follows a correction:
// its tonnes are issued at once.
func (f *slipFinder) checkReport(o *tx.CorrectProject) {
	for _, year := range o.GetYears() {
		old := find(f.computed(o.Project, o.Report), func(y tx.ComputedYear) bool { return y.Year == year.Year })
		registered := Text{EN: "the registered value", ZH: "已登记数值"}
		compare := func(prefix string, values []tx.MonitoredValue) {
			for _, v := range values {
				input := decimal(valueNamed(old.Inputs, prefix+v.Name), registered)
				// The ledger shows one of the inputs without what was sold as green certificates.
				gross := decimal(fmt.Sprintf("%.0f", input.number+float64(old.SoldMwh)), registered)
				f.compare(decimal(v.Value, textf("%s in %d", "%[2]d年%[1]s", prefix+v.Name, year.Year)), ofRegisteredValues, input, gross)
			}
		}
		compare("", year.Values)
		items := map[string]int{}
		for _, item := range year.Items {
			items[item.List]++
			compare(fmt.Sprintf("%s[%d].", item.List, items[item.List]), item.Values)
		}
		stated := inTonnes(year.Tonnes, textf("Reductions in %d", "%d年减排量", year.Year))
		f.compare(stated, ofRegisteredValues, inTonnes(old.Tonnes, registered))
	}
}

var ofFullLoad = tolerance{unusual: 1, gross: 2, onlyAbove: true, negligible: 1}

// checkCertificates compares a month's green certificates with the most that the plant can generate.
func (f *slipFinder) checkCertificates(o *tx.ReportCertificates) {
	month, err := time.Parse("2006-01", o.GetMonth())
	if err != nil {
		return
	}
	inMWh := func(n int64, name Text) figure {
		return figure{name, Text{EN: " MWh", ZH: "兆瓦时"}, float64(n), tx.Grouped(n)}
	}
	project, _ := f.project(o.Project)
	capacity := decimal(find(project.Design.Facts, func(v tx.MonitoredValue) bool { return v.Name == "capacity_mw" }).Value, Text{})
	most := inMWh(int64(capacity.number*month.AddDate(0, 1, 0).Sub(month).Hours()),
		textf("the month's output of %s MW at full load", "%s兆瓦装机全月满发电量", capacity.digits))
	f.compare(inMWh(o.SoldMwh, textf("Sold for %s", "%s已售绿证电量", o.Month)), ofFullLoad, most)
	f.compare(inMWh(o.FrozenMwh, textf("Frozen for %s", "%s已冻结绿证电量", o.Month)), ofFullLoad, most)
}
