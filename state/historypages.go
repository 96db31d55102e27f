package state

import "carbonledger/state/disk"

const (
	historyPageBytes = 4 << 10
	// historyPages is the size of the cache: 16 MiB at most.
	historyPages = 1 << 12
)

// pagedStore reads the history through a direct-mapped cache, for one goroutine that walks the whole state. Without it
// every node costs a system call.
type pagedStore struct {
	storeReader
	pages map[uint64]*historyPage
}

type historyPage struct {
	start uint64
	bytes []byte
}

// paged returns a store with that cache.
func paged(store storeReader) storeReader {
	if m := meterOf(store); m != nil {
		return withMeter(paged(withMeter(store, nil)), m)
	}
	if _, ok := store.(*pagedStore); ok {
		return store
	}
	return &pagedStore{store, map[uint64]*historyPage{}}
}

// readHistory fills b from a place of the history.
func readHistory(store storeReader, b []byte, place uint64) error {
	tape := store.Tape(tapeHistory)
	if s, ok := withMeter(store, nil).(*pagedStore); ok && len(b) <= nodeBytes {
		return s.read(tape, b, place)
	}
	return tape.Read(b, place)
}

// read needs only one page for the beginning of a node, because each overlaps the next by nodeBytes.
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
