package worstcase

import (
	"strings"

	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/state"
	"carbonledger/state/edition"
	"carbonledger/state/emission"
	"carbonledger/tx"
)

const (
	emissionYear tx.Year = 2025
	// cementFirms have two kiln lines each, which is more than the country has.
	cementFirms = 1200
)

var (
	emissionText = strings.Repeat("x", 256)
	emissionFile = emissionsample.File(emissionText)
)

// emissionEnrolled is after the end of the data year. It has the bundled edition, a verifier of three persons, and
// the enrolled firms "mill" (steel) and "station" (power).
var emissionEnrolled = &Stage{Build: func(w *World) {
	w.At(tx.Day(2026_01_05).Start())
	w.Do("ministry", w.announceEdition(bundledEdition()))
	third := Key("verifier", persons)
	w.Do("verifier+ministry", &tx.AddKey{Key: w.proven("verifier", third)})
	w.Keyring["verifier"] = append(w.Keys("verifier"), third)
	w.enrolFirms(tx.Steel, "mill")
	w.enrolFirms(tx.Power, "station")
}}

// millReported is the largest lawful firm with its annual report. Most months were late, so each value has a flag.
var millReported = &Stage{On: emissionEnrolled, Build: func(w *World) {
	w.fileEmissionYear("mill", emissionsample.MostFacilities, emissionsample.Works, emissionsample.Plant.LargestMonth)
}}

// These take the largest verification from its parts to its confirmation.
var (
	millComputed = &Stage{On: millReported, Build: func(w *World) { w.computeInParts(millVerification()) }}
	millVerified = &Stage{On: millComputed, Build: func(w *World) { w.Do("verifier", millVerification()) }}

	millConfirmed = &Stage{On: millVerified, Build: func(w *World) {
		w.Do("hubei", w.emissionConfirmation("mill"))
	}}
)

// stationReported has the most power units, whose years and allocations have the most formulas.
var stationReported = &Stage{On: emissionEnrolled, Build: func(w *World) {
	w.fileEmissionYear("station", emissionsample.MostFacilities, powerUnit, emissionsample.Plant.Month)
}}

// cementVerified has the firms kiln0, kiln1 and so on, which began in December.
var cementVerified = &Stage{On: emissionEnrolled, Build: func(w *World) {
	firms := make([]string, cementFirms)
	for i := range firms {
		firms[i] = name("kiln", i)
	}
	w.enrolFirms(tx.Cement, firms...)
	plan := emissionPlan(tx.Cement)
	for i, firm := range firms {
		var facilities, months []any
		for k := range 2 {
			p := emissionsample.Plant{ID: name("line", k), Sector: tx.Cement, Size: int64(400 + i%500), Excess: int64((i + 7*k) % 100)}
			facility := p.Facility(emissionYear)
			facility.Values[0].Value = "2025-12-01"
			facilities, months = append(facilities, facility), append(months, p.Month(emissionYear, 12))
		}
		w.Do(firm, append(append(facilities, plan), months...)...)
	}
	w.Each("hubei", cementFirms, func(i int) any { return findingClosure(firms[i], 0) }) // the late plan
	for _, firm := range firms {
		w.Do(firm, emissionReport(0, nil))
	}
	w.Each("verifier", cementFirms, func(i int) any { return emissionVerification(firms[i]) })
}}

var cementConfirmed = &Stage{On: cementVerified, Build: func(w *World) {
	w.Each("hubei", cementFirms, func(i int) any { return w.emissionConfirmation(name("kiln", i)) })
}}

func powerUnit(i int) emissionsample.Plant {
	return emissionsample.Plant{ID: name("unit-", i), Sector: tx.Power, Size: int64(601 + i), Excess: 31}
}

func bundledEdition() *edition.Edition {
	content, err := editionfile.Build(editionfile.Bundled(), emissionYear)
	check(err)
	emissionsample.AllowShortYears(content)
	e, err := edition.Compile(content)
	check(err)
	return e
}

// announceEdition delivers an edition except for its last page, which it returns.
func (w *World) announceEdition(e *edition.Edition) *tx.AddEditionPage {
	set, pages, err := editionfile.Publish(e.Content, "d")
	check(err)
	w.Do("ministry", set)
	w.Each("ministry", len(pages)-1, func(i int) any { return pages[i] })
	return pages[len(pages)-1]
}

// enrolFirms opens and enrols firms, and commissions their verifier.
func (w *World) enrolFirms(sector tx.Sector, firms ...string) {
	w.Each("registry", len(firms), func(i int) any {
		a := w.Account(firms[i], tx.KeyEmittingEntity)
		a.Sector = sector
		return a
	})
	w.Each("hubei", len(firms), func(i int) any { return &tx.SetEnrolment{Entity: firms[i], Year: emissionYear, Document: "d"} })
	w.Each("hubei", len(firms), func(i int) any {
		return &tx.CommissionBody{Entity: firms[i], Year: emissionYear, Body: "verifier", Document: "d"}
	})
}

func emissionPlan(sector tx.Sector) *tx.FilePlan {
	return emissionsample.Plan(emissionYear, bundledEdition().Parameters([]tx.Sector{sector}))
}

func (w *World) declareFacilities(firm string, count int, plant func(int) emissionsample.Plant) {
	w.Each(firm, count, func(i int) any { return plant(i).Facility(emissionYear) })
	w.Do(firm, emissionPlan(plant(0).Sector))
}

// fileEmissionYear takes a firm from its facilities to its annual report.
func (w *World) fileEmissionYear(firm string, count int, plant func(int) emissionsample.Plant,
	month func(emissionsample.Plant, tx.Year, uint32) *tx.FileEvidence,
) {
	w.declareFacilities(firm, count, plant)
	w.Each(firm, 12*count, func(i int) any { return month(plant(i/12), emissionYear, uint32(i%12+1)) })
	w.Each("hubei", int(w.emissionsOf(firm).Progress.FindingsOpen), func(i int) any { return findingClosure(firm, i) })
	w.Do(firm, emissionReport(count, plant))
}

func findingClosure(firm string, i int) *tx.CloseFinding {
	return &tx.CloseFinding{Entity: firm, Year: emissionYear, Finding: uint32(i + 1), Text: "t"}
}

func emissionReport(count int, plant func(int) emissionsample.Plant) *tx.FileReport {
	o := &tx.FileReport{Year: emissionYear, Declared: true, File: emissionsample.File("r")}
	for i := range count {
		o.Facilities = append(o.Facilities, plant(i).Stated())
	}
	return o
}

func (w *World) emissionsOf(firm string) (y *tx.EmissionYear) {
	w.View(func(v *state.View) (err error) {
		y, err = v.EmissionYear(emissionYear, firm)
		return err
	})
	return y
}

func emissionVerification(firm string, corrections ...tx.ValueCorrection) *tx.SubmitVerification {
	return &tx.SubmitVerification{Entity: firm, Year: emissionYear, File: emissionsample.File("v"), Corrections: corrections}
}

// januaryCorrections corrects so many values in January of each of so many steel enterprises.
func januaryCorrections(facilities, values int, reason string) (all []tx.ValueCorrection) {
	for i := range facilities {
		january := emissionsample.Works(i).LargestMonth(emissionYear, 1)
		for _, r := range january.Readings[emissionsample.MostValues-values:] {
			all = append(all, tx.ValueCorrection{Facility: january.Facility, Month: 1, Field: r.Field, Value: r.Value, Reason: reason})
		}
	}
	return all
}

// millVerification has the most corrections, and fills a transaction.
func millVerification() *tx.SubmitVerification {
	return emissionVerification("mill", januaryCorrections(emissionsample.MostFacilities, 8, emissionText[:75])...)
}

// computeInParts sends what a client sends before a verification.
func (w *World) computeInParts(o *tx.SubmitVerification) {
	var evidence []tx.Evidence
	for after, more := "", true; more; more = after != "" {
		w.View(func(v *state.View) error {
			page, _, next, err := v.Evidence(emissionYear, o.Entity, "", 0, after, 1000)
			evidence, after = append(evidence, page...), next
			return err
		})
	}
	parts, no := emission.PlanParts(bundledEdition(), 1, w.emissionsOf(o.Entity), evidence, o)
	if no != nil {
		check(&no.Rejection)
	}
	for _, ops := range parts {
		w.Each("verifier", len(ops), func(i int) any { return ops[i] })
	}
}

func (w *World) emissionConfirmation(firm string) *tx.ConfirmVerification {
	return &tx.ConfirmVerification{Entity: firm, Year: emissionYear, Tonnes: w.emissionsOf(firm).Progress.Verified, Document: "d"}
}

func (w *World) balancePoint(sector tx.Sector) *tx.FixBalance {
	o := &tx.FixBalance{Year: emissionYear, Sector: sector, Document: "d"}
	w.View(func(v *state.View) error {
		point, _, err := v.ComputeBalance(emissionYear, sector)
		o.Point = point.GetPoint()
		return err
	})
	return o
}

// finalTable has the final allocation of firms.
func finalTable(firms ...string) *tx.DrawTable {
	o := &tx.DrawTable{Year: emissionYear, Stage: tx.FinalAllocation, Document: "d"}
	for _, firm := range firms {
		o.Entries = append(o.Entries, tx.TableEntry{Entity: firm})
	}
	return o
}

// cementTable is the table of the ith hundred cement firms.
func cementTable(i int) any {
	firms := make([]string, 100)
	for k := range firms {
		firms[k] = name("kiln", 100*i+k)
	}
	return finalTable(firms...)
}

// tableIssues issues the tables that are drawn up.
func (w *World) tableIssues() Input {
	var tables []tx.AllocationTable
	w.View(func(v *state.View) (err error) {
		tables, _, _, err = v.AllocationTables(emissionYear, 0, "", 100)
		return err
	})
	return many("registry+hubei", len(tables), func(i int) any {
		return &tx.IssueTable{Year: emissionYear, Table: tables[i].Number, TableSha256: tables[i].Sha256}
	})
}
