package figure

import (
	"encoding/binary"

	"carbonledger/state/internal/vintagecap"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var complianceKinds = map[string]Kind{
	"obligation": {name: "obligation", method: public, list: message(func(s *sheet, o *tx.Obligation) {
		s.aboutYear(o.Entity, o.Year)
		covered := o.Surrendered + o.Offset
		s.add("due", "%v应清缴量", "Due for %v", o.Due)
		s.add("covered", "%v已清缴量", "Surrendered for %v", covered)
		s.add("uncovered", "%v未清缴量", "Not yet covered for %v", o.Due-covered-o.Deducted)
		s.add("submitted", "%v待审核清缴量", "In undecided applications for %v", o.Submitted)
		s.add("open", "%v尚须申请清缴", "Still to surrender for %v", o.Due-covered-o.Deducted-o.Submitted)
		s.add("forced", "%v强制清缴量", "Taken by force for %v", o.Forced)
		s.add("deducted", "%v核减量", "Deducted from a later allocation for %v", o.Deducted)
	})},
	"detail of an obligation": {name: "obligation", method: public, list: message(func(s *sheet, d *tx.ObligationDetail) {
		var supplements, open tx.Tonnes
		for _, part := range d.Supplements {
			supplements, open = supplements+part.Tonnes, open+part.Open
		}
		s.aboutYear(d.Entity, d.Year)
		s.add("supplements", "%v补缴量", "Supplements due with %v", supplements)
		s.add("supplements_open", "%v尚未补缴量", "Supplements still open for %v", open)
		s.add("credited", "%v以结余抵缴量", "Covered by a credit for %v", d.Credited)
	})},
	"year": {name: "year", method: public, list: func(s *sheet, value []byte) {
		_, year, _ := rule.Describe([]byte(s.key), nil)
		s.about("", "%v年度", "%v", year)
		s.add("closed", "%v的关闭日", "Closing of the year %v", tx.Day(rule.Number(value[:min(len(value), 8)])))
	}},
	"credit": {name: "obligation", method: "ListObligationCredits", list: message(func(s *sheet, c *tx.ObligationCredit) {
		s.party = c.Entity
		s.add("credit", "可抵缴结余", "Unused credit", c.Tonnes)
	})},
	"verification": {name: "emissions", method: public, list: message(func(s *sheet, v *tx.Verification) {
		s.aboutYear(v.Entity, v.Year)
		s.add("verified", "%v核查排放量", "Verified emissions for %v", v.Tonnes)
		s.add("report", "%v核查报告（指纹）", "Verification report for %v (fingerprint)", shortHash(v.ReportSha256))
	})},
	"allocation": {name: "allocation", method: public, list: message(func(s *sheet, a *tx.Allocation) {
		s.about(a.Entity, "%v", "%v", a.Instrument)
		allocated := a.PreTonnes
		if a.Final {
			allocated = a.FinalTonnes
		}
		s.add("allocated", "%v预分配或核定量", "%v allocated", allocated)
		s.add("adjusted", "%v调整后分配量", "%v allocated, with adjustments", allocated+a.Adjusted)
		s.add("set_off", "%v抵扣未清缴量", "%v set off against a shortfall", a.SetOff)
		s.add("at_region", "%v省级账户代持量", "%v held by the province", a.AtRegion)
	})},
	"cut of an allocation": {name: "allocation", method: holdings, list: message(func(s *sheet, c *tx.AllocationCut) {
		s.aboutYear(c.Entity, c.Year)
		s.add("withheld", "%v已核减配额", "Withheld by the cut for %v", c.Withheld)
		s.method = public
		s.add("cut", "%v配额核减比例（%）", "Cut of the allocation for %v (%)", c.Percent)
	})},
	"deduction": {name: "allocation", method: holdings, list: func(s *sheet, value []byte) {
		s.aboutYear(s.key[5:], tx.Year(binary.BigEndian.Uint32([]byte(s.key[1:]))))
		s.add("deduction", "%v配额的等量核减量", "Shortfall to deduct from the allocation for %v", tx.Tonnes(rule.Number(value)))
	}},
	// Every allocation in the country moves this record, which must not make other requests look outdated.
	"used of a vintage": {name: "cap", method: public, list: usedOfCap, Transient: true},
	"lot":               {appended: true},
	"application": {name: "application", method: "ListApplications", list: message(func(s *sheet, a *tx.Application) {
		s.about(a.Applicant, "申请%v", "application %v", a.Application)
		s.add("tonnes", "%v的数量", "Tonnes of %v", a.Tonnes)
		s.add("state", "%v的状态", "Status of %v", a.State)
	})},
}

func (s *sheet) aboutYear(party string, year tx.Year) { s.about(party, "%v年度", "%v", year) }

// usedOfCap has no figures for a vintage without a cap. The cap is in the labels, because it does not change here.
func usedOfCap(s *sheet, value []byte) {
	c := vintagecap.OfRecord(s.ledger, s.key, value)
	if !c.Capped {
		return
	}
	total := tx.Grouped(int64(c.Cap))
	s.about("", "%v年度配额总量（"+total+"吨）", "the %v cap of "+total+" t", c.Vintage)
	s.add("used", "%v的已用量", "Used of %v", c.Used)
	s.add("left", "%v的剩余量", "Left of %v", c.Left)
	s.add("above", "已用量超出%v的部分", "Used above %v", max(0, c.Used-c.Cap))
}

// addCapFrom adds what a cap that applies from a day leaves of its vintage. The vintage is 0 for other parameters.
func (s *sheet) addCapFrom(vintage tx.Year, day, value string) {
	total, capped := rule.ParseWhole(value)
	if vintage == 0 || !capped {
		return
	}
	c := vintagecap.Of(s.ledger, vintage)
	if c == nil {
		return
	}
	used := tx.Grouped(int64(c.Used))
	s.about("", "%v年度配额总量（自"+day+"起，已用"+used+"吨）", "the %v cap from "+day+", with "+used+" t used", vintage)
	s.add("left", "%v的剩余量", "Left of %v", max(0, tx.Tonnes(total)-c.Used))
	s.entries[len(s.entries)-1].zero = false // a new cap that leaves 0 t must say so
	s.add("above", "已用量超出%v的部分", "Used above %v", max(0, c.Used-tx.Tonnes(total)))
}
