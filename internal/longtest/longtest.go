// Package longtest keeps slow tests out of the default test command. CI runs them all.
package longtest

import (
	"flag"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// Variable is the environment variable that turns the slow tests on.
const Variable = "CARBONLEDGER_SLOW_TESTS"

// Most of what tests allocate is short-lived, so they collect it as rarely as CI does. Benchmarks keep their pace.
func init() {
	if os.Getenv("GOGC") == "" && !strings.Contains(strings.Join(os.Args, " "), "-test.bench") {
		debug.SetGCPercent(400)
	}
}

// Slow skips a test that is not nearly instant, unless Variable is set or -run selects tests.
func Slow(t *testing.T) {
	t.Helper()
	if os.Getenv(Variable) == "" && flag.Lookup("test.run").Value.String() == "" {
		t.Skipf("slow: set %s=1, or name it with -run", Variable)
	}
}

// Size chooses a sample of a test's seeds or cases, or all of them if CARBONLEDGER_FULL_TESTS is set.
func Size[T any](sample, full T) T {
	if os.Getenv("CARBONLEDGER_FULL_TESTS") != "" {
		return full
	}
	return sample
}

// Sequential skips a costly test under the race detector, because it drives a ledger or a store from one goroutine.
func Sequential(t *testing.T) {
	t.Helper()
	build, ok := debug.ReadBuildInfo()
	if ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("sequential: run it without -race")
	}
}
