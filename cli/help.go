package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/operation"
	"carbonledger/cli/terminal"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// groups sorts the top-level commands by who uses them. A command that is not listed appears under
// "Other commands".
var groups = []struct{ title, commands string }{
	{"Try it on this machine", "demo bench"},
	{"Daily work in a browser", "desk"},
	{"Validator operators", "init node status membership introduction snapshot rebuild recover drill diverge web documents"},
	{"Emitters and traders", "emission order bulk bidding auction holding surrender surrender-on-behalf offset carryover " +
		"cancel pledge receivable transfer"},
	{"Exchanges and banks", "day trade trading ccer deposit withdraw"},
	{"Registry, provinces, verifiers and courts", "account issue verification obligation application force-surrender " +
		"deduction year transfer-by-law freeze unfreeze opening"},
	{"Ministry", "parameter instrument calendar validator protocol clock"},
	{"Auditors", "audit archive reads take-state-root"},
	{"Keys and signing", "keys key policy token inbox cosign approve prepared show submit"},
	{"Queries and proofs", "query receipt prove statement"},
	{tools, "config version"},
	{others, ""},
}

const tools, others = "Tools", "Other commands"

// helpWidth is the column at which flag descriptions wrap.
const helpWidth = 110

// addHelp groups the commands of root and sets the layout of every help page.
func addHelp(root *cobra.Command) {
	for _, cmd := range root.Commands() {
		cmd.GroupID = others
	}
	for _, g := range groups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, cmd := range root.Commands() {
			if slices.Contains(strings.Fields(g.commands), cmd.Name()) {
				cmd.GroupID = g.title
			}
		}
	}
	root.SetHelpCommandGroupID(tools)
	root.SetCompletionCommandGroupID(tools)
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		out := cmd.OutOrStdout()
		fmt.Fprintln(out, strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short)))
		if cmd.Runnable() || cmd.HasSubCommands() {
			fmt.Fprint(out, "\n", usage(cmd, terminal.Of(out) != nil))
		}
	})
	root.AddCommand(&cobra.Command{
		Use: "flags", Short: "Flags that every command accepts",
		Long: `Every command accepts these flags:

` + root.PersistentFlags().FlagUsagesWrapped(helpWidth) + `
Any flag of any command can also be set in the environment or in a TOML configuration file. For example,
--min-free-disk is CARBONLEDGER_MIN_FREE_DISK in the environment and min-free-disk in the file. The command
line overrides the environment, which overrides the file. "carbonledger config check" shows the result.`,
	})
}

// usage is the part of a help page below the description. Global flags are described on a page of their own. Programs
// read the flags of a command from its help, so output that is not for a terminal still names them.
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
		section("Flags", own.FlagUsagesWrapped(helpWidth))
		section("Signing Flags", signing.FlagUsagesWrapped(helpWidth))
	}
	if !atTerminal {
		section("Global Flags", globalFlagNames(cmd))
	}
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "Run \"%s COMMAND --help\" for details of a command.\n", cmd.CommandPath())
	}
	b.WriteString("Run \"carbonledger help flags\" for global flags such as --api, --party, --key, --config and --json.\n")
	return b.String()
}

func globalFlagNames(cmd *cobra.Command) string {
	flags := cmd.InheritedFlags()
	if !cmd.HasParent() {
		flags = cmd.PersistentFlags()
	}
	var b strings.Builder
	flags.VisitAll(func(f *pflag.Flag) {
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
