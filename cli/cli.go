// Package cli is the carbonledger command: the root, which has the list of all commands,
// and the configuration. The commands themselves are in the packages below, one for each
// subject.
package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/bench"
	"carbonledger/cli/ccer"
	"carbonledger/cli/demo"
	"carbonledger/cli/desk"
	"carbonledger/cli/drill"
	"carbonledger/cli/emission"
	"carbonledger/cli/exit"
	"carbonledger/cli/heap"
	documents "carbonledger/cli/internal/documents/command"
	"carbonledger/cli/internal/keeper"
	"carbonledger/cli/internal/practice"
	"carbonledger/cli/operation"
	"carbonledger/cli/operator"
	"carbonledger/cli/outcome"
	"carbonledger/cli/query"
	"carbonledger/cli/receipt"
	"carbonledger/cli/status"
	"carbonledger/cli/terminal"
	"carbonledger/cli/web"

	"github.com/inconshreveable/mousetrap"
	"github.com/spf13/cobra"
)

// Run executes one command line and returns the exit code.
func Run(args []string, in io.Reader, out, errOut io.Writer) int {
	if mousetrap.StartedByExplorer() {
		return runFromExplorer(args, in, out, errOut)
	}
	return run(args, in, out, errOut)
}

func run(args []string, in io.Reader, out, errOut io.Writer) int {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	// A second Ctrl-C ends what does not heed the first.
	context.AfterFunc(ctx, cancel)
	ctx, stopSigners := access.WithSigners(ctx)
	defer stopSigners()
	args = expandVersionFlag(args)
	started := false
	root := rootFor(args, &started)
	root.SetArgs(args)
	root.SetIn(in)
	show := &terminal.Writer{To: out}
	root.SetOut(show)
	root.SetErr(errOut)
	addBuiltins(root)
	defer access.FlushService(root)
	cmd, err := root.ExecuteContextC(ctx)
	errOut = root.ErrOrStderr() // a service has replaced it with one that cannot block
	if unsaid := show.End(); err == nil {
		err = unsaid
	}
	if err == nil {
		return exit.Done
	}
	code := exit.CodeOf(err)
	if !started && code == exit.Failed {
		// Cobra itself refused the command line.
		code = exit.BadUsage
		err = explainUsage(cmd, err)
	}
	message := exit.Message(err)
	fmt.Fprintf(errOut, "carbonledger: %s\n", message)
	if strings.HasPrefix(message, "api: node ") && strings.Contains(message, "not reachable: ") {
		fmt.Fprintln(errOut, "Check that the node runs, and that --api has its gRPC HOST:PORT.")
	}
	fmt.Fprint(errOut, terminal.Visible(outcome.Sentences(err)))
	reportPanic(err, errOut)
	if code == exit.BadUsage {
		printHelpHint(errOut, cmd)
	}
	return code
}

func readsTables(cmd *cobra.Command) bool {
	return cmd.Flags().Lookup("ignore-column") != nil || cmd.HasParent() && cmd.Parent().Name() == "opening"
}

// Commands returns the tree of all commands, for tools that describe it. Use Run to execute one.
func Commands() *cobra.Command { return newRoot("", new(bool)) }

// rootFor returns a tree that can execute a command line. Building the flags of every command takes longer than most
// commands do, so a line that begins with a command's name gets only that one in full.
func rootFor(args []string, started *bool) *cobra.Command {
	if len(args) > 0 && args[0] != "config" { // it checks settings against other commands
		root := newRoot(args[0], started)
		if slices.ContainsFunc(root.Commands(), func(c *cobra.Command) bool { return c.Name() == args[0] }) {
			return root
		}
	}
	return newRoot("", started)
}

// newRoot builds the tree of commands. If only is not empty, other top-level commands can be incomplete or missing.
func newRoot(only string, started *bool) *cobra.Command {
	wanted := func(name string) bool { return only == "" || only == name }
	g := &access.Flags{}
	c := &configuration{Flags: g, partialTree: only != ""}
	root := &cobra.Command{
		Use:   "carbonledger",
		Short: "A replicated ledger for a national carbon market",
		Long: `carbonledger is a replicated ledger for a national carbon market. This one program runs
validators, signs and submits transactions, queries the ledger and audits its history.

Start with:
  carbonledger demo                        Anyone: watch two market years, a lost site and an audit
  carbonledger practice start quickstart   Anyone: get a network with companies, to try commands on
  carbonledger desk                        Institutions and companies: do your daily work in a browser
  carbonledger init --help                 Operators: found a network; then use "node" and "status"
  carbonledger audit --help                Auditors: verify and re-execute the whole history

Exit codes: 0 success; 1 failed with no effect; 2 usage error; 3 rejected by the ledger;
4 outcome unknown (the message says how to find out).`,
		SilenceUsage: true, SilenceErrors: true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if err := c.load(cmd); err != nil {
				return err
			}
			if g.Timeout <= 0 {
				return exit.Usage(fmt.Errorf("--timeout %s: give a positive duration, such as 30s", g.Timeout))
			}
			if readsTables(cmd) {
				go heap.Conserve(cmd.Context())
			}
			return nil
		},
	}
	f := root.PersistentFlags()
	f.StringVar(&c.path, "config", "", "configuration `FILE` (default: $CARBONLEDGER_CONFIG, or ./carbonledger.toml)")
	f.BoolVar(&c.groupReadableKeys, "group-readable-keys", false,
		"accept key files that a group of this process can read or write, as on a Kubernetes volume")
	g.AddFlags(f)
	root.AddCommand(operation.CommandsFor(g, only)...)
	if wanted("ccer") {
		voluntary, _, _ := root.Find([]string{"ccer"})
		ccer.Complete(voluntary, g)
	}
	if wanted("emission") {
		root.AddCommand(emission.NewCommand(g))
	}
	if wanted("query") {
		root.AddCommand(query.NewCommand(g))
	}
	clock, _, _ := root.Find([]string{"clock"})
	clock.AddCommand(operator.NewClockConfirmCommand(g))
	root.AddCommand(
		access.NewKeysCommand(g), access.NewTokenCommand(g),
		auditor.NewAuditCommand(g), auditor.NewArchiveCommand(g), auditor.NewRebuildCommand(g),
		bench.NewCommand(), bench.NewClientCommand(),
		demo.NewCommand(g),
		desk.NewCommand(g),
		documents.New(g),
		drill.NewCommand(g),
		keeper.New(g),
		operation.NewSubmitCommand(g), operation.NewCosignCommandWithPreview(g, emission.Preview(g)),
		operation.NewInboxCommand(g, emission.Preview(g)),
		operator.NewInitCommand(g), operator.NewNodeCommand(), operator.NewRecoverCommand(g),
		operator.NewIntroductionCommand(g), operator.NewDivergeCommand(g), operator.NewSnapshotCommand(g),
		practice.New(g, run),
		query.NewReadsCommand(g),
		receipt.NewCommand(g), receipt.NewShowCommand(g), receipt.NewProveCommand(g), receipt.NewStatementCommand(g),
		status.NewCommand(g), status.NewMembershipCommand(g),
		web.NewCommand(g),
		newConfigCommand(c), newVersionCommand(g),
	)
	addHelp(root)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return exit.Usage(flagError(cmd, err)) })
	addRetired(root, wanted)
	noteStart(root, started)
	return root
}

// groupOnly is the annotation of a command that does nothing but hold subcommands.
const groupOnly = "group-only"

// noteStart records when a command starts, to tell cobra's usage errors from the command's own.
func noteStart(cmd *cobra.Command, started *bool) {
	if run := cmd.RunE; run != nil {
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			*started = true
			return run(cmd, args)
		}
	} else if cmd.HasSubCommands() && cmd.HasParent() {
		// A group of commands without one named.
		if cmd.Annotations == nil {
			cmd.Annotations = map[string]string{}
		}
		cmd.Annotations[groupOnly] = "true"
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			*started = true
			if len(args) > 0 {
				return exit.Usage(unknownCommand(cmd, args[0]))
			}
			return exit.Usage(fmt.Errorf("%s needs a command%s", commandName(cmd), shortList(cmd)))
		}
	}
	for _, c := range cmd.Commands() {
		noteStart(c, started)
	}
}
