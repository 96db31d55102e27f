package snapshots

import (
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// uncache tells the kernel that nobody will read a part of a file soon. It is advice: what is not
// on the disk yet stays, and where it fails the copy is only slower.
func uncache(f vfs.File, from, length int64) {
	if fd := f.Fd(); fd != vfs.InvalidFd {
		_ = unix.Fadvise(int(fd), from, length, unix.FADV_DONTNEED)
	}
}
