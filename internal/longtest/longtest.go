// Package longtest keeps slow tests out of the default test command. CI runs them all.
package longtest

import (
	"flag"
	"os"
	"testing"
)

// Variable is the environment variable that turns the slow tests on.
const Variable = "CARBONLEDGER_SLOW_TESTS"

// Slow skips a test that takes several seconds of CPU time, unless Variable is set or -run selects tests.
func Slow(t *testing.T) {
	t.Helper()
	if os.Getenv(Variable) == "" && flag.Lookup("test.run").Value.String() == "" {
		t.Skipf("slow: set %s=1, or name it with -run", Variable)
	}
}
