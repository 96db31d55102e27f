// Package web is the public site of a register: what everybody may read, as pages in Chinese and
// English. It has no keys and no state of its own, and asks the nodes as any stranger does.
package web

import (
	"cmp"
	"context"
	"embed"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/relay"
	"carbonledger/cli/internal/static"
	"carbonledger/internal/forwarded"
	"carbonledger/node/api"
	"carbonledger/node/remote"
	"carbonledger/tx"
)

// Site is one. Its fields are set before Handler is called.
type Site struct {
	Client *api.Client
	// Founding is the network's; nil where no genesis document was given: then no proof can be
	// checked here.
	Founding *tx.Founding
	// Logs are where the transparency log can be read; the first that answers is shown.
	Logs []*remote.Log
	// Documents is the service from which the site passes on public files; nil for a site without links to files.
	Documents *documents.Client
	// NetworkFile is what desks load at their first start; nil for none. It needs Founding.
	NetworkFile []byte
	// CommentAddress is where the CCER registry receives public comments; empty if the operator has not given it.
	CommentAddress string
	// Desks is the path of the demo's page that leads to the desks; empty on every other site.
	Desks string
	// Cities are those of a network that runs for show, Turn cuts the power of one or gives it back;
	// both are nil on every other site.
	Cities func() []City
	Turn   func(city string) error

	// height is the newest that a node has told.
	height atomic.Uint64
	// behind is set while no node is current.
	behind atomic.Bool
	kept   cache
	// making has the pages that are being made.
	making chan struct{}
	// downloads has the files that are being passed on.
	downloads chan struct{}
	known     companies
	names     made
	published noticeCache

	// publicURL is the address of the site for the network file, or empty.
	publicURL string
	// proxies and logger are optional settings of the relay.
	proxies   forwarded.Proxies
	logger    *slog.Logger
	relay     *relay.Relay
	relayOnce sync.Once
}

// marketRelay serves the market feed and the books to programs.
func (s *Site) marketRelay() *relay.Relay {
	s.relayOnce.Do(func() {
		s.relay = relay.New(relay.Validators{Client: s.Client}, s.proxies, cmp.Or(s.logger, slog.New(slog.DiscardHandler)))
	})
	return s.relay
}

// City is a place with validators, and how they are.
type City struct {
	Name  string
	Nodes []Light
	Leads bool
	Dark  bool
}

// Light is how a validator stands: it serves, starts, or has no power.
type Light string

const (
	Serves Light = "serves"
	Starts Light = "starts"
	Off    Light = "off"
)

//go:embed static
var assets embed.FS

func serveAsset(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-cache")
	static.Handler(assets).ServeHTTP(w, r)
}

// Follow waits for new blocks until ctx ends. It is the one request that waits at the nodes, however
// many visitors look. When it returns, the relay of the market feed ends too.
func (s *Site) Follow(ctx context.Context) {
	defer s.marketRelay().Close()
	for ctx.Err() == nil {
		history, end := context.WithCancel(ctx)
		var follower sync.WaitGroup
		follower.Go(func() { s.followHeight(history) })
		s.watchNodes(ctx)
		end()
		follower.Wait()
		s.forget()
	}
}

func (s *Site) followHeight(ctx context.Context) {
	for ctx.Err() == nil {
		out, err := s.Client.ListInstruments(ctx, &api.ListInstrumentsRequest{MinHeight: s.height.Load() + 1})
		if err == nil {
			s.height.Store(out.Page.Height)
		}
		// While blocks come fast, pages are made anew for some of them only.
		select {
		case <-ctx.Done():
		case <-time.After(refreshEvery):
		}
	}
}

// refreshEvery is how often a page is made anew at most.
const refreshEvery = 300 * time.Millisecond

// Handler serves the site.
func (s *Site) Handler() http.Handler {
	s.making, s.downloads = make(chan struct{}, 8), make(chan struct{}, maxDownloads)
	mux := http.NewServeMux()
	for _, l := range languages {
		for i := range pages {
			mux.HandleFunc("GET "+l.prefix+pages[i].path, func(w http.ResponseWriter, r *http.Request) { s.show(w, r, l, &pages[i]) })
		}
		mux.HandleFunc("GET "+l.prefix+"/guides", func(w http.ResponseWriter, r *http.Request) {
			redirect(w, r, l.To("/guides/"), http.StatusMovedPermanently)
		})
		mux.HandleFunc("GET "+l.prefix+"/notices.atom", func(w http.ResponseWriter, r *http.Request) { s.feed(w, r, l) })
		mux.HandleFunc("GET "+l.prefix+"/files/{file...}", func(w http.ResponseWriter, r *http.Request) { s.serveFile(w, r, l) })
		servePictures(mux, l.prefix+"/guides/")
	}
	// ServeMux would add these slashes with an absolute redirect.
	mux.HandleFunc("GET /en", func(w http.ResponseWriter, r *http.Request) { redirect(w, r, "/en/", http.StatusMovedPermanently) })
	mux.HandleFunc("GET /static/", serveAsset)
	s.marketRelay().Register(mux)
	mux.HandleFunc("GET /network.json", s.serveNetworkFile)
	mux.HandleFunc("GET /data/{list}", s.download)
	mux.HandleFunc("GET /log/{path...}", s.handOn)
	mux.HandleFunc("GET /verify/names.json", s.serveNames)
	mux.HandleFunc("POST /verify/certificate", s.compare)
	if s.Turn != nil {
		mux.Handle("POST /cities/{city}", http.NewCrossOriginProtection().Handler(http.HandlerFunc(s.turn)))
	}
	mux.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) { s.refuse(w, r, languageOf(r), errNoPage) })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		// URL.Query would drop a malformed parameter silently. The relay reports it in JSON.
		if _, err := url.ParseQuery(r.URL.RawQuery); err != nil && !strings.HasPrefix(r.URL.Path, "/v1/") {
			s.refuse(w, r, languageOf(r), errBadAddress)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

// turn is for a network on the visitor's own machine: a page of another site that calls itself by a
// name for this machine must not reach it.
func (s *Site) turn(w http.ResponseWriter, r *http.Request) {
	host, _, err := net.SplitHostPort(r.Host)
	if ip := net.ParseIP(host); err != nil || host != "localhost" && (ip == nil || !ip.IsLoopback()) {
		http.Error(w, "a site can be switched off only from this machine", http.StatusForbidden)
		return
	}
	if err := s.Turn(r.PathValue("city")); err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	back := r.FormValue("back")
	if !strings.HasPrefix(back, "/") || strings.HasPrefix(back, "//") || strings.Contains(back, "\\") {
		back = "/"
	}
	redirect(w, r, back, http.StatusSeeOther)
}
