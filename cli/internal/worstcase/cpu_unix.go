//go:build unix

package worstcase

import (
	"syscall"
	"time"
)

// cpuTime is the CPU time that all threads of this process have used.
func cpuTime() time.Duration {
	var u syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
