package cli_test

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
)

// TestNoLog: what an argument of a log is not, and what to give in its place.
func TestNoLog(t *testing.T) {
	o := clitest.NewOffline(t)
	empty := httptest.NewServer(http.NotFoundHandler())
	defer empty.Close()
	for _, c := range []struct {
		code      int
		log, want string
	}{
		{exit.Failed, "127.0.0.1:7081", "begins with http:// or https://"},
		{exit.Failed, strings.Replace(empty.URL, "http", "HTTP", 1), "begins with http:// or https://"},
		{exit.Failed, o.Dir, o.Dir + " is not a copy of a log"},
		{exit.Failed, filepath.Join(o.Dir, "nodes", "wuhan-1"), "is a validator's data directory"},
		{exit.BadUsage, o.Genesis, "is neither a directory"},
		{exit.Failed, empty.URL, "there is no log at " + empty.URL},
	} {
		clitest.MustFail(t, c.code, c.want, "audit", c.log, "--genesis", o.Genesis, "--policy", filepath.Join(o.Dir, "policy.txt"))
		clitest.MustFail(t, c.code, c.want, "archive", c.log, "--until", "2024-01-02", "--policy", filepath.Join(o.Dir, "policy.txt"), t.TempDir())
	}
}

// TestLogOfAPI: the port of a node's API is told from that of its log, in one line.
func TestLogOfAPI(t *testing.T) {
	s := clitest.NewSolo(t)
	audit := []string{"audit", "http://" + s.Address, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt")}
	clitest.MustFail(t, exit.Failed, "this is not the port of a log", audit...)
	if r := clitest.Run(audit...); strings.Count(r.Err, "\n") != 1 {
		t.Errorf("more than one line: %q", r.Err)
	}
}

// TestRedirects: a token that was sent by TLS is sent nowhere without it, and a server
// that sends in a circle is named.
func TestRedirects(t *testing.T) {
	open := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("%s was asked, with the token %q", r.URL, r.Header.Get("Authorization"))
	}))
	defer open.Close()
	to := open.URL
	secret := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, to+r.URL.Path, http.StatusTemporaryRedirect)
	}))
	defer secret.Close()
	ca := clitest.TextFile(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secret.Certificate().Raw})))
	get := []string{"receipt", "get", "1", "--log", secret.URL, "--ca", ca, "--token-file", clitest.TextFile(t, "good\n")}
	clitest.MustFail(t, exit.Failed, "which is not https://", get...)
	to = secret.URL
	clitest.MustFail(t, exit.Failed, secret.URL+"/checkpoint redirects too often", get...)
}
