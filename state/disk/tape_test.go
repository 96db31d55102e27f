package disk_test

import (
	"sync"
	"testing"

	"carbonledger/state/disk"
)

// TestTapeSyncDoesNotHoldUpCommits: where the file system has no sync_file_range, writing back is a blocking sync.
func TestTapeSyncDoesNotHoldUpCommits(t *testing.T) {
	began, release := make(chan struct{}), make(chan struct{})
	begin := sync.OnceFunc(func() { close(began) })
	fs := newFaults(within("tape."), func() error { begin(); <-release; return nil }, syncs...)
	s := open(t, fs, disk.Options{DisableWAL: true, Tapes: []string{"tape"}})
	s.must(s.Tape(0).SetSize(0))
	fs.broken.Store(true)
	s.must(soon(t, "a commit during a sync of the tape", func() error {
		for range 16 {
			s.Tape(0).Append(make([]byte, 256<<10))
			if err := s.CommitWithTapes(s.NewBatch()); err != nil {
				return err
			}
		}
		return nil
	}))
	s.must(soon(t, "the write-back", func() error { <-began; return nil }))
	close(release)
	s.must(s.Close())
}
