package snapshots

import (
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// uncache advises the kernel to drop a range of a file from the page cache. Pages that are not yet on the disk stay.
// Errors are ignored, because a failure costs only speed.
func uncache(f vfs.File, from, length int64) {
	if fd := f.Fd(); fd != vfs.InvalidFd {
		_ = unix.Fadvise(int(fd), from, length, unix.FADV_DONTNEED)
	}
}
