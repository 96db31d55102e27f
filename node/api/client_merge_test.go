package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/tx"
)

// gated is a backend that holds submissions until its gate opens, and counts them.
type gated struct {
	*solo
	gate  chan struct{}
	calls atomic.Int32
}

func (g *gated) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	g.calls.Add(1)
	select {
	case <-g.gate:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return g.solo.Submit(ctx, raws)
}

// congested returns a client with all its direct calls in flight, so that submissions queue until the test flushes them.
func congested(t *testing.T) (*gated, *Client) {
	g := &gated{solo: newSolo(t, 1), gate: make(chan struct{})}
	return g, congest(newClient(t, ClientConfig{Addresses: []string{start(t, g, Config{}).Address()}, Domain: g.domain()}))
}

func congest(c *Client) *Client {
	c.merger.direct = directCalls
	c.merger.after = func(time.Duration, func()) *time.Timer { return time.NewTimer(time.Hour) }
	return c
}

func flush(c *Client) {
	c.merger.mu.Lock()
	defer c.merger.mu.Unlock()
	c.merger.flush()
}

func awaitTrue(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("waited in vain for ", what)
		}
	}
}

func awaitQueued(t *testing.T, c *Client, n int) {
	t.Helper()
	awaitTrue(t, "the queue", func() bool {
		c.merger.mu.Lock()
		defer c.merger.mu.Unlock()
		return len(c.merger.queue) == n
	})
}

func TestConcurrentSubmissionsShareACall(t *testing.T) {
	const callers = 40
	for _, forged := range []bool{false, true} {
		t.Run(fmt.Sprint("one is forged: ", forged), func(t *testing.T) {
			g, c := congested(t)
			close(g.gate)
			var wg sync.WaitGroup
			for i := range callers {
				references := []string{fmt.Sprint("a", i), fmt.Sprint("b", i)}
				raws := [][]byte{g.sign(t, "bank", references[0], deposit("e00", 1)), g.sign(t, "bank", references[1], deposit("e00", 1))}
				bad := forged && i == 7
				if bad {
					raws[1][len(raws[1])-1] ^= 1
				}
				wg.Go(func() {
					receipts, err := c.Submit(t.Context(), raws)
					if bad {
						if r, ok := errors.AsType[*tx.Rejection](err); !ok || r.Reason != tx.BadSignature || !errors.Is(err, ErrWithoutEffect) {
							t.Errorf("the forged transaction: %v", err)
						}
						return
					}
					if err != nil || len(receipts) != 2 {
						t.Errorf("caller %d: %v, %v", i, receipts, err)
						return
					}
					for k, r := range receipts {
						if r.Reference != references[k] || r.Reason != tx.Accepted {
							t.Errorf("caller %d got %+v", i, r)
						}
					}
				})
			}
			awaitQueued(t, c, callers)
			flush(c)
			wg.Wait()
			if calls := g.calls.Load(); !forged && calls >= callers {
				t.Errorf("%d callers made %d calls", callers, calls)
			}
		})
	}
}

func TestLeavingAMergedSubmission(t *testing.T) {
	g, c := congested(t)
	submit := func(reference string) (context.CancelFunc, chan error) {
		ctx, cancel := context.WithCancel(t.Context())
		raw, failed := g.sign(t, "bank", reference, deposit("e00", 1)), make(chan error, 1)
		go func() {
			_, err := c.Submit(ctx, [][]byte{raw})
			failed <- err
		}()
		return cancel, failed
	}
	leaveEarly, early := submit("early")
	leaveLate, late := submit("late")
	_, stays := submit("stays")
	awaitQueued(t, c, 3)
	leaveEarly()
	if err := <-early; !errors.Is(err, ErrWithoutEffect) || !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled in the queue: %v", err)
	}
	flush(c)
	awaitTrue(t, "the merged call", func() bool { return g.calls.Load() > 0 })
	leaveLate()
	if err := <-late; !errors.Is(err, ErrUnknownOutcome) {
		t.Errorf("cancelled in flight: %v", err)
	}
	close(g.gate)
	if err := <-stays; err != nil {
		t.Errorf("the caller that stayed: %v", err)
	}
	// Another transaction may use the reference, so the one that left the queue was never sent.
	g.must(t, "bank", "early", deposit("e00", 2))
}

func TestACallThatHangsHoldsNobodyUp(t *testing.T) {
	g, c := congested(t)
	close(g.gate)
	c.merger.after = time.AfterFunc
	if _, err := c.Submit(t.Context(), [][]byte{g.sign(t, "bank", "d", deposit("e00", 1))}); err != nil {
		t.Error(err)
	}
}

// scripted is a merger whose timers fire when the test says so.
type scripted struct {
	merger
	t      *testing.T
	calls  []int // the number of submissions in each merged call
	timers map[time.Duration]func()
}

func newScripted(t *testing.T) *scripted {
	s := &scripted{t: t, timers: map[time.Duration]func(){}}
	s.send = func(batch []*queued) { s.calls = append(s.calls, len(batch)) }
	s.after = func(d time.Duration, f func()) *time.Timer {
		s.timers[d] = f
		return time.NewTimer(time.Hour)
	}
	return s
}

// submit enters submissions of a size, and returns how many went by themselves.
func (s *scripted) submit(n, size int) (direct int) {
	for range n {
		if s.enter(s.t.Context(), [][]byte{{1}}, size) == nil {
			direct++
		}
	}
	return direct
}

func (s *scripted) sent(when string, want ...int) {
	s.t.Helper()
	if !slices.Equal(s.calls, want) {
		s.t.Errorf("%s: calls of %v submissions, want %v", when, s.calls, want)
	}
	s.calls = nil
}

func TestAFullCallLeavesAtOnce(t *testing.T) {
	for size, full := range map[int]int{1: fullTransactions, smallBytes: fullBytes / smallBytes} {
		s := newScripted(t)
		s.submit(directCalls+2*full+1, size)
		s.sent("the queue fills twice", full, full)
		s.timers[longestWait]()
		s.sent("the rest has waited", 1)
	}
}

func TestTheNextCallWaitsForReturningCallers(t *testing.T) {
	s := newScripted(t)
	if direct := s.submit(20, 1); direct != directCalls {
		t.Fatalf("%d submissions went by themselves", direct)
	}
	s.directEnded()
	s.sent("a direct call ends")
	s.submit(1, 1)
	s.sent("its caller returns", 17)
	for range directCalls - 1 {
		s.directEnded()
		s.submit(1, 1)
	}
	s.timers[longestWait]() // of this wait
	s.sent("the others have waited", 3)
	late := s.timers[longestWait]
	s.mergedEnded(3)
	s.submit(3, 1)
	late()
	s.sent("a call is still in flight")
	s.mergedEnded(17)
	s.submit(16, 1)
	s.sent("one caller is missing")
	s.submit(1, 1)
	s.sent("all have returned", 20)

	s.mergedEnded(20)
	s.submit(5, 1)
	s.timers[returnWait]()
	s.sent("only some return", 5)
	s.mergedEnded(5)
	s.timers[returnWait]()
	if s.sent("nobody returns"); s.submit(1, 1) != 1 {
		t.Error("a lone submission was queued")
	}
}
