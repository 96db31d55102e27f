//go:build linux || darwin

package sleep

import (
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// longest is the greatest suspended time measured so far, in nanoseconds. It keeps Total from decreasing.
var longest atomic.Int64

func total() time.Duration {
	var all, awake unix.Timespec
	// In this order, a pause between the two readings cannot look like sleep.
	if unix.ClockGettime(clockWithSleep, &all) != nil || unix.ClockGettime(clockAwake, &awake) != nil {
		return 0
	}
	measured := all.Nano() - awake.Nano()
	for {
		known := longest.Load()
		if measured <= known || longest.CompareAndSwap(known, measured) {
			return time.Duration(max(measured, known))
		}
	}
}
