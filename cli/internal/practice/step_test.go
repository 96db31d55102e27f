//go:build unix

package practice

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyAStepWithoutEffectIsRepeated(t *testing.T) {
	for _, c := range []struct {
		name, script string
		runs         int
		passes       bool
	}{
		{"no node answers once", `[ $(wc -l <"$0.runs") -gt 1 ]`, 2, true},
		{"no node ever answers", "exit 1", stepAttempts, false},
		{"a part was booked", "echo accepted; exit 1", 1, false},
		{"rejected", "exit 3", 1, false},
	} {
		dir := t.TempDir()
		n := &network{dir: dir, program: filepath.Join(dir, "program")}
		if err := os.WriteFile(n.program, []byte("#!/bin/sh\n[ $1 = status ] && exit\necho >>\"$0.runs\"\n"+c.script), 0o700); err != nil {
			t.Fatal(err)
		}
		err := n.runStep(t.Context(), step{Run: "deposit"})
		runs, _ := os.ReadFile(n.program + ".runs") // none is a failure below
		if (err == nil) != c.passes || strings.Count(string(runs), "\n") != c.runs {
			t.Errorf("%s: %d runs, and %v", c.name, len(runs), err)
		}
	}
}
