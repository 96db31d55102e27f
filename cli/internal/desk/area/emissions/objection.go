package emissions

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// addRightToObject tells a company of a confirmed result that differs from its report, for as long as it can object.
func addRightToObject(v *core.Visit, a *core.Agenda, p *tx.EmissionProgress) {
	if p.Verified == p.Reported || p.Stale == "revised" || p.Stale == "facilities-changed" {
		return
	}
	company, year := p.Enrolment.Entity, p.Enrolment.Year
	out, err := domain.Emissions(v).GetEmissionYear(v.Ctx, &emissions.GetEmissionYearRequest{Year: year, Party: company})
	v.Fail(err)
	r := confirmedOf(new(out.GetFirm()))
	if r == nil || r.Objection != nil || r.Tonnes == p.Reported {
		return
	}
	last := lastDayToObject(v, r)
	if last < v.Head.Day {
		return
	}
	change := v.T("比报告多%v", "%v more than you reported", r.Tonnes-p.Reported)
	if r.Tonnes < p.Reported {
		change = v.T("比报告少%v", "%v less than you reported", p.Reported-r.Tonnes)
	}
	t := v.Task(v.T("核对%v年度核查结果：%v", "Check the verified emissions for %v: %v", year, change), companyYearLink(v, company, year),
		v.T("省级主管部门已确认为%v。如有异议，最迟于%v申请复核；无异议则无须办理。",
			"The province has confirmed %v. You can object until %v. If you agree, there is nothing to do.", r.Tonnes, last), last)
	if a.Begun("FileObjection", "Year", year) {
		v.AddBegun(a, t)
	} else {
		a.Todo = append(a.Todo, t)
	}
}

// lastDayToObject counts the edition's working days as the ledger does, with the ministry's extension.
func lastDayToObject(v *core.Visit, r *tx.VerificationReport) tx.Day {
	e, day := domain.Edition(v, r.Year), r.Confirmed
	if e == nil {
		return 0
	}
	var calendar tx.SetCalendar
	for left := e.Days("objection.days"); left > 0 && v.Err == nil; {
		day = day.Next()
		if day.Year() != calendar.Year {
			out, err := v.Client.GetCalendar(v.Ctx, &api.GetCalendarRequest{Year: day.Year()})
			v.Fail(err)
			calendar = out.GetCalendar()
		}
		if !rule.Weekend(day) && !slices.Contains(calendar.Closed, day) || slices.Contains(calendar.Working, day) {
			left--
		}
	}
	if extended, err := tx.ParseDay(domain.Parameters(v)["emission.deadline."+day.String()]); err == nil {
		return extended
	}
	return day
}
