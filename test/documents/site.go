//go:build unix

package documents

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// Store is an empty place for the service's files.
type Store struct {
	// Address is the value of --store or --mirror, and Dir is where the files are on this machine.
	Address, Dir string
	// Disconnect begins an outage, and Reconnect ends it.
	Disconnect, Reconnect func()
}

// site is a validator and a document service with two stores.
type site struct {
	*process.Network
	store, mirror         Store
	data, listen, metrics string
	service               *process.Process
	// filed is the directory from which the firm filed its year.
	filed string
}

const firm, folder = "entity-1", "firms/entity-1/2025"

func newSite(t *testing.T, store, mirror Store, env []string) *site {
	s := &site{store: store, mirror: mirror, data: t.TempDir(), filed: t.TempDir()}
	s.listen, s.metrics = process.FreeAddress(t), process.FreeAddress(t)
	s.Network = process.Start(t, process.Options{Sites: []string{"wuhan"}, Lease: process.LongLease, Env: env, InitFlags: []string{
		"--clock", "script", "--start", "2026-01-05T09:00:00+08:00", "--parameter", "one.person=on",
	}})
	return s
}

func (s *site) must(errs ...error) {
	s.T.Helper()
	if err := errors.Join(errs...); err != nil {
		s.T.Fatal(err)
	}
}

func (s *site) url() string { return "http://" + s.listen }

// restart kills the service, if it runs, and starts it with more flags.
func (s *site) restart(t *testing.T, flags ...string) {
	if s.service != nil && s.service.Running() {
		s.service.Kill()
	}
	runner := s.CLI
	runner.T = t
	s.service = runner.Spawn("documents", append([]string{
		"documents", "serve", "--data", s.data, "--store", s.store.Address, "--mirror", s.mirror.Address, "--listen", s.listen,
		"--metrics", s.metrics, "--check-every", "0", "--api", s.Validators[0].API, "--genesis", s.Genesis,
		"--party", "auditor", "--key", s.KeyFile("auditor"),
	}, flags...)...)
	process.Until(t, "the service is ready", func() error { return process.Get(s.url() + "/healthz") })
}

func (s *site) args(line string, more []string) []string {
	return append(append(strings.Fields(line), more...), "--documents", s.url())
}

func (s *site) as(party, line string, more ...string) process.Result {
	return s.As(party, s.args(line, more)...)
}

func (s *site) does(party, line string, more ...string) process.Result {
	s.T.Helper()
	return s.Does(party, s.args(line, more)...).Must()
}

func (s *site) token(party string) string {
	token, err := tx.NewToken(s.Founding.Hash, party, s.Keys(party)[0], tx.Instant(time.Now().Add(time.Hour).UnixMilli()), "AuthorizeFiles")
	s.must(err)
	return "Bearer " + token
}

// request calls the service as a party, or anonymously, and requires a status. header has names and values.
func (s *site) request(party, method, path, body string, status int, header ...string) (string, http.Header) {
	s.T.Helper()
	r, err := http.NewRequestWithContext(s.T.Context(), method, s.url()+path, strings.NewReader(body))
	s.must(err)
	if r.Close = true; party != "" {
		r.Header.Set("Authorization", s.token(party))
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	response, err := http.DefaultClient.Do(r)
	s.must(err)
	answer, err := io.ReadAll(response.Body)
	if s.must(err, response.Body.Close()); response.StatusCode != status {
		s.T.Errorf("%s %s as %q: status %d, want %d: %.300s", method, path, party, response.StatusCode, status, answer)
	}
	return string(answer), response.Header
}

func (s *site) put(party, content string, status int) {
	s.T.Helper()
	s.request(party, http.MethodPut, "/v1/uploads/"+party+"/"+hash(content), content, status)
}

func (s *site) scrape() (string, error) {
	response, err := http.Get("http://" + s.metrics + "/metrics")
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return string(text), err
}

func (s *site) awaitMetric(line string) {
	s.T.Helper()
	process.Until(s.T, line, func() error {
		text, err := s.scrape()
		if err == nil && !strings.Contains(text, "\ncarbonledger_documents_"+line+"\n") {
			err = errors.New(text)
		}
		return err
	})
}

func (s *site) read(path ...string) string {
	s.T.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	s.must(err)
	return string(content)
}

func (s *site) write(name, content string) string {
	path := filepath.Join(s.T.TempDir(), name)
	s.must(os.WriteFile(path, []byte(content), 0o600))
	return path
}

func hash(content string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(content))) }

func (s Store) path(party, content string) string {
	return filepath.Join(s.Dir, "uploads", party, hash(content))
}
