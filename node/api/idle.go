package api

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"time"
)

// Most blocks have no event for most parties. Idle private streams therefore do not read after each block: one
// goroutine looks up all their ends in one view, and wakes those that have something to do.

const (
	// rightsPerPass is about how many idle streams have their rights checked after a block, in turns. That only frees
	// their places: every read checks the rights itself.
	rightsPerPass = 256
	// idleRest is the pause after a pass as a multiple of its duration, which bounds it to a fifth of a core.
	idleRest, longestIdleRest = 4, time.Second
)

type idleStreams struct {
	mu      sync.Mutex
	waiting map[*idleStream]struct{}
	added   int
	// interrupt ends the watcher's wait for the block after height. It is nil while no watcher runs.
	interrupt context.CancelFunc
	height    uint64
}

type idleStream struct {
	subscription
	// height is the newest at which the stream is known to have no event.
	height uint64
	turn   int
	wake   chan error
}

// awaitEvent returns when a stream that has read everything at a height should read again.
func (s *Server) awaitEvent(ctx context.Context, sub *subscription, height uint64) error {
	idle := &s.idle
	idle.mu.Lock()
	w := &idleStream{subscription: *sub, height: height, turn: idle.added, wake: make(chan error, 1)}
	if idle.added++; idle.interrupt == nil {
		idle.waiting, idle.interrupt = map[*idleStream]struct{}{}, func() {}
		go s.watchIdle()
	} else if height < idle.height {
		idle.interrupt()
	}
	idle.waiting[w] = struct{}{}
	idle.mu.Unlock()
	select {
	case err := <-w.wake:
		return err
	case <-ctx.Done():
		idle.release(w, nil)
		return ctx.Err()
	}
}

// release removes a stream and wakes it.
func (idle *idleStreams) release(w *idleStream, err error) {
	idle.mu.Lock()
	defer idle.mu.Unlock()
	if _, waits := idle.waiting[w]; waits {
		delete(idle.waiting, w)
		if w.wake <- err; len(idle.waiting) == 0 {
			idle.interrupt()
		}
	}
}

func (idle *idleStreams) all() []*idleStream {
	idle.mu.Lock()
	defer idle.mu.Unlock()
	return slices.Collect(maps.Keys(idle.waiting))
}

// oldest returns the lowest height of the waiting streams. If there are none, the watcher must end.
func (idle *idleStreams) oldest(interrupt context.CancelFunc) (height uint64, waiting bool) {
	idle.mu.Lock()
	defer idle.mu.Unlock()
	idle.height, idle.interrupt = math.MaxUint64, nil
	for w := range idle.waiting {
		idle.height, idle.interrupt = min(idle.height, w.height), interrupt
	}
	return idle.height, idle.interrupt != nil
}

// watchIdle runs for as long as streams wait.
func (s *Server) watchIdle() {
	for pass := 0; ; pass++ {
		ctx, interrupt := context.WithCancel(context.Background())
		height, waiting := s.idle.oldest(interrupt)
		if !waiting {
			interrupt()
			return
		}
		var took time.Duration
		err := s.backend.WaitHeight(ctx, height+1)
		if err == nil {
			took, err = s.wakeDue(ctx, pass)
		}
		if err != nil && ctx.Err() == nil {
			for _, w := range s.idle.all() {
				s.idle.release(w, err)
			}
		}
		interrupt()
		select {
		case <-time.After(min(idleRest*took, longestIdleRest)):
		case <-s.stopping.Done():
		}
	}
}

// wakeDue wakes the streams that have a new event or an error to report, and returns how long their lookups took.
func (s *Server) wakeDue(ctx context.Context, pass int) (_ time.Duration, err error) {
	defer s.survive("idle streams", &err)
	streams := s.idle.all()
	v, err := s.backend.View(ctx, 0)
	if err != nil {
		return 0, err
	}
	defer func() { err = first(err, v.Close()) }()
	began, height, turns := time.Now(), v.Head().Height, len(streams)/rightsPerPass+1
	for _, w := range streams {
		if w.height >= height {
			continue
		}
		w.height = height
		newest, err := w.newest(v)
		if err == nil && (w.turn+pass)%turns == 0 {
			_, err = w.authorize(v)
			v.Only(nil) // the view is shared
			if markets, ok := v.(marketView); ok {
				markets.AlsoInstruments(nil)
			}
		}
		if err != nil || newest > w.after {
			s.idle.release(w, nil)
		}
	}
	return time.Since(began), nil
}
