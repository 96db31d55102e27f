//go:build !cgo

package timerslack

import (
	"runtime"
	"syscall"
	"testing"
	"time"
)

func TestWidenKeepsTheOperatorsChoice(t *testing.T) {
	runtime.LockOSThread()
	for before, want := range map[time.Duration]time.Duration{kernelDefault: slack, time.Microsecond: time.Microsecond} {
		if _, _, err := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(before), 0); err != 0 {
			t.Fatal(err)
		}
		if Widen(); current() != want {
			t.Errorf("a slack of %v became %v, want %v", before, current(), want)
		}
	}
}
