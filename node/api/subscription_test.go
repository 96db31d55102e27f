package api

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/tx"
)

// leased is a backend with a chosen lease, which counts its views.
type leased struct {
	*solo
	lease time.Duration
	views atomic.Int64
}

func (l *leased) Lease() time.Duration { return l.lease }

func (l *leased) View(ctx context.Context, minHeight uint64) (View, error) {
	defer l.views.Add(1)
	return l.solo.View(ctx, minHeight)
}

// openEvents opens a stream on a connection of its own, as the party, without the client's retries.
func openEvents(ctx context.Context, t *testing.T, s *solo, server *Server, in *EventsRequest) Ledger_EventsClient {
	t.Helper()
	c := as(t, s, in.Party, server.Address())
	ctx, err := c.sign(c.consistency(ctx), "Events", in)
	if err != nil {
		t.Fatal(err)
	}
	stream, err := c.nodes[0].ledger.Events(ctx, in)
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

func TestCursorBeyondTheEnd(t *testing.T) {
	s := newSolo(t, 1)
	s.must(t, "bank", "d", deposit("e00", 5))
	server := start(t, &leased{solo: s, lease: time.Millisecond}, Config{})
	ctx, c := t.Context(), as(t, s, "auditor", server.Address())
	for name, err := range map[string]error{
		"public": c.EachEvent(ctx, &EventsRequest{After: math.MaxUint64}, nil),
		"once":   c.EachEvent(ctx, &EventsRequest{After: 100, Once: true}, nil),
		"own":    c.EachEvent(ctx, &EventsRequest{Party: "e00", After: 100}, nil),
		"blocks": c.EachBlock(ctx, 3, 0, true, nil),
	} {
		if status.Code(err) != codes.OutOfRange || infoOf(err).GetReason() != reasonBadCursor {
			t.Errorf("%s: %v", name, err)
		}
	}
	w := httptest.NewRecorder()
	server.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/v1/events?after=100", nil))
	if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), reasonBadCursor) {
		t.Errorf("HTTP: %d %s", w.Code, w.Body)
	}
	// The length of a stream is as confidential as its events.
	if err := as(t, s, "court", server.Address()).EachEvent(ctx, &EventsRequest{Party: "e00", After: 100}, nil); !IsDenied(err) {
		t.Errorf("an outsider: %v", err)
	}
	server.SetProblem("no quorum")
	stale, _ := WithStaleReads(ctx)
	if _, err := openEvents(stale, t, s, server, &EventsRequest{After: 100}).Recv(); status.Code(err) != codes.Unavailable {
		t.Errorf("a node that is cut off: %v", err)
	}
}

func TestResumeAtALaggingNode(t *testing.T) {
	for name, knows := range map[string]bool{"unaware of its lag": false, "behind a peer": true} {
		t.Run(name, func(t *testing.T) {
			b := &leased{solo: newSolo(t, 1), lease: time.Hour}
			if knows {
				b.lease, b.status.Peers = time.Nanosecond, []PeerStatus{{Height: 3}}
			}
			server := start(t, b, Config{})
			after := b.must(t, "bank", "first", deposit("e00", 5)).Index + 2
			stream := openEvents(t.Context(), t, b.solo, server, &EventsRequest{After: after})
			awaitTrue(t, "the node has seen the cursor", func() bool { return b.views.Load() >= 2 })
			b.must(t, "bank", "second", deposit("e00", 5))
			b.must(t, "bank", "third", deposit("e00", 5))
			if e, err := stream.Recv(); err != nil || e.Number != after+1 {
				t.Errorf("after %d: %v, %v", after, e, err)
			}
		})
	}
}

func TestPrivateStreams(t *testing.T) {
	b := &leased{solo: newSolo(t, 2)}
	b.must(t, "bank", "d", deposit("e00", 5), deposit("e01", 5))
	server := start(t, b, Config{})
	for i := 0; server.streams.Try(holder{party: fmt.Sprint(i)}, 1); i++ { // the public takes all its places
	}
	open := func(party string) (Ledger_EventsClient, error) {
		stream := openEvents(t.Context(), t, b.solo, server, &EventsRequest{Party: party})
		return stream, errorOf(stream.Recv())
	}
	for range ownStreams {
		if _, err := open("e00"); err != nil {
			t.Fatal(err)
		}
	}
	for _, party := range []string{"", "e00"} {
		if _, err := open(party); status.Code(err) != codes.ResourceExhausted {
			t.Errorf("one more stream of %q: %v", party, err)
		}
	}
	active, err := open("e01")
	if err != nil {
		t.Fatal(err)
	}
	allIdle := func() bool { return len(server.idle.all()) == ownStreams+1 }
	awaitTrue(t, "all streams are idle", allIdle)
	awaitTrue(t, "none counts as an open call", server.ledger.calls.Idle)

	before := b.views.Load()
	r := b.must(t, "bank", "more", deposit("e01", 5))
	if e, err := active.Recv(); err != nil || e.Index != r.Index {
		t.Fatalf("the active stream: %v, %v", e, err)
	}
	awaitTrue(t, "all streams are idle again", allIdle)
	if views := b.views.Load() - before; views != 2 {
		t.Errorf("a block opened %d views, want one for the watcher and one for the active stream", views)
	}
}

func TestIdleStreamEndsWithItsKey(t *testing.T) {
	s := newSolo(t, 1)
	server, ended := start(t, s, Config{}), make(chan error, 1)
	proof, err := tx.ProveKey(s.domain(), "auditor", keyOf("spare"))
	if err != nil {
		t.Fatal(err)
	}
	s.must(t, "auditor", "add", tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proof}}})
	c := as(t, s, "auditor", server.Address())
	go func() {
		ended <- c.EachEvent(t.Context(), &EventsRequest{Party: "e00"}, func(*Event) error { return nil })
	}()
	awaitTrue(t, "the stream is idle", func() bool { return len(server.idle.all()) == 1 })
	s.must(t, "auditor", "revoke", tx.Operation{Operation: &tx.Operation_RevokeKey{RevokeKey: &tx.RevokeKey{Key: keyOf("auditor").Public()}}})
	awaitTrue(t, "its place is free", server.private.Idle)
	if err := <-ended; !IsDenied(err) {
		t.Errorf("the stream ended with %v", err)
	}
}
