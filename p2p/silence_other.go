//go:build !linux

package p2p

import "syscall"

// boundRetransmission does nothing, because only Linux has TCP_USER_TIMEOUT.
func (silenceLimit) boundRetransmission(syscall.RawConn) {}
