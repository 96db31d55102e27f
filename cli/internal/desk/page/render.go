package page

import (
	"bytes"
	"embed"
	"html/template"
	"net/http"
	"strings"
	"sync"

	"carbonledger/cli/internal/static"
)

// Frame is what surrounds a page.
type Frame struct {
	Language Language
	// Static is the address under which Assets is served, with a final slash.
	Static string
	// Home is the link in the header, and Who the line beside it.
	Home, Who string
	// Menu has the daily screens, and More the rare ones.
	Menu, More []Link
	// Translation is the same page in the other language.
	Translation string
	// Address replaces that of a submission in the browser's history.
	Address string
	// Practice marks a network whose records have no legal effect. PracticeLinks are shown with the mark.
	Practice      bool
	PracticeLinks []Link
	// Copy says where an audited copy ends. It is empty on a live network.
	Copy   string
	Footer string
	// Height is the ledger's height when the page was made, and HeightURL answers with the present one.
	Height    uint64
	HeightURL string
	// Lock is nil unless the desk can be locked. Exit is the address that stops it, or empty.
	Lock *Lock
	Exit string
}

// Lock describes an unlocked desk.
type Lock struct {
	// Action locks it, and Key is the page about its key.
	Action, Key string
	// HolderURL answers with Holder for as long as the page may stay on the screen.
	Holder, HolderURL string
}

//go:embed *.html
var sources embed.FS

//go:embed static
var assets embed.FS

// templates are parsed on first use, because every command links this package.
var templates = sync.OnceValue(func() map[Language]*template.Template {
	return map[Language]*template.Template{Chinese: parse(Chinese), English: parse(English)}
})

func parse(l Language) *template.Template {
	t := template.New("page.html")
	render := func(b Block) (template.HTML, error) {
		var escaped strings.Builder
		err := t.ExecuteTemplate(&escaped, b.Kind(), b)
		return template.HTML(escaped.String()), err
	}
	return template.Must(t.Funcs(template.FuncMap{"t": l.T, "render": render}).ParseFS(sources, "*.html"))
}

// Protect sets the headers of every answer: a page loads nothing from elsewhere, runs no inline script, cannot be
// framed or embedded by another site, and is not cached.
func Protect(h http.Header) {
	h.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; "+
		"frame-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Referrer-Policy", "same-origin") // with no-referrer, browsers would send "Origin: null"
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
}

// Assets serves the style sheet, the script and the icon under /static/.
func Assets() http.Handler { return static.Handler(assets) }

// Write answers a request with a page.
func Write(w http.ResponseWriter, status int, frame *Frame, p *Page) {
	var b bytes.Buffer
	view := struct {
		*Frame
		*Page
	}{frame, p}
	if err := templates()[frame.Language].Execute(&b, view); err != nil {
		http.Error(w, "cannot render the page: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = b.WriteTo(w) // the browser has gone
}
