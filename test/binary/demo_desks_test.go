//go:build unix

package binary

import (
	"cmp"
	"errors"
	"html"
	"io"
	"mime"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// deskVisitor is a browser without scripts, on one page at a time.
type deskVisitor struct {
	t      *testing.T
	client *http.Client
	at     *url.URL
	page   string
	// downloads are the saved files by name.
	downloads map[string]string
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
	if _, saved, _ := mime.ParseMediaType(out.Header.Get("Content-Disposition")); err == nil && saved != nil && v.downloads != nil {
		v.downloads[saved["filename"]] = string(page)
		return
	}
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

var (
	formControl  = regexp.MustCompile(`(?s)<input [^>]*>|<select .*?</select>|<textarea .*?</textarea>`)
	chosenOption = regexp.MustCompile(`<option [^>]* selected`)
)

// attribute returns the first value of an attribute in some markup.
func attribute(markup, name string) string {
	_, rest, _ := strings.Cut(markup, " "+name+`="`)
	value, _, _ := strings.Cut(rest, `"`)
	return html.UnescapeString(value)
}

// filledIn returns the values of a form, with every row selected.
func filledIn(form string) url.Values {
	values := url.Values{}
	for _, c := range formControl.FindAllString(form, -1) {
		switch name, kind := attribute(c, "name"), attribute(c, "type"); {
		case kind == "file", (kind == "radio" || kind == "checkbox") && name != "pick" && !strings.Contains(c, " checked"):
		case strings.HasPrefix(c, "<textarea"):
			values.Add(name, html.UnescapeString(c[strings.Index(c, ">")+1:strings.LastIndex(c, "<")]))
		default:
			values.Add(name, attribute(cmp.Or(chosenOption.FindString(c), c), "value"))
		}
	}
	return values
}

// press submits a form by the button whose text starts so. pairs are fields and what is typed into them. A value
// that starts with @ names a downloaded file.
func (v *deskVisitor) press(button string, pairs ...string) {
	v.t.Helper()
	pressed := v.find(`<button[^>]*>` + button)[0]
	before, after, _ := strings.Cut(v.page, pressed)
	after, _, _ = strings.Cut(after, "</form>")
	form := before[strings.LastIndex(before, "<form "):] + after
	values, body := filledIn(form), ""
	if choice := attribute(pressed, "value"); choice != "" {
		values.Set("do", choice)
	}
	part := func(name, more, value string) {
		body += "--x\r\nContent-Disposition: form-data; name=\"" + name + `"` + more + "\r\n\r\n" + value + "\r\n"
	}
	for pair := range slices.Chunk(pairs, 2) {
		v.find(` name="` + regexp.QuoteMeta(pair[0]) + `"`)
		if file, ok := strings.CutPrefix(pair[1], "@"); ok {
			part(pair[0], `; filename="`+file+`"`, v.downloads[file])
		} else {
			values.Set(pair[0], pair[1])
		}
	}
	for name, all := range values {
		for _, value := range all {
			part(name, "", value)
		}
	}
	v.load(http.MethodPost, attribute(form, "action"), "x", body+"--x--\r\n")
}

// TestDemoDesks: from the demo's link alone, a visitor buys, surrenders, approves as the province, and gets the
// certificate. Every other role finishes its task too.
func TestDemoDesks(t *testing.T) {
	t.Parallel()
	k := awaitKeptDemo(t)
	lobby, err := url.Parse(regexp.MustCompile(`http://\S+/desks`).FindString(k.Log()) + "?language=en")
	jar, jarErr := cookiejar.New(nil)
	if err != nil || jarErr != nil {
		t.Fatal(err, jarErr)
	}
	v := &deskVisitor{t: t, client: &http.Client{Jar: jar}, at: lobby, downloads: map[string]string{}}
	sit := func(role string) {
		v.load(http.MethodGet, lobby.String(), "", "")
		v.follow(role)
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
	v.press("Continue", "do", "approve")
	v.press("Sign and send for approval")
	sit("A province")
	v.follow("Switch to: A province, person 2")
	v.follow("Approve a colleague")
	v.press("Sign and ")

	sit("A company that is short")
	v.follow("See and print the compliance certificate")
	if v.find("85,000 t of 85,000 t"); strings.Contains(v.page, "could not be verified") {
		t.Errorf("the certificate's proof fails:\n%s", v.page)
	}
	public.load(http.MethodGet, v.find(`(?s)href="(http[^"]+/en/companies/practice-short)".*class="qr"`)[1], "", "")
	public.find(`(?s)East Lake Power.*85,000`)
	public.load(http.MethodGet, "/en/compliance", "", "")
	public.find(`(?s)<h1>Compliance for 2030.*of 48<`)
	public.load(http.MethodGet, "/?year=2031", "", "")
	public.find(`(?s)<b>武汉</b>.*<b>上海</b>.*<b>北京</b>.*本站公布.*“切断电源”`)
	public.load(http.MethodGet, "/en/", "", "")
	public.find(`(?s)<b>Wuhan</b>.*This site publishes.*Cut power`)
	public.follow("Desks")
	public.find("Choose a desk")
	v.follow("Trade")
	v.find(`(?s)>Open <small>.*For sale`)

	for _, role := range []string{"The registry", "An auditor"} {
		sit(role)
		v.find("of 48 companies")
	}
	sit("A trader")
	v.follow("Start the task")
	v.find(`(?s)For sale.*Wanted.*Daily prices`)

	finishDemoTasks(t, v.client, lobby)

	v.load(http.MethodGet, lobby.String(), "", "")
	guides := regexp.MustCompile(`href="([^"]+)">Guide \(Chinese\)`).FindAllStringSubmatch(v.page, -1)
	if roles := strings.Count(v.page, "/1?language="); len(guides) != roles {
		t.Errorf("%d roles have %d guides", roles, len(guides))
	}
	for _, guide := range guides {
		public.load(http.MethodGet, guide[1], "", "")
		public.find(`<img src="[^"]+\.png"`)
	}
	for _, desk := range regexp.MustCompile(`href="(/desks/[^/"]+/\d[^"]*)"`).FindAllStringSubmatch(v.page, -1) {
		v.at = lobby
		v.load(http.MethodGet, desk[1], "", "")
		v.find("Your demo task: ")
		_, menu, _ := strings.Cut(v.page, `class="menu"`)
		menu, _, _ = strings.Cut(menu, "</nav>")
		for _, link := range regexp.MustCompile(`href="([^"]+)"`).FindAllStringSubmatch(menu, -1) {
			v.load(http.MethodGet, link[1], "", "")
		}
	}
	// The page gives no verdict while leadership returns to the primary site.
	verdict := regexp.MustCompile("Any one site may fail now|must not fail now")
	process.Until(t, "the operator learns which site may fail", func() error {
		v.load(http.MethodGet, v.at.String(), "", "")
		if !verdict.MatchString(v.page) {
			return errors.New(v.content())
		}
		return nil
	})
}
