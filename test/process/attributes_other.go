//go:build unix && !linux

package process

import "syscall"

// attributes give a child its own process group.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
