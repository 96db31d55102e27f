package ccer

import (
	"cmp"
	"fmt"

	"carbonledger/state/internal/attachment"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var seriesField = rule.Field{Chinese: "监测数据序列（公开）", English: "Sensor series (public)", Optional: true}

var reportRules = []*rule.Rule{
	{
		Operation: "PublishReport", Chinese: "减排量公示", English: "publication of a monitoring report",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawFile").Note("until the third review", "限于第三次审核前").
			Or(wayout.Correct("CorrectProject").Note("for the values of a registered report", "限于已登记报告的数据")),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "publish the report {ReportSha256} of project {Project} for {From} to {Until}, to be verified by {Body}{Years}{Series}",
		SaysChinese: "公示项目{Project}自{From}至{Until}的减排量核算报告{ReportSha256}，由{Body}核查{Years}",
		Fields:      map[string]rule.Field{"Series": seriesField},
		Source:      measures + ", Art. 17 to 19",
		Promise: "Opens the monitored values of a past period for comments, and computes their tonnes for each calendar year. A " +
			"project has at most 200 reports, whose periods never overlap. From version 3 on, the values must be within the " +
			"methodology's limits, a carbon sink's reports must leave no gap, and a report may name a public file of sensor " +
			"readings, which no rule reads.",
		Reasons: []tx.Reason{
			tx.OwnerBanned, tx.CompensationOwed, tx.UnknownProject, tx.NotOwnFile, tx.ProjectEnded, tx.FileMissing, tx.BadValue,
			tx.ProducedTooEarly, tx.NotCredited, tx.PeriodOverlaps, tx.TooMany, tx.BodyNotApproved, tx.BodyBanned, tx.SameBody,
			tx.PeriodGap, tx.WrongGrid, tx.ValueMissing, tx.ConditionNotMet, tx.FormulaFailed, tx.ImpossibleValue,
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
	if n := cmp.Or(needHash(o.ReportSha256, "monitoring report"), attachment.CheckOptional("series", o.Series)); n != nil {
		return n
	}
	if n := checkPeriod(x, p, o.From, o.Until); n != nil {
		return n
	}
	if n := checkBody(x, o.Body, &p.Design, true); n != nil {
		return n
	}
	f := newFile(x, o.Project, p.Reports+1, o.Body, o.ReportSha256)
	f.From, f.Until, f.Series = o.From, o.Until, o.Series
	if n := cmp.Or(checkNotDuplicate(x, p, f), checkNoGap(x, p, f.From, false), checkGrid(x, &p.Design)); n != nil {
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
	notePendingLoss(x, p, f, years)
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
