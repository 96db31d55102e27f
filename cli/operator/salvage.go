package operator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/txfiles"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/node/export"
	"carbonledger/node/recovery"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// salvaging writes what only a disk has.
type salvaging struct {
	refounded, out, log, backup string
	today                       auditor.Source
}

func newRecoverSalvageCommand(g *access.Flags) *cobra.Command {
	s := &salvaging{}
	cmd := &cobra.Command{
		Use:   "salvage [DIR]",
		Short: "Extract the transactions that a refounding voided, from a disk or a backup (operator)",
		Long: `Write the transactions that a data directory has and the refounding did not keep, each
as the signed file that its party made. DIR is a lost validator's directory, or one from
the abandoned side of a fork. It can also be a copy of the log or a registry backup, in
a directory or a bucket, before or after the backup has followed the refounding. Without
DIR it is --backup. It is not changed.

Give every party its own files (…-PARTY.tx). Submitting one that was already resent is
safe: the ledger returns the first receipt and executes nothing twice.

Only accepted transactions are written, and no changes of validators. If EXECUTED is
no, it is unknown whether the party got a receipt.

If the disk diverged before the kept height, give the current log, or a copy, as --log.`,
		Example: `  carbonledger recover salvage /mnt/found --refounded refound.tx --out found/ --genesis genesis.toml
  carbonledger submit found/`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return s.run(cmd, g, append(args, s.backup)[0]) },
	}
	f := cmd.Flags()
	f.StringVar(&s.refounded, "refounded", "", "`FILE` with the refounding that was applied without this disk")
	f.StringVar(&s.out, "out", "", "new directory `FILES`, on a disk with room for a copy of DIR")
	f.StringVar(&s.log, "log", "", "`URL` of today's log at any validator, or a directory with a copy")
	f.StringVar(&s.today.Policy, "policy", "", "file with the policy of today's log, for --log")
	f.StringVar(&s.backup, "backup", "",
		"`DIR` or s3://HOST/BUCKET/PREFIX of the registry backup, which is read if no argument is given")
	cmd.MarkFlagsRequiredTogether("log", "policy")
	_ = cmd.MarkFlagRequired("refounded")
	_ = cmd.MarkFlagRequired("out")
	return cmd
}

func (s *salvaging) run(cmd *cobra.Command, g *access.Flags, dir string) (err error) {
	if dir == "" {
		return exit.Usage(errors.New("give a data directory, a copy of the log or a backup, as the argument or as --backup"))
	}
	r := recovery.Salvaging{Dir: dir}
	if r.Founding, err = g.Founding(); err != nil {
		return err
	}
	if r.Refounding, err = genesis.ReadRefounding(s.refounded, r.Founding.Hash); err != nil {
		return err
	}
	if s.log != "" {
		_, policy, logs, err := s.today.Given(cmd, g, []string{s.log})
		if err != nil {
			return err
		}
		if _, err := audit.Intact(cmd.Context(), logs[0], policy); err != nil {
			return err
		}
		newest, err := audit.Newest(cmd.Context(), logs[0], policy)
		if err != nil {
			return err
		}
		r.Shared = func(size uint64, of proof.Nodes) (uint64, error) {
			return audit.Shared(cmd.Context(), logs[0], newest, size, of)
		}
	}
	if err := os.Mkdir(s.out, 0o700); err != nil {
		return fmt.Errorf("--out must be a new directory: %w", err)
	}
	found, err := s.read(cmd, g, &r)
	if err != nil {
		return errors.Join(err, os.Remove(s.out))
	}
	rows := []output.Record{}
	for i := range found.Transactions {
		t, row := &found.Transactions[i], output.Record{}
		file, err := txfiles.Save(s.out, i+1, t.Body.Party, t.Raw)
		if err != nil {
			return err
		}
		row.Add("file", file)
		row.Add("party", t.Body.Party)
		row.Add("reference", t.Body.Reference)
		row.Add("operations", export.OperationNames(t.Body.Operations))
		row.Add("executed", t.Executed)
		rows = append(rows, row)
	}
	out := output.Record{Title: "salvage"}
	out.Add("shared_entries", found.Since)
	out.Add("written", len(rows))
	out.Add("refused", found.Refused)
	out.Add("about_validators", found.Membership)
	out.Add("not_signed", found.Unsigned)
	out.Add("transactions", rows)
	return out.Print(cmd.OutOrStdout(), g.JSON)
}

// read reads a copy of the log in place, and a data directory in a temporary copy.
func (s *salvaging) read(cmd *cobra.Command, g *access.Flags, r *recovery.Salvaging) (found *recovery.Salvage, err error) {
	if _, err := os.Stat(datadir.StateDir(r.Dir)); errors.Is(err, fs.ErrNotExist) {
		logs, err := s.today.Logs(cmd, g, []string{r.Dir})
		if err != nil {
			return nil, err
		}
		return r.SalvageCopy(cmd.Context(), logs[0])
	}
	if r.Work, err = os.MkdirTemp(s.out, "copy-"); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.Work)) }()
	return r.Salvage()
}
