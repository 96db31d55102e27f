package yearplay

import (
	"context"
	"fmt"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/scenario"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// comparison collects the figures that the demo prints.
type comparison []scenario.Row

func (c *comparison) add(name string, want, have int64) {
	*c = append(*c, scenario.Row{Name: name, Published: amount.Grouped(want), Ledger: amount.Grouped(have), Equal: want == have})
}

// Rows compares the ledger with the expected figures, after all steps.
func (y *Year) Rows(ctx context.Context, auditor *api.Client) (rows []scenario.Row, err error) {
	var c comparison
	if err := y.first.compare(ctx, auditor, &c); err != nil {
		return nil, err
	}
	if err := compareStories(ctx, emissions.NewEmissionsClient(auditor.Conn()), y.first.firms[objector].id, c.add); err != nil {
		return nil, err
	}
	if err := y.second.compare(ctx, auditor, &c); err != nil {
		return nil, err
	}
	err = y.compareCorrections(ctx, auditor, &c)
	return c, err
}

func (y *period) compare(ctx context.Context, auditor *api.Client, c *comparison) error {
	prefix := ""
	if y.year != firstYear {
		prefix = fmt.Sprintf("%d: ", y.year)
	}
	compare := func(name string, want, have int64) { c.add(prefix+name, want, have) }
	var due, allocated, surrendered, complete int64
	for _, f := range y.firms {
		due, allocated, surrendered = due+int64(f.due), allocated+int64(f.allocated-f.cut()), surrendered+int64(f.surrendered)
		complete += count(f.due > 0 && f.surrendered == f.due)
	}
	client := emissions.NewEmissionsClient(auditor.Conn())
	firms, err := paging.List(ctx, client.ListEmissionProgress, &emissions.ListEmissionProgressRequest{Year: y.year},
		(*emissions.ListEmissionProgressResponse).GetFirms)
	if err != nil {
		return err
	}
	var done, months, below int64
	for _, p := range firms {
		months += int64(p.MonthsFiled)
		done += count(p.Next == "done")
		below += count(p.Verified < 26_000)
	}
	compare("firms finally allocated", int64(len(y.firms)), done)
	compare("months filed", 12*int64(len(y.firms)), months)
	compare("firms below 26,000 t", 1, below)
	total, err := auditor.GetYearObligation(ctx, &api.GetYearObligationRequest{Year: y.year})
	if err != nil {
		return err
	}
	compare("verified emissions, t", due, int64(total.Obligation.Due))
	compare("allowances, t", allocated, int64(total.Obligation.AllocatedNet))
	compare("surrendered, t", surrendered, int64(total.Obligation.Surrendered))
	compare("firms in compliance", complete, total.Obligation.Complete)
	points, err := client.ListBalancePoints(ctx, &emissions.ListBalancePointsRequest{Year: y.year})
	if err != nil {
		return err
	}
	for _, p := range points.Points {
		name, want := prefix+"balance point of "+edition.SectorName(p.Sector), y.points[p.Sector]
		*c = append(*c, scenario.Row{Name: name, Published: want, Ledger: p.Point, Equal: want == p.Point})
	}
	return nil
}

// compareCorrections checks what the forgery and the merger left behind.
func (y *Year) compareCorrections(ctx context.Context, auditor *api.Client, c *comparison) error {
	var years []tx.EmissionYear
	due := map[tx.Year]map[string]tx.Tonnes{}
	for _, p := range []*period{&y.first, &y.second} {
		in := &emissions.GetEmissionYearRequest{Year: p.year, Party: p.firms[forger].id}
		out, err := emissions.NewEmissionsClient(auditor.Conn()).GetEmissionYear(ctx, in)
		if err != nil {
			return err
		}
		years = append(years, out.Firm)
		obligations, err := paging.List(ctx, auditor.ListObligations, &api.ListObligationsRequest{Year: p.year},
			(*api.ListObligationsResponse).GetObligations)
		if err != nil {
			return err
		}
		due[p.year] = map[string]tx.Tonnes{}
		for _, o := range obligations {
			due[p.year][o.Entity] = o.Due
		}
	}
	var cut tx.Tonnes
	for _, t := range years[1].Tables {
		cut = t.Rows[0].Cut
	}
	firms := y.second.firms
	c.add("forgery: corrected emissions, t", int64(y.first.firms[forger].emitted+y.concealed), int64(years[0].Progress.Verified))
	c.add("forgery: supplement, t", int64(y.concealed), int64(due[y.first.year][firms[forger].id]-years[0].Progress.Reported))
	c.add("forgery: allocation cut, t", int64(firms[forger].cut()), int64(cut))
	c.add("merger: due of the successor, t", int64(firms[origin].emitted+firms[successor].emitted),
		int64(due[y.second.year][firms[successor].id]))
	return nil
}

func count(is bool) int64 {
	if is {
		return 1
	}
	return 0
}

func compareStories(ctx context.Context, client emissions.EmissionsClient, objecting string, compare func(string, int64, int64)) error {
	findings, err := client.ListFindings(ctx, &emissions.ListFindingsRequest{Year: firstYear})
	if err != nil {
		return err
	}
	compare("findings", 2, int64(len(findings.Findings)))
	bans, err := client.ListBodyBans(ctx, &emissions.ListBodyBansRequest{})
	if err != nil {
		return err
	}
	compare("banned bodies", 1, int64(len(bans.Bans)))
	year, err := client.GetEmissionYear(ctx, &emissions.GetEmissionYearRequest{Year: firstYear, Party: objecting})
	if err != nil {
		return err
	}
	compare("upheld objections", 1, count(year.Firm.Verifications[0].Objection.GetUpheld()))
	decisions, err := client.ListEnforcements(ctx, &emissions.ListEnforcementsRequest{})
	compare("fines", 2, int64(len(decisions.GetDecisions())))
	return err
}
