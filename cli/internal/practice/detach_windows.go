package practice

import "syscall"

// detached is never reached, because no validator runs on Windows.
func detached() *syscall.SysProcAttr { return nil }
