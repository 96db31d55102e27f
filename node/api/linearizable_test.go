package api

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"
)

// replica is a backend that counts its confirmations, and runs wait in each.
type replica struct {
	*solo
	lease  time.Duration
	wait   func(context.Context) error
	rounds atomic.Int64
}

func (r *replica) Lease() time.Duration { return r.lease }
func (r *replica) Height() uint64       { return r.ledger.Head().Height }

func (r *replica) WaitCurrent(ctx context.Context) error {
	r.rounds.Add(1)
	return r.wait(ctx)
}

// lagging returns a replica that executes block 1 only when a read waits for it.
func lagging(t *testing.T) *replica {
	r := &replica{solo: newSolo(t, 1), lease: time.Minute}
	catchUp := sync.OnceFunc(func() { r.must(t, "bank", "r", deposit("e00", 1)) })
	r.wait = func(context.Context) error {
		catchUp()
		return nil
	}
	return r
}

func wantHeight(ctx context.Context, t *testing.T, c *Client, want uint64) {
	t.Helper()
	if out, err := c.GetParty(ctx, &GetPartyRequest{Id: "e00"}); err != nil || out.Height != want {
		t.Errorf("read at height %d, want %d: %v", out.GetHeight(), want, err)
	}
}

func TestLinearizableReads(t *testing.T) {
	r := lagging(t)
	server := start(t, r, Config{})
	ctx, addresses := t.Context(), []string{server.Address()}
	wantHeight(ctx, t, newClient(t, ClientConfig{Addresses: addresses}), 0)
	wantHeight(ctx, t, newClient(t, ClientConfig{Addresses: addresses, Linearizable: true, AllowStale: true}), 0)
	c := newClient(t, ClientConfig{Addresses: addresses, Linearizable: true})
	wantHeight(ctx, t, c, 1)

	h := server.Handler()
	get := func(target string, header ...string) func() error {
		return func() error {
			if w := serveRequest(h, "GET", target, "", header...); w.Code != http.StatusOK {
				return errors.New(w.Body.String())
			}
			return nil
		}
	}
	const confirmed = "Carbonledger-Confirmed-Height"
	for name, read := range map[string]struct {
		do     func() error
		rounds int64
	}{
		"head":   {func() error { _, err := c.Head(ctx); return err }, 1},
		"stream": {func() error { return c.EachEvent(ctx, &EventsRequest{Once: true}, func(*Event) error { return nil }) }, 1},

		"parameter":        {get("/v1/parties?linearizable=true"), 1},
		"turned off":       {get("/v1/parties?linearizable=false"), 0},
		"header":           {get("/v1/parties", "Carbonledger-Linearizable", "true"), 1},
		"header, True":     {get("/v1/parties", "Carbonledger-Linearizable", "True"), 1},
		"header, unclear":  {get("/v1/parties", "Carbonledger-Linearizable", "yes"), 1},
		"header, off":      {get("/v1/parties", "Carbonledger-Linearizable", "False"), 0},
		"with allow_stale": {get("/v1/parties?linearizable=true&allow_stale=true"), 1},
		"HTTP stream":      {get("/v1/events?once=true&linearizable=true"), 1},
		"diagnostic":       {get("/v1/refoundings?linearizable=true"), 0},
		"height reached":   {get("/v1/parties?linearizable=true", confirmed, "1"), 0},
		"height ahead":     {get("/v1/parties?linearizable=true", confirmed, "2"), 1},
		"height malformed": {get("/v1/parties?linearizable=true", confirmed, "-1"), 1},
	} {
		r.rounds.Store(0)
		if err := read.do(); err != nil || r.rounds.Load() != read.rounds {
			t.Errorf("%s: %d confirmations, want %d: %v", name, r.rounds.Load(), read.rounds, err)
		}
	}
	if w := serveRequest(h, "GET", "/v1/parties?linearizable=true", ""); w.Header().Get("Trailer-"+confirmed) != "1" {
		t.Errorf("the confirmed height is not in %v", w.Header())
	}
	if w := serveRequest(h, "GET", "/v1/parties?linearizable=maybe", ""); w.Code != http.StatusBadRequest {
		t.Errorf("a malformed option: %d", w.Code)
	}
}

func TestQueriesShareAConfirmation(t *testing.T) {
	first, second := lagging(t), lagging(t)
	at := func(r *replica) *Client {
		return newClient(t, ClientConfig{Addresses: []string{start(t, r, Config{}).Address()}, Linearizable: true})
	}
	var shared Confirmation
	ctx, c := WithConfirmation(t.Context(), &shared), at(first)
	if _, err := c.GetParty(ctx, &GetPartyRequest{Id: "nobody"}); !IsNotFound(err) {
		t.Fatal(err)
	}
	shared.newest.Load().expires = time.Now().Add(time.Hour) // however slow this machine is
	wantHeight(ctx, t, c, 1)
	if n := first.rounds.Load(); n != 1 {
		t.Errorf("%d confirmations for one task", n)
	}
	wantHeight(ctx, t, at(second), 1) // a node that is behind does not rely on the other's confirmation

	shared.newest.Load().expires = time.Now()
	wantHeight(ctx, t, c, 1)
	if n := first.rounds.Load(); n != 2 {
		t.Errorf("%d confirmations after the first has expired, want 2", n)
	}
}

func TestNodeThatCannotConfirm(t *testing.T) {
	cutOff := &replica{solo: newSolo(t, 1), lease: 5 * time.Millisecond, wait: func(ctx context.Context) error {
		<-ctx.Done()
		return errors.New("no answer from beijing-1")
	}}
	server := start(t, cutOff, Config{})
	w := serveRequest(server.Handler(), "GET", "/v1/parties?linearizable=true", "")
	if body := w.Body.String(); !strings.Contains(body, reasonNotCurrent) || strings.Contains(body, "beijing-1") {
		t.Errorf("%d %s", w.Code, body)
	}
	addresses := []string{server.Address(), start(t, lagging(t), Config{}).Address()}
	wantHeight(t.Context(), t, newClient(t, ClientConfig{Addresses: addresses, Linearizable: true}), 1)

	server.SetProblem("no quorum")
	if _, err := newClient(t, ClientConfig{Addresses: addresses[:1], Linearizable: true}).Head(t.Context()); err != nil {
		t.Errorf("Status without a quorum: %v", err)
	}
}

// TestWaitingReadsQueue: reads beyond the limit wait for a place, and none keeps other requests out.
func TestWaitingReadsQueue(t *testing.T) {
	const reads, places = 8, 2 // one address has half of MaxConcurrent
	entered, release := make(chan struct{}, reads), make(chan struct{})
	r := &replica{solo: newSolo(t, 1), lease: time.Minute, wait: func(context.Context) error {
		entered <- struct{}{}
		<-release
		return nil
	}}
	server := start(t, r, Config{MaxConcurrent: 2 * places})
	ledger := NewLedgerClient(dial(t, server.Address(), ourCodec())) // without retries
	ctx := metadata.AppendToOutgoingContext(t.Context(), metadataLinearizable, "true")
	var all sync.WaitGroup
	for range reads {
		all.Go(func() {
			if _, err := ledger.GetParty(ctx, &GetPartyRequest{Id: "e00"}); err != nil {
				t.Error(err)
			}
		})
	}
	for range places {
		<-entered
	}
	if _, err := ledger.GetParty(t.Context(), &GetPartyRequest{Id: "e00"}); err != nil {
		t.Errorf("an ordinary read: %v", err)
	}
	if n := r.rounds.Load(); n != places {
		t.Errorf("%d reads have a place, want %d", n, places)
	}
	close(release)
	all.Wait()
}
