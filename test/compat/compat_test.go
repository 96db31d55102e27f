//go:build unix

package compat

import (
	"errors"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/test/process"
)

var record = flag.String("record", "", "write answers.json and surface/ of the new set with this `name`")

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

func TestReleases(t *testing.T) {
	longtest.Slow(t)
	reservePorts(t)
	if *record != "" {
		recordSet(t, filepath.Join("testdata", *record))
		return
	}
	sets, err := filepath.Glob("testdata/*/answers.json")
	if err != nil || len(sets) == 0 {
		t.Fatalf("no frozen set: %v", err)
	}
	for _, answers := range sets {
		set := filepath.Dir(answers)
		t.Run(filepath.Base(set), func(t *testing.T) { checkSet(t, set) })
	}
}

// question is a line of questions.txt that has an answer.
type question struct {
	title, line string
	// words are the line without its mark.
	words []string
	// mark says what is recorded. With "+" lists may grow. With "~KEY,KEY" only the types of other keys count.
	// "-KEY,KEY" leaves these keys out, and "=KEY,KEY" all others.
	mark string
}

func (q *question) key() string { return q.title + ": " + q.line }

// play takes the steps of a set in order and hands each question to ask. Only the newest set has a surface, so the
// others leave out the checks of that name.
func play(t *testing.T, set string, ask func(*network, *question)) {
	n, title := unpack(t, set), ""
	_, err := os.Stat(filepath.Join(set, "surface"))
	hasSurface := err == nil
	for _, line := range lines(t, filepath.Join(set, "questions.txt")) {
		q := question{title: title, line: line, words: strings.Fields(line)}
		for i, word := range q.words {
			q.words[i] = strings.Trim(word, "'")
		}
		switch {
		case line == "" || line[0] == '#':
		case strings.HasPrefix(line, "== "):
			title = line[3:]
		case strings.HasPrefix(title, "surface") && !hasSurface:
		case line[0] == '!':
			n.step(q.words[0][1:], q.words[1:])
		default:
			if strings.Contains("+~-=", line[:1]) {
				q.mark, q.words = q.words[0], q.words[1:]
			}
			ask(n, &q)
		}
	}
}

func checkSet(t *testing.T, set string) {
	recorded, _ := parse(read(t, filepath.Join(set, "answers.json"))).(map[string]any)
	unasked := maps.Clone(recorded)
	corrections := readCorrections(t, set)
	unneeded := maps.Clone(corrections)
	play(t, set, func(n *network, q *question) {
		var found, wrong []string
		var stderr string
		if q.words[0] == "SURFACE" {
			found = n.goneFrom(q.words[1])
		} else {
			var got map[string]any
			got, stderr = n.answer(q.words)
			found = differences(recorded[q.key()], got, q.mark == "+", "")
			delete(unasked, q.key())
		}
		for _, d := range found {
			if reason, ok := corrections[correction{q.line, d}]; ok {
				t.Logf("corrected: %s: %s: %s", q.line, d, reason)
				delete(unneeded, correction{q.line, d})
			} else {
				wrong = append(wrong, d)
			}
		}
		if len(wrong) > 0 {
			if len(n.Active()) > 0 {
				n.Leader() // an election that nobody asked for explains a wrong answer
			}
			t.Errorf("%s\n%s\n%s", q.line, strings.Join(wrong[:min(len(wrong), 10)], "\n"), stderr)
		}
	})
	for key := range unasked {
		t.Errorf("recorded but not asked: %s", key)
	}
	for c := range unneeded {
		t.Errorf("the correction %q of %q matches no difference", c.difference, c.question)
	}
}

// correction names an answer or a name of a release that has been changed on purpose.
type correction struct{ question, difference string }

// readCorrections returns the reason for each correction of a set.
func readCorrections(t *testing.T, set string) map[correction]string {
	reasons, file := map[correction]string{}, filepath.Join(set, "corrections")
	if _, err := os.Stat(file); errors.Is(err, os.ErrNotExist) {
		return reasons
	}
	for _, line := range lines(t, file) {
		switch cells := strings.Split(line, " | "); {
		case line == "" || line[0] == '#':
		case len(cells) != 3 || strings.TrimSpace(cells[2]) == "":
			t.Fatalf("%s: %q is not QUESTION | DIFFERENCE | REASON", file, line)
		default:
			reasons[correction{cells[0], cells[1]}] = cells[2]
		}
	}
	return reasons
}

// recordSet stores what three runs agree on.
func recordSet(t *testing.T, set string) {
	if _, err := os.Stat(filepath.Join(set, "answers.json")); err == nil {
		t.Fatalf("%s has its answers, and they never change", set)
	}
	answers, found := map[string]any{}, map[string][]string{}
	for _, run := range []string{"first", "second", "third"} {
		t.Run(run, func(t *testing.T) {
			play(t, set, func(n *network, q *question) {
				if q.words[0] == "SURFACE" {
					name := q.words[1]
					got := surfaces[name](n)
					if before, ok := found[name]; ok {
						got = slices.DeleteFunc(got, func(line string) bool { return !slices.Contains(before, line) })
					}
					found[name] = slices.Compact(slices.Sorted(slices.Values(got)))
					return
				}
				got := q.stable(n)
				if before, ok := answers[q.key()]; ok {
					got = common(before, got)
				}
				answers[q.key()] = got
			})
		})
	}
	if t.Failed() {
		return
	}
	var rows []string
	for _, key := range slices.Sorted(maps.Keys(answers)) {
		rows = append(rows, encode(key)+": "+encode(answers[key]))
	}
	must(t, os.WriteFile(filepath.Join(set, "answers.json"), []byte("{\n"+strings.Join(rows, ",\n")+"\n}\n"), 0o644))
	for name, all := range found {
		must(t, os.WriteFile(filepath.Join(set, "surface", name+".txt"), []byte(strings.Join(all, "\n")+"\n"), 0o644))
	}
}

// stable is the answer without what its mark allows to change.
func (q *question) stable(n *network) any {
	got, _ := n.answer(q.words)
	kind, keys := q.mark, []string(nil)
	if len(q.mark) > 1 {
		kind, keys = q.mark[:1], strings.Split(q.mark[1:], ",")
	}
	switch kind {
	case "+":
		return loosen(got, append([]string{"total"}, typeOnly...), nil, "")
	case "~":
		return loosen(got, typeOnly, append(keys, "exit", "status"), "")
	case "-":
		removeKeys(got, keys)
	case "=":
		var err error
		got, err = selectKeys(got, keys)
		must(n.T, err)
	}
	return loosen(got, typeOnly, nil, "")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	return content
}

func lines(t *testing.T, path string) []string {
	t.Helper()
	return strings.Split(strings.TrimSpace(string(read(t, path))), "\n")
}
