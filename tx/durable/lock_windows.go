package durable

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// Lock takes an exclusive lock on f without blocking, as on Unix (see lock_unix.go).
func Lock(f *os.File) error { return lock(f, windows.LOCKFILE_EXCLUSIVE_LOCK) }

// LockShared is like Lock, but takes a shared lock, which excludes Lock but not other shared locks.
func LockShared(f *os.File) error { return lock(f, 0) }

// lock locks one byte far beyond the end of f, with the LockFileEx flags in how. Windows forbids other processes to
// read a locked range, and they must be able to read the file to learn who holds the lock.
func lock(f *os.File, how uint32) error {
	far := windows.Overlapped{OffsetHigh: 1 << 30}
	return windows.LockFileEx(windows.Handle(f.Fd()), how|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, &far)
}

// InUse reports whether err means that another process holds a file lock. That includes a sharing violation, because
// Pebble locks by opening its lock file exclusively.
func InUse(err error) bool {
	return errors.Is(err, windows.ERROR_LOCK_VIOLATION) || errors.Is(err, windows.ERROR_SHARING_VIOLATION)
}
