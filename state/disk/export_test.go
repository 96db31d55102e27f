package disk

import "runtime"

// Shrink makes a test reach with hundreds of records what takes a ledger hundreds of thousands.
func (d *DB) Shrink(marks, unwritten, kept int) {
	d.index.most, d.buffer.mostUnwritten, d.buffer.mostKept = marks, unwritten, kept
}

// Buffered is how many bytes the buffer holds, and how many chunks it has evicted.
func (d *DB) Buffered() (bytes, evicted int) {
	for _, t := range d.buffer.tables {
		bytes, evicted = bytes+t.bytes, evicted+int(t.first)
	}
	return bytes, evicted
}

// GetsFilter reports whether Open would build a range's filter, if it read no more keys than limit.
func (d *DB) GetsFilter(r byte, limit int) (bool, error) {
	i, err := d.db.NewIter(nil)
	if err != nil {
		return false, err
	}
	return new(keyFilter).addRange(i, r, limit), i.Close()
}

// AwaitDrain waits for the end of a background drain.
func (d *DB) AwaitDrain() {
	for !d.buffer.background.TryLock() {
		runtime.Gosched()
	}
	d.buffer.background.Unlock()
}

// StallDrains keeps Pebble from taking anything until resume is called.
func (d *DB) StallDrains() (resume func()) {
	d.buffer.draining.Lock()
	return d.buffer.draining.Unlock
}

// Passes reports whether a key gets past the filters of the index.
func (d *DB) Passes(key []byte) bool {
	f := d.index.fingerprint(key)
	return d.index.buckets[bucketOf(f)].mayHave(f)
}

// FlushPebble flushes what Pebble has, and leaves the buffer as it is.
func (d *DB) FlushPebble() error { return d.db.Flush() }
