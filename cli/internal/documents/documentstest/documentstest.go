// Package documentstest runs the document service inside a test.
package documentstest

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/node/api"
)

// Service is a running service.
type Service struct {
	URL string
	// Store is the directory that holds uploads/PARTY/SHA256.
	Store   string
	Metrics http.Handler
	// Stop may be called before the test ends.
	Stop func()
}

// Start runs a service until the test ends. The ledger's client has a key of the registry or of an auditor.
func Start(t testing.TB, ledger api.ClientConfig, options ...func(*server.Config)) *Service {
	t.Helper()
	c := server.Config{
		Data: t.TempDir(), Stores: []store.Backend{store.Directory(t.TempDir())}, Ledger: ledger,
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	for _, option := range options {
		option(&c)
	}
	s, err := server.New(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	// A listing waits for the first scan of the log, with which the record of uploads begins.
	s.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/v1/folders/notices", nil))
	web := httptest.NewServer(s)
	stop := sync.OnceFunc(func() {
		web.CloseClientConnections()
		web.Close()
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return &Service{URL: web.URL, Store: c.Stores[0].Name(), Metrics: s.Metrics(), Stop: stop}
}
