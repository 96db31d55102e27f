// Package static serves embedded files with fixed content types. net/http takes types from the operating system, where
// any program can change them, and a browser drops a style sheet or script of the wrong type.
package static

import (
	"cmp"
	"io/fs"
	"net/http"
	"path"
	"strings"
)

var contentTypes = map[string]string{
	".css":  "text/css; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".json": "application/json",
	".png":  "image/png",
	".svg":  "image/svg+xml",
	".txt":  "text/plain; charset=utf-8",
}

// Handler serves the file that a request's path names. It does not list directories.
func Handler(files fs.FS) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ServeFile(w, r, files, strings.TrimPrefix(r.URL.Path, "/"))
	})
}

// ServeFile answers with one file.
func ServeFile(w http.ResponseWriter, r *http.Request, files fs.FS, name string) {
	if info, err := fs.Stat(files, name); err != nil || info.IsDir() {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", cmp.Or(contentTypes[path.Ext(name)], "application/octet-stream"))
	http.ServeFileFS(w, r, files, name)
}
