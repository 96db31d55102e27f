//go:build foreign

package foreign

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/auditor"
	"carbonledger/node/audit"
	"carbonledger/node/bucket"
	"carbonledger/node/remote"
	"carbonledger/test/process"
	"carbonledger/tx/proof"

	"github.com/minio/minio-go/v7/pkg/signer"
)

// vendorDomain is in the certificate of httptest, with its subdomains. It is never resolved: see vendor.dial.
const vendorDomain = "example.com"

// vendor is a TLS proxy that makes the real S3 server behave as other stores are documented to.
type vendor struct {
	// style, if set, is the only addressing style accepted; region likewise.
	style, region string
	// rejects and ignores name the preconditions that get 501, or have no effect.
	rejects, ignores []string
	// locked requires Content-MD5, as Object Lock does.
	locked                   bool
	noDelete, noList, noRead bool
	// lose is the number of replies to a stored checkpoint that are still to be dropped.
	lose atomic.Int64
	// stall stops every download in its middle.
	stall atomic.Bool

	store  *s3
	server *httptest.Server
}

func (v *vendor) start(t *testing.T, s *s3) *vendor {
	v.store, v.server = s, httptest.NewTLSServer(v)
	t.Cleanup(v.server.Close)
	return v
}

// dial connects to the proxy, whatever the name.
func (v *vendor) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, v.server.Listener.Addr().String())
}

func (v *vendor) open(t *testing.T, prefix string, timeout time.Duration) *bucket.Bucket {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AddCert(v.server.Certificate())
	b, err := bucket.OpenWith("s3://"+vendorDomain+"/ledger/"+prefix, bucket.Options{Authorities: roots, Dial: v.dial, Timeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", code, code)
}

// refusal is the vendor's own error for a request, if it has one.
func (v *vendor) refusal(r *http.Request) (status int, code string) {
	for _, header := range v.rejects {
		if r.Header.Get(header) != "" {
			return http.StatusNotImplemented, "NotImplemented"
		}
	}
	switch virtual := r.Host != vendorDomain; {
	case v.style == "virtual" && !virtual:
		return http.StatusForbidden, "PathStyleDomainForbidden"
	case v.style == "path" && virtual:
		return http.StatusNotFound, "NoSuchBucket"
	case v.region != "" && !strings.Contains(r.Header.Get("Authorization"), "/"+v.region+"/s3/"):
		return http.StatusBadRequest, "AuthorizationHeaderMalformed"
	case v.locked && r.Method == http.MethodPut && r.Header.Get("Content-MD5") == "":
		return http.StatusBadRequest, "InvalidRequest"
	case v.noDelete && r.Method == http.MethodDelete, v.noRead && r.Method == http.MethodGet, v.noList && r.URL.RawQuery != "":
		return http.StatusForbidden, "AccessDenied"
	}
	return 0, ""
}

func (v *vendor) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if status, code := v.refusal(r); status != 0 {
		_, _ = io.Copy(io.Discard, r.Body)
		refuse(w, status, code)
		return
	}
	// The real server checks the client's signature, unless the vendor's behaviour changes what was signed.
	out := r.Clone(r.Context())
	out.RequestURI, out.URL.Scheme, out.URL.Host = "", "http", v.store.listen
	if len(v.ignores) > 0 || v.region != "" {
		for _, header := range v.ignores {
			out.Header.Del(header)
		}
		out = signer.SignV4(*out, v.store.key, v.store.password, "", "us-east-1")
	}
	reply, err := http.DefaultTransport.RoundTrip(out)
	if err != nil {
		refuse(w, http.StatusBadGateway, "BadGateway")
		return
	}
	defer reply.Body.Close()
	if v.noList && reply.StatusCode == http.StatusNotFound {
		refuse(w, http.StatusForbidden, "AccessDenied")
		return
	}
	if r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/"+proof.CheckpointPath) && v.lose.Add(-1) >= 0 {
		panic(http.ErrAbortHandler)
	}
	for name, values := range reply.Header {
		w.Header()[name] = values
	}
	w.WriteHeader(reply.StatusCode)
	if v.stall.Load() && r.Method == http.MethodGet {
		_, _ = io.CopyN(w, reply.Body, 1)
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
		return
	}
	_, _ = io.Copy(w, reply.Body)
}

// TestVendors: on each kind of store the backup advances, survives lost replies, passes an audit, and overwrites
// neither a file that differs nor another writer's checkpoint.
func TestVendors(t *testing.T) {
	s := newS3(t)
	l := startLive(t, process.Options{})
	policy, err := auditor.ReadPolicy(l.Path("policy.txt"))
	if err != nil {
		t.Fatal(err)
	}
	var stages []audit.Log // the log as it grows past the end of its first tile
	var sizes []uint64
	for _, count := range []int{10, 10, 10, 250} {
		l.publish(count)
		var done audit.Followed
		dir, err := audit.NewDirectory(t.TempDir())
		if err == nil {
			from := &remote.Log{URL: logURL(l.Validators[0]), Token: remote.Always(l.token()), Client: http.DefaultClient}
			done, err = (&audit.Follower{Policy: policy, Logs: []audit.Log{from}, To: dir}).Round(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		stages, sizes = append(stages, dir), append(sizes, done.Size)
	}
	both := []string{"If-Match", "If-None-Match"}
	for name, c := range map[string]struct {
		*vendor
		options string
		// lose are the replies lost in the second and third round: one is repeated at once, five exhaust the attempts.
		lose [2]int64
	}{
		"one-reply-lost":     {vendor: &vendor{}, lose: [2]int64{1, 0}},
		"all-replies-lost":   {vendor: &vendor{}, lose: [2]int64{5, 0}},
		"path-only":          {vendor: &vendor{style: "path"}},
		"virtual-detected":   {vendor: &vendor{style: "virtual"}},
		"virtual-and-region": {vendor: &vendor{style: "virtual", region: "cn-north-4"}, options: "?style=virtual&region=cn-north-4"},
		"rejects-conditions": {vendor: &vendor{rejects: both}},
		"rejects-if-match":   {vendor: &vendor{rejects: both[:1]}},
		"ignores-conditions": {vendor: &vendor{ignores: both}},
		"object-lock":        {vendor: &vendor{locked: true}},
		"no-delete":          {vendor: &vendor{noDelete: true}},
		"no-list":            {vendor: &vendor{noList: true}},
		"all-at-once":        {vendor: &vendor{style: "virtual", rejects: both, locked: true, noDelete: true, noList: true}, lose: [2]int64{1, 5}},
	} {
		t.Run(name, func(t *testing.T) {
			v, ctx := c.start(t, s), t.Context()
			b := v.open(t, name+c.options, 0)
			f := &audit.Follower{Policy: policy, To: b}
			for i, log := range stages {
				f.Logs = []audit.Log{log}
				lose := []int64{0, c.lose[0], c.lose[1], 0}[i]
				v.lose.Store(lose)
				done, err := f.Round(ctx)
				if lose > 1 && err != nil {
					done, err = f.Round(ctx)
				}
				warns := sizes[i] > proof.TileWidth && (v.noDelete || v.noList)
				if err != nil || done.Size != sizes[i] || (done.Warning != nil) != warns {
					t.Fatalf("round %d: %+v, %v; want size %d", i, done, err, sizes[i])
				}
			}
			reader := v.open(t, name+c.options, 0)
			if _, err := reader.Get(ctx, "tile/entries/009"); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("a missing file: %v", err)
			}
			if r, err := audit.Run(ctx, []audit.Log{reader}, audit.Options{Founding: l.Founding, Policy: policy}); err != nil || r.Size != sizes[3] {
				t.Errorf("the audit of the copy: %v", err)
			}
			if err := b.Create(ctx, "tile/0/000", []byte("other")); err == nil || !strings.Contains(err.Error(), "differs") {
				t.Errorf("a file with other content: %v", err)
			}
			if err := reader.Publish(ctx, []byte("another writer's")); err != nil {
				t.Fatal(err)
			}
			if err := b.Publish(ctx, []byte("late")); err == nil || !strings.Contains(err.Error(), "another program") {
				t.Errorf("a checkpoint over another writer's: %v", err)
			}
		})
	}
}

// TestVendorErrors: what the backup cannot overcome, it names with the remedy.
func TestVendorErrors(t *testing.T) {
	s := newS3(t)
	if err := s.open("a").Create(t.Context(), "file", []byte("first")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		*vendor
		options, want string
	}{
		{&vendor{noRead: true, ignores: []string{"If-None-Match"}}, "", "the key needs s3:GetObject"},
		{&vendor{style: "virtual"}, "?style=path", "?style=virtual"},
		{&vendor{region: "cn-north-4"}, "", "?region=REGION"},
	} {
		err := c.start(t, s).open(t, "a"+c.options, 0).Create(t.Context(), "file", []byte("second"))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v; want %q", err, c.want)
		}
	}
	if got, err := s.open("a").Get(t.Context(), "file"); string(got) != "first" {
		t.Errorf("the file holds %q, %v", got, err)
	}
	v := (&vendor{}).start(t, s)
	v.stall.Store(true)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := v.open(t, "a?region=us-east-1", 300*time.Millisecond).Get(ctx, "file"); err == nil || ctx.Err() != nil {
		t.Errorf("a download that stalls is not abandoned: %v", err)
	}
}
