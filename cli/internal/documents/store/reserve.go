package store

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Uploads leave a tenth of a volume free for the inbox, up to maxInboxReserve.
const maxInboxReserve = 1 << 30

var (
	diskUsage = vfs.Default.GetDiskUsage
	// pending maps a directory to an *atomic.Int64 with the bytes of its writes in progress.
	pending sync.Map
)

func isUpload(key string) bool { return strings.HasPrefix(key, "uploads/") }

// claim counts a write as in progress until it is released. It returns the bytes of all such writes to the directory.
func claim(dir string, size int64) (total int64, release func()) {
	value, _ := pending.LoadOrStore(dir, new(atomic.Int64))
	bytes := value.(*atomic.Int64)
	return bytes.Add(size), func() { bytes.Add(-size) }
}

// checkSpace fails if a volume has less than need bytes free. A volume that does not report its size passes.
func checkSpace(dir string, need int64, keepReserve bool) error {
	usage, err := diskUsage(dir)
	var reserve uint64
	if keepReserve {
		reserve = min(usage.TotalBytes/10, maxInboxReserve)
	}
	if err == nil && usage.TotalBytes > 0 && usage.AvailBytes < uint64(need)+reserve {
		return fmt.Errorf("%s has %d bytes free and needs %d, plus %d for the inbox: %w: enlarge the volume",
			dir, usage.AvailBytes, need, reserve, syscall.ENOSPC)
	}
	return nil
}
