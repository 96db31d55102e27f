package api

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"carbonledger/node/secure"
)

// listenHTTP serves HTTP as a node does, and returns the address.
func listenHTTP(t *testing.T, server *Server) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, certificate := identity(t, "n1")
	h := server.HTTPServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "the log") }))
	h.ReadHeaderTimeout = time.Minute
	go func() { _ = h.Serve(server.LimitListener(secure.Listener(l, certificate, "h2"))) }()
	t.Cleanup(func() { closeQuietly(h) })
	return l.Addr().String()
}

func TestHTTP2(t *testing.T) {
	address := listenHTTP(t, start(t, newSolo(t, 1), Config{}))
	transport := &http.Transport{Protocols: new(http.Protocols)}
	transport.Protocols.SetUnencryptedHTTP2(true)
	defer transport.CloseIdleConnections()
	for path, want := range map[string]string{fullName("GetParty"): "test e00", "/checkpoint": "the log"} {
		out, err := (&http.Client{Transport: transport}).Post("http://"+address+path, "application/json", strings.NewReader(`{"id":"e00"}`))
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(out.Body)
		if out.Body.Close(); err != nil || out.ProtoMajor != 2 || !strings.Contains(string(body), want) {
			t.Errorf("%s: %s %s, %v", path, out.Proto, body, err)
		}
	}
}

// admitted opens connections from one address, keeps them open, and counts those that get an answer.
func admitted(t *testing.T, source, address string, connections int) (n int) {
	t.Helper()
	for range connections {
		c, err := dialerFrom(source).DialContext(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { closeQuietly(c) })
		_, _ = io.WriteString(c, "GET /checkpoint HTTP/1.1\r\nHost: n1\r\n\r\n") // a refused connection is closed
		if _, err := http.ReadResponse(bufio.NewReader(c), nil); err == nil {
			n++
		}
	}
	return n
}

func TestHTTPConnectionsAreLimitedByAddress(t *testing.T) {
	config := Config{MaxConnections: 16, TrustedProxies: []string{"127.0.0.9"}}
	for source, want := range map[string]int{"127.0.0.2": 8, "127.0.0.9": 14} {
		address := listenHTTP(t, start(t, newSolo(t, 0), config))
		if got := admitted(t, source, address, 20); got != want {
			t.Errorf("%s has %d connections, want %d", source, got, want)
		}
		if admitted(t, "127.0.0.3", address, 1) != 1 {
			t.Errorf("%s leaves no room for another address", source)
		}
	}
}

// TestClientsBehindAProxyHaveTheirOwnLimits, and nobody else can choose an address.
func TestClientsBehindAProxyHaveTheirOwnLimits(t *testing.T) {
	s := newSolo(t, 1)
	w := &waiter{solo: s, waits: make(chan uint64, 100)}
	server := start(t, w, Config{MaxConcurrent: 4, TrustedProxies: []string{"127.0.0.9"}})
	outcomes := make(chan string, 100)
	overHTTP := func(peer, client string) {
		r := httptest.NewRequestWithContext(t.Context(), "GET", "/v1/parties/e00?min_height=1", nil)
		r.RemoteAddr = peer + ":1"
		r.Header.Set("X-Forwarded-For", client)
		out := httptest.NewRecorder()
		server.Handler().ServeHTTP(out, r)
		outcomes <- out.Body.String()
	}
	overGRPC := func(peer, client string) {
		ctx := metadata.AppendToOutgoingContext(t.Context(), "x-forwarded-for", client)
		_, err := NewLedgerClient(from(t, peer, server)).GetParty(ctx, &GetPartyRequest{Id: "e00", MinHeight: 1})
		outcomes <- fmt.Sprint(err)
	}
	for i, c := range []struct {
		call         func(peer, client string)
		peer, client string
		waits        bool
	}{
		{overHTTP, "127.0.0.2", "192.0.2.1", true},
		{overGRPC, "127.0.0.2", "192.0.2.2", true},
		{overHTTP, "127.0.0.2", "192.0.2.3", false}, // half of the places, whatever it claims
		{overHTTP, "127.0.0.9", "127.0.0.2", false}, // also through the proxy
		{overGRPC, "127.0.0.9", "192.0.2.4, 127.0.0.2", false},
		{overHTTP, "127.0.0.9", "192.0.2.5", true},
		{overGRPC, "127.0.0.9", "192.0.2.6", true},
	} {
		go c.call(c.peer, c.client)
		select {
		case <-w.waits:
			if !c.waits {
				t.Fatalf("request %d was admitted", i)
			}
		case outcome := <-outcomes:
			if c.waits || !strings.Contains(outcome, "too many") {
				t.Fatalf("request %d: %s", i, outcome)
			}
		}
	}
	s.must(t, "bank", "r", deposit("e00", 1))
	for range 4 {
		<-outcomes
	}
}

// TestTimeoutEndsAnUnfinishedBody, which then holds no memory.
func TestTimeoutEndsAnUnfinishedBody(t *testing.T) {
	server := start(t, newSolo(t, 0), Config{})
	c, err := net.Dial("tcp", listenHTTP(t, server))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	fmt.Fprintf(c, "POST %s HTTP/1.1\r\nHost: n1\r\nContent-Type: application/json\r\nConnect-Timeout-Ms: 50\r\nContent-Length: 4000000\r\n\r\n{", fullName("Submit"))
	if out, err := http.ReadResponse(bufio.NewReader(c), nil); err != nil || out.StatusCode != http.StatusGatewayTimeout {
		t.Fatalf("%v, %v", out, err)
	}
	awaitIdle(t, server.ledger.memory)
}
