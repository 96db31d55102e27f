package pitfall

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/tx"
)

var (
	disputedResult = &fault{
		Text{EN: "The emissions of %s are in dispute or outdated, but this uses them as final.",
			ZH: "%s的排放量存在争议或已过时，但此操作仍将其作为最终结果使用。"},
		Text{EN: "First close the open findings, decide any objection, and have an overturned or corrected result verified again.",
			ZH: "请先办结未结问题、对异议作出决定，并重新核查已被推翻或更正的结果。"},
	}
	disputedBalance = &fault{
		Text{EN: "The emissions of %s are in dispute or outdated, but they enter the balance point, which version 2 cannot change.",
			ZH: "%s的排放量存在争议或已过时，但仍会计入平衡值，而协议版本2下平衡值不可更改。"},
		disputedResult.Remedy,
	}
)

// disputed reports whether a firm has a verified result that is not final.
func disputed(p tx.EmissionProgress) bool {
	return p.Verified > 0 && (p.FindingsOpen > 0 ||
		!slices.Contains([]string{"allocation", "adjustment", "release", "done", "ended", "settlement"}, p.Next))
}

func (c *checker) result(f *fault, entity string, year tx.Year) {
	c.warn(f, entity, func() bool {
		return disputed(find(c.progress(year), func(p tx.EmissionProgress) bool { return p.Enrolment.Entity == entity }))
	})
}

func (c *checker) confirm(o *tx.ConfirmVerification) {
	c.successor(obligationReplaced, o.Entity, o.Year)
	c.independence(o.Entity, o.Year)
	c.warn(disputedResult, o.Entity, func() bool {
		p := c.firmYear(o.Entity, o.Year).Progress
		return p.FindingsOpen > 0 || p.Next == "objection"
	})
}

func (c *checker) fixBalance(o *tx.FixBalance) {
	if o.Given {
		return
	}
	var firms []tx.Enrolment
	c.warnIfUnread(disputedBalance, fmt.Sprint(o.Year), func() { firms = c.enrolments(o.Year) })
	for _, e := range firms {
		if !e.Ended && slices.Contains(e.Sectors, o.Sector) {
			c.result(disputedBalance, e.Entity, o.Year)
		}
	}
}

func (c *checker) drawTable(o *tx.DrawTable) {
	for _, e := range o.Entries {
		c.tableRow(e.Entity, o.Year, o.Stage)
	}
}

func (c *checker) issueTable(o *tx.IssueTable) {
	var t tx.AllocationTable
	c.warnIfUnread(disputedResult, fmt.Sprint(o.Year), func() { t = c.table(o.Year, o.Table) })
	for _, row := range t.Rows {
		c.tableRow(row.Entry.Entity, t.Year, t.Stage)
		instrument := find(c.instruments(), func(i tx.Listing) bool { return i.Vintage == t.Year })
		c.takeBack(row.Entry.Entity, instrument.Instrument, t.Stage, row.Tonnes, row.Entry.ToProvince)
	}
}

// tableRow also looks at the year before, on which a pre-allocation rests.
func (c *checker) tableRow(entity string, year tx.Year, stage tx.Stage) {
	c.successor(allocationReplaced, entity, year, year-1)
	if stage == tx.PreAllocation {
		year--
	}
	c.result(disputedResult, entity, year)
}

func (c *checker) issue(o *tx.IssueAllowances) {
	entity := cmp.Or(o.Beneficiary, o.To)
	if o.Stage == tx.FinalAllocation {
		year := find(c.instruments(), func(i tx.Listing) bool { return i.Instrument == o.Instrument }).Vintage
		c.successor(allocationReplaced, entity, year, year-1)
	}
	c.takeBack(entity, o.Instrument, o.Stage, o.Tonnes, entity != o.To)
}
