package api

import (
	"context"
	"errors"
	"math"
	"net"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/envelope"
	"carbonledger/tx"
)

// sessionNode answers for one session. Without one, it is unavailable.
type sessionNode struct {
	UnimplementedLedgerServer
	session *tx.BiddingSession
}

func (n *sessionNode) GetSession(_ context.Context, in *GetSessionRequest) (*GetSessionResponse, error) {
	switch {
	case n.session == nil:
		return nil, status.Error(codes.Unavailable, "down")
	case in.Session != n.session.Session:
		return nil, status.Error(codes.NotFound, "no such session")
	}
	return &GetSessionResponse{Session: *n.session}, nil
}

func (n *sessionNode) ListParameters(context.Context, *ListParametersRequest) (*ListParametersResponse, error) {
	keepers := tx.ParameterValue{Name: "bidding.keepers", Value: "none"}
	if n.session.Seal != nil {
		keepers.Value = "registry auditor"
	}
	return &ListParametersResponse{Parameters: []tx.ParameterValue{keepers}}, nil
}

func clientOfSessions(t *testing.T, sessions ...*tx.BiddingSession) *Client {
	var addresses []string
	for _, s := range sessions {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := grpc.NewServer(grpc.ForceServerCodecV2(codec{}))
		RegisterLedgerServer(server, &sessionNode{session: s})
		go func() { _ = server.Serve(listener) }()
		t.Cleanup(server.Stop)
		addresses = append(addresses, listener.Addr().String())
	}
	c, err := NewClient(ClientConfig{Addresses: addresses})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// auctionSealedWith has no keepers if the secret is empty.
func auctionSealedWith(secret string) *tx.BiddingSession {
	s := &tx.BiddingSession{Session: "A", Auction: true, Day: 20250317, State: tx.SessionOpen, Floor: 60_00, Ceiling: 1e12}
	if secret != "" {
		public, _ := envelope.SlotKeys([]byte(secret), nil, "registry")
		s.Seal = &tx.SessionSeal{MaxTonnes: 25_000, Keepers: []tx.SlotKeeper{{Party: "registry", PublicKey: public}}}
	}
	return s
}

func TestOneValidatorCannotChooseTheKeys(t *testing.T) {
	genuine, forged, open := auctionSealedWith("keeper"), auctionSealedWith("operator"), auctionSealedWith("")
	ended := auctionSealedWith("keeper")
	ended.Seal.KeysDue = 1
	type nodes = []*tx.BiddingSession
	for name, c := range map[string]struct {
		nodes nodes
		want  string
	}{
		"its own keys":               {nodes{forged, genuine, genuine}, "SealedBid"},
		"no keepers":                 {nodes{open, genuine, genuine}, "SealedBid"},
		"no such session":            {nodes{{}, genuine, genuine}, "SealedBid"},
		"a majority without keepers": {nodes{genuine, open, open}, ""},
		"a slot that has ended":      {nodes{genuine, ended, ended}, ""},
		"one against one":            {nodes{forged, genuine, nil}, ""},
		"no keepers, against one":    {nodes{open, genuine}, ""},
		"the only one that answers":  {nodes{forged, nil, nil}, ""},
		"two of five answer":         {nodes{nil, genuine, nil, genuine, nil}, "SealedBid"},
		"a network without keepers":  {nodes{nil, open, nil}, "Bid"},
		"the only one that is used":  {nodes{genuine}, "SealedBid"},
	} {
		t.Run(name, func(t *testing.T) {
			bid := &tx.Bid{Reference: "b", Session: "A", Price: 74_00, Tonnes: 3000}
			op, terms, err := clientOfSessions(t, c.nodes...).NewBid(t.Context(), "plant", nil, bid, BidBounds{})
			if (err != nil) != (c.want == "") || err == nil && op.Name() != c.want {
				t.Fatalf("got %v, %v; want %q", &op, err, c.want)
			}
			if o := op.GetSealedBid(); o != nil && (string(o.Seal) != string(genuine.Seal.Digest()) || !terms.Match("plant", o)) {
				t.Errorf("sealed to other keys or terms: %v", o)
			}
		})
	}
}

func TestBidsThatCannotCountAreNotSent(t *testing.T) {
	sealed, open := clientOfSessions(t, auctionSealedWith("keeper")), clientOfSessions(t, auctionSealedWith(""))
	for bid, want := range map[tx.Bid]tx.Reason{
		{Session: "A", Price: 59_99, Tonnes: 1}:      tx.PriceOutOfLimit,
		{Session: "A", Price: 60_00, Tonnes: 0}:      tx.AmountNotPositive,
		{Session: "A", Price: 60_00, Tonnes: 25_001}: tx.BidOverShare,
		{Session: "a", Price: 60_00, Tonnes: 1}:      tx.UnknownSession,
	} {
		_, _, err := sealed.NewBid(t.Context(), "plant", nil, &bid, BidBounds{})
		if no, ok := errors.AsType[*tx.Rejection](err); !ok || no.Reason != want {
			t.Errorf("%v: got %v, want %v", &bid, err, want)
		}
		if op, _, err := open.NewBid(t.Context(), "plant", nil, &bid, BidBounds{}); err != nil || op.GetBid() != &bid {
			t.Errorf("%v: without keepers the ledger decides, but got %v", &bid, err)
		}
	}
	for client, want := range map[*Client]error{sealed: ErrBidBounds, open: ErrNoKeepers} {
		_, _, err := client.NewBid(t.Context(), "plant", nil, &tx.Bid{Session: "A", Price: 74_00, Tonnes: 1}, BidBounds{Price: 73_99})
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestProposedBounds(t *testing.T) {
	for terms, want := range map[BidBounds]BidBounds{
		{60_00, 1}: {90_00, 1}, {89_99, 4999}: {90_00, 5000}, {90_00, 5000}: {135_00, 5000}, {74_00, 20_001}: {90_00, 25_000},
		{74_00, 31_007}: {90_00, 50_000}, {math.MaxInt64, math.MaxInt64}: {1e12, math.MaxInt64},
	} {
		if got := ProposeBounds(auctionSealedWith("keeper"), &tx.Bid{Price: terms.Price, Tonnes: terms.Tonnes}); got != want {
			t.Errorf("%v: got %v, want %v", terms, got, want)
		}
	}
}
