package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/node/api/asjson"
)

// FeedEvent is an event of a Feed.
type FeedEvent interface {
	gogoproto.Message
	GetNumber() uint64
}

// Feed is a module's public stream of events that are numbered from 1 without gaps and are the same on every node.
// It is served over gRPC and as server-sent events, and a client resumes it at any node.
type Feed struct {
	// Method is the full gRPC name of the stream; Route is its HTTP path.
	Method, Route string
	// Read returns up to limit events behind a number.
	Read func(v View, after uint64, limit int) ([]FeedEvent, error)
}

var feeds []*Feed

// RegisterFeed serves a feed as server-sent events on every server that is created later. Call it from the init
// function of the module's package.
func RegisterFeed(f *Feed) { feeds = append(feeds, f) }

// Feeds returns the registered feeds.
func Feeds() []*Feed { return feeds[:len(feeds):len(feeds)] }

// Serve answers the feed's gRPC stream.
func (f *Feed) Serve(s *Server, stream grpc.ServerStream, after uint64, once bool) error {
	ctx := stream.Context()
	s.mark(ctx, f.Method)
	begin := func() error { return stream.SendHeader(nil) }
	return f.follow(ctx, s, after, once, begin, func(e FeedEvent) error { return stream.SendMsg(e) })
}

// follow sends events until the client leaves, the server stops or, with once, all are sent. It calls begin when
// the first read has succeeded.
func (f *Feed) follow(asked context.Context, s *Server, after uint64, once bool, begin func() error, send func(FeedEvent) error) error {
	who := callOf(asked).who
	if !s.streams.try(who, 1) {
		return crowded("streams of events")
	}
	defer s.streams.give(who, 1)
	ctx, cancel := s.untilStop(asked)
	defer cancel()
	replay := newReplay(ctx)
	defer replay.settle()
	for begun := false; ; begun = true {
		counted, err := replay.nextChunk(ctx)
		if err != nil {
			return s.endedOr(asked, err)
		}
		var height uint64
		events, err := look(counted, s, 0, func(v View, h uint64) (*[]FeedEvent, error) {
			height = h
			events, err := f.Read(v, after, eventsAtOnce)
			return &events, err
		})
		if err == nil && !begun {
			err = begin()
		}
		if err != nil {
			return s.endedOr(asked, err)
		}
		for _, e := range *events {
			replay.sent(gogoproto.Size(e))
			if err := send(e); err != nil {
				return err
			}
			after = e.GetNumber()
		}
		if len(*events) == eventsAtOnce {
			continue
		}
		if once {
			return nil
		}
		if err := s.backend.WaitHeight(ctx, height+1); err != nil {
			return s.endedOr(asked, viewFailure(ctx, err, height, height+1))
		}
	}
}

// handleFeeds adds the routes of all feeds.
func (s *Server) handleFeeds(mux *http.ServeMux) {
	for _, f := range feeds {
		mux.HandleFunc("GET "+f.Route, func(w http.ResponseWriter, r *http.Request) {
			to := &eventWriter{w: w, control: http.NewResponseController(w)}
			to.end(f.serveHTTP(s, to, r))
		})
	}
}

// serveHTTP sends the feed as server-sent events whose ids are the numbers.
func (f *Feed) serveHTTP(s *Server, to *eventWriter, r *http.Request) error {
	after, once, err := feedPosition(r)
	if err != nil {
		return err
	}
	to.once = once
	ctx, stop, err := s.whileCurrent(inGRPC(r, &heard{method: f.Method}), f.Method)
	if err != nil {
		return err
	}
	defer stop()
	c, err := s.ledger.enter(ctx)
	if err != nil {
		return err
	}
	defer c.leave()
	if s.problem.Load().text != "" {
		to.w.Header().Set(headerProblem, s.notServing())
	}
	ended := make(chan struct{})
	var beat sync.WaitGroup
	beat.Go(func() { to.beat(ended) })
	defer beat.Wait()
	defer close(ended)
	return f.follow(context.WithValue(ctx, callKey{}, c), s, after, once, to.begin, func(e FeedEvent) error {
		b, err := gogoproto.Marshal(e)
		if err == nil {
			b, err = asjson.Message(gogoproto.MessageName(e), b)
		}
		if err != nil {
			return err
		}
		return to.write(fmt.Sprintf("id: %d\ndata: %s\n\n", e.GetNumber(), b))
	})
}

// feedPosition reads where a request wants to begin. A browser that reconnects sends Last-Event-ID.
func feedPosition(r *http.Request) (after uint64, once bool, err error) {
	query := r.URL.Query()
	for name := range query {
		if name != "after" && name != "once" {
			return 0, false, badRequest("there is no parameter %.40q: use after or once", name)
		}
	}
	once = query.Has("once")
	if text := query.Get("once"); text != "" {
		if once, err = strconv.ParseBool(text); err != nil {
			return 0, false, badRequest("once %.40q: use true or false", text)
		}
	}
	text := r.Header.Get("Last-Event-ID")
	if text == "" {
		text = query.Get("after")
	}
	if text != "" {
		if after, err = strconv.ParseUint(text, 10, 64); err != nil {
			text = fmt.Sprintf("after %.40q: use the number of the last event received", text)
			return 0, false, failure{code: codes.InvalidArgument, reason: reasonBadCursor, text: text}.err()
		}
	}
	return after, once, nil
}

// FollowFeed passes the events behind a number to take, each once and in order, from whichever node answers. It
// waits for new ones unless once is set. request makes the stream's request for a position.
func FollowFeed[E any, P interface {
	*E
	FeedEvent
}](ctx context.Context, c *Client, method string, after uint64, once bool, request func(after uint64) any, take func(P) error) error {
	err := c.progress(ctx, !once, func(ctx context.Context, n *node) (moved bool, err error) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		stream, err := c.openFeed(ctx, n, method, request(after))
		for err == nil {
			e := P(new(E))
			if err = stream.RecvMsg(e); err != nil {
				break
			}
			if e.GetNumber() != after+1 {
				return moved, status.Errorf(codes.DataLoss, "sent event %d behind event %d", e.GetNumber(), after)
			}
			if err := take(e); err != nil {
				return moved, stopped{err}
			}
			after, moved = after+1, true
		}
		if errors.Is(err, io.EOF) {
			return moved, nil
		}
		return moved, err
	})
	var own stopped
	if errors.As(err, &own) {
		return own.err
	}
	return err
}

func (c *Client) openFeed(ctx context.Context, n *node, method string, request any) (grpc.ClientStream, error) {
	stream, err := n.conn.NewStream(c.consistency(ctx), &grpc.StreamDesc{ServerStreams: true}, method)
	if err != nil {
		return nil, err
	}
	// After io.EOF, the next receive has the stream's real status.
	if err := stream.SendMsg(request); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if err := stream.CloseSend(); err != nil {
		return nil, err
	}
	header, _ := stream.Header() // its error is that of the next receive
	return stream, c.hear(ctx, n, method, header, nil)
}
