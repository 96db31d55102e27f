package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/metadata"

	"carbonledger/tx"
)

// A gRPC call and a block each cost the validators far more than one transaction in them. A client therefore sends only
// a few small submissions by themselves at a time. Further ones wait until a call ends, and then share one call. While
// that is in flight, the next ones gather. A full call leaves at once.
const (
	directCalls = 4
	// longestWait is how long submissions wait for a call at most, so that one call that hangs delays no other for long.
	longestWait = time.Second
	// A submission up to this size is merged. A larger one is worth its own call.
	smallTransactions, smallBytes = 64, 32 << 10
	// A merged call is full at this size.
	fullTransactions, fullBytes = 256, 128 << 10
)

// merger holds the submissions of one client that wait for a call.
type merger struct {
	mu sync.Mutex
	// direct and merged count the calls in flight that submissions wait for.
	direct, merged int
	queue          []*queued
	// The size of the queue.
	transactions, bytes int
}

// queued is a submission that waits for a merged call.
type queued struct {
	raws [][]byte
	size int
	// done receives the one result of the merged call.
	done chan mergedResult
}

type mergedResult struct {
	receipts []tx.Receipt
	err      error
}

// Submit commits transactions in the given order, with one receipt each. It sends the same bytes to one node after the
// other until ctx ends, or for 30 seconds where ctx has no deadline. Its error is ErrUnknownOutcome as soon as one attempt
// may have had an effect, and else ErrWithoutEffect; it also wraps the *tx.Rejection of a transaction that no block takes.
//
// Concurrent calls are merged into few requests, so share one Client among goroutines. Each caller gets its own receipts
// and its own error. See ClientConfig.NoMerging.
func (c *Client) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	ctx, cancel := patient(ctx, patience)
	defer cancel()
	size := 0
	for _, raw := range raws {
		size += len(raw)
	}
	_, ownMetadata := metadata.FromOutgoingContext(ctx)
	if c.cfg.NoMerging || ownMetadata || ctx.Err() != nil || len(raws) == 0 || len(raws) > smallTransactions || size > smallBytes {
		return c.submit(ctx, 0, raws)
	}
	q, full := c.merger.enter(raws, size)
	if q == nil {
		defer c.holdUp(&c.merger.direct)()
		return c.submit(ctx, 0, raws)
	}
	if full != nil {
		go c.submitMerged(full)
	}
	select {
	case r := <-q.done:
		if r.err == nil {
			return r.receipts, nil
		}
		return c.submitAgain(ctx, raws, r.err)
	case <-ctx.Done():
		if c.merger.withdraw(q) {
			return nil, fmt.Errorf("%w (%w)", ErrWithoutEffect, ctx.Err())
		}
		return nil, fmt.Errorf("%w (%w)", ErrUnknownOutcome, ctx.Err())
	}
}

// submitAgain submits alone after a merged call failed, because the cause may be another caller's transaction.
// Submission is idempotent, so this also finds the receipts if the merged call had an effect.
func (c *Client) submitAgain(ctx context.Context, raws [][]byte, mergedErr error) ([]tx.Receipt, error) {
	receipts, err := c.submit(ctx, 0, raws)
	if errors.Is(err, ErrWithoutEffect) && errors.Is(mergedErr, ErrUnknownOutcome) {
		return nil, mergedErr
	}
	return receipts, err
}

// enter returns nil if the submission goes by itself. Otherwise it queues a copy, because the caller may leave before it is
// sent. If that fills a call, the caller must send it.
func (m *merger) enter(raws [][]byte, size int) (q *queued, full []*queued) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.direct < directCalls && m.merged == 0 {
		m.direct++
		return nil, nil
	}
	q = &queued{raws: make([][]byte, len(raws)), size: size, done: make(chan mergedResult, 1)}
	for i, raw := range raws {
		q.raws[i] = bytes.Clone(raw)
	}
	m.queue, m.transactions, m.bytes = append(m.queue, q), m.transactions+len(raws), m.bytes+size
	if m.transactions >= fullTransactions || m.bytes >= fullBytes {
		full = m.take()
	}
	return q, full
}

// take turns the queue into a merged call. The caller holds the mutex.
func (m *merger) take() []*queued {
	batch := m.queue
	m.queue, m.transactions, m.bytes = nil, 0, 0
	m.merged++
	return batch
}

// withdraw removes a submission from the queue, and reports whether it was still there, and so was never sent.
func (m *merger) withdraw(q *queued) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	i := slices.Index(m.queue, q)
	if i >= 0 {
		m.queue, m.transactions, m.bytes = slices.Delete(m.queue, i, i+1), m.transactions-len(q.raws), m.bytes-q.size
	}
	return i >= 0
}

// leave takes a call off its counter, and returns the submissions that are to be sent now.
func (m *merger) leave(counter *int) []*queued {
	m.mu.Lock()
	defer m.mu.Unlock()
	if *counter--; len(m.queue) == 0 || m.merged > 0 {
		return nil // the last merged call to end takes the queue, unless it fills up before
	}
	return m.take()
}

// holdUp returns the function that ends the wait for a call. After longestWait it ends by itself.
func (c *Client) holdUp(counter *int) (release func()) {
	leave := func() {
		if batch := c.merger.leave(counter); batch != nil {
			go c.submitMerged(batch)
		}
	}
	timer := time.AfterFunc(longestWait, leave)
	return func() {
		if timer.Stop() {
			leave()
		}
	}
}

// submitMerged tries each node once. Further attempts are up to the callers, who have their own deadlines.
func (c *Client) submitMerged(batch []*queued) {
	defer c.holdUp(&c.merger.merged)()
	var raws [][]byte
	for _, q := range batch {
		raws = append(raws, q.raws...)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	receipts, err := c.submit(ctx, 1, raws)
	for _, q := range batch {
		r := mergedResult{err: err}
		if n := len(q.raws); err == nil {
			r.receipts, receipts = receipts[:n:n], receipts[n:]
		}
		q.done <- r
	}
}
