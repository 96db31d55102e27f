package operation

import (
	"context"
	"encoding/hex"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/series"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// checkSeries shows how the CCER reports that are about to be endorsed compare with their sensor series. It never fails
// the command.
func (s *Signing) checkSeries(cmd *cobra.Command, f *tx.Founding, operations []tx.Operation) {
	operations = slices.Concat(operations, s.approved)
	if !series.Relevant(operations) {
		return
	}
	var reports []*series.Report
	load := func(ctx context.Context, c *api.Client) (err error) {
		reports, err = series.Endorsed(ctx, ccerdata.NewCCERDataClient(c.Conn()), operations)
		return err
	}
	if s.offline(cmd) || s.head(cmd, f) == nil || s.Flags.Ask(cmd, access.Anonymous, load) != nil {
		notify(cmd, `carbonledger: note: the report was not read from a node, so no sensor series was checked: see "ccer check"`)
	}
	for _, r := range reports {
		result, err := s.readSeries(cmd, r)
		if err != nil {
			notify(cmd, "carbonledger: warning: %q: the sensor series was not checked: %v", r.Series.Name, err)
			continue
		}
		level := "warning"
		if result.Passed() {
			level = "note"
		}
		notify(cmd, "carbonledger: %s: %q: %s %s", level, r.Series.Name, result.Summary(), result.Summary().Chinese())
		for _, line := range result.Brief() {
			notify(cmd, "  %s", line)
		}
	}
}

func (s *Signing) readSeries(cmd *cobra.Command, r *series.Report) (_ *series.Result, err error) {
	if path := attachment.Of(cmd)[hex.EncodeToString(r.Series.Sha256)]; path != "" {
		return r.CheckFile(path)
	}
	var service *documents.Client
	if len(s.Flags.Documents) > 0 {
		if service, err = documents.Connect(cmd, s.Flags); err != nil {
			return nil, err
		}
	}
	ctx, cancel := s.Flags.Patience(cmd)
	defer cancel()
	return r.CheckStored(ctx, service)
}
