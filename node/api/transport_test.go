package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect"
	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"carbonledger/internal/longtest"
)

// serveRequest passes one request to a server's handler. header alternates names and values.
func serveRequest(h http.Handler, method, target, body string, header ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func TestETagIdentifiesTheBody(t *testing.T) {
	s := newSolo(t, 2)
	s.must(t, "bank", "r", deposit("e00", 1), deposit("e01", 2))
	h := start(t, s, Config{}).Handler()
	money := func(party, tag string) *httptest.ResponseRecorder {
		return serveRequest(h, "GET", "/v1/money", "", "Authorization", "Bearer "+s.tokenOf(t, party, time.Hour), "If-None-Match", tag)
	}
	own := money("e00", "")
	if got := own.Header().Get("Cache-Control"); got != "private, no-store" {
		t.Errorf("an authenticated answer has Cache-Control %q", got)
	}
	if other := money("e01", own.Header().Get("ETag")); other.Code != 200 || !strings.Contains(other.Body.String(), "e01") {
		t.Errorf("another party with the first one's ETag: %d %s", other.Code, other.Body)
	}
	tag := serveRequest(h, "GET", "/v1/instruments", "").Header().Get("ETag")
	if w := serveRequest(h, "GET", "/v1/instruments", "", "If-None-Match", `"other", W/`+tag); w.Code != http.StatusNotModified {
		t.Errorf("a list with the weak form of the ETag: %d", w.Code)
	}
	if w := serveRequest(h, "GET", "/v1/parties/nobody", ""); w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("a %d may be cached", w.Code)
	}
}

func TestMalformedQueriesAreRefused(t *testing.T) {
	h := start(t, newSolo(t, 2), Config{}).Handler()
	for _, target := range []string{
		"/v1/parties?role=region;x=1", "/v1/parties?role=%zz", "/v1/parties/e00?id=e01",
		"/v1/events?once&party=e00;x", "/v1/events?once&after=1&after=2",
	} {
		if w := serveRequest(h, "GET", target, ""); w.Code != 400 || !strings.Contains(w.Body.String(), reasonBadRequest) {
			t.Errorf("%s: %d %.200s", target, w.Code, w.Body)
		}
	}
}

func TestConnectHeaders(t *testing.T) {
	h := start(t, newSolo(t, 1), Config{}).Handler()
	for _, c := range []struct {
		method, header, value string
		status                int
		advertised, want      string
	}{
		{"POST", "Content-Type", "Application/JSON; charset=utf-8", 200, "Content-Type", "application/json"},
		{"POST", "Content-Type", "application/xml", 415, "Accept-Post", "application/json, application/proto"},
		{"POST", "Content-Encoding", "gzip", 501, "Accept-Encoding", "identity"},
		{"POST", "Content-Encoding", "identity", 200, "", ""},
		{"POST", "Connect-Protocol-Version", "2", 400, "", ""},
		{"POST", "Connect-Timeout-Ms", "soon", 400, "", ""},
		{"POST", "Connect-Timeout-Ms", "12345678901", 400, "", ""},
		{"POST", "Connect-Timeout-Ms", "9999999999", 200, "", ""},
		{"PUT", "Accept", "*/*", 405, "Allow", "POST"},
	} {
		w := serveRequest(h, c.method, fullName("GetParty"), `{"id":"e00"}`, c.header, c.value)
		if w.Code != c.status || w.Header().Get(c.advertised) != c.want {
			t.Errorf("%s with %s: %s: %d %v %.200s", c.method, c.header, c.value, w.Code, w.Header(), w.Body)
		}
	}
}

// deadlines reports the time that each wait for a height is given, and ends the wait.
type deadlines struct {
	*solo
	given chan time.Duration
}

func (d deadlines) WaitHeight(ctx context.Context, _ uint64) error {
	deadline, _ := ctx.Deadline()
	d.given <- time.Until(deadline)
	return context.DeadlineExceeded
}

func TestConnectTimeoutBoundsTheWait(t *testing.T) {
	d := deadlines{newSolo(t, 1), make(chan time.Duration, 1)}
	w := serveRequest(start(t, d, Config{}).Handler(), "POST", fullName("GetParty"), `{"id":"e00","minHeight":"5"}`, "Connect-Timeout-Ms", "5000")
	if !strings.Contains(w.Body.String(), reasonHeightNotReached) {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	if given := <-d.given; given > 5*time.Second {
		t.Errorf("the node would wait for %v", given)
	}
}

// gogoCodec lets connect-go send our messages in the binary encoding.
type gogoCodec struct{}

func (gogoCodec) Name() string                    { return "proto" }
func (gogoCodec) Marshal(v any) ([]byte, error)   { return gogoproto.Marshal(v.(gogoproto.Message)) }
func (gogoCodec) Unmarshal(b []byte, v any) error { return decode(b, v) }

// TestConnectClient uses the protocol's reference implementation as the client.
func TestConnectClient(t *testing.T) {
	h := httptest.NewServer(start(t, newSolo(t, 1), Config{}).Handler())
	defer h.Close()
	client := connect.NewClient[GetPartyRequest, GetPartyResponse](h.Client(), h.URL+fullName("GetParty"), connect.WithCodec(gogoCodec{}))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if out, err := client.CallUnary(ctx, connect.NewRequest(&GetPartyRequest{Id: "e00"})); err != nil || out.Msg.Party.Id != "e00" {
		t.Fatalf("%v, %v", out, err)
	}
	_, err := client.CallUnary(ctx, connect.NewRequest(&GetPartyRequest{Id: "nobody"}))
	var failed *connect.Error
	if !errors.As(err, &failed) || failed.Code() != connect.CodeNotFound || len(failed.Details()) != 1 {
		t.Fatalf("an unknown party: %v", err)
	}
	if detail, err := failed.Details()[0].Value(); err != nil || detail.(*errdetails.ErrorInfo).Reason != reasonNotFound {
		t.Errorf("its detail: %v, %v", detail, err)
	}
}

// TestListsAreCountedBeforeTheyAreBuilt: over either transport, the longest list that fits into a request is
// refused with no more memory than a few copies of the request.
func TestListsAreCountedBeforeTheyAreBuilt(t *testing.T) {
	server := start(t, newSolo(t, 1), Config{})
	h, conn := server.Handler(), from(t, "127.0.0.1", server, sharing())
	text := `{"wanted":[` + strings.Repeat("1,", 2_090_000) + `1]}`
	empty := `{"transactions":[` + strings.Repeat(`"",`, 1_390_000) + `""]}`
	packed := protowire.AppendBytes([]byte{6<<3 | 2}, bytes.Repeat([]byte{1}, 4_190_000))
	for name, call := range map[string]func() string{
		"JSON numbers": func() string { return serveRequest(h, "POST", fullName("CompareReplica"), text).Body.String() },
		"JSON strings": func() string { return serveRequest(h, "POST", fullName("Submit"), empty).Body.String() },
		"gRPC numbers": func() string {
			return status.Convert(conn.Invoke(t.Context(), fullName("CompareReplica"), packed, &CompareReplicaResponse{})).Message()
		},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		answer := call()
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; used > 24 || !strings.Contains(answer, "at most 20000") {
			t.Errorf("%s: %d MiB allocated for %.200s", name, used, answer)
		}
	}
	full := `{"transactions":[` + strings.Repeat(`"AAAA",`, maxTransactions-1) + `"AAAA"]}`
	if w := serveRequest(h, "POST", fullName("Submit"), full); !strings.Contains(w.Body.String(), "MALFORMED") {
		t.Errorf("the longest allowed list does not reach the ledger: %.200s", w.Body)
	}
}

func TestErrorsDoNotRepeatHugeValues(t *testing.T) {
	server := start(t, newSolo(t, 1), Config{})
	h, huge := server.Handler(), strings.Repeat("9", 1<<20)
	for _, body := range []string{`{"id":"` + huge + `"}`, `{"` + huge + `":1}`, `{"minHeight":` + huge + `}`, `{"id":x` + huge + `}`} {
		if w := serveRequest(h, "POST", fullName("GetParty"), body); w.Code != 400 || w.Body.Len() > 2000 {
			t.Errorf("%.20s: %d with %d bytes", body, w.Code, w.Body.Len())
		}
	}
	long := huge[:8000]
	for _, target := range []string{"/v1/" + long, "/v1/parties?limit=" + long, "/v1/parties?" + long, "/v1/events?after=" + long} {
		if w := serveRequest(h, "GET", target, ""); w.Code < 400 || w.Body.Len() > 2000 {
			t.Errorf("%.20s: %d with %d bytes", target, w.Code, w.Body.Len())
		}
	}
	_, err := NewLedgerClient(dial(t, server.Address(), ourCodec())).GetParty(t.Context(), &GetPartyRequest{Id: huge})
	if text := status.Convert(err).Message(); status.Code(err) != codes.InvalidArgument || len(text) > 500 || !strings.HasSuffix(text, "hyphens") {
		t.Errorf("gRPC: %d bytes: %.300s", len(text), text)
	}
}

func TestOpenAPIHasNoNull(t *testing.T) {
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case nil:
			t.Errorf("%s is null", path)
		case map[string]any:
			for name, member := range v {
				walk(path+" "+name, member)
			}
		case []any:
			for _, item := range v {
				walk(path, item)
			}
		}
	}
	var document any
	if err := json.Unmarshal(openAPI, &document); err != nil {
		t.Fatal(err)
	}
	walk("openapi.json", document)
}

// TestStaleReadsAreRefused goes through every method, so that a new one is covered.
func TestStaleReadsAreRefused(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	server := start(t, newSolo(t, 1), Config{Name: "n1"})
	server.SetProblem("no quorum")
	h, conn := server.Handler(), from(t, "127.0.0.1", server, sharing())
	answered := map[string]bool{
		"Status": true, "Submit": true, "ListRefoundings": true, "ListAttestations": true, "CompareReplica": true, "ListReads": true,
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	done := make(chan struct{})
	calls := 0
	check := func(f func()) {
		calls++
		go func() { f(); done <- struct{}{} }()
	}
	for service, info := range server.grpc.GetServiceInfo() {
		for _, m := range info.Methods {
			method := "/" + service + "/" + m.Name
			if !strings.HasPrefix(service, "carbonledger.") || m.IsClientStream {
				continue
			}
			check(func() {
				info := infoOf(conn.Invoke(ctx, method, []byte{}, &StatusRequest{}))
				if refused := info != nil && info.Reason == "NOT_CURRENT"; refused == answered[m.Name] {
					t.Errorf("gRPC %s: %v", m.Name, info)
				}
			})
			if m.IsServerStream {
				continue
			}
			check(func() {
				if w := serveRequest(h, "POST", method, "{}"); strings.Contains(w.Body.String(), "NOT_CURRENT") == answered[m.Name] {
					t.Errorf("HTTP %s: %d %.100s", m.Name, w.Code, w.Body)
				}
			})
		}
	}
	for _, target := range []string{"/v1/parties?limit=1", "/v1/events?once"} {
		check(func() {
			w := serveRequest(h, "GET", target, "")
			if w.Code != 503 || w.Header().Get("Retry-After") == "" || strings.Contains(w.Body.String(), "quorum") {
				t.Errorf("%s: %d %.200s", target, w.Code, w.Body)
			}
			for _, w := range []*httptest.ResponseRecorder{
				serveRequest(h, "GET", target+"&allow_stale=true", ""), serveRequest(h, "GET", target, "", "Carbonledger-Allow-Stale", "true"),
			} {
				if body, _ := io.ReadAll(w.Body); w.Code != 200 || w.Header().Get("Carbonledger-Problem") != "n1 does not serve" {
					t.Errorf("%s, accepting stale data: %d %v %.200s", target, w.Code, w.Header(), body)
				}
			}
		})
	}
	for range calls {
		<-done
	}
}
