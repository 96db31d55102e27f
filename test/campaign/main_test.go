//go:build linux

package campaign

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"carbonledger/test/process"
)

var runs = flag.Int("runs", 1, "how often each scenario is played")

func TestMain(m *testing.M) {
	if os.Getenv(dieAt) != "" {
		if err := applyAndDie(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	if len(os.Args) == 3 && os.Args[1] == signWith {
		if err := serveSignatures(os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(process.MainWithSmoke(m, ""))
}
