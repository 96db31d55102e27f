package web_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/certificate"
	"carbonledger/cli/clitest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/proof/prooftest"

	"github.com/chromedp/chromedp"
	"golang.org/x/text/encoding/unicode"
)

// TestVerifier: the verifier of the site judges the test vectors in a real browser as the program does.
func TestVerifier(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx := browsertest.Start(t)
	url := site(t, clitest.NewSolo(t))
	driver, err := os.ReadFile("testdata/vectors.js")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]json.RawMessage{}
	for _, name := range []string{"signed-messages.json", "records.json", "log.json", "state.json", "validators.json", "recoveries.json"} {
		if files[name], err = os.ReadFile("../../testdata/vectors/" + name); err != nil {
			t.Fatal(err)
		}
	}
	all, err := json.Marshal(files)
	if err != nil {
		t.Fatal(err)
	}
	if err := chromedp.Do(ctx, chromedp.Navigate(url+"/en/verify")); err != nil {
		t.Fatal(err)
	}
	said, err := chromedp.Run(ctx, chromedp.Evaluate[struct {
		Wrong          []string `json:"wrong"`
		Taken, Refused int
	}]("("+strings.TrimSpace(string(driver[strings.Index(string(driver), "async (files)"):]))+")("+string(all)+")", chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	if len(said.Wrong) > 0 || said.Taken < 100 || said.Refused < 200 {
		t.Errorf("%d taken, %d refused, %d wrong: %s", said.Taken, said.Refused, len(said.Wrong), strings.Join(said.Wrong[:min(20, len(said.Wrong))], "\n"))
	}
}

// asSaved returns a text file as editors, mail programs and Windows shells save it.
func asSaved(t *testing.T, file []byte) map[string][]byte {
	crlf := bytes.ReplaceAll(file, []byte("\n"), []byte("\r\n"))
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(crlf)
	if err != nil {
		t.Fatal(err)
	}
	return map[string][]byte{
		"with CRLF":                  crlf,
		"with a byte order mark":     append([]byte("\ufeff"), file...),
		"in UTF-16":                  wide,
		"without its last line feed": bytes.TrimSuffix(file, []byte("\n")),
		"between empty lines":        slices.Concat([]byte("\n"), file, []byte("\n \n")),
	}
}

// TestCheckPage drops files on the page, and changes bytes of them: a true receipt turns it green, any
// change red, with the reason.
func TestCheckPage(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx := browsertest.Start(t)
	s := clitest.Traded(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5,000")
	url := site(t, s)
	receipt, err := os.ReadFile(clitest.LastReceipt(t, s.Publish()))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "dropped")
	says := func(content []byte) (class, text string) {
		t.Helper()
		if err := os.WriteFile(file, content, 0o644); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
		defer cancel()
		err := chromedp.Do(ctx, chromedp.Navigate(url+"/en/verify"), chromedp.WaitReady("#check[data-ready]"), chromedp.SetUploadFiles("#file", []string{file}), chromedp.WaitVisible("#result strong"))
		if err != nil {
			t.Fatal(err)
		}
		seen, err := chromedp.Run(ctx, chromedp.Evaluate[[]string](`[document.getElementById('result').className, document.getElementById('result').innerText]`))
		if err != nil {
			t.Fatal(err)
		}
		return seen[0], seen[1]
	}
	if class, text := says(receipt); class != "good" || !strings.Contains(text, "accepted") {
		t.Fatalf("%s: %s", class, text)
	}
	for name, saved := range asSaved(t, receipt) {
		if class, text := says(saved); class != "good" {
			t.Errorf("a receipt %s: %s: %s", name, class, text)
		}
	}
	policy := clitest.TextFile(t, clitest.MustRun(t, "query", "policy", "--api", s.Address, "--genesis", s.Genesis))
	var certificate []byte
	for i, file := range clitest.Receipts(t, s.Publish())[1:] { // the founding has none
		page := filepath.Join(t.TempDir(), "certificate.html")
		clitest.MustRun(t, "receipt", "certificate", file, "--policy", policy, "--out", page)
		if certificate, err = os.ReadFile(page); err != nil {
			t.Fatal(err)
		}
		if class, text := says(certificate); class != "" || !strings.Contains(text, "its receipt is genuine") {
			t.Errorf("the certificate of entry %d: %s: %s", i+1, class, text)
		}
	}
	for name, saved := range asSaved(t, certificate) {
		if class, text := says(saved); class != "" || !strings.Contains(text, "its receipt is genuine") {
			t.Errorf("a certificate %s: %s: %s", name, class, text)
		}
	}
	// Other words are compared by the site, if the visitor wants that.
	for word, says := range map[string]string{"ACCEPTED": "The whole text matches", "ACCEPTXD": "The text does not match the receipt"} {
		if err := os.WriteFile(file, bytes.Replace(certificate, []byte("ACCEPTED"), []byte(word), 1), 0o644); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
		err := chromedp.Do(ctx, chromedp.Navigate(url+"/en/verify"), chromedp.WaitReady("#check[data-ready]"), chromedp.SetUploadFiles("#file", []string{file}), chromedp.Click("#words"), chromedp.WaitNotPresent("#words"))
		if err != nil {
			t.Fatal(err)
		}
		if text, err := chromedp.Run(ctx, chromedp.Text("#result")); err != nil || !strings.Contains(text, says) {
			t.Errorf("%s: %v %s", word, err, text)
		}
		cancel()
	}
	places := bytes.Count(certificate, []byte("5,000.00"))
	if places < 2 {
		t.Fatalf("the certificate says the amount %d times", places)
	}
	for n := range places { // what a forger would change, at each place
		parts := bytes.SplitAfterN(certificate, []byte("5,000.00"), n+2)
		last := len(parts) - 2
		parts[last] = append(bytes.TrimSuffix(bytes.Clone(parts[last]), []byte("5,000.00")), "6,000.00"...)
		if class, text := says(bytes.Join(parts, nil)); class != "bad" || !strings.Contains(text, "6,000.00") {
			t.Errorf("a certificate forged at place %d: %s: %s", n, class, text)
		}
	}
	for at := 30; at < len(receipt); at += len(receipt) / 12 {
		changed := bytes.Clone(receipt)
		changed[at] ^= 1
		if class, text := says(changed); class != "bad" || len(text) < 25 {
			t.Errorf("byte %d changed: %s: %s", at, class, text)
		}
	}
}

// TestCertificates: the browser finds nothing wrong with a true certificate, whatever it is about.
func TestCertificates(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx := browsertest.Start(t)
	url := site(t, clitest.Traded(t))
	raw, err := os.ReadFile("../../testdata/vectors/signed-messages.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors struct {
		Genesis      string `json:"genesis_hash"`
		Transactions []struct{ Name, Transaction string }
	}
	if err := json.Unmarshal(raw, &vectors); err != nil {
		t.Fatal(err)
	}
	genesis, err := hex.DecodeString(vectors.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	defer func(d tx.Domain) { prooftest.Domain = d }(prooftest.Domain)
	prooftest.Domain = tx.Domain(genesis)
	log := prooftest.New(t)
	var names []string
	var indexes []uint64
	for _, v := range vectors.Transactions {
		b, err := hex.DecodeString(v.Transaction)
		if err != nil {
			t.Fatal(err)
		}
		d, err := tx.Decode(b)
		if err != nil {
			t.Fatal(err)
		}
		names, indexes = append(names, v.Name), append(indexes, log.Book(d.Body.Party, tx.Receipt{}, d.Body.Operations...))
	}
	var pages []string
	for i, index := range indexes {
		c, err := certificate.Sources{Receipt: log.Receipt(index)}.Certify(log.Policy())
		if err != nil {
			t.Fatal(names[i], err)
		}
		page, err := c.Page()
		if err != nil {
			t.Fatal(names[i], err)
		}
		pages = append(pages, string(page))
	}
	question, err := json.Marshal([]any{pages, log.PolicyText(), vectors.Genesis})
	if err != nil {
		t.Fatal(err)
	}
	if err := chromedp.Do(ctx, chromedp.Navigate(url+"/en/verify"), chromedp.WaitReady("#check[data-ready]")); err != nil {
		t.Fatal(err)
	}
	said, err := chromedp.Run(ctx, chromedp.Evaluate[[]string](`(async (pages, policy, genesis) => {
	const check = await import('/static/check.js'), verify = await import('/static/verify.js'), p = await verify.policy(policy);
	document.getElementById('check').dataset.genesis = genesis;
	return Promise.all(pages.map(page => check.certificate(page, p).then(() => '', e => String(e.en ?? e.stack))));
})(...`+string(question)+`)`, chromedp.EvalAwaitPromise))
	if err != nil || len(said) < 55 {
		t.Fatal(len(said), err)
	}
	for i, wrong := range said {
		if wrong != "" {
			t.Errorf("%s: %s", names[i], wrong)
		}
	}
}

// TestMemory: a browser that has seen the log finds out when it is shown another one.
func TestMemory(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx := browsertest.Start(t)
	s := clitest.Traded(t)
	var published atomic.Value
	published.Store(s.Publish())
	url := siteOf(t, s, &published)
	visit := func(want string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
		defer cancel()
		if err := chromedp.Do(ctx, chromedp.Navigate(url+"/en/log"), chromedp.WaitVisible("#memory strong")); err != nil {
			t.Fatal(err)
		}
		if said, err := chromedp.Run(ctx, chromedp.Text("#memory")); err != nil || !strings.Contains(said, want) {
			t.Errorf("the page says %q, %v; want %q", said, err, want)
		}
	}
	visit("remembers the log")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "2")
	published.Store(s.Publish())
	visit("has only grown")
	lied := s.Publish()
	s.Lie(lied, func(r *tx.OutcomeRecord) {
		if r.Receipt != nil {
			r.Receipt.Have++
		}
	})
	published.Store(lied)
	visit("THE LOG WAS CHANGED")
}
