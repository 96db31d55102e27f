package cli

import (
	"cmp"
	"fmt"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/operation"
	"carbonledger/cli/terminal"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const rolesHelp = `A command's summary ends with those who may use it. Any one in a list may run it.
"With" and "and" name a party that must sign too. Most words are roles. The others are:

  anyone          needs no account; with a key, some commands show or do more
  any party       needs an account of any role
  the party       the party that the records concern; it reads only its own
  holder, trader  a company or other institution; for CCER, also a CCER participant
  project owner   the holder that owns the CCER project
  creditor        the party in whose favour the pledge was made
  its reviewers   a company's city department, province and commissioned verification body
  registries      the registry and the CCER registry
  exchanges       the exchange and the CCER exchange, each in its own market
  operator        has a validator's data directory or a copy of the log

In flags and output, a company has the role "entity", a province "region", and a verification
body "verifier". docs/rules.md says how many persons sign each operation, and
docs/reference/read-access.md says which rows and fields each role reads.`

// helpWidth is the column at which flag descriptions wrap.
const helpWidth = 110

// addHelp groups the commands of root and sets the layout of every help page.
func addHelp(root *cobra.Command) {
	groupCommands(root)
	root.SetHelpCommandGroupID(tools)
	root.SetCompletionCommandGroupID(tools)
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		out := cmd.OutOrStdout()
		fmt.Fprintln(out, strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short)))
		if !cmd.HasParent() && cmd.CalledAs() != "" && !cmd.Flags().Changed("help") { // the program's name alone
			fmt.Fprint(out, "\nUsage:\n  carbonledger COMMAND\n\nRun \"carbonledger --help\" for all commands.\n")
			return
		}
		if who := audience(cmd); who != "" && cmd.Long != "" {
			fmt.Fprintf(out, "\nWho may use it: %s.\n", who)
		}
		if cmd.Runnable() || cmd.HasSubCommands() {
			fmt.Fprint(out, "\n", usage(cmd, terminal.Of(out) != nil))
		}
		args := cmd.Flags().Args()
		if len(args) > 0 && cmd.Annotations[groupOnly] != "" {
			cmd.PrintErrln("carbonledger:", exit.FirstLine(unknownCommand(cmd, args[0])))
		}
	})
	root.AddCommand(&cobra.Command{Use: "roles", Short: "Who may use a command", Long: rolesHelp}, &cobra.Command{
		Use: "flags", Short: "Flags that every command accepts",
		Long: `Every command accepts these flags:

` + flagUsages(root.PersistentFlags()) + `
Any flag of any command can also be set in the environment or in a TOML configuration file. For example,
--min-free-disk is CARBONLEDGER_MIN_FREE_DISK in the environment and min-free-disk in the file. The command
line overrides the environment, which overrides the file. "carbonledger config check" shows the result.`,
	})
}

// audience returns who may use a command: the text in parentheses at the end of its summary.
func audience(cmd *cobra.Command) string {
	summary, closed := strings.CutSuffix(cmd.Short, ")")
	if open := strings.LastIndex(summary, "("); closed && open >= 0 {
		return summary[open+1:]
	}
	return ""
}

// usage is the part of a help page below the description. Global flags are described on a page of their own.
//
// Compatibility checks read each command's flags from its help, one on a line, so output that is not for a terminal
// still names the global ones. Only the long, grouped pages omit them: see TestPipedHelpOmitsFewReleasedFlags.
func usage(cmd *cobra.Command, atTerminal bool) string {
	var b strings.Builder
	section := func(title, body string) {
		if body = strings.TrimRight(body, "\n"); body != "" {
			fmt.Fprintf(&b, "%s:\n%s\n\n", title, body)
		}
	}
	var lines []string
	if cmd.Runnable() && cmd.Annotations[groupOnly] == "" {
		lines = append(lines, "  "+cmd.UseLine())
	}
	if cmd.HasAvailableSubCommands() {
		lines = append(lines, "  "+cmd.CommandPath()+" COMMAND")
	}
	section("Usage", strings.Join(lines, "\n"))
	if len(cmd.Aliases) > 0 {
		section("Aliases", "  "+cmd.NameAndAliases())
	}
	section("Examples", cmd.Example)
	for _, g := range cmd.Groups() {
		section(g.Title, commandList(cmd, g.ID))
	}
	section("Commands", commandList(cmd, ""))
	if cmd.HasParent() {
		own, signing := SplitFlags(cmd)
		section("Flags", flagUsages(own))
		section("Signing Flags", flagUsages(signing))
	}
	if !atTerminal && len(cmd.Groups()) == 0 {
		section("Global Flags", globalFlagNames(cmd))
	}
	if cmd.HasAvailableSubCommands() {
		b.WriteString("Parentheses say who may use a command: see \"carbonledger help roles\".\n")
		fmt.Fprintf(&b, "Run \"%s COMMAND --help\" for details of a command.\n", cmd.CommandPath())
	}
	b.WriteString("Run \"carbonledger help flags\" for global flags such as --api, --party, --key, --config and --json.\n")
	return b.String()
}

// flagUsages describes flags. It hides from pflag which are switches, to which that would append "[=true|false]".
func flagUsages(flags *pflag.FlagSet) string {
	shown := pflag.NewFlagSet("", pflag.ContinueOnError)
	shown.SortFlags = flags.SortFlags
	flags.VisitAll(func(f *pflag.Flag) {
		plain := *f
		if f.Value.Type() == "bool" {
			plain.Value = struct{ pflag.Value }{f.Value}
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsagesWrapped(helpWidth)
}

func globalFlagNames(cmd *cobra.Command) string {
	var b strings.Builder
	cmd.InheritedFlags().VisitAll(func(f *pflag.Flag) {
		if value, _ := pflag.UnquoteUsage(f); !f.Hidden {
			fmt.Fprintf(&b, "      --%s\n", strings.TrimSpace(f.Name+" "+value))
		}
	})
	return b.String()
}

func commandList(parent *cobra.Command, group string) string {
	var b strings.Builder
	for _, cmd := range parent.Commands() {
		if cmd.GroupID == group && (cmd.IsAvailableCommand() || cmd.Name() == "help") {
			fmt.Fprintf(&b, "  %-*s %s\n", cmd.NamePadding(), cmd.Name(), cmd.Short)
		}
	}
	return b.String()
}

// SplitFlags returns the flags that are particular to a command, and those that it shares with every command that
// signs a transaction. Global flags and --help are in neither set.
func SplitFlags(cmd *cobra.Command) (own, signing *pflag.FlagSet) {
	var model cobra.Command
	new(operation.Signing).AddFlags(&model)
	local, signs := cmd.LocalFlags(), true
	model.Flags().VisitAll(func(f *pflag.Flag) { signs = signs && local.Lookup(f.Name) != nil })
	own, signing = pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	local.VisitAll(func(f *pflag.Flag) {
		switch shared := model.Flags().Lookup(f.Name); {
		case f.Name == "help":
		case signs && shared != nil && shared.Usage == f.Usage:
			signing.AddFlag(f)
		default:
			own.AddFlag(f)
		}
	})
	return own, signing
}
