//go:build linux

package campaign

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"carbonledger/test/process"
)

// program is the file of the program, built once for all scenarios.
var program string

var runs = flag.Int("runs", 1, "how often each scenario is played")

func TestMain(m *testing.M) {
	if os.Getenv(dieAt) != "" {
		if err := applyAndDie(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(process.MainWithSmoke(m, &program, "^TestPrimaryBurns$"))
}

// awaitPast waits until a moment is over.
func awaitPast(moment time.Time) { time.Sleep(time.Until(moment)) }
