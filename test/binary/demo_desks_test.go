//go:build unix

package binary

import (
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// deskVisitor is a browser without scripts, on one page at a time.
type deskVisitor struct {
	t      *testing.T
	client *http.Client
	at     *url.URL
	page   string
}

func (v *deskVisitor) load(method, address, boundary, body string) {
	v.t.Helper()
	to, err := v.at.Parse(html.UnescapeString(address))
	if err != nil {
		v.t.Fatal(err)
	}
	r, err := http.NewRequest(method, to.String(), strings.NewReader(body))
	if err != nil {
		v.t.Fatal(err)
	}
	if method == http.MethodPost {
		r.Header.Set("Origin", "http://"+to.Host)
		r.Header.Set("Content-Type", "multipart/form-data; boundary="+boundary)
	}
	out, err := v.client.Do(r)
	if err != nil {
		v.t.Fatal(err)
	}
	defer out.Body.Close()
	page, err := io.ReadAll(out.Body)
	if v.at, v.page = out.Request.URL, strings.ReplaceAll(string(page), "\u00a0", " "); err != nil ||
		out.StatusCode != http.StatusOK {
		v.t.Fatalf("%s: status %d, %v\n%s", to, out.StatusCode, err, v.content())
	}
}

// content is the page without its frame.
func (v *deskVisitor) content() string {
	_, main, _ := strings.Cut(v.page, "<h1>")
	return main
}

func (v *deskVisitor) find(pattern string) []string {
	v.t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(v.page)
	if found == nil {
		v.t.Fatalf("%s has no %s:\n%s", v.at, pattern, v.content())
	}
	return found
}

// follow follows the link whose text starts so.
func (v *deskVisitor) follow(text string) {
	v.t.Helper()
	v.load(http.MethodGet, v.find(`href="([^"]+)">` + text)[1], "", "")
}

// press submits the page's form as it is filled in, with every row selected, by its first button.
func (v *deskVisitor) press(button string) {
	v.t.Helper()
	form := v.find(`(?s)<form [^>]*?(?: action="([^"]*)")?>(.*?)<button(?: name="do" value="(\w+)")?>` + button)
	body := ""
	for _, input := range regexp.MustCompile(`<input type="(\w+)"[^>]*? name="([^"]+)"[^>]*? value="([^"]*)"( checked)?`).FindAllStringSubmatch(form[2],
		-1) {
		if input[1] != "radio" || input[4] != "" {
			body += "--x\r\nContent-Disposition: form-data; name=\"" + input[2] + "\"\r\n\r\n" + html.UnescapeString(input[3]) + "\r\n"
		}
	}
	body += "--x\r\nContent-Disposition: form-data; name=\"do\"\r\n\r\n" + form[3] + "\r\n"
	v.load(http.MethodPost, form[1], "x", body+"--x--\r\n")
}

// TestDemoDesks: from the demo's link alone, a visitor buys, surrenders, approves as the province, and gets the
// certificate. Every other desk opens too.
func TestDemoDesks(t *testing.T) {
	t.Parallel()
	k := awaitKeptDemo(t)
	lobby, err := url.Parse(regexp.MustCompile(`http://\S+/desks`).FindString(k.Log()) + "?language=en")
	jar, jarErr := cookiejar.New(nil)
	if err != nil || jarErr != nil {
		t.Fatal(err, jarErr)
	}
	v := &deskVisitor{t: t, client: &http.Client{Jar: jar}, at: lobby}
	sit := func(role string) {
		v.load(http.MethodGet, lobby.String(), "", "")
		v.load(http.MethodGet, v.find(role + `</th><td[^>]*><a href="([^"]+)"`)[1], "", "")
	}

	sit("A company that is short")
	v.find("is now traded")
	k.wantFiles(t, "notices", "ministry/PRACTICE-2")
	public := &deskVisitor{t: t, client: v.client, at: lobby}
	sum := regexp.MustCompile(`[0-9a-f]{64}`).FindString(k.at(t, "auditor", "documents", "list", "--folder", "notices").Want(0).Stdout)
	public.load(http.MethodGet, "/files/notices/"+sum, "", "")
	public.find("Surrender schedule")
	public.load(http.MethodGet, "/network.json", "", "")
	public.find(`(?s)carbonledger-network/1.*"documents"`)
	v.follow("Buy 5,000 t")
	v.press("Continue")
	v.press("Sign and ")
	v.find("Traded")
	v.follow("Skip to the next trading day")
	v.press("Close and settle")
	v.follow("Surrender 85,000 t")
	v.press("Continue")
	v.press("Sign and ")

	sit("A province")
	v.follow("Decide 4 applications")
	v.page = strings.Replace(v.page, `value="approve"`, `value="approve" checked`, 1)
	v.press("Continue")
	v.press("Sign and send for approval")
	sit("A province: a colleague")
	v.follow("Approve a colleague")
	v.press("Review and approve")
	v.press("Sign and ")

	sit("A company that is short")
	v.follow("See and print the compliance certificate")
	if v.find("85,000 t of 85,000 t"); strings.Contains(v.page, "could not be verified") {
		t.Errorf("the certificate's proof fails:\n%s", v.page)
	}
	v.follow("Trade")
	v.find(`(?s)>Open <small>.*For sale`)

	v.load(http.MethodGet, lobby.String(), "", "")
	for _, desk := range regexp.MustCompile(`href="(/desks/[^/"]+/\d[^"]*)"`).FindAllStringSubmatch(v.page, -1) {
		v.at = lobby
		v.load(http.MethodGet, desk[1], "", "")
		_, menu, _ := strings.Cut(v.page, `class="menu"`)
		menu, _, _ = strings.Cut(menu, "</nav>")
		for _, link := range regexp.MustCompile(`href="([^"]+)"`).FindAllStringSubmatch(menu, -1) {
			v.load(http.MethodGet, link[1], "", "")
		}
	}
	v.find("Any one site may fail now|must not fail now")
}
