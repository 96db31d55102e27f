package relay

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/tx"
)

const (
	// chunkEvents is the unit in which events are kept and fetched: about 400 KB.
	chunkEvents = 1024
	// liveChunks hold the newest events, and historyChunks older ones that readers asked for.
	liveChunks, historyChunks = 32, 64
	// writeEvents bounds one write, which must finish within writeTimeout.
	writeEvents = 128
	// wakeDelay lets the events of a block reach each reader in one write.
	wakeDelay = 10 * time.Millisecond
)

// chunk is consecutive events as they are sent. It only grows, so readers share its text without copying.
type chunk struct {
	text   []byte
	starts []int
}

func (c *chunk) add(frame []byte) {
	c.starts, c.text = append(c.starts, len(c.text)), append(c.text, frame...)
}

// read returns some of the events after a number, and how many. The chunk must have the first.
func (c *chunk) read(after uint64) (text []byte, events int) {
	starts := c.starts[after%chunkEvents:]
	if len(starts) > writeEvents {
		return c.text[starts[0]:starts[writeEvents]], writeEvents
	}
	return c.text[starts[0]:], len(starts)
}

// encode returns a server-sent event.
func encode(e *tx.MarketEvent) ([]byte, error) {
	data, err := toJSON("carbonledger.tx.v1.MarketEvent", e)
	return fmt.Appendf(nil, "id: %d\ndata: %s\n\n", e.Number, data), err
}

// buffer holds a bounded part of the feed. Readers keep only a cursor into it, so a slow one delays nobody.
type buffer struct {
	mu sync.RWMutex
	// chunks[i] begins with the event after i*chunkEvents. live and history list the keys in the order of eviction.
	chunks        map[uint64]*chunk
	live, history []uint64
	last          uint64
	grown         chan struct{}
	waking        bool
}

// newBuffer starts at the last chunk boundary up to a position, so that all earlier chunks are full.
func newBuffer(position uint64) *buffer {
	return &buffer{chunks: map[uint64]*chunk{}, last: position - position%chunkEvents, grown: make(chan struct{})}
}

// newest returns the number of the last event, and a channel that is closed after the next one.
func (b *buffer) newest() (uint64, <-chan struct{}) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.last, b.grown
}

// add appends the next event of the live stream.
func (b *buffer) add(e *tx.MarketEvent) error {
	frame, err := encode(e)
	if err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	index := b.last / chunkEvents
	b.insert(&b.live, liveChunks, index, &chunk{})
	b.chunks[index].add(frame)
	b.last++
	if !b.waking {
		b.waking = true
		time.AfterFunc(wakeDelay, b.wake)
	}
	return nil
}

func (b *buffer) wake() {
	b.mu.Lock()
	defer b.mu.Unlock()
	close(b.grown)
	b.grown, b.waking = make(chan struct{}), false
}

func (b *buffer) addHistory(index uint64, c *chunk) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.insert(&b.history, historyChunks, index, c)
}

// insert adds a chunk unless it exists, and evicts the oldest of a full queue. The caller holds the lock.
func (b *buffer) insert(queue *[]uint64, limit int, index uint64, c *chunk) {
	if b.chunks[index] != nil {
		return
	}
	if len(*queue) == limit {
		delete(b.chunks, (*queue)[0])
		*queue = slices.Delete(*queue, 0, 1)
	}
	b.chunks[index], *queue = c, append(*queue, index)
}

// read is chunk.read for a number below the newest. It returns no events if their chunk is not in memory.
func (b *buffer) read(after uint64) (text []byte, events int) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	if c := b.chunks[after/chunkEvents]; c != nil {
		return c.read(after)
	}
	return nil, 0
}
