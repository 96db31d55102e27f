// Package filetree copies, empties and syncs the directories of a validator's stores. Such a directory may be a
// symbolic link or a mount point, and may hold entries that belong to the file system or the desktop.
package filetree

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/tx/durable"
)

// Foreign reports whether a name is one that file systems and desktops create by themselves.
func Foreign(name string) bool {
	return strings.HasPrefix(name, ".") ||
		slices.Contains([]string{"lost+found", "System Volume Information", "$RECYCLE.BIN", "Thumbs.db", "desktop.ini"}, name)
}

// Entries lists a directory without its foreign names. A directory that does not exist is empty. A symbolic link
// to one is an error, because it usually means that a volume is not mounted.
func Entries(dir string) ([]fs.DirEntry, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		if target, err := os.Readlink(dir); err == nil {
			return nil, fmt.Errorf("%s is a symbolic link to %s, which does not exist: mount that volume, or correct the link", dir, target)
		}
		return nil, nil
	}
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return Foreign(e.Name()) }), err
}

// Copy copies the content of the directory from into the directory to, which it creates if needed. It leaves out
// foreign names and the stores' LOCK files, and refuses links and special files below from. Files for which
// immutable returns true are hard-linked where the file system allows it.
func Copy(from, to string, immutable func(name string) bool) error {
	entries, err := Entries(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, e := range entries {
		source, target := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		switch {
		case e.IsDir():
			err = Copy(source, target, immutable)
		case e.Name() == "LOCK":
		case !e.Type().IsRegular(): // on a disk of unknown origin, a link may lead anywhere
			err = fmt.Errorf("%s is not a file or directory: replace it with what it refers to, or move it away", source)
		case immutable(e.Name()) && os.Link(source, target) == nil:
		default:
			err = copyFile(source, target)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func copyFile(from, to string) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, f)
	return errors.Join(err, out.Close())
}

// Empty removes everything but foreign names from a directory.
func Empty(dir string) error {
	entries, err := Entries(dir)
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

// Sync flushes a directory and everything below it, except foreign names, to disk.
func Sync(dir string) error {
	entries, err := Entries(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		sync := syncFile
		if e.IsDir() {
			sync = Sync
		}
		if err := sync(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return durable.SyncDirectory(dir)
}

func syncFile(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
