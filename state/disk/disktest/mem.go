package disktest

import (
	"io"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Mem is a disk in memory whose power may be cut while it is written. Pebble's own takes a read
// lock twice in three operations (v2.1.7), and hangs for ever where a crash comes between the two.
type Mem struct {
	*vfs.MemFS
	mu sync.Mutex
}

// NewMem is an empty one.
func NewMem() *Mem { return &Mem{MemFS: vfs.NewCrashableMem()} }

// CrashClone is what a power cut leaves now.
func (m *Mem) CrashClone(c vfs.CrashCloneCfg) *Mem {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &Mem{MemFS: m.MemFS.CrashClone(c)}
}

func (m *Mem) Link(from, to string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.MemFS.Link(from, to)
}

func (m *Mem) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.MemFS.ReuseForWrite(from, to, c)
}

func (m *Mem) Lock(name string) (io.Closer, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.MemFS.Lock(name)
}
