package snapshots

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// slowDisk is a reader that delays each chunk of strideBytes.
type slowDisk struct {
	stride     time.Duration
	read, size int
}

func (d *slowDisk) Read(b []byte) (int, error) {
	if d.read == d.size {
		return 0, io.EOF
	}
	if d.read%strideBytes == 0 {
		time.Sleep(d.stride)
	}
	n := min(len(b), d.size-d.read)
	d.read += n
	return n, nil
}

// TestCopyRests: a copy leaves three quarters of the time to the ledger, and still ends on a slow disk.
func TestCopyRests(t *testing.T) {
	for _, c := range []struct {
		name         string
		size         int
		stride, want time.Duration
	}{
		{"a small file", strideBytes - 1, 10 * time.Millisecond, 10 * time.Millisecond},
		{"a large file", 2 * strideBytes, 10 * time.Millisecond, 80 * time.Millisecond},
		{"a slow disk", 2 * strideBytes, time.Second, 2400 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			must(t, writeFile(t.Context(), vfs.NewMem(), "copy", &slowDisk{stride: c.stride, size: c.size}))
			if took := time.Since(began); took != c.want {
				t.Errorf("%s took %s, not %s", c.name, took, c.want)
			}
		})
	}
}

// TestCopyEndsWithItsNode checks that a shutdown does not wait for a copy's pause.
func TestCopyEndsWithItsNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stop = 60 * time.Millisecond
		ctx, cancel := context.WithTimeout(t.Context(), stop)
		defer cancel()
		began := time.Now()
		err := writeFile(ctx, vfs.NewMem(), "copy", &slowDisk{stride: 50 * time.Millisecond, size: 3 * strideBytes})
		if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != stop {
			t.Errorf("after %s: %v", took, err)
		}
	})
}

// TestCopyIsWhole uses the real file system, so that the copy evicts written data from the page cache.
func TestCopyIsWhole(t *testing.T) {
	content := make([]byte, 2*strideBytes+1)
	_, _ = rand.NewChaCha8([32]byte{}).Read(content)
	for _, size := range []int{0, strideBytes, len(content)} {
		name := filepath.Join(t.TempDir(), "copy")
		must(t, writeFile(t.Context(), vfs.Default, name, bytes.NewReader(content[:size])))
		if got, err := readFile(vfs.Default, name); err != nil || !bytes.Equal(got, content[:size]) {
			t.Errorf("of %d bytes the copy has %d, or others: %v", size, len(got), err)
		}
	}
}
