package store

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// volume returns a directory that appears to be a volume of this size.
func volume(t *testing.T, total, used uint64) string {
	dir, actual := t.TempDir(), diskUsage
	t.Cleanup(func() { diskUsage = actual })
	diskUsage = func(path string) (vfs.DiskUsage, error) {
		if !strings.HasPrefix(path, dir) {
			return actual(path)
		}
		files, err := Directory(dir).List(t.Context(), ".", true)
		free := total - used
		for _, f := range files {
			free -= min(free, uint64(f.Size))
		}
		return vfs.DiskUsage{TotalBytes: total, AvailBytes: free}, err
	}
	return dir
}

func isFull(err error) bool {
	fault, ok := errors.AsType[*Fault](err)
	return ok && errors.Is(fault.Cause, syscall.ENOSPC)
}

func TestUploadsLeaveTheReserve(t *testing.T) {
	for total, reserve := range map[uint64]uint64{1_000_000: 100_000, 1 << 40: 1 << 30} {
		first := Directory(t.TempDir())
		s := open(t, first, Directory(volume(t, total, total-reserve-50_000)))
		upload(t, s, strings.Repeat("a", 40_000))
		content := bytes.Repeat([]byte("b"), 40_000)
		key, uploadErr := s.PutBytes(t.Context(), "uploads/plant", content)
		_, repairErr := s.Repair(t.Context(), key)
		restoreErr := s.Receive(t.Context(), key, bytes.NewReader(content), int64(len(content)))
		if !isFull(uploadErr) || !isFull(repairErr) || !isFull(restoreErr) {
			t.Errorf("upload: %v; repair: %v; restore: %v", uploadErr, repairErr, restoreErr)
		}
		_, err := s.PutBytes(t.Context(), "inbox/bodies", content)
		must(t, err)
	}
}

// meanwhile is content whose first read runs a function.
type meanwhile func()

func (m meanwhile) ReadAt(b []byte, _ int64) (int, error) {
	m()
	return len(b), nil
}

func TestConcurrentUploadsLeaveTheReserve(t *testing.T) {
	for _, second := range []string{"store", "mirror"} { // both are on one volume
		dir := volume(t, 1_000_000, 0)
		put := func(store, key string, during func()) error {
			content := io.NewSectionReader(meanwhile(sync.OnceFunc(during)), 0, 460_000)
			return Directory(filepath.Join(dir, store)).Put(t.Context(), key, content)
		}
		var inner error
		outer := put("store", "uploads/a", func() { inner = put(second, "uploads/b", func() {}) })
		if (outer == nil) == (inner == nil) || second == "store" && outer != nil {
			t.Errorf("%s: got %v and %v, want one refusal", second, outer, inner)
		}
	}
}

func TestSpoolLeavesTheReserve(t *testing.T) {
	spool, err := NewSpool(volume(t, 1000<<20, 900<<20))
	must(t, err)
	for area, full := range map[string]bool{"uploads": true, "inbox": false} {
		key := fmt.Sprintf("%s/%x", area, sha256.Sum256([]byte("text")))
		err := spool.Receive(key, strings.NewReader("text"), 4, func(*io.SectionReader) error { return nil })
		if isFull(err) != full {
			t.Errorf("%s: %v", area, err)
		}
	}
}
