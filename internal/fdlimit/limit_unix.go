//go:build unix

package fdlimit

import "syscall"

// limit is the soft limit, which the Go runtime raises to the hard one at start.
func limit() uint64 {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		return unlimited
	}
	return uint64(l.Cur)
}
