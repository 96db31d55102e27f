package web_test

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"

	"github.com/chromedp/chromedp"
)

// chainVectors returns the policies and the files of validators.json (the genuine ones) or recoveries.json, by name.
func chainVectors(t *testing.T, name string) (policies, files map[string]string) {
	var vectors struct {
		Policies        map[string]string
		Accepted, Cases []struct{ Name, File string }
	}
	raw, err := os.ReadFile("../../testdata/vectors/" + name)
	if err == nil {
		err = json.Unmarshal(raw, &vectors)
	}
	if err != nil {
		t.Fatal(err)
	}
	files = map[string]string{}
	for _, v := range append(vectors.Accepted, vectors.Cases...) {
		files[v.Name] = v.File
	}
	return vectors.Policies, files
}

// TestPageExplainsValidatorChanges checks what a visitor reads. TestVerifier checks the verdict on every vector.
func TestPageExplainsValidatorChanges(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx, url := browsertest.Start(t), site(t, clitest.NewSolo(t))
	policies, files := chainVectors(t, "validators.json")
	for _, c := range []struct {
		file, policy string
		ok           bool
		text         string
	}{
		{"one extract of a page", "genesis", true, "validator chain links"},
		{"a statement with both forms of extract", "genesis", true, "is valid and complete"},
		{"one extract of a page", "all founders", false, "simple majority"},
		{"one extract of a page", "history twice", false, "get the policy again"},
	} {
		ok, text := browsertest.Verify(ctx, t, url, clitest.TextFile(t, files[c.file]), policies[c.policy])
		if ok != c.ok || !strings.Contains(text, c.text) {
			t.Errorf("%s under %q: %t, %s", c.file, c.policy, ok, text)
		}
	}
}

// TestMemoryFollowsValidatorChanges: a returning visitor is warned only of a policy that signed changes do not explain.
func TestMemoryFollowsValidatorChanges(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	policies, files := chainVectors(t, "validators.json")
	mux := http.NewServeMux()
	mux.Handle("/static/", http.FileServer(http.Dir(".")))
	mux.HandleFunc("/log/checkpoint", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, files["with the witness"]) })
	mux.HandleFunc("/{policy}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `<html><p id="memory" data-policy="%s"></p><script type="module" src="/static/log.js"></script>`,
			html.EscapeString(policies[r.PathValue("policy")]))
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	ctx, cancel := context.WithTimeout(browsertest.Start(t), 2*time.Minute)
	defer cancel()
	for _, visit := range []struct {
		policy string
		warns  bool
	}{{"genesis", false}, {"newest with history", false}, {"genesis and a witness", true}, {"newest", true}} {
		if err := chromedp.Do(ctx, chromedp.Navigate(server.URL+"/"+visit.policy), chromedp.WaitVisible("#memory strong")); err != nil {
			t.Fatal(err)
		}
		text, err := chromedp.Run(ctx, chromedp.Text("#memory"))
		if err != nil || !strings.Contains(text, "This browser checked") || strings.Contains(text, "has changed") != visit.warns {
			t.Errorf("%s: %q, %v", visit.policy, text, err)
		}
	}
}
