package cli_test

import (
	"flag"
	"os"
	"testing"

	"carbonledger/cli/heap"
	"carbonledger/internal/signer/signertest"
)

// TestMain lets the test binary act as an external signer. It also runs more tests at once than there are processors,
// because many of them wait for time-outs.
func TestMain(m *testing.M) {
	signertest.Main()
	heap.CollectRarely() // each command builds the tree of all commands, and discards it
	flag.Parse()
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}
