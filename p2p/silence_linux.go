package p2p

import (
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// boundRetransmission makes a socket fail once its data or its probes have gone unacknowledged for the limit.
func (l silenceLimit) boundRetransmission(raw syscall.RawConn) {
	_ = raw.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(time.Duration(l).Milliseconds()))
	})
}
