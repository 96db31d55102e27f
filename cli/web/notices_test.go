package web_test

import (
	"encoding/xml"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
)

// noticeBoard publishes a rule, an incident report and its update, and returns the site's address.
func noticeBoard(t *testing.T) (*clitest.Solo, string) {
	s := clitest.NewSolo(t)
	long := strings.Repeat("重点排放单位应当按时足额清缴配额。", 20)
	s.Does("ministry", "notice", "--document", "环办〔2024〕1号", "--kind", "rule", "--title", "关于配额清缴的通知",
		"--text", clitest.TextFile(t, "\ufeff"+long+"\r\n\r\n\u3000\u3000联系电话见附件。\r\n"))
	s.Does("exchange", "notice", "--document", "EX-1", "--kind", "incident", "--title", "<b>Matching</b> & feed halted",
		"--text", clitest.TextFile(t, "<script>alert(1)</script>"), "--began", "2020-01-02T09:30:00+08:00")
	s.Does("exchange", "notice", "--document", "EX-2", "--kind", "incident", "--title", "Trading has resumed", "--replaces", "EX-1",
		"--text", clitest.TextFile(t, "A switch failed.\nNo order was lost."), "--began", "2020-01-02T09:30:00+08:00",
		"--ended", "2020-01-02T09:42:00+08:00")
	return s, site(t, s)
}

func TestNotices(t *testing.T) {
	t.Parallel()
	s, address := noticeBoard(t)
	for path, wants := range map[string]string{
		"/en/notices":                        "Trading has resumed|&lt;b&gt;Matching&lt;/b&gt;|关于配额清缴的通知|replaced",
		"/en/notices?kind=rule":              "关于配额清缴的通知|!resumed",
		"/en/notices?before=3":               "Matching|!resumed",
		"/notices/1":                         "生态环境部|<p>联系电话见附件。</p>|!事件开始",
		"/en/notices/2":                      "&lt;script&gt;alert(1)|has been replaced|Not yet",
		"/en/notices/3":                      "2020-01-02 09:42|<p>No order was lost.</p>|>EX-1</a>",
		"/search?q=" + url.QueryEscape("清缴"): "notices/1\"|guides/rules.md#",
		"/en/search?q=ＳＷＩＴＣＨ+lost":           "notices/3\"|!notices/2\"",
		"/en/search?q=disaster+recovery":     "guides/operators/disaster-recovery.md#",
		"/en/search?q=%3Cscript%3Ealert":     "notices/2\"",
		"/en/search?q=zzzzqq":                "Nothing contains",
		"/en/search?q=a+b+c+d+e+f+g+h+i":     "at most 8 words",
	} {
		code, page := get(t, address+path)
		for want := range strings.SplitSeq(wants, "|") {
			text, absent := strings.CutPrefix(want, "!")
			if code != http.StatusOK || strings.Contains(page, text) == absent || strings.Contains(page, "<script>alert") {
				t.Errorf("%s (%d): want %s in\n%s", path, code, want, page)
			}
		}
	}
	for _, path := range []string{"/notices/0", "/notices/4", "/notices/x", "/notices?kind=x", "/notices?before=-1"} {
		if code, _ := get(t, address+path); code != http.StatusNotFound {
			t.Errorf("%s: status %d", path, code)
		}
	}
	if out := clitest.MustRun(t, "query", "notice", "3", "--api", s.Address); !strings.Contains(out, "No order was lost.") {
		t.Errorf("query notice: %s", out)
	}
	out := clitest.MustRun(t, "query", "notices", "--all", "--limit", "1", "--csv", "--api", s.Address)
	if lines := strings.Split(strings.TrimSpace(out), "\n"); len(lines) != 4 || !strings.HasPrefix(lines[1], "3,") || !strings.HasPrefix(lines[3], "1,") {
		t.Errorf("query notices, one to a page: %s", out)
	}
	clitest.MustFail(t, exit.BadUsage, "line 2", s.As("registry", "notice", "--document", "R-1", "--kind", "general", "--title", "T",
		"--text", clitest.TextFile(t, "one\ntwo\u202ethree"))...)
}

func TestNoticeFeed(t *testing.T) {
	t.Parallel()
	s, address := noticeBoard(t)
	var feed struct {
		XMLName xml.Name `xml:"http://www.w3.org/2005/Atom feed"`
		Entries []struct {
			ID      string `xml:"id"`
			Title   string `xml:"title"`
			Content string `xml:"content"`
			Link    struct {
				Href string `xml:"href,attr"`
			} `xml:"link"`
		} `xml:"entry"`
	}
	answer, body := visit(t, address+"/en/notices.atom")
	if err := xml.Unmarshal([]byte(body), &feed); err != nil || len(feed.Entries) != 3 {
		t.Fatalf("%v: %s", err, body)
	}
	e := feed.Entries[1]
	if e.Title != "<b>Matching</b> & feed halted" || e.Content != "<script>alert(1)</script>" || e.ID == feed.Entries[0].ID {
		t.Errorf("the second entry is %+v", e)
	}
	if link := resolve(t, address+"/en/notices.atom", e.Link.Href); link != address+"/en/notices/2" {
		t.Errorf("the second entry links to %s", link)
	}
	tag := answer.Header.Get("ETag")
	if again, _ := visit(t, address+"/en/notices.atom", "If-None-Match", tag); again.StatusCode != http.StatusNotModified {
		t.Errorf("an unchanged feed has the status %d", again.StatusCode)
	}
	s.Does("registry", "notice", "--document", "EX-1", "--kind", "general", "--title", "Holiday", "--text", clitest.TextFile(t, "Closed."))
	if _, body := visit(t, address+"/en/notices.atom", "If-None-Match", tag); !strings.Contains(body, "Holiday") || !strings.Contains(body, e.ID) {
		t.Errorf("the feed after a new notice: %s", body)
	}
}

func TestNoticesInBrowser(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	_, address := noticeBoard(t)
	ctx, axe, pictures := browsertest.Start(t), axeSource(t), t.ArtifactDir()
	for i, path := range []string{"/notices", "/notices/1", "/en/notices/2", "/en/search?q=halted"} {
		look(t, ctx, address+path, axe, filepath.Join(pictures, fmt.Sprint("notices-", i)))
	}
}
