package emission

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/merger"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	// ending are the changes that revoke a firm's keys.
	ending = change.Merger | change.Closing
	// unrelated changes affect none of this module's business.
	unrelated = change.OfUnits | change.OfSigners | change.NewGroup | change.Outage | change.Activation
	// rulesOfYear change what holds for a whole data year.
	rulesOfYear = change.NewEdition | change.NewParameter | change.YearClosed
)

var (
	// The enrolment's check covers all business of the data year.
	waitsForYear = rule.Reaction{To: ending, Outcome: change.Waits,
		Text: "As for the enrolment."}
	closingWaits = rule.Reaction{To: change.Closing, Outcome: change.Waits, Text: waitsForYear.Text}
	followsFirm  = rule.Reaction{To: change.NewProvince, Outcome: change.Moves, Text: "The new province takes the old one's place."}
)

var business = []rule.Business{
	{
		Name: "enrolment", Chinese: "名录登记",
		Unaffected: unrelated | change.OfBody | rulesOfYear,
		Reactions: []rule.Reaction{
			{
				To: ending, Outcome: change.Waits, Released: true, Wait: checkYearsDone, Apply: endEmptyYears,
				Text: "Each data year needs a final result that is fully allocated, unless the enrolment is ended. From version 4 on, " +
					"a merger waits only until the year is reported, or its facilities are transferred and its findings closed.",
			},
			{
				To: change.NewProvince, Outcome: change.Moves, Apply: dropCity,
				Text: "The new province supervises the company. The old city department neither reviews nor reads any more.",
			},
			{
				To: change.NewSector, Outcome: change.Moves, Apply: listNewSectors,
				Text: "The company is enrolled with its new sectors. It keeps an old one only for a year in which it has a facility " +
					"of that sector.",
			},
		},
	},
	{
		Name: "filing", Chinese: "月度存证与年度报告",
		Unaffected: unrelated | change.NewProvince | change.NewSector | change.OfBody | rulesOfYear,
		Reactions:  []rule.Reaction{waitsForYear},
	},
	{
		Name: "commission", Chinese: "核查委托",
		Unaffected: unrelated | change.Merger | change.NewSector | rulesOfYear,
		Reactions: []rule.Reaction{closingWaits, followsFirm, {
			To: change.OfBody, Outcome: change.Stale, Text: "The body can neither verify nor read. The province commissions another.",
		}},
	},
	{
		Name: "verification", Chinese: "待确认的核查结论",
		Unaffected: unrelated | change.Merger | change.NewSector | change.NewParameter | change.YearClosed,
		Reactions: []rule.Reaction{
			closingWaits, followsFirm,
			{To: change.OfBody, Outcome: change.Stale, Text: "It cannot be confirmed. The province commissions another body."},
			{To: change.NewEdition, Outcome: change.Stale,
				Text: "If the accounting of the company's sectors has changed, the body verifies again."},
		},
	},
	{
		Name: "finding", Chinese: "问题",
		Unaffected: unrelated | change.NewSector | change.OfBody | rulesOfYear,
		Reactions:  []rule.Reaction{waitsForYear, followsFirm},
	},
	{
		Name: "objection", Chinese: "复核申请",
		Unaffected: unrelated | change.Merger | change.NewSector | change.OfBody | rulesOfYear,
		Reactions:  []rule.Reaction{closingWaits, followsFirm},
	},
	{
		Name: "balance point", Chinese: "待确定的行业平衡值",
		Unaffected: unrelated | change.Merger | change.NewProvince | change.NewSector | change.BodyBanned |
			change.NewParameter | change.YearClosed,
		Reactions: []rule.Reaction{closingWaits, {
			To: change.BodyConflicted | change.NewEdition, Outcome: change.Stale,
			Text: "No point is computed from a result whose body wrote the report, or whose accounting has changed. A fixed point stands.",
		}},
	},
	{
		Name: "allocation table", Chinese: "配额分配表",
		Unaffected: unrelated | change.BodyBanned,
		Reactions: []rule.Reaction{
			closingWaits,
			{To: change.Merger | change.YearClosed, Outcome: change.Stale, Text: "From version 4 on, a pre-allocation is no longer issued."},
			{To: change.NewProvince | change.NewEdition, Outcome: change.Stale, Text: "The company's province draws up a new table."},
			{To: change.BodyConflicted, Outcome: change.Stale, Text: "If the body wrote the report that it verified, another body verifies first."},
			{To: change.NewSector | change.NewParameter, Outcome: change.Stale, Text: "A pre-allocation whose share has changed is drawn up again."},
		},
	},
}

// checkYearsDone refuses while a firm has an unfinished data year. A closing also waits for the years of its origins,
// which nobody would continue.
func checkYearsDone(x *rule.Tx, e change.Event) *tx.Rejection {
	firms := []string{e.Party}
	if e.Kind == change.Closing {
		firms = append(firms, merger.Origins(x, e.Party)...)
	}
	for _, id := range firms {
		for year := rule.FirstYear; year <= x.Today().Year()+1; year++ {
			if n := checkYearDone(x, e.Kind, year, id); n != nil {
				return n
			}
		}
	}
	return nil
}

func checkYearDone(x *rule.Tx, kind change.Kind, year tx.Year, id string) *tx.Rejection {
	name := rule.YearName(year) + " of " + id
	switch {
	case !book.Enrolled(x, year, id):
		if x.Version >= transferSince && loadFirm(x, year, id).hasUnchargedMonths() {
			return rule.About(tx.OpenBusiness, "filed months "+name)
		}
	case kind == change.Merger && x.Version >= transferSince:
		if f := loadFirm(x, year, id); !f.hasReport() && (!f.nothingDue() || f.FindingsOpen > 0) {
			return rule.About(tx.OpenBusiness, "running year "+name)
		}
	case !yearDone(x, year, id):
		return rule.About(tx.OpenBusiness, "enrolment "+name)
	}
	return nil
}

// hasUnchargedMonths reports whether a firm has filed months for which nobody has an obligation. A result from
// before the last change of the filings does not count.
func (f *firm) hasUnchargedMonths() bool {
	if _, filed := f.countMonths(); filed == 0 || f.x.Coverage().OnlyReports(f.enrolment.Sectors, f.Year) {
		return false
	}
	result := publicVerification(f.x, f.Year, f.Entity)
	switch {
	case result == nil, f.undercharged(result):
		return true
	case f.typedSinceEnd():
		return result.Height < f.EndedHeight // the enrolment was restored after it
	}
	return f.verification(f.Confirmed).Revision != f.Revision
}

// endEmptyYears ends the enrolments for which a merging firm has nothing left to report.
func endEmptyYears(x *rule.Tx, event change.Event) {
	if event.Kind != change.Merger || x.Version < transferSince {
		return
	}
	updateEnrolments(x, event.Party, func(e *tx.Enrolment) bool {
		if e.Ended || firmOf(x, e.Year, e.Entity).hasReport() {
			return false
		}
		e.Ended = true
		return true
	})
}

func yearDone(x *rule.Tx, year tx.Year, entity string) bool {
	if x.Version >= change.Since {
		return loadFirm(x, year, entity).reporting().Next == "done"
	}
	return slices.ContainsFunc(x.Chain.Instruments, func(i tx.Instrument) bool {
		return i.Vintage == year && merger.Allocation(x, entity, i.Code).Final
	})
}
