package demo

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/cli/scenario"
	"carbonledger/node/api"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// yearResult compares a year with what was published of it.
type yearResult struct {
	plan    *scenario.Plan
	answers *scenario.Answers
	rows    []scenario.Row
}

// compared is how many rows a ledger can answer for, and how many of them differ.
func (r *yearResult) compared() (all, different int) {
	for i := range r.rows {
		if r.rows[i].NotCompared == "" {
			all++
			if !r.rows[i].Equal {
				different++
			}
		}
	}
	return all, different
}

// demoResult is what a demo comes to.
type demoResult struct {
	years   []yearResult
	days    int // that were opened
	shown   shown
	lost    int
	report  *audit.Report
	audited error
	// auditTime is a part of seconds.
	auditTime time.Duration
	seconds   time.Duration
}

// conclude asks the ledger for every figure, the lost nodes for every
// transaction, and an auditor for the whole history.
func (d *demo) conclude(ctx context.Context) (*demoResult, error) {
	done, err := d.lightUp()
	defer done()
	if err != nil {
		return nil, err
	}
	r := &demoResult{}
	var bulletins []tx.Bulletin
	for n, year := range d.years {
		rows, err := year.File.Table(d.asked[n])
		if err != nil {
			return nil, err
		}
		r.years = append(r.years, yearResult{year, d.asked[n], rows})
		bulletins = append(bulletins, d.asked[n].Bulletins...)
	}
	r.days = len(bulletins)
	if r.shown, err = d.countShown(ctx, bulletins); err != nil {
		return nil, err
	}
	return r, d.verify(ctx, r)
}

// verify looks for lost transactions and audits the log. The last files are uploaded meanwhile: the document service
// limits each party's rate, and one verification body sends nearly all of them.
func (d *demo) verify(ctx context.Context, r *demoResult) (err error) {
	if r.lost, err = d.countLost(ctx); err != nil {
		return err
	}
	d.say("auditing the whole log")
	began := time.Now()
	r.report, r.audited = d.audit(ctx)
	if r.auditTime = time.Since(began); r.report == nil {
		return r.audited
	}
	d.say("waiting for the last uploads")
	d.tell("Uploading the last files.")
	if err := d.files.finish(); err != nil {
		return errors.Join(err, r.verdict())
	}
	return nil
}

// audit is what an auditor with a token does: every validator's log is compared.
func (d *demo) audit(ctx context.Context) (*audit.Report, error) {
	policy, err := auditor.ReadPolicy(d.net.Policy)
	if err != nil {
		return nil, err
	}
	a := auditor.Source{Token: d.net.Token}
	logs, err := a.Logs(d.cmd, &access.Flags{Timeout: submitPatience}, d.net.LogURLs())
	if err != nil {
		return nil, err
	}
	awaitCheckpoints(ctx, logs)
	what := "audit"
	if d.screen != nil {
		what = "Auditing: replaying the whole log"
	}
	bar := d.progress(what)
	report, err := auditor.Run(d.cmd, bar, logs, audit.Options{
		Founding: d.net.Document.Founding(), Policy: policy, AtLeast: d.logSize, Patience: submitPatience,
	})
	if err == nil && len(report.Unused) > 0 {
		err = fmt.Errorf("not every log can be read: %s", strings.Join(report.Unused, "; "))
	}
	return report, err
}

// awaitCheckpoints waits until every log has one. A validator that lost power before its first checkpoint serves queries
// a moment before it receives one. The audit reports any log that still fails.
func awaitCheckpoints(ctx context.Context, logs []audit.Log) {
	ctx, cancel := context.WithTimeout(ctx, submitPatience)
	defer cancel()
	for _, log := range logs {
		for ctx.Err() == nil {
			if _, err := log.Get(ctx, proof.CheckpointPath); !errors.Is(err, fs.ErrNotExist) {
				break
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
}

// ask asks for all figures of the year that is over. They are the ledger's own queries, at the height
// of the last receipt or above.
func (d *demo) ask(ctx context.Context) error {
	year := d.years[len(d.asked)]
	f := year.File
	d.tell("%d is over. Comparing the ledger with the published figures.", f.Calendar.Year)
	a := &scenario.Answers{Sessions: map[tx.Day]int64{}}
	first := tx.Day(f.Calendar.Year * 10000)
	err := paging.Each(func(cursor string) (api.Page, error) {
		out, err := d.client.ListBulletins(ctx, &api.ListBulletinsRequest{From: first + 101, To: first + 1231, Limit: 500, Cursor: cursor})
		if err != nil {
			return api.Page{}, err
		}
		a.Bulletins = append(a.Bulletins, out.Bulletins...)
		return out.Page, nil
	})
	if err != nil {
		return err
	}
	totals, err := d.client.GetYearTotals(ctx, &api.GetYearTotalsRequest{Year: tx.Year(f.Calendar.Year)})
	if err != nil {
		return err
	}
	obligation, err := d.client.GetYearObligation(ctx, &api.GetYearObligationRequest{Year: year.ObligationYear()})
	if err != nil {
		return err
	}
	a.Totals, a.Obligation = totals.Totals, obligation.Obligation
	// The market began in 2021; what was traded before the first year stands in the year before it.
	for y := d.years[0].File.Calendar.Year - 1; y <= f.Calendar.Year; y++ {
		volumes, err := d.client.ListVolumes(ctx, &api.ListVolumesRequest{Year: tx.Year(y)})
		if err != nil {
			return err
		}
		a.Volumes = append(a.Volumes, volumes.Volumes...)
	}
	if err := d.askMore(ctx, year, a); err != nil {
		return err
	}
	d.asked = append(d.asked, a)
	return nil
}

// askMore asks, as the auditor, for the accounts of new sectors and the sessions of one-way bidding.
func (d *demo) askMore(ctx context.Context, year *scenario.Plan, a *scenario.Answers) error {
	d.reader.SetMinHeight(d.client.MinHeight())
	if len(year.Newcomers) > 0 {
		err := paging.Each(func(cursor string) (api.Page, error) {
			out, err := d.reader.ListParties(ctx, &api.ListPartiesRequest{Role: tx.KeyEmittingEntity, Cursor: cursor})
			if err != nil {
				return api.Page{}, err
			}
			for i := range out.Parties {
				a.Count(&out.Parties[i])
			}
			return out.Page, nil
		})
		if err != nil {
			return err
		}
	}
	for i := range year.Trades {
		if t := &year.Trades[i]; t.Kind == tx.Bidding {
			out, err := d.reader.GetSession(ctx, &api.GetSessionRequest{Session: t.Session})
			if err != nil {
				return err
			}
			if out.Session.Concluded {
				a.Sessions[t.Day]++
			}
		}
	}
	return nil
}

// compared is how many figures all years have, and how many of them differ.
func (r *demoResult) compared() (all, different int) {
	for i := range r.years {
		n, d := r.years[i].compared()
		all, different = all+n, different+d
	}
	return all, different
}

// verdict is an error that names everything which is not as it must be.
func (r *demoResult) verdict() error {
	var errs []error
	if all, n := r.compared(); n > 0 {
		errs = append(errs, fmt.Errorf("%d of %d figures differ from the published ones", n, all))
	}
	if n := r.days - r.shown.reconciled; n > 0 {
		errs = append(errs, fmt.Errorf("%d of %d trading days are not reconciled", n, r.days))
	}
	if r.lost > 0 {
		errs = append(errs, fmt.Errorf("%d acknowledged transactions are lost", r.lost))
	}
	if r.audited != nil {
		errs = append(errs, fmt.Errorf("the audit failed: %w", r.audited))
	}
	return errors.Join(errs...)
}

// print shows the table, what the loss of the site cost, and the audit.
func (r *demoResult) print(d *demo) error {
	figures := output.Table{Name: "figures", Columns: []string{"year", "figure", "published", "ledger", "equal"}}
	var titles []string
	for _, y := range r.years {
		titles = append(titles, y.plan.File.Title)
		for _, row := range y.rows {
			figures.Row(y.plan.File.Calendar.Year, row.Name, row.Published, row.Ledger, d.equalCell(row))
		}
	}
	all := output.Record{Title: "demo"}
	all.Add("scenario", strings.Join(titles, "; "))
	all.Add("engine", d.engine)
	r.addChecks(d, &all)
	r.shown.addTo(&all)
	return r.printAll(d, &all, &figures)
}

// equalCell says whether a figure matches, or why it is not compared.
func (d *demo) equalCell(row scenario.Row) any {
	switch {
	case row.NotCompared != "":
		return row.NotCompared
	case d.g.JSON:
		return row.Equal
	}
	return output.YesNo(row.Equal)
}

// addChecks adds what every scenario reports: the run, lost transactions and the audit.
func (r *demoResult) addChecks(d *demo, all *output.Record) {
	all.Add("seed", d.seed)
	all.Add("clock", outcome.Clock(d.net.Document.Founding().ScriptClock))
	all.Add("transactions", len(d.played))
	all.Add("height", d.client.MinHeight())
	if d.loss.site != "" {
		all.Add("site_lost", d.loss.site)
		all.Add("seconds_without_commit", fmt.Sprintf("%.2f", d.loss.outage.Seconds()))
	}
	all.Add("transactions_lost", r.lost)
	all.Add("audit", r.auditWord())
	all.Add("checkpoint_cosigned_by", output.List(auditor.Cosigners(r.report.Cosigned)))
	all.Add("logs_compared", 1+len(r.report.Compared))
	all.Add("signatures_verified", r.report.Signatures)
}

// printAll prints the table of figures and the summary.
func (r *demoResult) printAll(d *demo, all *output.Record, figures *output.Table) error {
	out := d.cmd.OutOrStdout()
	compared, different := r.compared()
	all.Add("figures", compared)
	all.Add("figures_equal", compared-different)
	all.Add("seconds", fmt.Sprintf("%.1f", r.seconds.Seconds()))
	if d.g.JSON {
		items := make([]output.Record, len(figures.Rows))
		for i, row := range figures.Rows {
			items[i] = output.Record{Names: figures.Columns, Values: row}
		}
		all.Add("table", items)
		return all.Print(out, true)
	}
	if err := figures.PrintRows(out); err != nil {
		return err
	}
	fmt.Fprintf(out, "\nEverything outside the table, such as who traded and held what, is synthetic: docs/reference/scenarios.md.\n\n")
	return all.Print(out, false)
}

func (r *demoResult) auditWord() string {
	if r.audited != nil {
		return "failed"
	}
	return "passed"
}

// submitPatience bounds one attempt to submit a step, elections included.
const submitPatience = 60 * time.Second
