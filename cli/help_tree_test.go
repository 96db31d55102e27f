package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// listedCommands returns the commands and topics that are not hidden, by their path without the program's name.
func listedCommands() map[string]*cobra.Command {
	all := map[string]*cobra.Command{}
	var walk func(*cobra.Command)
	walk = func(cmd *cobra.Command) {
		if cmd.Hidden {
			return
		}
		all[strings.Join(strings.Fields(cmd.CommandPath())[1:], " ")] = cmd
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(cli.Commands())
	return all
}

func TestHelpGroupsLongLists(t *testing.T) {
	for path, cmd := range listedCommands() {
		if len(cmd.Commands()) <= 10 && len(cmd.Groups()) == 0 {
			continue
		}
		page := clitest.MustRun(t, append(strings.Fields(path), "--help")...)
		if rest := section(page, "Commands"); rest != "" {
			t.Errorf("%s: give these a Heading in their rule's row, or one in helpGroups:\n%s", cmd.CommandPath(), rest)
		}
		for _, g := range cmd.Groups() {
			if section(page, g.Title) == "" {
				t.Errorf("%s: nothing is listed under %q", cmd.CommandPath(), g.Title)
			}
		}
		if section(page, "Global Flags") != "" {
			t.Errorf("%s lists the global flags", cmd.CommandPath())
		}
	}
}

func TestHelpUsesTheGlossary(t *testing.T) {
	synonym := regexp.MustCompile(`(?i)\b(firms?|entit(y|ies)|emitters?|enterprises?|regions?|provincial departments?|verifiers?|` +
		`(registration|trading) institutions?|(the|another|earlier) register|bulk (trade|offer|agreement)s?|for those who may)\b`)
	// Names that users type keep their words: quoted commands, flags, paths, and lists of roles or columns.
	typed := regexp.MustCompile(`"[^"]*"|--[\w-]+|\S+[/@=]\S+|columns entity|^verifier, |(entity, )?uscc, name, region|` +
		`region, (city, )?registry, exchange, [a-z, -]+`)
	for _, cmd := range listedCommands() {
		texts := []string{strings.TrimPrefix(cmd.Use, cmd.Name()), cmd.Short, cmd.Long}
		for _, g := range cmd.Groups() {
			texts = append(texts, g.Title)
		}
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { texts = append(texts, f.Usage) })
		for _, text := range texts {
			if word := synonym.FindString(typed.ReplaceAllString(strings.Join(strings.Fields(text), " "), "")); word != "" {
				t.Errorf("%s: replace %q with the term in docs/glossary.md: %q", cmd.CommandPath(), word, text)
			}
		}
	}
}

func TestHelpExamplesUseThePackageLayout(t *testing.T) {
	place := regexp.MustCompile(`/(var/lib|etc)/carbonledger\S*|/tcp/\d+`)
	packaged := regexp.MustCompile(`^(/var/lib/carbonledger/data(/.+)?|/etc/carbonledger/(node|documents|backup|genesis)\.toml|/tcp/7001)$`)
	for path, cmd := range listedCommands() {
		for _, found := range place.FindAllString(cmd.Example, -1) {
			if !packaged.MatchString(found) {
				t.Errorf("%s: the example uses %s, which the package does not", path, found)
			}
		}
	}
}

func TestHelpDescribesOneProtocolVersion(t *testing.T) {
	version := regexp.MustCompile(`(?i)\bversion\s+\d`)
	const forOlderNetworks = "extracts-for-old-clients"
	for _, cmd := range listedCommands() {
		text := cmd.Short + "\n" + cmd.Long
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Name != forOlderNetworks {
				text += "\n" + f.Usage
			}
		})
		if found := version.FindString(text); found != "" {
			t.Errorf("%s names %q: describe the newest version, and move differences to docs/versions", cmd.CommandPath(), found)
		}
	}
}

func TestHelpLeadsWithEachUsersFirstCommands(t *testing.T) {
	lead, _, _ := strings.Cut(clitest.MustRun(t, "--help"), "Usage:")
	commands := listedCommands()
	for _, path := range []string{"demo", "practice start", "desk", "init", "audit"} {
		if commands[path] == nil || !strings.Contains(lead, " "+path) {
			t.Errorf("the help does not begin with %q:\n%s", path, lead)
		}
	}
	if bare := clitest.MustRun(t); !strings.HasPrefix(bare, lead) || strings.Count(bare, "\n") > 24 {
		t.Errorf("the program alone prints more than a screen, or not its first commands:\n%s", bare)
	}
}
