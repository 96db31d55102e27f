package desk_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/localnet"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// patience bounds every wait, generously enough for a busy machine.
const patience = 2 * time.Minute

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contains(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("%q is missing from:\n%s", part, text)
		}
	}
}

// network is a real ledger behind a real API server.
type network struct {
	*clitest.Solo
	founding tx.Founding
}

func wrap(t *testing.T, s *clitest.Solo) *network {
	document, err := genesis.Read(s.Genesis)
	must(t, err)
	return &network{s, document.Founding()}
}

func newNetwork(t *testing.T, parameters string, flags ...string) *network {
	for p := range strings.FieldsSeq(parameters) {
		flags = append(flags, "--parameter", p)
	}
	return wrap(t, clitest.NewSolo(t, flags...))
}

// run runs command lines, each of which starts with its party.
func (n *network) run(lines ...string) {
	n.T.Helper()
	for _, line := range lines {
		words := strings.Fields(line)
		n.Does(words[0], words[1:]...)
	}
}

func (n *network) query(party, line string) string {
	n.T.Helper()
	return clitest.MustRun(n.T, n.As(party, strings.Fields(line)...)...)
}

func (n *network) keyPath(name string) string { return localnet.PartyKeyPath(n.Dir, name) }

func (n *network) key(name string) tx.PrivateKey {
	key, err := keyfile.Read(n.keyPath(name), "")
	must(n.T, err)
	return key
}

// cosign returns the flags with which both people of an institution sign too.
func (n *network) cosign(party string) string {
	return " --cosign " + n.keyPath(party) + " --cosign " + n.keyPath(party+"-2")
}

// addKey gives a party a further person, whose key file has the name.
func (n *network) addKey(party, name, rights string) {
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	must(n.T, err)
	must(n.T, keyfile.Write(n.keyPath(name), key, "", keyfile.Options{Unprotected: true}))
	proven, err := tx.ProveKey(n.Domain, party, key)
	must(n.T, err)
	args := []string{"key", "add", clitest.ProvenWord(&proven), "--rights", rights, "--person", name}
	n.Does(party, append(args, strings.Fields(n.cosign("ministry"))...)...) // it agrees to a body's third person
}

// submit books messages directly, with the keys of these names.
func (n *network) submit(party, keys string, messages ...any) {
	body := &tx.Body{ChainId: n.founding.ChainID, Party: party, Reference: rand.Text()}
	for _, m := range messages {
		body.Operations = append(body.Operations, form.Wrap(m))
	}
	var signers []tx.PrivateKey
	for name := range strings.FieldsSeq(keys) {
		signers = append(signers, n.key(name))
	}
	raw, err := tx.NewTransaction(n.Domain, body, signers...)
	must(n.T, err)
	receipts, err := n.Submit(n.T.Context(), [][]byte{raw})
	must(n.T, err)
	if no := receipts[0].Rejection(); no != nil {
		n.T.Fatal(no)
	}
}

var zeroHash = strings.Repeat("ab", 32)

// shortFirm is a market on an open day, on which entity-1 is 5,000 t short and entity-2 has allowances to sell.
func shortFirm(t *testing.T, parameters ...string) *network {
	return wrap(t, clitest.CopyOf(t, fmt.Sprint("short firm ", parameters), func() *clitest.Solo {
		return foundShortFirm(t, parameters).Solo
	}))
}

func foundShortFirm(t *testing.T, parameters []string) *network {
	n := newNetwork(t, "engine.day=ledger engine.listed=ledger engine.block=ledger obligation.deadline.2023=2024-01-31 "+
		strings.Join(parameters, " "))
	issue := "registry issue --stage adjustment --document D --table " + zeroHash + n.cosign("region")
	n.run(
		"verifier verification record --entity entity-1 --year 2023 --tonnes 85,000 --report "+zeroHash,
		"region obligation set --entity entity-1 --year 2023 --tonnes 85,000",
		issue+" --to entity-1 --instrument CEA23 --tonnes 70,000",
		issue+" --to entity-1 --instrument CEA22 --tonnes 10,000",
		issue+" --to entity-2 --instrument CEA23 --tonnes 300,000",
		"bank deposit --to entity-1 --yuan 1,250,000",
		"timekeeper clock set 2024-01-02T13:00:00+08:00",
		"entity-2 holding move --instrument CEA23 --tonnes 200,000 --to trading",
	)
	return n
}

// config is that of a desk with the key of this name. "region-2" is the second person of the party "region".
func (n *network) config(name string) desk.Config {
	party, key := name, n.key(name)
	if !strings.HasPrefix(name, "entity-") {
		party = regexp.MustCompile(`-\d$`).ReplaceAllString(name, "")
	}
	party, _, _ = strings.Cut(party, "+")
	return desk.Config{
		Founding: n.founding, PendingDir: n.T.TempDir(), Timeout: patience,
		Client: api.ClientConfig{Addresses: []string{n.Address}, Party: party, Key: &key},
	}
}

// person uses a desk over HTTP, as a browser without scripts would.
type person struct {
	t      testing.TB
	desk   *desk.Server
	client *http.Client
	// root is the address below which the languages are.
	root, origin string
	party        string
	stop         func()
	// typesIdentifiers marks a key that may not read the lists of forms.
	typesIdentifiers bool
}

func (n *network) person(name string) *person { return sit(n.T, n.config(name)) }

func sit(t testing.TB, config desk.Config) *person {
	d, err := desk.Start(config)
	must(t, err)
	p := browse(t, d.Address())
	p.desk, p.party = d, config.Client.Party
	p.stop = sync.OnceFunc(func() {
		p.client.CloseIdleConnections()
		must(t, d.Close())
	})
	t.Cleanup(p.stop)
	return p
}

// browse opens an address of a desk in a new browser.
func browse(t testing.TB, address string) *person {
	jar, err := cookiejar.New(nil)
	must(t, err)
	p := &person{t: t, client: &http.Client{Jar: jar, Transport: &http.Transport{}}}
	p.origin, _, _ = strings.Cut(address, "/open/")
	opening := *p.client
	opening.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	out, err := opening.Get(address)
	must(t, err)
	must(t, out.Body.Close())
	p.root = p.origin + strings.TrimSuffix(out.Header.Get("Location"), "zh/")
	return p
}

// shown is an answer of a desk.
type shown struct {
	status int
	// path is the final address below the root, such as en/check/abc.
	path, html string
	header     http.Header
}

var markup = regexp.MustCompile(`(<[^>]*>|[\s\x{a0}])+`)

func (s shown) text() string { return html.UnescapeString(markup.ReplaceAllString(s.html, " ")) }

func (p *person) do(r *http.Request) shown {
	p.t.Helper()
	out, err := p.client.Do(r)
	must(p.t, err)
	defer out.Body.Close()
	body, err := io.ReadAll(out.Body)
	must(p.t, err)
	return shown{out.StatusCode, strings.TrimPrefix(out.Request.URL.String(), p.root), string(body), out.Header}
}

func (p *person) get(path string) shown {
	p.t.Helper()
	r, err := http.NewRequest(http.MethodGet, p.root+path, nil)
	must(p.t, err)
	return p.checkForm(p.do(r))
}

// request builds a form from names and values. A value that starts with @ is the path of a file to upload.
func (p *person) request(path string, pairs ...string) *http.Request {
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	for pair := range slices.Chunk(pairs, 2) {
		file, isFile := strings.CutPrefix(pair[1], "@")
		if !isFile {
			must(p.t, w.WriteField(pair[0], pair[1]))
			continue
		}
		content, err := os.ReadFile(file)
		must(p.t, err)
		part, err := w.CreateFormFile(pair[0], filepath.Base(file))
		must(p.t, err)
		_, err = part.Write(content)
		must(p.t, err)
	}
	must(p.t, w.Close())
	r, err := http.NewRequest(http.MethodPost, p.root+path, &body)
	must(p.t, err)
	r.Header.Set("Content-Type", w.FormDataContentType())
	r.Header.Set("Origin", p.origin)
	return r
}

func (p *person) post(path string, pairs ...string) shown {
	p.t.Helper()
	return p.do(p.request(path, pairs...))
}

// propose submits a form that must lead to a draft.
func (p *person) propose(path string, pairs ...string) shown {
	p.t.Helper()
	check := p.post(path, pairs...)
	if !strings.Contains(check.path, "/check/") {
		p.t.Fatalf("%s leads to no draft: %s", path, check.text())
	}
	return check
}

// sign submits a form and signs its draft.
func (p *person) sign(path string, pairs ...string) shown {
	p.t.Helper()
	return p.post(p.propose(path, pairs...).path)
}

// save writes the signature request of a circulating draft to a file.
func (p *person) save(signed shown) string {
	p.t.Helper()
	file := p.get(signed.path + "/file")
	if file.status != http.StatusOK {
		p.t.Fatalf("there is no file to pass on: %s", signed.text())
	}
	return writeFile(p.t, "request.json", file.html)
}

// approveAll approves what colleagues have prepared, and returns the last receipt.
func (p *person) approveAll() (last shown) {
	p.t.Helper()
	for _, m := range regexp.MustCompile(`review\?id=(\w+)`).FindAllStringSubmatch(p.get("en/review").html, -1) {
		last = p.sign("en/review?id="+m[1], "do", "approve")
	}
	return last
}

func writeFile(t testing.TB, name, content string) string {
	path := filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// links returns the addresses below the root that a page links to.
func (p *person) links(s shown) (paths []string) {
	root, err := url.Parse(p.root)
	must(p.t, err)
	for _, m := range regexp.MustCompile(`href="`+root.Path+`([^"]*)"`).FindAllStringSubmatch(s.html, -1) {
		paths = append(paths, html.UnescapeString(m[1]))
	}
	return paths
}

// account returns the operation that opens an account, and writes the key files of its people.
func (n *network) account(role tx.Role, id, name string) *tx.OpenAccount {
	o := &tx.OpenAccount{Id: id, Role: role, Name: name}
	files := []string{id}
	if role.Institution() {
		files = append(files, id+"-2")
	}
	if role == tx.CityDepartment || role == tx.KeyEmittingEntity {
		o.Region = "region"
	}
	for _, file := range files {
		key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
		must(n.T, err)
		must(n.T, keyfile.Write(n.keyPath(file), key, "", keyfile.Options{Unprotected: true}))
		proven, err := tx.ProveKey(n.Domain, id, key)
		must(n.T, err)
		o.Keys = append(o.Keys, proven)
	}
	return o
}

// open opens the account of an institution, and returns its ID.
func (n *network) open(role tx.Role, id, name string) string {
	n.submit("ministry", "ministry ministry-2", n.account(role, id, name))
	return id
}
