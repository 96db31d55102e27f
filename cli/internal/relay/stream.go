package relay

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/http"
	"time"

	"carbonledger/internal/feedhttp"
)

const (
	heartbeatInterval = 15 * time.Second
	// lagGrace lets the relay's validator catch up with the one from which a reader has its cursor.
	lagGrace = time.Second
)

// serveFeed sends the feed as server-sent events.
func (r *Relay) serveFeed(w http.ResponseWriter, request *http.Request) error {
	after, once, err := parseCursor(request)
	if err != nil {
		return err
	}
	s, err := r.subscribe(request.Context())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(request.Context())
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	until, err := r.knownEnd(ctx, s, after, once)
	if err != nil {
		return err
	}
	if !once {
		until = math.MaxUint64
	}
	// Fetch old events now, while a failure can still have a status.
	if _, _, err := s.read(ctx, after); err != nil {
		return err
	}
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Accel-Buffering", "no") // for nginx
	if request.Method == http.MethodHead {
		return nil
	}
	if err := s.stream(ctx, w, after, until); err != nil && once {
		setWriteDeadline(w, time.Unix(1, 0)) // aborts the response, which would otherwise look complete
	} else {
		setWriteDeadline(w, time.Now().Add(writeTimeout))
	}
	return nil
}

func parseCursor(request *http.Request) (after uint64, once bool, err error) {
	switch after, once, err = feedhttp.Position(request); {
	case errors.Is(err, feedhttp.ErrCursor):
		err = badCursor.with("%v", err)
	case err != nil:
		err = badRequest.with("%v", err)
	}
	return after, once, err
}

// knownEnd returns the newest event known, and refuses a cursor beyond it. It queries a validator if the cursor is
// ahead of the relay, or if fresh is set.
func (r *Relay) knownEnd(ctx context.Context, s *subscription, after uint64, fresh bool) (uint64, error) {
	end, _ := s.buffer.newest()
	if after <= end && !fresh {
		return end, nil
	}
	for _, delay := range []time.Duration{0, lagGrace} {
		if err := sleep(ctx, delay); err != nil {
			return 0, err
		}
		position, err := r.position(ctx)
		if end = max(end, position); err != nil || after <= end {
			return end, err
		}
	}
	return 0, futureCursor.with("after %d is beyond the newest event, %d: start again from /v1/market/book/{instrument}", after, end)
}

// stream sends the events after a number, at least up to another.
func (s *subscription) stream(ctx context.Context, w http.ResponseWriter, after, until uint64) error {
	heartbeat := time.NewTicker(heartbeatInterval)
	defer heartbeat.Stop()
	if err := send(w, nil); err != nil {
		return err
	}
	for after < until {
		_, grown := s.buffer.newest() // before reading, so that no wake-up is lost
		text, events, err := s.read(ctx, after)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if events == 0 {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-grown:
				continue
			case <-heartbeat.C:
				text = []byte(":\n\n")
			}
		}
		if err := send(w, text); err != nil {
			return err
		}
		after += uint64(events)
	}
	return nil
}

// send replaces the server's timeout for the whole response with one for this write.
func send(w http.ResponseWriter, text []byte) error {
	setWriteDeadline(w, time.Now().Add(writeTimeout))
	defer setWriteDeadline(w, time.Time{}) // HTTP/2 resets even an idle stream at its deadline
	if _, err := w.Write(text); err != nil {
		return err
	}
	return http.NewResponseController(w).Flush()
}

func setWriteDeadline(w http.ResponseWriter, at time.Time) {
	_ = http.NewResponseController(w).SetWriteDeadline(at) // fails only if the writer is closed or has no deadlines
}
