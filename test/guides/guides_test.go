//go:build unix

package guides

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestGuides(t *testing.T) {
	t.Parallel()
	pages, err := allPages()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range pages {
		if !strings.Contains(p.text, "```sh\n") && p.script == "" || strings.HasSuffix(p.name, ".zh") {
			continue // TestTranslations in package docs checks that a translation has the commands of its original
		}
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			if err := runPage(t, p); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestScriptsHavePages fails for a script whose page was renamed or removed, so that it never runs.
func TestScriptsHavePages(t *testing.T) {
	pages, err := allPages()
	if err != nil {
		t.Fatal(err)
	}
	err = fs.WalkDir(os.DirFS("testdata"), ".", func(path string, _ fs.DirEntry, err error) error {
		name, script := strings.CutSuffix(path, ".sh")
		if script && name != "lib" && !slices.ContainsFunc(pages, func(p page) bool { return p.name == name }) {
			t.Errorf("testdata/%s belongs to no page", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// runPage runs the commands of a page and returns the first thing that is not as the page says.
func runPage(t *testing.T, p page) error {
	t.Helper()
	steps, err := p.steps()
	if err != nil {
		return err
	}
	s := newGuideShell(t, p.text+p.script)
	for _, step := range steps {
		if err := s.run(step.commands, step.output); err != nil {
			return fmt.Errorf("%s: %w", step.where, err)
		}
	}
	return nil
}

// TestBadGuides checks that the test notices a page that is wrong.
func TestBadGuides(t *testing.T) {
	t.Parallel()
	small, err := filepath.Abs("../../cli/scenario/testdata/small.toml")
	if err != nil {
		t.Fatal(err)
	}
	sh := func(commands string) string { return "```sh\n" + commands + "\n```\n" }
	for name, c := range map[string]struct{ text, script, want string }{
		"another language":  {"```shell\nls\n```\n", "", "marked \"shell\""},
		"no language":       {"```\nls\n```\n", "", "marked \"\""},
		"an open block":     {"```sh\nls\n", "", "does not end"},
		"output alone":      {"```output\n1\n```\n", "", "without the commands"},
		"a failing command": {sh("ls nowhere"), "", "a command failed"},
		"an unset variable": {sh("echo $ministry"), "", "ministry"},
		"a code not shown":  {sh("carbonledger surrender || true"), "", "exit code 2, which the page does not show"},
		"another code":      {sh("carbonledger surrender  # exit code 3"), "", "exit code 2, the page says 3"},
		"no failure":        {sh("carbonledger version  # exit code 1"), "", "exit code 0, the page says 1"},
		"another output":    {sh("echo one; echo two") + "```output\none\n```\n", "", "the program prints\none\ntwo"},
		"a lost anchor":     {sh("ls"), "#- before: pwd\nls\n", "exactly one block"},
		"two anchors":       {sh("ls") + sh("ls"), "#- after: ls\npwd\n", "exactly one block"},
		"a wrong directive": {sh("ls"), "#- first\nls\n", "unknown directive"},
		"a hidden output": {
			sh("echo 2 >>order"), "#- end\ncat order\n#- output\n0\n#- after: echo 2\necho 3 >>order\n#- setup\necho 1 >order\n",
			"the program prints\n1\n2\n3",
		},
		"a demo left behind": {sh("carbonledger demo --keep --scenario " + small + ` --data demo >demo.txt 2>&1 &
until grep -s 'runs until Ctrl-C' demo.txt; do kill -0 $! || break; sleep 1; done
carbonledger audit $(cat demo/logs.txt) --config demo/visitor.toml --policy demo/policy.txt --token-file demo/keys/auditor.token
ls nowhere`), "", "verdict        passed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := runPage(t, page{text: c.text, script: c.script})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("the page\n%s\nhas the error %v, want one with %q", c.text, err, c.want)
			}
		})
	}
}
