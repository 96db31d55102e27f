package web_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/fileref"
	"carbonledger/internal/longtest"
)

var ccerPages = []struct{ path, shows string }{
	{"/ccer", "106|12,700,000|Past a deadline"},
	{"/ccer/projects", "000100|Next page"},
	{"/ccer/projects/000002", "DEMO-000002 (Jiangsu)|Example Renewables 02|Example Certification 2|the public|Example City Marathon"},
	{"/ccer/projects/2?report=1", "Electricity exported|428,500|net * factor|ccer check 000002 --report 1"},
	{"/ccer/methodologies", "CCER-01-002 V01|0.7703|Example Certification 1"},
	{"/ccer/methodologies/CCER-10-001/V01", "min(measured, derived)"},
	{"/ccer/trading", "Listed orders · CCER.000001.2022|82.20|81.80|Latest trades · 2025-03-24|95,000|OLD-holder-2"},
	{"/ccer/trading?product=CCER.000008.2022", "93.60 to 114.40|Latest trades · 2025-05-20"},
	{"/ccer/prices", "102.54|entered manually"},
	{"/ccer/serial?q=CCER.000002.2022:1201", "1201-3200|Business travel|exported_mwh|net * factor"},
	{"/ccer/serial?q=Example+City+Marathon", "CCER.000002.2022:1-1200"},
	{"/ccer/serial?q=%3Cb%3E:1", "Nothing was found"},
}

func TestVoluntaryMarket(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.VoluntaryMarket(t)
	url := site(t, s)
	t.Run("trades are matched on the ledger", func(t *testing.T) { matchedOnLedger(t, url) })
	for _, p := range ccerPages {
		code, page := get(t, url+"/en"+p.path)
		for want := range strings.SplitSeq(p.shows, "|") {
			if code != http.StatusOK || !strings.Contains(page, want) || strings.Contains(page, "<b>:1") {
				t.Errorf("%s (%d) does not show %s", p.path, code, want)
			}
		}
	}
	for _, path := range []string{"/ccer/projects/107", "/ccer/projects/x", "/ccer/projects/2?report=2", "/ccer/methodologies/X/V01"} {
		if code, _ := get(t, url+path); code != http.StatusNotFound {
			t.Errorf("%s: status %d", path, code)
		}
	}
	if _, page := get(t, url+"/en/ccer/projects/2"); strings.Contains(page, "To comment") {
		t.Error("a registered design invites comments")
	}
	service := documents.Client{URLs: []string{documentstest.StartAsAuditor(t, s.Dir, s.Address, s.Domain).URL}}
	linked, named := fileSite(t, s, service.URLs[0]), map[string]bool{}
	for _, folder := range []fileref.Folder{fileref.Project(2), fileref.Methodologies} {
		files, err := service.List(t.Context(), folder)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			named[string(folder)+"/"+f.SHA256] = true
		}
	}
	const attested = "|Opinion of the body|Commitment of the body|Commitment of the owner"
	for path, texts := range map[string]string{
		"/en/ccer/projects/2":                     "Project design|Comment|Answer" + attested,
		"/en/ccer/projects/2?report=1":            "Monitoring report|Sensor series" + attested,
		"/en/ccer/serial?q=CCER.000002.2022:1201": "Monitoring report",
		"/en/ccer/methodologies/CCER-10-001/V01":  "Text of the methodology",
	} {
		links := fileLinks(t, linked+path)
		for text := range strings.SplitSeq(texts, "|") {
			if _, file, _ := strings.Cut(links[text], "/files/"); !named[file] {
				t.Errorf("%s links %s to %q, which the service does not list", path, text, file)
			}
		}
		if links := fileLinks(t, url+path); len(links) > 0 {
			t.Errorf("without a service, %s links %v", path, links)
		}
	}
	t.Run("in a browser", func(t *testing.T) {
		ctx, axe, pictures := browsertest.Start(t), axeSource(t), t.ArtifactDir()
		for i, p := range ccerPages[:10] {
			path := []string{"", "/en"}[i%2] + p.path
			look(t, ctx, url+path, axe, filepath.Join(pictures, strings.NewReplacer("/", "_", "?", "_", ":", "_").Replace(path)))
		}
		look(t, ctx, linked+"/ccer/projects/2", axe, filepath.Join(pictures, "linked"))
		file := filepath.Join(t.TempDir(), "retirement.proof")
		clitest.MustRun(t, "ccer", "certificate", "CCER.000002.2022:7", "--out", file, "--api", s.Address)
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		if err := chromedp.Do(ctx, chromedp.Navigate(url+"/en/verify"), chromedp.WaitReady("#check[data-ready]"),
			chromedp.SetUploadFiles("#file", []string{file}), chromedp.Click("#result summary")); err != nil {
			t.Fatal(err)
		}
		text, err := chromedp.Run(ctx, chromedp.Evaluate[string](`document.getElementById('result').innerText`))
		for _, want := range []string{"retirement certificate is valid", "retired 1,200 t of CCER",
			"CCER.000002.2022:1-1200", "Example City Marathon", "2025-04-21"} {
			if err != nil || !strings.Contains(text, want) {
				t.Errorf("the result lacks %q: %s (%v)", want, text, err)
			}
		}
	})
}

// matchedOnLedger finds all trades of the scenario in the relayed feed, which has none of an outside CCER exchange.
func matchedOnLedger(t *testing.T, url string) {
	_, feed := get(t, url+"/v1/market/feed?once")
	trades, failed := strings.Count(feed, "MARKET_EVENT_KIND_TRADE"), strings.Count(feed, "MARKET_EVENT_KIND_FAILURE")
	if trades != 79 || failed != 0 {
		t.Errorf("%d trades, of which %d failed; want 79 and 0", trades, failed)
	}
}

// axeSource returns the accessibility checker, which tools/browser/install fetches.
func axeSource(t *testing.T) string {
	axe, err := os.ReadFile(axeFile)
	if err != nil {
		t.Skip("axe-core is not installed: run tools/browser/install")
	}
	return string(axe)
}
