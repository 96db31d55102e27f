package demo

import (
	"bytes"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"testing"

	"carbonledger/cli/scenario"
	"carbonledger/node/api"
	"carbonledger/tx"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// forgetful is a validator that takes every request, and loses its first answer.
type forgetful struct {
	api.LedgerServer
	mu       sync.Mutex
	requests [][]byte
}

func (f *forgetful) Submit(_ context.Context, in *api.SubmitRequest) (*api.SubmitResponse, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.requests = append(f.requests, slices.Concat(in.Transactions...))
	if len(f.requests) == 1 {
		return nil, status.Error(codes.Canceled, "the stream was reset")
	}
	return &api.SubmitResponse{Receipts: []tx.Receipt{{Height: 1, Reason: tx.InsufficientHolding}}}, nil
}

func TestDemoResendsAfterAnUnknownOutcome(t *testing.T) {
	raws := [][]byte{[]byte("signed")}
	for name, submit := range map[string]func(*demo) error{
		"year":         func(d *demo) error { return d.submit(t.Context(), scenario.Step{Transactions: raws}) },
		"practice day": func(d *demo) error { return (&practice{demo: d}).commit(t.Context(), raws, nil) },
	} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		validator, server := &forgetful{}, grpc.NewServer()
		api.RegisterLedgerServer(server, validator)
		go func() { _ = server.Serve(listener) }()
		client, err := api.NewClient(api.ClientConfig{Addresses: []string{listener.Addr().String()}})
		if err != nil {
			t.Fatal(err)
		}
		// The receipt is a rejection, so the demo ends before it uploads files.
		if err := submit(&demo{client: client}); !errors.As(err, new(*tx.Rejection)) {
			t.Errorf("%s: the outcome was not learnt: %v", name, err)
		}
		_ = client.Close()
		server.Stop()
		if got := validator.requests; len(got) != 2 || !bytes.Equal(got[0], got[1]) {
			t.Errorf("%s: the validator got %q", name, got)
		}
	}
}
