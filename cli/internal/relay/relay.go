// Package relay serves the market feed and snapshots of the order books with a validator's routes and formats. The load
// on the validators does not grow with the number of readers.
package relay

import (
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"sync"
	"time"

	"carbonledger/internal/fdlimit"
	"carbonledger/internal/forwarded"
	"carbonledger/node/api/asjson"
)

const (
	// maxRequests and maxPerAddress bound the open requests, streams included.
	maxRequests   = 8192
	maxPerAddress = 64
	// writeTimeout disconnects a reader that has stopped reading.
	writeTimeout = 30 * time.Second

	// The shortest intervals between upstream calls of each kind. A validator slows down all requests of an address
	// that exceeds its allowance of work, which would include the live stream.
	snapshotInterval = 50 * time.Millisecond
	positionInterval = 200 * time.Millisecond
	historyInterval  = 250 * time.Millisecond
)

// Relay is safe for concurrent use. It opens its upstream stream when the first reader arrives.
type Relay struct {
	upstream Upstream
	proxies  forwarded.Proxies
	log      *slog.Logger
	capacity int

	ctx       context.Context
	stop      context.CancelFunc
	positions *batcher[struct{}, uint64]
	snapshots *batcher[snapshotKey, snapshot]

	mu        sync.Mutex
	current   *subscription
	open      int
	byAddress map[netip.Prefix]int
}

// New returns a relay that limits each client behind the proxies separately. The caller must close it.
func New(upstream Upstream, proxies forwarded.Proxies, log *slog.Logger) *Relay {
	ctx, stop := context.WithCancel(context.Background())
	return &Relay{
		upstream: upstream, proxies: proxies, log: log, ctx: ctx, stop: stop, byAddress: map[netip.Prefix]int{},
		capacity:  min(maxRequests, fdlimit.SiteConnections()*3/4), // the rest is for pages
		positions: newBatcher[struct{}, uint64](ctx, positionInterval),
		snapshots: newBatcher[snapshotKey, snapshot](ctx, snapshotInterval),
	}
}

// Close ends all streams and upstream calls. Later requests are refused.
func (r *Relay) Close() { r.stop() }

// handler returns an error only if it has written nothing.
type handler func(http.ResponseWriter, *http.Request) error

// Register adds the relay's routes.
func (r *Relay) Register(mux *http.ServeMux) {
	for route, serve := range map[string]handler{
		"/v1/market/feed":              r.serveFeed,
		"/v1/market/books":             snapshotHandler(r, "ListBooks", r.upstream.ListBooks),
		"/v1/market/book/{instrument}": snapshotHandler(r, "GetBook", r.upstream.GetBook),
	} {
		mux.HandleFunc("OPTIONS "+route, preflight)
		mux.HandleFunc("GET "+route, func(w http.ResponseWriter, request *http.Request) {
			w.Header().Set("Access-Control-Allow-Origin", "*")
			w.Header().Set("Access-Control-Expose-Headers", "Retry-After, ETag")
			if err := r.admit(w, request, serve); err != nil {
				refusalOf(err).write(w)
			}
		})
	}
}

func preflight(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Access-Control-Allow-Origin", "*")
	w.Header().Set("Access-Control-Allow-Headers", "If-None-Match, Last-Event-ID")
	w.Header().Set("Access-Control-Max-Age", "86400")
	w.WriteHeader(http.StatusNoContent)
}

// admit serves a well-formed request if there is room for it.
func (r *Relay) admit(w http.ResponseWriter, request *http.Request, serve handler) error {
	request, err := normalizeQuery(request)
	if err != nil {
		return err
	}
	address := r.proxies.Network(request.RemoteAddr, request.Header.Values("X-Forwarded-For"))
	if err := r.enter(address); err != nil {
		w.Header().Set("Connection", "close") // an idle connection would take a descriptor from the pages
		return err
	}
	defer r.leave(address)
	return serve(w, request)
}

func (r *Relay) enter(address netip.Prefix) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.byAddress[address] >= maxPerAddress:
		return overloaded.with("your address has %d open streams and requests: close some, or share one stream", maxPerAddress)
	case r.open >= r.capacity:
		return overloaded.with("this site has reached its limit of %d readers: retry, or use another site", r.capacity)
	}
	r.open++
	r.byAddress[address]++
	return nil
}

func (r *Relay) leave(address netip.Prefix) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open--
	if r.byAddress[address]--; r.byAddress[address] == 0 {
		delete(r.byAddress, address)
	}
}

// normalizeQuery refuses ambiguous parameters. It drops allow_stale, because readers share their answers.
func normalizeQuery(request *http.Request) (*http.Request, error) {
	query, err := url.ParseQuery(request.URL.RawQuery)
	if err != nil {
		return nil, badRequest.with("the query is malformed: separate parameters with & and percent-encode their values")
	}
	for name, values := range query {
		if len(values) > 1 {
			return nil, badRequest.with("%.40q is given %d times: give it once", name, len(values))
		}
	}
	if !query.Has(asjson.AllowStale) {
		return request, nil
	}
	if _, err := strconv.ParseBool(query.Get(asjson.AllowStale)); err != nil {
		return nil, badRequest.with("%s: use true or false", asjson.AllowStale)
	}
	query.Del(asjson.AllowStale)
	request = request.Clone(request.Context())
	request.URL.RawQuery = query.Encode()
	return request, nil
}
