package consensus

import (
	"context"
	"sync"
	"sync/atomic"
)

// lifecycle runs the goroutines of a node, and records why the node has stopped or does not take part yet.
type lifecycle struct {
	cfg *Config

	// ctx ends when the node shuts down or is superseded.
	ctx    context.Context
	cancel context.CancelFunc
	// beginning orders run and stop, so that no goroutine starts after the stop.
	beginning sync.Mutex
	work      sync.WaitGroup

	failOnce sync.Once
	// done is closed when the node has failed; err is the cause.
	done chan struct{}
	err  error

	// stoppedProposing is set once this node must not propose blocks or stand for election any more.
	stoppedProposing atomic.Bool
	// superseded describes the forced recovery that replaced this validator; nil if there was none.
	superseded atomic.Pointer[string]
	// problem explains why Raft has not started; nil or empty once it has.
	problem atomic.Pointer[string]
}

func newLifecycle(cfg *Config) *lifecycle {
	ctx, cancel := context.WithCancel(context.Background())
	return &lifecycle{cfg: cfg, ctx: ctx, cancel: cancel, done: make(chan struct{})}
}

// stop cancels the goroutines, and makes run refuse new ones. It does not wait for them.
func (lc *lifecycle) stop() {
	lc.beginning.Lock()
	defer lc.beginning.Unlock()
	lc.cancel()
}
