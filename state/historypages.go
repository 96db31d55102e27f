package state

import "carbonledger/state/disk"

const (
	historyPageBytes = 4 << 10
	// historyPages is the number of pages that a pagedStore caches: at most 16 MiB.
	historyPages = 1 << 12
)

// pagedStore reads the history file through a direct-mapped page cache, for one goroutine that scans the whole state.
// Without the cache, every history node costs a system call.
type pagedStore struct {
	storeReader
	pages map[uint64]*historyPage
}

type historyPage struct {
	start uint64
	bytes []byte
}

// paged wraps store in a pagedStore, unless it is one already. It keeps the store's meter.
func paged(store storeReader) storeReader {
	if m := meterOf(store); m != nil {
		return withMeter(paged(withMeter(store, nil)), m)
	}
	if _, ok := store.(*pagedStore); ok {
		return store
	}
	return &pagedStore{store, map[uint64]*historyPage{}}
}

// readHistory fills b from the history file, starting at the byte offset place.
func readHistory(store storeReader, b []byte, place uint64) error {
	tape := store.Tape(tapeHistory)
	if s, ok := withMeter(store, nil).(*pagedStore); ok && len(b) <= nodeBytes {
		return s.read(tape, b, place)
	}
	return tape.Read(b, place)
}

// read fills b, which has at most nodeBytes, from the offset place through the cache. One page always suffices, because
// each page overlaps the next by nodeBytes.
func (s *pagedStore) read(tape *disk.Tape, b []byte, place uint64) error {
	number, offset := place/historyPageBytes, int(place%historyPageBytes)
	start := number * historyPageBytes
	p := s.pages[number%historyPages]
	if p == nil {
		p = &historyPage{bytes: make([]byte, 0, historyPageBytes+nodeBytes)}
		s.pages[number%historyPages] = p
	}
	if p.start != start || offset+len(b) > len(p.bytes) {
		p.start, p.bytes = start, p.bytes[:min(uint64(cap(p.bytes)), tape.Written()-start)]
		if err := tape.Read(p.bytes, start); err != nil {
			p.bytes = p.bytes[:0]
			return err
		}
	}
	copy(b, p.bytes[offset:])
	return nil
}
