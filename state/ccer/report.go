package ccer

import (
	"fmt"

	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/methodology"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var reportRules = []*rule.Rule{
	{
		Operation: "PublishReport", Chinese: "减排量公示", English: "publication of a monitoring report",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawFile").Note("until the third review", "限于第三次审核前").
			Or(wayout.Correct("CorrectProject").Note("for the values of a registered report", "限于已登记报告的数据")),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "publish the report {ReportSha256} of project {Project} for {From} to {Until}, to be verified by {Body}{Years}",
		SaysChinese: "公示项目{Project}自{From}至{Until}的减排量核算报告{ReportSha256}，由{Body}核查{Years}",
		Source:      measures + ", Art. 17 to 19",
		Promise: "Opens the monitored values of a past period for comments, and computes their tonnes for each calendar year. " +
			"A project has at most 200 reports, whose periods never overlap.",
		Reasons: []tx.Reason{
			tx.OwnerBanned, tx.CompensationOwed, tx.UnknownProject, tx.NotOwnFile, tx.ProjectEnded, tx.FileMissing, tx.BadValue,
			tx.ProducedTooEarly, tx.NotCredited, tx.PeriodOverlaps, tx.TooMany, tx.BodyNotApproved, tx.BodyBanned, tx.SameBody,
			tx.ValueMissing, tx.ConditionNotMet, tx.FormulaFailed,
		},
		Run: rule.By((*tx.Operation).GetPublishReport, publishReport),
	},
}

const maxReports = 200

func publishReport(x *rule.Tx, o *tx.PublishReport) *tx.Rejection {
	if n := checkOwner(x, x.Asker.Id); n != nil {
		return n
	}
	_, p := projectAt(x, o.Project)
	switch {
	case p.Registered == 0:
		return rule.About(tx.UnknownProject, o.Project.String())
	case p.Owner != x.Asker.Id:
		return rule.About(tx.NotOwnFile, o.Project.String())
	case p.Ended != 0:
		return rule.About(tx.ProjectEnded, o.Project.String())
	}
	if n := needHash(o.ReportSha256, "monitoring report"); n != nil {
		return n
	}
	if n := checkPeriod(x, p, o.From, o.Until); n != nil {
		return n
	}
	if n := checkBody(x, o.Body, &p.Design, true); n != nil {
		return n
	}
	f := newFile(x, o.Project, p.Reports+1, o.Body, o.ReportSha256)
	f.From, f.Until = o.From, o.Until
	if n := checkNotDuplicate(x, p, f); n != nil {
		return n
	}
	values := &tx.FileValues{Years: o.Years}
	years, n := computeFiled(x, p, f, values)
	if n != nil {
		return n
	}
	if n := places.Reports.Take(x, places.Forever); n != nil {
		return n
	}
	// Past this point the report is published.
	f.Tonnes, p.Reports = sum(years), f.Report
	p.Periods = append(p.Periods, tx.ProjectPeriod{Report: f.Report, From: f.From, Until: f.Until})
	c, _ := valuesAt(x, f)
	x.SetMessage(c, values)
	putProject(x, p)
	putFile(x, f)
	return nil
}

func checkPeriod(x *rule.Tx, p *tx.Project, from, until tx.Day) *tx.Rejection {
	if !from.Valid() || !until.Valid() || until < from || until >= x.Today() {
		return rule.About(tx.BadValue, "period")
	}
	if n := checkProduced(x, from, 0); n != nil {
		return n
	}
	if n := checkCredited(p, from, until); n != nil {
		return n
	}
	for _, other := range p.Periods {
		if from <= other.Until && other.From <= until {
			return rule.About(tx.PeriodOverlaps, fmt.Sprint("report ", other.Report))
		}
	}
	if len(p.Periods) == maxReports {
		return rule.Counted(tx.TooMany, "reports", maxReports, maxReports+1)
	}
	return nil
}

func checkCredited(p *tx.Project, from, until tx.Day) *tx.Rejection {
	if from < p.Design.CreditingFrom || until > p.Design.CreditingUntil {
		return rule.About(tx.NotCredited, p.Design.CreditingFrom.String()+" to "+p.Design.CreditingUntil.String())
	}
	return nil
}

// clip subtracts the share of a year's days that a correction has put outside the crediting period.
func clip(design *tx.PublishProject, f *tx.ProjectFile, y *tx.ComputedYear) {
	days := func(from, until tx.Day) tx.Tonnes {
		return tx.Tonnes(max(0, (until.Start()-from.Start())/rule.DayLength+1))
	}
	from, until := max(f.From, tx.Day(y.Year)*10000+1_01), min(f.Until, tx.Day(y.Year)*10000+12_31)
	all, inside := days(from, until), days(max(from, design.CreditingFrom), min(until, design.CreditingUntil))
	credited := y.Tonnes/all*inside + y.Tonnes%all*inside/all // in two parts, so that it cannot overflow
	y.Tonnes, y.Uncredited = credited, y.Tonnes-credited
}

// currentGridFactors returns today's grid factors for each year of a report, or none if the project has no grid.
func currentGridFactors(x *rule.Tx, p *tx.Project, f *tx.ProjectFile) (all []tx.SetGridFactor, n *tx.Rejection) {
	for year := f.From.Year(); p.Design.Grid != "" && year <= f.Until.Year(); year++ {
		factor := gridFactor(x, p.Design.Grid, year)
		if factor == nil {
			return nil, rule.About(tx.ValueMissing, "grid factors for "+rule.YearName(year))
		}
		all = append(all, *factor)
	}
	return all, nil
}

// computeFiled is compute for newly filed values. The body and the registry repeat the computation with more checks
// and signatures, so from version 3 on it may take only half of a transaction's work.
func computeFiled(x *rule.Tx, p *tx.Project, f *tx.ProjectFile, v *tx.FileValues) ([]tx.ComputedYear, *tx.Rejection) {
	const most = meter.PerTransaction / 2
	before := x.Meter.Used()
	years, n := compute(x, p, f, v, false)
	if used := x.Meter.Used() - before; n == nil && x.Version >= 3 && used > most {
		return nil, rule.Counted(tx.WorkLimit, "computing one report: shorten its period", most.Units(), used.Units())
	}
	return years, n
}

// compute computes every year of a report. Until the values hold grid factors, today's count.
func compute(x *rule.Tx, p *tx.Project, f *tx.ProjectFile, v *tx.FileValues, explain bool) (years []tx.ComputedYear, n *tx.Rejection) {
	first := f.From.Year()
	if len(v.Years) != int(f.Until.Year()-first)+1 {
		return nil, rule.About(tx.BadValue, "years")
	}
	factors := v.GridFactors
	if len(factors) == 0 {
		if factors, n = currentGridFactors(x, p, f); n != nil {
			return nil, n
		}
	}
	_, m := methodologyOf(x, &p.Design)
	for i := range v.Years {
		if v.Years[i].Year != first+tx.Year(i) {
			return nil, rule.About(tx.BadValue, "years")
		}
		in := methodology.Year{Facts: p.Design.Facts, Filed: &v.Years[i], Explain: explain}
		if len(factors) > 0 {
			in.Grid = &factors[i]
		}
		if len(v.SoldMwh) > 0 {
			in.SoldMWh = v.SoldMwh[i]
		}
		year, n := m.Compute(in)
		if n != nil {
			return nil, n
		}
		clip(&p.Design, f, &year)
		years = append(years, year)
	}
	offsetLosses(v, years)
	return years, nil
}

func sum(years []tx.ComputedYear) (tonnes tx.Tonnes) {
	for i := range years {
		tonnes = book.Capped(tonnes, years[i].Tonnes)
	}
	return tonnes
}
