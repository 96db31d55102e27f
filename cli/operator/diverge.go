package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/node/diverge"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func NewDivergeCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "diverge NODE NODE",
		Short: "Find the first block and record in which two replicas differ (ministry, auditor, operator)",
		Long: `Compare two replicas and report the first height at which they differ, the first
differing transaction, and the records with both values. The search bisects running
hashes, so a million blocks take about twenty comparisons.

NODE is the data directory of a stopped node, or a copy of one, which is only read. Or
it is the API address (HOST:PORT) of a running node, which requires the --party and
--key of the ministry or an auditor. A node that stopped because its state differs has
flushed that state. Any other directory shows the last flush, because the state has no
write-ahead log.

Exit code 0 if they agree up to the lower height; 1 if they differ or cannot be compared.`,
		Example: `  sudo carbonledger diverge /var/lib/carbonledger/data 10.1.2.3:7071 --genesis genesis.toml --party auditor --key auditor.key`,
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			f, err := g.Founding()
			if err != nil {
				return err
			}
			replicas, closers, err := replicas(g, cmd, &f, args)
			defer func() {
				for _, c := range closers {
					err = errors.Join(err, c.Close())
				}
			}()
			if err != nil {
				return err
			}
			bar := terminal.NewProgress(cmd, "diverge")
			defer bar.End()
			report, err := diverge.Find(cmd.Context(), replicas[0], replicas[1], func(what string, walked uint64) {
				bar.Describe(fmt.Sprintf("%s (%d)", what, walked)) // the total is not known
			})
			if err != nil {
				return err
			}
			bar.End()
			return printDivergence(cmd, g.JSON, args, replicas, report)
		},
	}
	cmd.Flags().String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	return cmd
}

// replicas opens what the arguments name. The closers are owed even after an error.
func replicas(g *access.Flags, cmd *cobra.Command, f *tx.Founding, args []string) (all []diverge.Replica, closers []io.Closer, err error) {
	if sameReplica(args[0], args[1]) {
		return nil, nil, exit.Usage(fmt.Errorf("%s and %s are the same replica: give two", args[0], args[1]))
	}
	var c *api.ClientConfig
	var previous string // the name of the running validator that was opened before
	for _, name := range args {
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			d, err := diverge.Open(name, *f)
			if err != nil {
				return nil, closers, err
			}
			all, closers = append(all, d), append(closers, d)
			continue
		}
		if _, _, err := net.SplitHostPort(name); err != nil {
			return nil, closers, exit.Usage(fmt.Errorf("%s is neither a directory nor the HOST:PORT of a node's API", name))
		}
		if c == nil {
			config, err := g.ClientConfig(cmd, access.Named)
			if err != nil {
				return nil, closers, err
			}
			config.Linearizable = false // each replica is compared as it is
			c = &config
		}
		c.Addresses = []string{name}
		if c.Trust, err = g.APITrust(cmd, c.Addresses); err != nil {
			return nil, closers, err
		}
		client, err := api.NewClient(*c)
		if err != nil {
			return nil, closers, err
		}
		all, closers = append(all, &diverge.Running{Address: name, Client: client}), append(closers, client)
		ctx, cancel := context.WithTimeout(cmd.Context(), g.Timeout)
		defer cancel()
		if err := access.SameChain(ctx, client, f); err != nil {
			return nil, closers, fmt.Errorf("%s: %w", name, err)
		}
		status, err := client.Status(ctx, &api.StatusRequest{})
		if err != nil {
			return nil, closers, fmt.Errorf("%s: %w", name, err)
		}
		if previous != "" && status.Node == previous {
			return nil, closers, exit.Usage(fmt.Errorf("%s and %s are both %s: give two validators", args[0], name, previous))
		}
		previous = status.Node
	}
	return all, closers, nil
}

// sameReplica tells whether both names are of one address or one directory.
func sameReplica(a, b string) bool {
	first, err1 := os.Stat(a)
	second, err2 := os.Stat(b)
	return a == b || err1 == nil && err2 == nil && os.SameFile(first, second)
}

func printDivergence(cmd *cobra.Command, asJSON bool, names []string, replicas []diverge.Replica, d *diverge.Report) error {
	r := output.Record{Title: "diverge"}
	at := min(d.Heights[0], d.Heights[1])
	verdict := fmt.Sprintf("the replicas agree up to height %d", at)
	if d.Differ {
		at = d.Height
		verdict = fmt.Sprintf("the replicas differ from height %d on", d.Height)
	}
	r.Add("verdict", verdict)
	r.Add("agree", !d.Differ)
	r.Add("comparisons", d.Comparisons)
	var both []output.Record
	var flushed output.Lines
	for i, name := range names {
		one := output.Record{}
		one.Add("replica", name)
		one.Add("height", d.Heights[i])
		one.Add("compared_at", at)
		one.Add("running_hash", d.Hashes[i])
		both = append(both, one)
		if replicas[i].Near() && d.Heights[i] < d.Heights[1-i] {
			flushed = append(flushed, fmt.Sprintf("%s shows what its node had flushed, up to height %d: what came later is in its Raft log alone", name, d.Heights[i]))
		}
	}
	if len(flushed) > 0 {
		r.Add("note", flushed)
	}
	if d.Differ {
		addDifference(&r, asJSON, names, d)
	}
	r.Add("replicas", both)
	err := r.Print(cmd.OutOrStdout(), asJSON)
	if d.Differ {
		err = errors.Join(err, fmt.Errorf("%s and %s differ from height %d on", names[0], names[1], d.Height))
	}
	return err
}

func addDifference(r *output.Record, asJSON bool, names []string, d *diverge.Report) {
	r.Add("height", d.Height)
	if d.Position >= 0 {
		r.Add("position", d.Position)
		r.Add("transaction", d.Transaction)
	}
	r.Add("what", d.What)
	var hashes output.Lines
	for i, url := range d.Archives {
		if url != "" {
			hashes = append(hashes, fmt.Sprintf("%s has dropped entries of this block, of which the hashes alone were compared: they are in the archive %s", names[i], url))
		}
	}
	if len(hashes) > 0 {
		r.Add("not_compared", hashes)
	}
	r.Add("records_found", d.Found)
	records := []output.Record{}
	for i := range d.Records {
		records = append(records, differingRecord(asJSON, names, &d.Records[i]))
	}
	r.Add("records", records)
	outside := []output.Record{}
	for i := range d.Outside {
		for k := range d.Outside[i] {
			outside = append(outside, outsideRecord(names[i], &d.Outside[i][k]))
		}
	}
	r.Add("changed_outside_of_any_block", outside)
}

// differingRecord shows a record with both values, and what it was before where
// both replicas agree on that.
func differingRecord(asJSON bool, names []string, d *diverge.Record) output.Record {
	values, before := [2]string{}, [2]string{}
	var out output.Record
	at := "newest value"
	for i := range d.Has {
		value := d.Has[i].Value
		if d.Versioned {
			at, value = "as the block left it", d.Has[i].At
		}
		var name, parts string
		name, parts, values[i] = diverge.Describe(d.Key, value)
		_, _, before[i] = diverge.Describe(d.Key, d.Has[i].Before)
		if i == 0 {
			out.Add("range", name)
			out.Add("record", parts)
		}
	}
	out.Add("key", d.Key)
	out.Add("at", at)
	if asJSON {
		out.Add("first", values[0])
		out.Add("second", values[1])
	} else {
		out.Add("value", output.Lines{names[0] + ": " + values[0], names[1] + ": " + values[1]})
	}
	if d.Versioned && before[0] == before[1] {
		out.Add("before", before[0])
	} else if d.Versioned {
		out.Add("before", fmt.Sprintf("%s and %s", before[0], before[1]))
	}
	return out
}

func outsideRecord(name string, o *tx.ReplicaRecord) output.Record {
	var out output.Record
	what, parts, value := diverge.Describe(o.Key, o.Value)
	_, _, at := diverge.Describe(o.Key, o.At)
	out.Add("replica", name)
	out.Add("range", what)
	out.Add("record", parts)
	out.Add("key", o.Key)
	out.Add("value", value)
	out.Add("as_the_block_left_it", at)
	return out
}
