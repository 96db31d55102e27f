package web_test

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"

	"github.com/chromedp/chromedp"
)

// TestPageExplainsRecoveries checks what a visitor reads. TestVerifier checks the verdict on every vector.
func TestPageExplainsRecoveries(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx, url := browsertest.Start(t), site(t, clitest.NewSolo(t))
	policies, files := chainVectors(t, "recoveries.json")
	certificate := func(file string) string { return `<html><pre id="tlog-proof">` + html.EscapeString(file) + "</pre>" }
	files["a void certificate"] = certificate(files["a void extract of log 2"])
	for _, c := range []struct {
		file, policy string
		ok           bool
		text         string
	}{
		{"a valid extract of log 1", "current", true, "A later forced recovery kept this entry"},
		{"a valid state proof of log 3", "genesis", true, "followed forced recovery 2"},
		{"a valid statement of log 3", "genesis", true, "followed forced recovery 1"},
		{"a void statement of log 1", "current", false, "Void\n"},
		{"a void certificate", "current", false, "Void\n"},
		{"a forged receipt is not void", "current", false, "Verification failed"},
		{"a valid extract of log 3", "never", false, "If you accept a forced recovery"},
	} {
		ok, text := browsertest.Verify(ctx, t, url, clitest.TextFile(t, files[c.file]), policies[c.policy])
		if ok != c.ok || !strings.Contains(text, c.text) {
			t.Errorf("%s under %q: %t, %s", c.file, c.policy, ok, text)
		}
	}
}

// TestMemoryFollowsRecoveries: only a proven recovery explains why the log lacks entries that a visitor has seen.
func TestMemoryFollowsRecoveries(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	policies, files := chainVectors(t, "recoveries.json")
	_, first, _ := strings.Cut(files["an earlier policy cannot know"], "\n\n")
	var note atomic.Value
	mux := http.NewServeMux()
	mux.Handle("/static/", http.FileServer(http.Dir(".")))
	mux.HandleFunc("/log/checkpoint", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, note.Load()) })
	mux.HandleFunc("/visit/{visitor}/{policy}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `<html><p id="memory" data-genesis="%s" data-policy="%s"></p><script type="module" src="/static/log.js"></script>`,
			r.PathValue("visitor"), html.EscapeString(policies[r.PathValue("policy")]))
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	ctx, cancel := context.WithTimeout(browsertest.Start(t), 2*time.Minute)
	defer cancel()
	for _, visit := range []struct{ visitor, policy, note, text string }{
		{"proven", "genesis", first, "remembers the log"},
		{"proven", "second", files["a person's other key"], "kept 12 of the 15 entries"},
		{"proven", "second", files["a person's other key"], "has only grown"},
		{"unproven", "genesis", first, "remembers the log"},
		{"unproven", "second", files["a plan that was only signed"], "from 15 to 15 entries. The verification policy has changed"},
	} {
		note.Store(visit.note)
		page := fmt.Sprintf("%s/visit/%s/%s", server.URL, visit.visitor, visit.policy)
		if err := chromedp.Do(ctx, chromedp.Navigate(page), chromedp.WaitVisible("#memory strong")); err != nil {
			t.Fatal(err)
		}
		if text, err := chromedp.Run(ctx, chromedp.Text("#memory")); err != nil || !strings.Contains(text, visit.text) {
			t.Errorf("%s, %s: %q, %v", visit.visitor, visit.policy, text, err)
		}
	}
}
