// Package server is the HTTP service that stores the files which the ledger names. ADR 064 explains its design.
package server

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/catalog"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/expiry"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/internal/forwarded"
	"carbonledger/node/api"
)

// Defaults of Config.
const (
	DefaultMaxFile     = 256 << 20
	DefaultQuota       = 20 << 30
	DefaultMaxRequests = 256
	DefaultExpireAfter = 90 * 24 * time.Hour
)

// Config describes a Server. Limits that are 0 have their defaults.
type Config struct {
	// Data holds the catalog and the spool. No other instance may use it.
	Data string
	// Stores are the store and, optionally, its mirror.
	Stores []store.Backend
	// MinCopies is how many stores must take an upload; 0 for all.
	MinCopies int
	// Ledger has a key of the registry or of an auditor.
	Ledger api.ClientConfig
	// Archive has the log entries that the validators have dropped; nil for none.
	Archive catalog.Archive
	// Backup is read to fill the stores; nil for none.
	Backup *privatebackup.Backup
	// ExportToken opens the export to the registry backup; empty for none.
	ExportToken string

	// MaxFile and Quota are the bytes of one file and of a party's uploads in a year.
	MaxFile, Quota int64
	// PartyQuotas replace Quota for single parties.
	PartyQuotas map[string]int64
	// MaxRequests of parties may be in progress at once.
	MaxRequests int
	// ExpireAfter is how long an upload that no record names is kept.
	ExpireAfter time.Duration
	// CheckEvery is the interval between checks of all files; 0 for none.
	CheckEvery time.Duration
	// Withhold lists hashes that are not served to the public.
	Withhold []string
	// WriteOff accepts the gap before one record of uploads, which it names by its start.
	WriteOff string
	Proxies  forwarded.Proxies
	Inbox    service.Options
	Logger   *slog.Logger
}

// Server is an http.Handler.
type Server struct {
	// Expiry watches the service's key, and takes the end dates that only the caller knows.
	Expiry *expiry.Watcher

	config   Config
	log      *slog.Logger
	mux      *http.ServeMux
	metrics  *metrics
	catalog  *catalog.Catalog
	follower *catalog.Follower
	spool    *store.Spool
	stores   *store.Set
	inbox    *service.Service
	restorer restorer
	// ledger reads with the service's key. relay has none, and carries the tokens of callers.
	ledger, relay *api.Client

	admission *admission.Controller
	// confirmed has, for each key, when a validator last accepted it.
	confirmed sync.Map
	// locks order the storing, repair and expiry of one upload.
	locks keyLocks
	// sweeping guards retention.
	sweeping  sync.Mutex
	retention service.Retention

	stop       context.CancelFunc
	background sync.WaitGroup
	// open is held for reading by every request.
	open   sync.RWMutex
	closed bool
}

// New opens the catalog and the stores, and starts background work. It does not wait for a validator.
func New(ctx context.Context, c Config) (*Server, error) {
	c.MaxFile, c.Quota = cmp.Or(c.MaxFile, DefaultMaxFile), cmp.Or(c.Quota, DefaultQuota)
	c.MaxRequests, c.ExpireAfter = cmp.Or(c.MaxRequests, DefaultMaxRequests), cmp.Or(c.ExpireAfter, DefaultExpireAfter)
	s := &Server{config: c, log: c.Logger, mux: http.NewServeMux(), admission: admission.New(c.MaxRequests)}
	ctx, s.stop = context.WithCancel(ctx)
	if err := s.connect(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	s.follower = catalog.NewFollower(s.catalog, s.ledger, c.Archive, s.log)
	s.restorer.Server = s
	s.metrics = newMetrics(s)
	s.Expiry = expiry.NewWatcher(s.log, s.metrics.registry)
	s.inbox = service.New(service.Config{
		Stores: s.stores, Ledger: s.ledger, Domain: c.Ledger.Domain, Authenticate: s.authenticate, Address: s.address,
		Clocks: s.clocks, Logger: s.log, Options: c.Inbox,
	})
	s.addRoutes()

	s.background.Go(func() { s.follower.Run(ctx) })
	s.background.Go(func() { s.Expiry.Watch(ctx, expiry.Key("the document service", s.keyEnd)) })
	s.schedule(ctx)
	return s, nil
}

func (s *Server) connect(ctx context.Context) (err error) {
	c := s.config
	if err := os.MkdirAll(filepath.Join(c.Data, "catalog"), 0o700); err != nil {
		return err
	}
	if s.catalog, err = catalog.Open(filepath.Join(c.Data, "catalog")); err != nil {
		return err
	}
	if s.spool, err = store.NewSpool(filepath.Join(c.Data, "spool")); err != nil {
		return err
	}
	s.stores, err = store.Open(ctx, store.Config{
		Backends: c.Stores, MinCopies: c.MinCopies, Domain: c.Ledger.Domain, History: s.catalog, Spool: s.spool, Logger: s.log,
	})
	if err != nil {
		return err
	}
	c.Ledger.AllowStale, c.Ledger.Linearizable = false, true // access and expiry depend on current answers
	if s.ledger, err = api.NewClient(c.Ledger); err != nil {
		return err
	}
	c.Ledger.Party, c.Ledger.Key = "", nil
	s.relay, err = api.NewClient(c.Ledger)
	return err
}

// Close waits for requests in progress, so close their connections first.
func (s *Server) Close() (err error) {
	s.stop()
	s.background.Wait()
	s.open.Lock()
	defer s.open.Unlock()
	s.closed = true
	for _, c := range []*api.Client{s.ledger, s.relay} {
		if c != nil {
			err = errors.Join(err, c.Close())
		}
	}
	if s.catalog != nil {
		err = errors.Join(err, s.catalog.Close())
	}
	return err
}

// health succeeds while files can be served, and says whether they can be uploaded.
func (s *Server) health(w http.ResponseWriter, _ *http.Request) error {
	if !s.follower.Current.Load() {
		return documents.ErrLedger
	}
	if err := s.stores.Readable(); err != nil {
		return forCaller(err)
	}
	return documents.WriteJSON(w, map[string]bool{"writable": s.stores.Writable() == nil})
}
