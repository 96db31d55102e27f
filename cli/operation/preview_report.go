package operation

import (
	"cmp"
	"context"
	"fmt"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// reportTotals has a line with the tonnes of each annual report. It replaces the figure of a preview that the ledger
// does not give, as while a finding is open, so that nobody declares a report true without seeing them.
func reportTotals(ctx context.Context, c *api.Client, sender string, operations []tx.Operation) (lines []string) {
	for _, op := range operations {
		lines = append(lines, reportTotals(ctx, c, sender, op.GetPrepare().GetOperations())...)
		o := op.GetFileReport()
		if o == nil {
			continue
		}
		total, err := reportTotal(ctx, emissions.NewEmissionsClient(c.Conn()), cmp.Or(o.Origin, sender), o)
		if err != nil {
			lines = append(lines, "  The report's total cannot be shown 无法显示报告的排放量: "+exit.Message(err))
			continue
		}
		lines = append(lines, fmt.Sprintf("  Total of the filed months of %d 各月存证合计: %s", o.Year, amount.Tonnes(total)))
	}
	return lines
}

func reportTotal(ctx context.Context, c emissions.EmissionsClient, company string, o *tx.FileReport) (tx.Tonnes, error) {
	year, err := c.GetEmissionYear(ctx, &emissions.GetEmissionYearRequest{Year: o.Year, Party: company})
	if err != nil {
		return 0, err
	}
	published, err := c.GetEdition(ctx, &emissions.GetEditionRequest{Year: o.Year, MinHeight: year.Height})
	if err != nil {
		return 0, err
	}
	e, err := edition.Decode(published.Content)
	if err != nil {
		return 0, err
	}
	in := &emissions.ListEvidenceRequest{Year: o.Year, Party: company, MinHeight: year.Height}
	months, err := paging.List(ctx, c.ListEvidence, in, (*emissions.ListEvidenceResponse).GetEvidence)
	if err != nil {
		return 0, err
	}
	total, no := emissionyear.Total(e, emissionyear.Annuals(year.Firm.Facilities, months, o.Facilities))
	if no != nil {
		return 0, &no.Rejection
	}
	return total, nil
}
