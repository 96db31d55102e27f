package snapshots

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// strideBytes is the size of the chunks in which snapshot files are copied or checked, with a pause after each.
	strideBytes = 4 << 20
	// pauseFactor is the length of the pause after a chunk, as a multiple of the time that the chunk took. All
	// validators take their snapshots at about the same entry, so copying at full speed would slow all of them at once.
	pauseFactor = 3
	// maxPause caps the pause after a chunk, so that a snapshot keeps up with the ledger even on a slow disk.
	maxPause = 200 * time.Millisecond
)

// writeFile writes and syncs a file. It throttles itself to leave most of the disk's bandwidth and the page cache to
// the running ledger. It fails once ctx has ended, so that it does not delay a shutdown.
func writeFile(ctx context.Context, fs vfs.FS, name string, content io.Reader) error {
	out, err := fs.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	// Sync in small parts, because the Raft log's fsync would wait behind one large sync.
	out = vfs.NewSyncingFile(out, vfs.SyncingFileOptions{BytesPerSync: 512 << 10})
	return errors.Join(writeStrides(ctx, out, content), out.Sync(), out.Close())
}

func writeStrides(ctx context.Context, out vfs.File, content io.Reader) error {
	for before := int64(0); ctx.Err() == nil; before += strideBytes {
		began := time.Now()
		if n, err := io.Copy(out, io.LimitReader(content, strideBytes)); err != nil || n < strideBytes {
			return err
		}
		if before > 0 { // the stride before this one is on the disk by now
			uncache(out, before-strideBytes, strideBytes)
		}
		pause(ctx, began)
	}
	return ctx.Err()
}

// pause throttles disk I/O after a chunk that started at began. It sleeps pauseFactor times as long as the chunk took,
// up to maxPause, or until ctx ends.
func pause(ctx context.Context, began time.Time) {
	select {
	case <-ctx.Done():
	case <-time.After(min(pauseFactor*time.Since(began), maxPause)):
	}
}
