// Package auditor reads the published log, from validators, web servers and copies: the
// commands audit, archive and rebuild, and the audit's report.
package auditor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/heap"
	"carbonledger/cli/terminal"
	"carbonledger/node/audit"
	"carbonledger/node/remote"

	"github.com/spf13/cobra"
)

// auditing are the flags of audit.
type auditing struct {
	Source
	dir, save string
	follow    time.Duration
	tables    exporting
	// report is a file that gets the report.
	report string
}

func NewAuditCommand(g *access.Flags) *cobra.Command {
	a := &auditing{}
	cmd := &cobra.Command{
		Use:   "audit URL|DIR…",
		Short: "Verify every signature and re-execute the whole history; take it to Excel",
		Long: `Fetch the transparency log from a validator, a web server or a directory, verify
every signature, re-execute everything from the genesis document in a ledger of
your own, and compare every entry, the tree and the checkpoint. It believes nobody:
the genesis document and the policy, which are public keys, are all that it takes
for given. Several logs are compared with each other; one that cannot be read is
named, and the others are audited.

The entries are confidential: a validator asks for an auditor's token. With --dir
the audit is kept and goes on from there the next time; with --follow it goes on as
a monitor until the first lie: a round in which no log can be read is tried again.
Where every log has less than what was verified, the audit fails after ten seconds,
and with --follow in the third such round.

--export DIR takes everything to Excel: DIR/carbonledger.xlsx has a sheet each for
trades, holdings, money, obligations, transactions and accounts, and one with what to
look at first. The CSV files beside it hold the same. --sample 25 --seed TEXT adds
samples that anybody can take again. --position DIR writes all that another register needs
to go on from here, while no trading day is open and no application waits.

--report writes a page for people, in Chinese and English (.html), or the same as
JSON or text (.json, .txt). It is replaced as a whole, after every round of
--follow, and written too where the audit fails: then it holds the difference.
An audit that could not be made, because a log did not answer, leaves it as it is.

Exit code 1, with entry, height, transaction and difference, at the first thing that
is wrong; also 1 if the checkpoint does not count by the policy, if every log lacks
what was verified, or if what was to be kept of an audit that passed could not be.`,
		Example: `  carbonledger audit https://wuhan:7081 https://shanghai:7081 --ca ca.pem --genesis genesis.toml --policy policy.txt --token-file token --dir audit/
  carbonledger audit copy/ --genesis genesis.toml --policy policy.txt --report audit.html
  carbonledger audit copy/ --genesis genesis.toml --policy policy.txt --export year --sample 25 --seed 2024`,
		Args: someLogs,
		RunE: func(cmd *cobra.Command, args []string) error { return exit.Ended(cmd, a.dir, a.run(cmd, g, args)) },
	}
	f := cmd.Flags()
	f.StringVar(&a.Policy, "policy", "", "file with the log's policy, which \"init\" wrote (tlog-policy)")
	f.StringVar(&a.Token, "token-file", "", "file with a token for the entries; without one --party signs with --key")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	f.StringVar(&a.dir, "dir", "", "the auditor's directory: what was verified is kept there, and the next audit goes on from it")
	f.StringVar(&a.save, "save", "", "keep a copy of the log in this directory")
	f.DurationVar(&a.follow, "follow", 0, "go on for ever, and look again after so long")
	a.tables.flags(f)
	f.StringVar(&a.report, "report", "", "write a report into this `FILE`, by its ending .html, .json or .txt")
	_ = cmd.MarkFlagRequired("policy")
	_ = cmd.MarkFlagFilename("report", "html", "json", "txt")
	return cmd
}

// someLogs wants one log at least, and says what that is: a variable of the shell that is
// empty is soon typed.
func someLogs(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return exit.Usage(errors.New("no log is given: name the URL of a validator's log, or a directory with a copy"))
	}
	return nil
}

func (a *auditing) run(cmd *cobra.Command, g *access.Flags, args []string) error {
	if cmd.Flags().Changed("follow") && a.follow < shortestFollow {
		return exit.Usage(fmt.Errorf("--follow %s: give at least %s", a.follow, shortestFollow))
	}
	if err := errors.Join(a.tables.check(a.follow != 0), checkReportFile(a.report)); err != nil {
		return err
	}
	f, policy, logs, err := a.Given(cmd, g, args)
	if err != nil {
		return err
	}
	r, err := g.Refounded()
	if err != nil {
		return err
	}
	o := audit.Options{Founding: f, Policy: policy, Refounding: r.Operation(), Dir: a.dir, Save: a.save}
	o.Finished = a.tables.finished(cmd)
	if a.follow == 0 {
		return a.once(cmd, g, logs, o, false)
	}
	if o.Dir == "" {
		return exit.Usage(errors.New("--follow goes on from what was verified: give --dir"))
	}
	return a.monitor(cmd, g, logs, o)
}

const (
	// shortestFollow keeps a monitor from asking without a pause.
	shortestFollow = 10 * time.Millisecond
	// behindRounds is for how many rounds in a row every log may have less than what
	// was verified: validators that restart are behind for a moment.
	behindRounds = 3
)

// monitor audits round after round, until one finds something wrong or this machine
// cannot go on. A log that refuses its token before anything was verified is a
// mistake of the set-up, which no later round mends.
func (a *auditing) monitor(cmd *cobra.Command, g *access.Flags, logs []audit.Log, o audit.Options) error {
	ctx, cancel := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	cmd.SetContext(ctx)
	o.Patience = min(a.follow, 10*time.Second)
	for behind, passed := 0, false; ; {
		err := a.once(cmd, g, logs, o, behind+1 < behindRounds)
		var unread *audit.ReadError
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			behind, passed = 0, true
		case !passed && errors.Is(err, remote.ErrUnauthorized):
			return err
		case errors.Is(err, audit.ErrBehind) && behind+1 < behindRounds:
			behind++
		case !errors.As(err, &unread):
			return err
		}
		if err != nil {
			fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: %s; tried again in %s\n", exit.Message(err), a.follow)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(a.follow):
		}
	}
}

// once audits, and prints the verdict and writes the report if it came to one: not of
// logs that are behind where those are waited for.
func (a *auditing) once(cmd *cobra.Command, g *access.Flags, logs []audit.Log, o audit.Options, patient bool) error {
	began := time.Now()
	report, err := Run(cmd, terminal.NewProgress(cmd, "audit"), logs, o)
	if report == nil || errors.Is(err, context.Canceled) || patient && errors.Is(err, audit.ErrBehind) {
		return err
	}
	f, made := newFinding(report, err, began, time.Since(began))
	if !made {
		return err
	}
	err = errors.Join(f.Failed, f.kept)
	if a.report != "" {
		err = errors.Join(err, writeReport(a.report, f.Whole(logs, o.Policy), report.ScriptClock))
	}
	r := f.record(g.JSON)
	a.tables.add(&r)
	return errors.Join(r.Print(cmd.OutOrStdout(), g.JSON), err)
}

// Run audits and shows how far it is.
func Run(cmd *cobra.Command, bar *terminal.Progress, logs []audit.Log, o audit.Options) (*audit.Report, error) {
	heap.CollectRarely()
	defer bar.End()
	o.Progress = bar.Set
	return audit.Run(cmd.Context(), logs, o)
}
