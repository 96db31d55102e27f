package series

import (
	"cmp"
	"context"
	"net/url"
	"slices"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/internal/bilingual"
)

// Source is where the check before a signature finds files.
type Source struct {
	// Service is nil if none is configured.
	Service *documents.Client
	// A series that the ledger does not name yet is read from the service's Route, or else from the uploads of Sender.
	Sender, Route string
	// Local checks a report against the signer's own copy of its series, and reports whether there is one.
	Local func(*Report) (_ *Result, found bool, _ error)
}

// Review is what a signer is told about a design or report.
type Review struct {
	*Report
	// Result is nil if no series was checked.
	Result *Result
	// Absent describes the current documents that are not uploaded.
	Absent []bilingual.Text
	// SeriesError and ListError say why Result and Absent are unknown. Neither prevents signing.
	SeriesError, ListError error
	// Slips need the signer's explicit confirmation.
	Slips pitfall.Slips
}

// Review checks the documents and the series of a design or report that Endorsed has returned.
func (s Source) Review(ctx context.Context, report *Report) *Review {
	r, local := &Review{Report: report}, false
	if r.Series != nil {
		r.Result, local, r.SeriesError = s.Local(report)
	}
	if r.file == nil && local {
		return r
	}
	service, unavailable := reach(ctx, s.Service)
	if r.file != nil && s.Service != nil {
		if r.ListError = unavailable; unavailable == nil {
			r.ListError = r.findAbsent(ctx, service)
		}
	}
	if r.Series != nil && !local {
		if r.SeriesError = unavailable; unavailable == nil {
			r.Result, r.SeriesError = r.download(ctx, service, cmp.Or(s.Route, "/v1/uploads/"+url.PathEscape(s.Sender)))
		}
	}
	if r.file == nil || r.Result == nil { // a publication approves nothing
		return r
	}
	for _, sum := range r.Result.Sums {
		if sum.differs {
			r.addSlip(sum.Filed, bilingual.New("%s：%s。", "%s: %s.", r.file.Name(), sum.mismatch()))
		}
	}
	return r
}

func (r *Review) addSlip(value string, text bilingual.Text) {
	slip := pitfall.Slip{Text: text, Value: value, Gross: true}
	if !slices.Contains(r.Slips, slip) {
		r.Slips = append(r.Slips, slip)
	}
}
