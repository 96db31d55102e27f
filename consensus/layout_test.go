package consensus

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// linkFS is a file system that fails each hard link for which refuses returns true.
type linkFS struct {
	vfs.FS
	refuses func(from, to string) bool
}

func (fs linkFS) Link(from, to string) error {
	if fs.refuses(from, to) {
		return &os.LinkError{Op: "link", Old: from, New: to, Err: syscall.EXDEV}
	}
	return fs.FS.Link(from, to)
}

// TestSnapshotsWithoutHardLinks: the snapshots may be on another file system than the state, or on one without links.
func TestSnapshotsWithoutHardLinks(t *testing.T) {
	inSnapshots := func(path string) bool { return strings.HasPrefix(path, "data/snapshots") }
	for name, refuses := range map[string]func(from, to string) bool{
		"two file systems": func(from, to string) bool {
			if inSnapshots(from) != inSnapshots(to) {
				t.Errorf("%s is copied to %s while no blocks execute", from, to)
			}
			return inSnapshots(from) != inSnapshots(to)
		},
		"no links": func(_, _ string) bool { return true },
	} {
		t.Run(name, func(t *testing.T) {
			m, err := newMachine(linkFS{vfs.NewMem(), refuses})
			must(t, err)
			defer m.close()
			h := newHistory(t, 9)
			m.hand(h, 1, 5)
			must(t, m.snapshot(5))
			m.hand(h, 6, 9)
			must(t, m.snapshot(9), m.wantHead(h, 9))
			restored, err := newMachine(vfs.NewMem())
			must(t, err)
			defer restored.close()
			must(t, restoreAtStart(restored.stores, m.cfg.Snapshots), restored.wantHead(h, 9))
		})
	}
}

// TestForeignNamesBesideTheState checks that a start removes unused generations from the state directory, and leaves
// other names alone: on a mount point, lost+found belongs to root.
func TestForeignNamesBesideTheState(t *testing.T) {
	fs := vfs.NewMem()
	must(t, fs.MkdirAll("data/state/lost+found", 0o700))
	must(t, fs.MkdirAll("data/state/00000007", 0o700))
	m, err := newMachine(fs)
	must(t, err)
	defer m.close()
	if _, err := fs.Stat("data/state/lost+found"); err != nil {
		t.Error(err)
	}
	if _, err := fs.Stat("data/state/00000007"); err == nil {
		t.Error("an unused generation stays")
	}
}
