// Package practice runs the network on which readers try the manual. It is founded in the working directory, prepared
// for one guide, and runs in the background between the commands "practice start" and "practice stop".
package practice

import (
	"fmt"
	"io"
	"os/signal"
	"strings"
	"syscall"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/local"
	"carbonledger/cli/output"

	"github.com/spf13/cobra"
)

// Program executes a command line in this process and returns its exit code.
type Program func(args []string, in io.Reader, out, errOut io.Writer) int

// stdinFlag ties the background processes to a pipe, so that a test which is killed leaves none behind.
const stdinFlag = "stop-with-stdin"

// New returns the practice command.
func New(g *access.Flags, program Program) *cobra.Command {
	cmd := &cobra.Command{Use: "practice", Short: "Start and stop a practice network for the guides"}
	cmd.AddCommand(newStart(g), newStop(g), newServe(program))
	cmd.PersistentFlags().Bool(stdinFlag, false, "stop when standard input ends: for a parent process")
	cmd.PersistentFlags().Lookup(stdinFlag).Hidden = true
	return cmd
}

func newStart(g *access.Flags) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "start [SETUP]",
		Short: "Found a prepared practice network in this directory, or start it again (anyone)",
		Long: `Found a practice network in net/, start its validators and its document service in the
background, and write carbonledger.toml, so that commands in this directory use it. The keys
in net/keys/ have no passphrase, and the network listens only on this machine.

Without SETUP the network has only its accounts. A SETUP prepares it for the guide of that name:

  ` + strings.Join(setupNames(), "\n  ") + `

If the directory has a practice network already, "practice start" starts whatever is not
running. "practice stop" stops the network, and so does deleting net/.`,
		Example:   "  carbonledger practice start\n  carbonledger practice start trading\n  carbonledger practice start --validators 5",
		Args:      cobra.MaximumNArgs(1),
		ValidArgs: setupNames(),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := local.ValidatorsRun(); err != nil {
				return err
			}
			if err := checkEnvironment(); err != nil {
				return exit.Usage(err)
			}
			n, err := here()
			if err != nil {
				return err
			}
			n.withStdin, o.setup = cmd.Flags().Changed(stdinFlag), strings.Join(args, "")
			ctx, cancel := signal.NotifyContext(cmd.Context(), syscall.SIGHUP) // clean up if the terminal closes
			defer cancel()
			switch {
			case !n.founded():
				err = n.found(ctx, o)
			case o.setup != "" || o.start != "" || len(o.parameters) > 0 || cmd.Flags().Changed("validators"):
				err = fmt.Errorf(`%s holds a practice network already: run "carbonledger practice start" without arguments `+
					"to continue with it, or use an empty directory for a new one", n.dir)
			default:
				err = n.start(ctx)
			}
			if err != nil {
				return err
			}
			if err := n.writeClientConfig(); err != nil {
				return err
			}
			return n.describe(cmd.OutOrStdout(), g.JSON)
		},
	}
	f := cmd.Flags()
	f.IntVar(&o.validators, "validators", 1, fmt.Sprint("number of validators, at most ", maxValidators))
	f.StringVar(&o.start, "start", "", "use a script clock that starts at this `TIME`, such as 2025-03-03T09:00:00+08:00")
	f.StringArrayVar(&o.parameters, "parameter", nil, "market parameter as `NAME=VALUE`, such as one.person=on (repeatable)")
	return cmd
}

func newStop(g *access.Flags) *cobra.Command {
	return &cobra.Command{
		Use:     "stop [NAME...]",
		Short:   "Stop this directory's practice network, or some of its processes (anyone)",
		Long:    `Stop the processes that "practice start" started here, or those named, and wait for them. Their data is kept.`,
		Example: "  carbonledger practice stop\n  carbonledger practice stop wuhan-1 documents",
		RunE: func(cmd *cobra.Command, names []string) error {
			n, err := here()
			if err != nil {
				return err
			}
			stopped, err := n.stop(names...)
			if err != nil {
				return err
			}
			var r output.Record
			r.Add("stopped", output.List(stopped))
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
}

// describe prints where the running network is reached.
func (n *network) describe(out io.Writer, asJSON bool) error {
	services, err := n.services()
	if err != nil {
		return err
	}
	var names, api, http []string
	for _, s := range services[:len(services)-1] {
		names, api, http = append(names, s.name), append(api, s.APIListen), append(http, "http://"+s.HTTPListen)
	}
	var r output.Record
	r.Add("validators", names)
	r.Add("api", api)
	r.Add("http", http)
	r.Add("documents", services[0].Documents)
	r.Add("keys", n.path("keys"))
	if err := r.Print(out, asJSON); err != nil || asJSON {
		return err
	}
	_, err = fmt.Fprintln(out, "\nThe practice network is ready. Commands in this directory use it until \"carbonledger practice stop\".")
	return err
}
