package web

import (
	"bytes"
	"net/http"
	"strings"

	textlanguage "golang.org/x/text/language"

	"carbonledger/docs"
)

// The site does not know where a reverse proxy mounts it, so every link and redirect that it sends is relative.

// rootOf returns the relative address of the site's root, seen from a request's page.
func rootOf(r *http.Request) string {
	if depth := strings.Count(r.URL.EscapedPath(), "/") - 1; depth > 0 {
		return strings.Repeat("../", depth)
	}
	return "./"
}

// relativeLinks rewrites the root-relative addresses of a rendered page. Text cannot be mistaken for an attribute,
// because its quotation marks are escaped.
func relativeLinks(page []byte, root string) []byte {
	for _, attribute := range []string{` href="`, ` src="`, ` action="`} {
		page = bytes.ReplaceAll(page, []byte(attribute+"/"), []byte(attribute+root))
	}
	return page
}

// redirect sends the visitor to a path of the site. http.Redirect would make the address absolute.
func redirect(w http.ResponseWriter, r *http.Request, path string, code int) {
	w.Header().Set("Location", rootOf(r)+strings.TrimPrefix(path, "/"))
	w.WriteHeader(code)
}

// redirected answers a request that belongs at another address, and reports whether it did.
func redirected(w http.ResponseWriter, r *http.Request, l language) bool {
	if r.URL.Path == "/" {
		w.Header().Set("Vary", "Accept-Language, Sec-Fetch-Site, Referer")
		if r.URL.RawQuery == "" && !followsOwnLink(r) && prefersEnglish(r) {
			redirect(w, r, languages[1].To("/"), http.StatusFound)
			return true
		}
	}
	// A program that fetches an old address may not follow redirects, so it gets the new page in place.
	if moved, ok := docs.Moved[r.PathValue("guide")]; ok {
		w.Header().Set("Vary", "Accept")
		if strings.Contains(r.Header.Get("Accept"), "text/html") {
			redirect(w, r, l.To("/guides/"+moved), http.StatusMovedPermanently)
			return true
		}
	}
	return false
}

// followsOwnLink reports whether a visitor comes from another page of the site, and so has chosen a language.
func followsOwnLink(r *http.Request) bool {
	if site := r.Header.Get("Sec-Fetch-Site"); site != "" {
		return site == "same-origin"
	}
	return r.Referer() != ""
}

// prefersEnglish reports whether the browser ranks English above Chinese, or names only other languages.
func prefersEnglish(r *http.Request) bool {
	const maxHeaderBytes = 256
	header := r.Header.Get("Accept-Language")
	if len(header) > maxHeaderBytes {
		return false
	}
	tags, _, _ := textlanguage.ParseAcceptLanguage(header) // an unreadable header has no tags
	other := false
	for _, tag := range tags {
		switch base, _, _ := tag.Raw(); base.String() {
		case "zh":
			return false
		case "en":
			return true
		case "mul", "und": // "*"
		default:
			other = true
		}
	}
	return other
}
