package cli

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// explainUsage rewords an error with which cobra refused a command line. These errors have no types, so it finds the
// cause by repeating cobra's checks, in their order.
func explainUsage(cmd *cobra.Command, err error) error {
	var word string
	scanned, _ := fmt.Sscanf(err.Error(), "unknown command %q", &word)
	if scanned == 1 && cmd.HasSubCommands() {
		return unknownCommand(cmd, word)
	}
	same := func(other error) bool { return other != nil && other.Error() == err.Error() }
	args := cmd.Flags().Args()
	switch {
	case same(cmd.ValidateArgs(args)):
		return argumentsError(cmd, args)
	case same(cmd.ValidateRequiredFlags()):
		return missingFlags(cmd)
	case same(cmd.ValidateFlagGroups()):
		return flagGroupError(err)
	}
	return err
}

// commandName is the path of a command as users speak of it: "keys new".
func commandName(cmd *cobra.Command) string {
	return strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" ")
}

// argumentsError names the first argument too many, or those that are missing.
func argumentsError(cmd *cobra.Command, args []string) error {
	for n := len(args) - 1; n >= 0; n-- {
		if cmd.ValidateArgs(args[:n]) != nil {
			continue
		}
		if cmd.HasSubCommands() {
			return unknownCommand(cmd, args[0])
		}
		return fmt.Errorf("%s does not expect the argument %s\nUsage: %s",
			commandName(cmd), parse.Quote(args[n]), cmd.UseLine())
	}
	firstForm, _, _ := strings.Cut(cmd.Use, ",")
	var missing []string
	for i, name := range strings.Fields(firstForm)[1:] {
		if strings.HasPrefix(name, "[") || strings.HasPrefix(name, "-") {
			break
		}
		if i >= len(args) {
			missing = append(missing, name)
		}
	}
	noun := "argument"
	if len(missing) > 1 {
		noun = "arguments"
	}
	return fmt.Errorf("%s needs the %s %s\nUsage: %s", commandName(cmd), noun, strings.Join(missing, " "), cmd.UseLine())
}

// missingFlags describes the required flags that are not set.
func missingFlags(cmd *cobra.Command) error {
	missing := pflag.NewFlagSet("", pflag.ContinueOnError)
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if len(f.Annotations[cobra.BashCompOneRequiredFlag]) > 0 && !f.Changed {
			missing.AddFlag(f)
		}
	})
	return fmt.Errorf("%s is missing required flags:\n%s", commandName(cmd), flagUsages(missing))
}

// flagGroup matches the flags of a group in cobra's errors.
var flagGroup = regexp.MustCompile(`\[(.*?)\]`)

// flagGroupError rewords the three errors of ValidateFlagGroups.
func flagGroupError(err error) error {
	text := err.Error()
	groups := flagGroup.FindAllStringSubmatch(text, -1)
	list := func(group []string, word string) string { return "--" + strings.ReplaceAll(group[1], " ", word+"--") }
	switch {
	case strings.Contains(text, "must all be set"):
		return fmt.Errorf("give %s together, or neither", list(groups[0], " and "))
	case strings.Contains(text, "were all set"):
		return fmt.Errorf("%s cannot be combined: give one of them", list(groups[1], " and "))
	}
	return fmt.Errorf("give %s", list(groups[0], " or "))
}

// flagError rewords an error of parsing the flags.
func flagError(cmd *cobra.Command, err error) error {
	args := cmd.Flags().Args()
	if len(args) > 0 && cmd.Annotations[groupOnly] != "" {
		return unknownCommand(cmd, args[0]) // the flag is probably one of the command that was meant
	}
	if e, ok := errors.AsType[*pflag.NotExistError](err); ok {
		letters := e.GetSpecifiedShortnames()
		if letters != "" {
			return unknownFlag(cmd, "-"+letters)
		}
		return unknownFlag(cmd, "--"+e.GetSpecifiedName())
	}
	if e, ok := errors.AsType[*pflag.InvalidSyntaxError](err); ok {
		return unknownFlag(cmd, e.GetSpecifiedFlag())
	}
	if e, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		_, usage := pflag.UnquoteUsage(e.GetFlag())
		return fmt.Errorf("--%s needs a value: %s", e.GetFlag().Name, usage)
	}
	return valueError(err)
}

// valueError rewords a flag's refusal of a value, wherever the value was given.
func valueError(err error) error {
	e, ok := errors.AsType[*pflag.InvalidValueError](err)
	if !ok {
		return err
	}
	cause := e.Unwrap()
	switch kind := e.GetFlag().Value.Type(); {
	case errors.As(cause, new(*pflag.InvalidValueError)): // a retired flag passed the value on
		return valueError(cause)
	case errors.As(cause, new(*csv.ParseError)):
		cause = errors.New("must be a comma-separated list, with quotation marks only around a whole item")
	case kind == "uintSlice":
		cause = errors.New("must be a comma-separated list of whole numbers")
	case kind == "bytesHex":
		cause = errors.New("must be an even number of hexadecimal digits")
	}
	return fmt.Errorf("--%s %s: %w", e.GetFlag().Name, parse.Quote(e.GetValue()), cause)
}

// addBuiltins adds cobra's "help" and "completion", and makes them refuse a command or a shell that does not exist.
// Set the root's output first, because "completion" keeps it.
func addBuiltins(root *cobra.Command) {
	root.InitDefaultCompletionCmd()
	completion, _, _ := root.Find([]string{"completion"})
	completion.Annotations = map[string]string{groupOnly: "true"}
	completion.Run = completion.HelpFunc() // cobra checks only the arguments of a command that runs
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.Args = func(_ *cobra.Command, args []string) error {
		cmd, rest, _ := root.Find(args)
		if len(rest) > 0 && cmd.HasSubCommands() {
			return exit.Usage(unknownCommand(cmd, rest[0]))
		}
		return nil
	}
}

// printHelpHint ends a usage error with the place of its help.
func printHelpHint(w io.Writer, cmd *cobra.Command) {
	if cmd.Name() == "help" {
		cmd = cmd.Root()
	}
	fmt.Fprintf(w, "See \"%s --help\".\n", cmd.CommandPath())
}
