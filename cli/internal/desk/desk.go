// Package desk is the web application in which an institution's staff do their daily work. It runs on their own
// computer with one person's key, and talks to the validators as any other client does.
//
// A screen is a function that describes a page (package page). A screen with a form also has a function that turns the
// input (package form) into operations. From there every action takes the same path (package draft): dry run, check and
// sign, receipt. ADR 038 explains the design and the security model.
package desk

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Config describes a desk.
type Config struct {
	// Port is on 127.0.0.1: a desk signs with a key, so no other computer may reach it. With 0 the system chooses one.
	Port     uint16
	Founding tx.Founding
	// Client names the nodes. Its Key signs for its Party, which is an account or a validator.
	Client api.ClientConfig
	// Documents is the document service, or nil. The desk authenticates there with Client's key.
	Documents *documents.Client
	// MinHeight is the oldest height that the desk shows.
	MinHeight uint64
	// PendingDir keeps signed transactions until their receipts arrive. A validator's desk signs none, and needs none.
	PendingDir string
	// Timeout bounds the queries of one page, and each submission.
	Timeout time.Duration
	// Policy verifies proofs. If it is nil, the validators that a node lists are trusted.
	Policy *proof.Policy
	// Backups are the copies of the log that the network page reports on.
	Backups []Backup
	// Practice is set for the desks of the demo.
	Practice *Practice
}

// Backup is a copy of the transparency log.
type Backup interface {
	Name() string
	Get(ctx context.Context, path string) ([]byte, error)
}

// Practice is what a practice network adds to a desk.
type Practice struct {
	// Lobby is the address of the page that links to all desks.
	Lobby string
	// NextDay closes and settles the trading day, and opens the next one. It returns the ledger's height after that.
	NextDay func(context.Context) (uint64, error)
}

// Desk is a running desk.
type Desk struct {
	config   Config
	client   *api.Client
	drafts   *draft.Store
	listener net.Listener
	server   *http.Server
	served   chan error

	// running ends with the desk. spools waits until the files of all drafts are deleted.
	running context.Context
	stop    context.CancelFunc
	spools  sync.WaitGroup

	// secret opens a session. A session is the cookie session, sent only to paths below prefix.
	secret, session, prefix string

	// What was last read of the ledger, for pages that must work while no node answers.
	mu        sync.Mutex
	head      tx.Head
	self      tx.Party
	names     map[string]accountName
	namesRead time.Time
}

// Start starts a desk. The caller closes it.
func Start(c Config) (*Desk, error) {
	c.Client.Domain = c.Founding.Hash
	c.Client.Tokens = &api.TokenCache{Lifetime: 15 * time.Hour} // renewed after 10 hours, a working day
	if c.Documents != nil {
		c.Documents = new(*c.Documents)
		c.Documents.Token = func(ctx context.Context) (string, error) {
			return c.Client.Tokens.Token(ctx, c.Client.Domain, c.Client.Party, *c.Client.Key, documents.TokenMethod)
		}
	}
	client, err := api.NewClient(c.Client)
	if err != nil {
		return nil, err
	}
	client.SetMinHeight(c.MinHeight)
	d := &Desk{
		config: c, client: client, served: make(chan error, 1),
		secret: rand.Text(), session: rand.Text(), prefix: "/" + rand.Text()[:16] + "/",
	}
	d.drafts, err = draft.Open(draft.Config{
		Ledger: client, Domain: c.Founding.Hash, ChainID: c.Founding.ChainID, Party: c.Client.Party, Key: *c.Client.Key,
		Role: func(ctx context.Context) (tx.Role, error) {
			out, err := client.GetParty(ctx, &api.GetPartyRequest{Id: c.Client.Party})
			return out.GetParty().Role, err
		},
		Dir: c.PendingDir, Timeout: c.Timeout,
		Version: func(ctx context.Context) (uint32, error) {
			status, err := client.Status(ctx, &api.StatusRequest{})
			return status.GetHead().ProtocolVersion, err
		},
	})
	if err == nil {
		d.listener, err = net.Listen("tcp", fmt.Sprint("127.0.0.1:", c.Port))
	}
	if err != nil {
		return nil, errors.Join(err, client.Close())
	}
	d.running, d.stop = context.WithCancel(context.Background())
	d.server = &http.Server{Handler: d.guard(d.routes()), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	go func() { d.served <- d.server.Serve(d.listener) }()
	return d, nil
}

// Address returns the desk's first address. Whoever has it can sign with the key until the desk stops.
func (d *Desk) Address() string { return "http://" + d.listener.Addr().String() + openPath + d.secret }

// closeTime is how long Close waits for requests. A submission that is cut off stays in the pending directory.
const closeTime = 3 * time.Second

// Close stops the desk.
func (d *Desk) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	var err error
	if d.server.Shutdown(ctx) != nil {
		err = d.server.Close()
	}
	if served := <-d.served; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	d.stop()
	d.spools.Wait()
	return errors.Join(err, d.client.Close())
}

func (d *Desk) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+d.prefix+"height", d.serveHeight)
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		d.serve(w, r, page.Preferred(r.Header.Get("Accept-Language")), nil)
	})
	for _, l := range []page.Language{page.Chinese, page.English} {
		mux.HandleFunc(d.prefix+string(l)+"/", func(w http.ResponseWriter, r *http.Request) { d.serve(w, r, l, nil) })
		for _, s := range screens() {
			handle := func(w http.ResponseWriter, r *http.Request) { d.serve(w, r, l, s) }
			pattern := d.prefix + string(l) + "/" + s.path
			if s.path == "" {
				pattern += "{$}"
			}
			mux.HandleFunc("GET "+pattern, handle)
			if s.submit != nil {
				mux.HandleFunc("POST "+pattern, handle)
			}
		}
	}
	return mux
}

// serveHeight tells live pages whether to reload. It needs no signature, so it does not occupy a hardware key.
func (d *Desk) serveHeight(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), d.config.Timeout)
	defer cancel()
	head, err := d.client.Head(ctx)
	if err != nil {
		http.Error(w, "no node answers", http.StatusServiceUnavailable)
		return
	}
	fmt.Fprint(w, head.Height)
}
