package api

import (
	"context"
	"time"

	"google.golang.org/grpc"
)

// bounded ends after the longest wait, and a tenth before the caller's time is
// over, so that a node that waits in vain can say for what.
func bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	wait := maxWait
	if deadline, ok := ctx.Deadline(); ok {
		left := time.Until(deadline)
		wait = min(wait, left-min(left/10, 200*time.Millisecond))
	}
	return context.WithTimeout(ctx, wait)
}

// view opens the state at minHeight or later, for an answer: what it shows is at as many
// sites as the ledger asks for, so that no fire takes it back.
func (s *Server) view(ctx context.Context, minHeight uint64) (View, error) {
	v, err := s.open(ctx, minHeight)
	if err != nil {
		return nil, err
	}
	if countWork(ctx, v); unsettled(ctx) {
		return v, nil
	}
	waiting, cancel := bounded(ctx)
	defer cancel()
	height := v.Head().Height
	if err := s.backend.WaitSites(waiting, height); err != nil {
		return nil, first(viewFailure(ctx, err, height, minHeight), v.Close())
	}
	return v, nil
}

// unsettled requests are answered from the newest state as it is. Replicas are compared when
// they differ, and no other site may agree then. And entries that a checkpoint has published
// ask for nothing but the right to read them; they come by HTTP.
func unsettled(ctx context.Context) bool {
	method, isCall := grpc.Method(ctx)
	return !isCall || method == fullName("CompareReplica")
}

// open opens the state at minHeight or later.
func (s *Server) open(ctx context.Context, minHeight uint64) (View, error) {
	opening, cancel := bounded(ctx)
	defer cancel()
	v, err := s.backend.View(opening, 0)
	if err != nil {
		return nil, viewFailure(ctx, err, s.backend.Status().Head.Height, minHeight)
	}
	if v.Head().Height >= minHeight {
		return v, nil
	}
	// A view that waits would hold what later blocks replace.
	if err := v.Close(); err != nil {
		return nil, broken(err)
	}
	if err := s.reach(ctx, minHeight); err != nil {
		return nil, err
	}
	if v, err = s.backend.View(opening, minHeight); err != nil {
		return nil, viewFailure(ctx, err, s.backend.Status().Head.Height, minHeight)
	}
	return v, nil
}

// reach waits for a height, among those that wait and not among those that
// work.
func (s *Server) reach(ctx context.Context, height uint64) error {
	if have := s.known(); height > have && height-have > farAhead {
		return tooFar(have, height)
	}
	c := callOf(ctx)
	if !s.waits.Try(c.who, 1) {
		return crowded("requests that wait for a height")
	}
	defer s.waits.Give(c.who, 1)
	until, cancel := s.untilStop(ctx)
	defer cancel()
	waiting, cancel := bounded(until)
	defer cancel()
	worked := c.working // a stream of blocks does not
	c.rest()
	if err := s.backend.WaitHeight(waiting, height); err != nil {
		return s.endedOr(ctx, viewFailure(ctx, err, s.backend.Status().Head.Height, height))
	}
	if worked {
		return c.work(ctx)
	}
	return nil
}

// known is the newest height that this node or a peer that it hears has.
func (s *Server) known() uint64 {
	status := s.backend.Status()
	height := status.Head.Height
	for i := range status.Peers {
		height = max(height, status.Peers[i].Height)
	}
	return height
}

// look runs one query on a view, which it closes even if the query panics: an
// open view would keep the node from restoring and from stopping.
func look[T any](ctx context.Context, s *Server, minHeight uint64, query func(View, uint64) (*T, error)) (out *T, err error) {
	v, err := s.view(ctx, minHeight)
	if err != nil {
		return nil, err
	}
	defer func() {
		callOf(ctx).endTurn() // a proof goes on to wait for other validators
		if closed := v.Close(); err == nil && closed != nil {
			out, err = nil, broken(closed)
		}
	}()
	if out, err = query(v, v.Head().Height); err != nil {
		return nil, broken(err)
	}
	return out, nil
}
