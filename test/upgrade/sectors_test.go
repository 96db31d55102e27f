//go:build upgrade && unix

package upgrade

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/test/process"
	"carbonledger/tx"
)

const paperMill = "mill"

// checkNewSector lets a paper mill report and get allowances under a cap, and reads that with the last release that
// knows neither.
func (n *network) checkNewSector() {
	old := n.old.program
	current := process.Program()
	run := func(program, party, format string, a ...any) process.Result {
		n.T.Helper()
		defer n.with(program)()
		return n.As(party, strings.Fields(fmt.Sprintf(format, a...))...)
	}
	set := func(name, value string) {
		o := &tx.SetParameter{Name: name, Value: value, From: n.AwaitSame().Day}
		n.commit("ministry", tx.Operation{Operation: &tx.Operation_SetParameter{SetParameter: o}})
	}
	const (
		open  = "account open %s --role entity --name Mill --region region --uscc %s --sector paper --proven %s --yes"
		issue = "issue --stage final --to mill --instrument CEA22 --tonnes 500 --document %s --table report " +
			"--cosign keys/region.key --cosign keys/region-2.key"
	)
	n.CLI.Env = append(n.CLI.Env, "CARBONLEDGER_PASSPHRASE=a practice passphrase")
	n.CLI.Run("keys", "new", n.KeyFile(paperMill), "--work-factor", "10").Must()
	proven := n.CLI.Run("keys", "prove", n.KeyFile(paperMill), "--party", paperMill, "--genesis", n.Genesis).Must().Text()
	before := n.takeRoot()
	run(old, "registry", open, paperMill, tx.PracticeUSCC(900), proven).Want(exit.BadUsage, "paper")
	opened := run(current, "registry", open, paperMill, tx.PracticeUSCC(900), proven).Must().Field("transaction")
	n.does(current, "verifier", "verification record --entity mill --year 2022 --tonnes 500 --report report")
	set("allocation.final.paper", "2022:100/100")
	set("allocation.cap.2022", "10499") // entity-1 has 10,000 t
	run(current, "registry", issue+" --out over.tx --yes", "D-2").Must()
	refused := run(current, "registry", "submit over.tx").Want(exit.Rejected, "OVER_VINTAGE_CAP").Field("transaction")
	set("allocation.cap.2022", "10500")
	issued := run(old, "registry", issue+" --yes", "D-3").Must().Field("transaction")
	after := n.takeRoot()
	n.AwaitSame()

	recipient := process.Runner{T: n.T, Program: old, Dir: n.Dir}
	for i, c := range []struct{ party, command, want string }{
		{paperMill, "receipt get " + opened, paperMill},
		{paperMill, "receipt get " + issued, paperMill},
		{"registry", "receipt get " + refused, "a reason of a newer protocol version"},
		{paperMill, fmt.Sprintf("statement mill --to %d", after), paperMill},
		{"auditor", fmt.Sprintf("statement mill --from %d --to %d", before+1, after), paperMill},
		{paperMill, fmt.Sprintf("prove holding mill CEA22 --at %d", after), paperMill},
	} {
		for j, writer := range []string{current, old} {
			file := n.Path(fmt.Sprintf("evidence-%d-%d", i, j))
			run(writer, c.party, "%s --out %s", c.command, file).Must()
			recipient.Run(strings.Fields(c.command)[0], "verify", file, "--policy", "policy.txt").Want(0, c.want)
		}
	}
	for _, file := range []string{"evidence-0-0", "evidence-2-0"} { // the opening and the refusal
		recipient.Run("receipt", "certificate", file, "--policy", "policy.txt", "--out", file+".html").
			Want(exit.Later, "the receipt is genuine")
	}
	for query, want := range map[string]string{
		"party mill --json":      `"sector":"9"`,
		"parties":                paperMill,
		"verifications 2022":     paperMill,
		"holdings mill":          paperMill,
		"carry-over mill":        paperMill,
		"parameters":             "allocation.cap.2022",
		"transaction " + opened:  "written by a later release",
		"transaction " + refused: "REASON_122",
	} {
		run(old, "auditor", "query %s", query).Want(0, want)
	}
	defer n.with(old)()
	n.checkSite()
	n.checkDesk()
}

// checkSite opens the public pages that show the paper mill or the new parameters.
func (n *network) checkSite() {
	address := process.FreeAddress(n.T)
	site := n.CLI.Spawn("web", "web", "--listen", address,
		"--api", process.Addresses(n.Validators...), "--genesis", n.Genesis)
	defer site.Stop()
	process.Until(n.T, "the site is ready", func() error { return process.Get("http://" + address) })
	browser := &http.Client{Timeout: process.Patience}
	for path, want := range map[string]string{
		"/companies": "Mill", "/companies/mill": "Mill", "/en/companies/mill": "Mill",
		"/data/parties.csv": "Mill", "/data/parameters.csv": "allocation.cap.2022", "/emissions?year=2022": "500",
	} {
		n.wantPage(browser, "http://"+address+path, want)
	}
}

var deskLink = regexp.MustCompile(`(http://\S+/open/\S+)\s`)

// checkDesk does the same at the registry's desk.
func (n *network) checkDesk() {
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
		"accounts": "Mill", "firms/mill": "Mill", "parameters": "全部参数",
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
