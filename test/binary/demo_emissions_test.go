//go:build unix

package binary

import (
	"strings"
	"syscall"
	"testing"
)

// TestDemoOfEmissions plays two small data years on five validators. The demo fails if any figure differs from its own
// arithmetic, or if the audit does.
func TestDemoOfEmissions(t *testing.T) {
	t.Parallel()
	k := keepDemo(t, "documents check", "--scenario", "emissions-small", "--seed", "3")
	k.wantFiles(t, "firms/firm-0001/2025", "plan", "evidence/main/12", "report", "verification", "objection")
	k.wantFiles(t, "penalties", "firm-0004/fine-2027-1")
	k.wantMovements(t, "allocation", "surrender", "merger", "correction")
	k.Signal(syscall.SIGINT)
	k.AwaitExit().Want(0)
	out := k.Log()
	for _, figure := range []string{
		"months filed", "balance point of cement", "banned bodies", "upheld objections", "firms below 26,000 t",
		"2026: surrendered", "forgery: supplement", "forgery: allocation cut", "merger: due of the successor",
	} {
		if !strings.Contains(out, figure) {
			t.Errorf("the demo does not compare %q:\n%s", figure, out)
		}
	}
}
