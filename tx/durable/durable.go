// Package durable writes files so that they survive a crash or a power failure. A replaced file has either its old or
// its new content. Once a function has returned nil, its data is on stable storage. A crash before that can leave a
// newly created file truncated.
package durable

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// Create writes and syncs a new file. If the file already exists, the error wraps fs.ErrExist. The umask applies to
// mode.
func Create(path string, content []byte, mode fs.FileMode) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s: %w, and is not written over: give another name", path, fs.ErrExist)
	}
	if err != nil {
		return err
	}
	// A crash here may leave a truncated file, but the write has not been acknowledged yet.
	if err := writeAndClose(f, content); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return SyncDirectory(filepath.Dir(path))
}

// Replace atomically and durably replaces the file at path with content, or creates the file if it does not exist.
func Replace(path string, content []byte, mode fs.FileMode) error {
	// A crash before the rename leaves the old file intact, and a hidden temporary file beside it.
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-")
	if err != nil {
		return err
	}
	if err = errors.Join(f.Chmod(mode), writeAndClose(f, content)); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return SyncDirectory(filepath.Dir(path))
}

// writeAndClose writes, syncs and closes a file.
func writeAndClose(f *os.File, content []byte) error {
	_, err := f.Write(content)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", f.Name(), err)
	}
	return nil
}

// SyncDirectory syncs dir, so that the names of its new files are durable. It does nothing on Windows, which cannot
// sync a directory: its file systems keep directories consistent, but a power failure may lose the newest entries.
func SyncDirectory(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("sync %s: %w", dir, err)
	}
	return nil
}
