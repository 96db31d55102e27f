package catalog

import "golang.org/x/sys/unix"

// creationTime is in nanoseconds, and 0 if the file system keeps none.
func creationTime(path string) int64 {
	var info unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME, &info) != nil || info.Mask&unix.STATX_BTIME == 0 {
		return 0
	}
	return info.Btime.Sec*1e9 + int64(info.Btime.Nsec)
}
