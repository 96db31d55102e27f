package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/internal/legacy"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// retiredFlags are flags of release f66bc66. They stay out of the help, and work in configuration files and the
// environment too.
var retiredFlags = []retiredFlag{
	{command: "node", name: "log-listen", renamed: "http-listen"},
	{command: "bench", name: "workers", renamed: "in-flight"},
	// The receipt of a decision now contains what was applied for.
	{command: "receipt certificate", name: "application"},
	{command: "node", name: "log-tokens", removed: `delete the setting; readers now sign their own tokens with "carbonledger token"`},
}

// retiredFlag is a pflag.Value that is passed on, refused, or, with neither renamed nor removed set, ignored.
type retiredFlag struct {
	command, name string
	renamed       string // the flag that takes its value
	removed       string // what to do instead

	flags *pflag.FlagSet
}

func (f *retiredFlag) String() string { return "" }
func (f *retiredFlag) Type() string   { return "string" }

func (f *retiredFlag) Set(value string) error {
	switch {
	case f.removed != "":
		return errors.New("it was removed after release f66bc66 (0.321.0): " + f.removed)
	case f.renamed != "" && !f.flags.Changed(f.renamed):
		return f.flags.Set(f.renamed, value)
	}
	return nil
}

// addRetired adds the flags and commands of earlier releases, hidden.
func addRetired(root *cobra.Command, wanted func(name string) bool) {
	find := func(path string) *cobra.Command {
		if first, _, _ := strings.Cut(path, " "); !wanted(first) {
			return &cobra.Command{} // it may not have been built, and will not run
		}
		cmd, rest, err := root.Find(strings.Fields(path))
		if err != nil || len(rest) > 0 {
			panic("cli: no command " + path)
		}
		return cmd
	}
	for _, f := range retiredFlags {
		f.flags = find(f.command).Flags()
		f.flags.VarPF(&f, f.name, "", "of release f66bc66").Hidden = true
	}
	// These are not declared as flags: other commands have the same names, which a configuration may set.
	find("bidding announce").SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		name, _ := strings.CutPrefix(err.Error(), "unknown flag: --")
		if slices.Contains([]string{"seller", "instrument", "tonnes", "mode", "low-floor"}, name) {
			return exit.Usage(fmt.Errorf(`--%s was removed after release f66bc66 (0.321.0): the seller now gives the terms with `+
				`"carbonledger bidding apply"; then announce the session by its name alone`, name))
		}
		return cmd.Root().FlagErrorFunc()(cmd, err)
	})
	const useOffsetApply = `the company now runs "carbonledger offset apply", which cancels the CCER, and its province decides ` +
		`with "carbonledger application decide"`
	find("offset").AddCommand(&cobra.Command{
		Use: "book", Short: "Removed: use offset apply", Long: "Removed: " + useOffsetApply + ".", Hidden: true,
		Example:            "  carbonledger help offset apply",
		DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return exit.Usage(fmt.Errorf("offset book was removed after release f66bc66 (0.321.0): %s", useOffsetApply))
		},
	})
	explainOldFiles(root)
}

// inputFlags name the files, besides a command's arguments, that may be of release f66bc66.
var inputFlags = []string{"data", "token-file", "archive-token-file", "tx"}

// explainOldFiles makes every command that fails on a file of release f66bc66 say so. The exit code stays.
func explainOldFiles(cmd *cobra.Command) {
	for _, c := range cmd.Commands() {
		explainOldFiles(c)
	}
	run := cmd.RunE
	if run == nil {
		return
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		// The message of an unknown outcome says how to find it out, and must not be lost.
		if err == nil || exit.CodeOf(err) == exit.Unknown {
			return err
		}
		for _, name := range inputFlags {
			if f := cmd.Flags().Lookup(name); f != nil {
				args = append(args, f.Value.String())
			}
		}
		for _, path := range args {
			if old := legacy.Check(path); old != nil && path != "" {
				return exit.With(exit.CodeOf(err), old)
			}
		}
		return err
	}
}
