package audit

import (
	"context"
	"errors"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

const (
	// scrubWait is how long a round waits for a pass that decides whether the copy is intact.
	scrubWait = 10 * time.Second
	// A pass over an intact copy is followed by a pause of scrubPause times its duration, or a day if that is less.
	scrubPause = 1000
	// After a failure the factor is retryPause, and the limit is longestRetry.
	retryPause   = 10
	longestRetry = 10 * time.Minute
)

var errNotHashed = errors.New("audit: its files are still being hashed")

// scrubber hashes a follower's copy at the start, and again from time to time. It does so in the background, so that
// a large copy does not delay new entries.
type scrubber struct {
	// last is the result of the newest pass that has ended.
	last pass
	// running delivers the result of the pass in progress; nil if there is none.
	running chan pass
	due     time.Time
}

type pass struct {
	unchecked []tx.Day
	err       error
	took      time.Duration
}

func (s *scrubber) isDue() bool { return s.running == nil && !time.Now().Before(s.due) }

// start begins a pass over the copy up to a checkpoint.
func (s *scrubber) start(ctx context.Context, h head, p *proof.Policy) {
	result := make(chan pass, 1)
	s.running = result
	go func() {
		var done pass
		began := time.Now()
		if h.note != nil {
			done.unchecked, done.err = VerifyCopy(ctx, h.log, h.note, p)
		}
		done.took = time.Since(began)
		result <- done
	}()
	if s.last.err == nil {
		return
	}
	select {
	case done := <-result:
		s.finish(done)
	case <-time.After(scrubWait):
	case <-ctx.Done():
	}
}

// result returns nil if the newest pass that has ended found the copy intact.
func (s *scrubber) result() error {
	select {
	case done := <-s.running:
		s.finish(done)
	default:
	}
	return s.last.err
}

func (s *scrubber) finish(done pass) {
	pause := min(scrubPause*done.took, 24*time.Hour)
	if done.err != nil {
		pause = min(retryPause*done.took, longestRetry)
	}
	s.last, s.running, s.due = done, nil, time.Now().Add(pause)
}
