//go:build foreign

package foreign

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/node/audit"
	"carbonledger/test/process"
	"carbonledger/tx/proof"
)

// between stands between the program and the S3 server, and disturbs what it is told to.
type between struct {
	address string
	fault   atomic.Pointer[fault]
}

// fault answers in the place of the server; false: the server does.
type fault func(w http.ResponseWriter, r *http.Request) bool

func (s *s3) disturbed() *between {
	s.t.Helper()
	real, err := url.Parse("http://" + s.listen)
	if err != nil {
		s.t.Fatal(err)
	}
	forward := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(real)
		r.Out.Host = r.In.Host // which is signed
	}}
	b := &between{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if f := b.fault.Load(); f == nil || !(*f)(w, r) {
			forward.ServeHTTP(w, r)
		}
	}))
	s.t.Cleanup(server.Close)
	b.address = strings.Replace(server.URL, "http://", "s3://", 1) + "/ledger/"
	return b
}

func (b *between) set(f fault) { b.fault.Store(&f) }

func (b *between) mend() { b.fault.Store(nil) }

// TestStoreInTrouble: whatever becomes of the S3 server, the copy there stays whole up to its
// checkpoint, the backup says what is wrong and where, and goes on by itself afterwards.
func TestStoreInTrouble(t *testing.T) {
	s := newS3(t)
	copied := s.open("copy")
	b := s.disturbed()
	l := startLive(t, process.Options{Env: append(s.env(), passphrase)})
	backup := l.follow("1s", b.address+"copy")
	backup.awaitCopy(copied, l.publish(300).Index)
	puts := func(answer func(w http.ResponseWriter, r *http.Request)) fault {
		return func(w http.ResponseWriter, r *http.Request) bool {
			if r.Method == http.MethodPut {
				answer(w, r)
			}
			return r.Method == http.MethodPut
		}
	}
	for _, trouble := range []struct {
		what, says string
		fault      fault
	}{
		{"it is full", "the store is full: make room there", puts(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInsufficientStorage) })},
		{"it is broken", "500 Internal Server Error", puts(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) })},
		{"a page for people", "this is no S3 store", puts(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("<html>please log in</html>")) })},
		{"full for the checkpoint alone", "/checkpoint: 507", func(w http.ResponseWriter, r *http.Request) bool {
			last := r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/"+proof.CheckpointPath)
			if last {
				w.WriteHeader(http.StatusInsufficientStorage)
			}
			return last
		}},
	} {
		t.Log("the store:", trouble.what)
		b.set(trouble.fault)
		last := l.publish(300)
		backup.AwaitLog(b.address+"copy stays at size ", trouble.says)
		l.audit(s.address("copy")).Must()
		b.mend()
		backup.awaitCopy(copied, last.Index)
	}
	l.audit(s.address("copy")).Must()
	l.readsInTrouble(b, copied)
}

// readsInTrouble: a server that breaks off, or gives something else, leaves no node that is
// half made; the same command makes it once the server is well.
func (l live) readsInTrouble(b *between, copied audit.Log) {
	l.T.Helper()
	l.run("init", "node", "--dir", l.Path("new"), "--name", "new", "--site", "Beijing", "--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "10")
	rebuild := []string{"rebuild", b.address + "copy", "--data", l.Path("new"), "--genesis", l.Genesis, "--policy", l.Path("policy.txt")}
	const broken = "tile/entries/002"
	whole, err := copied.Get(l.T.Context(), broken)
	if err != nil {
		l.T.Fatal(err)
	}
	on := func(answer func(w http.ResponseWriter)) fault {
		return func(w http.ResponseWriter, r *http.Request) bool {
			hit := strings.HasSuffix(r.URL.Path, "/"+broken)
			if hit {
				w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
				w.Header().Set("ETag", `"0"`)
				answer(w)
			}
			return hit
		}
	}
	changed := bytes.Clone(whole)
	changed[len(changed)/2] ^= 1
	for what, trouble := range map[string]struct {
		fault fault
		says  string
	}{
		"it dies":                {on(func(w http.ResponseWriter) { panic(http.ErrAbortHandler) }), broken + ": "},
		"it lost a file":         {on(func(w http.ResponseWriter) { w.WriteHeader(http.StatusNotFound) }), "take it from another copy"},
		"it gives another file":  {on(func(w http.ResponseWriter) { _, _ = w.Write(changed) }), broken + " of " + b.address + "copy is damaged"},
		"it gives half the file": {on(func(w http.ResponseWriter) { _, _ = w.Write(whole[:len(whole)/2]) }), broken + " of " + b.address + "copy"},
	} {
		b.set(trouble.fault)
		if r := l.CLI.Run(rebuild...); r.Code == 0 || !strings.Contains(r.Output(), trouble.says) {
			l.T.Errorf("%s: exit code %d, want a failure with %q\n%s", what, r.Code, trouble.says, r.Output())
		}
		if _, err := os.Stat(filepath.Join(l.Path("new"), "state")); err == nil {
			l.T.Errorf("%s: a node was made of it", what)
		}
	}
	b.mend()
	l.run(rebuild...)
}
