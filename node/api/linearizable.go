package api

import (
	"context"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

// A linearizable read waits until the node has executed everything that any validator had executed when it arrived.
// The node then reports its height. Any node that has reached that height has all of it too, so the client's further
// reads can name the height and save the round trip, also after a failover or behind a load balancer.

const (
	// metadataLinearizable is "true" in a request for a linearizable read.
	metadataLinearizable = "carbonledger-linearizable"
	// metadataConfirmed is that height: in the trailer of the read that confirmed it, and in the requests that reuse it.
	metadataConfirmed = "carbonledger-confirmed-height"
	// confirmLeases bounds the wait for a confirmation. A failover takes about 1.3 leases.
	confirmLeases = 2
	// confirmationLifetime ends the reuse of a confirmation in work that takes long, or has waited for a person.
	confirmationLifetime = time.Second
)

// confirmingBackend is a Backend whose replica can be behind others. The reads of any other are always linearizable.
type confirmingBackend interface {
	// WaitCurrent waits until the replica has executed everything that any validator had when the call began.
	WaitCurrent(context.Context) error
	// Height is the replica's newest executed height.
	Height() uint64
}

// wantsLinearizable takes a value that it does not understand for a yes: a no would give a stale answer unnoticed.
func wantsLinearizable(ctx context.Context) bool {
	return slices.ContainsFunc(metadata.ValueFromIncomingContext(ctx, metadataLinearizable), func(value string) bool {
		wanted, err := strconv.ParseBool(value)
		return wanted || err != nil
	})
}

// confirm makes a read linearizable if it asks for that. The caller must hold no place among the requests in progress.
func (s *Server) confirm(ctx context.Context, who holder) error {
	b, replicated := s.backend.(confirmingBackend)
	if !replicated || !wantsLinearizable(ctx) {
		return nil
	}
	if earlier := metadata.ValueFromIncomingContext(ctx, metadataConfirmed); len(earlier) == 1 {
		if height, err := strconv.ParseUint(earlier[0], 10, 64); err == nil && height <= b.Height() {
			return nil
		}
	}
	waiting, cancel := context.WithTimeout(ctx, confirmLeases*s.lease())
	defer cancel()
	waiting, release := bounded(waiting)
	defer release()
	defer context.AfterFunc(s.stopping, cancel)()
	if !s.waits.Take(waiting, who, 1, queueTime) {
		return s.endedOr(ctx, crowded("requests that wait for a height"))
	}
	defer s.waits.Give(who, 1)
	if err := b.WaitCurrent(waiting); err != nil {
		s.log.Debug("linearizable read refused", "error", err) // it may name peers, which not every caller may learn
		return s.endedOr(ctx, notCurrent(s.cfg.Name+" could not confirm with a majority that it is up to date"))
	}
	// It fails only if the caller is gone.
	_ = grpc.SetTrailer(ctx, metadata.Pairs(metadataConfirmed, strconv.FormatUint(b.Height(), 10)))
	return nil
}

// Confirmation lets the queries of one task, such as a command or a web request, share the round trip of a
// linearizable read: see ClientConfig.Linearizable. Each of them sees every receipt from before the task began, and
// not necessarily later ones. A confirmation is reused for one second. The zero value is ready for use, also by
// several clients of one network at once.
type Confirmation struct {
	newest atomic.Pointer[confirmedHeight]
}

type confirmedHeight struct {
	height  string
	expires time.Time
}

type confirmationKey struct{}

// WithConfirmation returns a context whose linearizable reads share c. Use a new Confirmation for each task.
func WithConfirmation(ctx context.Context, c *Confirmation) context.Context {
	return context.WithValue(ctx, confirmationKey{}, c)
}

// askLinearizable adds the request for a linearizable read, with the task's confirmed height if it has one.
func askLinearizable(ctx context.Context) context.Context {
	if c, ok := ctx.Value(confirmationKey{}).(*Confirmation); ok {
		if newest := c.newest.Load(); newest != nil && time.Now().Before(newest.expires) {
			ctx = metadata.AppendToOutgoingContext(ctx, metadataConfirmed, newest.height)
		}
	}
	return metadata.AppendToOutgoingContext(ctx, metadataLinearizable, "true")
}

// keepConfirmation stores the height that an answer confirmed, for the task's further reads.
func keepConfirmation(ctx context.Context, trailer metadata.MD) {
	c, ok := ctx.Value(confirmationKey{}).(*Confirmation)
	if height := onlyValue(trailer, metadataConfirmed); ok && height != "" {
		c.newest.Store(&confirmedHeight{height, time.Now().Add(confirmationLifetime)})
	}
}
