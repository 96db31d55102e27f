package web

import (
	"mime"
	"net/http"
	"net/http/httptest"
	"testing"
)

// On Windows, package mime reads the registry, which any program can change.
func TestEmbeddedFilesIgnoreTheSystemsTypes(t *testing.T) {
	for _, file := range [][3]string{{"style", ".css", "text/css; charset=utf-8"}, {"live", ".js", "text/javascript; charset=utf-8"}} {
		before, answer := mime.TypeByExtension(file[1]), httptest.NewRecorder()
		if err := mime.AddExtensionType(file[1], "application/x-other"); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = mime.AddExtensionType(file[1], before) })
		serveAsset(answer, httptest.NewRequest(http.MethodGet, "/static/"+file[0]+file[1], nil))
		if got := answer.Header().Get("Content-Type"); got != file[2] {
			t.Errorf("%s is served as %s", file[1], got)
		}
	}
}
