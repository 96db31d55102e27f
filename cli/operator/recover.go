package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/cli/receipt"
	"carbonledger/cli/terminal"
	"carbonledger/internal/textfile"
	"carbonledger/node/audit"
	"carbonledger/node/bucket"
	"carbonledger/node/publish"
	"carbonledger/node/recovery"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// NewRecoverCommand groups the commands of a forced recovery.
func NewRecoverCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Force a recovery after a majority of the validators is permanently lost",
		Long: `Continue the ledger after a majority of its validators is destroyed. This forced
recovery is called a refounding. One surviving validator continues with everything
it has; all others join with new data directories.

Use it only if the lost validators will never run again. If they may come back, wait:
nothing is lost then. The runbook is docs/operators/disaster-recovery.md.
It also describes "recover plan --before", which goes back to an earlier block.

  carbonledger recover plan DIR…      find the longest history; change nothing
  carbonledger cosign refound.tx      ministry, registry and an auditor sign
  carbonledger recover apply FILE     on the validator that continues
  carbonledger recover join FILE      on each new validator
  carbonledger recover withdraw FILE  call off a plan, or clear a fork alarm
  carbonledger recover salvage DIR    extract what only a disk found later has`,
	}
	cmd.AddCommand(newRecoverPlanCommand(g), newRecoverApplyCommand(g), newRecoverJoinCommand(g), newRecoverWithdrawCommand(g), newRecoverSalvageCommand(g))
	return cmd
}

// planning holds the flags of "recover plan".
type planning struct {
	recovery.Planning
	receipts, lines     []string
	logKey, out, policy string
	before, save        string
	source              auditor.Source
	// receiptEntries are the registration numbers of the receipts.
	receiptEntries []uint64
}

func newRecoverPlanCommand(g *access.Flags) *cobra.Command {
	p := &planning{}
	cmd := &cobra.Command{
		Use:   "plan DIR… [URL|COPY…]",
		Short: "Find the longest surviving history and write an unsigned refounding for it (operator)",
		Long: `Read the data directories of stopped validators and compare them with what has been
published: logs (a URL), archives and copies (a directory, or s3://…), and receipts.
Print what would be kept and who must sign, and write the unsigned refounding. Nothing
else is changed. A plan that the ledger would refuse is not written.

Make ONE plan, over all surviving directories. Two plans that are both applied fork
the ledger. A plan has no effect until it is applied, and expires after --valid-for.

If no validator is left, first build one from a copy: "init node", then "rebuild".

--before goes back to an earlier block, after a jump of ledger time or a block that
crashes the validators. That block and all later ones are dropped without being executed,
and the plan lists their transactions. A time names the first block with a later ledger
time. Stop ALL validators first. If they have moved entries to an archive, name it too.`,
		Example: `  carbonledger keys new origin-2.key
  sudo carbonledger recover plan /var/lib/carbonledger/data /mnt/archive --genesis genesis.toml \
    --log-key "$(carbonledger keys show origin-2.key)" --policy policy-2.txt \
    --document MEE-2026-41 --off "both machine rooms burnt down" --out refound.tx`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return p.run(cmd, g, args) },
	}
	f := cmd.Flags()
	f.StringArrayVar(&p.receipts, "receipt", nil, "`FILE` with a receipt whose entry must be kept, or with a checkpoint; may be repeated")
	f.StringArrayVar(&p.lines, "validators", nil, "line of a new validator (\"init node\") to admit without a vote, or @FILE with lines; may be repeated")
	f.StringVar(&p.logKey, "log-key", "", "new public key of the log, as ed25519:…")
	f.StringVar(&p.Document, "document", "", "reference number of the decision to recover")
	f.StringVar(&p.Off, "off", "", "what ensures that the lost validators stay off")
	f.BoolVar(&p.AcceptLoss, "accept-loss", false, "plan even if published entries are in none of the directories")
	f.DurationVar(&p.ValidFor, "valid-for", recovery.DefaultValidity, "how long the plan can be applied")
	f.StringVar(&p.before, "before", "", "drop the block at this `HEIGHT` and all later ones; or give a time, to drop the blocks after it")
	f.StringVar(&p.save, "save", "", "with --before: new directory `DIR` for the dropped transactions, as files to submit again")
	f.StringVar(&p.source.Token, "token-file", "", "file with a token for the entries of an archive; without one --party signs with --key")
	f.StringVar(&p.out, "out", "refound.tx", "new `FILE` for the refounding")
	f.StringVar(&p.policy, "policy", "", "new `FILE` for the log's policy after the refounding")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	_ = cmd.MarkFlagRequired("document")
	_ = cmd.MarkFlagRequired("off")
	return cmd
}

// longestValidity keeps a forgotten plan from staying applicable.
const longestValidity = 90 * 24 * time.Hour

func (p *planning) run(cmd *cobra.Command, g *access.Flags, args []string) (err error) {
	if p.ValidFor <= 0 || p.ValidFor > longestValidity {
		return exit.Usage(fmt.Errorf("--valid-for %s: give a positive duration of at most %dh", p.ValidFor, longestValidity/time.Hour))
	}
	if err := p.parseBefore(cmd); err != nil {
		return err
	}
	if p.Founding, err = foundingOf(g, args[0]); err != nil {
		return err
	}
	if p.logKey != "" {
		key, err := tx.ParsePublicKey(p.logKey)
		if err != nil || key.Scheme != tx.Ed25519 {
			return exit.Usage(fmt.Errorf("--log-key %q is not a public Ed25519 key: give what \"carbonledger keys show\" prints", p.logKey))
		}
		p.LogKey = key.Key
	} else if p.Founding.LogOrigin != "" {
		return exit.Usage(errors.New("give --log-key: the log needs a new key, because every lost validator has the old one (\"carbonledger keys new\")"))
	}
	if err := p.checkOutputs(); err != nil {
		return err
	}
	if len(p.lines) > 0 {
		if p.Validators, err = readLines(p.lines); err != nil {
			return err
		}
	}
	if err := p.readSources(g, cmd, args); err != nil {
		return err
	}
	bar := terminal.NewProgress(cmd, "recover")
	defer bar.End()
	p.Progress = bar.Describe
	plan, err := recovery.NewPlan(p.Planning)
	bar.End()
	if err != nil {
		return err
	}
	if err := p.checkReceiptsKept(plan); err != nil {
		return err
	}
	if err := p.write(plan); err != nil {
		return err
	}
	p.warnOfCut(cmd, plan)
	for _, f := range plan.Found {
		if r := f.RetiredBy; r != nil {
			voter, _ := r.Voter()
			fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: %s has retired on refounding %d (%s), which continues on %s. If that validator or a successor still runs, this plan forks the ledger\n",
				f.Path, r.Number, terminal.Visible(r.Document), terminal.Visible(voter.Name))
		}
	}
	return printPlan(g, cmd, plan, p.out)
}

// checkOutputs fails before the directories are read, which can take minutes.
func (p *planning) checkOutputs() error {
	if filepath.Clean(p.out) == filepath.Clean(p.policy) {
		return exit.Usage(errors.New("--out and --policy name the same file: give two names"))
	}
	for _, path := range []string{p.out, p.policy, p.save} {
		if _, err := os.Lstat(path); err == nil {
			return fmt.Errorf("%s: %w, and is not written over: give another name", path, os.ErrExist)
		}
	}
	return nil
}

// write creates all outputs or none, so that a corrected command can be run again.
func (p *planning) write(plan *recovery.Plan) error {
	raw, err := plan.Transaction(&p.Founding)
	if err != nil {
		return err
	}
	if err := durable.Create(p.out, raw, 0o644); err != nil {
		return err
	}
	if p.policy != "" {
		if err := durable.Create(p.policy, []byte(plan.Policy()), 0o644); err != nil {
			return errors.Join(err, os.Remove(p.out))
		}
	}
	if p.save == "" {
		return nil
	}
	if err = saveDropped(p.save, plan.Dropped); err != nil {
		if err = errors.Join(err, os.Remove(p.out)); p.policy != "" {
			err = errors.Join(err, os.Remove(p.policy))
		}
	}
	return err
}

// readSources sorts what the arguments name: validators' directories, and logs, of which the
// checkpoint counts.
func (p *planning) readSources(g *access.Flags, cmd *cobra.Command, args []string) error {
	var logs []string
	for _, a := range args {
		if !strings.Contains(a, "://") && !strings.HasPrefix(a, bucket.Scheme) && recovery.IsDirectory(a) {
			p.Directories = append(p.Directories, a)
		} else {
			logs = append(logs, a)
		}
	}
	if len(logs) > 0 {
		all, err := p.source.Logs(cmd, g, logs)
		if err != nil {
			return err
		}
		p.Archives = archivesOf(cmd, all)
		founders, err := proof.ParsePolicy(publish.PolicyText(p.Founding.LogOrigin, p.Founding.LogKey, p.Founding.Validators))
		if err != nil {
			return fmt.Errorf("the genesis document names no log to compare %s with: %w", logs[0], err)
		}
		for _, l := range all {
			note, err := audit.Intact(cmd.Context(), l, founders)
			if note != nil && errors.As(err, new(*audit.DamageError)) {
				return fmt.Errorf("%w; or give only its file %s, with --receipt", err, proof.CheckpointPath)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", l.Name(), err)
			}
			beginsWith := func(own, earlier proof.Checkpoint) error {
				return audit.BeginsWith(cmd.Context(), l, own, earlier.Size, earlier.Root)
			}
			p.Shown = append(p.Shown, recovery.Shown{Name: l.Name(), Note: note, BeginsWith: beginsWith})
		}
	}
	for _, path := range p.receipts {
		b, err := textfile.ReadFile(path, proof.MaxReceiptBytes)
		if err != nil {
			return err
		}
		r, err := proof.ParseReceipt(textfile.Tidy(b))
		if origin := p.Founding.LogOrigin; err != nil && origin != "" && strings.HasPrefix(string(b), origin) {
			r, err = &proof.Receipt{Checkpoint: textfile.Tidy(b)}, nil
		}
		if err != nil {
			return receipt.Unreadable("receipt", path, err)
		}
		p.Shown = append(p.Shown, recovery.Shown{Name: path, Note: r.Checkpoint})
		p.receiptEntries = append(p.receiptEntries, r.Index)
	}
	return nil
}

func printPlan(g *access.Flags, cmd *cobra.Command, p *recovery.Plan, out string) error {
	r := output.Record{Title: "plan"}
	r.Add("goes_on", p.Chosen.Validator.Name+" in "+p.Chosen.Path)
	r.Add("kept_height", p.Refound.Kept.Height)
	r.Add("kept_entries", p.Refound.Kept.LogSize)
	r.Add("kept_for_certain", p.Certain)
	r.Add("shown_by", p.CertainBy)
	r.Add("ledger_time", p.Chosen.Head.Time)
	r.Add("entries_lost", p.LostEntries)
	r.Add("blocks_lost_at_least", p.LostBlocks)
	if p.Dropped != nil {
		addDroppedTotals(&r, p)
	}
	var lost, replaced []string
	for _, name := range p.Refound.Lost {
		if slices.ContainsFunc(p.Found, func(f recovery.Found) bool { return f.Validator.Name == name }) {
			replaced = append(replaced, name)
		} else {
			lost = append(lost, name)
		}
	}
	r.Add("lost_validators", output.List(lost))
	r.Add("survivors_to_replace", output.List(replaced))
	var signers output.Lines
	for _, s := range p.Signers {
		signers = append(signers, fmt.Sprintf("%s: %d persons of %s", strings.ToLower(strings.TrimPrefix(s.Role.String(), "ROLE_")), s.Persons, s.Party))
	}
	r.Add("signers", signers)
	if p.Unlinked == "" {
		r.Add("clients", "follow with the genesis document alone")
	} else {
		r.Add("clients", "need --refounding and the new policy: "+p.Unlinked)
	}
	r.Add("valid_until", p.Expiry)
	r.Add("refounding", out)
	sources := []output.Record{}
	for i := range p.Found {
		f, one := &p.Found[i], output.Record{}
		one.Add("directory", f.Path)
		one.Add("validator", f.Validator.Name)
		one.Add("height", f.Head.Height)
		one.Add("entries", f.LogSize)
		one.Add("ledger_time", f.Head.Time)
		one.Add("log_term", f.Term)
		one.Add("heard_of_height", f.Seen)
		one.Add("of", f.SeenOf)
		sources = append(sources, one)
	}
	r.Add("sources", sources)
	missing := fmt.Sprintf("What only the lost validators had is missing: at most what came after %s.", p.Chosen.Head.Time)
	if p.Dropped != nil {
		r.Add("dropped", droppedRows(p.Dropped))
		missing = fmt.Sprintf("This plan DROPS HISTORY: everything after height %d, at %s.", p.Chosen.Head.Height, p.Chosen.Head.Time)
	}
	if err := r.Print(cmd.OutOrStdout(), g.JSON); err != nil || g.JSON {
		return err
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "\nNothing has changed yet. %s\nNow the ministry, the registry and an auditor check it with \"carbonledger show\" and sign:\n\n  carbonledger cosign %s --out signed.tx --key ministry.key --cosign ministry-2.key\n",
		missing, terminal.ShellLine([]string{out}))
	return err
}
