//go:build upgrade && unix

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/internal/release"
	"carbonledger/test/process"
)

// The newest release, and the protocol version that it closed.
const (
	oldCommit  = release.Version5
	oldVersion = 5
)

// oldProgram is the path of that release's program.
var oldProgram string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "carbonledger-upgrade-")
	if err == nil {
		oldProgram = filepath.Join(dir, "carbonledger")
		err = release.Build(context.Background(), oldCommit, oldProgram)
	}
	code := 1
	if err == nil {
		code = process.Main(m)
	}
	if err := errors.Join(err, os.RemoveAll(dir)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}
