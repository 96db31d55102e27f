// Package fdlimit divides the process's limit of open files (RLIMIT_NOFILE), so that clients cannot take the
// descriptors that storage needs.
//
// A validator gives at most a fifth of the limit to each of its two API ports, an eighth to each of its two stores,
// a sixteenth to handshakes of peers and a thirty-second to the metrics port. A quarter remains for append-only
// files, snapshots and outgoing connections.
package fdlimit

import "fmt"

const (
	// Minimum is the lowest limit with which a validator starts.
	Minimum = 256
	// Ample is the lowest limit that reduces no budget.
	Ample = 5 * connections

	connections = 4096
	// unlimited stands for a limit that is unknown or higher than any budget needs.
	unlimited = 1 << 20
)

// Limit is the number of files that this process may have open.
func Limit() int { return int(min(limit(), unlimited)) }

// Check returns an error if the limit is too low for a validator.
func Check() error {
	if n := Limit(); n < Minimum {
		return fmt.Errorf("the limit of open files is %d, and a validator needs at least %d: "+
			"raise it to 65536 with ulimit -n, or LimitNOFILE in the systemd unit", n, Minimum)
	}
	return nil
}

func share(divisor, most int) int { return max(1, min(most, Limit()/divisor)) }

// Connections is the number of connections that one API port of a validator may hold.
func Connections() int { return share(5, connections) }

// StoreFiles is the number of files that one Pebble store may keep open.
func StoreFiles() int { return share(8, 1000) }

// Handshakes is the number of inbound peer connections that may be unauthenticated at once.
func Handshakes() int { return share(16, 128) }

// MetricsConnections is the number of connections that the metrics port may hold.
func MetricsConnections() int { return share(32, 128) }

// SiteConnections is the number of connections that the public site may hold. It runs in a process of its own.
func SiteConnections() int { return share(2, 32768) }
