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

// released is an earlier release.
type released struct {
	commit string
	// version is the newest protocol version that it supports.
	version uint32
	program string
}

// releases are in the order of their versions.
var releases = []*released{
	{commit: release.Version1, version: 1},
	{commit: release.Version2, version: 2},
	{commit: release.Version3, version: 3},
}

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "carbonledger-upgrade-")
	for _, r := range releases {
		if r.program = filepath.Join(dir, r.commit, "carbonledger"); err == nil {
			err = release.Build(context.Background(), r.commit, r.program)
		}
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
