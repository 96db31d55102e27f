package core

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/node/api"
)

// Server is the program that the browser talks to. It serves the Desk of whoever has unlocked it, and the screens that
// lead there.
type Server struct {
	// started is the configuration of Serve. A stored profile adds its network and key to it.
	started  Config
	catalog  *Catalog
	listener net.Listener
	http     *http.Server
	served   chan error
	// exited is set once the person has chosen to exit.
	exited atomic.Bool

	// secret is part of every address. It is exchanged for the cookie session, which is sent only to paths below prefix.
	secret, session, prefix string

	gate gate
	// entrance serves the screens that need no key.
	entrance *Desk

	// setup is held while a passphrase is tried or a profile changes. It guards loaded and desks.
	setup sync.Mutex
	// loaded is the file with which a new key is being set up.
	loaded *profile.File
	// desks are those that were unlocked since the start, by their profiles' IDs. A locked one keeps its drafts.
	desks map[string]*Desk
}

// Serve starts a server. The caller closes it.
func Serve(c Config, catalog *Catalog) (s *Server, err error) {
	s = &Server{
		started: c, catalog: catalog, served: make(chan error, 1), desks: map[string]*Desk{},
		secret: rand.Text(), session: rand.Text(), prefix: "/" + rand.Text()[:16] + "/",
	}
	s.gate.idle = c.Idle
	s.entrance = &Desk{server: s, prefix: s.prefix, config: Config{Timeout: c.Timeout, Practice: c.Practice}}
	if c.Home == "" {
		p := &profile.Profile{Party: c.Client.Party, Network: c.Network, KeyFile: c.KeyFile}
		d, err := s.newDesk(c, p)
		if err != nil {
			return nil, err
		}
		if c.Client.Key != nil {
			s.gate.open(d, *c.Client.Key, true)
		}
		if c.KeyFile != "" {
			s.started.Client.Key = nil // a lock drops the secret
		}
	}
	s.listener, err = net.Listen("tcp", fmt.Sprint("127.0.0.1:", c.Port))
	if err != nil {
		return nil, errors.Join(err, s.closeDesks())
	}
	s.http = &http.Server{Handler: s.guard(s.routes()), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	s.http.ErrorLog = log.New(os.Stderr, "", log.LstdFlags) // the default log is discarded, which would hide a panic
	go func() { s.served <- s.http.Serve(s.listener) }()
	return s, nil
}

// Address returns a new address of the server. If the key was open at the start, the address lets one browser in until
// the desk is first locked. In every other case it leads to the lock screen.
func (s *Server) Address() string {
	return "http://" + s.listener.Addr().String() + openPath + s.gate.newTicket() + "-" + s.secret
}

// closeTime is how long Close waits for requests. A submission that is cut off stays in the pending directory.
const closeTime = 3 * time.Second

// Close stops the server.
func (s *Server) Close() error {
	if s.exited.Load() {
		time.Sleep(exitDelay)
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	var err error
	if s.http.Shutdown(ctx) != nil {
		err = s.http.Close()
	}
	if served := <-s.served; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return errors.Join(err, s.closeDesks())
}

func (s *Server) closeDesks() (err error) {
	s.gate.lock()
	s.setup.Lock()
	defer s.setup.Unlock()
	for _, d := range s.desks {
		err = errors.Join(err, d.close())
	}
	return err
}

func (s *Server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET "+s.prefix+"height", s.unlocked((*Desk).serveHeight))
	mux.Handle("GET "+s.prefix+"holder",
		s.unlocked(func(d *Desk, w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, d.holder()) }))
	mux.Handle("/", s.unlocked(func(d *Desk, w http.ResponseWriter, r *http.Request) { d.serve(w, r, languageOf(r), nil) }))
	for _, l := range []page.Language{page.Chinese, page.English} {
		root := s.prefix + string(l) + "/"
		handle := func(sc *Screen, h http.HandlerFunc) {
			pattern := root + cmp.Or(sc.Path, "{$}")
			mux.Handle("GET "+pattern, h)
			if sc.Submit != nil {
				mux.Handle("POST "+pattern, h)
			}
		}
		for _, sc := range s.entranceScreens() {
			handle(sc, func(w http.ResponseWriter, r *http.Request) { s.entrance.serveLocal(w, r, l, sc) })
		}
		for _, sc := range s.catalog.screens {
			handle(sc, s.unlocked(func(d *Desk, w http.ResponseWriter, r *http.Request) {
				switch {
				case sc.Local:
					d.serveLocal(w, r, l, sc)
				case d.profile.Load().Purpose != "":
					http.Redirect(w, r, root+"progress", http.StatusSeeOther)
				default:
					d.serve(w, r, l, sc)
				}
			}))
		}
	}
	return mux
}

// serve answers a request for a screen. With a nil screen, it answers that there is no such page.
func (d *Desk) serve(w http.ResponseWriter, r *http.Request, l page.Language, s *Screen) {
	v := d.newVisit(w, r, l)
	var spool *form.Spool
	if d.config.Documents != nil {
		spool = &form.Spool{}
	}
	v.In, v.Err = form.Read(r, l, spool)
	defer spool.Discard()
	if v.Err == nil && s != nil {
		restoreInput(v)
	}
	if v.Answered {
		return
	}
	var cancel context.CancelFunc
	v.Ctx, cancel = d.requestContext(r)
	defer cancel()
	if !recallSelf(v) || s != nil && !s.Offline {
		LoadSelf(v)
	}
	switch {
	case s != nil && v.OnCopy() && s.Path == "":
		v.Redirect(v.Link("firms"))
	case s != nil && !s.available(v), v.OnCopy() && r.Method == http.MethodPost:
		v.Err = errNoPage
	case s != nil && s.Offline && v.Self.Id == "":
		v.Err = nil // no node has answered yet, so the role is unknown
	case v.Err == nil && (s == nil || !s.allows(v.Self.Role)):
		v.Err = errNoPage
	case v.Err == nil && lapsed(v, &v.work.saved): // as when yesterday's tab is reloaded
		v.Redirect(v.Link("") + v.work.saved.Address)
	}
	if v.Err == nil && r.Method == http.MethodPost && !page.ApplyListButton(v.In.Values) &&
		!v.In.Values.Has(page.RedisplayButton) && !v.In.Failed() {
		s.Submit(v)
	}
	if v.Err == nil {
		refreshUntouched(v, s)
	}
	var p *page.Page
	if v.Err == nil && !v.Answered {
		p = s.Show(v)
	}
	switch {
	case v.Answered:
		finishHandled(v)
	case v.Err != nil:
		writeFailure(v)
	case v.In.Values.Has(DownloadKey) && !v.In.Failed():
		writeTable(v, p)
	case v.In.Failed():
		v.write(http.StatusUnprocessableEntity, p)
	default:
		v.write(http.StatusOK, p)
	}
}

// serveLocal answers a request for a screen that works without an account, and without a ledger. A failure is shown
// above the screen's form, which keeps what was entered.
func (d *Desk) serveLocal(w http.ResponseWriter, r *http.Request, l page.Language, s *Screen) {
	v := d.newVisit(w, r, l)
	v.In, v.Err = form.Read(r, l, nil)
	if v.Err == nil && s.Autosaves {
		restoreInput(v)
	}
	recallSelf(v)
	status := http.StatusOK
	step := func(do func(*Visit)) {
		var cancel context.CancelFunc
		v.Ctx, cancel = d.requestContext(r)
		defer cancel()
		if v.Err == nil && !v.Answered {
			do(v)
		}
		if v.Err != nil && status == http.StatusOK {
			var m *page.Message
			status, m = v.ExplainError(v.Err)
			v.Report = append(v.Report, m)
		}
		v.Err = nil
	}
	if r.Method == http.MethodPost {
		step(s.Submit)
	}
	var p *page.Page
	step(func(v *Visit) { p = s.Show(v) })
	if v.In.Failed() {
		status = http.StatusUnprocessableEntity
	}
	if v.Answered {
		finishHandled(v)
	} else {
		v.write(status, cmp.Or(p, &page.Page{Title: v.T("无法显示此页", "This page cannot be shown")}))
	}
}

// write completes a page, and sends it.
func (v *Visit) write(status int, p *page.Page) {
	if v.work != nil {
		CacheFiles(v)
		if v.work.choice != "" {
			v.In.Values.Set("do", v.work.choice)
		}
	}
	refill(v, p)
	arrangeLists(v, p)
	if v.work != nil {
		keepInput(v, p)
	}
	if !v.Answered {
		page.Write(v.Response, status, addressedFrame(v), p)
	}
}

// addressedFrame returns a frame that, after a submission, has the address that shows the same input again.
func addressedFrame(v *Visit) *page.Frame {
	f := newFrame(v)
	if v.Request.Method != http.MethodPost {
		return f
	}
	f.Address = v.Request.URL.RequestURI()
	if v.work != nil && v.work.saved.ID != "" {
		path := resumePath(&v.work.saved)
		f.Address, f.Translation = v.Link("")+path, v.desk.prefix+string(v.Other())+"/"+path
	}
	return f
}

// writeFailure answers with the error page for v.Err.
func writeFailure(v *Visit) {
	status, message := v.ExplainError(v.Err)
	p := &page.Page{Title: v.T("无法显示此页", "This page cannot be shown"), Blocks: []page.Block{message}}
	if v.Request.Method == http.MethodPost {
		p.Title = v.T("未能办理", "Nothing was done")
		if v.work != nil && v.Err != errNoPage && saveInput(v) == nil {
			message.Lines = append(message.Lines,
				v.T("没有签署任何内容。所填内容和文件已暂存。", "Nothing was signed. Your input and files are kept."))
			message.Links = append(message.Links,
				page.Link{Text: v.T("返回表单", "Return to the form"), Href: v.Link("") + resumePath(&v.work.saved)})
		} else {
			message.Lines = append(message.Lines, v.T("没有签署任何内容。可用浏览器的“后退”返回表单。",
				"Nothing was signed. The browser's Back button returns to the form."))
		}
	}
	p.Add(page.Buttons{v.HomeLink()})
	if api.IsUnavailable(v.Err) {
		for _, add := range v.Catalog.OutagePage {
			add(v, p)
		}
	}
	for _, d := range v.Drafts.InState(draft.Unconfirmed) {
		message.Links = append(message.Links, unconfirmedTask(v, &d).Link)
	}
	page.Write(v.Response, status, addressedFrame(v), p)
}

// serveHeight tells live pages whether to reload. It needs no signature, so it does not occupy a hardware key.
func (d *Desk) serveHeight(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), d.config.Timeout)
	defer cancel()
	ctx, _ = api.WithStaleReads(ctx) // the next poll sees what this one misses
	head, err := d.client.Head(ctx)
	if err != nil {
		http.Error(w, "no node answers", http.StatusServiceUnavailable)
		return
	}
	fmt.Fprint(w, head.Height)
}
