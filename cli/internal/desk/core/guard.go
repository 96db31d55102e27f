package core

import (
	"crypto/subtle"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
)

const (
	openPath      = "/open/"
	staticPath    = "/static/"
	sessionCookie = "carbonledger-desk"
	passCookie    = "carbonledger-desk-unlocked"
	// backgroundHeader marks the requests that a page makes by itself.
	backgroundHeader = "Desk-Background"
)

// guard lets a request through only if it comes from a page of this desk, in a browser that was given the first address.
//
// Browsers send a cookie to every port of a host, so the cookie is confined to a random path: another local server
// does not get it, and an address from a screenshot or a printout is of no use without it.
func (s *Server) guard(next http.Handler) http.Handler {
	assets := page.Assets()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page.Protect(w.Header())
		address, opening := strings.CutPrefix(r.URL.Path, openPath)
		ticket, secret, _ := strings.Cut(address, "-")
		switch {
		case !s.ownHost(r.Host):
			s.refuse(w, r, "工作台只能通过本机地址访问。", "The desk answers only at this computer's own address.")
		case !ownOrigin(r):
			s.refuse(w, r, "该请求来自其他网站，已被拒绝；没有签署任何内容。",
				"This request came from another website and was refused. Nothing was signed.")
		case strings.HasPrefix(r.URL.Path, staticPath) && !strings.HasSuffix(r.URL.Path, "/"):
			assets.ServeHTTP(w, r)
		case opening && equal(secret, s.secret):
			s.setCookie(w, sessionCookie, s.session)
			if pass, ok := s.gate.redeem(ticket); ok {
				s.setCookie(w, passCookie, pass)
			}
			http.Redirect(w, r, s.prefix+string(languageOf(r))+"/", http.StatusSeeOther)
		case !hasCookie(r, sessionCookie, s.session):
			s.refuse(w, r, "该地址无效，或工作台已重新启动。", "This address is not valid, or the desk has been restarted.")
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// ownHost defeats DNS rebinding, in which a foreign name resolves to the loopback address.
func (s *Server) ownHost(host string) bool {
	own := s.listener.Addr().String()
	_, port, _ := net.SplitHostPort(own)
	return host == own || host == net.JoinHostPort("localhost", port)
}

// ownOrigin requires an Origin on every request that can change something, and that any Origin is the desk's own.
func ownOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	return origin == "http://"+r.Host || origin == "" && (r.Method == http.MethodGet || r.Method == http.MethodHead)
}

func (s *Server) setCookie(w http.ResponseWriter, name, value string) {
	http.SetCookie(w, &http.Cookie{Name: name, Value: value, Path: s.prefix, HttpOnly: true, SameSite: http.SameSiteLaxMode})
}

func hasCookie(r *http.Request, name, value string) bool {
	return slices.ContainsFunc(r.CookiesNamed(name), func(c *http.Cookie) bool { return equal(c.Value, value) })
}

// ByPerson reports whether the person made a request, rather than a page by itself.
func ByPerson(r *http.Request) bool { return r.Header.Get(backgroundHeader) == "" }

// unlocked passes on the requests of a browser that has unlocked the desk, and leads any other to the lock screen.
func (s *Server) unlocked(next func(*Desk, http.ResponseWriter, *http.Request)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		byPerson := ByPerson(r)
		switch d := s.gate.enter(func(pass string) bool { return hasCookie(r, passCookie, pass) }, byPerson); {
		case d != nil:
			if byPerson {
				defer s.gate.leave()
			}
			if byPerson && r.Method == http.MethodPost {
				d.revision.Add(1)
				defer d.revision.Add(1)
			}
			next(d, w, r)
		case !byPerson:
			http.Error(w, "the desk is locked", http.StatusLocked)
		default:
			root, query := s.prefix+string(languageOf(r))+"/", url.Values{}
			if wanted, ok := strings.CutPrefix(r.URL.RequestURI(), root); ok && wanted != "lock" {
				query.Set("next", wanted)
				if r.Method == http.MethodPost {
					query.Set("unsent", "1")
				}
			}
			http.Redirect(w, r, root+"unlock?"+query.Encode(), http.StatusSeeOther)
		}
	}
}

func equal(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// languageOf returns the language that an address names, or else the browser's.
func languageOf(r *http.Request) page.Language {
	named := r.URL.Query().Get("language")
	if parts := strings.Split(r.URL.Path, "/"); len(parts) > 3 {
		named = parts[2]
	}
	return page.Preferred(named + "," + r.Header.Get("Accept-Language"))
}

// refuse answers with a page that says nothing about the desk or its user.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, zh, en string) {
	l := languageOf(r)
	remedy := l.T("请再次启动工作台，或打开其窗口中显示的地址。",
		"Start the desk again, or open the address that its window shows.")
	page.Write(w, http.StatusForbidden, &page.Frame{Language: l, Static: staticPath}, &page.Page{
		Title:  l.T("无法打开工作台", "The desk cannot be opened"),
		Blocks: []page.Block{&page.Message{Tone: page.Bad, Title: l.T(zh, en), Lines: []string{remedy}}},
	})
}
