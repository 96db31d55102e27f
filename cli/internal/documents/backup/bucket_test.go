package backup

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/testdata/s3mock"
	"carbonledger/tx"
)

// fixture is a copier between a stand-in for the export and a bucket.
type fixture struct {
	*testing.T
	bucket *s3mock.Server
	copier *Copier
	log    strings.Builder
	// exported maps keys to contents. The export refuses those that begin with "archived".
	exported sync.Map
	// days have passed on both clocks.
	days atomic.Int64
}

func newFixture(t *testing.T, area string) *fixture {
	f := &fixture{T: t, bucket: s3mock.Start(t)}
	export := httptest.NewServer(f)
	t.Cleanup(export.Close)
	f.copier = &Copier{Service: &documents.Client{URLs: []string{export.URL}}, Area: area}
	f.restart()
	return f
}

func (f *fixture) restart() {
	f.copier = &Copier{Service: f.copier.Service, Area: f.copier.Area, Root: f.bucket.Open(), Log: slog.New(slog.NewTextHandler(&f.log, nil))}
	f.copier.Now = f.now
}

func (f *fixture) now() time.Time { return time.Now().AddDate(0, 0, int(f.days.Load())) }

func (f *fixture) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content, found := f.exported.Load(strings.TrimPrefix(r.URL.Path, ExportPath))
	out := json.NewEncoder(w)
	switch {
	case !found:
		for key, content := range f.exported.Range {
			_ = out.Encode(Entry{Key: key.(string), Size: int64(len(content.(string))), Time: time.Unix(1e9, 0).UTC()})
		}
		_ = out.Encode(Line{Cursor: "end", LedgerTime: tx.Instant(f.now().UnixMilli())})
	case strings.HasPrefix(content.(string), "archived"):
		w.WriteHeader(http.StatusConflict)
		_ = out.Encode(documents.Error{Reason: "OBJECT_REFUSED", Message: "an archive class"})
	default:
		fmt.Fprint(w, content)
	}
}

// add exports an object, and returns its key in the bucket.
func (f *fixture) add(content ...any) string {
	key := fmt.Sprintf("%s/plant/%x", f.copier.Area, sha256.Sum256(fmt.Append(nil, content...)))
	f.exported.Store(key, fmt.Sprint(content...))
	return prefix + key
}

const success = "<nil>"

// pass runs a full listing, and rounds until all objects are hashed.
func (f *fixture) pass(want string) {
	f.Helper()
	f.copier.listDue, f.copier.scrubDue = time.Time{}, time.Time{}
	got := fmt.Sprint(f.copier.Round(f.Context()))
	for i := 0; i < 100 && len(f.copier.unhashed) > 0; i++ {
		got += fmt.Sprint(f.copier.Round(f.Context()))
	}
	if !strings.Contains(got, want) {
		f.Errorf("got %.300s, want %s", got, want)
	}
}

func (f *fixture) wantVersions(key string, want int) {
	f.Helper()
	if n := f.bucket.Versions(key); n != want {
		f.Errorf("%s has %d versions, want %d", key, n, want)
	}
}

func TestArchivedBackup(t *testing.T) {
	f := newFixture(t, Uploads)
	old := f.add("old")
	f.pass(success)
	f.bucket.Archive("")
	recent := f.add("recent")
	f.pass(success)
	f.wantVersions(recent, 1)
	if !strings.Contains(f.log.String(), "archive class") {
		t.Fatal("no warning about the object that was not hashed")
	}
	f.bucket.Damage(recent, "decent")
	f.pass(success)
	f.wantVersions(recent, 2)

	// A new process copies on, but does not replace an inventory that it has never read.
	f.bucket.Archive("")
	f.restart()
	versions := f.bucket.Versions("")
	f.add("after a restart")
	f.pass("archive class")
	f.pass("archive class")
	f.wantVersions("", versions+1)
	f.bucket.Refuse(prefix+"uploads-", s3mock.Refusal{}, http.MethodGet)
	f.pass(success)
	f.wantVersions(old, 1)

	versions = f.bucket.Versions("")
	f.pass(success)
	f.wantVersions("", versions)
}

func TestRefusedObjectsDoNotStopTheCopy(t *testing.T) {
	f := newFixture(t, Uploads)
	for i := range 20 {
		f.add("archived", i)
		f.add("readable", i)
	}
	f.pass("archive class")
	f.wantVersions(prefix+"uploads/", 20)
}

func TestRefusedObjectOfTheBackup(t *testing.T) {
	for method, refusal := range map[string]s3mock.Refusal{http.MethodPut: s3mock.Immutable, http.MethodGet: s3mock.Denied} {
		f := newFixture(t, Uploads)
		key := f.add("text")
		f.pass(success)
		f.bucket.Damage(key, "next")
		f.bucket.Refuse(key, refusal, method)
		f.add("another")
		f.pass("retention rule")
		f.wantVersions(prefix+"uploads/", 2)
	}
}

func TestRetainedObjectsDoNotStopExpiry(t *testing.T) {
	f := newFixture(t, Inbox)
	var keys []string
	for i := range 20 {
		keys = append(keys, f.add(i))
	}
	f.pass(success)
	for _, key := range keys[:10] {
		f.bucket.Refuse(key, s3mock.Immutable, http.MethodDelete)
	}
	f.exported.Clear()
	f.days.Store(59) // objects without an event are dated by the first pass
	f.pass(success)
	f.days.Store(61)
	f.pass("retention rule")
	f.wantVersions(prefix+"inbox/", 30)
}

func TestArchivedObjectsDoNotStopARestore(t *testing.T) {
	f := newFixture(t, Uploads)
	var entries []Entry
	for i := range 40 {
		entries = append(entries, Entry{Key: f.add(i)})
	}
	f.pass(success)
	for _, e := range entries[:20] {
		f.bucket.Archive(e.Key)
	}
	read := make(chan Entry, len(entries))
	lost, err := Restore(t.Context(), entries, func(ctx context.Context, e Entry) error {
		err := store.Verify(ctx, f.copier.Root, e.Key)
		if err == nil {
			read <- e
		}
		return err
	})
	if len(read) != 20 || len(lost) > 0 || !strings.Contains(fmt.Sprint(err), "archive class") {
		t.Errorf("%d read, %d lost, %v", len(read), len(lost), err)
	}
}
