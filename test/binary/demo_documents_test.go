//go:build unix

package binary

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
)

// wantFiles requires that the service has every file that the demo's records name, and that a folder has a synthetic
// text for each of the records.
func (k *kept) wantFiles(t *testing.T, folder string, records ...string) {
	t.Helper()
	k.at(t, "auditor", "documents", "check").Want(0)
	out := t.TempDir()
	k.at(t, "auditor", "documents", "get", "--folder", folder, "--out", out).Want(0)
	for _, record := range records {
		found, _ := filepath.Glob(filepath.Join(out, record, "*.txt"))
		if len(found) == 0 {
			t.Fatalf("%s has no text for %s", folder, record)
		}
		if content, err := os.ReadFile(found[0]); err != nil || !strings.Contains(string(content), "SYNTHETIC") {
			t.Errorf("%s is not marked as synthetic (%v):\n%s", found[0], err, content)
		}
	}
}

func TestDemoOfCCER(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	k := keepDemo(t, "documents check", "--scenario", "ccer")
	k.wantFiles(t, "projects/2", "design", "design/comments", "design/answers/1", "design/opinion", "report-1")
	k.wantMovements(t, "issuance", "sale", "cancellation")
	for _, project := range []string{"2", "8", "10"} { // wind, solar, and a leap year
		k.at(t, "auditor", "ccer", "check", project, "--report", "1").Want(0)
	}
}
