package web_test

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/web"
	"carbonledger/genesis"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/node/remote"

	"github.com/chromedp/chromedp"
)

// axeFile is installed by tools/browser/install.
const axeFile = "../../tools/browser/node_modules/axe-core/axe.min.js"

// site serves a ledger's.
func site(t *testing.T, s *clitest.Solo) string {
	t.Helper()
	var log atomic.Value
	log.Store(s.Publish())
	return siteOf(t, s, &log)
}

// siteOf is one whose log lies in the directory that published holds.
func siteOf(t *testing.T, s *clitest.Solo, published *atomic.Value) string {
	t.Helper()
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{s.Address}})
	if err != nil {
		t.Fatal(err)
	}
	document, err := genesis.Read(s.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	founding := document.Founding()
	log := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.FileServer(http.Dir(published.Load().(string))).ServeHTTP(w, r)
	}))
	w := &web.Site{Client: client, Founding: &founding, Logs: []*remote.Log{{URL: log.URL, Client: http.DefaultClient}}}
	h := httptest.NewServer(w.Handler())
	ctx, cancel := context.WithCancel(t.Context())
	followed := make(chan struct{})
	go func() { defer close(followed); w.Follow(ctx) }()
	t.Cleanup(func() {
		cancel()
		<-followed
		h.Close()
		log.Close()
		if err := client.Close(); err != nil {
			t.Error(err)
		}
	})
	return h.URL
}

// TestPages looks at every page of the year 2024 on a large and on a small screen: nobody is shut out
// (axe), nothing is asked of another host, nothing must be scrolled sideways, and the figures that were
// published stand there. Screenshots go to -artifacts.
func TestPages(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	url := site(t, clitest.Played(t, "2024"))
	t.Run("questions", func(t *testing.T) { questions(t, url) })
	ctx := browsertest.Start(t)
	axe := axeSource(t)
	pictures := t.ArtifactDir()
	skipAxeAt := map[string]int64{"": 390, "/en": 1280}
	open, sealed := site(t, openMarket(t)), site(t, sealedMarket(t).Solo)
	for _, lang := range []string{"", "/en"} {
		look(t, ctx, sealed+lang+"/trading", axe, filepath.Join(pictures, "sealed market"+strings.ReplaceAll(lang, "/", "_")))
		look(t, ctx, open+lang+"/trading", axe, filepath.Join(pictures, "open market"+strings.ReplaceAll(lang, "/", "_")))
	}
	for _, p := range []struct{ path, shows string }{
		{"/trading", "已收市|最新成交 · 2024-12-31"},
		{"/", "97.49|188,688,694|105.65|1.89|181.14"},
		{"/days/2024-12-11", "101.21|全国碳市场综合价格行情为"},
		{"/compliance", "2023|99.98|2,092|2,096|28"},
		{"/compliance/hubei?year=2023", "湖北省|已足额清缴"},
		{"/companies?q=hubei", "湖北省 1520"},
		{"/companies/kee-0047", "经核查排放量"},
		{"/disclosure", "CCER"},
		{"/data?year=2024", "CSV"},
		{"/verify", "验证策略"},
		{"/log", "条目数"},
		{"/guides/institutions/signing.md", "Sign and submit transactions"},
		{"/guides/roles/company.md", "重点排放单位"},
		{"/guides/README.md", "Operators"},
		{"/guides/design/performance.md", "Performance"},
		{"/nothing", "没有这个页面"},
	} {
		for _, lang := range []string{"", "/en"} {
			picture := filepath.Join(pictures, strings.NewReplacer("/", "_", "?", "_").Replace(lang+p.path))
			text := look(t, ctx, url+lang+p.path, axe, picture, skipAxeAt[lang])
			for _, want := range strings.Split(p.shows, "|") {
				if lang == "" && !strings.Contains(text, want) {
					t.Errorf("%s does not show %s", p.path, want)
				}
			}
		}
	}
}

// get fetches a page without a browser.
func get(t *testing.T, url string) (code int, page string) {
	t.Helper()
	out, err := http.Get(url)
	if err != nil {
		t.Error(err)
		return 0, ""
	}
	defer out.Body.Close()
	b, err := io.ReadAll(out.Body)
	if err != nil {
		t.Error(err)
	}
	return out.StatusCode, string(b)
}

// questions are what visitors ask: each is answered after at most two clicks from the first page.
func questions(t *testing.T, url string) {
	for _, path := range []string{"/", "/compliance", "/compliance/hubei?year=2023", "/companies?q=hubei", "/companies/kee-0047", "/disclosure", "/log", "/days/2024-12-11"} {
		began := time.Now()
		get(t, url+path)
		t.Logf("%s took %d ms to make", path, time.Since(began).Milliseconds())
	}
	for _, q := range []struct{ asks, clicks, answer string }{
		{"What is the price?", "", "97.49 <small>元/吨"},
		{"How much was traded in the year?", "", "188,688,694"},
		{"What did the exchange publish that day?", "2024-12-31", "全国碳市场综合价格行情为"},
		{"Has my province done its duty?", "履约", "aria-label=\"湖北 100.0 %\""},
		{"Has this company?", "履约|湖北省", "湖北省 1520</a></th><td>已足额清缴"},
		{"What did this company emit?", "重点排放单位|北京市 0001", "经核查排放量"},
		{"How much CCER was used?", "履约", "6,470,000"},
		{"How far may a price move?", "信息公开", "price.limit.listed"},
		{"Where is all of it for Excel?", "数据", "/data/obligations.csv"},
		{"Is this receipt genuine?", "核验", "选择文件，或拖到这里"},
		{"Who keeps the register?", "日志", "wuhan-1"},
	} {
		path, page := "/", ""
		for clicks := strings.Split("|"+q.clicks, "|")[1:]; ; clicks = clicks[1:] {
			_, page = get(t, url+path)
			if len(clicks) == 0 || clicks[0] == "" {
				break
			}
			link := regexp.MustCompile(`<a href="([^"]+)"[^>]*>` + regexp.QuoteMeta(clicks[0]) + `</a>`).FindStringSubmatch(page)
			if link == nil {
				t.Fatalf("%s no link %q at %s", q.asks, clicks[0], path)
			}
			path = strings.TrimPrefix(resolve(t, url+path, link[1]), url)
		}
		if !strings.Contains(page, q.answer) {
			t.Errorf("%s %s does not answer %q", q.asks, path, q.answer)
		}
	}
}

// look is at one page, on both screens.
// skipAxeAt are widths at which axe sees the page in the other language instead.
func look(t *testing.T, ctx context.Context, page, axe, picture string, skipAxeAt ...int64) (text string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	if err := chromedp.Do(ctx, chromedp.Navigate(page)); err != nil {
		t.Fatal(page, err)
	}
	if _, err := chromedp.Run(ctx, chromedp.Evaluate[string](axe+";axe.version")); err != nil {
		t.Fatal(page, err)
	}
	for _, width := range []int64{1280, 390} {
		if err := chromedp.Do(ctx, chromedp.EmulateViewport(width, 900)); err != nil {
			t.Fatal(page, err)
		}
		screenshot(t, ctx, fmt.Sprintf("%s at %d.png", picture, width))
		examine := `await axe.run(document, {
			runOnly: ['wcag2a', 'wcag2aa', 'wcag21aa', 'best-practice'], resultTypes: ['violations'] })`
		if slices.Contains(skipAxeAt, width) {
			examine = `{ violations: [] }`
		}
		seen, err := chromedp.Run(ctx, chromedp.Evaluate[struct {
			Text    string
			Over    int
			Hosts   []string
			Against []string
			Broken  []string
		}](`(async () => {
	const found = `+examine+`;
	return {
		Text: document.body.innerText,
		Over: document.documentElement.scrollWidth - innerWidth,
		Hosts: performance.getEntriesByType('resource').map(e => new URL(e.name).origin).filter(o => o !== location.origin),
		Broken: [...document.images].filter(i => !i.naturalWidth).map(i => i.src),
		Against: found.violations.map(v => v.id + ': ' + v.nodes.slice(0, 3).map(n => n.html.slice(0, 120)).join(' | ')),
	};
})()`, chromedp.EvalAwaitPromise))
		if err != nil {
			t.Fatal(page, err)
		}
		if seen.Over > 0 || len(seen.Hosts) > 0 || len(seen.Against) > 0 {
			t.Errorf("%s at %d: %d pixels too wide, asks %v, axe: %s", page, width, seen.Over, seen.Hosts, strings.Join(seen.Against, "\n"))
		}
		if len(seen.Broken) > 0 {
			t.Errorf("%s lacks its pictures %v", page, seen.Broken)
		}
		text = seen.Text
	}
	return text
}

// screenshot is for people, and is taken only where -artifacts keeps it for them.
func screenshot(t *testing.T, ctx context.Context, file string) {
	t.Helper()
	if flag.Lookup("test.artifacts").Value.String() != "true" {
		return
	}
	shot, err := chromedp.Run(ctx, chromedp.FullScreenshot(100))
	if err == nil {
		err = os.WriteFile(file, shot, 0o644)
	}
	if err != nil {
		t.Fatal(file, err)
	}
}

// TestNoNode: where no node answers, visitors are told so in their language, and what was made stays.
func TestNoNode(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.Traded(t)
	url := site(t, s)
	if code, page := get(t, url+"/"); code != http.StatusOK || !strings.Contains(page, "80.00") {
		t.Fatal(code, page)
	}
	if err := s.Server.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	if code, page := get(t, url+"/"); code != http.StatusOK || !strings.Contains(page, "80.00") {
		t.Errorf("the page that was there is gone: %d %s", code, page)
	}
	for path, says := range map[string]string{"/compliance": "各节点暂时没有应答", "/en/compliance": "No validator is available"} {
		if code, page := get(t, url+path); code != http.StatusServiceUnavailable || !strings.Contains(page, says) {
			t.Errorf("%s: %d %s", path, code, page)
		}
	}
}

// awaitStuck waits until the site has begun to answer, and could not go on.
func awaitStuck(t *testing.T, c net.Conn) {
	t.Helper()
	if _, err := io.ReadFull(c, make([]byte, 1000)); err != nil {
		t.Fatal(err)
	}
	time.Sleep(500 * time.Millisecond)
}

// TestSlowReader: who asks for a page and reads none of it keeps nobody else from it.
func TestSlowReader(t *testing.T) {
	longtest.Slow(t)
	url := site(t, clitest.Traded(t))
	const page = "/guides/rules.md"
	c, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	// So much that no connection takes it unread.
	if _, err := io.WriteString(c, strings.Repeat("GET "+page+" HTTP/1.1\r\nHost: site\r\n\r\n", 100)); err != nil {
		t.Fatal(err)
	}
	awaitStuck(t, c)
	client := http.Client{Timeout: 10 * time.Second}
	out, err := client.Get(url + page)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Body.Close()
	if b, err := io.ReadAll(out.Body); err != nil || len(b) < 100_000 {
		t.Error(len(b), err)
	}
}

// TestReaders: a thousand people who look at the same page cost the node one page, and one request that
// waits.
func TestReaders(t *testing.T) {
	s := clitest.Traded(t)
	url := site(t, s)
	var asked atomic.Int64
	s.Set(func() { s.Lies = func(v api.View) api.View { asked.Add(1); return v } })
	look := func() {
		if code, page := get(t, url+"/"); code != http.StatusOK || len(page) < 2000 {
			t.Errorf("%d %s", code, page)
		}
	}
	look()
	before := asked.Load()
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			for range 50 {
				look()
			}
		})
	}
	all.Wait()
	if more := asked.Load() - before; more > 20 {
		t.Errorf("1,000 readers cost the node %d requests", more)
	}
}
