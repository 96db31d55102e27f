package api

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
)

// A node that does not serve (no quorum, no leader, catching up, retired) cannot know that its state is the
// newest. It refuses reads unless the caller accepts stale data, and then marks its answers.

const (
	// metadataAllowStale is "true" in a request that accepts stale data.
	metadataAllowStale = "carbonledger-allow-stale"
	// metadataProblem marks a stale answer, and headerProblem does so over HTTP. It names the node, and tells
	// authenticated parties what is wrong with it.
	metadataProblem = "carbonledger-problem-bin"
	headerProblem   = "Carbonledger-Problem"
)

// unmarked methods return no ledger state. Status reports the problem itself, and a client takes any header of a
// submission to mean that the node may have acted.
var unmarked = map[string]bool{"Status": true, "Submit": true, "SubmitStream": true}

// diagnostic methods ask about the node itself. They are needed most when there is no quorum, so their answers are
// marked but never refused.
var diagnostic = map[string]bool{"ListRefoundings": true, "ListAttestations": true, "CompareReplica": true, "ListReads": true}

// needsCurrent reports whether a node that does not serve refuses a method. That is the default for new methods.
func needsCurrent(method string) bool {
	return ours(method) && !unmarked[path.Base(method)] && !diagnostic[path.Base(method)]
}

// ProblemRemoved is the problem of a removed validator. Unlike the others it is public, and does not pass.
const ProblemRemoved = "it was removed from the network: use the address of another validator"

// problem is why the node does not serve; text is empty while it does.
type problem struct {
	text string
	// changed is closed when the node starts or stops serving.
	changed chan struct{}
}

// SetProblem says why the node is not ready; an empty text means that it is. While there is a problem, health
// checks fail and reads are refused unless they accept stale data. A new server has the problem "starting".
func (s *Server) SetProblem(text string) {
	s.problemMu.Lock()
	defer s.problemMu.Unlock()
	if old := s.problem.Load(); old != nil && (old.text == "") == (text == "") {
		s.problem.Store(&problem{text, old.changed})
		return
	}
	if old := s.problem.Swap(&problem{text, make(chan struct{})}); old != nil {
		close(old.changed)
	}
	answer := healthv1.HealthCheckResponse_SERVING
	if text != "" {
		answer = healthv1.HealthCheckResponse_NOT_SERVING
	}
	s.health.SetServingStatus("", answer)
	s.health.SetServingStatus(serviceName, answer)
}

func (s *Server) notServing() string { return s.cfg.Name + " does not serve" }

// problemFor describes the node's problem to a caller; it is empty if there is none.
func (s *Server) problemFor(ctx context.Context) string {
	why := s.problem.Load().text
	if why == "" {
		return ""
	}
	if c := callOf(ctx); why != ProblemRemoved && (c == nil || !c.known) {
		return s.notServing()
	}
	return oneLine(s.notServing() + ": " + why) // many clients refuse long headers
}

// mark adds the header of a stale answer, if the node has a problem.
func (s *Server) mark(ctx context.Context, method string) {
	if text := s.problemFor(ctx); text != "" && ours(method) && !unmarked[path.Base(method)] {
		_ = grpc.SetHeader(ctx, metadata.Pairs(metadataProblem, text)) // fails only if the caller is gone
	}
}

func notCurrent(problem string) error {
	if !strings.HasSuffix(problem, ProblemRemoved) {
		problem += "; its data may be out of date: try again, query another node, " +
			"or accept stale data with --allow-stale (HTTP: allow_stale=true)"
	}
	return failure{code: codes.Unavailable, reason: reasonNotCurrent, retry: 200 * time.Millisecond, text: problem}.err()
}

// IsNotCurrent reports whether a read failed because the node's data may be out of date.
func IsNotCurrent(err error) bool {
	info := infoOf(err)
	return info != nil && info.Reason == reasonNotCurrent
}

// mustBeCurrent reports whether a call needs a current node. Of two contradictory options, the stricter one counts.
func mustBeCurrent(ctx context.Context, method string) bool {
	allowsStale := slices.Contains(metadata.ValueFromIncomingContext(ctx, metadataAllowStale), "true")
	return needsCurrent(method) && (wantsLinearizable(ctx) || !allowsStale)
}

// awaitCurrent waits at most for limit until the node serves, and reports whether it does.
func (s *Server) awaitCurrent(ctx context.Context, limit time.Duration) bool {
	p := s.problem.Load()
	if p.text == "" {
		return true
	}
	waiting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case <-p.changed:
		return true
	case <-waiting.Done():
	case <-s.stopping.Done():
	}
	return false
}

// requireCurrent refuses a call unless the node serves, now or within currentWait, and confirms a linearizable one.
func (s *Server) requireCurrent(ctx context.Context, who holder) error {
	waiting, cancel := bounded(ctx)
	defer cancel()
	if !s.awaitCurrent(waiting, currentWait) {
		if text := s.problemFor(ctx); text != "" {
			return s.endedOr(ctx, notCurrent(text))
		}
	}
	return s.confirm(ctx, who)
}

// currentUnary refuses a read that needs a current node, and marks a stale answer.
func (s *Server) currentUnary(ctx context.Context, in any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	linearizable, serves := wantsLinearizable(ctx), s.problem.Load().text == ""
	// Status has the height and the time that commands act on. A node that does not serve still answers it.
	confirmsStatus := linearizable && serves && info.FullMethod == fullName("Status")
	if !mustBeCurrent(ctx, info.FullMethod) && !confirmsStatus {
		// Afterwards, because the node may catch up while the query waits for a height.
		defer s.mark(ctx, info.FullMethod)
		return next(ctx, in)
	}
	if c := callOf(ctx); linearizable || !serves {
		c.rest() // waiting reads must not keep Status and Submit out
		if err := s.requireCurrent(ctx, c.who); err != nil {
			return nil, err
		}
		if err := c.work(ctx); err != nil {
			return nil, err
		}
	}
	return next(ctx, in)
}

// whileCurrent refuses a stream that needs a current node, and otherwise returns a context that ends once the node
// has not served for a while. A stream from a cut-off node would otherwise look like a quiet ledger.
func (s *Server) whileCurrent(ctx context.Context, method string) (context.Context, func(), error) {
	if !mustBeCurrent(ctx, method) {
		return ctx, func() {}, nil
	}
	if err := s.requireCurrent(ctx, s.callerOf(ctx)); err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for ctx.Err() == nil && s.awaitCurrent(ctx, s.streamGrace) {
			if p := s.problem.Load(); p.text == "" {
				select {
				case <-p.changed:
				case <-ctx.Done():
				}
			}
		}
		if s.stopping.Err() == nil { // a stopping node ends its streams itself
			cancel(notCurrent(s.notServing()))
		}
	}()
	return ctx, func() { cancel(nil) }, nil
}

// currentStream is whileCurrent for gRPC.
func (s *Server) currentStream(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
	ctx, stop, err := s.whileCurrent(stream.Context(), info.FullMethod)
	if err != nil {
		return err
	}
	defer stop()
	err = next(srv, contextStream{stream, ctx})
	if cause := context.Cause(ctx); err != nil && IsNotCurrent(cause) {
		return cause
	}
	return err
}

type contextStream struct {
	grpc.ServerStream
	ctx context.Context
}

func (s contextStream) Context() context.Context { return s.ctx }

// StaleReads records whether the reads made with one context returned stale data.
type StaleReads struct{ seen atomic.Bool }

// Seen reports whether any answer so far came from a node that was not current.
func (s *StaleReads) Seen() bool { return s.seen.Load() }

type staleReadsKey struct{}

// WithStaleReads returns a context whose reads accept stale data, as with ClientConfig.AllowStale, and the record
// of whether they got any.
func WithStaleReads(ctx context.Context) (context.Context, *StaleReads) {
	reads := new(StaleReads)
	return context.WithValue(ctx, staleReadsKey{}, reads), reads
}

func (c *Client) allowsStale(ctx context.Context) bool {
	return c.cfg.AllowStale || ctx.Value(staleReadsKey{}) != nil
}

// consistency adds the caller's choice to a request.
func (c *Client) consistency(ctx context.Context) context.Context {
	switch {
	case c.allowsStale(ctx):
		return metadata.AppendToOutgoingContext(ctx, metadataAllowStale, "true")
	case c.cfg.Linearizable:
		return askLinearizable(ctx)
	}
	return ctx
}

// hear handles the mark of a stale answer, and returns the call's error. The caller is not told about an answer that
// is discarded for another node's.
func (c *Client) hear(ctx context.Context, n *node, method string, header metadata.MD, err error) error {
	if end := onlyValue(header, metadataCopy); end != "" && c.cfg.OnCopy != nil {
		c.cfg.OnCopy(oneLine(end))
	}
	said := header.Get(metadataProblem)
	if len(said) == 0 || elsewhere(err) {
		return err
	}
	if needsCurrent(method) && !c.allowsStale(ctx) {
		return notCurrent(oneLine(said[0])) // older releases answer without being asked to
	}
	if reads, ok := ctx.Value(staleReadsKey{}).(*StaleReads); ok {
		reads.seen.Store(true)
	}
	if c.cfg.OnProblem != nil {
		c.cfg.OnProblem(n.address, oneLine(said[0]))
	}
	return err
}

// currentNode asks all nodes but one for their status, and returns the first that serves, or nil.
func (c *Client) currentNode(ctx context.Context, except *node) *node {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	found := make(chan *node, len(c.nodes))
	for _, n := range c.nodes {
		go func() {
			if n != except {
				if out, err := n.ledger.Status(ctx, &StatusRequest{}); err == nil && out.Serving {
					found <- n
					return
				}
			}
			found <- nil
		}()
	}
	for range c.nodes {
		if n := <-found; n != nil {
			return n
		}
	}
	return nil
}
