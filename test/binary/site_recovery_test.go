//go:build unix

package binary

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// TestSiteAndDeskCrossARecovery: both keep running while a recovery voids what they have shown.
func TestSiteAndDeskCrossARecovery(t *testing.T) {
	t.Parallel()
	n, random := startMarket(t), rand.New(rand.NewPCG(8, 0))
	survivor := n.Others(n.Leader())[0]
	lost := n.Others(survivor)
	nodes := []string{"--api", process.Addresses(append(n.Others(survivor), survivor)...), "--genesis", n.Genesis}
	_, site := startSite(t, nil, append(nodes, "--log", "http://"+lost[0].HTTP, "--log", "http://"+survivor.HTTP)...)
	desk := n.CLI.Spawn("desk", append(nodes, "desk", "--party", "entity-1", "--key", n.KeyFile("entity-1"), "--no-browser",
		"--pending", t.TempDir())...)
	desk.AwaitLog("/open/")
	link := regexp.MustCompile(`http://\S+/open/\S+`).FindString(desk.Log())
	jar, _ := cookiejar.New(nil)
	browser := http.Client{Jar: jar, Timeout: process.Patience}
	get := func(url string) string {
		response, err := browser.Get(url)
		if err != nil {
			return err.Error()
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body) // a part lacks what is wanted
		return "|" + response.Header.Get("Carbonledger-Height") + "|" + string(body)
	}
	shows := func(url, text string) {
		t.Helper()
		process.Until(t, url, func() error {
			if page := get(url); !strings.Contains(page, text) {
				return fmt.Errorf("it lacks %q:\n%s", text, page)
			}
			return nil
		})
	}
	opened, err := browser.Get(link)
	if err != nil {
		t.Fatal(err)
	}
	_ = opened.Body.Close()
	account := opened.Request.URL.String() + "account"
	site, feed := "http://"+site, "/v1/market/feed?once"

	placeRandomOrders(n, random, "kept")
	n.AwaitSame()
	n.Kill(survivor)
	for i := range 10 { // more blocks than the recovered ledger will have
		placeRandomOrders(n, random, fmt.Sprint("void-", i))
	}
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "7,777")
	shows(site+"/data/parties.json", fmt.Sprintf("|%d|", n.AwaitSame(lost...).Height))
	shows(site+"/en/log", lost[0].Name)
	shows(site+feed, get("http://"+lost[0].HTTP+feed))
	shows(account, "7,777.00")

	n.Kill(lost...)
	n.Forget(lost...)
	refound(n, survivor)
	placeRandomOrders(n, random, "new")
	if page := get(account); !strings.Contains(page, "账本已经过强制恢复") {
		t.Errorf("the desk does not report the recovery:\n%s", page)
	}
	shows(site+"/en/log", "<dd>"+n.Founding.LogOrigin+"/2</dd>")
	shows(site+"/en/log", `<div id="stale" role="status" data-live></div>`)
	for _, total := range []string{"4,444.00", "8,888.00"} { // the second time, the site has a page of the new ledger
		n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "4,444")
		shows(account, total)
		shows(site+"/data/parties.json", fmt.Sprintf("|%d|", n.AwaitSame(survivor).Height))
	}
	if strings.Contains(get(account), "7,777.00") {
		t.Error("the desk shows a void deposit")
	}
	shows(site+"/en/log", "--refounding")
	shows(site+"/en/verify", "# carbonledger/recoveries/v1 ")
	shows(site+feed, get("http://"+survivor.HTTP+feed))
}
