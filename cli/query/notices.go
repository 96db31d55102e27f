package query

import (
	"context"
	"fmt"
	"strconv"

	"carbonledger/cli/access"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/notices"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (q *querying) notices() *cobra.Command {
	cmd := &cobra.Command{
		Use: "notices", Args: cobra.NoArgs,
		Short:   "Notices and incident reports, newest first (anyone)",
		Example: "  carbonledger query notices",
	}
	columns := []string{"number", "published", "publisher", "kind", "document", "title", "replaced_by"}
	return q.list(cmd, access.Anonymous, "notices", columns, true,
		func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
			in := &notices.ListNoticesRequest{Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight}
			out, err := notices.NewNoticesClient(c.Conn()).ListNotices(ctx, in)
			if err != nil {
				return api.Page{}, err
			}
			for _, n := range out.Notices {
				t.Row(n.Number, n.Published, n.Publisher, choice.Word(n.Content.Kind), n.Content.Document, n.Content.Title, n.ReplacedBy)
			}
			return out.Page, nil
		})
}

func (q *querying) notice() *cobra.Command {
	cmd := &cobra.Command{
		Use: "notice NUMBER", Args: cobra.ExactArgs(1),
		Short:   "One notice with its text (anyone)",
		Example: "  carbonledger query notice 1",
	}
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		number, err := strconv.ParseUint(args[0], 10, 32)
		if err != nil {
			return output.Record{}, exit.Usage(fmt.Errorf(`%q is not a notice number: "query notices" lists them`, args[0]))
		}
		in := &notices.GetNoticeRequest{Number: uint32(number), MinHeight: q.minHeight}
		out, err := notices.NewNoticesClient(c.Conn()).GetNotice(ctx, in)
		if err != nil {
			return output.Record{}, err
		}
		n, r := &out.Notice, output.Record{Title: "notice"}
		r.Add("height", out.Height)
		r.Add("number", n.Number)
		r.Add("published", n.Published)
		r.Add("publisher", n.Publisher)
		r.Add("transaction", n.Transaction)
		r.Add("kind", choice.Word(n.Content.Kind))
		r.Add("document", n.Content.Document)
		r.Add("began", n.Content.Began)
		r.Add("ended", n.Content.Ended)
		r.Add("replaces", n.Replaces)
		r.Add("replaced_by", n.ReplacedBy)
		r.Add("title", n.Content.Title)
		r.Add("text", output.Lines(n.Content.Paragraphs))
		if len(n.Content.Files) > 0 {
			addRows(&r, "files", []string{"name", "size", "sha256"}, n.Content.Files, func(f *tx.FileDigest) []any {
				return []any{f.Name, f.Length, f.Sha256}
			})
		}
		return r, nil
	})
}
