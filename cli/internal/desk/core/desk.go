// Package core is the frame of the desk: the server, the login, one request (Visit), navigation, and the Catalog in
// which the areas register. It names no business operation.
package core

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/netfile"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// Config describes a desk.
type Config struct {
	// Port is on 127.0.0.1: a desk signs with a key, so no other computer may reach it. With 0 the system chooses one.
	Port uint16
	// Home is the directory of the stored profiles. If it is set, they give Founding, Client, Documents and KeyFile.
	Home string
	// Network goes into invitations and backups. With Home, it saves people from loading a network file.
	Network *netfile.Network
	// KeyFile holds Client's key under a passphrase, or is empty. With it, that key may be nil: the desk starts locked.
	KeyFile    string
	KeyOptions keyfile.Options
	// Idle is the time without use after which the desk locks; 0 means never.
	Idle time.Duration
	// Exit is called when the person exits, and Announce shows them a new address. Both may be nil.
	Exit     func()
	Announce func(address string)

	Founding tx.Founding
	// Client names the nodes. Its Key signs for its Party, which is an account or a validator.
	Client api.ClientConfig
	// Documents is the document service, or nil. The desk authenticates there with Client's key.
	Documents *documents.Client
	// MinHeight is the oldest height that the desk shows.
	MinHeight uint64
	// PendingDir keeps signed transactions until their receipts arrive, and drafts. A validator's desk needs none.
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

// OnDevice reports whether a person's key is in an external signer. The key of a KeyFile only looks like one.
func (c *Config) OnDevice() bool {
	return c.KeyFile == "" && c.Client.Key != nil && c.Client.Key.External() && c.PendingDir != ""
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
	// Task is shown on the home page; nil for none.
	Task PracticeTask
}

// PracticeTask describes what a visitor can try at a desk of the demo. root is the address of the desk's home page.
type PracticeTask func(language page.Language, root string) page.Block

// Desk is the workplace of one key.
type Desk struct {
	config Config
	client *api.Client
	drafts *draft.Store
	server *Server
	// prefix starts the path of every screen.
	prefix string

	// revision rises before and after each form that the person posts.
	revision atomic.Uint64

	profile atomic.Pointer[profile.Profile]
	// secretKey is nil while the desk is locked. The key in config only refers to it.
	secretKey atomic.Pointer[tx.PrivateKey]
	// kept has the values of Kept, by their types.
	kept sync.Map
	// entered has the files of recent forms, until the desk locks.
	entered form.Cache
	// saving guards the saved forms. Those that cannot outlast the desk are in scratchDir, under scratchSecret.
	saving                    sync.Mutex
	scratchDir, scratchSecret string
	// running ends with the desk. spools waits until the files of all drafts are deleted.
	running context.Context
	stop    context.CancelFunc
	spools  sync.WaitGroup

	// What was last read of the ledger, for pages that must work while no node answers.
	mu        sync.Mutex
	head      tx.Head
	self      tx.Party
	names     map[string]accountName
	namesRead time.Time
}

// newDesk adds a locked desk to the server.
func (s *Server) newDesk(c Config, p *profile.Profile) (*Desk, error) {
	d := &Desk{server: s, prefix: s.prefix}
	d.scratchDir, d.scratchSecret = filepath.Join(os.TempDir(), "carbonledger-desk-"+rand.Text()), rand.Text()
	d.profile.Store(p)
	if c.KeyFile != "" {
		public, err := keyfile.ReadPublic(c.KeyFile)
		if err != nil {
			return nil, err
		}
		key, err := tx.NewExternalKey(public, d.signIfUnlocked)
		if err != nil {
			return nil, err
		}
		c.Client.Key = &key
	}
	c.Client.Domain = c.Founding.Hash
	c.Client.Tokens = &api.TokenCache{Lifetime: 15 * time.Hour} // renewed after 10 hours, a working day
	if c.Documents != nil && c.Client.CopyToken == "" {
		c.Documents = new(*c.Documents)
		c.Documents.Token = func(ctx context.Context) (string, error) {
			return c.Client.Tokens.Token(ctx, c.Client.Domain, c.Client.Party, *c.Client.Key, documents.TokenMethod)
		}
	}
	reading := c.Client
	reading.Linearizable = true
	if c.KeyFile != "" {
		reading.Tokens = nil // only a device must be spared a signature for each query
	}
	client, err := api.NewClient(reading)
	if err != nil {
		return nil, err
	}
	client.SetMinHeight(c.MinHeight)
	d.config, d.client = c, client
	drafts := draft.Config{
		Ledger: client, Domain: c.Founding.Hash, ChainID: c.Founding.ChainID, Party: c.Client.Party, Key: *c.Client.Key,
		Role: func(ctx context.Context) (tx.Role, error) {
			out, err := client.GetParty(ctx, &api.GetPartyRequest{Id: c.Client.Party})
			return out.GetParty().Role, err
		},
		Preview: func(ctx context.Context, in *preview.PreviewRequest) (*preview.PreviewResponse, error) {
			return preview.Ask(ctx, client, in)
		},
		Dir: c.PendingDir, Timeout: c.Timeout,
		Version: func(ctx context.Context) (uint32, error) {
			status, err := client.Status(ctx, &api.StatusRequest{})
			return status.GetHead().ProtocolVersion, err
		},
	}
	for _, configure := range s.catalog.Configure {
		configure(&drafts, client)
	}
	d.drafts, err = draft.Open(drafts)
	if err != nil {
		return nil, errors.Join(err, client.Close())
	}
	d.running, d.stop = context.WithCancel(context.Background())
	s.desks[p.ID()] = d
	return d, nil
}

func (d *Desk) close() error {
	d.stop()
	d.entered.Clear()
	d.spools.Wait()
	return errors.Join(d.client.Close(), os.RemoveAll(d.scratchDir))
}

var errLocked = errors.New("the desk is locked")

func (d *Desk) signIfUnlocked(message []byte) ([]byte, error) {
	key := d.secretKey.Load()
	if key == nil {
		return nil, errLocked
	}
	return key.Sign(message)
}

// lockable reports whether the key has a passphrase or a device, without which a lock would protect nothing.
func (d *Desk) lockable() bool { return d.config.KeyFile != "" || d.config.OnDevice() }

// holder lets an open page notice that another person has unlocked the desk.
func (d *Desk) holder() string { return checkcode.OfKey(d.config.Client.Key.Public()) }

// requestContext bounds the queries of one request, which share one confirmation that the node is up to date.
func (d *Desk) requestContext(r *http.Request) (context.Context, context.CancelFunc) {
	return context.WithTimeout(api.WithConfirmation(r.Context(), new(api.Confirmation)), d.config.Timeout)
}
