//go:build unix

package compat

import (
	"html"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/release"
	"carbonledger/test/process"
)

const laterWords = "later release"

// TestLaterNetwork runs commands, desks and the site against servers that add unknown parts to their answers. They
// must show what they can, accuse nobody, and sign none of it.
func TestLaterNetwork(t *testing.T) {
	longtest.Slow(t)
	reservePorts(t)
	n := unpack(t, filepath.Join("testdata", release.Version3))
	n.Start(n.Validators...)
	n.step("renew", nil)
	n.step("documents", nil)
	prepared := n.as("registry", "registry", "account", "restrict", "mill", "--restriction", "trading", "--document", "R-1",
		"--prepare", "--yes", "--json").Must().JSON()["id"].(string)
	n.AwaitSame()
	for _, kind := range []string{newField, newValue, newOperation} {
		n.Subtest(kind, func(*testing.T) {
			l := later{network: n, prepared: prepared, api: n.laterValidator(kind)}
			l.documents, l.request, l.signed = n.laterInbox(kind)
			l.checkCommands()
			l.checkDesks(kind != newField) // decoding drops a field, so only operations show one
			if kind == newValue {
				l.checkQueries()
				l.checkSite()
			}
		})
	}
	// The control: without the proxy, the same person approves.
	n.as("registry", "registry-2", "approve", prepared, "--yes").Must()
}

func (n *network) as(party, key string, args ...string) process.Result {
	return n.CLI.Run(append(args, "--party", party, "--key", n.KeyFile(key))...)
}

// later has the addresses of a later release's servers, and the IDs of what waits there for a signature.
type later struct {
	*network
	api, documents    string
	prepared, request string
	signed            []byte
}

func (l later) checkCommands() {
	file := l.file("later.tx")
	must(l.T, os.WriteFile(file, l.signed, 0o600))
	if r := l.CLI.Run("receipt", file); accusing.MatchString(r.Output()) || r.Code == 2 {
		l.T.Errorf("receipt cannot look the file up:\n%s", r.Output())
	}
	for _, c := range []struct {
		party, key, line string
		code             int
	}{
		{"registry", "registry-2", "approve", 0},
		{"registry", "registry-2", "query prepared registry", 0},
		{"registry", "registry-2", "approve " + l.prepared + " --yes", 5},
		{"region", "region", "inbox list", 0},
		{"region", "region", "inbox show " + l.request, 0},
		{"region", "region", "inbox sign " + l.request + " --yes", 5},
		{"region", "region", "inbox submit " + l.request, 5},
		{"region", "region", "inbox send " + file, 5},
		{"region", "region", "show " + file, 0},
		{"region", "region", "cosign " + file + " --out signed.tx --yes", 5},
		{"region", "region", "submit " + file, 5},
	} {
		args := append(strings.Fields(c.line), "--api", l.api)
		if args[0] == "inbox" {
			args = append(args, "--documents", l.documents)
		}
		r := l.as(c.party, c.key, args...)
		if r.Code != c.code || accusing.MatchString(r.Output()) || !strings.Contains(r.Output(), laterWords) {
			l.T.Errorf("%s ended with %d, want %d:\n%s", c.line, r.Code, c.code, r.Output())
		}
	}
}

// checkQueries asks the stored set's queries.
func (l later) checkQueries() {
	query := regexp.MustCompile(`^(@(\S+) )?((query|ccer|emission) .*)`)
	for _, line := range lines(l.T, filepath.Join(l.set, "questions.txt")) {
		m := query.FindStringSubmatch(line)
		if m == nil || strings.Contains(line, "--yes") || strings.Contains(line, "--api") || strings.Contains(line, "files/") {
			continue
		}
		party := m[2]
		if party == "" {
			party = "auditor"
		}
		r := l.as(party, party, append(strings.Fields(m[3]), "--api", l.api)...)
		if !slices.Contains([]int{0, 1, 5}, r.Code) || accusing.MatchString(r.Stderr) {
			l.T.Errorf("%s ended with %d:\n%.2000s", line, r.Code, r.Output())
		}
	}
}

// sitePages has each kind of page that the stored network gives the public site.
var sitePages = []string{
	"", "bodies", "ccer", "ccer/methodologies", "ccer/methodologies/CCER-01-002/V01", "ccer/prices", "ccer/projects",
	"ccer/projects/000001", "ccer/projects/000001?report=1", "ccer/serial?q=CCER.000001.2023:1200", "ccer/trading",
	"companies", "companies/plant", "compliance", "compliance/region?year=2025", "corrections", "data",
	"days/2026-03-02", "disclosure", "emissions/region?year=2025", "emissions?year=2025", "guides/", "guides/rules.md",
	"log", "notices", "notices.atom", "notices/1", "penalties", "search?q=surrender", "start", "trading",
	"trading?instrument=CEA23", "verify",
}

func (l later) checkSite() {
	address := process.FreeAddress(l.T)
	site := l.CLI.Spawn("later-web", "web", "--listen", address, "--api", l.api, "--log", "http://"+process.Loopback(httpPort))
	defer site.Stop()
	process.Until(l.T, "the site is ready", func() error { return process.Get("http://" + address) })
	for _, path := range sitePages {
		if err := process.Get("http://" + address + "/en/" + path); err != nil {
			l.T.Errorf("%s: %v", path, err)
		}
	}
}

func (l later) checkDesks(everyPage bool) {
	for _, c := range []struct{ party, key, shows, signs string }{
		{"kiln", "kiln", "account/statement", ""},
		{"bank", "bank", "", ""},
		{"registry", "registry-2", "review?id=" + l.prepared, "review?id=" + l.prepared},
		{"region", "region", "review?id=" + l.request, "review?id=" + l.request},
	} {
		d := l.startDesk("--party", c.party, "--key", l.KeyFile(c.key), "--api", l.api, "--documents", l.documents)
		home := strings.Replace(d.first, "/zh/", "/en/", 1)
		if everyPage {
			d.crawl(home)
		}
		if p := d.visit(home+c.shows, nil); c.shows != "" && !strings.Contains(string(p.body), laterWords) {
			l.T.Errorf("%s of %s has the status %d, and does not name a later release:\n%s", c.shows, c.party, p.status, p.text())
		}
		if c.signs != "" {
			d.wantNotSigned(d.post(home+c.signs, map[string]string{"do": "sign"}))
			d.wantNotSigned(d.upload(home+"review/file", "request", "later.tx"))
		}
		d.Stop()
	}
}

func (d *desk) wantNotSigned(p page) {
	if strings.Contains(p.url, "/check/") || !strings.Contains(p.text(), "neither signs nor certifies") {
		d.n.T.Errorf("%s has the status %d:\n%s", p.url, p.status, p.text())
	}
}

var (
	link   = regexp.MustCompile(`href="(/[^"#]*)`)
	markup = regexp.MustCompile(`(?s)^.*<main|<[^>]*>\s*`)
	values = regexp.MustCompile(`=[^&]*|/[^/?]*\d[^/?]*`)
)

func (p page) text() string { return html.UnescapeString(markup.ReplaceAllString(string(p.body), " ")) }

// crawl opens one page of each kind that links lead to.
func (d *desk) crawl(home string) {
	seen := map[string]bool{}
	for waiting := []string{home}; len(waiting) > 0; waiting = waiting[1:] {
		response, err := d.browser.Get(waiting[0])
		if err != nil {
			d.n.T.Error(err)
			continue
		}
		p := page{body: ok(io.ReadAll(response.Body))}
		response.Body.Close()
		if response.StatusCode >= http.StatusInternalServerError {
			d.n.T.Errorf("%s: %s\n%s", waiting[0], response.Status, p.text())
		}
		for _, m := range link.FindAllSubmatch(p.body, -1) {
			url := d.origin + html.UnescapeString(string(m[1]))
			kind, below := strings.CutPrefix(url, home)
			kind = values.ReplaceAllString(kind, "")
			skipped := slices.ContainsFunc([]string{"actions/", "files", "live"}, func(s string) bool { return strings.HasPrefix(kind, s) })
			if below && !skipped && !seen[kind] {
				seen[kind], waiting = true, append(waiting, url)
			}
		}
	}
	d.n.T.Logf("%d pages", len(seen))
}
