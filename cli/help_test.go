package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"

	"github.com/spf13/pflag"
)

// section returns the lines of a help page under a title.
func section(page, title string) string {
	_, body, _ := strings.Cut(page, "\n"+title+":\n")
	body, _, _ = strings.Cut(body, "\n\n")
	return body
}

func TestHelpGroupsCommandsByUser(t *testing.T) {
	page := clitest.MustRun(t, "help")
	for title, command := range map[string]string{
		"Validator operators": "node", "Companies and traders": "surrender", "Auditors": "audit", "Tools": "completion",
	} {
		if !strings.Contains(section(page, title), "  "+command+" ") {
			t.Errorf("%s is not listed under %q:\n%s", command, title, page)
		}
	}
	for _, cmd := range cli.Commands().Commands() {
		if n := strings.Count(page, "\n  "+cmd.Name()+" "); cmd.IsAvailableCommand() && n != 1 {
			t.Errorf("%s is listed %d times", cmd.Name(), n)
		}
	}
}

func TestHelpHeadingsEndWithOneColon(t *testing.T) {
	for _, group := range []string{"ccer", "emission"} {
		if page := clitest.MustRun(t, group, "--help"); strings.Contains(page, "::") {
			t.Errorf("%s --help:\n%s", group, page)
		}
	}
}

// TestPipedHelpNamesGlobalFlags: programs find every flag of a command in its help, but only "help flags" describes the
// global ones.
func TestPipedHelpNamesGlobalFlags(t *testing.T) {
	global, page := clitest.MustRun(t, "help", "flags"), clitest.MustRun(t, "surrender", "--help")
	cli.Commands().PersistentFlags().VisitAll(func(f *pflag.Flag) {
		named := regexp.MustCompile(`(?m)^ +--` + f.Name + `( \S+)?$`)
		described := regexp.MustCompile(`(?m)^ +--` + f.Name + `( \S+)?  +\S`)
		if !f.Hidden && (!named.MatchString(section(page, "Global Flags")) || !described.MatchString(global)) {
			t.Errorf("--%s is not named by the command's help, or not described by \"help flags\"", f.Name)
		}
	})
	own, signing := section(page, "Flags"), section(page, "Signing Flags")
	if !strings.Contains(own, "--tonnes") || strings.Contains(own, "--dry-run") || !strings.Contains(signing, "--dry-run") ||
		!strings.Contains(page, "carbonledger help flags") {
		t.Errorf("surrender --help prints\n%s", page)
	}
}
