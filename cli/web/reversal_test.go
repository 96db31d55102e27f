package web_test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
)

func TestVerificationShowsReversals(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t, "--parameter", "one.person=on")
	url := site(t, s)
	cosign := func(party string) string { return " --cosign " + filepath.Join(s.Dir, "keys", party+".key") }
	why := " --document V-1 --reason slip" + cosign("entity-1")
	play(s, "ccer-registry ccer register WIND --project Wind --to entity-1 --tonnes 10,000 --document R",
		"verifier verification record --entity entity-1 --year 2023 --tonnes 1000 --report "+clitest.TextFile(t, "report"),
		"region obligation set --entity entity-1 --year 2023 --tonnes 1000",
		"registry issue --to entity-1 --instrument CEA23 --tonnes 100 --stage pre --document A --table "+strings.Repeat("ab", 32)+
			cosign("region"),
		"entity-1 cancel --instrument CEA23 --tonnes 10 --purpose P --application C-1",
		"entity-1 offset apply --batch WIND --tonnes 50 --year 2023 --application O-1")
	uploads := map[string]string{}
	for _, c := range []struct{ book, reverse, period, shown string }{
		{"entity-1 ccer retire R-1 --batch WIND --tonnes 1000 --for event",
			"ccer-registry ccer reverse R-1 --holder entity-1 --tonnes 900", "10 calendar days", "WIND:1-900 are void, and 100 t stand"},
		{"region application decide entity-1/O-1 --approve",
			"region application reverse O-1 --applicant entity-1", "until its year is closed", "WIND:1001-1050 are void"},
		{"registry application decide entity-1/C-1 --approve",
			"registry application reverse C-1 --applicant entity-1", "10 calendar days", "entity-1/C-1 was reversed"},
	} {
		play(s, c.book)
		file := filepath.Join(t.TempDir(), "certificate.html")
		clitest.MustRun(t, "receipt", "certificate", clitest.LastReceipt(t, s.Publish()), "--genesis", s.Genesis, "--out", file)
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		pagetest.RequireShown(t, string(page), c.period)
		pagetest.RefuseShown(t, string(page), "permanently", "cannot be undone", "永久", "不可撤回")
		verify := []string{"receipt", "verify", file, "--genesis", s.Genesis, "--api", s.Address, "--online"}
		clitest.MustRun(t, verify...)

		play(s, c.reverse+why)
		clitest.MustFail(t, exit.Failed, c.shown, verify...)
		answer, err := http.Post(url+"/verify/certificate", "text/html", strings.NewReader(string(page)))
		if err != nil {
			t.Fatal(err)
		}
		said, _ := io.ReadAll(answer.Body)
		_ = answer.Body.Close()
		pagetest.RequireShown(t, string(said), `"problem":""`, c.shown)
		uploads[file] = c.shown
	}
	for query, want := range map[string]string{
		"WIND:900": "This serial number is void", "WIND:901": "Reversible until", "WIND:1050": "and 0 t stand", "entity-1": "reversed (t): 900",
	} {
		_, page := get(t, url+"/en/ccer/serial?q="+query)
		pagetest.RequireShown(t, page, want)
	}
	pagetest.RequireShown(t, clitest.MustRun(t, "ccer", "why", "WIND:1", "--api", s.Address), "this number is void", "V-1")

	play(s, "auditor take-state-root", "ccer-registry ccer register SUN --project Sun --to entity-1 --tonnes 1 --document R")
	proof := filepath.Join(t.TempDir(), "retirement.proof")
	clitest.MustRun(t, "ccer", "certificate", "--cancellation", "R-1", "--out", proof, "--api", s.Address)
	verify := []string{"prove", "verify", proof, "--genesis", s.Genesis, "--api", s.Address, "--online"}
	pagetest.RequireShown(t, clitest.MustRun(t, verify...), "100 t stand", "reversible until")

	t.Run("in a browser", func(t *testing.T) {
		ctx := browsertest.Start(t)
		uploads[proof] = "900 t were reversed"
		for file, want := range uploads {
			err := chromedp.Do(ctx, chromedp.Navigate(url+"/en/verify"), chromedp.WaitReady("#check[data-ready]"),
				chromedp.SetUploadFiles("#file", []string{file}), chromedp.WaitReady("#result summary"))
			if err == nil && file != proof {
				err = chromedp.Do(ctx, chromedp.Click("#words"), chromedp.WaitReady("#result .void"))
			}
			if err != nil {
				t.Fatal(err)
			}
			text, _ := chromedp.Run(ctx, chromedp.Evaluate[string](`document.getElementById('result').innerText`))
			pagetest.RequireShown(t, text, want)
		}
	})
	play(s, "ccer-registry ccer reverse R-1 --holder entity-1 --tonnes 1"+why)
	clitest.MustFail(t, exit.Failed, "99 t stand", verify...)
	clitest.MustFail(t, exit.Failed, "no state root covers",
		"ccer", "certificate", "--cancellation", "R-1", "--out", proof+"2", "--api", s.Address)
}
