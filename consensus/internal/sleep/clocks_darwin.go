package sleep

import "golang.org/x/sys/unix"

const clockWithSleep, clockAwake = unix.CLOCK_MONOTONIC_RAW, unix.CLOCK_UPTIME_RAW
