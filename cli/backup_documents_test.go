package cli_test

import (
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/genesis"
	"carbonledger/internal/fileref"
	"carbonledger/internal/longtest"
	"carbonledger/internal/readbackup"
	"carbonledger/tx"
)

const exportToken = "0123456789abcdef0123456789abcdef"

// registry is a ledger that names the files "filed" and "never", and a service with "filed", "unnamed" and an application.
type registry struct {
	*fixture
	dest string
}

func newRegistry(t *testing.T) *registry {
	longtest.Slow(t)
	t.Parallel()
	r := &registry{fixture: newFixture(t), dest: t.TempDir()}
	r.start(exporting)
	r.must(r.upload("registry", "registry", "filed"), r.upload("registry", "registry", "unnamed"))
	r.notice("filed", "never")
	r.must(r.read("bank", fileref.Notices, "filed"))
	r.newKey("plant", "plant")
	r.inbox().do("plant", apply)
	return r
}

func exporting(c *server.Config) { c.ExportToken = exportToken }

func (r *registry) inbox() world { return world{Solo: r.Solo, service: r.service} }

// backUp runs the program until every part is up to date.
func (r *registry) backUp() {
	printed, stop := follow(r.T, r.Publish(), "--genesis", r.Genesis, "--private-to", r.dest,
		"--documents", r.service.URL, "--export-token-file", clitest.TextFile(r.T, exportToken))
	printed.await(r.T, "/log: ", `"part is up to date" part=files`, `"part is up to date" part=inbox`)
	stop()
	// This validator has no HTTP API from which its read log could be copied.
	document, err := genesis.Read(r.Genesis)
	r.must(err)
	id, day, lines := readbackup.ID(document.Founding().Validators[0]), tx.Day(20000), []byte("{}\n")
	list, listErr := readbackup.Encode([]string{id})
	index, err := readbackup.Encode(readbackup.Index{
		Until: 1, Days: map[tx.Day]readbackup.Day{day: {Size: int64(len(lines)), CRC: crc32.ChecksumIEEE(lines)}},
	})
	r.must(listErr, err)
	for key, content := range map[string][]byte{
		readbackup.ListKey: list, readbackup.IndexKey(id): index, readbackup.PartKey(id, day, 0): lines,
	} {
		r.must(store.Directory(r.dest).Put(r.T.Context(), key, store.Section(content)))
	}
	r.completeUntil("reads", time.Now())
}

func (r *registry) copier(area string, instances ...string) *backup.Copier {
	client := &documents.Client{
		URLs: append(instances, r.service.URL), Token: func(context.Context) (string, error) { return exportToken, nil },
	}
	return &backup.Copier{
		Service: client, Network: r.Domain, Root: store.Directory(r.dest), Area: area, Log: slog.New(slog.DiscardHandler), Now: time.Now,
	}
}

// replace starts a service with a new catalog, and by default a new store, that reads the backup.
func (r *registry) replace(options ...func(*server.Config)) {
	r.service.Stop()
	b, err := privatebackup.Open(&access.Flags{}, r.dest)
	r.must(err)
	r.start(append(options, exporting, func(c *server.Config) { c.Backup = b })...)
}

func (r *registry) check() clitest.Ran {
	return clitest.Run(r.As("auditor", "documents", "check", "--uploaded-only", "--json", "--documents", r.service.URL)...)
}

func (r *registry) copyOf(content string) string {
	return filepath.Join(r.dest, "documents/uploads/registry", hash(content))
}

func filesIn(t *testing.T, dir string) map[string][]byte {
	all := map[string][]byte{}
	noErrors(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			all[name], err = os.ReadFile(filepath.Join(dir, name))
		}
		if os.IsNotExist(err) {
			return nil
		}
		return err
	}))
	return all
}

func age(t *testing.T, dir string, days time.Duration) {
	for name := range filesIn(t, dir) {
		noErrors(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Now().Add(-days*24*time.Hour)))
	}
}

// fileFaults are the ways in which a catalogue damages a file.
var fileFaults = map[string]func(path string, content []byte) error{
	"deleted": func(path string, _ []byte) error { return os.Remove(path) },
	"cut":     func(path string, content []byte) error { return os.WriteFile(path, content[:len(content)/2], 0o600) },
	"flipped": func(path string, content []byte) error {
		content = bytes.Clone(content)
		content[len(content)/2] ^= 1
		return os.WriteFile(path, content, 0o600)
	},
}

func TestOnlyItsSecretOpensTheExport(t *testing.T) {
	r := newRegistry(t)
	get := func(c *documents.Client, key string) error {
		response, err := c.Do(t.Context(), documents.Request{Method: http.MethodGet, Path: backup.ExportPath + key})
		if err == nil {
			err = response.Body.Close()
		}
		return err
	}
	item := "inbox/" + slices.Min(slices.Collect(maps.Keys(filesIn(t, r.service.Store+"/inbox"))))
	owner, reads := r.copier("").Service, filesIn(t, r.Dir)
	for _, key := range []string{"inbox", "uploads", item, "uploads/registry/" + hash("filed")} {
		r.must(get(owner, key))
		for _, c := range []*documents.Client{r.client("auditor"), r.client("registry"), {URLs: owner.URLs}} {
			r.want("DENIED", get(c, key))
		}
	}
	if !maps.EqualFunc(reads, filesIn(t, r.Dir), bytes.Equal) {
		t.Error("the export has written to the read log")
	}
	r.want("BAD_REQUEST", get(owner, "carbonledger-documents"))
	r.want("BAD_REQUEST", get(owner, "uploads/%2e%2e/%2e%2e/"+hash("filed")))
	r.start()
	r.want("DENIED", get(r.copier("").Service, "inbox"))
	r.want("DENIED", get(&documents.Client{URLs: []string{r.service.URL}}, "inbox"))

	words := []string{"archive", r.Publish(), "--follow", "1s", "--genesis", r.Genesis, "--private-to", r.dest, "--export-token-file"}
	clitest.MustFail(t, exit.BadUsage, "unencrypted",
		append(words, clitest.TextFile(t, exportToken), "--documents", "http://documents.invalid")...)
	clitest.MustFail(t, exit.BadUsage, "fewer than 32", append(words, clitest.TextFile(t, "short"), "--documents", r.service.URL)...)
}

type countedLists struct {
	store.Backend
	uploads atomic.Int64
}

func (c *countedLists) List(ctx context.Context, dir string, recursive bool) ([]store.Object, error) {
	if dir == "uploads" {
		c.uploads.Add(1)
	}
	return c.Backend.List(ctx, dir, recursive)
}

// slowLists makes a full listing so long that the next one is not due within a test.
type slowLists struct{ store.Backend }

func (s slowLists) List(ctx context.Context, dir string, recursive bool) ([]store.Object, error) {
	<-time.NewTimer(100 * time.Millisecond).C
	return s.Backend.List(ctx, dir, recursive)
}

func TestBackupFollowsEveryInstanceWithoutListing(t *testing.T) {
	r := newRegistry(t)
	first, shared := r.service, &countedLists{Backend: store.Directory(r.service.Store)}
	r.start(exporting, func(c *server.Config) { c.Stores = []store.Backend{shared} })
	second, c := r.service, r.copier(backup.Uploads, first.URL)
	c.Root = slowLists{c.Root}
	r.must(c.Round(t.Context()))
	awaited(t, "the first sweep", func() bool { return shared.uploads.Load() == 2 })
	for _, r.service = range []*documentstest.Service{first, second} {
		r.must(r.upload("registry", "registry", r.service.URL), c.Round(t.Context()), c.Round(t.Context()))
		_, err := os.Stat(r.copyOf(r.service.URL))
		r.must(err)
	}
	if n := shared.uploads.Load(); n != 2 {
		t.Errorf("the store was listed %d times", n)
	}
	// An instance dies before it has reported an upload.
	r.service = first
	r.must(r.upload("registry", "registry", "last"))
	first.Stop()
	r.want("UNREACHABLE", c.Round(t.Context()))
	_, err := os.Stat(r.copyOf("last"))
	r.must(err)

	c = r.copier(backup.Inbox)
	c.Service.URLs, c.Network = []string{second.URL}, [32]byte{1}
	contains(t, fmt.Sprint(c.Round(t.Context())), "another network")
}

func TestBackupRepairsItself(t *testing.T) {
	r := newRegistry(t)
	r.backUp()
	round := func() {
		r.must(r.copier(backup.Uploads).Round(t.Context()), r.copier(backup.Inbox).Round(t.Context()))
	}
	for name, content := range filesIn(t, r.dest+"/documents") {
		if strings.HasSuffix(name, ".until") { // the program writes these, not the copier
			continue
		}
		for fault, apply := range fileFaults {
			r.must(apply(filepath.Join(r.dest, "documents", name), content))
			round()
			for _, area := range []string{backup.Uploads, backup.Inbox} {
				if a, err := backup.ReadArea(t.Context(), store.Directory(r.dest), area); err != nil || a.Damage != nil {
					t.Fatalf("%s %s: %v, %+v", name, fault, err, a)
				}
			}
			if now := filesIn(t, r.dest+"/documents")[name]; !strings.HasSuffix(name, ".gz") && !bytes.Equal(now, content) {
				t.Errorf("%s %s is now %q", name, fault, now)
			}
		}
	}
	// A running backup finds damage too. Without a good copy it is not up to date, also after a restart.
	running := r.copier(backup.Uploads)
	r.must(running.Round(t.Context()), os.RemoveAll(r.service.Store+"/uploads"), os.WriteFile(r.copyOf("filed"), []byte("fileD"), 0o600))
	awaited(t, "a failed round", func() bool { return running.Round(t.Context()) != nil })
	for _, c := range []*backup.Copier{running, running, r.copier(backup.Uploads)} {
		contains(t, fmt.Sprint(c.Round(t.Context())), hash("filed"))
	}
}

func TestBackupDeletesOnlyWhatHasExpired(t *testing.T) {
	r := newRegistry(t)
	r.backUp()
	full, inbox := r.service, r.dest+"/documents/inbox"
	items := len(filesIn(t, inbox))
	r.start(exporting)
	empty := r.service
	// One object, which names the applicant's address, is kept for only a day.
	age(t, r.dest+"/documents", 400)
	for _, step := range []struct {
		source        *documentstest.Service
		local, ledger time.Duration
		want          int
	}{
		{empty, 365, 0, items}, {empty, 0, 57, items}, {full, 58, 58, items}, {empty, 59, 59, items - 1},
		{full, 61, 61, items}, {empty, 62, 62, 0},
	} {
		r.service = step.source
		setLedgerClock(r.Solo, step.ledger)
		for _, area := range []string{backup.Uploads, backup.Inbox} {
			copier := r.copier(area)
			copier.Now = func() time.Time { return inDays(step.local) }
			r.must(copier.Round(t.Context()))
		}
		if got, uploads := len(filesIn(t, inbox)), len(filesIn(t, r.dest+"/documents/uploads")); got != step.want || uploads != 2 {
			t.Errorf("%+v: %d inbox objects and %d uploads", step, got, uploads)
		}
	}
	contains(t, clitest.MustRun(t, "drill", "restore", r.dest, "--json"), `"verdict":"passed"`)
}

func TestServiceFillsItsStoresFromTheBackup(t *testing.T) {
	r := newRegistry(t)
	r.backUp()
	before := filesIn(t, r.service.Store)
	r.replace()
	r.must(r.read("bank", fileref.Notices, "filed"))
	awaited(t, "all objects", func() bool { return len(filesIn(t, r.service.Store+"/uploads")) == 2 })
	if after := filesIn(t, r.service.Store); len(after) != len(before) {
		t.Errorf("%d objects of %d", len(after), len(before))
	}
	r.inbox().equal(r.inbox().do("registry", "inbox account list").Contact, "李伟")
	r.want("NOT_UPLOADED", r.read("bank", fileref.Notices, "never"))
	passes := func(want string) {
		t.Helper()
		if ran := r.check(); ran.Code != 0 || !strings.Contains(ran.Out, want) {
			t.Errorf("want %s: %+v", want, ran)
		}
	}
	passes(`"not_uploaded":1`)
	r.must(os.WriteFile(r.service.Store+"/uploads/registry/"+hash("filed"), []byte("fileD"), 0o600))
	passes(`"repaired":1`)
	r.must(os.RemoveAll(r.service.Store))
	passes(`"intact":1`)

	// What the backup has lost is missing, and what was named after its last round is unchecked.
	r.must(r.upload("registry", "registry", "late"), os.Remove(r.copyOf("filed")))
	r.notice("late")
	r.replace()
	ran := r.check()
	contains(t, ran.Err, "1 missing")
	contains(t, ran.Err, "1 unchecked")
	r.want("LOST", r.read("bank", fileref.Notices, "filed"))

	// The backup of that service keeps what both know, for a second recovery.
	r.must(r.upload("registry", "registry", "filed"), r.copier(backup.Uploads).Round(t.Context()))
	r.replace()
	ran = r.check()
	for _, want := range []string{`"intact":1`, `"not_uploaded":1`, `"missing":0`, `"unchecked":1`} {
		contains(t, ran.Out, want)
	}
}

func TestRestoreKeepsExpiry(t *testing.T) {
	r := newRegistry(t)
	r.backUp()
	age(t, r.dest+"/documents/uploads", 91)
	age(t, r.dest+"/documents/inbox", 400)
	setLedgerClock(r.Solo, 0)
	var ahead atomic.Int64
	data, stores := t.TempDir(), []store.Backend{store.Directory(t.TempDir())}
	options := func(c *server.Config) {
		c.Data, c.Stores, c.ExpireAfter = data, stores, time.Second
		c.Inbox.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}
	r.replace(options)
	r.inbox().equal(r.check().Code, 0)
	r.inbox().equal(len(filesIn(t, r.service.Store+"/uploads")), 1)
	r.inbox().equal(len(r.inbox().list("registry", "inbox account list")), 1)
	ahead.Store(int64(61 * 24 * time.Hour))
	setLedgerClock(r.Solo, 61)
	awaited(t, "the end of the inbox", func() bool { return len(filesIn(t, r.service.Store+"/inbox")) == 0 })
	r.inbox().equal(r.check().Code, 0)
	r.inbox().equal(len(filesIn(t, r.service.Store+"/inbox")), 0)

	r.notice("unnamed") // as when a voided transaction is sent again
	r.must(r.read("bank", fileref.Notices, "unnamed"))
}

func TestServiceDoesNotNeedItsBackup(t *testing.T) {
	r := newRegistry(t)
	stores := []store.Backend{store.Directory(r.service.Store)}
	r.dest = filepath.Join(r.dest, "absent")
	r.replace(func(c *server.Config) { c.Stores = stores })
	r.must(r.read("bank", fileref.Notices, "filed"), r.upload("registry", "registry", "never"))
	r.inbox().equal(r.check().Code, 0)
	if _, err := os.Stat(r.dest); err == nil {
		t.Error("the service has written to the backup")
	}
}

func TestDrillOnDamagedBackups(t *testing.T) {
	r := newRegistry(t)
	r.backUp()
	r.service.Stop()
	drill := []string{"drill", "restore", r.dest, "--json"}
	for name, content := range filesIn(t, r.dest) {
		for fault, apply := range fileFaults {
			path := filepath.Join(r.dest, name)
			r.must(apply(path, content))
			if ran := clitest.Run(drill...); ran.Code == 0 || strings.Contains(ran.Out, `"verdict":"passed"`) {
				t.Errorf("%s %s: %+v", name, fault, ran)
			}
			r.must(os.WriteFile(path, content, 0o600))
		}
	}
	for _, dir := range []string{"documents", "documents/uploads", "documents/inbox", "log", "reads"} {
		r.must(os.Rename(filepath.Join(r.dest, dir), r.dest+"/aside"))
		if ran := clitest.Run(drill...); ran.Code != exit.Failed {
			t.Errorf("without %s: %+v", dir, ran)
		}
		r.must(os.Rename(r.dest+"/aside", filepath.Join(r.dest, dir)))
	}
	out := clitest.MustRun(t, drill...)
	for _, want := range []string{
		`"rpo_records":"not compared"`, `"files_verdict":"passed"`, `"files_equal":1`, `"files_not_supplied":["notices`,
		`"inbox_verdict":"passed"`, `"verdict":"passed"`, "the backup itself", fmt.Sprintf("%x", r.Domain[:]), `"newest_entry"`,
	} {
		contains(t, out, want)
	}
	// The backup is whole, but an auditor has not seen the file that nobody uploaded.
	contains(t, clitest.MustRun(t, "audit", r.dest, "--files", r.dest, "--policy", filepath.Join(r.Dir, "policy.txt"),
		"--genesis", r.Genesis, "--json"), `"files_verdict":"not checked"`)
	if strings.Contains(out, "drill record") {
		t.Errorf("an RPO that was not compared can be recorded: %s", out)
	}
	clitest.MustFail(t, exit.BadUsage, "give --log", r.As("registry", append(drill, "--document", "D")...)...)
	clitest.MustFail(t, exit.Failed, "another network", append(drill, "--genesis", clitest.NewSolo(t).Genesis)...)
	contains(t, clitest.MustRun(t, append(drill, "--log", r.Publish())...), "--rpo-records 0")
	contains(t, clitest.MustRun(t, "drill", "restore", r.dest+"/log", "--genesis", r.Genesis), "files, inbox and read logs")

	// The log has advanced, and the files have not.
	r.notice("late")
	printed, stop := follow(t, r.Publish(), "--genesis", r.Genesis, "--private-to", r.dest)
	printed.await(t, "/log: ")
	stop()
	clitest.MustFail(t, exit.Failed, "does not know whether they were uploaded", drill...)
}
