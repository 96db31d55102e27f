//go:build !unix

package worstcase

import "time"

// cpuTime is not measured where no validator runs.
func cpuTime() time.Duration { return 0 }
