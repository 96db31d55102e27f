package consensus

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// lifecycle runs the goroutines of a node, and records why the node has stopped or does not take part yet.
type lifecycle struct {
	cfg *Config

	// ctx ends when the node shuts down or is superseded.
	ctx    context.Context
	cancel context.CancelFunc
	// startMu orders run and stop, so that no goroutine starts after the stop.
	startMu sync.Mutex
	work    sync.WaitGroup

	failOnce sync.Once
	// done is closed when the node has failed or is shutting down; err is the cause.
	done chan struct{}
	err  error

	// proposingStopped is set once this node must not propose blocks or stand for election any more.
	proposingStopped atomic.Bool
	// superseded describes the forced recovery that replaced this validator; nil if there was none.
	superseded atomic.Pointer[string]
	// problem explains why Raft has not started; nil or empty once it has.
	problem atomic.Pointer[string]
}

func newLifecycle(cfg *Config) *lifecycle {
	ctx, cancel := context.WithCancel(context.Background())
	return &lifecycle{cfg: cfg, ctx: ctx, cancel: cancel, done: make(chan struct{})}
}

// run calls f in a new goroutine, with a context that is cancelled when the node stops. It returns false, without
// calling f, if the node is already stopping.
func (lc *lifecycle) run(f func(context.Context)) bool {
	lc.startMu.Lock()
	defer lc.startMu.Unlock()
	if lc.ctx.Err() != nil {
		return false
	}
	lc.work.Go(func() { f(lc.ctx) })
	return true
}

// stop cancels the goroutines, and makes run refuse new ones. It does not wait for them.
func (lc *lifecycle) stop() {
	lc.startMu.Lock()
	defer lc.startMu.Unlock()
	lc.cancel()
}

// fail marks the node as permanently stopped, with err as the cause. Only the first call has an effect.
func (lc *lifecycle) fail(err error) {
	lc.failOnce.Do(func() {
		lc.err = err
		if errors.Is(err, ErrStopping) {
			lc.cfg.Logger.Debug("consensus: stopping", "node", lc.cfg.Name)
		} else {
			lc.cfg.Logger.Error("consensus: stopping", "node", lc.cfg.Name, "error", err)
		}
		lc.proposingStopped.Store(true)
		close(lc.done)
	})
}

// failure returns the error with which the node stopped, or nil if it has not stopped.
func (lc *lifecycle) failure() error {
	select {
	case <-lc.done:
		return lc.err
	default:
		return nil
	}
}

func (lc *lifecycle) setProblem(text string) { lc.problem.Store(&text) }

var errRetired = errors.New("consensus: this node no longer takes part")

// supersede records that a forced recovery, described by how, has replaced this validator.
func (lc *lifecycle) supersede(how string) {
	lc.superseded.Store(&how)
	lc.setProblem(how)
}

// checkSuperseded returns an ErrSuperseded if a forced recovery has replaced this validator, and nil otherwise.
func (lc *lifecycle) checkSuperseded() error {
	if how := lc.superseded.Load(); how != nil {
		return fmt.Errorf("%w: %s", ErrSuperseded, *how)
	}
	return nil
}

// pause sleeps for length and returns true, or returns false as soon as ctx ends.
func pause(ctx context.Context, length time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(length):
		return true
	}
}

// waitUntil polls a condition for a limited time, and reports whether it came true.
func waitUntil(ctx context.Context, limit time.Duration, holds func() bool) bool {
	for began := time.Now(); !holds(); {
		if time.Since(began) >= limit || !pause(ctx, 2*time.Millisecond) {
			return false
		}
	}
	return true
}

// nudge sends a wake-up signal on c, which has a buffer of one. It does not block if a signal is already pending.
func nudge(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
