package recovery

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"carbonledger/genesis"
	"carbonledger/node/internal/chainkeeper"
	"carbonledger/node/internal/filetree"
	"carbonledger/tx/durable"
)

// The entries of a data directory that belong to one period between refoundings. Ended ones are only moved
// away. Replaced ones get a successor; refounding.tx comes last, so its presence shows that all are installed.
var (
	ended = []string{
		"checkpoint", "evidence", "superseded.tx", genesis.AppliedFile("superseded.tx"),
		"conflict.tx", genesis.AppliedFile("conflict.tx"), genesis.AppliedFile("refounding.tx"), chainkeeper.SignersFile,
	}
	replaced = []string{stateDir, raftDir, snapshotsDir, "signer", "origin.key", chainkeeper.LinksFile, "refounding.tx"}
)

// checkLayout refuses, before anything is changed, a directory in which install could not finish.
func (a *Application) checkLayout(r *genesis.Refounding) error {
	old := OldDir(a.Data, r.Number)
	if entries, err := filetree.Entries(old); err != nil {
		return fmt.Errorf("recovery: %w", err)
	} else if len(entries) > 0 {
		return fmt.Errorf("recovery: %s is needed for the old stores and is not empty: move it elsewhere", old)
	}
	for _, name := range slices.Concat(ended, replaced) {
		path := filepath.Join(a.Data, name)
		if isDir(path) {
			probe, err := os.CreateTemp(path, ".recover-probe-")
			if err != nil {
				return fmt.Errorf("recovery: %s must be writable: %w", path, err)
			}
			if err := errors.Join(probe.Close(), os.Remove(probe.Name())); err != nil {
				return fmt.Errorf("recovery: %w", err)
			}
		} else if mountedFile(path) {
			return fmt.Errorf("recovery: %s is a mounted file and cannot be replaced: unmount it, and put a copy in its place", path)
		}
	}
	return nil
}

// mountedFile reports whether a file is a mount point, as secrets in containers often are. A hard link cannot
// cross mounts, even within one file system.
func mountedFile(path string) bool {
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	probe := filepath.Join(filepath.Dir(path), ".recover-probe")
	_ = os.Remove(probe) // left by a crash, if it exists
	defer os.Remove(probe)
	return errors.Is(os.Link(path, probe), syscall.EXDEV)
}

// install puts the new stores and files in place, name by name, and keeps the old ones in OldDir. After a crash
// the next call finishes: an old entry is kept before it is replaced, and a new one leaves madeDir only when it
// is installed.
func (a *Application) install(r *genesis.Refounding) error {
	old, made := OldDir(a.Data, r.Number), filepath.Join(a.Data, madeDir)
	if err := os.MkdirAll(old, 0o700); err != nil {
		return fmt.Errorf("recovery: %w", err)
	}
	for _, name := range slices.Concat(ended, replaced) {
		if err := a.replace(name, filepath.Join(old, name), filepath.Join(made, name)); err != nil {
			return fmt.Errorf("recovery: replace %s: %w; nothing is lost: remove the cause and run the same command again", filepath.Join(a.Data, name), err)
		}
	}
	return a.done()
}

// replace moves one entry of the data directory to kept, and next, if there is one, into its place.
func (a *Application) replace(name, kept, next string) error {
	at := filepath.Join(a.Data, name)
	synced := func() error {
		return errors.Join(durable.SyncDirectory(filepath.Dir(kept)), durable.SyncDirectory(a.Data))
	}
	if there(at) && (there(next) || slices.Contains(ended, name)) {
		a.Step("keep the old " + name)
		// A link or a mount point stays where the operator put it, and gets new content.
		_, notLink := os.Readlink(at)
		if isDir(at) && (notLink == nil || there(kept)) {
			return a.refill(name, kept, next)
		}
		if err := os.Rename(at, kept); err != nil && isDir(at) {
			return a.refill(name, kept, next)
		} else if err != nil {
			return err
		}
		if err := synced(); err != nil {
			return err
		}
	}
	if !there(next) {
		return nil
	}
	a.Step("install the new " + name)
	return errors.Join(os.Rename(next, at), synced())
}

// refill is replace for a directory that cannot be renamed. The directory is emptied only after kept holds a
// complete copy, and every later step can be repeated.
func (a *Application) refill(name, kept, next string) error {
	at := filepath.Join(a.Data, name)
	if !there(kept) {
		partial := kept + ".partial"
		if err := os.RemoveAll(partial); err != nil {
			return err
		}
		if err := copySynced(at, partial); err != nil {
			return err
		}
		if err := errors.Join(os.Rename(partial, kept), durable.SyncDirectory(filepath.Dir(kept)), durable.SyncDirectory(a.Data)); err != nil {
			return err
		}
	}
	a.Step("empty the old " + name)
	if err := errors.Join(filetree.Empty(at), durable.SyncDirectory(at)); err != nil || !there(next) {
		return err
	}
	a.Step("install the new " + name)
	if err := copySynced(next, at); err != nil {
		return err
	}
	a.Step("note that " + name + " is installed")
	return errors.Join(os.Rename(next, next+".installed"), durable.SyncDirectory(filepath.Dir(next)))
}

func copySynced(from, to string) error {
	if err := copyTree(from, to); err != nil {
		return err
	}
	return filetree.Sync(to)
}

func there(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// isDir follows a symbolic link.
func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
