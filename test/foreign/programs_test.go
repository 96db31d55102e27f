//go:build foreign

package foreign

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
)

// TestPrograms runs the programs that docs/reference/client-examples.md shows, as they stand there: each submits a file,
// twice with one effect, and then follows the party's events up to it. The first address that they get is
// overloaded, and the second has a path prefix.
func TestPrograms(t *testing.T) {
	s := clitest.Traded(t)
	mux := http.NewServeMux()
	mux.Handle("/ledger/", http.StripPrefix("/ledger", s.Server.Handler()))
	mux.HandleFunc("/busy/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	h := httptest.NewServer(mux)
	defer h.Close()
	pay, err := os.ReadFile(s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1"))
	if err != nil {
		t.Fatal(err)
	}
	token := clitest.MustRun(t, s.As("bank", "token")...)
	height := ""
	for _, p := range []struct {
		language string
		run      []string
	}{
		{"python", []string{"python3", "connect.py"}}, {"js", []string{"node", "connect.mjs"}},
	} {
		text, err := os.ReadFile(filepath.Join("..", "..", "docs", "reference", "client-examples.md"))
		if err != nil {
			t.Fatal(err)
		}
		code := regexp.MustCompile("(?s)```" + p.language + "\n(.*?)```").FindSubmatch(text)
		if code == nil {
			t.Fatalf("%s shows no program", p.language)
		}
		dir := t.TempDir()
		for name, content := range map[string][]byte{p.run[len(p.run)-1]: code[1], "token": []byte(token), "pay.tx": pay} {
			if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		c := exec.CommandContext(ctx, p.run[0], append(p.run[1:], h.URL+"/busy", h.URL+"/ledger/")...)
		var out, errOut bytes.Buffer
		c.Dir, c.Stdout, c.Stderr, c.WaitDelay = dir, &out, &errOut, 5*time.Second
		err = c.Run()
		cancel()
		lines := strings.Split(strings.TrimSpace(out.String()), "\n")
		if height == "" {
			height = lines[0]
		}
		if err != nil || !regexp.MustCompile(`^accepted +at height \d+$`).MatchString(lines[0]) || strings.Join(strings.Fields(lines[0]), " ") != strings.Join(strings.Fields(height), " ") ||
			!strings.Contains(lines[len(lines)-1], "deposit") || len(lines) < 3 {
			t.Errorf("%s: %v\n%s%s", p.language, err, &out, &errOut)
		}
	}
}
