package relay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

const (
	checkInterval = 2 * time.Second
	// outageTimeout is longer than an election and a failover, which readers should not notice.
	outageTimeout = 15 * time.Second
)

// subscription is the upstream stream with its events. An outage or a recovery ends it and its readers' streams. The next
// one starts empty, because a forced recovery may have replaced the newest events.
type subscription struct {
	ctx      context.Context
	upstream Upstream
	buffer   *buffer
	history  *batcher[uint64, *chunk]
}

// subscribe returns the current subscription, and starts one if there is none.
func (r *Relay) subscribe(ctx context.Context) (*subscription, error) {
	r.mu.Lock()
	s := r.current
	r.mu.Unlock()
	if s != nil && s.ctx.Err() == nil {
		return s, nil
	}
	position, err := r.position(ctx)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.current == s {
		r.current = r.start(position)
	}
	return r.current, nil
}

func (r *Relay) start(position uint64) *subscription {
	r.log.Info("relaying the market feed", "position", position, "max_readers", r.capacity)
	ctx, end := context.WithCancelCause(r.ctx)
	s := &subscription{ctx, r.upstream, newBuffer(position), newBatcher[uint64, *chunk](ctx, historyInterval)}
	s.history.immutable = true
	after, _ := s.buffer.newest()
	go func() {
		end(r.upstream.Follow(ctx, &marketdata.MarketFeedRequest{After: after}, s.buffer.add))
	}()
	go func() {
		if end(r.watch(s)); r.ctx.Err() == nil {
			r.log.Warn("lost the market feed and disconnected its readers", "error", context.Cause(ctx))
		}
	}()
	return s
}

// watch returns when a subscription has ended, or has been silent for too long without a validator confirming that
// there is nothing new. Heartbeats would otherwise make an outage look like a quiet market.
func (r *Relay) watch(s *subscription) error {
	confirmed := time.Now()
	seen, _ := s.buffer.newest()
	refounding := r.upstream.Refounding()
	for sleep(s.ctx, checkInterval) == nil {
		position, err := r.position(s.ctx)
		if r.upstream.Refounding() != refounding {
			return errors.New("a forced recovery may have replaced the newest events")
		}
		if newest, _ := s.buffer.newest(); newest > seen || err == nil && position == newest {
			seen, confirmed = newest, time.Now()
		} else if time.Since(confirmed) >= outageTimeout {
			return cmp.Or(err, fmt.Errorf("the stream is at event %d, but the validators are at %d", newest, position))
		}
	}
	return nil
}

// read returns some of the events after a number, and how many: none only if the reader has the newest.
func (s *subscription) read(ctx context.Context, after uint64) (text []byte, events int, err error) {
	if newest, _ := s.buffer.newest(); after >= newest {
		return nil, 0, nil
	}
	if text, events = s.buffer.read(after); events > 0 {
		return text, events, nil
	}
	index := after / chunkEvents
	c, err := s.history.do(ctx, index, func(ctx context.Context) (*chunk, error) { return s.fetch(ctx, index) })
	if err != nil {
		return nil, 0, err
	}
	text, events = c.read(after)
	return text, events, nil
}

var errChunkFull = errors.New("the chunk is full")

// fetch reads an old chunk into the buffer. It encodes afterwards, because the validator keeps sending until the
// stream is cancelled.
func (s *subscription) fetch(ctx context.Context, index uint64) (*chunk, error) {
	var events []*tx.MarketEvent
	err := s.upstream.Follow(ctx, &marketdata.MarketFeedRequest{After: index * chunkEvents, Once: true}, func(e *tx.MarketEvent) error {
		if events = append(events, e); len(events) == chunkEvents {
			return errChunkFull
		}
		return nil
	})
	if !errors.Is(err, errChunkFull) {
		return nil, cmp.Or(err, io.ErrUnexpectedEOF)
	}
	c := &chunk{}
	for _, e := range events {
		frame, err := encode(e)
		if err != nil {
			return nil, err
		}
		c.add(frame)
	}
	s.buffer.addHistory(index, c)
	return c, nil
}
