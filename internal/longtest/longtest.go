// Package longtest keeps slow tests out of the default test command. CI runs them all.
package longtest

import (
	"flag"
	"os"
	"runtime/debug"
	"slices"
	"testing"
)

// Variable is the environment variable that turns the slow tests on.
const Variable = "CARBONLEDGER_SLOW_TESTS"

// Slow skips a test that is not nearly instant, unless Variable is set or -run selects tests.
func Slow(t *testing.T) {
	t.Helper()
	if os.Getenv(Variable) == "" && flag.Lookup("test.run").Value.String() == "" {
		t.Skipf("slow: set %s=1, or name it with -run", Variable)
	}
}

// Sequential skips a costly test under the race detector, because it drives a ledger or a store from one goroutine.
func Sequential(t *testing.T) {
	t.Helper()
	build, ok := debug.ReadBuildInfo()
	if ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("sequential: run it without -race")
	}
}
