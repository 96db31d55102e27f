package cli_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/internal/recourse"
	"carbonledger/cli/internal/term"
	"carbonledger/state"
	"carbonledger/state/rule"
)

var rewriteWaysOut = flag.Bool("rewrite-ways-out", false, "rewrite the tables in docs/corrections.md and its translation")

func TestWaysOutNameCommands(t *testing.T) {
	root := cli.Commands()
	for _, r := range state.Rules() {
		name, _, _ := strings.Cut(recourse.ByCommand(&r).EN, "/")
		cmd, rest, err := root.Find(strings.Fields(name))
		if name != "--prepare" && (err != nil || len(rest) > 0 || cmd == root) {
			t.Errorf("%s has no command %q: name it in cli/internal/recourse/commands.go", r.Operation, name)
		}
	}
}

func TestExamplesHaveTheirSecondSigner(t *testing.T) {
	root := cli.Commands()
	second := regexp.MustCompile(`--(cosign|send-to|prepare|out|dry-run)\b`)
	for _, r := range state.Rules() {
		cmd, rest, _ := root.Find(strings.Fields(recourse.ByCommand(&r).EN))
		if r.Persons < 2 || len(rest) > 0 {
			continue
		}
		for line := range strings.Lines(strings.ReplaceAll(cmd.Example, "\\\n", "")) {
			if strings.Contains(line, " --key ") && !second.MatchString(line) {
				t.Errorf("%s needs %d persons, but one signs the example:\n%s", r.Operation, r.Persons, line)
			}
		}
	}
}

// waysOutPage is the page on corrections in one language. Its last table is generated.
type waysOutPage struct {
	path, header string
	chinese      bool
}

var chineseWays = map[string]string{"withdraw": "撤回", "amend": "变更", "correct": "更正", "final": "不可撤销"}

// text returns a text in the page's language and the glossary's terms.
func (p waysOutPage) text(zh, en string) string {
	t := term.FromLedger(zh, en)
	if p.chinese {
		return t.ZH
	}
	return t.EN
}

func (p waysOutPage) cell(r *rule.Rule) string {
	var all []string
	for _, way := range r.WaysOut(state.ProtocolVersion) {
		text, separator := "**"+p.text(chineseWays[way.Kind], way.Kind)+"**", p.text("：", ": ")
		for _, operation := range way.By {
			text, separator = text+separator+"`"+recourse.ByCommand(rule.Named[operation]).EN+"`", p.text("、", ", ")
		}
		if way.English != "" {
			text += p.text("（"+way.Chinese+"）", " ("+way.English+")")
		}
		all = append(all, text)
	}
	return strings.Join(all, p.text("；", "; "))
}

func (p waysOutPage) table() string {
	var rows []string
	for _, r := range state.Rules() {
		command, operation := recourse.ByCommand(&r).EN, p.text(r.Chinese, r.English)
		rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", command, operation, p.cell(&r)))
	}
	slices.Sort(rows)
	return p.header + "\n|---|---|---|\n" + strings.Join(rows, "")
}

func TestWaysOutPage(t *testing.T) {
	for _, p := range []waysOutPage{
		{path: "docs/corrections.md", header: "| Command | Operation | Remedy |"},
		{path: "docs/corrections.zh.md", header: "| 命令 | 操作 | 补救方式 |", chinese: true},
	} {
		page, err := os.ReadFile("../" + p.path)
		if err != nil {
			t.Fatal(err)
		}
		guide, _, _ := strings.Cut(string(page), p.header)
		want := guide + p.table()
		if *rewriteWaysOut {
			if err := os.WriteFile("../"+p.path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if string(page) != want {
			t.Errorf("%s is out of date: run go test ./cli -run WaysOutPage -rewrite-ways-out", p.path)
		}
	}
}
