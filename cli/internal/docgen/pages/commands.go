package pages

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

type splitFlags = func(*cobra.Command) (own, signing *pflag.FlagSet)

func commandsPage(root *cobra.Command, split splitFlags) *page {
	p := newPage("Command reference", "the program's help texts")
	p.paragraph("Every command also accepts the [global flags](configuration.md#global-flags). " +
		"See [exit codes](exit-codes.md) for scripting.")
	listGroups(p, root)
	p.paragraph("## Who may use a command")
	p.code(mustFind(root, "roles").Long)
	p.paragraph("## Signing flags")
	p.paragraph("Commands that sign a transaction share these flags. [Sign and submit transactions](../institutions/signing.md) explains them.")
	_, signing := split(mustFind(root, "deposit"))
	p.table([]string{"Flag", "Default", "Description"}, flagRows(signing))
	for _, cmd := range root.Commands() {
		describeCommand(p, cmd, "##", split)
	}
	return p
}

// listGroups adds a table of links for each heading of a command's help page.
func listGroups(p *page, parent *cobra.Command) {
	for _, g := range parent.Groups() {
		var rows [][]string
		for _, cmd := range parent.Commands() {
			if cmd.GroupID == g.ID && cmd.IsAvailableCommand() {
				anchor := strings.Join(strings.Fields(cmd.CommandPath())[1:], "-")
				rows = append(rows, []string{fmt.Sprintf("[%s](#%s)", cmd.Name(), anchor), escape(cmd.Short)})
			}
		}
		p.table([]string{g.Title, "Purpose"}, rows)
	}
}

func describeCommand(p *page, cmd *cobra.Command, heading string, split splitFlags) {
	if !cmd.IsAvailableCommand() {
		return
	}
	p.paragraph(heading + " " + strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" "))
	p.paragraph(escape(cmd.Short) + ".")
	own, signing := split(cmd)
	if !cmd.HasAvailableSubCommands() || cmd.Long != "" || cmd.Example != "" || own.HasFlags() {
		text := "Usage: " + strings.TrimSuffix(cmd.UseLine(), " [flags]")
		if cmd.Long != "" {
			text += "\n\n" + cmd.Long
		}
		if cmd.Example != "" {
			text += "\n\nExamples:\n" + cmd.Example
		}
		p.code(text)
	}
	p.table([]string{"Flag", "Default", "Description"}, flagRows(own))
	if signing.HasFlags() {
		p.paragraph("Also takes the [signing flags](#signing-flags).")
	}
	listGroups(p, cmd)
	for _, sub := range cmd.Commands() {
		describeCommand(p, sub, "###", split)
	}
}

func flagRows(flags *pflag.FlagSet) (rows [][]string) {
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		name := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		rows = append(rows, []string{literal(name), defaultOf(f), escape(usage)})
	})
	return rows
}

func defaultOf(f *pflag.Flag) string {
	if len(f.Annotations[cobra.BashCompOneRequiredFlag]) > 0 {
		return "required"
	}
	switch f.DefValue {
	case "", "0", "0.00", "0s", "false", "[]":
		return ""
	}
	return literal(strings.Trim(f.DefValue, "[]"))
}

func mustFind(root *cobra.Command, name string) *cobra.Command {
	cmd, _, err := root.Find([]string{name})
	if err != nil {
		panic(err)
	}
	return cmd
}

const configurationText = "Every flag can be set in three places. The first that has it wins:\n\n" +
	"1. The command line: `--min-free-disk 2048`.\n" +
	"2. The environment, in upper case with the prefix `CARBONLEDGER_`: `CARBONLEDGER_MIN_FREE_DISK=2048`.\n" +
	"3. A TOML file: `min-free-disk = 2048`.\n\n" +
	"The file is the one named by `--config` or `CARBONLEDGER_CONFIG`, or else `carbonledger.toml` in the current directory. " +
	"It may hold flags of any command; each command ignores those of the others. An unknown name is an error. " +
	"Values are strings, integers, booleans or lists of strings. Relative `FILE` and `DIR` values are resolved against the " +
	"file's directory.\n\n" +
	"`carbonledger config check FILE` validates a file and shows where each value comes from. " +
	"The [genesis document](../operators/deploy.md#genesis-fields) is a separate file, and market " +
	"[parameters](../rules.md#parameters) are on the ledger."

func configurationPage(root *cobra.Command, split splitFlags) *page {
	p := newPage("Configuration reference", "the program's flags")
	p.paragraph(configurationText)
	node, _ := split(mustFind(root, "node"))
	p.paragraph("## Global flags")
	p.table([]string{"Flag", "Default", "Description"}, flagRows(root.PersistentFlags()))
	p.paragraph("## Validator settings")
	p.paragraph("These are the flags of `carbonledger node`. The [command reference](cli.md) has those of the other commands.")
	p.table([]string{"Flag", "Default", "Description"}, flagRows(node))
	p.paragraph("## Other environment variables")
	p.table([]string{"Variable", "Purpose"}, [][]string{
		{"`CARBONLEDGER_PASSPHRASE`", "Passphrase of key files, if there is no `--passphrase-file`."},
		{"`CARBONLEDGER_NEW_PASSPHRASE`", "The new passphrase for `keys passphrase`."},
		{"`AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY`", "Credentials for `s3://` addresses: see [backup](../operators/backup.md)."},
		{"`GOGC`, `GOMEMLIMIT`", "Override the garbage collector's pace: see [performance](../design/performance.md#memory)."},
	})
	return p
}
