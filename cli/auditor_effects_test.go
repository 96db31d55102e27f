package cli_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
)

// TestEffectsHeight: a block's running hash is first stated by the next block, so an audit cannot compare the effects
// of the newest one. Every form of its result says so.
func TestEffectsHeight(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	dir := t.TempDir()
	audit := []string{"audit", s.Publish(), "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"),
		"--dir", filepath.Join(dir, "audit")}
	out := clitest.MustRun(t, append(audit, "--export", filepath.Join(dir, "tables"), "--report", filepath.Join(dir, "report.txt"))...)
	if !strings.Contains(out, "height         26\neffects up to  25\n") {
		t.Errorf("the audit does not say up to which height it compared the effects:\n%s", out)
	}
	for file, want := range map[string]string{"tables/about.csv": "effects up to,25,", "report.txt": "effects up to  25\n"} {
		if b, err := os.ReadFile(filepath.Join(dir, file)); err != nil || !strings.Contains(string(b), want) {
			t.Errorf("%s lacks %q (%v):\n%s", file, want, err, b)
		}
	}
	var resumed map[string]any
	err := json.Unmarshal([]byte(clitest.MustRun(t, append(audit, "--json")...)), &resumed)
	if err != nil || resumed["blocks"] != 0.0 || resumed["effects_up_to"] != 25.0 {
		t.Errorf("an audit that finds nothing new: %v, %v", resumed, err)
	}
	if outages, ok := resumed["outages"].([]any); !ok || len(outages) != 0 {
		t.Errorf("a ledger without outages reports %v, want an empty list", resumed["outages"])
	}
}
