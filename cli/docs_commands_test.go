package cli_test

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var (
	shellBlock = regexp.MustCompile("(?s)```(?:sh|bash)\n(.*?)```")
	codeSpan   = regexp.MustCompile("`([^`\n]+)`")
	// invocation is a call of the program, up to the end of the shell command.
	invocation = regexp.MustCompile(`(?m)(?:^[ \t]*|sudo |\./|\$\(|[;&|] )carbonledger ([a-z][a-z-]*(?: [^\n|;&)#]*|$))`)
	// foreign is what belongs to an argument or to another command.
	foreign  = regexp.MustCompile(`'[^'\n]*'|\$\((?:[^c)]|c[^a]|ca[^r])[^)]*\)`)
	flagWord = regexp.MustCompile(`(?:^|\s)--([a-z][a-z0-9-]*)`)
)

// checkInvocation reports a command or flag that the program does not have.
func checkInvocation(root *cobra.Command, line string) error {
	line, inner, nested := strings.Cut(line, "$(carbonledger ")
	if nested {
		if err := checkInvocation(root, inner); err != nil {
			return err
		}
	}
	words := strings.Fields(line)
	if slices.Contains([]string{"help", "completion"}, words[0]) {
		return nil
	}
	cmd, rest, err := root.Find(words)
	if err != nil {
		return err
	}
	if cmd.Annotations["group-only"] != "" && len(rest) > 0 && rest[0][0] >= 'a' && rest[0][0] <= 'z' {
		return fmt.Errorf("%s has no command %q", cmd.CommandPath(), rest[0])
	}
	for _, m := range flagWord.FindAllStringSubmatch(line, -1) {
		if m[1] != "help" && cmd.Flag(m[1]) == nil {
			return fmt.Errorf("%s has no flag --%s", cmd.CommandPath(), m[1])
		}
	}
	return nil
}

func flagNames(cmd *cobra.Command, into map[string]bool) map[string]bool {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { into[f.Name] = true })
	for _, sub := range cmd.Commands() {
		flagNames(sub, into)
	}
	return into
}

// wrongCommands checks the shell blocks and code spans of a page, whether or not test/guides runs them.
// A flag that is named without a command must be one of flags.
func wrongCommands(root *cobra.Command, flags map[string]bool, page string) (wrong []string) {
	for _, m := range append(shellBlock.FindAllStringSubmatch(page, -1), codeSpan.FindAllStringSubmatch(page, -1)...) {
		code := foreign.ReplaceAllString(strings.ReplaceAll(m[1], "\\\n", " "), "X")
		for _, call := range invocation.FindAllStringSubmatch(code, -1) {
			if err := checkInvocation(root, call[1]); err != nil {
				wrong = append(wrong, err.Error())
			}
		}
		if f := flagWord.FindStringSubmatch(code); f != nil && strings.HasPrefix(code, "--") && !flags[f[1]] {
			wrong = append(wrong, "no command has the flag --"+f[1])
		}
	}
	return wrong
}

// TestDocumentedCommands checks the commands and flags in all Markdown files.
func TestDocumentedCommands(t *testing.T) {
	root := cli.Commands()
	flags := flagNames(root, map[string]bool{"help": true})
	declared := regexp.MustCompile(`Var\(&[\w.]+, "([a-z][a-z0-9-]*)"`)
	for _, source := range readAll(t, os.DirFS("../cmd"), ".go") { // the other programs cannot be imported
		for _, m := range declared.FindAllStringSubmatch(source, -1) {
			flags[m[1]] = true
		}
	}
	for name, page := range readAll(t, os.DirFS(".."), ".md") {
		for _, problem := range wrongCommands(root, flags, page) {
			t.Errorf("%s: %s", name, problem)
		}
	}
}

func TestWrongCommandsAreFound(t *testing.T) {
	for page, want := range map[string]string{
		"```bash\nsudo carbonledger status \\\n  --tonnes 1 | grep --color x\n```": "carbonledger status has no flag --tonnes",
		"```sh\nx=$(carbonledger keys steal)\n```":                                 `carbonledger keys has no command "steal"`,
		"Run `carbonledger frobnicate`.":                                           `unknown command "frobnicate"`,
		"Use `--no-such-flag`.":                                                    "no command has the flag --no-such-flag",
	} {
		if got := wrongCommands(cli.Commands(), nil, page); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("%q: got %q, want %q", page, got, want)
		}
	}
}

// readAll returns the content of every file with one of the extensions, by path.
func readAll(t *testing.T, tree fs.FS, extensions ...string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != "." && (d.Name() == "node_modules" || d.Name()[0] == '.') {
			return fs.SkipDir
		}
		if slices.Contains(extensions, path.Ext(name)) {
			content, err := fs.ReadFile(tree, name)
			all[name] = string(content)
			return err
		}
		return nil
	})
	if err != nil || len(all) == 0 {
		t.Fatalf("read %d files: %v", len(all), err)
	}
	return all
}
