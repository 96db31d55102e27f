//go:build upgrade && unix

package upgrade

import (
	"context"
	"errors"
	"flag"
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

// releases are in the order of their versions. Only those in tested have a program.
var releases = []*released{
	{commit: release.Version1, version: 1},
	{commit: release.Version2, version: 2},
	{commit: release.Version3, version: 3},
	{commit: release.Version4, version: 4},
}

var allReleases = flag.Bool("all-releases", false, "run every release, and not only the oldest and the newest")

// tested are the releases that this run builds.
var tested = []*released{releases[0], releases[len(releases)-1]}

// requireAllReleases skips a test that needs a release between the oldest and the newest.
func requireAllReleases(t *testing.T) {
	t.Helper()
	if !*allReleases {
		t.Skip("needs -all-releases")
	}
}

func TestMain(m *testing.M) {
	flag.Parse()
	if *allReleases {
		tested = releases
	}
	dir, err := os.MkdirTemp("", "carbonledger-upgrade-")
	for _, r := range tested {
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
