package timerslack

import (
	"syscall"
	"time"
)

const (
	kernelDefault = 50 * time.Microsecond
	// slack is the resolution that Go's own timers have in an idle process.
	slack = time.Millisecond
)

// Widen lets timers fire up to a millisecond late, unless the operator has chosen a slack, as with systemd's
// TimerSlackNSec. It does nothing in a program that was built with cgo.
func Widen() {
	if current() == kernelDefault {
		_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(slack), 0)
	}
}

func current() time.Duration {
	ns, _, _ := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_GET_TIMERSLACK, 0, 0)
	return time.Duration(ns)
}
