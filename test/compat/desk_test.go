//go:build unix

package compat

import (
	"bytes"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"carbonledger/test/process"
)

var deskLink = regexp.MustCompile(`(http://[^/\s]+)/open/\S+\s`)

// desk is a running desk, and the browser that it has admitted.
type desk struct {
	*process.Process
	n       *network
	browser http.Client
	origin  string
	// first is the address of the page that the desk's link leads to.
	first string
}

// page is where a request ends, after its redirects.
type page struct {
	url    string
	status int
	body   []byte
}

func (n *network) startDesk(args ...string) *desk {
	jar, err := cookiejar.New(nil)
	must(n.T, err)
	d := &desk{n: n, browser: http.Client{Jar: jar, Timeout: client.Timeout, Transport: client.Transport}}
	d.Process = n.CLI.Spawn("desk", slices.Concat([]string{"desk", "--pending", "pending"}, args)...)
	link := process.Await(n.T, "the desk's link", func() ([]string, error) {
		if link := deskLink.FindStringSubmatch(d.Log()); link != nil {
			return link, nil
		}
		return nil, errors.New(d.Tail())
	})
	d.origin = link[1]
	d.first = d.visit(strings.TrimSpace(link[0]), nil).url
	return d
}

// visit posts a form if fill is not nil.
func (d *desk) visit(url string, fill func(*multipart.Writer)) page {
	t := d.n.T
	method, body := http.MethodGet, new(bytes.Buffer)
	form := multipart.NewWriter(body)
	if fill != nil {
		method = http.MethodPost
		fill(form)
		must(t, form.Close())
	}
	r, err := http.NewRequestWithContext(t.Context(), method, url, body)
	must(t, err)
	r.Header.Set("Origin", d.origin)
	r.Header.Set("Content-Type", form.FormDataContentType())
	response, err := d.browser.Do(r)
	must(t, err)
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	must(t, err)
	return page{response.Request.URL.String(), response.StatusCode, content}
}

func (d *desk) post(url string, fields map[string]string) page {
	return d.visit(url, func(form *multipart.Writer) {
		for name, value := range fields {
			must(d.n.T, form.WriteField(name, value))
		}
	})
}

// upload posts a file in the page's field whose name begins with prefix.
func (d *desk) upload(url, prefix, file string) page {
	t, body := d.n.T, d.visit(url, nil).body
	field := regexp.MustCompile(`name="(` + prefix + `[^"]*)"`).FindSubmatch(body)
	if field == nil {
		t.Fatalf("the desk has no field %q:\n%s", prefix, body)
	}
	return d.visit(url, func(form *multipart.Writer) {
		part, err := form.CreateFormFile(string(field[1]), filepath.Base(file))
		must(t, err)
		_, err = part.Write(read(t, d.n.file(file)))
		must(t, err)
	})
}

// signAtDesk opens a file under "Sign a file" at a party's desk, and signs it.
func (n *network) signAtDesk(signer []string, file string) map[string]any {
	d := n.startDesk(signer...)
	defer d.Stop()
	draft := d.upload(d.first+"review/file", "request", file).url
	opened, status := strings.Contains(draft, "/check/"), 0
	if opened {
		status = d.post(draft, nil).status
	}
	return map[string]any{"opened": opened, "status": number(status)}
}

// readAtDesk reports for each text whether a page of a party's desk has it.
func (n *network) readAtDesk(signer []string, path string, texts []string) map[string]any {
	d := n.startDesk(signer...)
	defer d.Stop()
	body := d.visit(d.first+path, nil).body
	found := map[string]any{}
	for _, text := range texts {
		found[text] = bytes.Contains(body, []byte(text))
	}
	return found
}

// unlockDesk unlocks one key of a desk's home directory.
func (n *network) unlockDesk(home, profile string) map[string]any {
	d := n.startDesk("--home", home, "--no-browser")
	defer d.Stop()
	p := d.post(d.first, map[string]string{"profile": profile, "passphrase": passphrase})
	return map[string]any{
		"status": number(p.status), "unlocked": !strings.Contains(p.url, "unlock"), "waits": strings.HasSuffix(p.url, "/progress"),
	}
}

// loadAtDesk loads a network file, an invitation or a backup at a desk's first start. It also restores a backup.
func (n *network) loadAtDesk(file string) map[string]any {
	d := n.startDesk("--home", n.T.TempDir(), "--no-browser", "--work-factor", "10")
	defer d.Stop()
	p := d.upload(d.first, "file", file)
	if strings.Contains(p.url, "backup") {
		p = d.post(p.url, map[string]string{"passphrase": passphrase})
	}
	return map[string]any{"status": number(p.status), "loaded": p.url != d.first, "restored": !strings.Contains(p.url, "/setup")}
}
