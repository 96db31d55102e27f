package api

import (
	"context"
	"fmt"
	"strconv"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc/codes"

	"carbonledger/internal/readwork"
	"carbonledger/tx"
)

// subscription is one reader's stream of numbered events: a Feed, or Events.
type subscription struct {
	// method names the stream in the read log, and rightsOf is the method whose read rights apply.
	method, rightsOf string
	who              *reader
	// party is empty for a public stream.
	party string
	after uint64
	once  bool
	// newest is the highest valid cursor. If it is nil, a public stream accepts any cursor.
	newest func(View) (uint64, error)
	// read returns some events after a number, and where the next read begins: at after if there are no more.
	read func(a *access, after uint64, m *readwork.Meter) (events []FeedEvent, reached uint64, err error)
	// noted is the day of the stream's last line in the read log.
	noted tx.Day
}

// eventChunk is what a subscription reads in one view.
type eventChunk struct {
	events                  []FeedEvent
	reached, newest, height uint64
}

// authorize refuses a reader that may not read the stream at the view's height.
func (sub *subscription) authorize(v View) (*access, error) {
	if sub.party == "" {
		return &access{view: v}, nil
	}
	a, err := sub.who.access(v, sub.rightsOf)
	if err != nil {
		return nil, err
	}
	return a, a.may(sub.party)
}

// follow sends events until the client leaves, loses its right to read, the server stops or, with once, all are sent.
// It calls begin once the request is known to be valid.
func (s *Server) follow(asked context.Context, sub *subscription, begin func() error, send func(FeedEvent) error) (err error) {
	c := callOf(asked)
	if err := mayName("party", sub.party, maxPartyBytes); err != nil {
		return err
	}
	leave, err := c.admitStream(sub)
	if err != nil {
		return err
	}
	defer leave()
	ctx, cancel := s.untilStop(asked)
	defer cancel()
	ctx, release := sub.who.untilExpiry(ctx)
	defer release()
	if err := s.sendEvents(ctx, sub, begin, send); err != nil {
		return sub.who.expiredOr(s.endedOr(asked, err))
	}
	return nil
}

// admitStream takes a place for a stream. Private streams have places of their own, which anonymous readers cannot
// use up, and do not count as open calls. The first read refuses a reader whose key the ledger does not know.
func (c *call) admitStream(sub *subscription) (leave func(), err error) {
	if sub.party == "" || !c.known {
		if !c.streams.Try(c.who, 1) {
			return nil, crowded("streams of events")
		}
		return func() { c.streams.Give(c.who, 1) }, nil
	}
	reader := holder{party: sub.who.party}
	if reader.party == sub.party {
		if !c.private.TryWithin(reader, 1, ownStreams) {
			return nil, overloaded(fmt.Sprintf("too many private streams at once, in all or of %s, which may have %d", sub.party, ownStreams))
		}
	} else if reader.party += "/*"; !c.private.Try(reader, 1) {
		return nil, overloaded("too many private streams at once")
	}
	c.detach()
	return func() { c.private.Give(reader, 1) }, nil
}

func (s *Server) sendEvents(ctx context.Context, sub *subscription, begin func() error, send func(FeedEvent) error) error {
	replay := newReplay(ctx)
	defer replay.settle()
	chunk, err := s.readChunk(ctx, sub, replay)
	if err == nil && sub.newest != nil && sub.after > chunk.newest {
		if err = s.awaitCursor(ctx, sub.after, "event", sub.newest); err == nil {
			chunk, err = s.readChunk(ctx, sub, replay)
		}
	}
	if err == nil {
		err = begin()
	}
	for ; err == nil; chunk, err = s.readChunk(ctx, sub, replay) {
		for _, e := range chunk.events {
			replay.sent(gogoproto.Size(e))
			if err := send(e); err != nil {
				return err
			}
		}
		more := chunk.reached > sub.after && (sub.newest == nil || chunk.reached < chunk.newest)
		if sub.after, chunk.events = chunk.reached, nil; more {
			continue
		}
		if sub.once {
			return nil
		}
		if sub.party != "" {
			err = s.awaitEvent(ctx, sub, chunk.height)
		} else {
			err = s.backend.WaitHeight(ctx, chunk.height+1)
		}
		if err != nil {
			return viewFailure(ctx, err, chunk.height, chunk.height+1)
		}
	}
	return err
}

// readChunk checks the reader's rights and reads the next events. A private stream is logged on each day that it reads.
func (s *Server) readChunk(ctx context.Context, sub *subscription, replay *replay) (*eventChunk, error) {
	counted, err := replay.nextChunk(ctx)
	if err != nil {
		return nil, err
	}
	chunk := new(eventChunk)
	_, err = look(counted, s, 0, func(v View, height uint64) (*eventChunk, error) {
		chunk.height = height
		a, err := sub.authorize(v)
		if err == nil && sub.newest != nil {
			chunk.newest, err = sub.newest(v)
		}
		if chunk.reached = sub.after; err == nil && (sub.newest == nil || sub.after < chunk.newest) {
			chunk.events, chunk.reached, err = sub.read(a, sub.after, readwork.FromContext(counted))
		}
		return chunk, err
	})
	today := tx.Instant(time.Now().UnixMilli()).Day()
	if sub.party != "" && today != sub.noted && (err == nil || callOf(ctx).known) {
		sub.noted = today
		err = first(s.note(&access{reader: *sub.who, method: sub.method, subject: sub.party}, chunk.height, err), err)
	}
	return chunk, err
}

// lagNotice is how long a node may lag, or be cut off, without knowing it.
func (s *Server) lagNotice() time.Duration { return 3 * s.lease() }

func (s *Server) lease() time.Duration {
	if b, ok := s.backend.(interface{ Lease() time.Duration }); ok {
		return b.Lease()
	}
	return time.Second
}

// awaitCursor handles a cursor beyond the end of this node's stream. It may come from a node that is ahead, so it is
// refused for good only if this node is still current after lagNotice, and has every block that its peers report.
func (s *Server) awaitCursor(ctx context.Context, after uint64, item string, newest func(View) (uint64, error)) error {
	var height, end uint64
	reached := func(minHeight uint64) (bool, error) {
		_, err := look(ctx, s, minHeight, func(v View, h uint64) (_ *uint64, err error) {
			height = h
			end, err = newest(v)
			return &end, err
		})
		return end >= after, err
	}
	waiting, cancel := context.WithTimeout(ctx, s.lagNotice())
	defer cancel()
	for waiting.Err() == nil && s.backend.WaitHeight(waiting, height) == nil {
		if ok, err := reached(0); ok || err != nil {
			return err
		}
		height++
	}
	if ok, err := reached(s.known()); ok || err != nil {
		return err
	}
	m := atHeight(height)
	m["have"], m["want"] = strconv.FormatUint(end, 10), strconv.FormatUint(after, 10)
	if waiting.Err() == nil || ctx.Err() != nil || s.problem.Load().text != "" {
		return failure{
			code: codes.Unavailable, reason: reasonHeightNotReached, metadata: m, retry: againTime,
			text: fmt.Sprintf("this node is not current, and has no %s %d yet: retry, or use another node", item, after),
		}.err()
	}
	return failure{
		code: codes.OutOfRange, reason: reasonBadCursor, metadata: m,
		text: fmt.Sprintf("cannot resume after %s %d, because the stream ends with %d: the cursor belongs to another stream or "+
			"network, or to history that a recovery lost; load the current state and resume from its position", item, after, end),
	}.err()
}

// asFeedEvents points to each event.
func asFeedEvents(events []Event) []FeedEvent {
	all := make([]FeedEvent, len(events))
	for i := range events {
		all[i] = &events[i]
	}
	return all
}
