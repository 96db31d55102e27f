package cli_test

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/longtest"
)

func TestRequestQuotas(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.options.Limits = service.Limits{Open: 3, FromInstitution: 2, FromCompany: 1, KeptBytes: 70 << 10}
	w = w.instance()
	const move = "holding move --instrument CEA22 --to trading --yes --send-to region --tonnes"
	w.do("entity-1", move, "1")
	w.fails(exit.Failed, "1 open requests to region", "entity-1", move, "2")
	w.do("entity-2", move, "1")

	const toRegion, toBank = deposit + " --send-to region --reference", deposit + " --send-to bank --reference"
	w.do("bank", toRegion, "1")
	w.do("bank", toRegion, "2")
	id := w.do("bank", toBank, "3").Request
	w.fails(exit.Failed, "2 open requests to region", "bank", "inbox send --to region", id)
	w.fails(exit.Failed, "3 open requests", "bank", toBank, "4")
	w.do("bank/bank-2", sign, id)
	w.do("bank", "inbox withdraw", w.do("bank", toBank, "4").Request)
	w.fails(exit.Failed, "in 60 days", "bank", toBank, "5")
}

func TestApplicationQuotas(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.newKey("plant", "plant")
	id := w.do("plant", apply).Application
	for message, limits := range map[string]service.Limits{
		"your network address": {PerAddress: 1, PerDay: 2, Waiting: 2},
		"inbox has reached the limit of 1 applications in 24 hours": {PerAddress: 2, PerDay: 1, Waiting: 2},
		"1 open applications": {PerAddress: 2, PerDay: 2, Waiting: 1},
	} {
		w.options.Limits = limits
		w = w.instance()
		w.fails(exit.Failed, message, "plant", apply, "--name", "Other")
		w.equal(w.do("plant", apply).Application, id)
	}
}

func TestExpiryAndDeletion(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	var ahead atomic.Int64
	w.options.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	w = w.instance()
	w.newKey("plant", "plant")
	application, request := w.do("plant", apply).Application, w.do("bank", deposit, "--send-to", "bank").Request

	ahead.Add(int64(inbox.Lifetime + time.Hour))
	w.maintain(31)
	w.fails(exit.Failed, "is expired", "bank/bank-2", sign, request)
	w.fails(exit.Failed, "is expired", "registry", "inbox account open --yes", application)
	w.fails(exit.Failed, "current token", "plant", "inbox account status")

	ahead.Add(int64(inbox.Lifetime))
	w.maintain(61)
	w.fails(exit.Failed, "no request", "bank", "inbox show", request)
	for _, s := range w.stores {
		w.must(fs.WalkDir(os.DirFS(s.Name()), "inbox", func(path string, _ fs.DirEntry, err error) error {
			if err == nil && path != "inbox" {
				t.Errorf("%s is left", path)
			}
			return nil
		}))
	}
}

// maintain moves the ledger's clock, and runs the hourly maintenance.
func (w world) maintain(days time.Duration) {
	setLedgerClock(w.Solo, days)
	w.do("auditor", "documents check")
}

type countedReads struct {
	store.Backend
	events atomic.Int64
}

func (c *countedReads) Open(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	if strings.HasPrefix(key, "inbox/") {
		c.events.Add(1)
	}
	return c.Backend.Open(ctx, key, offset)
}

func TestListsDoNotReadReturnedRequests(t *testing.T) {
	t.Parallel()
	r, counted := &registry{fixture: newFixture(t)}, &countedReads{Backend: store.Directory(t.TempDir())}
	r.start(func(c *server.Config) { c.Stores[0] = counted })
	r.check()
	w := r.inbox()
	id := r.draft("text", "--send-to=ministry").Request
	w.do("ministry", "inbox return --reason No", id)
	listed := func(party string) int {
		var listing inbox.Listing
		r.must(r.client(party).JSON(t.Context(), documents.Request{Method: http.MethodGet, Path: inbox.RequestsPath}, &listing))
		return len(listing.IDs)
	}
	counted.events.Store(0)
	w.equal(fmt.Sprint(listed("registry"), listed("ministry"), counted.events.Load()), "1 0 0")
	w.do("registry", "inbox withdraw", id)
	w.equal(listed("registry"), 0)
}
