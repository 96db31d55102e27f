package store

import (
	"context"
	"io"
	"log/slog"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func open(t *testing.T, backends ...Backend) *Set {
	t.Helper()
	s, err := Open(t.Context(), Config{Backends: backends, Spool: &Spool{}, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// hanging accepts requests and then stays silent, like a stopped S3 server.
type hanging struct {
	Directory
	hung atomic.Bool
}

func (h *hanging) Open(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	if h.hung.Load() {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return h.Directory.Open(ctx, key, offset)
}

func TestReadInProgressLeavesAHungStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := &hanging{Directory: Directory(t.TempDir())}
		s := open(t, first, Directory(t.TempDir()))
		key, err := s.PutBytes(t.Context(), "inbox", []byte("text"))
		if err != nil {
			t.Fatal(err)
		}
		first.hung.Store(true)
		go s.Probe(t.Context(), false)
		if content, err := s.GetBytes(t.Context(), key); string(content) != "text" {
			t.Errorf("got %q, %v", content, err)
		}
	})
}

func TestOnlyStoreIsNotRecreated(t *testing.T) {
	dir := t.TempDir()
	s := open(t, Directory(dir))
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if s.Probe(t.Context(), true); s.Writable() == nil {
		t.Error("the only copy of an upload would be written to a mount point")
	}
}
