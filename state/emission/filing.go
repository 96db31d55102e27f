package emission

import (
	"fmt"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/edition"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var filingRules = []*rule.Rule{
	{
		Operation: "SetFacility", Chinese: "申报生产设施", English: "declaration of a facility",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Amend("SetFacility").Note("until the annual report", "限于提交年度报告前"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "declare the facility {Facility} ({Sector}) of {party} for the data year {Year}{Values}",
		SaysChinese: "申报{party} {Year}年度的设施{Facility}（{Sector}）",
		Source:      "accounting and reporting guidelines CETS-AG-01 to 04",
		Promise:     "Declares or changes a power unit, kiln line, steel enterprise or potline, until the annual report. A firm has at most 50. The ledger computes a unit's class.",
		Reasons:     []tx.Reason{tx.NotEnrolled, tx.NoEdition, tx.ReportFiled, tx.BadValue, tx.FormulaFailed, tx.ValueMissing, tx.RuleBroken},
		Run:         rule.By((*tx.Operation).GetSetFacility, setFacility),
	},
	{
		Operation: "FilePlan", Chinese: "提交数据质量控制方案", English: "quality-control plan",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Amend("FilePlan").Note("as a revision with a reason", "修订须说明理由"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "file the quality-control plan of {party} for the data year {Year}[, revised because {\"Reason\"}]{Items}{File}",
		SaysChinese: "提交{party} {Year}年度的数据质量控制方案[，修订原因{\"Reason\"}]",
		Source:      "accounting and reporting guidelines CETS-AG-01 to 04, part 9",
		Promise:     "Files the source, rank, method and meter of each key parameter. A revision needs a reason. A late plan opens a finding.",
		Reasons:     []tx.Reason{tx.NotEnrolled, tx.NoEdition, tx.FileMissing, tx.ReasonMissing, tx.BadValue, tx.FormulaFailed, tx.RuleBroken, tx.TooMany},
		Run:         rule.By((*tx.Operation).GetFilePlan, filePlan),
	},
	{
		Operation: "FileEvidence", Chinese: "月度存证", English: "monthly evidence",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut: wayout.Correct("FileEvidence").
			Note("after the annual report only in answer to a finding", "提交年度报告后仅限于答复问题"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "file month {Month} of {Year} of the facility {Facility} of {party}[, as the answer to finding {Finding}]{Readings}",
		SaysChinese: "提交{party}的设施{Facility} {Year}年{Month}月的存证[，作为对问题{Finding}的答复]",
		Source:      "accounting and reporting guidelines CETS-AG-01 to 04, part 10",
		Promise: "Files or corrects one month of one facility, and computes its emissions. A broken rule refuses the filing, opens a finding or leaves a notice. " +
			"A late filing opens a finding. After the annual report, a month changes only as the answer to a finding.",
		Reasons: []tx.Reason{
			tx.NotEnrolled, tx.NoEdition, tx.UnknownFacility, tx.NoPlan, tx.BadValue, tx.MonthNotOver, tx.ReportFiled, tx.UnknownFinding, tx.FindingClosed,
			tx.FormulaFailed, tx.ValueMissing, tx.RuleBroken, tx.FileMissing, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetFileEvidence, fileEvidence),
	},
}

const maxFacilities = 50

func setFacility(x *rule.Tx, o *tx.SetFacility) *tx.Rejection {
	f, n := filingFirm(x, o.Year)
	switch {
	case n != nil:
		return n
	case f.hasReport():
		return rule.About(tx.ReportFiled, f.Entity)
	case !rule.ValidID(o.Facility):
		return rule.About(tx.BadValue, "facility: use 1 to 24 letters, digits or hyphens")
	}
	facility := f.facility(o.Facility)
	if facility != nil && x.Version >= change.Since && f.months(o.Facility).Filed == 0 {
		facility.Sector = o.Sector
	}
	switch {
	case !slices.Contains(f.sectors(), o.Sector) || facility != nil && facility.Sector != o.Sector:
		return rule.About(tx.BadValue, "sector: use one that the firm is enrolled with; a facility keeps its sector")
	case facility == nil && len(f.Facilities) == maxFacilities:
		return rule.About(tx.BadValue, fmt.Sprintf("facility: a firm has at most %d", maxFacilities))
	case facility == nil:
		facility = &tx.Facility{Entity: f.Entity, Year: f.Year, Id: o.Facility, Sector: o.Sector}
		f.Facilities = append(f.Facilities, tx.FacilityMonths{Facility: o.Facility})
	}
	if listUnder(x, &f.enrolment, o.Sector) { // the account got this sector under version 2
		put(x, f.key(rangeEnrolment), &f.enrolment)
	}
	computed, no := f.edition.Facility(o.Sector, o.Values)
	if no != nil {
		return rejection(no)
	}
	facility.Values, facility.Computed, facility.Version = o.Values, computed, facility.Version+1
	f.months(o.Facility).Due = f.edition.MonthsDue(facility)
	put(x, f.key(rangeFacility, o.Facility), facility)
	f.save()
	return nil
}

func filePlan(x *rule.Tx, o *tx.FilePlan) *tx.Rejection {
	f, n := filingFirm(x, o.Year)
	if n != nil {
		return n
	}
	if no := edition.CheckFiles("plan", o.File); no != nil {
		return rejection(no)
	}
	plan := f.plan()
	if plan == nil {
		plan = &tx.QualityPlan{Entity: f.Entity, Year: f.Year, Filed: x.Today()}
	} else if o.Reason == "" {
		return rule.About(tx.ReasonMissing, "revision of the plan")
	}
	plan.Version, plan.Items, plan.File, plan.Reason = plan.Version+1, o.Items, o.File, o.Reason
	plan.Facilities = uint32(len(f.Facilities))
	flags, no := f.edition.Plan(plan, f.sectors())
	if no != nil {
		return rejection(no)
	}
	if plan.Flags, n = f.openFindings(flags, plan.Flags, "", 0); n != nil {
		return n
	}
	put(x, f.key(rangePlan), plan)
	f.save()
	return nil
}

func fileEvidence(x *rule.Tx, o *tx.FileEvidence) *tx.Rejection {
	f, n := filingFirm(x, o.Year)
	if n != nil {
		return n
	}
	months := f.months(o.Facility)
	if months == nil {
		return rule.About(tx.UnknownFacility, o.Facility)
	}
	plan := f.plan()
	switch {
	case plan == nil:
		return rule.About(tx.NoPlan, f.Entity)
	case o.Month < 1 || o.Month > 12 || (months.Due|months.Filed)&monthBit(o.Month) == 0:
		return rule.About(tx.BadValue, "month: use 1 to 12, between the facility's start and its closure")
	case x.Today() <= edition.MonthEnd(o.Year, o.Month):
		return rule.Counted(tx.MonthNotOver, o.Facility, x.Today(), edition.MonthEnd(o.Year, o.Month))
	case o.Finding == 0 && f.hasReport():
		return rule.About(tx.ReportFiled, f.Entity)
	}
	if n := f.answerByFiling(o); n != nil {
		return n
	}
	evidence, facility := f.evidence(o.Year, o.Facility, o.Month), f.facility(o.Facility)
	if evidence == nil {
		evidence = &tx.Evidence{Entity: f.Entity, Year: f.Year, Facility: o.Facility, Month: o.Month, Filed: x.Today()}
	}
	computed, flags, no := f.edition.Month(&edition.Filing{
		Facility: facility, Month: o.Month, Readings: o.Readings, Plan: plan.Items, Filed: evidence.Filed,
		Other: f.otherMonths(months, o.Month),
	})
	if no != nil {
		return rejection(no)
	}
	f.Revision++
	months.Filed |= monthBit(o.Month)
	flags = append(flags, bannedLaboratories(x, o.Readings)...)
	if evidence.Flags, n = f.openFindings(flags, evidence.Flags, o.Facility, o.Month); n != nil {
		return n
	}
	evidence.Version, evidence.Readings, evidence.Computed = evidence.Version+1, o.Readings, computed
	evidence.Edition, evidence.FacilityVersion, evidence.Revision, evidence.Height = f.number, facility.Version, f.Revision, x.Height
	put(x, f.key(rangeEvidence, o.Facility, monthName(o.Month)), evidence)
	if x.Version >= boundedSince {
		f.putSummary(evidence)
	}
	f.save()
	return nil
}

// otherMonths returns a reader of the months that a filing refers to. It decodes each only once, because every fuel
// asks for the earlier ones. Of those before the last, a summary is enough.
func (f *firm) otherMonths(m *tx.FacilityMonths, filing uint32) func(tx.Year, uint32) *tx.Evidence {
	decoded := map[tx.Day]*tx.Evidence{}
	return func(year tx.Year, month uint32) *tx.Evidence {
		end := edition.MonthEnd(year, month)
		switch _, known := decoded[end]; {
		case known:
		case year == f.Year && month+1 < filing:
			decoded[end] = f.summary(m, month)
		default:
			decoded[end] = f.evidence(year, m.Facility, month)
		}
		return decoded[end]
	}
}

// bannedLaboratory is the one rule that is not an edition's, because it reads the list of bans.
var bannedLaboratory = tx.EditionRule{Id: "laboratory.banned", English: "The laboratory that tested the value is banned."}

func bannedLaboratories(x *rule.Tx, readings []tx.Reading) (flags []tx.RuleFlag) {
	for _, r := range readings {
		if laboratory := edition.ValueOf(r.Facts, "laboratory"); rule.ValidID(laboratory) && book.Banned(x, laboratory) {
			flags = append(flags, tx.RuleFlag{Rule: bannedLaboratory.Id, Path: r.Field, Severity: tx.SeverityFinding, Detail: laboratory})
		}
	}
	return flags
}
