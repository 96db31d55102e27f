package state_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// A file of testdata/rules is read by datadriven's grammar, but the answer to each
// transaction of a block stands below it, two spaces further in:
//
//	block
//	e1 w1: withdraw-order reference=none
//	  1/0 UNKNOWN_ORDER (none of e1)
//	----
//	height 1, …
//
// Whoever reads the file need not count lines. Height and position come first; party and
// reference follow where they are not those of the question.

// playRules runs a file. It returns the file's lines, and the same with the answers of this run.
func playRules(t *testing.T, path string, run func(*testing.T, *datadriven.TestData) string) (lines, out []string) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	lines = strings.Split(strings.TrimRight(string(text), "\n"), "\n")
	for i := 0; i < len(lines); i++ {
		if lines[i] == "" || strings.HasPrefix(lines[i], "#") {
			out = append(out, lines[i])
			continue
		}
		d := &datadriven.TestData{Pos: fmt.Sprintf("%s:%d", path, i+1)}
		if d.Cmd, d.CmdArgs, err = datadriven.ParseLine(lines[i]); err != nil {
			t.Fatalf("%s: %v", d.Pos, err)
		}
		out = append(out, lines[i])
		var asked []string
		for i++; i < len(lines) && lines[i] != "----"; i++ {
			if !strings.HasPrefix(lines[i], "  ") {
				asked = append(asked, lines[i])
			}
		}
		for ; i < len(lines) && lines[i] != ""; i++ { // what was the answer before
			continue
		}
		i-- // the empty line is copied
		d.Input = strings.Join(asked, "\n")
		answers := slices.Collect(strings.Lines(run(t, d)))
		for k := range answers {
			answers[k] = strings.TrimRight(answers[k], "\n")
		}
		if d.Cmd == "block" && len(answers) == len(asked)+1 {
			asked, answers = between(asked, answers[1:]), answers[:1]
		}
		out = append(append(append(out, asked...), "----"), answers...)
	}
	return lines, out
}

// runRules runs a file and compares it with the answers, or rewrites it.
func runRules(t *testing.T, path string, rewrite bool, run func(*testing.T, *datadriven.TestData) string) {
	lines, out := playRules(t, path, run)
	if again := strings.Join(out, "\n") + "\n"; rewrite {
		if err := os.WriteFile(path, []byte(again), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	for i := range min(len(lines), len(out)) {
		if lines[i] != out[i] {
			t.Fatalf("%s:%d:\nhave %s\nwant %s", path, i+1, out[i], lines[i])
		}
	}
	if len(lines) != len(out) {
		t.Errorf("%s has %d lines, %d come of it", path, len(lines), len(out))
	}
}

// between interleaves the input lines with their answers.
func between(asked, answers []string) (all []string) {
	for i, question := range asked {
		position, rest, _ := strings.Cut(answers[i], " ")
		who, _, _ := strings.Cut(question, ":")
		if w := strings.Fields(who); len(w) > 1 {
			rest = strings.TrimPrefix(rest, w[0]+" "+strings.ReplaceAll(w[1], "_", " ")+": ")
		}
		all = append(all, question, "  "+position+" "+rest)
	}
	return all
}
