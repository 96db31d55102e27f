package documents

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/fileref"
)

func TestClientDistrustsAnswers(t *testing.T) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v1/folders/") {
			<-r.Context().Done()
		}
		_, _ = io.WriteString(w, "{}")
	}))
	defer web.Close()
	c, sum := &Client{URLs: []string{web.URL}}, strings.Repeat("0", 64)
	if err := c.Upload(t.Context(), "firm", sum, strings.NewReader("x"), 1); !Unavailable(err) {
		t.Errorf("an answer that is no receipt: %v", err)
	}
	response, err := c.Open(t.Context(), fileref.Notices, sum)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if _, err := io.ReadAll(response.Body); !errors.Is(err, ErrMismatch) {
		t.Errorf("another file: %v", err)
	}
	c = &Client{URLs: c.URLs, Patience: 10 * time.Millisecond}
	if _, err := c.List(t.Context(), fileref.Notices); !Unavailable(err) {
		t.Errorf("a hung service: %v", err)
	}
}

func TestFileName(t *testing.T) {
	for _, c := range []struct{ name, head, want string }{
		{"化验报告 3月.pdf", "", "化验报告 3月.pdf"},
		{"..", "", "_"},
		{`C:\Users\a.pdf`, "", "C__Users_a.pdf"},
		{".bashrc", "", "bashrc"},
		{"-rf", "", "_-rf"},
		{"nul.txt", "", "_nul.txt"},
		{"a\u202efdp.exe\r\n", "", "a_fdp.exe__"},
		{strings.Repeat("煤", 84) + ".pdf", "", strings.Repeat("煤", 53) + "~煤煤煤煤煤.pdf"},
		{"", "%PDF-1.7", "design-opinion-01234567.pdf"},
		{"", "<html><script>", "design-opinion-01234567.txt"},
		{"", "PK\x03\x04 word/document.xml", "design-opinion-01234567.docx"},
		{"", "MZ\x00\x01", "design-opinion-01234567.bin"},
	} {
		if got := FileName(&fileref.Ref{Record: "design/opinion", Name: c.name, SHA256: "0123456789"}, []byte(c.head)); got != c.want {
			t.Errorf("%q %q: got %q, want %q", c.name, c.head, got, c.want)
		}
	}
}

func TestDownloadWaitsWhileTheServiceAnswers(t *testing.T) {
	probed := make(chan struct{}, 100)
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/healthz" {
			probed <- struct{}{}
			return
		}
		for range 4 { // a slow store
			select {
			case <-probed:
			case <-r.Context().Done():
			}
		}
	}))
	defer web.Close()
	response, err := (&Client{URLs: []string{web.URL}, Patience: 3 * time.Second}).Open(t.Context(), fileref.Notices, "0")
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
}
