package yearplay

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"carbonledger/cli/scenario"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

func (p *player) openAccounts() {
	number := 0
	p.send(scenario.Registry, each(p.firms, func(f *firm) any {
		key, err := tx.ProveKey(p.domain, f.id, p.keys[f.id][0])
		p.check(err)
		number++
		return &tx.OpenAccount{
			Id: f.id, Name: fmt.Sprintf("Invented %s company %d", edition.SectorName(f.plant.Sector), number), Role: tx.KeyEmittingEntity,
			Region: f.province, USCC: tx.PracticeUSCC(number), Sector: f.plant.Sector, Keys: []tx.ProvenKey{key},
		}
	})...)
}

func (p *player) enrol() {
	set, pages, err := editionfile.Publish(p.edition.Content, p.document("edition"))
	p.check(err)
	p.send(scenario.Ministry, set)
	for _, page := range pages {
		p.flush()
		p.send(scenario.Ministry, page)
	}
	p.begin("enrolment")
	p.eachProvince(func(province string, firms []*firm) {
		p.send(province, each(firms, func(f *firm) any {
			return &tx.SetEnrolment{Entity: f.id, Year: p.year, City: cityOf(province), Document: p.document("list")}
		})...)
	})
}

func (p *player) declare() {
	plans := map[tx.Sector]*tx.FilePlan{}
	for sector := tx.Power; sector <= tx.Aluminium; sector++ {
		plans[sector] = emissionsample.Plan(p.year, p.edition.Parameters([]tx.Sector{sector}))
	}
	for _, f := range p.firms {
		plan := *plans[f.plant.Sector]
		plan.File = p.file(f, plan.File.Name, "数据质量控制方案 Data quality plan", "关键参数均为实测。All key parameters are measured.")
		p.send(f.id, f.plant.Facility(p.year), &plan)
	}
}

func (p *player) fileMonth(month uint32) {
	rates, slip := p.newRates(), p.year == firstYear && month == 3
	for _, f := range p.firms {
		o := p.evidence(f, month)
		f.add(&rates, o)
		if slip && f.index == careless {
			reading(o, "heat").Value = "1200"
		}
		p.send(f.id, o)
	}
	if slip {
		p.correctMonth(p.firms[careless], month)
	}
}

func reading(o *tx.FileEvidence, field string) *tx.Reading {
	return &o.Readings[slices.IndexFunc(o.Readings, func(r tx.Reading) bool { return r.Field == field })]
}

func (p *player) typeEmissions() {
	report := p.files.Hash("2024年度核查报告 Verification report for 2024")
	p.send("body-1", each(p.firms, func(f *firm) any {
		return &tx.RecordVerification{Entity: f.id, Year: p.year - 1, Tonnes: f.lastYear, ReportSha256: report}
	})...)
}

func (p *player) preAllocate() {
	p.eachProvince(func(province string, firms []*firm) {
		p.playTables(province, firms, tx.PreAllocation, p.document("pre"), func(f *firm) (row tx.AllocationRow) {
			if p.year > firstYear {
				before := p.first.firms[f.index]
				f.lastYear, row.Verification = before.emitted, before.verifications
			}
			row.Verified, row.Approved, row.Tonnes = f.lastYear, f.preAllocation(p.year), f.preAllocation(p.year)
			return row
		})
	})
}

// playTables draws up and issues a province's tables. The registry signs the hash of the expected rows, so the ledger
// refuses if it has computed any row differently.
func (p *player) playTables(province string, firms []*firm, stage tx.Stage, document string, expected func(*firm) tx.AllocationRow) {
	for some := range slices.Chunk(firms, batchSize) {
		p.tables++
		draw := &tx.DrawTable{Year: p.year, Stage: stage, Document: document}
		table := tx.AllocationTable{Year: p.year, Number: p.tables, Region: province, Stage: stage, Document: document, Edition: 1}
		for _, f := range some {
			row := expected(f)
			row.Entry.Entity = f.id
			draw.Entries, table.Rows = append(draw.Entries, row.Entry), append(table.Rows, row)
		}
		raw, err := table.Marshal()
		p.check(err)
		hash := sha256.Sum256(raw)
		p.send(province, draw)
		p.send(scenario.Registry+"+"+province, &tx.IssueTable{Year: p.year, Table: p.tables, TableSha256: hash[:]})
	}
}

func (p *player) report() {
	for _, f := range p.firms {
		o := f.plant.Report(p.year)
		o.File = p.file(f, o.File.Name, "年度排放报告 Annual emissions report", fmt.Sprintf("排放量 Emissions: %d t", f.emitted))
		p.send(f.id, o)
	}
}

func (p *player) bodyOf(province string) string {
	if i := slices.Index(p.provinces, province); i < len(p.provinces)-1 || p.year > firstYear {
		return fmt.Sprint("body-", 1+i%3)
	}
	return bannedBody
}

func (p *player) verification(f *firm, corrections ...tx.ValueCorrection) *tx.SubmitVerification {
	f.verifications++
	lines := []string{fmt.Sprint("更正 Corrections: ", len(corrections))}
	for _, c := range corrections {
		lines = append(lines, fmt.Sprintf("%d-%02d %s: %s. %s", p.year, c.Month, c.Field, c.Value, c.Reason))
	}
	file := p.file(f, f.id+"-verification.txt", fmt.Sprint("核查报告 Verification report ", f.verifications), lines...)
	return &tx.SubmitVerification{Entity: f.id, Year: p.year, Corrections: corrections, File: file}
}

func (p *player) commission(province, body string, firms []*firm, verify func(*firm) any) {
	p.send(province, each(firms, func(f *firm) any {
		return &tx.CommissionBody{Entity: f.id, Year: p.year, Body: body, Document: "commission-" + body}
	})...)
	for some := range slices.Chunk(firms, batchSize/2) { // a whole batch comes close to the work limit
		p.send(body, each(some, verify)...)
	}
}

func (p *player) verify() {
	p.eachProvince(func(province string, firms []*firm) {
		p.commission(province, p.bodyOf(province), firms, func(f *firm) any {
			corrections, _ := p.disputed(f)
			return p.verification(f, corrections...)
		})
	})
}

func (p *player) confirm() {
	p.eachProvince(func(province string, firms []*firm) {
		p.send(province, each(firms, func(f *firm) any {
			f.due = f.emitted
			_, added := p.disputed(f)
			return &tx.ConfirmVerification{Entity: f.id, Year: p.year, Tonnes: f.emitted + added, Document: p.document("result")}
		})...)
	})
}

func (p *player) issue() {
	p.allocate()
	for sector := tx.Steel; sector <= tx.Aluminium; sector++ {
		if point := p.points[sector]; point != "" {
			p.send(scenario.Ministry, &tx.FixBalance{Year: p.year, Sector: sector, Point: point, Document: p.document("balance")})
		}
	}
	p.begin("final allocation")
	document := p.document("final")
	p.eachProvince(func(province string, firms []*firm) {
		p.playTables(province, firms, tx.FinalAllocation, document, func(f *firm) tx.AllocationRow {
			return tx.AllocationRow{Verified: f.emitted, Verification: f.verifications, Approved: f.allocated, Tonnes: f.allocated, Cut: f.cut()}
		})
	})
	p.begin("release to the companies")
	p.eachProvince(func(province string, firms []*firm) {
		p.send(scenario.Registry+"+"+province, each(firms, func(f *firm) any {
			f.held = f.allocated - f.cut()
			return &tx.TransferByLaw{Kind: tx.Release, From: province, To: f.id, Instrument: p.instrument, Tonnes: f.held, Document: document}
		})...)
	})
}

// transfer lets free transfers stand in for the market: firms with a surplus cover those with a deficit, except one.
func (p *player) transfer(except int) {
	buyers := slices.Delete(slices.Clone(p.firms), except, except+1)
	for _, seller := range p.firms {
		for seller.held > seller.due && len(buyers) > 0 {
			buyer := buyers[0]
			tonnes := min(seller.held-seller.due, buyer.due-buyer.held)
			if tonnes <= 0 {
				buyers = buyers[1:]
				continue
			}
			p.send(seller.id, &tx.Transfer{To: buyer.id, Instrument: p.instrument, Tonnes: tonnes})
			seller.held, buyer.held = seller.held-tonnes, buyer.held+tonnes
		}
	}
}

func (p *player) surrender() {
	p.playSurrenders(p.document("S"), func(f *firm) tx.Tonnes { return min(f.held, f.due) - f.surrendered })
}

// playSurrenders has each firm surrender an amount, unless it is 0, and its province approve.
func (p *player) playSurrenders(application string, amount func(*firm) tx.Tonnes) {
	decisions := map[string][]any{}
	for _, f := range p.firms {
		tonnes := amount(f)
		if tonnes == 0 {
			continue
		}
		f.surrendered += tonnes
		p.send(f.id, &tx.Surrender{Instrument: p.instrument, Tonnes: tonnes, Year: p.year, Application: application})
		decisions[f.province] = append(decisions[f.province], &tx.DecideApplication{
			Applicant: f.id, Application: application, Approved: true, Kind: tx.SurrenderApplication, Instrument: p.instrument,
			Tonnes: tonnes, Beneficiary: f.id, Year: p.year,
		})
	}
	p.begin("approval of the surrenders")
	for _, province := range p.provinces {
		p.send(province, decisions[province]...)
	}
}
