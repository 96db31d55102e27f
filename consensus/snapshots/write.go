package snapshots

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// strideBytes are written between two rests.
	strideBytes = 4 << 20
	// pauseFactor is how many times as long as a stride took a copy rests. All validators take their
	// snapshots at about the same entry: at full speed each would slow the register at the same time.
	pauseFactor = 3
	// maxPause lets the copy keep up with the ledger on a slow disk too.
	maxPause = 200 * time.Millisecond
)

// writeFile writes a file, and syncs it. It leaves most of the disk's time and of the page cache to
// the running ledger, and fails once ctx has ended: nobody waits for it at the end of a node.
func writeFile(ctx context.Context, fs vfs.FS, name string, content io.Reader) error {
	out, err := fs.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	// In small parts: Raft's log would wait behind one large sync.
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

// pause pauses after a stride.
func pause(ctx context.Context, began time.Time) {
	select {
	case <-ctx.Done():
	case <-time.After(min(pauseFactor*time.Since(began), maxPause)):
	}
}
