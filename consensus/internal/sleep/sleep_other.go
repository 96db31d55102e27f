//go:build !linux && !darwin

package sleep

import "time"

func total() time.Duration { return 0 }
