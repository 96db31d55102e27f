package cli_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/internal/recourse"
	"carbonledger/state"
	"carbonledger/state/rule"
)

var rewriteWaysOut = flag.Bool("rewrite-ways-out", false, "rewrite the table in docs/corrections.md")

func TestWaysOutNameCommands(t *testing.T) {
	root := cli.Commands()
	for _, r := range state.Rules() {
		name, _, _ := strings.Cut(recourse.ByCommand(&r).English, "/")
		cmd, rest, err := root.Find(strings.Fields(name))
		if name != "--prepare" && (err != nil || len(rest) > 0 || cmd == root) {
			t.Errorf("%s has no command %q: name it in cli/internal/recourse/commands.go", r.Operation, name)
		}
	}
}

func waysOutCell(r *rule.Rule, version uint32) string {
	var all []string
	for _, way := range r.WaysOut(version) {
		text, separator := "**"+way.Kind+"**", ": "
		for _, operation := range way.By {
			text, separator = text+separator+"`"+recourse.ByCommand(rule.Named[operation]).English+"`", ", "
		}
		if way.English != "" {
			text += " (" + way.English + ")"
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}

func TestWaysOutPage(t *testing.T) {
	const path, header = "../docs/corrections.md", "| Command | Operation | Way out | In version 2, if different |\n|---|---|---|---|\n"
	var rows []string
	for _, r := range state.Rules() {
		now, before := waysOutCell(&r, state.ProtocolVersion), waysOutCell(&r, 2)
		if r.Since > 2 {
			before = "not available"
		} else if before == now {
			before = ""
		}
		rows = append(rows, fmt.Sprintf("| `%s` | %s | %s | %s |\n", recourse.ByCommand(&r).English, r.English, now, before))
	}
	slices.Sort(rows)
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	guide, _, _ := strings.Cut(string(page), header)
	want := guide + header + strings.Join(rows, "")
	if *rewriteWaysOut {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(page) != want {
		t.Error("docs/corrections.md is out of date: run go test ./cli -run WaysOutPage -rewrite-ways-out")
	}
}
