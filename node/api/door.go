package api

import (
	"context"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// door is where the requests of a service come in. gRPC reads a request only when its
// handler asks for it: what is not admitted is never received.
type door struct {
	*Server
	// calls are those that are open, memory the bytes of their requests and answers.
	calls, memory *budget
	// closing ends what is being received.
	closing context.Context
}

// RegisterService registers a service behind the door.
func (d *door) RegisterService(service *grpc.ServiceDesc, handler any) {
	s, own := *service, ours("/"+service.ServiceName+"/")
	s.Methods, s.Streams = slices.Clone(s.Methods), slices.Clone(s.Streams)
	for i := range s.Methods {
		m := &s.Methods[i]
		if _, ok := rights[m.MethodName]; !ok && own {
			m.Handler = nobodysMethod(m.MethodName)
		}
		m.Handler = d.unary("/"+s.ServiceName+"/"+m.MethodName, m.Handler)
	}
	for i := range s.Streams {
		m := &s.Streams[i]
		if _, ok := rights[m.StreamName]; !ok && own {
			m.Handler = nobodysStream(m.StreamName)
		}
		m.Handler = d.stream(m.ClientStreams && own, m.Handler)
	}
	if own {
		d.addMethods(&s, handler)
	}
	d.grpc.RegisterService(&s, handler)
}

// nobodysMethod and nobodysStream refuse what no row of rights is for.
func nobodysMethod(method string) grpc.MethodHandler {
	return func(any, context.Context, func(any) error, grpc.UnaryServerInterceptor) (any, error) {
		return nil, withoutRow(method)
	}
}

func nobodysStream(method string) grpc.StreamHandler {
	return func(any, grpc.ServerStream) error { return withoutRow(method) }
}

func withoutRow(method string) error {
	return failure{code: codes.PermissionDenied, reason: reasonNoRight, text: "no read rights are defined for " + method + ": this is a bug, please report it"}.err()
}

func (d *door) unary(method string, handler grpc.MethodHandler) grpc.MethodHandler {
	return func(srv any, ctx context.Context, read func(any) error, next grpc.UnaryServerInterceptor) (any, error) {
		// What is refused here is not seen by those who measure.
		refused := func(err error) error {
			if err != nil {
				d.metrics.requests.WithLabelValues(method, status.Code(err).String()).Inc()
			}
			return err
		}
		c, err := d.enter(ctx)
		if err != nil {
			return nil, refused(err)
		}
		defer c.leave()
		ctx = context.WithValue(ctx, callKey{}, c)
		return handler(srv, ctx, func(in any) error { return refused(c.receive(ctx, read, in, receiveTime, d.cfg.MaxRequestBytes)) }, next)
	}
}

// stream is a stream behind the door. The handler of one with many requests bounds itself
// what it takes in.
func (d *door) stream(many bool, handler grpc.StreamHandler) grpc.StreamHandler {
	return func(srv any, stream grpc.ServerStream) error {
		c, err := d.enter(stream.Context())
		if err != nil {
			return err
		}
		defer c.leave()
		return handler(srv, &callStream{stream, context.WithValue(stream.Context(), callKey{}, c), c, many})
	}
}

// callStream is a stream whose requests are received as those of others.
type callStream struct {
	grpc.ServerStream
	ctx  context.Context
	call *call
	many bool
}

func (s *callStream) Context() context.Context { return s.ctx }

func (s *callStream) RecvMsg(in any) error {
	if s.many {
		m := &message{into: in}
		if err := s.ServerStream.RecvMsg(m); err != nil {
			return err
		}
		return m.err
	}
	return s.call.receive(s.ctx, s.ServerStream.RecvMsg, in, receiveTime, s.call.cfg.MaxRequestBytes)
}

// call is an open request or stream, and what it has taken.
type call struct {
	*door
	from holder // of the memory
	who  holder // of everything else: from, or the party that signed
	// bytes of its request, or of one that may come.
	bytes int
	// working is whether it has a place among those in progress.
	working bool
	// detached is set once it no longer counts as an open call.
	detached bool
	// turn is the budget of dry runs or long queries in which it has a place, or nil.
	turn *budget
	// reader is who signed, once that is verified; known, whether the ledger has the key.
	reader *reader
	known  bool
	// access is that of the query in progress.
	access *access
}

type callKey struct{}

func callOf(ctx context.Context) *call {
	c, _ := ctx.Value(callKey{}).(*call)
	return c
}

func (d *door) enter(ctx context.Context) (*call, error) {
	if d.copy != nil {
		if err := d.copy.admitCall(ctx); err != nil {
			return nil, err
		}
	}
	from := d.callerOf(ctx)
	if !d.calls.Try(from, 1) {
		return nil, crowded("requests")
	}
	if d.closing.Err() != nil {
		d.calls.Give(from, 1)
		return nil, d.ended(ctx)
	}
	return &call{door: d, from: from, who: from}, nil
}

func (c *call) leave() {
	c.rest()
	c.keep(0)
	c.detach()
}

// detach gives back the place among the open calls.
func (c *call) detach() {
	if !c.detached {
		c.detached = true
		c.calls.Give(c.who, 1)
	}
}

// keep gives back all memory but that for some bytes.
func (c *call) keep(bytes int) {
	c.memory.Give(c.from, c.bytes-bytes)
	c.bytes = bytes
}

// receive reads the next request when there is room for most bytes, and not for ever:
// who sends nothing, or half a request, would hold for nothing what others want.
func (c *call) receive(ctx context.Context, read func(any) error, in any, limit time.Duration, most int) error {
	c.keep(0)
	if !c.memory.Take(ctx, c.from, most, queueTime) {
		return crowded("large or incomplete requests")
	}
	c.bytes = most
	m := &message{into: in}
	if _, overHTTP := grpc.ServerTransportStreamFromContext(ctx).(*heard); overHTTP {
		// An HTTP read bounds its own time, and must not outlive the memory reserved for it.
		return c.received(m, read(m))
	}
	got := make(chan error, 1)
	// The end of the call ends this too.
	go func() { got <- read(m) }()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case err := <-got:
		return c.received(m, err)
	case <-timer.C:
		return overloaded("no whole request for " + limit.String())
	case <-c.closing.Done():
		return c.ended(ctx)
	}
}

// received gives back the memory that a request turned out not to need.
func (c *call) received(m *message, err error) error {
	if err != nil {
		return err
	}
	c.keep(min(m.size, c.bytes))
	return m.err
}

// work takes a place among the requests in progress.
func (c *call) work(ctx context.Context) error {
	if c.working = c.requests.Take(ctx, c.who, 1, queueTime); !c.working {
		return c.endedOr(ctx, crowded("requests in progress"))
	}
	return nil
}

// rest gives the place back.
func (c *call) rest() {
	if c.working {
		c.working = false
		c.requests.Give(c.who, 1)
	}
}

// signed makes the call one of the party that signed it, if the ledger knows the key: a
// web server, or an office, with many users is then not one stranger. Who invents keys
// and names stays what its address is.
func (c *call) signed(ctx context.Context, who reader) {
	c.reader = &who
	opening, cancel := bounded(ctx)
	defer cancel()
	v, err := c.backend.View(opening, 0)
	if err != nil {
		return // and the request will be told why
	}
	defer v.Close()
	party := holder{party: who.party}
	_, c.known, _ = who.column(v) // where it fails, the request will be told too
	if c.known && c.calls.Pass(c.who, party, 1) {
		c.who = party
	}
}

func (s *Server) limitUnary(ctx context.Context, in any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	if !ours(info.FullMethod) {
		return next(ctx, in)
	}
	c := callOf(ctx)
	if m, ok := in.(gogoproto.Message); ok && c.bytes <= unreadBytes && signs(ctx) {
		// Who signs wrongly is told so where the signature matters.
		if who, err := s.authenticate(ctx, info.FullMethod, m); err == nil {
			c.signed(ctx, who)
		}
	}
	if err := c.work(ctx); err != nil {
		return nil, err
	}
	defer c.rest()
	out, err := next(ctx, in)
	if err != nil {
		return nil, err
	}
	return c.answer(ctx, out)
}

type metrics struct {
	requests   *prometheus.CounterVec
	seconds    *prometheus.HistogramVec
	inProgress prometheus.Gauge
}

func newMetrics() *metrics {
	return &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "carbonledger_api_requests_total", Help: "Finished API requests (gRPC and HTTP) by method and gRPC status code.",
		}, []string{"method", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "carbonledger_api_request_seconds", Help: "Time to handle an API request, by method. Streams are excluded.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 16),
		}, []string{"method"}),
		inProgress: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "carbonledger_api_requests_in_progress", Help: "API requests and gRPC streams in progress.",
		}),
	}
}

func (m *metrics) collectors() []prometheus.Collector {
	return []prometheus.Collector{m.requests, m.seconds, m.inProgress}
}

// ours reports whether a full method name belongs to one of the ledger's services. Health checks and reflection
// do not: they answer however busy the node is.
func ours(method string) bool { return strings.HasPrefix(method, "/carbonledger.") }

func (s *Server) measureUnary(ctx context.Context, in any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	begin := time.Now()
	s.metrics.inProgress.Inc()
	out, err := next(ctx, in)
	s.metrics.inProgress.Dec()
	s.metrics.requests.WithLabelValues(info.FullMethod, status.Code(err).String()).Inc()
	s.metrics.seconds.WithLabelValues(info.FullMethod).Observe(time.Since(begin).Seconds())
	return out, err
}

func (s *Server) measureStream(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
	s.metrics.inProgress.Inc()
	err := next(srv, stream)
	s.metrics.inProgress.Dec()
	s.metrics.requests.WithLabelValues(info.FullMethod, status.Code(err).String()).Inc()
	return err
}

// survive turns a panic of one request into its failure: the node's other
// requests did nothing wrong.
func (s *Server) survive(method string, err *error) {
	if p := recover(); p != nil {
		s.log.Error("a request panicked", "method", method, "panic", p, "stack", string(debug.Stack()))
		*err = failure{code: codes.Internal, reason: reasonFailed, text: "internal error: the node's log has the cause"}.err()
	}
}

func (s *Server) recoverUnary(ctx context.Context, in any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (out any, err error) {
	defer s.survive(info.FullMethod, &err)
	return next(ctx, in)
}

func (s *Server) recoverStream(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) (err error) {
	defer s.survive(info.FullMethod, &err)
	return next(srv, stream)
}
