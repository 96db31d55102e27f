package demo

import (
	"context"
	"fmt"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/cli/scenario"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// practicePlant is the plant of the desk's example workbook, so that the example continues a firm's year.
var practicePlant = emissionsample.Plant{ID: "unit-1", Sector: tx.Power, Size: 600, Excess: 30}

// lastMonth is the latest month that had ended when the practice began.
func (p *practice) lastMonth() (tx.Year, uint32) {
	end := ((p.began/100*100 + 1).Start() - 1).Day()
	return end.Year(), uint32(end / 100 % 100)
}

// reportYear is the latest data year that had ended when the practice began.
func (p *practice) reportYear() tx.Year { return p.began.Year() - 1 }

// emissionSteps leave a month to file, a report to verify and an answered finding to close, each at another firm.
func (p *practice) emissionSteps() []setupStep {
	if !p.hasEditions {
		return nil
	}
	return []setupStep{p.publishEditions, p.fileMonths, p.excuseDelays, p.fileReport, p.excuseDelays, p.raiseFinding, p.answerFinding}
}

func (p *practice) dataYears() []tx.Year {
	year, _ := p.lastMonth()
	return slices.Compact([]tx.Year{p.reportYear(), year})
}

func (p *practice) publishEditions(ctx context.Context) error {
	p.qualityPlans = map[tx.Year]*tx.FilePlan{}
	for _, year := range p.dataYears() {
		content, err := editionfile.Build(editionfile.Bundled(), year)
		if err != nil {
			return err
		}
		rules, err := edition.Compile(content)
		if err != nil {
			return err
		}
		p.qualityPlans[year] = emissionsample.Plan(year, rules.Parameters([]tx.Sector{practicePlant.Sector}))
		announcement, pages, err := editionfile.Publish(content, fmt.Sprint("PRACTICE-EDITION-", year))
		if err != nil {
			return err
		}
		if err := p.send(ctx, by(scenario.Ministry), announcement); err != nil {
			return err
		}
		for _, page := range pages {
			if err := p.send(ctx, by(scenario.Ministry), page); err != nil {
				return err
			}
		}
	}
	return nil
}

// keepSample stores the content of a file that package emissionsample names.
func (p *practice) keepSample(name string) { p.texts.Add(name, emissionsample.Content(name)) }

// evidenceName is the name of the file that supports the measured values of a month.
func evidenceName(year tx.Year, month uint32) string {
	readings := practicePlant.Month(year, month).Readings
	return readings[slices.IndexFunc(readings, func(r tx.Reading) bool { return len(r.Files) > 0 })].Files[0].Name
}

func (p *practice) fileMonths(ctx context.Context) error {
	year, last := p.lastMonth()
	for _, f := range []struct {
		id, city string
		year     tx.Year
		months   uint32
	}{{filingFirm, "", year, last - 1}, {queriedFirm, practiceCity, year, last}, {reportingFirm, "", p.reportYear(), 12}} {
		if err := p.send(ctx, by(p.province), &tx.SetEnrolment{Entity: f.id, Year: f.year, City: f.city, Document: "PRACTICE-LIST"}); err != nil {
			return err
		}
		p.keepSample(p.qualityPlans[f.year].File.Name)
		filings := []any{practicePlant.Facility(f.year), p.qualityPlans[f.year]}
		for month := uint32(1); month <= f.months; month++ {
			p.keepSample(evidenceName(f.year, month))
			filings = append(filings, practicePlant.Month(f.year, month))
		}
		if err := p.send(ctx, by(f.id), filings...); err != nil {
			return err
		}
	}
	return nil
}

func (p *practice) openFindings(ctx context.Context, year tx.Year) ([]tx.Finding, error) {
	p.reader.SetMinHeight(p.client.MinHeight())
	client := emissions.NewEmissionsClient(p.reader.Conn())
	return paging.List(ctx, client.ListFindings, &emissions.ListFindingsRequest{Year: year, Open: true},
		(*emissions.ListFindingsResponse).GetFindings)
}

// excuseDelays closes the findings that the ledger opens because the practice files past months on one day.
func (p *practice) excuseDelays(ctx context.Context) error {
	var closings []any
	for _, year := range p.dataYears() {
		open, err := p.openFindings(ctx, year)
		if err != nil {
			return err
		}
		for _, f := range open {
			closings = append(closings, &tx.CloseFinding{
				Entity: f.Entity, Year: year, Finding: f.Number, Text: "演示数据系补录。(The practice data were entered later.)",
			})
		}
	}
	if len(closings) == 0 {
		return nil
	}
	return p.send(ctx, by(p.province), closings...)
}

func (p *practice) fileReport(ctx context.Context) error {
	report := practicePlant.Report(p.reportYear())
	p.keepSample(report.File.Name)
	if err := p.send(ctx, by(reportingFirm), report); err != nil {
		return err
	}
	return p.send(ctx, by(p.province),
		&tx.CommissionBody{Entity: reportingFirm, Year: report.Year, Body: scenario.Verifier, Document: "PRACTICE-COMMISSION"})
}

func (p *practice) raiseFinding(ctx context.Context) error {
	year, month := p.lastMonth()
	return p.send(ctx, by(practiceCity), &tx.RaiseFinding{
		Entity: queriedFirm, Year: year, Facility: practicePlant.ID, Month: month,
		Text: "请提供皮带秤的校准记录。(Please supply the belt scale's calibration record.)",
	})
}

func (p *practice) answerFinding(ctx context.Context) error {
	year, _ := p.lastMonth()
	open, err := p.openFindings(ctx, year)
	if err != nil || len(open) == 0 {
		return err
	}
	return p.send(ctx, by(queriedFirm), &tx.AnswerFinding{
		Year: year, Finding: open[0].Number, Text: "校准记录见附件。(The record is attached.)",
		Files: []tx.FileDigest{p.texts.Text("calibration.txt", "皮带秤校准记录 Calibration of the belt scale", "误差 Error: 0.2 %")},
	})
}
