package desk

import (
	"crypto/subtle"
	"net"
	"net/http"
	"strings"

	"carbonledger/cli/internal/desk/page"
)

const (
	openPath      = "/open/"
	staticPath    = "/static/"
	sessionCookie = "carbonledger-desk"
)

// guard lets a request through only if it comes from a page of this desk, in a browser that was given the first address.
//
// Browsers send a cookie to every port of a host, so the cookie is confined to a random path: another local server
// does not get it, and an address from a screenshot or a printout is of no use without it.
func (d *Desk) guard(next http.Handler) http.Handler {
	assets := page.Assets()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page.Protect(w.Header())
		secret, opening := strings.CutPrefix(r.URL.Path, openPath)
		switch {
		case !d.ownHost(r.Host):
			d.refuse(w, r, "工作台只能通过本机地址访问。", "The desk answers only at this computer's own address.")
		case !ownOrigin(r):
			d.refuse(w, r, "该请求来自其他网站，已被拒绝；没有签署任何内容。",
				"This request came from another website and was refused. Nothing was signed.")
		case strings.HasPrefix(r.URL.Path, staticPath) && !strings.HasSuffix(r.URL.Path, "/"):
			assets.ServeHTTP(w, r)
		case opening && equal(secret, d.secret):
			http.SetCookie(w, &http.Cookie{
				Name: sessionCookie, Value: d.session, Path: d.prefix, HttpOnly: true, SameSite: http.SameSiteLaxMode,
			})
			http.Redirect(w, r, d.prefix+string(languageOf(r))+"/", http.StatusSeeOther)
		case !d.inSession(r):
			d.refuse(w, r, "该地址无效，或工作台已重新启动。", "This address is not valid, or the desk has been restarted.")
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// ownHost defeats DNS rebinding, in which a foreign name resolves to the loopback address.
func (d *Desk) ownHost(host string) bool {
	own := d.listener.Addr().String()
	_, port, _ := net.SplitHostPort(own)
	return host == own || host == net.JoinHostPort("localhost", port)
}

// ownOrigin requires an Origin on every request that can change something, and that any Origin is the desk's own.
func ownOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	return origin == "http://"+r.Host || origin == "" && (r.Method == http.MethodGet || r.Method == http.MethodHead)
}

func (d *Desk) inSession(r *http.Request) bool {
	for _, c := range r.CookiesNamed(sessionCookie) {
		if equal(c.Value, d.session) {
			return true
		}
	}
	return false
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
func (d *Desk) refuse(w http.ResponseWriter, r *http.Request, zh, en string) {
	l := languageOf(r)
	remedy := l.T("请打开“carbonledger desk”启动时显示的地址。",
		`Open the address that "carbonledger desk" printed when it started.`)
	page.Write(w, http.StatusForbidden, &page.Frame{Language: l, Static: staticPath}, &page.Page{
		Title:  l.T("无法打开工作台", "The desk cannot be opened"),
		Blocks: []page.Block{&page.Message{Tone: page.Bad, Title: l.T(zh, en), Lines: []string{remedy}}},
	})
}
