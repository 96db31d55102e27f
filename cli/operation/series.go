package operation

import (
	"context"
	"encoding/hex"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/cli/internal/series"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// checkSeries shows which documents the CCER designs and reports that are about to be endorsed lack, and how they compare
// with their sensor series. It returns what needs a confirmation, and never fails the command.
func (s *Signing) checkSeries(cmd *cobra.Command, f *tx.Founding, sender string, operations []tx.Operation) (slips pitfall.Slips) {
	operations = slices.Concat(operations, s.approved)
	served := len(s.Flags.Documents) > 0
	if !series.Relevant(operations, served) {
		return nil
	}
	var reports []*series.Report
	load := func(ctx context.Context, c *api.Client) (err error) {
		reports, err = series.Endorsed(ctx, ccerdata.NewCCERDataClient(c.Conn()), operations)
		return err
	}
	if s.offline(cmd) || s.head(cmd, f) == nil || s.Flags.Ask(cmd, access.Anonymous, load) != nil {
		notify(cmd, `carbonledger: note: no node was read, so no document or sensor series was checked: see "ccer check"`)
	}
	from := series.Source{Sender: sender, Route: s.requestFiles, Local: func(r *series.Report) (*series.Result, bool, error) {
		path := attachment.Of(cmd)[hex.EncodeToString(r.Series.Sha256)]
		if path == "" {
			return nil, false, nil
		}
		result, err := r.CheckFile(path)
		return result, true, err
	}}
	if served {
		var err error
		if from.Service, err = documents.Connect(cmd, s.Flags); err != nil {
			notify(cmd, "carbonledger: warning: %v", err)
		}
	}
	for _, r := range reports {
		ctx, cancel := s.Flags.Patience(cmd)
		review := from.Review(ctx, r)
		cancel()
		showReview(cmd, review)
		slips = append(slips, review.Slips...)
	}
	return slips
}

func showReview(cmd *cobra.Command, r *series.Review) {
	if r.ListError != nil {
		notify(cmd, "carbonledger: warning: could not check whether the documents are uploaded: %v", r.ListError)
	} else if len(r.Absent) > 0 {
		notify(cmd, "carbonledger: warning: %s %s", series.AbsentTitle, series.AbsentTitle.Chinese())
	}
	for _, line := range r.Absent {
		notify(cmd, "  %s", line)
	}
	if r.SeriesError != nil {
		notify(cmd, "carbonledger: warning: %q: the sensor series was not checked: %v", r.Series.Name, r.SeriesError)
	}
	if r.Result == nil {
		return
	}
	level := "warning"
	if r.Result.Passed() {
		level = "note"
	}
	notify(cmd, "carbonledger: %s: %q: %s %s", level, r.Series.Name, r.Result.Summary(), r.Result.Summary().Chinese())
	for _, line := range r.Result.Brief() {
		notify(cmd, "  %s", line)
	}
}
