package cli_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/fileref"
	"carbonledger/internal/testdata/s3mock"
)

func inDays(days time.Duration) time.Time { return time.Now().Add(days * 24 * time.Hour) }

// setLedgerClock moves the script clock to some days from today.
func setLedgerClock(s *clitest.Solo, days time.Duration) {
	s.Does("timekeeper", "clock", "set", inDays(days).Format(time.RFC3339))
}

func clockAhead(days time.Duration) func(*server.Config) {
	return func(c *server.Config) { c.Inbox.Now = func() time.Time { return inDays(days) } }
}

// sweep restarts the service on the same store with a catalog, and lets it run its expiry.
func (r *registry) sweep(data string, options ...func(*server.Config)) {
	r.service.Stop()
	stores := []store.Backend{store.Directory(r.service.Store)}
	r.start(append(options, exporting, func(c *server.Config) { c.Data, c.Stores = data, stores })...)
	r.check()
}

func (r *registry) stored(content string) bool {
	_, err := os.Stat(filepath.Join(r.service.Store, "uploads/registry", hash(content)))
	return err == nil
}

func TestExpiryNeedsBothClocks(t *testing.T) {
	for name, c := range map[string]struct {
		before, local, ledger time.Duration
		inbox, upload         bool
	}{
		"old file dates":        {0, 0, 0, true, true},
		"local clock ahead":     {0, 365, 0, true, true},
		"ledger ahead":          {0, 0, 365, true, true},
		"local clock corrected": {-365, 0, 0, true, true},
		"both, after 61 days":   {0, 61, 61, false, true},
		"both, after 91 days":   {0, 91, 91, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			r, data := newRegistry(t), t.TempDir()
			setLedgerClock(r.Solo, -1)
			r.inbox().do("bank", deposit, "--send-to", "region")
			r.sweep(data, clockAhead(c.before))
			age(t, r.service.Store, 400)
			before := filesIn(t, r.service.Store)
			log, err := os.Create(filepath.Join(t.TempDir(), "log"))
			r.must(err)
			defer log.Close()

			setLedgerClock(r.Solo, c.ledger)
			r.sweep(data, clockAhead(c.local), func(c *server.Config) { c.Logger = slog.New(slog.NewTextHandler(log, nil)) })
			r.inbox().equal(len(r.inbox().list("registry", "inbox account list")) == 1, c.inbox)
			after := filesIn(t, r.service.Store)
			logged, err := os.ReadFile(log.Name())
			r.must(err)
			for key := range before {
				want := (c.inbox || !strings.HasPrefix(key, "inbox/")) && (c.upload || !strings.HasSuffix(key, hash("unnamed")))
				_, kept := after[key]
				if kept != want || kept == strings.Contains(string(logged), key) {
					t.Errorf("%s: kept is %t, and the log has: %s", key, kept, logged)
				}
			}
		})
	}
}

func TestExpirySparesWhatIsStillWanted(t *testing.T) {
	r, first, second := newRegistry(t), t.TempDir(), t.TempDir()
	for _, content := range []string{"resent", "requested", "prepared"} {
		r.must(r.upload("registry", "registry", content))
	}
	r.sweep(first)
	setLedgerClock(r.Solo, 89)
	r.sweep(second, clockAhead(89))
	r.must(r.upload("registry", "registry", "resent"))
	r.draft("requested", "--send-to=ministry")
	r.draft("prepared", "--prepare")
	setLedgerClock(r.Solo, 91)
	r.sweep(first, clockAhead(91))
	for _, content := range []string{"filed", "resent", "requested", "prepared", "unnamed"} {
		r.inbox().equal(fmt.Sprint(content, r.stored(content)), fmt.Sprint(content, content != "unnamed"))
	}
	setLedgerClock(r.Solo, 180)
	r.sweep(first, clockAhead(180))
	r.inbox().equal(len(filesIn(t, r.service.Store+"/uploads")), 1)
	setLedgerClock(r.Solo, 271)
	r.sweep(first, clockAhead(271))
	r.inbox().equal(len(filesIn(t, r.service.Store)), 2) // the marker and "filed", and no notes
}

// draft names a file in a notice that is not booked.
func (r *registry) draft(content, how string) item {
	path := clitest.TextFile(r.T, content)
	return r.inbox().do("registry", notice, path, "--text", path, "--upload", "never", how)
}

func TestRemoveOwnUploads(t *testing.T) {
	r := newRegistry(t)
	w := r.inbox()
	r.must(r.upload("registry", "registry", "requested"))
	request := r.draft("requested", "--send-to=ministry").Request
	r.must(r.upload("registry", "registry", "prepared"), r.upload("registry", "registry", "late"))
	r.draft("prepared", "--prepare")
	r.notice("late")
	for content, namer := range map[string]string{"late": "a record", "requested": request, "prepared": "the prepared transaction"} {
		w.fails(exit.Failed, namer, "registry", "documents remove", hash("unnamed"), clitest.TextFile(t, content))
	}
	r.Does("registry", "key", "add", r.newKey("registry", "viewer"), "--person", "Viewer", "--rights", "view")
	w.fails(exit.Failed, "may only view", "registry/viewer", "documents remove", hash("unnamed"))
	_, err := r.client("ministry").Remove(t.Context(), "registry", []string{hash("unnamed")})
	r.want("DENIED", err)
	_, err = r.client("ministry").Usage(t.Context(), "registry")
	r.want("DENIED", err)
	w.equal(r.stored("unnamed"), true)

	w.contains(clitest.MustRun(t, w.line("registry", "documents quota")...), `"named_by":"the open request `+request)
	w.contains(clitest.MustRun(t, w.line("registry", "documents remove --all")...), `"removed":1`)
	w.equal(r.stored("unnamed"), false)
	w.do("registry", "inbox withdraw", request)
	w.do("registry", "documents remove", hash("requested"))
	w.contains(clitest.Run(w.line("registry", "documents remove", hash("requested"))...).Err, "removed already")
	w.equal(len(filesIn(t, r.service.Store+"/uploads")), 3)
}

func TestRemovalAndTheBackup(t *testing.T) {
	r := newRegistry(t)
	r.backUp()
	copier := r.copier(backup.Uploads)
	r.must(copier.Round(t.Context()), r.upload("registry", "registry", "never copied"))
	r.inbox().do("registry", "documents remove --all")
	r.must(copier.Round(t.Context()))

	stores := []store.Backend{store.Directory(r.service.Store)}
	r.replace(func(c *server.Config) { c.Stores = stores })
	r.inbox().equal(r.check().Code, 0)
	r.inbox().equal(r.stored("unnamed"), false)
	r.notice("unnamed") // it was removed by mistake
	r.must(r.read("bank", fileref.Notices, "unnamed"))
}

func TestYearlyQuota(t *testing.T) {
	r, data := newRegistry(t), t.TempDir()
	const file = 64 << 10
	quotas := func(c *server.Config) { c.Quota, c.PartyQuotas = file, map[string]int64{"registry": 4 * file} }
	used := func(ratio string) {
		t.Helper()
		contains(t, r.metrics(), `quota_used_ratio{party="registry"} `+ratio+"\n")
	}
	r.sweep(data, quotas)
	used("0.5")
	for i := range 5 { // the fifth removal frees nothing
		r.must(r.upload("bank", "bank", fmt.Sprint(i)))
		r.want("QUOTA_EXCEEDED", r.upload("bank", "bank", "more"))
		r.inbox().do("bank", "documents remove --all")
	}
	r.sweep(data, quotas)
	r.want("QUOTA_EXCEEDED", r.upload("bank", "bank", "more"))

	r.Does("timekeeper", "clock", "set", "2025-01-01T00:00:00+08:00")
	r.must(r.upload("bank", "bank", "more"), r.upload("registry", "registry", "filed"))
	used("0")
	r.sweep(t.TempDir(), quotas) // a new catalog dates a named file by its record
	used("0.25")
}

// hooked is a directory that calls a function before it deletes.
type hooked struct {
	store.Directory
	beforeDelete func()
}

func (d hooked) Delete(ctx context.Context, key string) error {
	d.beforeDelete()
	return d.Directory.Delete(ctx, key)
}

func TestUseDuringARemoval(t *testing.T) {
	for name, use := range map[string]func(other *registry){
		"booked":    func(r *registry) { r.notice("second") },
		"prepared":  func(r *registry) { r.draft("second", "--prepare") },
		"requested": func(r *registry) { r.draft("second", "--send-to=ministry") },
		"resent":    func(r *registry) { r.must(r.upload("registry", "registry", "second")) },
	} {
		t.Run(name, func(t *testing.T) {
			other := newRegistry(t)
			r := &registry{fixture: &fixture{Solo: other.Solo}}
			var began atomic.Int64
			r.start(func(c *server.Config) {
				c.Stores[0] = hooked{store.Directory(other.service.Store), sync.OnceFunc(func() {
					// This store is slower than the search for references.
					until := 2*time.Now().UnixMilli() - began.Load()
					awaited(t, "the search to be out of date", func() bool { return time.Now().UnixMilli() > until })
					use(other)
				})}
			})
			r.must(r.upload("registry", "registry", "first"), r.upload("registry", "registry", "second"))
			began.Store(time.Now().UnixMilli() - 10)
			r.inbox().fails(exit.Failed, "cannot be removed", "registry", "documents remove", hash("first"), hash("second"))
			r.inbox().equal(r.stored("second"), true)
		})
	}
}

func TestRemovalAtAnotherInstanceIsNoLoss(t *testing.T) {
	r := newRegistry(t)
	other := &registry{fixture: &fixture{Solo: r.Solo}}
	other.start(func(c *server.Config) { c.Stores[0] = store.Directory(r.service.Store) })
	other.inbox().do("registry", "documents remove", hash("unnamed"))
	r.notice("unnamed")
	r.must(r.copier(backup.Uploads).Round(t.Context()))
	r.want("NOT_UPLOADED", r.read("bank", fileref.Notices, "unnamed"))

	r.must(r.upload("registry", "registry", "unnamed"), os.Remove(r.service.Store+"/uploads/registry/"+hash("unnamed")))
	r.want("LOST", r.read("bank", fileref.Notices, "unnamed"))
}

func TestArchivedOnlyCopyIsNotAllWell(t *testing.T) {
	r, mirror := &registry{fixture: newFixture(t)}, s3mock.Start(t)
	r.start(func(c *server.Config) { c.Stores = append(c.Stores, mirror.Open()) })
	r.must(r.upload("registry", "registry", "filed"))
	r.notice("filed")
	r.draft("requested", "--send-to=ministry")
	r.inbox().equal(r.check().Code, 0)
	mirror.Archive("")
	r.must(os.RemoveAll(r.service.Store + "/inbox"))
	contains(t, r.check().Err, "archive class")

	r.must(os.Remove(r.service.Store + "/uploads/registry/" + hash("filed")))
	r.want("OBJECT_REFUSED", r.read("bank", fileref.Notices, "filed"))
	contains(t, r.metrics(), "documents_unchecked_files 1\n")
	r.inbox().equal(strings.Contains(r.metrics(), "documents_lost_files 0"), false)
}

func (r *registry) metrics() string {
	scrape := httptest.NewRecorder()
	r.service.Metrics.ServeHTTP(scrape, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return scrape.Body.String()
}

func TestLostUploadIsNotTakenForRemoved(t *testing.T) {
	r := newRegistry(t)
	r.backUp()
	r.inbox().do("registry", "documents remove --all")
	r.must(r.upload("registry", "registry", "unnamed"), os.Remove(r.service.Store+"/uploads/registry/"+hash("unnamed")))
	stores := []store.Backend{store.Directory(r.service.Store)}
	r.replace(func(c *server.Config) { c.Stores = stores })
	r.check()
	r.inbox().equal(r.stored("unnamed"), true)
}

// An old copy of the stores has the note of a removal, and lacks the file that was uploaded and named since.
func TestOldNoteHidesNoLoss(t *testing.T) {
	for _, seen := range []bool{true, false} {
		t.Run(fmt.Sprint(seen), func(t *testing.T) {
			r := newRegistry(t)
			other, dir := &registry{fixture: &fixture{Solo: r.Solo}, dest: r.dest}, store.Directory(r.service.Store)
			other.start(exporting, func(c *server.Config) { c.Stores[0] = dir })
			other.inbox().do("registry", "documents remove", hash("unnamed"))
			notes := filesIn(t, dir.Name()+"/notes")
			r.must(other.upload("registry", "registry", "unnamed"))
			r.notice("unnamed")
			if seen {
				r.check()
			}
			r.must(os.RemoveAll(dir.Name()+"/notes"), dir.Delete(t.Context(), "uploads/registry/"+hash("unnamed")))
			for key, content := range notes {
				r.must(dir.Put(t.Context(), "notes/"+key, store.Section(content)))
			}
			if seen {
				r.want("LOST", r.read("bank", fileref.Notices, "unnamed"))
			}
			contains(t, fmt.Sprint(other.copier(backup.Uploads, r.service.URL).Round(t.Context())), hash("unnamed"))
		})
	}
}

func TestCheckReportsTheLostFileOfAnOpenRequest(t *testing.T) {
	r := newRegistry(t)
	request := r.draft("unnamed", "--send-to=ministry").Request
	r.must(os.Remove(r.service.Store + "/uploads/registry/" + hash("unnamed")))
	r.inbox().fails(exit.Failed, request, "auditor", "documents check --uploaded-only")
	r.must(r.upload("registry", "registry", "unnamed"))
	r.inbox().equal(r.check().Code, 0)
}
