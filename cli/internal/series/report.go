// Package series checks a CCER report against the sensor readings behind it. It streams a CSV file, recomputes each
// year's sums in exact arithmetic, and names what is missing or impossible. Before a signature it also finds
// documents that are not uploaded. Commands and the desk share it; no rule of the ledger depends on it.
// docs/reference/sensor-series.md specifies the file.
package series

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"slices"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/methodfile"
	"carbonledger/node/api/ccerdata"
	"carbonledger/state/formula"
	"carbonledger/tx"
)

// Report is what a series is compared with.
type Report struct {
	Project tx.ProjectNumber
	// Number is 0 before publication, and for a design.
	Number      uint32
	From, Until tx.Day
	// Series is nil if the report names none.
	Series *tx.FileDigest
	// Basis says which of the report's values are compared.
	Basis bilingual.Text

	// file is nil before publication.
	file  *tx.ProjectFile
	terms *tx.PublishMethodology
	facts []tx.MonitoredValue
	// filed has the values by year and input. A value is nil if the ledger does not show it.
	filed map[tx.Year]map[string]*big.Rat
}

// Draft returns a report that is not published yet. It may lack values.
func Draft(ctx context.Context, ledger ccerdata.CCERDataClient, o *tx.PublishReport) (*Report, error) {
	out, err := ledger.GetProject(ctx, &ccerdata.GetProjectRequest{Project: o.Project})
	if err != nil {
		return nil, err
	}
	r := &Report{
		Project: o.Project, From: o.From, Until: o.Until, Series: o.Series, Basis: bilingual.Pair("无", "none"),
		terms: methodfile.WithLimits(&out.Methodology.Terms), facts: out.Project.Design.Facts,
	}
	r.Propose(o.Years)
	return r, nil
}

// Load returns a published report with its current values.
func Load(ctx context.Context, ledger ccerdata.CCERDataClient, project tx.ProjectNumber, number uint32) (*Report, error) {
	out, err := ledger.GetProjectFile(ctx, &ccerdata.GetProjectFileRequest{Project: project, Report: number})
	if err != nil {
		return nil, err
	}
	f := &out.File
	r, err := Draft(ctx, ledger, &tx.PublishReport{Project: project, From: f.From, Until: f.Until, Series: f.Series})
	if err != nil {
		return nil, err
	}
	switch r.Number, r.file = number, f; {
	case len(out.Years) == 0: // the ledger cannot compute the report, and so shows no values
	case len(f.CorrectedYears) > 0:
		r.Basis = bilingual.Pair("更正后的数据", "corrected")
	case f.Attested != 0:
		r.Basis = bilingual.Pair("经核查的数据", "attested")
	default:
		r.Basis = bilingual.Pair("公示的数据", "published")
	}
	r.setComputed(out.Years)
	return r, nil
}

func (r *Report) setComputed(years []tx.ComputedYear) {
	r.filed = map[tx.Year]map[string]*big.Rat{}
	for _, y := range years {
		values := map[string]*big.Rat{}
		for _, in := range y.Inputs {
			values[in.Name], _ = formula.ParseNumber(in.Value)
		}
		// The ledger shows this input without the green certificates that were sold, and may stop at 0.
		if unsold := values[r.terms.CertificateInput]; unsold != nil && y.SoldMwh > 0 {
			values[r.terms.CertificateInput] = nil
			if unsold.Sign() != 0 {
				values[r.terms.CertificateInput] = new(big.Rat).Add(unsold, big.NewRat(y.SoldMwh, 1))
			}
		}
		r.filed[y.Year] = values
	}
}

// Propose replaces the report's values, unless years is empty.
func (r *Report) Propose(years []tx.MonitoredYear) {
	if len(years) == 0 {
		return
	}
	r.Basis, r.filed = bilingual.Pair("拟填报的数据", "proposed"), map[tx.Year]map[string]*big.Rat{}
	for _, y := range years {
		values, items := map[string]*big.Rat{}, map[string]int{}
		for _, v := range y.Values {
			values[v.Name], _ = formula.ParseNumber(v.Value)
		}
		for _, item := range y.Items {
			items[item.List]++
			for _, v := range item.Values {
				values[fmt.Sprintf("%s[%d].%s", item.List, items[item.List], v.Name)], _ = formula.ParseNumber(v.Value)
			}
		}
		r.filed[y.Year] = values
	}
}

// Relevant reports whether the operations have anything to check, with or without a document service. It needs no network.
func Relevant(operations []tx.Operation, served bool) bool {
	return slices.ContainsFunc(endorsements(operations), func(e endorsement) bool { return served || e.draft != nil || e.report != 0 })
}

// Endorsed returns the designs and reports that the operations state or approve, as they would be afterwards.
func Endorsed(ctx context.Context, ledger ccerdata.CCERDataClient, operations []tx.Operation) (all []*Report, err error) {
	for _, e := range endorsements(operations) {
		var r *Report
		if e.draft != nil {
			r, err = Draft(ctx, ledger, e.draft)
		} else {
			r, err = Load(ctx, ledger, e.project, e.report)
		}
		if err != nil {
			return all, err
		}
		r.Propose(e.years)
		r.Series, r.facts = cmp.Or(e.series, r.Series), slices.Concat(r.facts, e.facts)
		all = append(all, r)
	}
	return all, nil
}

// endorsement is a new report, or a published design or report with what replaces its values, its series and the project's facts.
type endorsement struct {
	draft   *tx.PublishReport
	project tx.ProjectNumber
	report  uint32
	years   []tx.MonitoredYear
	series  *tx.FileDigest
	facts   []tx.MonitoredValue
}

func endorsements(operations []tx.Operation) (all []endorsement) {
	for _, op := range operations {
		all = append(all, endorsements(op.GetPrepare().GetOperations())...)
		if o := op.GetPublishReport(); o.GetSeries() != nil {
			all = append(all, endorsement{draft: o})
		}
		if o := op.GetAttestFile(); o != nil && !o.Negative {
			all = append(all, endorsement{project: o.Project, report: o.Report, years: o.Years})
		}
		if o := op.GetReviewFile(); o != nil && !o.Returned {
			all = append(all, endorsement{project: o.Project, report: o.Report})
		}
		if o := op.GetCorrectProject(); o.GetReport() != 0 {
			all = append(all, endorsement{project: o.Project, report: o.Report, years: o.Years, series: o.Series, facts: o.Facts})
		}
	}
	return all
}
