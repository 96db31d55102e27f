//go:build unix

package binary

import (
	"strings"
	"testing"

	"carbonledger/test/process"
)

// TestDemoOfEmissions plays two small data years on five validators. The demo fails if any figure differs from its own
// arithmetic, or if the audit does.
func TestDemoOfEmissions(t *testing.T) {
	t.Parallel()
	out := process.Run(t, "demo", "--scenario", "emissions-small", "--seed", "3").Want(0).Stdout
	for _, figure := range []string{
		"months filed", "balance point of cement", "banned bodies", "upheld objections", "firms below 26,000 t",
		"2026: surrendered", "forgery: supplement", "forgery: allocation cut", "merger: due of the successor",
	} {
		if !strings.Contains(out, figure) {
			t.Errorf("the demo does not compare %q:\n%s", figure, out)
		}
	}
}
