package web_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/web"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
)

// fileSite serves a site with a document service below a sub-path, as a reverse proxy would.
func fileSite(t *testing.T, s *clitest.Solo, service string) string {
	site := &web.Site{Documents: &documents.Client{URLs: []string{service}}}
	if s != nil {
		var err error
		if site.Client, err = api.NewClient(api.ClientConfig{Addresses: []string{s.Address}}); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = site.Client.Close() })
	}
	server := httptest.NewServer(http.StripPrefix("/carbon", site.Handler()))
	t.Cleanup(server.Close)
	return server.URL + "/carbon"
}

// fileLinks returns the addresses of a page's files by the texts of their links.
func fileLinks(t *testing.T, address string) map[string]string {
	t.Helper()
	code, page := get(t, address)
	if code != http.StatusOK {
		t.Fatalf("%s: status %d", address, code)
	}
	links := map[string]string{}
	for _, m := range regexp.MustCompile(`<a href="([^"]*/files/[^"]*)"[^>]*>([^<]*)`).FindAllStringSubmatch(page, -1) {
		links[m[2]] = resolve(t, address, m[1])
	}
	return links
}

var activeFiles = map[string]string{
	"附件 1.html": `<!doctype html><script>localStorage.ran = 'html'</script>`,
	"map.svg":   `<svg xmlns="http://www.w3.org/2000/svg" onload="localStorage.ran = 'svg'"/>`,
}

func TestPublicFiles(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewSolo(t), t.TempDir()
	service := documentstest.StartAsAuditor(t, s.Dir, s.Address, s.Domain)
	notice := []string{"notice", "--document", "N-1", "--kind", "general", "--title", "Annexes", "--text", clitest.TextFile(t, "See below.")}
	for name, content := range activeFiles {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		notice = append(notice, "--file", filepath.Join(dir, name))
	}
	s.Does("registry", append(notice, "--documents", service.URL)...)
	fine, decision := "emission enforcement record entity-1 --year 2023 --offence false-data --fine 5 --due 2024-12-31 ", clitest.TextFile(t, "fined")
	s.Does("region", append(strings.Fields(fine+"--document F-1 --file"), decision)...)
	s.Does("region", strings.Fields(fine+"--document F-2")...)
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte("fined")))
	pagetest.RequireShown(t, clitest.MustRun(t, "emission", "enforcement", "list", "--api", s.Address), sum)
	pagetest.RequireShown(t, clitest.MustRun(t, "query", "notice", "1", "--api", s.Address), "map.svg")

	address := fileSite(t, s, service.URL)
	links := fileLinks(t, address+"/notices/1")
	for name, content := range activeFiles {
		answer, body := visit(t, links[name])
		if _, saved, _ := mime.ParseMediaType(answer.Header.Get("Content-Disposition")); body != content || saved["filename"] != name {
			t.Errorf("%s: %v %s", name, answer.Header, body)
		}
		answer, body = visit(t, links[name], "Range", "bytes=5-", "If-Range", answer.Header.Get("ETag"))
		if answer.StatusCode != http.StatusPartialContent || body != content[5:] {
			t.Errorf("the rest of %s: %s %s", name, answer.Status, body)
		}
		if answer, _ = visit(t, links[name], "Range", "bytes=500-"); answer.StatusCode != http.StatusRequestedRangeNotSatisfiable {
			t.Errorf("a range beyond %s: %s", name, answer.Status)
		}
	}
	penalties := fileLinks(t, address+"/en/penalties")
	if code, page := get(t, penalties["F-1"]); len(penalties) != 1 || code != http.StatusNotFound || !strings.Contains(page, "not been uploaded") {
		t.Errorf("%v: %d %s", penalties, code, page)
	}
	t.Run("in a browser", func(t *testing.T) { downloadInBrowser(t, address, penalties["F-1"]) })
	clitest.MustRun(t, s.As("region", "documents", "upload", decision, "--documents", service.URL)...)
	if _, body := get(t, penalties["F-1"]); body != "fined" {
		t.Errorf("after a late upload: %s", body)
	}

	service.Stop()
	code, page := get(t, fileLinks(t, address+"/penalties")["F-1"])
	if code != http.StatusServiceUnavailable || !strings.Contains(page, "请稍后再试") || strings.Contains(page, service.URL) {
		t.Errorf("while the service is down: %d %s", code, page)
	}
	if links := fileLinks(t, site(t, s)+"/notices/1"); len(links) > 0 {
		t.Errorf("a site without a service links %v", links)
	}
}

func downloadInBrowser(t *testing.T, address, missing string) {
	longtest.Slow(t)
	saved, axe := t.TempDir(), axeSource(t)
	ctx, cancel := context.WithTimeout(browsertest.Start(t), 2*time.Minute)
	defer cancel()
	look(t, ctx, missing, axe, filepath.Join(t.ArtifactDir(), "missing"))
	look(t, ctx, address+"/notices/1", axe, filepath.Join(t.ArtifactDir(), "notice"))
	if _, err := chromedp.Call(ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: saved}); err != nil {
		t.Fatal(err)
	}
	for name, content := range activeFiles {
		if err := chromedp.Do(ctx, chromedp.Click(fmt.Sprintf(`a[href$="%x"]`, sha256.Sum256([]byte(content))))); err != nil {
			t.Fatal(err)
		}
		awaitFile(ctx, t, filepath.Join(saved, name), content)
	}
	if seen, err := chromedp.Run(ctx, chromedp.Evaluate[string](`localStorage.ran ?? location.href`)); seen != address+"/notices/1" {
		t.Errorf("a file ran or replaced the page: %s, %v", seen, err)
	}
}

func awaitFile(ctx context.Context, t *testing.T, path, content string) {
	t.Helper()
	for ctx.Err() == nil {
		if have, _ := os.ReadFile(path); string(have) == content {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Fatalf("the browser did not save %s", path)
}

func TestFilesFromAFaultyService(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); r.Header.Get("Authorization")+r.Header.Get("Cookie") != "" || r.Header.Get("X-Forwarded-For") != "127.0.0.1" {
			t.Errorf("the site passed on %v", r.Header)
		}
		w.Header().Set("Content-Type", "text/html")
		w.Header().Set("Content-Disposition", "inline")
		_, _ = w.Write(make([]byte, 64<<10))
		switch {
		case strings.Contains(r.URL.Path, "/penalties/"):
			panic(http.ErrAbortHandler)
		case strings.Contains(r.URL.Path, "/methodologies/"):
			<-r.Context().Done()
		}
	}))
	t.Cleanup(service.Close)
	address, sum := fileSite(t, nil, service.URL)+"/files/", strings.Repeat("0", 64)
	for _, path := range []string{"firms/a/2025/" + sum, "notices%2F..%2Ffirms/a/2025/" + sum, "notices/x", "notices", sum} {
		if code, _ := get(t, address+path); code != http.StatusNotFound || requests.Load() != 0 {
			t.Errorf("%s: status %d after %d requests to the service", path, code, requests.Load())
		}
	}
	answer, _ := visit(t, address+"notices/"+sum, "Authorization", "Bearer x", "Cookie", "a=b")
	for name, want := range map[string]string{
		"Content-Type": "application/octet-stream", "Content-Disposition": "attachment", "Content-Security-Policy": "sandbox",
		"X-Content-Type-Options": "nosniff",
	} {
		pagetest.RequireShown(t, answer.Header.Get(name), want)
	}
	open := func(folder string) *http.Response {
		answer, err := http.Get(address + folder + "/" + sum)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = answer.Body.Close() })
		return answer
	}
	if _, err := io.ReadAll(open("penalties").Body); err == nil {
		t.Error("a download that broke off looks complete")
	}
	for i := range 65 {
		if code := open("methodologies").StatusCode; (code == http.StatusOK) != (i < 64) {
			t.Fatalf("download %d has the status %d", i+1, code)
		}
	}
}
