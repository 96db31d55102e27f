package state

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/state/disk"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// log appends to the transparency log, an RFC 6962 Merkle tree over the encoded outcome records. The entries are in one
// tape (append-only file). A second tape, "places", has an entryLocation for each: its end offset (8 bytes), its
// CRC-32C (4 bytes) and its leaf hash. The interior nodes are in the store. Only this file depends on that layout.
type log struct {
	// tree is nil if the network publishes no log. The entries are then stored without interior nodes.
	tree            *proof.Tree
	size            uint64
	entries, places *disk.Tape
}

// Indexes of the tapes (append-only files) in a ledger's store.
const (
	tapeEntries = iota
	tapePlaces
	tapeHistory
)

var tapes = []string{"entries", "places", "history"}

const (
	hashBytes     = len(proof.Hash{})
	locationBytes = 8 + 4 + hashBytes
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// entryLocation is the fixed-size index record of a log entry: the offset at which the entry ends in the entries file,
// its checksum and its Merkle leaf hash.
type entryLocation struct {
	end  uint64
	sum  uint32
	leaf proof.Hash
}

func (p *entryLocation) encode(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, p.end)
	b = binary.BigEndian.AppendUint32(b, p.sum)
	return append(b, p.leaf[:]...)
}

func decodeLocation(b []byte) entryLocation {
	return entryLocation{binary.BigEndian.Uint64(b), binary.BigEndian.Uint32(b[8:]), proof.Hash(b[12:])}
}

// readLocations reads the index records of count consecutive log entries, starting with the entry first.
func readLocations(store storeReader, first uint64, count int) ([]entryLocation, error) {
	b := make([]byte, count*locationBytes)
	if err := store.Tape(tapePlaces).Read(b, first*uint64(locationBytes)); err != nil {
		return nil, fmt.Errorf("state: read the log's places %d to %d: %w", first, first+uint64(count), err)
	}
	all := make([]entryLocation, count)
	for i := range all {
		all[i] = decodeLocation(b[i*locationBytes:])
	}
	return all, nil
}

// startOf returns the byte offset at which the log entry with an index begins in the entries file.
func startOf(store storeReader, index uint64) (uint64, error) {
	if index == 0 {
		return 0, nil
	}
	before, err := readLocations(store, index-1, 1)
	if err != nil {
		return 0, err
	}
	return before[0].end, nil
}

func openLog(store storeReader, size uint64, published bool) (*log, error) {
	l := &log{size: size, entries: store.Tape(tapeEntries), places: store.Tape(tapePlaces)}
	if err := l.places.SetSize(size * uint64(locationBytes)); err != nil {
		return nil, err
	}
	end, err := startOf(store, size)
	if err != nil {
		return nil, err
	}
	if err := l.entries.SetSize(end); err != nil || !published {
		return l, err
	}
	if l.tree, err = proof.OpenTree(size, nodesOf(store)); err != nil {
		return nil, fmt.Errorf("state: the log: %w", err)
	}
	return l, nil
}

// fill appends entries to the log's files and Merkle tree, and adds the new interior nodes to b.
func (l *log) fill(b *pebble.Batch, entries []outcome) (err error) {
	for i := range entries {
		e := &entries[i]
		l.entries.Append(e.raw)
		p := entryLocation{l.entries.Size(), crc32.Checksum(e.raw, castagnoli), e.leaf}
		var encoded [locationBytes]byte
		l.places.Append(p.encode(encoded[:0]))
		l.size++
		if l.tree == nil {
			continue
		}
		l.tree.Append(e.leaf, func(level uint, index uint64, h proof.Hash) {
			if level > 0 {
				err = errors.Join(err, b.Set(nodeKey(level, index), h[:], nil))
			}
		})
	}
	return err
}

func nodeKey(level uint, index uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{rule.LocalNode, byte(level)}, index)
}

// nodesOf returns a function that reads the stored hashes of the log's Merkle tree.
func nodesOf(store storeReader) proof.Nodes {
	return func(level uint, first uint64, count int) ([]proof.Hash, error) {
		all := make([]proof.Hash, 0, count)
		if level == 0 {
			places, err := readLocations(store, first, count)
			for i := range places {
				all = append(all, places[i].leaf)
			}
			return all, err
		}
		var h proof.Hash
		for index := first; index < first+uint64(count); index++ {
			b, _, err := store.Read(h[:0], nodeKey(level, index), true)
			if err != nil {
				return nil, fmt.Errorf("state: read the log's tree: %w", err)
			}
			if len(b) != len(h) {
				return nil, lacksNodes(level, first, count)
			}
			all = append(all, h)
		}
		return all, nil
	}
}

func lacksNodes(level uint, first uint64, count int) error {
	return fmt.Errorf("state: the log's tree lacks nodes of level %d between %d and %d", level, first, first+uint64(count))
}

// eachEntry calls take for each log entry in [from, to). whole is false if the entry is corrupt. The bytes are valid
// until the next call.
func eachEntry(store storeReader, from, to uint64, take func(index uint64, entry []byte, whole bool) error) error {
	if from >= to {
		return nil
	}
	start, err := startOf(store, from)
	if err != nil {
		return err
	}
	for from < to {
		places, err := readLocations(store, from, int(min(to-from, proof.TileWidth)))
		if err != nil {
			return err
		}
		entries, err := readEntries(store, start, places)
		for _, entry := range entries {
			err = cmp.Or(err, spend(store, priceTapeRead, len(entry)))
		}
		if err != nil {
			return fmt.Errorf("state: read the log's entries %d to %d: %w", from, from+uint64(len(places)), err)
		}
		for i, entry := range entries {
			if err := take(from+uint64(i), entry, entry != nil && crc32.Checksum(entry, castagnoli) == places[i].sum); err != nil {
				return err
			}
		}
		start, from = places[len(places)-1].end, from+uint64(len(places))
	}
	return nil
}

// readBytes is the most bytes of consecutive log entries that are fetched in a single read.
const readBytes = 1 << 20

// readEntries reads consecutive log entries, given their locations and the offset of the first. It uses a single read
// unless they are large or a location is corrupt. An entry whose location gives an impossible length is nil.
func readEntries(store storeReader, start uint64, places []entryLocation) ([][]byte, error) {
	entries, tape := make([][]byte, len(places)), store.Tape(tapeEntries)
	inOrder := slices.IsSortedFunc(places, func(a, b entryLocation) int { return cmp.Compare(a.end, b.end) }) && places[0].end >= start
	if last := places[len(places)-1].end; inOrder && last-start <= readBytes {
		all := make([]byte, last-start)
		if err := tape.Read(all, start); err != nil {
			return nil, err
		}
		at := start
		for i, p := range places {
			entries[i] = all[at-start : p.end-start : p.end-start]
			at = p.end
		}
		return entries, nil
	}
	for i, p := range places {
		if p.end > start && p.end-start <= tx.MaxRecordBytes {
			entries[i] = make([]byte, p.end-start)
			if err := tape.Read(entries[i], start); err != nil {
				return nil, err
			}
		}
		start = p.end
	}
	return entries, nil
}

// entryAt reads one log entry, which must not have been dropped by DropEntries.
func entryAt(store storeReader, index uint64) (entry []byte, err error) {
	err = eachEntry(store, index, index+1, func(_ uint64, e []byte, whole bool) error {
		if entry = e; !whole {
			return damagedEntry(index)
		}
		return nil
	})
	return entry, err
}

// receiptAt returns the receipt in the log entry with an index, even if DropEntries has dropped that entry.
func receiptAt(store storeReader, index uint64) (r tx.Receipt, err error) {
	b, closer, err := store.Get(rule.HeightKey(rule.LocalReceipt, index))
	switch {
	case err == nil:
		if r.Unmarshal(b) != nil || len(r.Id) != len(tx.ID{}) || r.Index != index {
			err = damagedEntry(index)
		}
		return r, errors.Join(err, closer.Close())
	case !errors.Is(err, pebble.ErrNotFound):
		return r, fmt.Errorf("state: read the receipt of entry %d: %w", index, err)
	}
	entry, err := entryAt(store, index)
	if err != nil {
		return r, err
	}
	record, err := tx.DecodeRecord(entry)
	if err != nil || record.Receipt == nil {
		return r, fmt.Errorf("state: the entry %d of the log has no receipt: %w", index, cmp.Or(err, disk.ErrDamaged))
	}
	return *record.Receipt, nil
}

func damagedEntry(index uint64) error {
	return fmt.Errorf("state: the entry %d of the log: %w", index, disk.ErrDamaged)
}

// blockEnd is the stored summary of the ledger after a block: its running hash, ledger time and file sizes.
type blockEnd struct {
	hash    tx.ID
	size    uint64 // the number of log entries
	time    tx.Instant
	history uint64 // the length of the history file in bytes
}

func (e *blockEnd) encode() []byte {
	return rule.AppendNumbers(append([]byte(nil), e.hash[:]...), int64(e.size), int64(e.time), int64(e.history))
}

// endOf uses get to read the summary of the ledger after the block at height. It fails if that block does not exist.
func endOf(height uint64, get func([]byte) ([]byte, error)) (e blockEnd, err error) {
	b, err := get(rule.HeightKey(rule.LocalEnd, height))
	if err != nil {
		return e, err
	}
	if len(b) != 56 {
		return e, fmt.Errorf("state: no end of block %d", height)
	}
	e.hash, e.size, e.time = tx.ID(b), binary.BigEndian.Uint64(b[32:]), tx.Instant(binary.BigEndian.Uint64(b[40:]))
	e.history = binary.BigEndian.Uint64(b[48:])
	return e, nil
}

// blockEnd returns the summary of the ledger after the block at height, through the view's cache. It works for a
// historical reader too, because these records have no versions.
func (r *reader) blockEnd(height uint64) (blockEnd, error) {
	if e, known := r.ends.get(height); known {
		return e, nil
	}
	e, err := endOf(height, func(key []byte) ([]byte, error) { return getFrom(r.store, key) })
	if err == nil {
		r.ends.put(height, e)
	}
	return e, err
}

// blockEnds caches the block summaries that one view has read, because its binary searches read the same ones
// repeatedly. Views do not share the cache, so that the scrub (the background integrity check) still finds corruption.
type blockEnds struct {
	mu       sync.Mutex
	byHeight map[uint64]blockEnd
}

// maxBlockEnds is the most block summaries that a view caches.
const maxBlockEnds = 1 << 14

func (c *blockEnds) get(height uint64) (e blockEnd, known bool) {
	if c == nil {
		return e, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	e, known = c.byHeight[height]
	return e, known
}

func (c *blockEnds) put(height uint64, e blockEnd) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byHeight == nil || len(c.byHeight) == maxBlockEnds {
		c.byHeight = map[uint64]blockEnd{}
	}
	c.byHeight[height] = e
}

// LogSize returns the number of entries in the transparency log. Every block adds at least one.
func (v *View) LogSize() uint64 { return v.at.size }

// Nodes returns count consecutive hashes from one level of the log's Merkle tree. See proof.Nodes.
func (v *View) Nodes(level uint, first uint64, count int) ([]proof.Hash, error) {
	if level > 0 && first+uint64(count) > v.at.size>>level {
		return nil, lacksNodes(level, first, count)
	}
	return nodesOf(v.ledger.db)(level, first, count) // nodes never change, and the live store caches them
}

// Entries calls take for each log entry in [from, to), in order. The bytes are valid until the next call. The error is
// an *ErrArchived if the first of these entries was dropped.
func (v *View) Entries(from, to uint64, take func(index uint64, entry []byte) error) error {
	return v.Stored(from, to, func(index uint64, entry []byte, whole bool) error {
		if !whole {
			return damagedEntry(index)
		}
		return take(index, entry)
	})
}

// Stored is like Entries, but is meant for repairs: it passes a corrupt entry with whole set to false instead of
// failing.
func (v *View) Stored(from, to uint64, take func(index uint64, entry []byte, whole bool) error) error {
	if from >= to {
		return nil
	}
	if first, url, err := v.Archive(); err != nil || from < first {
		return cmp.Or(err, error(&ErrArchived{from, url}))
	}
	if to > v.at.size {
		return errors.Join(eachEntry(v.store, from, v.at.size, take), fmt.Errorf("state: the log lacks entry %d", v.at.size))
	}
	return eachEntry(v.store, from, to, take)
}

// Tile returns the bytes of a tile of the transparency log: Merkle hashes or, if t.Entries is set, a bundle of entries.
func (v *View) Tile(t proof.Tile) (b []byte, err error) {
	first := t.Index * proof.TileWidth
	if t.Entries {
		err = v.Entries(first, first+uint64(t.Width), func(_ uint64, entry []byte) error {
			b = proof.AppendEntry(b, entry)
			return nil
		})
		return b, err
	}
	hashes, err := v.Nodes(t.Level*proof.TileHeight, first, t.Width)
	for i := range hashes {
		b = append(b, hashes[i][:]...)
	}
	return b, err
}

// SizeAt returns the number of log entries after the block at height, which must not be above the view's head.
func (v *View) SizeAt(height uint64) (uint64, error) {
	e, err := v.blockEnd(height)
	return e.size, err
}

// EndsBlock returns an error unless size is the log's size at the end of some block, or at genesis.
func (v *View) EndsBlock(size uint64) (err error) {
	if size == 0 || size > v.at.size {
		return fmt.Errorf("state: the log has no size %d", size)
	}
	// The size grows with every block, so search the block summaries. The entries themselves may have been archived.
	height, err := v.blockOf(size-1, v.at.height)
	if err != nil {
		return err
	}
	if end, err := v.SizeAt(height); err != nil || end != size {
		return fmt.Errorf("state: size %d is not where block %d ends", size, height)
	}
	return nil
}

// RepairEntry rewrites a log entry and its leaf hash after either was corrupted on disk. The caller has verified entry
// against a published root.
func (l *Ledger) RepairEntry(index uint64, entry []byte) error {
	start, err := startOf(l.db, index)
	if err != nil {
		return err
	}
	if err := l.db.Tape(tapeEntries).Repair(entry, start); err != nil {
		return err
	}
	return l.repairLocation(index, entryLocation{start + uint64(len(entry)), crc32.Checksum(entry, castagnoli), proof.LeafHash(entry)})
}

// RepairNode rewrites a corrupt hash in the log's Merkle tree. If a crash loses the repair, the damage is found again.
func (l *Ledger) RepairNode(level uint, index uint64, h proof.Hash) error {
	if level > 0 {
		return l.writeLocal("repair", func(b *pebble.Batch) error { return b.Set(nodeKey(level, index), h[:], nil) })
	}
	is, err := readLocations(l.db, index, 1)
	if err != nil {
		return err
	}
	is[0].leaf = h
	return l.repairLocation(index, is[0])
}

func (l *Ledger) repairLocation(index uint64, p entryLocation) error {
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	return l.db.Tape(tapePlaces).Repair(p.encode(nil), index*uint64(locationBytes))
}

// parameterWitnesses names the parameter that lists the witnesses who cosign the log's checkpoints. Package
// node/publish reads it.
const parameterWitnesses = "log.witnesses"

var logParameters = []*rule.Parameter{
	{Name: parameterWitnesses, Default: "none", Values: rule.Witnesses,
		Means:  "the witnesses that cosign the log's checkpoints in addition to the validators, and how many of them must sign",
		Source: rule.OperatorsChoice},
}
