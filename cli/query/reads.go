package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// maxListedRepeats is how often the same read is listed. Beyond that, one row summarizes them all.
const maxListedRepeats = 5

// readsQuery is what "reads" asks for.
type readsQuery struct {
	entity, reader string
	from, to       tx.Day
	all            bool
	// timeout applies to each page, because routine reads fill hundreds of pages in a long period.
	timeout time.Duration
	// backup asks for the reads of all logs but those that have answered.
	backup   bool
	answered []string
}

func NewReadsCommand(g *access.Flags) *cobra.Command {
	var q readsQuery
	var day, from, to string
	cmd := &cobra.Command{
		Use:   "reads",
		Short: "Show who read a party's data, and when (the party, registry, ministry, auditor)",
		Long: `Query each validator's read log for reads of a party's confidential data, such as holdings,
money, orders and transactions. Validators keep this log for 180 days. Identical reads within
a minute count once. Reading a list of a province, or of all parties, counts as reading every
company in it, and is marked as such. A read that one key makes more than five times, as the
backup and the document service do, is summarized in one row of a second table.

The ministry, auditors and the registry can query any party, others only themselves. Days
follow the validators' clocks in UTC+8, also on a network with a script clock.

Name all validators in --api. The exit code is 1 if a read of the period may be missing: a
validator did not answer, one of that time is gone and the backup lacks some of its reads,
or a part of a read log was changed, was lost or has expired. The reads that were found are
still shown. Validators that were started with --backup answer for those that are gone.`,
		Example: `  carbonledger reads --entity plant --day 2026-12-16 --party auditor --key auditor.key --genesis genesis.toml
  carbonledger reads --reader hubei --from 2026-12-01 --to 2026-12-16 --party ministry --key ministry.key`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			err := g.NotOnCopy("read log")
			if err != nil {
				return err
			}
			if q.from, q.to, err = readsDays(day, from, to); err != nil {
				return err
			}
			config, err := g.ClientConfig(cmd, access.Named)
			if err != nil {
				return err
			}
			config.AllowStale = true // each validator has its own log, whether it is current or not
			c, err := api.NewClient(config)
			if err != nil {
				return err
			}
			defer c.Close()
			q.timeout = g.Timeout
			found := askReads(cmd.Context(), config, &q)
			restored := found.askBackups(cmd.Context(), config, &q)
			ctx, cancel := g.Patience(cmd)
			defer cancel()
			unknown, err := found.missing(ctx, c, restored)
			if err != nil {
				return err
			}
			if err := append(found, restored...).print(ctx, cmd, g, c, &q, unknown); err != nil {
				return err
			}
			if len(unknown) > 0 {
				return fmt.Errorf("this is not all: %s", strings.Join(unknown, "; "))
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.StringVar(&q.entity, "entity", "", "party whose data was read; only the ministry, auditors and the registry can name another than --party")
	f.StringVar(&q.reader, "reader", "", "only reads by this party or validator")
	f.StringVar(&day, "day", "", "`DAY` such as 2026-12-16 (default: today)")
	f.StringVar(&from, "from", "", "first `DAY` of a range")
	f.StringVar(&to, "to", "", "last `DAY` of a range (default: today)")
	f.BoolVar(&q.all, "all", false, "list each repeated read, as --json always does")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	return cmd
}

func readsDays(day, from, to string) (first, last tx.Day, err error) {
	today := tx.Instant(time.Now().UnixMilli()).Day()
	if day != "" && from+to != "" || from == "" && to != "" {
		return 0, 0, exit.Usage(errors.New("give --day, or --from with --to"))
	}
	given := func(s string) tx.Day {
		if s == "" {
			return today
		}
		d, wrong := parse.Day(s)
		err = errors.Join(err, wrong)
		return d
	}
	if first, last = given(cmp.Or(from, day)), given(cmp.Or(to, day)); err != nil {
		return 0, 0, exit.Usage(err)
	}
	if first > last {
		return 0, 0, exit.Usage(fmt.Errorf("--from %s is after --to %s", first, last))
	}
	return first, last, nil
}

// readsOf is what one validator wrote down.
type readsOf struct {
	address string
	// last is the validator's last page.
	last  *api.ListReadsResponse
	reads []shown
	gaps  []string
	err   error
}

// shown is a read with the validator that answered it.
type shown struct {
	api.Read
	node string
}

// kind is what the repetitions of a read have in common.
func (r shown) kind() api.Read {
	r.Time, r.Height = 0, 0
	return r.Read
}

type foundReads []readsOf

// askReads asks every address for all pages, at the same time.
func askReads(ctx context.Context, config api.ClientConfig, q *readsQuery) foundReads {
	found := make(foundReads, len(config.Addresses))
	var all sync.WaitGroup
	for i, address := range config.Addresses {
		all.Go(func() {
			found[i].address = address
			one := config
			one.Addresses = []string{address}
			found[i].err = found[i].ask(ctx, one, q)
		})
	}
	all.Wait()
	return found
}

// askBackups asks the validators that have a backup for what the answers lack.
func (f foundReads) askBackups(ctx context.Context, config api.ClientConfig, q *readsQuery) foundReads {
	rest := *q
	rest.backup, config.Addresses = true, nil
	for _, r := range f {
		if r.err == nil && r.last.Backup {
			config.Addresses = append(config.Addresses, r.address)
		}
		if r.err == nil && len(r.last.Breaks) == 0 {
			rest.answered = append(rest.answered, r.last.Log)
		}
	}
	return askReads(ctx, config, &rest)
}

func (r *readsOf) ask(ctx context.Context, config api.ClientConfig, q *readsQuery) error {
	c, err := api.NewClient(config)
	if err != nil {
		return err
	}
	err = paging.Each(func(cursor string) (api.Page, error) {
		ctx, cancel := context.WithTimeout(ctx, q.timeout)
		defer cancel()
		out, err := c.ListReads(ctx, &api.ListReadsRequest{
			Party: q.entity, Reader: q.reader, From: q.from, To: q.to, Cursor: cursor,
			Backup: q.backup, Answered: strings.Join(q.answered, " "),
		})
		if err != nil {
			return api.Page{}, err
		}
		r.last = out
		for _, read := range out.Reads {
			r.reads = append(r.reads, shown{read, out.Node})
		}
		for _, where := range out.Breaks {
			r.gaps = append(r.gaps, out.Node+" has a gap in its read log: "+where)
		}
		return api.Page{Cursor: out.Cursor, Complete: out.Cursor == ""}, nil
	})
	return errors.Join(err, c.Close())
}

// missing says of which validators it is not known whom they showed what. Where nobody
// answered that is the error.
func (f foundReads) missing(ctx context.Context, c *api.Client, restored foundReads) (why []string, err error) {
	answered, former := map[string]bool{}, []string{}
	for i := range f {
		switch r := &f[i]; {
		case r.err != nil:
			err = errors.Join(err, r.err)
			why = append(why, r.address+" did not answer: "+exit.FirstLine(r.err))
		default:
			answered[r.last.Node], former, why = true, append(former, r.last.Former...), append(why, r.gaps...)
		}
	}
	if len(answered) == 0 {
		return nil, err
	}
	out, err := c.ListValidators(ctx, &api.ListValidatorsRequest{})
	if err != nil {
		return nil, err
	}
	var silent []string
	for _, v := range out.Validators {
		if !answered[v.Name] {
			silent = append(silent, v.Name)
		}
	}
	if len(silent) > 0 {
		why = append(why, "no answer came from "+strings.Join(silent, ", ")+": give the addresses of all validators with --api")
	}
	// A backup accounts for each former validator that its node knows: with the reads, or with a gap.
	restored = slices.DeleteFunc(slices.Clone(restored), func(r readsOf) bool { return r.err != nil || !r.last.Backup })
	if len(restored) > 0 {
		best := slices.MinFunc(restored, func(a, b readsOf) int { return len(a.gaps) - len(b.gaps) })
		former = slices.DeleteFunc(former, func(name string) bool { return slices.Contains(best.last.Former, name) })
		why = append(why, best.gaps...)
	}
	slices.Sort(former)
	for _, name := range former {
		if !answered[name] {
			why = append(why, name+" was a validator in this period, and is gone: ask its operator for its read log")
		}
	}
	return distinct(why), nil
}

// distinct removes repetitions, and keeps the order.
func distinct[T comparable](all []T) []T {
	seen := map[T]bool{}
	return slices.DeleteFunc(all, func(one T) bool {
		repeated := seen[one]
		seen[one] = true
		return repeated
	})
}

// print shows all reads in the order of their times, with the names of the readers.
func (f foundReads) print(ctx context.Context, cmd *cobra.Command, g *access.Flags, c *api.Client, q *readsQuery, unknown []string) error {
	var all []shown
	for i := range f {
		all = append(all, f[i].reads...)
	}
	all = distinct(all) // a backup repeats what a validator, or another backup, has
	slices.SortStableFunc(all, func(a, b shown) int { return cmp.Compare(a.Time, b.Time) })
	names, err := readerNames(ctx, c, all)
	if err != nil {
		return err
	}
	t, repeated := readsTables(all, names, q.all || g.JSON)
	if g.JSON {
		records := []output.Record{}
		for i, row := range t.Rows {
			row[6] = all[i].Allowed
			records = append(records, output.Record{Names: t.Columns, Values: row})
		}
		r := output.Record{Title: "reads"}
		r.Add("entity", q.entity)
		r.Add("from", q.from)
		r.Add("to", q.to)
		r.Add("complete", len(unknown) == 0)
		r.Add("missing", output.List(unknown))
		r.Add("reads", records)
		return r.Print(cmd.OutOrStdout(), true)
	}
	if err := t.PrintRows(cmd.OutOrStdout()); err != nil {
		return err
	}
	if len(repeated.Rows) > 0 {
		fmt.Fprintln(cmd.OutOrStdout(), "\nRepeated reads (--all lists each one):")
		if err := repeated.PrintRows(cmd.OutOrStdout()); err != nil {
			return err
		}
	}
	count := fmt.Sprintf("%s reads from %s to %s", amount.Grouped(int64(len(all))), q.from, q.to)
	if len(unknown) > 0 {
		count += " were found, and the record has gaps"
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), count)
	return err
}

// readsTables lists reads, which are sorted by time, and summarizes those that repeat unless listAll is set.
// It treats no key or method as routine, because any reader could then use that one to hide.
func readsTables(all []shown, names map[string]readerName, listAll bool) (listed, repeated output.Table) {
	listed.Columns = []string{"time", "reader", "name", "person", "method", "data_of", "allowed", "validator", "height", "key"}
	repeated.Columns = []string{"first", "last", "reads", "reader", "name", "person", "method", "data_of", "allowed", "key"}
	positions := map[api.Read][]int{}
	for i, r := range all {
		positions[r.kind()] = append(positions[r.kind()], i)
	}
	for i, r := range all {
		who, same, allowed := names[r.Reader], positions[r.kind()], output.YesNo(r.Allowed)
		if r.Key == "" {
			who = readerName{name: "the holder of a token"}
		}
		if listAll || len(same) <= maxListedRepeats {
			listed.Row(r.Time, r.Reader, who.name, who.persons[r.Key], r.Method, dataOf(r.Subject), allowed, r.node, r.Height, r.Key)
		} else if i == same[0] {
			last, count := all[same[len(same)-1]].Time, amount.Grouped(int64(len(same)))
			repeated.Row(r.Time, last, count, r.Reader, who.name, who.persons[r.Key], r.Method, dataOf(r.Subject), allowed, r.Key)
		}
	}
	return listed, repeated
}

// dataOf says in words whose data a read was about.
func dataOf(subject string) string {
	if region, ok := strings.CutSuffix(subject, "/*"); ok {
		return "a list of all in " + region
	}
	if subject == "*" {
		return "a list of all"
	}
	return subject
}

// readerName is a party's name, and its persons by their keys where the asker may know.
type readerName struct {
	name    string
	persons map[string]string
}

// readerNames looks up who read. Validators and tokens have no account.
func readerNames(ctx context.Context, c *api.Client, all []shown) (map[string]readerName, error) {
	names := map[string]readerName{}
	for _, r := range all {
		if _, known := names[r.Reader]; known {
			continue
		}
		out, err := c.GetParty(ctx, &api.GetPartyRequest{Id: r.Reader})
		if err != nil && !api.IsNotFound(err) {
			return nil, err
		}
		n := readerName{persons: map[string]string{}}
		if err == nil {
			n.name = out.Party.Name
			for k := range out.Party.Keys {
				n.persons[out.Party.Keys[k].Key.String()] = personName(&out.Party.Keys[k])
			}
		}
		names[r.Reader] = n
	}
	return names, nil
}
