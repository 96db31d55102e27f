package disk

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// pebbleFormat is the format of every store. It must not follow the library's newest: Pebble upgrades a store
// when it opens it, and the previous release could then neither start on it nor install its snapshots. Formats
// before FormatWALSyncChunks silently drop what follows a corrupt record of the write-ahead log.
const pebbleFormat = pebble.FormatValueSeparation

// ErrNewerFormat means that a later release wrote the files. They are intact and have not been changed.
var ErrNewerFormat = errors.New("written by a newer release of carbonledger: nothing was changed; run that release or a later one")

// CheckFormat returns ErrNewerFormat if the store in dir has a Pebble format above the pinned one. It only lists
// the directory. A store that is missing or unreadable is left for Open to report.
func CheckFormat(fs vfs.FS, dir string) error {
	if fs == nil {
		fs = vfs.Default
	}
	names, _ := fs.List(dir)
	for _, name := range names {
		if !strings.HasPrefix(name, "marker.format-version.") {
			continue
		}
		format, err := strconv.ParseUint(name[strings.LastIndexByte(name, '.')+1:], 10, 64)
		if err == nil && format > uint64(pebbleFormat) {
			return fmt.Errorf("it has Pebble format %d and this program reads up to %d, so it was %w", format, uint64(pebbleFormat), ErrNewerFormat)
		}
	}
	return nil
}

// Peek reads one flushed record without locking the store or writing to its directory. The result is nil if the
// record or the store is missing or unreadable; Open reports why.
func Peek(fs vfs.FS, dir string, key []byte) []byte {
	if fs == nil {
		fs = vfs.Default
	}
	db, err := pebble.Open(dir, &pebble.Options{
		FS: unlockedFS{fs}, ReadOnly: true, Logger: silentLogger{},
		EventListener: &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}},
	})
	if err != nil {
		return nil
	}
	defer db.Close()
	value, closer, err := db.Get(key)
	if err != nil {
		return nil
	}
	defer closer.Close()
	return bytes.Clone(value)
}

type unlockedFS struct{ vfs.FS }

func (unlockedFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

type silentLogger struct{}

func (silentLogger) Infof(string, ...any)  {}
func (silentLogger) Errorf(string, ...any) {}
func (silentLogger) Fatalf(string, ...any) {}
