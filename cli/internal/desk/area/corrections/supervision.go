package corrections

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

func balancePointEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	for _, p := range domain.BalancePoints(v, s.year) {
		sector := edition.SectorName(p.Sector)
		e := bookedEntry{key: sector, what: v.T("%v，%v年度", "%v, %v", v.Label(p.Sector), p.Year), note: p.Document, value: p.Point,
			records: s.recordsOf(sector, p.Year)}
		e.form = func() entryForm {
			c := entryForm{message: &tx.CorrectBalance{Year: p.Year, Sector: p.Sector}, ask: "Point Given Document Reason",
				adapt: func(f *core.Form) { f.Field("Point").Unit = v.T("吨/吨产品", "t/t") },
				effect: v.T("按原平衡值核定的配额，须由各省份随后调整。",
					"The provinces must then adjust the allocations that used the old point.")}
			// The ledger computes no point while results are missing or disputed.
			out, _ := domain.Emissions(v).ComputeBalancePoint(v.Ctx,
				&emissions.ComputeBalancePointRequest{Year: p.Year, Sector: p.Sector})
			if out.GetPoint().GetPoint() != "" {
				c.facts = page.Facts{{Label: v.T("按现有结果计算", "Computed from today's results"), Value: out.Point.Point}}
			}
			return c
		}
		all = append(all, e)
	}
	return all
}

func enrolmentEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	for _, n := range s.enrolments(v) {
		e := bookedEntry{key: n.Entity, party: n.Entity, what: v.T("%v年度名录", "List of %v", n.Year), note: n.Document,
			value: v.T("已列入", "Enrolled"), records: s.recordsOf(n.Entity, n.Year)}
		c := entryForm{message: &tx.SetEnrolment{Entity: n.Entity, Year: n.Year, City: n.City, Ended: !n.Ended}, ask: "Document",
			effect: v.T("该单位将移出名录，账本不再计算其排放量和配额。",
				"The enrolment ends, and the ledger no longer computes the company's emissions and allocation.")}
		if n.Ended {
			e.value, c.effect = v.T("已移出", "Ended"), v.T("该单位将重新列入名录。其间录入的排放量须重新核查。",
				"The enrolment is restored. A result that was typed meanwhile must be verified again.")
		}
		if domain.HasCorrections(v) {
			c.ask += " Reason"
		}
		e.form = func() entryForm { return c }
		all = append(all, e)
	}
	return all
}

// mostWriters bounds the reports that a list reads, because each takes a query of the company's whole year.
const mostWriters = 20

func writerEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	reported := slices.DeleteFunc(domain.EmissionProgress(v, s.year),
		func(p tx.EmissionProgress) bool { return p.Reported == 0 || !s.covers(p.Enrolment.Entity) })
	for _, p := range reported {
		company := p.Enrolment.Entity
		e := bookedEntry{key: company, party: company, what: v.T("%v年度排放报告", "Emission report of %v", s.year),
			value: v.T("打开后显示", "Shown when opened")}
		e.form = func() entryForm {
			return entryForm{message: &tx.CorrectWriter{Entity: company, Year: s.year}, ask: "Writer Document",
				effect: v.T("编制机构不得核查本省该年度的报告。如此报告由其核查，须重新核查。",
					"A writer may not verify this year's reports in the province. "+
						"If it has verified this one, a new verification is needed.")}
		}
		if len(reported) <= mostWriters {
			out, err := domain.Emissions(v).GetEmissionYear(v.Ctx, &emissions.GetEmissionYearRequest{Year: s.year, Party: company})
			v.Fail(err)
			report := out.GetFirm().Report
			e.value = writerLabel(v, report.GetFiling().Writer)
			if c := report.GetWriterCorrection(); c != nil {
				e.history = []string{v.T("%v → %v，文号%v", "%v → %v, document %v", e.value, writerLabel(v, c.Writer), c.Document)}
				e.value = writerLabel(v, c.Writer)
			}
		}
		all = append(all, e)
	}
	return all
}

func writerLabel(v *core.Visit, writer string) string {
	return cmp.Or(v.Name(writer), v.T("单位自行编制", "The company itself"))
}

// enforcementEntries lists the desk's own decisions, and at a province all those against its traders.
func enforcementEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	for _, n := range domain.Enforcements(v, "") {
		d := n.Decision
		if n.Region != v.Self.Id && (v.Is(tx.Ministry) || !s.supervised(v, d.Entity)) {
			continue
		}
		e := bookedEntry{key: d.Entity + "/" + d.Document, party: d.Entity, what: d.Document, value: d.Fine,
			note: core.JoinNames(d.Name, v.T("%v，%v年度", "%v, %v", v.Label(term.Offence(&d)), d.Year))}
		if state := term.PenaltyState(&n, v.Head.Day); state != term.PenaltyOpen {
			e.state = v.Label(state)
		}
		if n.Revoked {
			e.obstacle = v.T("此决定已撤销，可另行登记新的决定。", "This decision is revoked. You can record a new one.")
			e.history = []string{v.T("%v：撤销，文号%v", "%v: revoked, document %v", n.Closed, n.ClosingDocument)}
		}
		e.form = func() entryForm {
			return entryForm{message: &tx.CloseEnforcement{Entity: d.Entity, Decision: d.Document, Revoked: true},
				ask: "Day Document", adapt: func(f *core.Form) { f.Field("Day").Value = v.Head.Day.String() },
				effect: v.T("此决定将登记为已撤销，据此作出的核减随之取消。之后可登记正确的决定。",
					"The decision is recorded as revoked, which lifts any cut under it. You can then record the right one.")}
		}
		all = append(all, e)
	}
	return all
}

func cutEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	cuts, err := corrected.Cuts(v.Ctx, v.Client, "", 0)
	v.Fail(err)
	for _, c := range slices.DeleteFunc(cuts, func(c tx.AllocationCut) bool { return !s.supervised(v, c.Entity) }) {
		records := s.recordsOf(c.Entity, c.Year) // the first is the cut itself
		e := bookedEntry{key: fmt.Sprint(c.Entity, "/", c.Year), party: c.Entity, what: v.T("%v年度配额", "Allocation of %v", c.Year),
			note: c.Document, value: fmt.Sprint(c.Percent, "%"), records: records[min(1, len(records)):]}
		e.form = func() entryForm {
			o := &tx.CutAllocation{Entity: c.Entity, Year: c.Year, Decision: c.Decision}
			return entryForm{message: o, ask: "Percent Document Reason",
				effect: v.T("配额按新比例收回或退还。填0即取消核减。",
					"Allowances are taken or returned to match the new share. 0 lifts the cut.")}
		}
		all = append(all, e)
	}
	return all
}

func evaluationEntries(v *core.Visit, _ entryScope) (all []bookedEntry) {
	for _, n := range core.List(v, domain.Emissions(v).ListBodyEvaluations, &emissions.ListBodyEvaluationsRequest{},
		(*emissions.ListBodyEvaluationsResponse).GetEvaluations) {
		if o := n.Evaluation; n.By == v.Self.Id {
			all = append(all, bookedEntry{key: fmt.Sprintf("%s/%d/%d", o.Body, o.Year, o.Kind), party: o.Body,
				value: v.Label(o.Grade), what: v.T("%v年度评估", "Evaluation for %v", o.Year),
				note: core.JoinNames(o.Name, o.Document), form: func() entryForm {
					return entryForm{message: &o, ask: "Grade Remark Document",
						adapt:  func(f *core.Form) { f.Field("Remark").Value = o.Remark },
						effect: v.T("新的评估取代原评估，并予公开。", "The new evaluation replaces this one, and is published.")}
				}})
		}
	}
	return all
}

func banEntries(v *core.Visit, _ entryScope) (all []bookedEntry) {
	for _, n := range domain.BodyBans(v) {
		o := n.Ban
		all = append(all, bookedEntry{key: o.Body, party: o.Body, value: v.Label(o.Term),
			what: v.T("%v的决定", "Decision of %v", n.From), note: core.JoinNames(o.Name, o.Document), form: func() entryForm {
				return entryForm{message: &o, ask: "Term Document",
					effect: v.T("新的决定取代原决定。机构有误时，请解除禁止。",
						"The new decision replaces this one. For a wrong body, lift the ban.")}
			}})
	}
	return all
}
