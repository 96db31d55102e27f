package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"sync"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/feedhttp"
	"carbonledger/internal/readwork"
	"carbonledger/node/api/asjson"
)

// FeedEvent is an event of a Feed.
type FeedEvent interface {
	gogoproto.Message
	GetNumber() uint64
}

// Feed is a module's stream of events that are numbered from 1 without gaps and are the same on every node.
// It is served over gRPC and as server-sent events, and a client resumes it at any node.
type Feed struct {
	// Method is the full gRPC name of the stream; Route is its HTTP path.
	Method, Route string
	// Read returns up to limit events behind a number. It serves a public feed without Page, which accepts any cursor.
	Read func(v View, after uint64, limit int) ([]FeedEvent, error)
	// Page is Read that also returns the number of the newest event. limit may be 0. party is empty in a public feed.
	Page func(v View, party string, after uint64, limit int) (events []FeedEvent, newest uint64, err error)
	// Request makes the feed private: each party has its own events, for the readers that the method's rights admit.
	// It returns the message that a reader signs. A private feed needs Page.
	Request func(party string, after uint64, once bool) gogoproto.Message
	// Since is the first protocol version that has the events of Page.
	Since uint32
}

var feeds []*Feed

// RegisterFeed serves a feed as server-sent events on every server that is created later. Call it from the init
// function of the module's package.
func RegisterFeed(f *Feed) { feeds = append(feeds, f) }

// Feeds returns the registered feeds.
func Feeds() []*Feed { return feeds[:len(feeds):len(feeds)] }

// Serve answers the gRPC stream of a public feed.
func (f *Feed) Serve(s *Server, stream grpc.ServerStream, after uint64, once bool) error {
	return f.ServeParty(s, stream, "", after, once)
}

// ServeParty answers the gRPC stream of a private feed.
func (f *Feed) ServeParty(s *Server, stream grpc.ServerStream, party string, after uint64, once bool) error {
	sub, err := f.subscribe(stream.Context(), s, party, after, once)
	if err != nil {
		return err
	}
	return s.followGRPC(stream, f.Method, sub)
}

func (s *Server) followGRPC(stream grpc.ServerStream, method string, sub *subscription) error {
	s.mark(stream.Context(), method)
	begin := func() error { return stream.SendHeader(nil) }
	return s.follow(stream.Context(), sub, begin, func(e FeedEvent) error { return stream.SendMsg(e) })
}

// subscribe authenticates the reader of a private feed.
func (f *Feed) subscribe(ctx context.Context, s *Server, party string, after uint64, once bool) (*subscription, error) {
	sub := &subscription{method: path.Base(f.Method), rightsOf: path.Base(f.Method), after: after, once: once}
	if f.Request != nil {
		who, err := s.authenticate(ctx, f.Method, f.Request(party, after, once))
		if err := first(err, wantName("party", party, maxPartyBytes)); err != nil {
			return nil, err
		}
		callOf(ctx).signed(ctx, who)
		sub.who, sub.party = &who, party
	}
	sub.read = func(a *access, after uint64, _ *readwork.Meter) (events []FeedEvent, _ uint64, err error) {
		if f.Page == nil {
			events, err = f.Read(a.view, after, eventsAtOnce)
		} else {
			events, _, err = f.Page(a.view, party, after, eventsAtOnce)
		}
		return events, after + uint64(len(events)), err
	}
	if f.Page != nil {
		sub.newest = func(v View) (uint64, error) { return f.newest(v, party) }
	}
	return sub, nil
}

func (f *Feed) newest(v View, party string) (uint64, error) {
	_, newest, err := f.Page(v, party, 0, 0)
	if err == nil && newest == 0 && v.Head().ProtocolVersion < f.Since {
		return 0, failure{code: codes.FailedPrecondition, reason: reasonVersionNotActive, text: fmt.Sprintf(
			"%s needs protocol version %d, and the ledger runs version %d: poll the lists until the operators have activated it",
			path.Base(f.Method), f.Since, v.Head().ProtocolVersion)}.err()
	}
	return newest, err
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
	after, once, err := f.position(r)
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
	ctx = context.WithValue(ctx, callKey{}, c)
	sub, err := f.subscribe(ctx, s, r.URL.Query().Get("party"), after, once)
	if err != nil {
		return err
	}
	return s.followSSE(ctx, to, sub)
}

func (s *Server) followSSE(ctx context.Context, to *eventWriter, sub *subscription) error {
	ended := make(chan struct{})
	var beat sync.WaitGroup
	beat.Go(func() { to.beat(ended) })
	defer beat.Wait()
	defer close(ended)
	err := s.follow(ctx, sub, to.begin, func(e FeedEvent) error {
		b, err := gogoproto.Marshal(e)
		if err == nil {
			b, err = asjson.Message(gogoproto.MessageName(e), b)
		}
		if err != nil {
			return err
		}
		return to.write(fmt.Sprintf("id: %d\ndata: %s\n\n", e.GetNumber(), b))
	})
	if cause := context.Cause(ctx); err != nil && IsNotCurrent(cause) {
		return cause
	}
	return err
}

// position reads where a request wants to begin. A browser that reconnects sends Last-Event-ID.
func (f *Feed) position(r *http.Request) (after uint64, once bool, err error) {
	var others []string
	if f.Request != nil {
		others = []string{"party"}
	}
	switch after, once, err = feedhttp.Position(r, others...); {
	case errors.Is(err, feedhttp.ErrCursor):
		err = failure{code: codes.InvalidArgument, reason: reasonBadCursor, text: err.Error()}.err()
	case err != nil:
		err = badRequest("%v", err)
	}
	return after, once, err
}

// FollowFeed passes the events behind a number to take, each once and in order, from whichever node answers. It
// waits for new ones unless once is set. request makes the stream's request for a position; that of a private
// feed is signed with the client's key.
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

func (c *Client) openFeed(ctx context.Context, n *node, method string, request any) (_ grpc.ClientStream, err error) {
	in, isMessage := request.(gogoproto.Message)
	if isMessage && rights[path.Base(method)] != forAll { // not with a token, which the stream would outlast
		if ctx, err = c.sign(ctx, method, in); err != nil {
			return nil, err
		}
	}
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
