//go:build nginx && linux

package nginx

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"carbonledger/test/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

// deployment is one validator and the public site, behind nginx.
type deployment struct {
	*process.Network
	// api and site are base URLs under the manual's prefixes; rootAPI and rootSite use a plain proxy_pass at "/".
	api, site, rootAPI, rootSite string
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

const nginxConfig = `daemon off;
master_process off;
pid nginx.pid;
events {}
http {
    access_log off;
    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
    gzip on; gzip_types application/json;
    server { listen %s; %s location / { return 404; } }
    server { listen %s; location / { proxy_pass http://%s; } }
    server { listen %s; location / { proxy_pass http://%s; } }
}
`

func deploy(t *testing.T) *deployment {
	t.Helper()
	n := process.Start(t, process.Options{NodeFlags: []string{"--trusted-proxy", "127.0.0.1"}})
	v, web := n.Validators[0], process.FreeAddress(t)
	prefixed, rootAPI, rootSite := process.FreeAddress(t), process.FreeAddress(t), process.FreeAddress(t)
	d := &deployment{
		Network: n, api: "http://" + prefixed + "/ledger/", site: "http://" + prefixed + "/carbon/",
		rootAPI: "http://" + rootAPI + "/", rootSite: "http://" + rootSite + "/",
	}
	n.CLI.Spawn("web", "web", "--listen", web, "--api", v.API, "--genesis", n.Genesis, "--log", "http://"+v.HTTP,
		"--trusted-proxy", "127.0.0.1")

	manual := must(os.ReadFile(filepath.Join("..", "..", "docs", "reference", "http-api.md")))
	block := regexp.MustCompile("(?s)```nginx\n(.*?)```").FindSubmatch(manual)
	if block == nil {
		t.Fatal("the manual shows no nginx configuration")
	}
	locations := strings.NewReplacer("127.0.0.1:7091", v.HTTP, "127.0.0.1:8080", web).Replace(string(block[1]))
	config := fmt.Sprintf(nginxConfig, prefixed, locations, rootAPI, v.HTTP, rootSite, web)
	if err := os.WriteFile(n.Path("nginx.conf"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	process.Runner{T: t, Program: "nginx"}.Spawn("nginx", "-p", n.Dir+"/", "-c", "nginx.conf", "-e", "stderr")
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	for _, address := range []string{d.api + "v1/parties", d.api + "checkpoint", d.site} {
		process.Until(t, address, func() error { return process.Get(address) })
	}
	return d
}

// open sends a request from a loopback address. The response stays open until the test ends.
func open(t *testing.T, source, address, body string, header ...string) *http.Response {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), process.Patience)
	t.Cleanup(cancel)
	request := must(http.NewRequestWithContext(ctx, "GET", address, strings.NewReader(body)))
	if body != "" {
		request.Method = "POST"
		request.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(header); i += 2 {
		request.Header.Set(header[i], header[i+1])
	}
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}
	client := &http.Client{
		Transport:     &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = response.Body.Close() })
	return response
}

func fetch(t *testing.T, address, body string, header ...string) (*http.Response, string) {
	t.Helper()
	response := open(t, "127.0.0.2", address, body, header...)
	return response, string(must(io.ReadAll(response.Body)))
}

func TestBehindNginx(t *testing.T) {
	d := deploy(t)
	for name, base := range map[string]string{"root": d.rootAPI, "sub-path": d.api} {
		d.Subtest("events/"+name, func(t *testing.T) { d.eventsArriveAtOnce(t, base) })
		t.Run("api/"+name, func(t *testing.T) { queriesWork(t, base) })
	}
	t.Run("limits", d.clientsHaveTheirOwnLimits)
	t.Run("relay", d.feedReadersHaveTheirOwnLimits)
	for name, base := range map[string]string{"root": d.rootSite, "sub-path": d.site} {
		t.Run("site/"+name, func(t *testing.T) { linksWork(t, base) })
	}
}

// eventsArriveAtOnce: a single small event gets through while the stream stays open, which it would not if the
// proxy buffered it.
func (d *deployment) eventsArriveAtOnce(t *testing.T, base string) {
	stream := open(t, "127.0.0.2", base+"v1/events?party=bank", "", "Authorization", "Bearer "+d.As("bank", "token").Must().Text())
	if stream.StatusCode != 200 {
		t.Fatal(stream.Status)
	}
	signed := base64.StdEncoding.EncodeToString(d.Sign("bank", process.Deposit("entity-1", 100)))
	_, answer := fetch(t, base+"carbonledger.api.v1.Ledger/Submit", `{"transactions":["`+signed+`"]}`)
	var out struct{ Receipts []struct{ ID string } }
	if err := json.Unmarshal([]byte(answer), &out); err != nil || len(out.Receipts) != 1 {
		t.Fatalf("%v: %s", err, answer)
	}
	lines := bufio.NewScanner(stream.Body)
	for lines.Scan() {
		if strings.Contains(lines.Text(), out.Receipts[0].ID) {
			return
		}
	}
	t.Fatalf("the event did not arrive: %v", lines.Err())
}

func queriesWork(t *testing.T, base string) {
	_, text := fetch(t, base+"v1/openapi.json", "")
	var document struct{ Servers []struct{ URL string } }
	if err := json.Unmarshal([]byte(text), &document); err != nil || len(document.Servers) != 1 {
		t.Fatalf("servers in openapi.json: %v, %v", document, err)
	}
	if server := must(must(url.Parse(base + "v1/openapi.json")).Parse(document.Servers[0].URL)); server.String() != base {
		t.Errorf("openapi.json sends clients to %s", server)
	}
	first, _ := fetch(t, base+"v1/parties", "")
	if again, _ := fetch(t, base+"v1/parties", "", "If-None-Match", first.Header.Get("ETag")); again.StatusCode != 304 {
		t.Errorf("with the ETag %s: %s", first.Header.Get("ETag"), again.Status)
	}
}

// clientsHaveTheirOwnLimits: one visitor cannot use up the streams of the others, even with a forged header, and a
// request of the largest size reaches the validator.
func (d *deployment) clientsHaveTheirOwnLimits(t *testing.T) {
	large := `{"id":"entity-1"` + strings.Repeat(" ", 4_000_000) + `}`
	if response, text := fetch(t, d.api+"carbonledger.api.v1.Ledger/GetParty", large); response.StatusCode != 200 {
		t.Errorf("a large request: %s %.200s", response.Status, text)
	}
	streams := 0
	for open(t, "127.0.0.3", d.api+"v1/events", "", "X-Forwarded-For", "192.0.2."+strconv.Itoa(streams)).StatusCode == 200 {
		streams++
	}
	if streams < 32 || streams > 64 {
		t.Errorf("one visitor got %d of 128 streams", streams)
	}
	if response := open(t, "127.0.0.4", d.api+"v1/events", ""); response.StatusCode != 200 {
		t.Errorf("another visitor: %s", response.Status)
	}
}

// feedReadersHaveTheirOwnLimits also shows that nginx does not buffer the site's feed: it would hold back the headers.
func (d *deployment) feedReadersHaveTheirOwnLimits(t *testing.T) {
	streams := 0
	for streams < 100 && open(t, "127.0.0.3", d.site+"v1/market/feed", "").StatusCode == 200 {
		streams++
	}
	if streams != 64 {
		t.Errorf("one reader got %d streams, want 64", streams)
	}
	if response := open(t, "127.0.0.4", d.site+"v1/market/feed", ""); response.StatusCode != 200 {
		t.Errorf("another reader: %s", response.Status)
	}
}

// linksWork follows the site's redirects, links, styles and scripts. Each must stay under the base URL and exist.
func linksWork(t *testing.T, base string) {
	root := must(url.Parse(base))
	queue, seen, types := []*url.URL{root}, map[string]bool{root.Path: true}, map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		page := queue[0]
		response, text := fetch(t, page.String(), "")
		kind, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
		if types[kind] = true; response.StatusCode >= 400 {
			t.Errorf("%s: %s", page, response.Status)
			continue
		}
		links := response.Header.Values("Location")
		// The manual's own cross-references are checked elsewhere; its index stands for its pages here.
		if kind == "text/html" && (!strings.Contains(page.Path, "/guides/") || strings.HasSuffix(page.Path, "README.md")) {
			links = append(links, linksIn(text)...)
		}
		for _, link := range links {
			target := must(page.Parse(link))
			if target.Host != root.Host && target.Hostname() != root.Hostname() || seen[target.Path] {
				continue // another site is not fetched
			}
			seen[target.Path] = true
			if !strings.HasPrefix(target.String(), base) {
				t.Errorf("%s links to %s, outside the site", page, target)
				continue
			}
			queue = append(queue, target)
		}
	}
	if len(seen) < 10 || !types["text/css"] || !types["text/javascript"] {
		t.Errorf("reached only %d addresses, of the types %v", len(seen), types)
	}
}

func linksIn(page string) (links []string) {
	for node := range must(html.Parse(strings.NewReader(page))).Descendants() {
		for _, a := range node.Attr {
			if a.Key == "href" || a.Key == "src" {
				links = append(links, a.Val)
			}
		}
	}
	return links
}
