package relay

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/forwarded"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// feedState is what a fake upstream serves, and what it has counted.
type feedState struct {
	size uint64
	// instrument is named in every event.
	instrument string
	// down fails queries and replays. stalled holds the live stream back.
	down, stalled           bool
	streams, replays, books int
	refounding              uint32
}

// fixture is a relay between a fake upstream and an HTTP client, connected by pipes without buffers.
type fixture struct {
	*testing.T
	relay  *Relay
	client *http.Client

	mu    sync.Mutex
	state feedState
}

var errDown = errors.New("node validator.internal is unreachable")

func (f *fixture) update(change func(*feedState)) feedState {
	f.mu.Lock()
	defer f.mu.Unlock()
	change(&f.state)
	return f.state
}

func (f *fixture) now() feedState { return f.update(func(*feedState) {}) }

func (f *fixture) Refounding() uint32 { return f.now().refounding }

func (f *fixture) grow(size uint64) { f.update(func(s *feedState) { s.size = size }) }

func (f *fixture) Follow(ctx context.Context, in *marketdata.MarketFeedRequest, take func(*tx.MarketEvent) error) error {
	if !in.Once {
		f.update(func(s *feedState) { s.streams++ })
	} else if f.update(func(s *feedState) { s.replays++ }).down {
		return errDown
	}
	for last := in.After; sleep(ctx, 20*time.Millisecond) == nil; {
		for s := f.now(); last < s.size && (in.Once || !s.stalled); last++ {
			if err := take(&tx.MarketEvent{Number: last + 1, Instrument: s.instrument}); err != nil {
				return err
			}
		}
		if in.Once {
			break
		}
	}
	return ctx.Err()
}

func (f *fixture) ListBooks(context.Context, *marketdata.ListBooksRequest) (*marketdata.ListBooksResponse, error) {
	if s := f.now(); !s.down {
		return &marketdata.ListBooksResponse{Feed: s.size}, nil
	}
	return nil, errDown
}

func (f *fixture) GetBook(ctx context.Context, in *marketdata.GetBookRequest) (*marketdata.GetBookResponse, error) {
	if in.Instrument != "CEA23" {
		return nil, fmt.Errorf("node validator.internal: %w", api.NotFound(1, "there is no instrument %s", in.Instrument))
	}
	return &marketdata.GetBookResponse{Feed: f.update(func(s *feedState) { s.books++ }).size}, sleep(ctx, time.Second)
}

type pipeListener chan net.Conn

func (l pipeListener) Addr() net.Addr { return loopbackConn{}.RemoteAddr() }
func (l pipeListener) Close() error   { close(l); return nil }

func (l pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l; ok {
		return loopbackConn{c}, nil
	}
	return nil, net.ErrClosed
}

type loopbackConn struct{ net.Conn }

func (loopbackConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

// withRelay runs a test in virtual time, on a feed that has some events.
func withRelay(t *testing.T, size uint64, test func(*fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f, mux, listener := &fixture{T: t, state: feedState{size: size}}, http.NewServeMux(), make(pipeListener)
		f.relay = New(f, forwarded.Proxies{netip.MustParsePrefix("127.0.0.1/32")}, slog.New(slog.DiscardHandler))
		f.relay.capacity = 200
		f.relay.Register(mux)
		server := &http.Server{Handler: mux, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, Protocols: new(http.Protocols)}
		server.Protocols.SetHTTP1(true)
		server.Protocols.SetUnencryptedHTTP2(true)
		go func() { _ = server.Serve(listener) }()
		f.client = &http.Client{Timeout: 10 * time.Minute, Transport: &http.Transport{
			DialContext: func(context.Context, string, string) (net.Conn, error) {
				near, far := net.Pipe()
				listener <- far
				return near, nil
			},
		}}
		defer func() {
			synctest.Wait()
			f.relay.Close()
			_ = server.Close()
			time.Sleep(time.Minute)
		}()
		test(f)
	})
}

type reader struct {
	*http.Response
	t     *testing.T
	lines *bufio.Scanner
}

// get requests a path below /v1/market/, with header names and values.
func (f *fixture) get(path string, header ...string) *reader {
	f.Helper()
	request, _ := http.NewRequestWithContext(f.Context(), http.MethodGet, "http://127.0.0.1/v1/market/"+path, nil)
	for i := 0; i < len(header); i += 2 {
		request.Header.Set(header[i], header[i+1])
	}
	response, err := f.client.Do(request)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = response.Body.Close() })
	return &reader{response, f.T, bufio.NewScanner(response.Body)}
}

// from is the header of a numbered client behind the proxy.
func from(client int) []string { return []string{"X-Forwarded-For", fmt.Sprint("127.1.0.", client)} }

// wantEvents reads exactly these events.
func (r *reader) wantEvents(first, last uint64) *reader {
	r.t.Helper()
	for first <= last {
		if !r.lines.Scan() {
			r.t.Fatalf("%s: the stream ended before event %d: %v", r.Status, first, r.lines.Err())
		}
		if id, ok := strings.CutPrefix(r.lines.Text(), "id: "); ok {
			if id != fmt.Sprint(first) || !r.lines.Scan() || !strings.Contains(r.lines.Text(), `"`+id+`"`) {
				r.t.Fatalf("got event %s (%s), want %d", id, r.lines.Text(), first)
			}
			first++
		}
	}
	return r
}

func (r *reader) rest() (string, error) {
	var text strings.Builder
	for r.lines.Scan() {
		text.Write(r.lines.Bytes())
	}
	return text.String(), r.lines.Err()
}

// wantEnd expects a regular end without further events.
func (r *reader) wantEnd() {
	r.t.Helper()
	if text, err := r.rest(); err != nil || strings.Trim(text, ":") != "" {
		r.t.Errorf("the stream ends with %.200q, %v", text, err)
	}
}

func (r *reader) want(status int, part string) {
	r.t.Helper()
	if text, _ := r.rest(); r.StatusCode != status || !strings.Contains(text, part) || strings.Contains(text, "validator.internal") {
		r.t.Errorf("%s: got %s %.300s, want %d with %s", r.Request.URL, r.Status, text, status, part)
	}
}
