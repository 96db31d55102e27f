package consensus

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// checkTables verifies the checksums of the Pebble tables in dir, an unpacked snapshot, before a store is opened on
// them. A store that encounters corruption cannot be closed, and would hold its memory and files until the process
// ends.
func checkTables(fs vfs.FS, dir string) error {
	names, err := fs.List(dir)
	for _, name := range names {
		if !strings.HasSuffix(name, ".sst") {
			continue
		}
		if err := checkTable(fs, fs.PathJoin(dir, name)); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return err
}

func checkTable(fs vfs.FS, path string) error {
	f, err := fs.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(context.Background(), readable, pebble.DefaultOptions().MakeReaderOptions())
	if err != nil {
		return errors.Join(err, f.Close())
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}
