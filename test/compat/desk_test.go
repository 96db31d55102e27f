//go:build unix

package compat

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/test/process"
)

var (
	deskLink     = regexp.MustCompile(`(http://[^/\s]+)/open/\S+\s`)
	requestField = regexp.MustCompile(`name="(request[^"]*)"`)
)

// signAtDesk opens a file under "Sign a file" at a party's desk, and signs it.
func (n *network) signAtDesk(signer []string, file string) map[string]any {
	desk := n.CLI.Spawn("desk", slices.Concat([]string{"desk", "--pending", "pending"}, signer)...)
	defer desk.Stop()
	link := process.Await(n.T, "the desk's link", func() ([]string, error) {
		if link := deskLink.FindStringSubmatch(desk.Log()); link != nil {
			return link, nil
		}
		return nil, errors.New(desk.Tail())
	})
	jar, err := cookiejar.New(nil)
	must(n.T, err)
	browser := http.Client{Jar: jar, Timeout: client.Timeout, Transport: client.Transport}
	// visit follows redirects. It posts a form if fill is not nil.
	visit := func(url string, fill func(*multipart.Writer)) (finalURL string, status int, page []byte) {
		method, body := http.MethodGet, new(bytes.Buffer)
		form := multipart.NewWriter(body)
		if fill != nil {
			method = http.MethodPost
			fill(form)
			must(n.T, form.Close())
		}
		r, err := http.NewRequestWithContext(n.T.Context(), method, url, body)
		must(n.T, err)
		r.Header.Set("Origin", link[1])
		r.Header.Set("Content-Type", form.FormDataContentType())
		response, err := browser.Do(r)
		must(n.T, err)
		defer response.Body.Close()
		page, err = io.ReadAll(response.Body)
		must(n.T, err)
		return response.Request.URL.String(), response.StatusCode, page
	}

	home, _, _ := visit(strings.TrimSpace(link[0]), nil)
	_, _, page := visit(home+"review/file", nil)
	field := requestField.FindSubmatch(page)
	if field == nil {
		n.T.Fatalf("the desk has no field for a signature request:\n%s", page)
	}
	draft, _, _ := visit(home+"review/file", func(form *multipart.Writer) {
		part, err := form.CreateFormFile(string(field[1]), filepath.Base(file))
		must(n.T, err)
		_, err = part.Write(read(n.T, n.file(file)))
		must(n.T, err)
	})
	opened, status := strings.Contains(draft, "/check/"), 0
	if opened {
		_, status, _ = visit(draft, func(*multipart.Writer) {})
	}
	return map[string]any{"opened": opened, "status": json.Number(strconv.Itoa(status))}
}
