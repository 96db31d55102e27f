package service

import (
	"bytes"
	"io"
	"sync"
	"time"
)

const (
	// queueBytes bounds the output that waits for a stalled reader.
	queueBytes = 1 << 20
	// writeWait is how long Write waits for its own line. While the reader keeps up, a line is therefore written
	// before Write returns, and a crash loses none.
	writeWait = 20 * time.Millisecond
)

// Output is a log destination that never fails and never blocks its caller for long. If the reader stalls, it queues
// up to 1 MiB and then drops whole writes. If the reader is gone, it drops everything. It is safe for concurrent use.
type Output struct {
	to     io.Writer
	onLoss func(dropped int)

	mu      sync.Mutex
	queue   [][]byte
	size    int
	dropped int
	// stalled is set when a Write has given up waiting; until the queue is empty no other one waits.
	stalled bool
	// idle is closed when the queue is empty. It is nil while no goroutine is writing.
	idle chan struct{}
}

// NewOutput wraps a writer. Once the writer works again after a loss, onLoss is called, in a goroutine of its own,
// with the number of writes that were dropped.
func NewOutput(to io.Writer, onLoss func(dropped int)) *Output {
	return &Output{to: to, onLoss: onLoss}
}

// Write always reports success.
func (o *Output) Write(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	o.mu.Lock()
	if o.size > 0 && o.size+len(b) > queueBytes {
		o.dropped++
		o.mu.Unlock()
		return len(b), nil
	}
	o.queue, o.size = append(o.queue, bytes.Clone(b)), o.size+len(b)
	if o.idle == nil {
		o.idle = make(chan struct{})
		go o.drain()
	}
	stalled := o.stalled
	o.mu.Unlock()
	if !stalled && !o.Flush(writeWait) {
		o.mu.Lock()
		o.stalled = o.idle != nil
		o.mu.Unlock()
	}
	return len(b), nil
}

// Flush waits until the queue is empty, and reports whether that happened in time.
func (o *Output) Flush(within time.Duration) bool {
	o.mu.Lock()
	idle := o.idle
	o.mu.Unlock()
	if idle == nil {
		return true
	}
	timer := time.NewTimer(within)
	defer timer.Stop()
	select {
	case <-idle:
		return true
	case <-timer.C:
		return false
	}
}

func (o *Output) drain() {
	o.mu.Lock()
	defer o.mu.Unlock()
	var err error
	for len(o.queue) > 0 {
		line := o.queue[0]
		o.queue[0], o.queue = nil, o.queue[1:]
		o.mu.Unlock()
		_, err = o.to.Write(line)
		o.mu.Lock()
		o.size -= len(line)
		if err != nil {
			o.dropped++
		}
	}
	if err == nil && o.dropped > 0 {
		go o.onLoss(o.dropped)
		o.dropped = 0
	}
	close(o.idle)
	o.idle, o.stalled = nil, false
}
