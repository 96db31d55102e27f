package cli_test

import (
	"crypto/rand"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/localnet"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// world is a ledger and a document service with two stores. A person is "PARTY" or "PARTY/KEY".
type world struct {
	*clitest.Solo
	stores  []store.Backend
	service *documentstest.Service
	options service.Options
}

func newWorld(t *testing.T, flags ...string) world {
	t.Parallel()
	w := world{Solo: clitest.NewSolo(t, flags...), stores: []store.Backend{store.Directory(t.TempDir()), store.Directory(t.TempDir())}}
	return w.instance()
}

// instance returns the same world, seen through a new instance of the service.
func (w world) instance() world {
	w.service = documentstest.Start(w.T, w.reader(), func(c *server.Config) { c.Stores, c.Inbox = w.stores, w.options })
	return w
}

func (w world) reader() api.ClientConfig {
	return api.ClientConfig{Addresses: []string{w.Address}, Party: "auditor", Key: new(w.key("auditor")), Domain: w.Domain}
}

func (w world) must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

func (w world) keyFile(person string) string {
	return localnet.PartyKeyPath(w.Dir, filepath.Base(person))
}

func (w world) key(person string) tx.PrivateKey {
	key, err := keyfile.Read(w.keyFile(person), "")
	w.must(err)
	return key
}

// newKey creates a person's key, and returns its proof.
func (w world) newKey(party, name string) string {
	key, err := tx.GenerateKey(tx.SM2, rand.Reader)
	w.must(err)
	w.must(keyfile.Write(w.keyFile(name), key, "", keyfile.Options{Unprotected: true}))
	return strings.TrimSpace(clitest.MustRun(w.T, "keys", "prove", w.keyFile(name), "--party", party, "--genesis", w.Genesis))
}

func (w world) line(person, words string, more ...string) []string {
	party, _, _ := strings.Cut(person, "/")
	return append(append(strings.Fields(words), more...), "--json", "--api", w.Address, "--documents", w.service.URL,
		"--genesis", w.Genesis, "--party", party, "--key", w.keyFile(person))
}

// item is a request or an application as commands print it.
type item struct {
	Request, Application, State, Next, Reason, Refusal, Note, Contact string

	Booked  int
	Signers []struct{ Party, Person string }
}

func (w world) list(person, words string, more ...string) (all []item) {
	w.T.Helper()
	for line := range strings.Lines(clitest.MustRun(w.T, w.line(person, words, more...)...)) {
		all = append(all, item{})
		w.must(json.Unmarshal([]byte(line), &all[len(all)-1]))
	}
	return all
}

func (w world) do(person, words string, more ...string) item {
	w.T.Helper()
	return w.list(person, words, more...)[0]
}

func (w world) fails(code int, message, person, words string, more ...string) {
	w.T.Helper()
	clitest.MustFail(w.T, code, message, w.line(person, words, more...)...)
}

func (w world) equal(got, want any) {
	w.T.Helper()
	if got != want {
		w.T.Errorf("got %v, want %v", got, want)
	}
}

func (w world) contains(got, want string) {
	w.T.Helper()
	if !strings.Contains(got, want) {
		w.T.Errorf("%q lacks %q", got, want)
	}
}

func (w world) client(party string) inbox.Client {
	// The service delays a caller in proportion to the elapsed time of its work, which parallel tests can multiply.
	service := documents.Client{URLs: []string{w.service.URL}, Patience: 10 * time.Minute}
	return inbox.Client{Service: service.As(w.Domain, party, w.key(party)), Domain: w.Domain}
}

const (
	deposit = "deposit --to entity-1 --yuan 500.00 --yes"
	notice  = "notice --document N-1 --title Title --kind general --yes --file"
	sign    = "inbox sign --yes"
	apply   = "inbox account apply plant --role entity --name 湖北电厂 --region region --uscc 914200000000000030 --contact 李伟"
)

var issue = "issue --stage final --to entity-1 --instrument CEA22 --tonnes 80,000 --document D-1 --yes --table " + strings.Repeat("ab", 32)
