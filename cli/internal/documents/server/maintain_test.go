package server

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"

	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/testdata/s3mock"
	"carbonledger/node/api"
)

// unlistable is a store that answers, except for its listings.
type unlistable struct{ store.Directory }

func (unlistable) List(context.Context, string, bool) ([]store.Object, error) {
	return nil, errors.New("the second page is missing")
}

// serverOn has no validator and no schedule, so the test decides when the stores are probed and swept.
func serverOn(t *testing.T, stores ...store.Backend) *Server {
	s, err := New(t.Context(), Config{
		Data:   t.TempDir(),
		Stores: stores,
		Ledger: api.ClientConfig{Addresses: []string{"127.0.0.1:1"}},
		Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	s.stop()
	s.background.Wait()
	// A probe outlives its caller, and the next caller shares its result. Wait for one that may still be running.
	s.stores.Probe(t.Context(), false)
	s.background.Go(func() { s.follower.Run(t.Context()) }) // a sweep waits for the follower
	return s
}

func TestSweepReportsAFailedListingWithoutEntries(t *testing.T) {
	s := serverOn(t, store.Directory(t.TempDir()), unlistable{store.Directory(t.TempDir())})
	if err := s.sweepParty(t.Context(), "plant", map[string]bool{}, new(atomic.Int64)); err == nil {
		t.Error("the sweep succeeds")
	}
}

func TestExportNeedsAFilledStore(t *testing.T) {
	bucket, ctx := s3mock.Start(t), t.Context()
	down := s3mock.Habits{Reads: s3mock.Denied}
	bucket.Behave(down)
	s := serverOn(t, bucket.Open(), store.Directory(t.TempDir()))
	export := func() error { return s.listArea(ctx, backup.Inbox, func(backup.Line) {}) }
	if export() == nil {
		t.Error("a new mirror passes for the whole store")
	}
	bucket.Behave(s3mock.Habits{})
	if err := errors.Join(append(s.stores.Probe(ctx, false), s.sweep(ctx, func(error) {}))...); err != nil {
		t.Fatal(err)
	}
	bucket.Behave(down)
	if err := export(); err != nil {
		t.Errorf("with a filled mirror: %v", err)
	}
}
