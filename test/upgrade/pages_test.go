//go:build upgrade && unix

package upgrade

import (
	"errors"
	"io"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"

	"carbonledger/test/process"
)

// checkSite opens pages of the earlier release's public site.
func (n *network) checkSite() {
	defer n.with(oldProgram)()
	address := process.FreeAddress(n.T)
	site := n.CLI.Spawn("web", "web", "--listen", address,
		"--api", process.Addresses(n.Validators...), "--genesis", n.Genesis)
	defer site.Stop()
	process.Until(n.T, "the site is ready", func() error { return process.Get("http://" + address) })
	browser := &http.Client{Timeout: process.Patience}
	for path, want := range map[string]string{
		"/companies": firm, "/en/companies/" + firm: firm, "/data/parties.csv": firm,
		"/data/parameters.csv": "obligation.deadline.2023",
	} {
		n.wantPage(browser, "http://"+address+path, want)
	}
}

var deskLink = regexp.MustCompile(`(http://\S+/open/\S+)\s`)

// checkDesk does the same at the registry's desk.
func (n *network) checkDesk() {
	defer n.with(oldProgram)()
	desk := n.CLI.Spawn("desk", n.PartyArgs(n.Validators, "registry", "desk", "--pending", n.T.TempDir())...)
	defer desk.Stop()
	link := process.Await(n.T, "the desk's link", func() (string, error) {
		if match := deskLink.FindStringSubmatch(desk.Log()); match != nil {
			return match[1], nil
		}
		return "", errors.New(desk.Tail())
	})
	jar, err := cookiejar.New(nil)
	n.must(err)
	browser := &http.Client{Jar: jar, Timeout: process.Patience}
	home := n.wantPage(browser, link, "")
	for path, want := range map[string]string{
		"accounts": firm, "firms/" + firm: firm, "parameters": "全部参数",
	} {
		n.wantPage(browser, home+path, want)
	}
}

// wantPage returns the address at which the request ends.
func (n *network) wantPage(browser *http.Client, url, text string) string {
	n.T.Helper()
	response, err := browser.Get(url)
	n.must(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	n.must(err)
	if response.StatusCode != http.StatusOK || !strings.Contains(string(body), text) {
		n.T.Errorf("%s: %s without %q", url, response.Status, text)
	}
	return response.Request.URL.String()
}
