package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/internal/protection"
	"carbonledger/tx"
)

// A gRPC call and a block each cost the validators far more than one transaction in them. A client therefore sends only
// a few small submissions by themselves at a time. Further ones wait until a call ends, and then share one call. While
// that is in flight, the next ones gather. A full call leaves at once.
//
// Callers that have just got their receipts usually submit again at once, so the next call waits briefly for them.
// Otherwise they would always miss it, and spend half their time in the queue.
const (
	directCalls = 4
	// longestWait bounds the latency that merging adds, for example behind a call that hangs or crosses the country.
	longestWait = 40 * time.Millisecond
	// returnWait is how long the next call waits for the callers of one that has ended.
	returnWait = time.Millisecond
	// leastPatience is what must be left until a caller's deadline. With less, waiting could decide its outcome.
	leastPatience = 250 * time.Millisecond
	// A submission up to this size is merged. A larger one is worth its own call.
	smallTransactions, smallBytes = 64, 32 << 10
	// A merged call is full at this size.
	fullTransactions, fullBytes = 256, 128 << 10
)

// merger holds the submissions of one client that wait for a call.
type merger struct {
	// send starts a merged call and does not wait for it. The call ends with mergedEnded.
	send func([]*queued)
	// after is time.AfterFunc, except in tests.
	after func(time.Duration, func()) *time.Timer

	mu sync.Mutex
	// direct and merged count the calls in flight.
	direct, merged int
	queue          []*queued
	// The size of the queue.
	transactions, bytes int
	// returning is the number of callers that the next call waits for.
	returning int
	// timers end the wait of the queue. round counts the ended waits, so that a late timer does nothing.
	timers []*time.Timer
	round  int
}

// queued is a submission that waits for a merged call.
type queued struct {
	ctx  context.Context
	raws [][]byte
	size int
	// done receives the one result of the merged call.
	done chan mergedResult
}

type mergedResult struct {
	receipts []Answer
	err      error
}

// Submit commits transactions in the given order, with one receipt each. It sends the same bytes to one node after the
// other until ctx ends, or for 30 seconds where ctx has no deadline. Its error is ErrUnknownOutcome as soon as one attempt
// may have had an effect, and else ErrWithoutEffect; it also wraps the *tx.Rejection of a transaction that no block takes.
//
// Concurrent calls are merged into few requests, so share one Client among goroutines. Each caller gets its own receipts
// and its own error. See ClientConfig.NoMerging.
func (c *Client) Submit(ctx context.Context, raws [][]byte) (receipts []tx.Receipt, err error) {
	answers, err := c.SubmitDetailed(ctx, raws)
	for i := range answers {
		receipts = append(receipts, answers[i].Receipt)
	}
	return receipts, err
}

// SubmitDetailed is Submit for a caller that must know whether it booked a transaction or found it booked.
func (c *Client) SubmitDetailed(ctx context.Context, raws [][]byte) ([]Answer, error) {
	ctx, cancel := patient(ctx, patience)
	defer cancel()
	size := 0
	for _, raw := range raws {
		size += len(raw)
	}
	_, ownMetadata := metadata.FromOutgoingContext(ctx)
	if c.cfg.NoMerging || ownMetadata || hurried(ctx) || len(raws) == 0 || len(raws) > smallTransactions || size > smallBytes ||
		protection.Is(raws[0]) {
		return c.submit(ctx, raws, nil)
	}
	q := c.merger.enter(ctx, raws, size)
	if q == nil {
		defer c.merger.directEnded()
		return c.submit(ctx, raws, nil)
	}
	var r mergedResult
	select {
	case r = <-q.done:
	case <-ctx.Done():
		switch {
		case c.merger.withdraw(q):
			return nil, fmt.Errorf("%w (%w)", ErrWithoutEffect, ctx.Err())
		case errors.Is(ctx.Err(), context.Canceled):
			return nil, fmt.Errorf("%w (%w)", ErrUnknownOutcome, ctx.Err())
		}
		r = <-q.done // the call's deadline has passed too
	}
	if r.err == nil {
		return r.receipts, nil
	}
	return c.submitAgain(ctx, raws, r.err)
}

// hurried reports whether a context with a deadline has ended or is about to.
func hurried(ctx context.Context) bool {
	deadline, _ := ctx.Deadline()
	return ctx.Err() != nil || time.Until(deadline) < leastPatience
}

// submitAgain submits alone after a merged call failed, because the cause may be another caller's transaction.
// Submission is idempotent, so this also finds the receipts if the merged call had an effect.
func (c *Client) submitAgain(ctx context.Context, raws [][]byte, mergedErr error) ([]Answer, error) {
	if hurried(ctx) && errors.Is(mergedErr, ErrWithoutEffect) && status.Code(mergedErr) == codes.Unavailable {
		return nil, mergedErr // no node takes anything, and an attempt that times out would make the outcome unknown
	}
	receipts, err := c.submit(ctx, raws, nil)
	if errors.Is(err, ErrWithoutEffect) && errors.Is(mergedErr, ErrUnknownOutcome) {
		return nil, mergedErr
	}
	for i := range receipts {
		receipts[i].Retried = receipts[i].Retried || errors.Is(mergedErr, ErrUnknownOutcome)
	}
	return receipts, err
}

// enter returns nil if the submission goes by itself. Otherwise it queues a copy, because the caller may leave before it is
// sent.
func (m *merger) enter(ctx context.Context, raws [][]byte, size int) *queued {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.direct < directCalls && m.merged == 0 && m.returning == 0 {
		m.direct++
		return nil
	}
	q := &queued{ctx: ctx, raws: make([][]byte, len(raws)), size: size, done: make(chan mergedResult, 1)}
	for i, raw := range raws {
		q.raws[i] = bytes.Clone(raw)
	}
	m.queue, m.transactions, m.bytes = append(m.queue, q), m.transactions+len(raws), m.bytes+size
	lastToReturn := m.returning == 1
	m.returning = max(0, m.returning-1)
	switch {
	case lastToReturn || m.transactions >= fullTransactions || m.bytes >= fullBytes:
		m.flush()
	case len(m.timers) == 0:
		m.flushAfter(longestWait)
	}
	return q
}

// flush ends the wait and sends the queue, if there is one. The caller holds the mutex.
func (m *merger) flush() {
	for _, t := range m.timers {
		t.Stop()
	}
	m.timers, m.returning, m.round = m.timers[:0], 0, m.round+1
	if len(m.queue) > 0 {
		m.merged++
		m.send(m.queue)
		m.queue, m.transactions, m.bytes = nil, 0, 0
	}
}

// flushAfter ends the current wait after d at the latest. The caller holds the mutex.
func (m *merger) flushAfter(d time.Duration) {
	round := m.round
	m.timers = append(m.timers, m.after(d, func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.round == round {
			m.flush()
		}
	}))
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

// directEnded reports the end of a call for which enter returned nil.
func (m *merger) directEnded() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.direct--; len(m.queue) > 0 {
		m.awaitReturn(1)
	}
}

// mergedEnded reports the end of a merged call, before its callers get their results.
func (m *merger) mergedEnded(callers int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.merged--; len(m.queue) > 0 || callers > directCalls {
		m.awaitReturn(callers)
	}
}

// awaitReturn sends the queue once so many callers have joined it. While a merged call is in flight, the queue waits for
// that instead. The caller holds the mutex.
func (m *merger) awaitReturn(callers int) {
	if m.merged == 0 {
		m.returning += callers
		m.flushAfter(returnWait)
	}
}

func (q *queued) left() bool { return q.ctx.Err() != nil }

// mergedContext ends at the earliest deadline of the callers, or when all have left.
func mergedContext(batch []*queued) (context.Context, context.CancelFunc) {
	earliest, _ := batch[0].ctx.Deadline()
	for _, q := range batch {
		if deadline, _ := q.ctx.Deadline(); deadline.Before(earliest) {
			earliest = deadline
		}
	}
	ctx, cancel := context.WithDeadline(context.Background(), earliest)
	go func() {
		defer cancel()
		for _, q := range batch {
			select {
			case <-q.ctx.Done():
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, cancel
}

var errCallerLeft = errors.New("a caller of the merged request has left")

// stoppedAt is the error of a merged call of which only so many transactions were executed.
type stoppedAt int

func (stoppedAt) Error() string { return "an hourly quota was used up during the request" }

// submitMerged tries each node once, for as long as every caller waits. Further attempts are up to the callers.
func (c *Client) submitMerged(batch []*queued) {
	var raws [][]byte
	for _, q := range batch {
		raws = append(raws, q.raws...)
	}
	ctx, cancel := mergedContext(batch)
	defer cancel()
	receipts, err := c.submit(ctx, raws, batch)
	c.merger.mergedEnded(len(batch))
	executed, stopped := errors.AsType[stoppedAt](err)
	from := 0
	for _, q := range batch {
		r, to := mergedResult{err: err}, from+len(q.raws)
		if err == nil {
			r.receipts = receipts[from:to:to]
		} else if stopped && from >= int(executed) {
			r.err = ErrWithoutEffect
		}
		q.done <- r
		from = to
	}
}
