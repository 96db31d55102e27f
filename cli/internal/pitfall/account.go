package pitfall

import (
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

var (
	mergerOverwritten = &fault{
		Text{EN: "This merger involves an enrolled company. A later confirmation or allocation table for %s counts only its own " +
			"facilities, and erases the obligation and allocation that it took over.",
			ZH: "此次合并涉及已纳入名录的单位。此后对%s的排放量确认或分配表只计其自有设施，其承继的清缴义务和配额分配将被抹去。"},
		Text{EN: "Activate version 3 first, or merge only when both are confirmed and finally allocated, " +
			"and no adjustment is expected.",
			ZH: "请先启用协议版本3，或待两家单位均已确认排放量、完成核定分配且无需调整后再合并。"},
	}
	obligationReplaced = &fault{
		Text{EN: "This replaces the whole obligation of %s, including the part that came from a merger.",
			ZH: "此操作将替换%s的全部清缴义务，包括因合并承继的部分。"},
		Text{EN: "Check that the tonnes include the merged companies. If they do not, wait for version 3.",
			ZH: "请核对吨数是否包含被合并单位；如不包含，请待协议版本3启用后办理。"},
	}
	allocationReplaced = &fault{
		Text{EN: "The allocation of %s is set off against what merged companies received, but their entitlement is not added.",
			ZH: "%s的分配量将扣除被合并单位已获得的配额，却不会加上其应得配额。"},
		obligationReplaced.Remedy,
	}
	provinceKept = &fault{
		Text{EN: "The enrolment of %s keeps its old province and city. " +
			"That city can still read what the company files after the move.",
			ZH: "%s的名录记录仍保留原省份和地市，原地市仍可读取其迁出后报送的数据。"},
		Text{EN: "Have the new province enrol the company again before it files more, or activate version 3 first.",
			ZH: "请在该单位继续报送前由迁入省份重新将其纳入名录，或先启用协议版本3。"},
	}
	sectorKept = &fault{
		Text{EN: "The enrolment of %s keeps its old sectors, even if it is enrolled again. Its plan and pre-allocation follow the wrong sector.",
			ZH: "即使重新纳入名录，%s的名录记录仍保留原行业，其质量控制方案和预分配将按错误的行业处理。"},
		Text{EN: "Activate version 3 before the company files a plan or gets a pre-allocation.", ZH: "请在该单位报送方案或获得预分配前启用协议版本3。"},
	}
)

func (c *checker) merge(o *tx.MergeAccounts) {
	c.warn(mergerOverwritten, o.To, func() bool { return c.everEnrolled(o.From) || c.everEnrolled(o.To) })
}

func (c *checker) changeAccount(o *tx.ChangeAccount) {
	c.warn(provinceKept, o.Party, func() bool {
		return o.Region != "" && o.Region != c.party(o.Party).Region && c.everEnrolled(o.Party)
	})
	c.warn(sectorKept, o.Party, func() bool {
		if o.Sector == tx.SectorUnspecified {
			return false
		}
		p := c.party(o.Party)
		return (o.Sector != p.Sector || !slices.Equal(o.MoreSectors, p.MoreSectors)) && c.everEnrolled(o.Party)
	})
}

func (c *checker) enrolled(entity string, year tx.Year) bool {
	return slices.ContainsFunc(c.enrolments(year), func(e tx.Enrolment) bool { return e.Entity == entity && !e.Ended })
}

func (c *checker) everEnrolled(entity string) bool {
	for year := c.head.Time.Day().Year() + 1; year >= rule.FirstYear; year-- {
		if c.enrolled(entity, year) {
			return true
		}
	}
	return false
}

// successor warns if an entity took over a firm that was enrolled or verified for one of the years.
func (c *checker) successor(f *fault, entity string, years ...tx.Year) {
	c.warn(f, entity, func() bool {
		for _, origin := range c.origins(entity) {
			verified := func(v tx.Verification) bool { return v.Entity == origin }
			for _, year := range years {
				if c.enrolled(origin, year) || slices.ContainsFunc(c.verifications(year), verified) {
					return true
				}
			}
		}
		return false
	})
}

// origins returns the firms that merged into an entity, directly or through others.
func (c *checker) origins(entity string) []string {
	firms, all := c.parties(tx.KeyEmittingEntity), []string{entity}
	for next := 0; next < len(all); next++ {
		for i := range firms {
			if p := &firms[i]; p.Successor != "" && p.Successor == all[next] && !slices.Contains(all, p.Id) {
				all = append(all, p.Id)
			}
		}
	}
	return all[1:]
}
