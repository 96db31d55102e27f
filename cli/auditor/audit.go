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
	files     evidenceFiles
	// report is a file that gets the report.
	report string
	// known are files with checkpoints or receipts.
	known []string
	// serve is the directory for the token and the configuration of the audited copy.
	serve string
	// last is what the newest audit found.
	last *audit.Report
}

func NewAuditCommand(g *access.Flags) *cobra.Command {
	a := &auditing{}
	cmd := &cobra.Command{
		Use:   "audit URL|DIR…",
		Short: "Verify, re-execute and export the whole history (ministry, auditor, operator)",
		Long: `Fetch the transparency log from a validator, web server, bucket or directory. Verify
every signature, re-execute the history from the genesis document in a local ledger, and
compare every entry, the tree and the checkpoint. Only the genesis document and the
policy, which hold public keys, are trusted. Several logs are compared with each other;
one that cannot be read is reported, and the others are audited.

The running hash after a block is stated by the next block. The audit therefore compares
the newest block's entries, but not yet its effects: see "effects up to" in the result.
A block reaches the log about a second after its receipts: "height" is the last one audited.

The entries are confidential: a validator requires an auditor's token. With --dir the
audit keeps its state, and the next one resumes from it. With --follow it runs as a
monitor until it finds a difference, and retries when no log can be read. If every log
is shorter than what was already verified, the audit fails after ten seconds, or with
--follow in the third such round.

Every audit hashes all files of each copy, and names one that is damaged or missing. Only
a resumed audit of a validator skips old entries: see "read from" and "executed from" in
the result. --known gives a receipt or a checkpoint from elsewhere, so that a first audit
also notices a log that was rolled back or has forked.

After a fork, "cosigned both" names the validators that cosigned both checkpoints. The
audit also fetches each validator's proofs of double signing, and lists those that it can
verify under "double signing". Such a proof alone changes neither verdict nor exit code.
Nor does "ambiguous keys", which names keepers that could choose which sealed bids count.

--export DIR writes DIR/carbonledger.xlsx, with sheets for trades, holdings, money,
obligations, transactions, accounts and exceptions, and the same tables as CSV files.
Open the workbook in Excel, not the CSV files: from CSV, Excel keeps only 15 digits of a
credit code. --sample 25 --seed TEXT adds reproducible samples. --position DIR writes the
opening position for another ledger; no trading day may be open and no application pending.

--files DIR compares every file that the log names with DIR/COMPANY/YEAR, DIR/projects/NUMBER,
DIR/accounts/ID, DIR/notices, DIR/penalties and DIR/methodologies. It fails if one differs,
and lists those that are missing on either side.

--files URL downloads and hashes them from a document service. It fails if one is changed or
lost, or if the service cannot rule that out. Files that were never uploaded are only listed.
--files BACKUP checks those of a registry backup in the same way.
--export adds the result as the table "files".

--serve DIR answers every query from the audited state, after the audit has passed and until
Ctrl-C. It is read-only, listens on loopback, and needs no validator or key. Commands and the
desk reach it with --config DIR/carbonledger.toml, and read as an auditor. If the log is a
registry backup, its evidence files are served too; only --files checks them all.

--report writes a report in Chinese and English (.html), or as JSON or text (.json, .txt).
The file is replaced after every round of --follow. If the audit finds a difference, the
report describes it. If no log could be read, the file is left as it is.

The exit code is 1 at the first difference, whose entry, height and transaction are
printed. It is also 1 if the checkpoint does not satisfy the policy, if every log lacks
what was already verified, or if the results of a passed audit could not be saved.
It is 5, with the verdict "not checked", if the log needs a later release.`,
		Example: `  carbonledger audit https://wuhan:7091 https://shanghai:7091 --ca ca.pem --genesis genesis.toml --policy policy.txt --token-file token --dir audit/
  carbonledger audit copy/ --genesis genesis.toml --policy policy.txt --report audit.html
  carbonledger audit copy/ --genesis genesis.toml --policy policy.txt --export year --sample 25 --seed 2024
  carbonledger audit backup/ --genesis genesis.toml --serve served`,
		Args: someLogs,
		RunE: func(cmd *cobra.Command, args []string) error { return exit.Ended(cmd, a.dir, a.run(cmd, g, args)) },
	}
	f := cmd.Flags()
	f.StringVar(&a.Policy, "policy", "", policyUsage)
	f.StringVar(&a.Token, "token-file", "", "file with a token for the entries; without one --party signs with --key")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	f.StringVar(&a.dir, "dir", "", "directory that keeps the verified state, from which the next audit resumes")
	f.StringVar(&a.save, "save", "", "keep a copy of the log in this directory")
	f.StringArrayVar(&a.known, "known", nil, "`FILE` with a receipt or a checkpoint that the log must continue; may be repeated")
	f.DurationVar(&a.follow, "follow", 0, "run continuously and poll for new entries at this interval")
	f.StringVar(&a.serve, "serve", "", "serve the audited state read-only, and write the token and configuration for it into `DIR`")
	a.tables.flags(f)
	a.files.flags(f)
	f.StringVar(&a.report, "report", "", "write a report into this `FILE`, in the format of its extension: .html, .json or .txt")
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
	if err := errors.Join(a.tables.check(a.follow != 0), checkReportFile(a.report), a.files.check(a.follow != 0)); err != nil {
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
	if err := a.files.connect(cmd, g, &a.Source, f.Hash); err != nil {
		return err
	}
	defer a.files.index.remove()
	o := audit.Options{Founding: f, Policy: policy, Refounding: r.Operation(), Dir: a.dir, Save: a.save}
	if o.Known, err = readKnown(a.known); err != nil {
		return err
	}
	if err := checkTarget(cmd, a.save); err != nil {
		return err
	}
	if err := a.checkServe(); err != nil {
		return err
	}
	o.Finished = a.files.before(cmd, &a.tables)
	if a.serve != "" {
		return a.auditAndServe(cmd, g, args, logs, o)
	}
	if a.follow == 0 {
		return a.once(cmd, g, logs, o, false)
	}
	if o.Dir == "" {
		return exit.Usage(errors.New("--follow resumes from the verified state: give --dir"))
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
	a.files.found, a.files.failure = nil, nil
	began := time.Now()
	report, err := Run(cmd, terminal.NewProgress(cmd, "audit"), logs, o)
	a.last = report
	if report == nil || errors.Is(err, context.Canceled) || patient && errors.Is(err, audit.ErrBehind) {
		return err
	}
	f, made := newFinding(report, err, began, time.Since(began))
	if !made {
		return err
	}
	if a.report != "" {
		whole := f.Whole(logs, o.Policy)
		a.files.add(&whole)
		f.addUnsaved(&whole)
		f.kept = errors.Join(f.kept, writeReport(a.report, whole, report.ScriptClock))
	}
	r := f.record(g.JSON)
	a.files.add(&r)
	f.addUnsaved(&r)
	a.tables.add(&r)
	return errors.Join(r.Print(cmd.OutOrStdout(), g.JSON), f.Failed, f.kept)
}

// Run audits and shows how far it is.
func Run(cmd *cobra.Command, bar *terminal.Progress, logs []audit.Log, o audit.Options) (*audit.Report, error) {
	defer heap.Replay()()
	defer bar.End()
	o.Hashing, o.Progress = bar.Step("hash the copy"), bar.Step("audit")
	return audit.Run(cmd.Context(), logs, o)
}
