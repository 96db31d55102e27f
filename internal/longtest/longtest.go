// Package longtest keeps slow tests out of the default test command. CI runs them all.
package longtest

import (
	"flag"
	"os"
	"runtime/debug"
	"slices"
	"testing"
)

// Variable is the environment variable that turns the slow tests on. With the value "full", they play all their cases.
const Variable = "CARBONLEDGER_SLOW_TESTS"

// Most of what tests allocate is short-lived, so collecting it less often saves a fifth of their time.
func init() { debug.SetGCPercent(400) }

// Slow skips a test that is not nearly instant, unless Variable is set or -run selects tests.
func Slow(t *testing.T) {
	t.Helper()
	if os.Getenv(Variable) == "" && flag.Lookup("test.run").Value.String() == "" {
		t.Skipf("slow: set %s=1, or name it with -run", Variable)
	}
}

// Size chooses between a sample of a test's seeds or cases, which the gate plays, and all of them.
func Size[T any](sample, full T) T {
	if os.Getenv(Variable) == "full" {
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
