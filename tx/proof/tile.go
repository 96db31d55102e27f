package proof

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// This file maps a log to static files and their paths, as c2sp.org/tlog-tiles specifies.

// CheckpointPath is the path of the newest checkpoint among a log's static files.
const CheckpointPath = "checkpoint"

// KeptCheckpointPath returns the path of the checkpoint that is retained for a business day. The path is this project's
// extension of tlog-tiles. It is not under "checkpoint", because that is a regular file when the log is stored in a
// directory.
func KeptCheckpointPath(day tx.Day) string { return "checkpoints/" + day.String() }

// Tile identifies one static file of a log (c2sp.org/tlog-tiles): a tile of Merkle hashes, or a bundle of entries.
type Tile struct {
	// Entries is set for a bundle of log entries, and unset for a tile of hashes. A bundle has Level 0.
	Entries bool
	Level   uint // from 0 to 63
	Index   uint64
	// Width is the number of hashes or entries in the file, from 1 to TileWidth.
	Width int
}

// Path returns the tile's path relative to the log's root, such as tile/0/x001/234.p/17.
func (t Tile) Path() string {
	s := fmt.Sprintf("%03d", t.Index%1000)
	for n := t.Index / 1000; n > 0; n /= 1000 {
		s = fmt.Sprintf("x%03d/%s", n%1000, s)
	}
	level := strconv.FormatUint(uint64(t.Level), 10)
	if t.Entries {
		level = "entries"
	}
	if t.Width < TileWidth {
		s += ".p/" + strconv.Itoa(t.Width)
	}
	return "tile/" + level + "/" + s
}

// ParseTile parses the path of a tile or an entry bundle. ok is false unless path is exactly in the form that Tile.Path
// returns.
func ParseTile(path string) (t Tile, ok bool) {
	rest, ok := strings.CutPrefix(path, "tile/")
	level, rest, found := strings.Cut(rest, "/")
	if !ok || !found || len(path) > 100 {
		return t, false
	}
	if t.Entries = level == "entries"; !t.Entries {
		n, err := strconv.ParseUint(level, 10, 6)
		if err != nil {
			return t, false
		}
		t.Level = uint(n)
	}
	t.Width = TileWidth
	if before, width, partial := strings.Cut(rest, ".p/"); partial {
		n, err := strconv.ParseUint(width, 10, 8)
		if err != nil {
			return t, false
		}
		rest, t.Width = before, int(n)
	}
	for part := range strings.SplitSeq(rest, "/") {
		n, err := strconv.ParseUint(strings.TrimPrefix(part, "x"), 10, 10)
		if err != nil || t.Index > 1<<53 {
			return t, false
		}
		t.Index = t.Index*1000 + n
	}
	return t, t.Path() == path && t.Width > 0
}

// TilesOf returns the tiles and entry bundles that are added or extended when a log grows from the size from to size.
func TilesOf(from, size uint64) (all []Tile) {
	add := func(t Tile, first, n uint64) {
		for t.Index = first / TileWidth; t.Index*TileWidth < n; t.Index++ {
			t.Width = int(min(TileWidth, n-t.Index*TileWidth))
			all = append(all, t)
		}
	}
	if from >= size {
		return nil
	}
	add(Tile{Entries: true}, from, size)
	for level, n, first := uint(0), size, from; n > 0; level, n, first = level+1, n/TileWidth, first/TileWidth {
		if first < n {
			add(Tile{Level: level}, first, n)
		}
	}
	return all
}

// MaxBundleBytes bounds the size of an entry bundle: 256 entries of the maximum size, each with a 2-byte length prefix.
const MaxBundleBytes = TileWidth * (2 + tx.MaxRecordBytes)

// AppendEntry appends a log entry to an entry bundle, prefixed with its length as 2 bytes, big endian. The entry must
// not be longer than 65,535 bytes.
func AppendEntry(bundle, entry []byte) []byte {
	return append(binary.BigEndian.AppendUint16(bundle, uint16(len(entry))), entry...)
}

// SplitBundle splits an entry bundle into its entries, of which it must have exactly width. They share memory with
// bundle.
func SplitBundle(bundle []byte, width int) ([][]byte, error) {
	all := make([][]byte, 0, width)
	for range width {
		if len(bundle) < 2 || len(bundle)-2 < int(binary.BigEndian.Uint16(bundle)) {
			return nil, fmt.Errorf("proof: the bundle of entries is cut short after %d of %d", len(all), width)
		}
		n := int(binary.BigEndian.Uint16(bundle))
		all = append(all, bundle[2:2+n:2+n])
		bundle = bundle[2+n:]
	}
	if len(bundle) > 0 {
		return nil, fmt.Errorf("proof: the bundle of %d entries has %d bytes too many", width, len(bundle))
	}
	return all, nil
}

// SplitTile splits a tile into its hashes, of which it must have exactly width.
func SplitTile(tile []byte, width int) ([]Hash, error) {
	if len(tile) != width*len(Hash{}) {
		return nil, fmt.Errorf("proof: a tile of %d hashes has %d bytes", width, len(tile))
	}
	all := make([]Hash, width)
	for i := range all {
		all[i] = Hash(tile[i*len(Hash{}):])
	}
	return all, nil
}
