//go:build unix

package binary

import (
	"os"
	"testing"

	"carbonledger/internal/signer/signertest"
	"carbonledger/test/process"
)

func TestMain(m *testing.M) {
	signertest.Main()
	os.Exit(process.MainWithSmoke(m, "^(TestExitCodes|TestCompletion)$"))
}
