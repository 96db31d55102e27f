package ccerdemo

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/scenario"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// figure is a published number. Day is a day or a month; Value is a scenario.Figure, or a lower bound after ">=".
type figure struct{ ID, Day, Value, Unit string }

// questions asks the public queries. It keeps the first error, and then answers with zeros.
type questions struct {
	ctx  context.Context
	data ccerdata.CCERDataClient
	err  error
}

func (q *questions) totals(from, to tx.Day) tx.CCERTotals {
	out, err := q.data.GetCCERTotals(q.ctx, &ccerdata.GetCCERTotalsRequest{From: from, To: to})
	q.err = errors.Join(q.err, err)
	return out.GetTotals()
}

func (q *questions) issued(project tx.ProjectNumber, on tx.Day) (tonnes tx.Tonnes) {
	out, err := q.data.ListProductIssues(q.ctx, &ccerdata.ListProductIssuesRequest{Project: project, From: on, To: on})
	q.err = errors.Join(q.err, err)
	for _, issue := range out.GetIssues() {
		tonnes += issue.Tonnes()
	}
	return tonnes
}

func (q *questions) registered(methodology string, until tx.Day) int64 {
	out, err := q.data.ListProjects(q.ctx, &ccerdata.ListProjectsRequest{Methodology: methodology, Registered: true, Until: until})
	q.err = errors.Join(q.err, err)
	return int64(len(out.GetProjects()))
}

func (q *questions) daysAbove(price tx.Fen, until tx.Day) (days int64) {
	out, err := q.data.ListCCERBulletins(q.ctx, &ccerdata.ListCCERBulletinsRequest{To: until})
	q.err = errors.Join(q.err, err)
	for _, b := range out.GetBulletins() {
		if ccerview.Mean(b.Amount(), b.Tonnes()) > price {
			days++
		}
	}
	return days
}

// answer returns the ledger's value of a figure, as a fraction.
func (q *questions) answer(id string, from, to tx.Day) (numerator, denominator int64) {
	const fen = 100
	period, all := q.totals(from, to), q.totals(0, to)
	switch id {
	case "first-project", "registered":
		return all.ProjectsRegistered, 1
	case "published":
		return all.ProjectsPublished, 1
	case "first-forest":
		return q.registered("CCER-14-001", to), 1
	case "first-batch-projects":
		return period.ProjectsCredited, 1
	case "first-batch", "second-batch":
		return int64(period.Issued), 1
	case "dongtai":
		return int64(q.issued(2, to)), 1
	case "opening-day-tonnes", "first-day-tonnes", "bulletin-0320-tonnes", "bulletin-0321-tonnes":
		return int64(period.Traded), 1
	case "opening-day-yuan", "first-day-yuan", "bulletin-0320-yuan", "bulletin-0321-yuan":
		return int64(period.Amount), fen
	case "first-day-mean":
		return int64(ccerview.Mean(period.Amount, period.Traded)), fen
	case "accounts":
		return all.Accounts, 1
	case "tonnes":
		return int64(all.Traded), 1
	case "yuan":
		return int64(all.Amount), fen
	case "traders":
		return all.NewTraders, 1
	case "owners-percent":
		return 100 * int64(all.SoldByOwners), max(1, int64(all.Traded))
	case "days-above-100":
		return q.daysAbove(100*fen, to), 1
	}
	q.err = errors.Join(q.err, fmt.Errorf("no query answers the figure %s", id))
	return 0, 1
}

// Rows compares each published figure with the answer of the ledger's public queries.
func Rows(ctx context.Context, c *api.Client) (rows []scenario.Row, err error) {
	q := &questions{ctx: ctx, data: ccerdata.NewCCERDataClient(c.Conn())}
	for _, f := range readMarket().Figures {
		from, err := tx.ParseDay((f.Day + "-01")[:len("2025-08-01")])
		to := from
		for len(f.Day) == len("2025-08") && to.Next()/100 == from/100 {
			to = to.Next()
		}
		value := big.NewRat(q.answer(f.ID, from, to))
		row := scenario.Row{Name: fmt.Sprintf("%s, %s (%s)", f.Day, f.ID, f.Unit), Published: f.Value, Ledger: value.FloatString(2)}
		row.Ledger = strings.TrimSuffix(row.Ledger, ".00")
		var formatErr error
		if bound, isBound := strings.CutPrefix(f.Value, ">="); isBound {
			var least int64
			least, formatErr = strconv.ParseInt(bound, 10, 64)
			row.Equal = value.Cmp(big.NewRat(least, 1)) >= 0
		} else {
			var published scenario.Figure
			if formatErr = published.UnmarshalText([]byte(f.Value)); formatErr == nil {
				row.Equal = published.Holds(value)
			}
		}
		if err := errors.Join(err, formatErr, q.err); err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}
