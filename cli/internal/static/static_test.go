package static

import (
	"mime"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/fstest"
)

func TestTypesIgnoreTheSystem(t *testing.T) {
	for _, ext := range []string{".css", ".js", ".other"} {
		if err := mime.AddExtensionType(ext, "application/x-wrong"); err != nil {
			t.Fatal(err)
		}
	}
	handler := Handler(fstest.MapFS{"s/a.css": {}, "s/a.js": {}, "s/a.other": {}})
	for path, want := range map[string]struct {
		status      int
		contentType string
	}{
		"/s/a.css":   {http.StatusOK, "text/css; charset=utf-8"},
		"/s/a.js":    {http.StatusOK, "text/javascript; charset=utf-8"},
		"/s/a.other": {http.StatusOK, "application/octet-stream"},
		"/s/b.css":   {http.StatusNotFound, "text/plain; charset=utf-8"},
		"/s":         {http.StatusNotFound, "text/plain; charset=utf-8"},
	} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if got := w.Header().Get("Content-Type"); w.Code != want.status || got != want.contentType {
			t.Errorf("%s: got %d %s, want %v", path, w.Code, got, want)
		}
	}
}
