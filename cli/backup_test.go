package cli_test

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/terminal"
	"carbonledger/internal/longtest"
)

// follow runs a continuous backup until stop is called, and returns what it prints.
func follow(t *testing.T, args ...string) (printed *heard, stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	root, ended, printed := cli.Commands(), make(chan error, 1), &heard{}
	root.SetArgs(append([]string{"archive", "--follow", "500ms"}, args...))
	root.SetOut(&terminal.Writer{To: printed})
	root.SetErr(printed)
	go func() { ended <- root.ExecuteContext(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil || t.Failed() {
			t.Errorf("the backup ended with %v:\n%s", err, printed)
		}
	})
	t.Cleanup(stop)
	return printed, stop
}

func (h *heard) await(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		awaited(t, text, func() bool { return strings.Contains(h.String(), text) })
	}
}

func TestPrivateDestination(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	depositMany(t, s, 1)
	live, private, public := s.Publish(), t.TempDir(), t.TempDir()
	noErrors(t, os.Chmod(private, 0o755))
	printed, stop := follow(t, live, "--genesis", s.Genesis, "--private-to", private, "--to", public)
	printed.await(t, private+"/log: ", public+": ", "not backed up")
	stop()
	noErrors(t, filepath.Walk(private, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has mode %s", path, info.Mode())
		}
		return err
	}))
	clitest.MustRun(t, "audit", private, "--genesis", filepath.Join(private, "genesis.toml"))

	link, fresh := filepath.Join(t.TempDir(), "link"), t.TempDir()
	noErrors(t, os.Symlink(public, link))
	for _, c := range [][]string{
		{"but no file carbonledger-backup", "--private-to", s.Dir},
		{"but no file carbonledger-backup", "--private-to", public},
		{"but no file carbonledger-backup", "--private-to", filepath.Dir(public)},
		{"is a copy of a log", "--private-to", public + "/a/b"},
		{"is a copy of a log", "--private-to", link + "/a"},
		{"another network", "--private-to", private, "--genesis", clitest.NewSolo(t).Genesis},
		{"overlaps", "--private-to", fresh, "--to", fresh + "/"},
		{"overlaps", "--private-to", fresh, "--to", fresh + "/log"},
		{"overlaps", "--private-to", fresh + "/a", "--to", fresh},
		{"is a registry backup", "--to", private},
	} {
		clitest.MustFail(t, exit.BadUsage, c[0], append([]string{"archive", live, "--follow", "1s", "--genesis", s.Genesis}, c[1:]...)...)
	}
	clitest.MustFail(t, exit.BadUsage, "is a registry backup", "audit", live, "--save", private, "--genesis", s.Genesis)
	clitest.MustFail(t, exit.BadUsage, "is a registry backup", "archive", live, private, "--until", "2024-01-02", "--genesis", s.Genesis)
}
