package state_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

func (r *simRun) replay(steps []simStep) {
	for _, step := range steps {
		r.play(step)
	}
}

// cause returns the steps that led to the failure.
func (r *simRun) cause() []simStep {
	if r.failure.check == simDeadEnd {
		return r.steps[:r.generated]
	}
	return r.steps
}

// simTopics match the steps that are likely to be needed, or not, together.
var simTopics = append([]string{
	"edition|year=", "ccer|project|methodology", "order|-block|bid|session|suspend|: trade", "totals|reconcile|-day|engine", "year=2026|edition 2026",
	"year=2025|edition 2025", "year=2024", "freeze", "pledge", "app=", "key|policy", "prepare", "restrict", "^block bank",
}, simFirms...)

// shrink removes steps for as long as the history fails in the same way, with at most so many replays.
func (r *simRun) shrink(t *testing.T, replays int) *simRun {
	deadEnd := r.failure.check == simDeadEnd
	remove := func(drop func(int, *simStep) bool) bool {
		var kept []simStep
		for i, step := range r.cause() {
			if i == 0 || deadEnd && step.setup || !drop(i, &step) {
				kept = append(kept, step)
			}
		}
		if len(kept) == len(r.cause()) || replays == 0 {
			return false
		}
		replays--
		next := runSimulation(t, r.simOptions, func(next *simRun) {
			if next.replay(kept); deadEnd && next.head.ProtocolVersion >= next.version {
				next.finish()
			}
		})
		same := next.failure != nil && next.failure.kind == r.failure.kind
		if same {
			r = next
		}
		return same
	}
	refused := func(_ int, s *simStep) bool { return s.refused }
	for before := 0; before != len(r.cause()); {
		before = len(r.cause())
		for _, topic := range simTopics {
			pattern := regexp.MustCompile(topic)
			remove(func(_ int, s *simStep) bool { return s.refused || pattern.MatchString(s.command+" "+s.input) })
		}
		for size := (len(r.cause()) + 3) / 4; size > 0; size /= 2 {
			remove(refused)
			for end := len(r.cause()); end > 0; end -= size {
				remove(func(i int, _ *simStep) bool { return end-size <= i && i < end })
			}
		}
	}
	return r
}

// ruleScript returns the failed history as a file for testdata/rules. It has today's answers, unless the ledger panics.
func (r *simRun) ruleScript(t *testing.T) string {
	text := "# " + strings.ReplaceAll(r.failure.String(), "\n", "\n# ") + "\n"
	for _, step := range r.cause() {
		text += strings.TrimSpace(step.command+"\n"+step.input) + "\n----\n\n"
	}
	if r.failure.check == "panic" {
		return text
	}
	s := newScript(t)
	defer s.close()
	_, lines := playRules(t, simScriptFile(t, text), func(_ *testing.T, d *datadriven.TestData) string { return s.run(d) })
	return strings.Join(lines, "\n") + "\n"
}

func simScriptFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "history.txt")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
