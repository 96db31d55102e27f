// Package sleep measures how long the machine has been suspended, which Go's monotonic clock leaves out.
package sleep

import "time"

// Total returns how long the machine has been suspended since it booted. Setting the clock does not change it. It is 0
// where the monotonic clock counts that time, as on Windows, or where the system does not report it.
func Total() time.Duration { return total().Truncate(time.Millisecond) }
