package cli_test

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/localnet"
	"carbonledger/internal/fileref"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// test/documents has the cases that run on both kinds of store.

type fixture struct {
	*clitest.Solo
	service *documentstest.Service
}

func newFixture(t *testing.T) *fixture {
	return &fixture{Solo: clitest.NewSolo(t, "--parameter", "one.person=on")}
}

func (f *fixture) must(errs ...error) {
	f.T.Helper()
	if err := errors.Join(errs...); err != nil {
		f.T.Fatal(err)
	}
}

func (f *fixture) key(name string) tx.PrivateKey {
	key, err := keyfile.Read(localnet.PartyKeyPath(f.Dir, name), "")
	f.must(err)
	return key
}

// newKey creates a key file, and returns its proof.
func (f *fixture) newKey(party, name string) string {
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	f.must(err)
	proven, err := tx.ProveKey(f.Domain, party, key)
	f.must(err, keyfile.Write(localnet.PartyKeyPath(f.Dir, name), key, "", keyfile.Options{Unprotected: true}))
	return clitest.ProvenWord(&proven)
}

func (f *fixture) start(options ...func(*server.Config)) {
	ledger := api.ClientConfig{Addresses: []string{f.Address}, Domain: f.Domain, Party: "auditor", Key: new(f.key("auditor"))}
	f.service = documentstest.Start(f.T, ledger, options...)
}

func (f *fixture) client(party string) *documents.Client {
	return documents.Client{URLs: []string{f.service.URL}}.As(f.Domain, party, f.key(party))
}

func hash(content string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(content))) }

func (f *fixture) upload(caller, party, content string) error {
	return f.client(caller).Upload(f.T.Context(), party, hash(content), strings.NewReader(content), int64(len(content)))
}

func (f *fixture) read(caller string, folder fileref.Folder, content string) error {
	response, err := f.client(caller).Open(f.T.Context(), folder, hash(content))
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, response.Body)
	return errors.Join(err, response.Body.Close())
}

// notice publishes one that names these files, without uploading them.
func (f *fixture) notice(contents ...string) {
	notice := &tx.PublishNotice{Document: hash(contents[0])[:16], Kind: tx.GeneralNotice, Title: "Notice", Paragraphs: []string{"Attached."}}
	for _, content := range contents {
		sum := sha256.Sum256([]byte(content))
		notice.Files = append(notice.Files, tx.FileDigest{Name: content + ".txt", Sha256: sum[:], Length: int64(len(content))})
	}
	f.submit(tx.Operation{Operation: &tx.Operation_PublishNotice{PublishNotice: notice}}, f.key("registry"))
}

// submit books an operation of the registry.
func (f *fixture) submit(o tx.Operation, keys ...tx.PrivateKey) {
	head := f.Status().Head
	body := &tx.Body{ChainId: head.Chain.ChainId, Party: "registry", Reference: fmt.Sprint("r-", head.Height), Operations: []tx.Operation{o}}
	raw, err := tx.NewTransaction(f.Domain, body, keys...)
	f.must(err)
	receipts, err := f.Submit(f.T.Context(), [][]byte{raw})
	if f.must(err); receipts[0].Reason != tx.Accepted {
		f.T.Fatal(receipts[0].Rejection())
	}
}

func (f *fixture) want(reason string, err error) {
	f.T.Helper()
	if e, ok := errors.AsType[*documents.Error](err); !ok || e.Reason != reason {
		f.T.Errorf("got %v, want %s", err, reason)
	}
}

func TestPublicFiles(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.start(func(c *server.Config) { c.Withhold = []string{hash("mistake")} })
	f.must(f.upload("registry", "registry", "text"), f.upload("registry", "registry", "mistake"))
	f.want("NOT_NAMED", f.read("bank", fileref.Notices, "text"))
	f.notice("text", "mistake")
	f.must(f.read("bank", fileref.Notices, "text"))
	f.want("WITHHELD", f.read("bank", fileref.Notices, "mistake"))

	// Without a validator, public files are still served, and confidential ones are not.
	f.must(f.Server.Shutdown(t.Context()), f.read("bank", fileref.Notices, "text"))
	f.want("LEDGER_UNAVAILABLE", f.read("entity-1", fileref.FirmYear("entity-1", 2023), "text"))
}

func TestIdleServiceNoticesThatTheLedgerIsGone(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.start()
	f.want("NOT_NAMED", f.read("bank", fileref.Notices, "text"))
	f.must(f.Server.Shutdown(t.Context()))
	f.want("LEDGER_UNAVAILABLE", f.awaitUnhealthy())
}

func (f *fixture) awaitUnhealthy() (err error) {
	for deadline := time.Now().Add(2 * time.Minute); err == nil && time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		err = f.client("bank").JSON(f.T.Context(), documents.Request{Method: http.MethodGet, Path: "/healthz"}, new(any))
	}
	return err
}

func TestVerificationReportIsConfidential(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.start()
	f.Does("verifier", "verification", "record", "--entity", "entity-1", "--year", "2023", "--tonnes", "100", "--report", hash("report"),
		"--cosign", localnet.PartyKeyPath(f.Dir, "region"))
	folder := fileref.FirmYear("entity-1", 2023)
	f.must(f.upload("verifier", "verifier", "report"), f.read("entity-1", folder, "report"), f.read("region", folder, "report"))
	f.want("DENIED", f.read("entity-2", folder, "report"))
	f.want("DENIED", f.upload("entity-2", "entity-1", "old evidence"))
	f.want("DENIED", f.upload("registry", "entity-1", "old evidence"))

	f.Does("registry", "account", "merge", "--from", "entity-1", "--to", "entity-2", "--document", "M-1",
		"--cosign", localnet.PartyKeyPath(f.Dir, "region"), "--cosign", localnet.PartyKeyPath(f.Dir, "entity-2"))
	f.must(f.read("entity-2", folder, "report"), f.upload("entity-2", "entity-1", "old evidence"), f.upload("registry", "entity-1", "old evidence"))
	f.want("DENIED", f.read("entity-1", folder, "report"))
	f.want("DENIED", f.upload("region", "entity-1", "old evidence"))
}

// fillable is a directory whose disk can be full.
type fillable struct {
	store.Directory
	full atomic.Bool
}

func (d *fillable) Put(ctx context.Context, key string, content *io.SectionReader) error {
	if d.full.Load() {
		return &os.PathError{Op: "write", Path: d.Name(), Err: syscall.ENOSPC}
	}
	return d.Directory.Put(ctx, key, content)
}

func TestFullMirror(t *testing.T) {
	t.Parallel()
	f, mirror := newFixture(t), &fillable{Directory: store.Directory(t.TempDir())}
	f.start(func(c *server.Config) { c.Stores = append(c.Stores, mirror) })
	f.notice("before", "after")
	f.must(f.upload("registry", "registry", "before"))
	mirror.full.Store(true)
	err := f.upload("registry", "registry", "after")
	if f.want("STORE_FULL", err); strings.Contains(fmt.Sprint(err), mirror.Name()) {
		t.Errorf("the caller sees the store's path: %v", err)
	}
	f.must(f.read("bank", fileref.Notices, "before"))
	mirror.full.Store(false)
	f.must(f.upload("registry", "registry", "after"))
}

func TestStoreOfAnotherNetwork(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.start()
	c := server.Config{Data: t.TempDir(), Stores: []store.Backend{store.Directory(f.service.Store)}, Logger: slog.New(slog.DiscardHandler)}
	if _, err := server.New(t.Context(), c); !errors.Is(err, store.ErrForeign) {
		t.Errorf("got %v", err)
	}
}

func TestCutLog(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	data := t.TempDir()
	keep := func(c *server.Config) { c.Data = data }
	before, after := newFixture(t), newFixture(t) // the second stands for the ledger after a forced recovery
	before.start(keep)
	before.notice("dropped")
	before.want("NOT_UPLOADED", before.read("bank", fileref.Notices, "dropped"))
	before.service.Stop()

	after.notice("kept")
	var behind atomic.Int64
	behind.Store(int64(2 * time.Hour))
	after.start(keep, func(c *server.Config) {
		c.ExpireAfter, c.Inbox.Now = time.Hour, func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) }
	})
	after.must(after.upload("registry", "registry", "dropped"))
	path := filepath.Join(after.service.Store, "uploads", "registry", hash("dropped"))
	after.must(os.Chtimes(path, time.Time{}, time.Now().Add(-2*time.Hour)))
	behind.Store(0)
	setLedgerClock(after.Solo, 0)
	for range 3000 {
		if !documents.Unavailable(after.read("bank", fileref.Notices, "kept")) {
			break
		}
	}
	after.want("NOT_NAMED", after.read("bank", fileref.Notices, "dropped"))
	clitest.MustRun(t, after.As("auditor", "documents", "check", "--uploaded-only", "--documents", after.service.URL)...)
	after.notice("dropped") // sent again; its file has not expired
	after.must(after.read("bank", fileref.Notices, "dropped"))
}

func TestArchivedEntries(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFixture(t)
	const notices = proof.TileWidth + 20 // with four files each, more than a page
	for i := range notices {
		f.notice(fmt.Sprint(i, "a"), fmt.Sprint(i, "b"), fmt.Sprint(i, "c"), fmt.Sprint(i, "d"))
	}
	archive := audit.Directory(f.Publish())
	f.must(f.Ledger.DropEntries(proof.TileWidth, "https://archive.invalid"))
	list := func(read func(context.Context, string) ([]byte, error)) ([]documents.File, error) {
		f.start(func(c *server.Config) { c.Archive = read })
		defer f.service.Stop()
		return f.client("bank").List(t.Context(), fileref.Notices)
	}
	_, err := list(nil)
	f.want("LEDGER_UNAVAILABLE", err)
	_, err = list(func(ctx context.Context, path string) ([]byte, error) {
		bundle, err := archive.Get(ctx, path)
		return []byte(strings.Replace(string(bundle), "7a.txt", "7x.txt", 1)), err
	})
	f.want("LEDGER_UNAVAILABLE", err)
	if files, err := list(archive.Get); len(files) != 4*notices {
		t.Errorf("%d files, %v", len(files), err)
	}
}

func TestFailoverAndAdmission(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.start(func(c *server.Config) { c.MaxRequests = 2 }) // one transfer for each party
	c := f.client("registry")
	token, err := c.Token(t.Context())
	conn, dialErr := net.Dial("tcp", strings.TrimPrefix(f.service.URL, "http://"))
	f.must(err, dialErr)
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "PUT /v1/uploads/registry/%s HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n"+
		"Expect: 100-continue\r\nContent-Length: 1\r\n\r\n", hash("x"), token)
	_, readErr := conn.Read(make([]byte, 1)) // the upload now holds its place
	f.must(err, readErr)
	impatient := *c
	impatient.Patience = 2 * time.Second
	f.want("BUSY", impatient.Upload(t.Context(), "registry", hash("y"), strings.NewReader("y"), 1))
	f.must(f.upload("bank", "bank", "y"), c.JSON(t.Context(), documents.Request{Method: http.MethodGet, Path: "/healthz"}, new(any)))

	// The client goes on at a second instance, whose uploads the first one serves.
	first := f.service
	f.start(func(c *server.Config) { c.Stores[0] = store.Directory(first.Store) })
	c.URLs = append(c.URLs, f.service.URL)
	f.must(c.Upload(t.Context(), "registry", hash("text"), strings.NewReader("text"), 4), conn.Close())
	f.notice("text")
	f.service = first
	f.must(f.read("bank", fileref.Notices, "text"))
}

func TestProjectAfterAnOpening(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.start()
	registry, ministry := f.key("registry"), f.key("ministry")
	open := func(batch string, pages int) {
		page, err := (&tx.OpeningPage{CcerBatches: []tx.OpeningBatch{{Batch: batch, Project: "Earlier", Document: "D-1", Cancelled: 1}}}).Marshal()
		f.must(err)
		sum := sha256.Sum256(page)
		opening := &tx.BringForward{AsOf: 20240101, PageSha256: slices.Repeat([][]byte{sum[:]}, pages)}
		f.submit(tx.Operation{Operation: &tx.Operation_BringForward{BringForward: opening}}, registry, ministry)
		f.submit(tx.Operation{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: page}}}, registry)
	}
	open("CCER.000090.2022", 2)
	f.submit(tx.Operation{Operation: &tx.Operation_AbandonOpening{AbandonOpening: &tx.AbandonOpening{Document: "A-1"}}}, registry, ministry)
	open("CCER.000040.2022", 1)

	does := func(party, line string, more ...string) {
		f.Does(party, slices.Concat(strings.Fields(line), more, []string{"--documents", f.service.URL})...)
	}
	does("ministry", "ccer publish-methodology CCER-01-002 --text", clitest.TextFile(t, "methodology"))
	does("ministry", "ccer grid-factor east --year 2023 --om 0.7703 --bm 0.2030 --document N-1")
	does("ministry", "account open regulator --role regulator --name Regulator --proven", f.newKey("regulator", "regulator"))
	does("regulator", "ccer approve-body verifier --field 01 --document A-1 --cosign", localnet.PartyKeyPath(f.Dir, "ministry"))
	does("entity-1", "ccer publish-project Wind --methodology CCER-01-002 --version V01 --facility F-1 --region region --grid east "+
		"--built 2019-12-20 --from 2022-01-01 --until 2031-12-31 --fact distance_km=36 --fact capacity_mw=400 --body verifier --design",
		clitest.TextFile(t, "design"))
	clitest.MustRun(t, "ccer", "show", "41", "--api", f.Address)
	clitest.MustRun(t, "documents", "get", "--project", "000041", "--out", t.TempDir(), "--documents", f.service.URL)
	clitest.MustFail(t, exit.Failed, "no record", "documents", "get", "--project", "1", "--documents", f.service.URL)
}

func TestReadersDoNotWrite(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.start()
	general := f.client("registry")
	general.Token = func(context.Context) (string, error) {
		return tx.NewToken(f.Domain, "registry", f.key("registry"), tx.Instant(time.Now().Add(time.Hour).UnixMilli()))
	}
	f.Does("registry", "key", "add", f.newKey("registry", "viewer"), "--person", "Viewer", "--rights", "view")
	for _, c := range []*documents.Client{general, general.As(f.Domain, "registry", f.key("viewer"))} {
		_, err := c.List(t.Context(), fileref.FirmYear("entity-1", 2023))
		f.must(err)
		f.want("DENIED", c.Upload(t.Context(), "registry", hash("x"), strings.NewReader("x"), 1))
	}
}
