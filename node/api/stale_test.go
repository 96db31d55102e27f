package api

import (
	"context"
	"io"
	"net/http/httptest"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"carbonledger/internal/longtest"
)

// TestClientPrefersACurrentNode, whether or not it accepts stale data.
func TestClientPrefersACurrentNode(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	behind, ahead := newSolo(t, 1), newSolo(t, 1)
	ahead.must(t, "bank", "r", deposit("e00", 1))
	first, second, current := start(t, behind, Config{}), start(t, behind, Config{}), start(t, ahead, Config{})
	first.SetProblem("no quorum")
	second.SetProblem("catching up")
	behind.status.Serving = false
	addresses := []string{first.Address(), second.Address(), current.Address()}
	in := &GetPartyRequest{Id: "e00"}

	if out, err := newClient(t, ClientConfig{Addresses: addresses}).GetParty(t.Context(), in); err != nil || out.Height != 1 {
		t.Errorf("by default: %v, %v", out, err)
	}
	if head, err := newClient(t, ClientConfig{Addresses: addresses}).Head(t.Context()); err != nil || head.Height != 1 {
		t.Errorf("the head: %v, %v", head, err)
	}
	ctx, stale := WithStaleReads(t.Context())
	if out, err := newClient(t, ClientConfig{Addresses: addresses}).GetParty(ctx, in); err != nil || out.Height != 1 || stale.Seen() {
		t.Errorf("accepting stale data: %v, %v, stale: %v", out, err, stale.Seen())
	}

	c := newClient(t, ClientConfig{Addresses: addresses[:2]})
	if out, err := c.GetParty(ctx, in); err != nil || out.Height != 0 || !stale.Seen() {
		t.Errorf("accepting stale data, with no current node: %v, %v, stale: %v", out, err, stale.Seen())
	}
	ctx, stale = WithStaleReads(t.Context())
	if err := c.EachEvent(ctx, &EventsRequest{Once: true}, func(*Event) error { return nil }); err != nil || !stale.Seen() {
		t.Errorf("stale events: %v, stale: %v", err, stale.Seen())
	}
	if _, err := c.GetParty(t.Context(), in); !IsNotCurrent(err) {
		t.Errorf("by default, with no current node: %v", err)
	}
}

// TestClientRefusesAnUnaskedStaleAnswer, which a node of an older release sends.
func TestClientRefusesAnUnaskedStaleAnswer(t *testing.T) {
	c := newClient(t, ClientConfig{Addresses: []string{"127.0.0.1:1"}})
	marked := metadata.Pairs(metadataProblem, "n1 does not serve")
	if err := c.hear(t.Context(), c.nodes[0], fullName("ListMoney"), marked, nil); !IsNotCurrent(err) || !elsewhere(err) {
		t.Errorf("a read: %v", err)
	}
	if err := c.hear(t.Context(), c.nodes[0], fullName("CompareReplica"), marked, nil); err != nil {
		t.Errorf("a diagnostic method: %v", err)
	}
}

// TestStreamsEndOnAStaleNode: followers learn that they must go on elsewhere.
func TestStreamsEndOnAStaleNode(t *testing.T) {
	s := newSolo(t, 1)
	server := start(t, s, Config{})
	server.streamGrace = time.Millisecond
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stream, err := NewLedgerClient(dial(t, server.Address(), ourCodec())).Events(ctx, &EventsRequest{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Header(); err != nil {
		t.Fatal(err)
	}
	h := httptest.NewServer(server.Handler())
	defer h.Close()
	h.Client().Timeout = time.Minute
	response, err := h.Client().Get(h.URL + "/v1/events")
	if err != nil || response.StatusCode != 200 {
		t.Fatal(response, err)
	}
	defer response.Body.Close()

	server.SetProblem("no quorum")
	if _, err := stream.Recv(); !IsNotCurrent(err) {
		t.Errorf("gRPC: %v", err)
	}
	if _, err := io.ReadAll(response.Body); err != nil {
		t.Errorf("HTTP: %v", err)
	}
}
