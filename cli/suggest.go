package cli

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// suggestions has the names that a user may have meant, each with its distance from what was typed.
type suggestions map[string]int

// question offers at most three of the nearest, or is empty.
func (s suggestions) question() string {
	if len(s) == 0 {
		return ""
	}
	least := slices.Min(slices.Collect(maps.Values(s)))
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(name string) bool { return s[name] > least })
	return ": did you mean " + strings.Join(names[:min(3, len(names))], " or ") + "?"
}

// distance counts the typing mistakes between a word and a name, and reports whether the name could be meant.
func distance(typed, name string) (mistakes int, near bool) {
	if len(typed) > len(name)+2 { // a word from a file can be very long
		return 0, false
	}
	typed = strings.ToLower(typed)
	mistakes = textfile.EditDistance(typed, name)
	letters := func(word string) []rune { return slices.Sorted(slices.Values([]rune(word))) }
	if mistakes == 2 && slices.Equal(letters(typed), letters(name)) {
		mistakes = 1 // letters were swapped
	}
	if len(typed) >= 3 && strings.Contains(name, typed) {
		return min(mistakes, 2), true
	}
	return mistakes, mistakes <= min(2, len(typed)/2, len(name)/2)
}

// unknownCommand suggests similar commands of parent. It also suggests commands of exactly that name, in case the
// group was misspelt or left out. Failing that, it lists the commands of a small group.
func unknownCommand(parent *cobra.Command, typed string) error {
	found := suggestions{}
	var search func(group *cobra.Command)
	search = func(group *cobra.Command) {
		for _, cmd := range group.Commands() {
			if cmd.Hidden {
				continue
			}
			mistakes, near := distance(typed, cmd.Name())
			if group.CommandPath() != parent.CommandPath() {
				_, twin := distance(parent.Name(), group.Name())
				near = strings.EqualFold(typed, cmd.Name()) && (twin && group.HasParent() || !parent.HasParent())
				mistakes = 1
			} else if !near && len(group.Groups()) > 0 && len(typed) > 2 {
				// A large group is not listed, so its summaries are searched as a last resort.
				near = strings.Contains(strings.ToLower(cmd.Short), typed)
				mistakes = 3
			}
			if near {
				found[strconv.Quote(commandName(cmd))] = mistakes
			}
			search(cmd)
		}
	}
	root := Commands() // the running tree can be partial
	addBuiltins(root)
	search(root)
	advice := found.question()
	if advice == "" {
		advice = shortList(parent)
	}
	if !parent.HasParent() {
		return fmt.Errorf("there is no command %s%s", parse.Quote(typed), advice)
	}
	return fmt.Errorf("%s has no command %s%s", commandName(parent), parse.Quote(typed), advice)
}

// shortList lists a group's commands for an error, unless they are so many that its help has headings.
func shortList(group *cobra.Command) string {
	if len(group.Groups()) > 0 {
		return ""
	}
	return "\nCommands:\n" + commandList(group, "")
}

// flagSynonyms maps the manual's words to those in the names of flags.
var flagSynonyms = map[string]string{"company": "entity", "province": "region"}

// unknownFlag suggests similar flags. test/compat recognizes a missing flag by the words "unknown flag".
func unknownFlag(cmd *cobra.Command, typed string) error {
	word, _, _ := strings.Cut(strings.TrimLeft(typed, "-"), "=")
	found := suggestions{}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		mistakes, near := distance(word, f.Name)
		if f.Name == flagSynonyms[word] {
			found["--"+f.Name] = 0
		} else if near && !f.Hidden {
			found["--"+f.Name] = mistakes
		}
	})
	mistakes, near := distance(word, "version")
	if near && !cmd.HasParent() { // not a registered flag: see expandVersionFlag
		found["--version"] = mistakes
	}
	return fmt.Errorf("unknown flag %s%s", typed, found.question())
}

// unknownSetting suggests flags whose names are similar to a key of a configuration file.
func unknownSetting(typed string, flags iter.Seq[string]) error {
	found := suggestions{}
	for name := range flags {
		if mistakes, near := distance(typed, name); near {
			found[name] = mistakes
		}
	}
	return fmt.Errorf("%s: there is no flag of this name%s", typed, found.question())
}
