package pitfall

import (
	"slices"
	"strings"

	"carbonledger/state/ccer"
	"carbonledger/state/methodology"
	"carbonledger/tx"
)

var (
	facilityRespelt = &fault{
		Text{EN: "Project %s has the same facility in another spelling, and both can be credited.",
			ZH: "项目%s的设施与本项目相同，仅写法不同，两者均可能获得签发。"},
		Text{EN: "Keep one project for the facility.", ZH: "同一设施请只保留一个项目。"},
	}
	gridUnchecked = &fault{
		Text{EN: "A grid that is not the province's is accepted, and changes the tonnes (%s).",
			ZH: "与省份不符的区域电网仍会被受理，并改变减排量（%s）。"},
		Text{EN: "Compare the grid with the connection agreement.", ZH: "请对照并网协议核对区域电网。"},
	}
	certificatesKept = &fault{
		Text{EN: "Electricity that was sold as green certificates can still earn tonnes in project %s.",
			ZH: "项目%s中已作为绿证出售的电量仍可能获得减排量。"},
		Text{EN: "The owner should report it again, without the uncalibrated electricity that was sold.",
			ZH: "请业主扣除已出售的未校准电量后重新公示。"},
	}
	lossForgotten = &fault{
		Text{EN: "The sink %s has a year with a loss, which is not subtracted from its gains.",
			ZH: "碳汇项目%s有年度出现损失，但不会从其碳汇量中扣除。"},
		Text{EN: "Issue after version 3 is active, or have the body subtract the loss from the gains.",
			ZH: "请在版本3启用后签发，或由核查机构从碳汇量中扣除该损失。"},
	}
	periodSkipped = &fault{
		Text{EN: "The sink %s has not reported all earlier days, so a loss can go unnoticed.",
			ZH: "碳汇项目%s此前有时段未报告，其间的损失可能被遗漏。"},
		Text{EN: "The owner should report those days first.", ZH: "请业主先报告该时段。"},
	}
)

// firstCreditableDay follows from the default of ccer.produced.after.
const firstCreditableDay = tx.Day(2020_09_23)

// ccerDesign checks a design. Its number is 0 until it is published.
func (c *checker) ccerDesign(number tx.ProjectNumber, d *tx.PublishProject) {
	var projects []tx.Project
	c.warnIfUnread(facilityRespelt, "?", func() { projects = c.projects() })
	key := ccer.FacilityKey(d.Facility)
	for _, p := range projects {
		c.warn(facilityRespelt, p.Number.String(), func() bool {
			return p.Number != number && (p.Registered != 0 || p.Ended == 0) && p.Design.Facility != d.Facility &&
				ccer.FacilityKey(p.Design.Facility) == key
		})
	}
	if d.Grid != "" {
		c.warn(gridUnchecked, d.Grid, func() bool {
			grids := ccer.DefaultGrids(d.Region, c.party(d.Region).Name)
			return grids != nil && !slices.Contains(grids, d.Grid)
		})
	}
}

// ccerCredit checks a step on a published file.
func (c *checker) ccerCredit(number tx.ProjectNumber, report uint32) {
	p, terms := c.project(number)
	if p.Number == 0 {
		return
	}
	if c.ccerDesign(number, &p.Design); report == 0 {
		return
	}
	c.warn(certificatesKept, number.String(), func() bool {
		return slices.ContainsFunc(c.computed(number, report), func(y tx.ComputedYear) bool {
			return y.SoldMwh > 0 && y.Tonnes > 0 && valueNamed(y.Inputs, terms.CertificateInput) == "0"
		})
	})
	c.ccerSink(number, c.file(number, report).From)
}

// ccerSink checks a report that begins on a day.
func (c *checker) ccerSink(number tx.ProjectNumber, from tx.Day) {
	p, terms := c.project(number)
	if !methodology.IsSink(terms) {
		return
	}
	c.warn(periodSkipped, number.String(), func() bool {
		day := max(p.Design.CreditingFrom, firstCreditableDay)
		for day < from {
			period := find(p.Periods, func(r tx.ProjectPeriod) bool { return r.From <= day && day <= r.Until })
			if period.Report == 0 {
				return true
			}
			day = period.Until.Next()
		}
		return false
	})
	c.warn(lossForgotten, number.String(), func() bool {
		return slices.ContainsFunc(p.Periods, func(r tx.ProjectPeriod) bool {
			return slices.ContainsFunc(c.computed(number, r.Report), func(y tx.ComputedYear) bool {
				return strings.HasPrefix(valueNamed(y.Steps, "reduction"), "-")
			})
		})
	})
}

func valueNamed(values []tx.ComputedValue, name string) string {
	return find(values, func(v tx.ComputedValue) bool { return v.Name == name }).Value
}
