package sleep

import "golang.org/x/sys/unix"

const clockWithSleep, clockAwake = unix.CLOCK_BOOTTIME, unix.CLOCK_MONOTONIC
