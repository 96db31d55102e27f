//go:build unix

package binary

import (
	"os"
	"testing"

	"carbonledger/test/process"
)

func TestMain(m *testing.M) {
	os.Exit(process.MainWithSmoke(m, "^(TestExitCodes|TestCompletion)$"))
}
