//go:build unix

package durable

import (
	"errors"
	"os"
	"syscall"
)

// Lock takes an exclusive lock on f, which lasts until f is closed or the process exits. It does not block: if another
// process holds a lock, it returns an error for which InUse is true. Other processes can still read the file.
func Lock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

// LockShared is like Lock, but takes a shared lock, which excludes Lock but not other shared locks.
func LockShared(f *os.File) error {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB)
}

// InUse reports whether err means that another process holds a file lock. It also recognizes that error from Pebble.
func InUse(err error) bool { return errors.Is(err, syscall.EAGAIN) }
