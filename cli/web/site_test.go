package web_test

import (
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/docs"
	"carbonledger/internal/longtest"
)

// visit makes one request with header names and values, and follows no redirect.
func visit(t *testing.T, address string, header ...string) (*http.Response, string) {
	t.Helper()
	r, err := http.NewRequest(http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	out, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Body.Close()
	page, err := io.ReadAll(out.Body)
	if err != nil {
		t.Fatal(err)
	}
	return out, string(page)
}

// resolve is the address of a link on a page.
func resolve(t *testing.T, page, link string) string {
	t.Helper()
	base, err := url.Parse(page)
	if err == nil {
		base, err = base.Parse(html.UnescapeString(link))
	}
	if err != nil {
		t.Fatal(err)
	}
	return base.String()
}

func TestSite(t *testing.T) {
	t.Parallel()
	s := clitest.Traded(t)
	// 2024 has an obligation, with an early surrender.
	s.Does("timekeeper", "clock", "set", "2025-03-03T09:00:00+08:00")
	s.Does("verifier", "verification", "record", "--entity", "entity-1", "--year", "2024", "--tonnes", "70", "--report", clitest.TextFile(t, "r"))
	s.Does("region", "obligation", "set", "--entity", "entity-1", "--year", "2024", "--tonnes", "70")
	s.Does("entity-1", "surrender", "--instrument", "CEA22", "--tonnes", "9", "--year", "2024", "--application", "S-2")
	s.Does("region", "application", "decide", "entity-1/S-2", "--approve")
	direct, err := url.Parse(site(t, s))
	if err != nil {
		t.Fatal(err)
	}
	proxy := httptest.NewServer(http.StripPrefix("/carbon", httputil.NewSingleHostReverseProxy(direct)))
	defer proxy.Close()
	root := proxy.URL + "/carbon/"

	t.Run("links stay below a sub-path", func(t *testing.T) {
		links, seen := regexp.MustCompile(` (?:href|src|action)="([^"#]+)`), map[string]bool{}
		for _, path := range []string{"", "en/", "en/days/2024-01-02", "compliance/region?year=2023", "data", "log", "verify", "no/such/page"} {
			_, page := visit(t, root+path)
			for _, link := range links.FindAllStringSubmatch(page, -1) {
				if target := resolve(t, root+path, link[1]); !seen[target] && !strings.Contains(target, "no/such") {
					seen[target] = true
					if out, _ := visit(t, target); out.StatusCode != http.StatusOK {
						t.Errorf("/%s links to %s: %s", path, target, out.Status)
					}
				}
			}
		}
		if len(seen) < 40 {
			t.Errorf("only %d links were found", len(seen))
		}
	})
	t.Run("CSV for Excel", func(t *testing.T) {
		if _, file := visit(t, root+"data/parties.csv"); !strings.HasPrefix(file, "\ufeffid,") {
			t.Errorf("the download does not begin with one byte order mark: %q", file)
		}
	})
	t.Run("first language", func(t *testing.T) {
		for _, c := range []struct {
			accept, from string
			english      bool
		}{
			{"", "", false}, {"*", "", false}, {"zh-CN,zh;q=0.9,en;q=0.8", "none", false}, {"en;q=0.5,zh-TW", "none", false},
			{"en-GB,zh;q=0.8", "none", true}, {"de", "cross-site", true}, {"en-GB", "same-origin", false},
		} {
			out, _ := visit(t, root, "Accept-Language", c.accept, "Sec-Fetch-Site", c.from)
			if english := resolve(t, root, out.Header.Get("Location")) == root+"en/"; english != c.english {
				t.Errorf("%+v: %s, Location %q", c, out.Status, out.Header.Get("Location"))
			}
		}
	})
	t.Run("guides have their language and pictures", func(t *testing.T) {
		for path, language := range map[string]string{
			"guides/roles/bank.md": "zh-CN", "en/guides/roles/company.md": "zh-CN",
			"en/guides/institutions/desk.md": "en", "guides/institutions/desk.md": "zh-CN",
		} {
			_, page := visit(t, root+path)
			picture := regexp.MustCompile(`<a href="([^"]+)"><img src="([^"]+)"`).FindStringSubmatch(page)
			if picture == nil || picture[1] != picture[2] || !strings.Contains(page, `<article lang="`+language+`">`) {
				t.Fatalf("/%s is not in %s, or has no picture that links to itself:\n%s", path, language, page)
			}
			out, file := visit(t, resolve(t, root+path, picture[1]))
			if out.Header.Get("Content-Type") != "image/png" || !strings.HasPrefix(file, "\x89PNG") {
				t.Errorf("/%s: %s is not served as a picture: %s", path, picture[1], out.Status)
			}
		}
	})
	t.Run("moved guides", func(t *testing.T) {
		for old, moved := range docs.Moved {
			address := root + "en/guides/" + old
			out, _ := visit(t, address, "Accept", "text/html")
			if target := resolve(t, address, out.Header.Get("Location")); out.StatusCode != http.StatusMovedPermanently || target != root+"en/guides/"+moved {
				t.Errorf("%s: %s to %s", old, out.Status, target)
			}
			if out, _ := visit(t, address); out.StatusCode != http.StatusOK {
				t.Errorf("%s, for a program: %s", old, out.Status)
			}
		}
	})
	t.Run("pages", func(t *testing.T) {
		for path, want := range map[string]string{
			"en/":                     `Practice network.|<text class="axis date"|2024-01-02</text>|This site publishes`,
			"en/compliance/region":    "Compliance for 2023",
			"en/emissions":            "<b>2023</b>",
			"en/compliance":           "<h1>Compliance for 2023</h1>",
			"en/compliance?year=2024": "<h1>Compliance for 2024</h1>|This year is still open",
			"en/compliance?year=%zz":  "This address is not valid",
		} {
			_, page := visit(t, direct.String()+"/"+path)
			for part := range strings.SplitSeq(want, "|") {
				if !strings.Contains(page, part) {
					t.Errorf("/%s lacks %q", path, part)
				}
			}
		}
	})
	t.Run("only the demo explains its buttons", func(t *testing.T) {
		if _, page := visit(t, root+"en/"); strings.Contains(page, "Cut power") {
			t.Errorf("the first page mentions the demo's buttons:\n%s", page)
		}
	})
	t.Run("compliance follows the deadlines, but avoids an empty map", func(t *testing.T) {
		s.Does("verifier", "verification", "record", "--entity", "entity-1", "--year", "2025", "--tonnes", "9",
			"--report", clitest.TextFile(t, "r"))
		s.Does("region", "obligation", "set", "--entity", "entity-1", "--year", "2025", "--tonnes", "9")
		for _, day := range []string{"2025-12-01", "2026-12-01"} {
			s.Does("timekeeper", "clock", "set", day+"T09:00:00+08:00")
			pageShows(t, site(t, s)+"/en/compliance", "Compliance for 2024")
		}
	})
	t.Run("stale data", func(t *testing.T) {
		longtest.Slow(t) // waits twice for the site's cache to expire
		s.Server.SetProblem("no quorum")
		if _, page := visit(t, root+"en/companies?q=new"); !strings.Contains(page, staleWarning) {
			t.Error("a page made from stale data has no warning")
		}
		awaitWarning(t, root+"en/", true)
		if out, _ := visit(t, root+"data/bulletins.csv"); out.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("a download, which cannot show a warning: %s", out.Status)
		}
		s.Server.SetProblem("")
		awaitWarning(t, root+"en/", false)
		awaitWarning(t, root+"en/companies?q=new", false)
	})
}

const staleWarning = "This page may be out of date"

func awaitWarning(t *testing.T, address string, want bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if _, page := visit(t, address); strings.Contains(page, staleWarning) == want {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s: the warning is shown: %t, want %t", address, !want, want)
		}
	}
}
