package cli_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/localnet"
	"carbonledger/cli/web"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// TestRowReachesEveryUser gives SetGroup another audience and other fields, in its row and nowhere else, and follows
// them to everything that uses them. It changes the shared table of rules, so it cannot run in parallel.
func TestRowReachesEveryUser(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	row := rule.Named["SetGroup"]
	released := *row
	t.Cleanup(func() { *row = released })
	row.Command = rule.Command{}
	row.Audience = rule.Audience{Public: true, Parties: "Group"}
	row.Fields = map[string]rule.Field{
		"Party":    {Chinese: "子公司", English: "Subsidiary"},
		"Group":    {Chinese: "母公司", English: "Parent company", Account: true},
		"Document": {Chinese: "股权证明", English: "Proof of ownership", Optional: true},
	}

	// The desk's form.
	f := form.Operation{Rule: *row, Choices: form.Choices{Parties: []tx.Party{{Id: "entity-2", Name: "Qinglan Power"}}}}
	var inputs []string
	for _, field := range f.Fields(page.English) {
		inputs = append(inputs, field.Label+map[bool]string{true: "?"}[field.Optional])
	}
	if want := []string{"Subsidiary", "Parent company", "Proof of ownership?"}; !slices.Equal(inputs, want) {
		t.Errorf("the form has %q, want %q", inputs, want)
	}
	in := form.Input{
		Language: page.English, Errors: map[string]string{},
		Values: url.Values{"Party": {"entity-1"}, "Group": {"Qinglan Power"}, "Document": {"D-1"}},
	}
	operations := []tx.Operation{f.Read(&in)}
	if named := f.Specs.Accounts(operations); in.Failed() || !slices.Equal(named, []string{"entity-2"}) {
		t.Fatalf("the form names the accounts %q: %v", named, in.Errors)
	}

	// The batch touches both firms, and each is in the audience of one operation.
	operations = append(operations, form.Wrap(&tx.SetGroup{Party: "entity-2", Group: "entity-1", Document: "D-2"}))
	s := clitest.NewSolo(t)
	var keys []tx.PrivateKey
	for _, name := range []string{"registry", "registry-2"} {
		key, err := keyfile.Read(localnet.PartyKeyPath(s.Dir, name), "")
		must(err)
		keys = append(keys, key)
	}
	body := tx.Body{ChainId: s.Ledger.Head().Chain.ChainId, Party: "registry", Reference: "batch", Operations: operations}
	raw, err := tx.NewTransaction(s.Domain, &body, keys...)
	must(err)
	receipts, err := s.Submit(t.Context(), [][]byte{raw})
	must(err)

	// The public event stream.
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{s.Address}})
	must(err)
	defer client.Close()
	public := 0
	must(client.EachEvent(t.Context(), &api.EventsRequest{Once: true}, func(e *api.Event) error {
		public += len(e.Operations)
		return nil
	}))
	if public != len(operations) {
		t.Errorf("the public events show %d operations, want %d", public, len(operations))
	}

	// A firm's extract, and its certificate.
	fetch := func(args ...string) string {
		return clitest.TextFile(t, clitest.MustRun(t, s.As("entity-2", args...)...))
	}
	path := filepath.Join(t.TempDir(), "certificate.html")
	clitest.MustRun(t, "receipt", "certificate", fetch("receipt", "get", tx.ID(receipts[0].Id).String()),
		"--policy", fetch("query", "policy"), "--out", path)
	certificate, err := os.ReadFile(path)
	must(err)
	shown := pagetest.ShownIn(t, string(certificate))
	pagetest.RequireShown(t, shown, "母公司", "Parent company|entity-2|", "Proof of ownership|D-1|")
	pagetest.RefuseShown(t, shown, "D-2", "Corporate group")

	// The Verify page's comparison of every word.
	document, err := genesis.Read(s.Genesis)
	must(err)
	site := (&web.Site{Client: client, Founding: new(document.Founding())}).Handler()
	for label, genuine := range map[string]bool{"Parent company": true, "Corporate group": false} {
		answer, sent := httptest.NewRecorder(), bytes.ReplaceAll(certificate, []byte("Parent company"), []byte(label))
		site.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/verify/certificate", bytes.NewReader(sent)))
		if answer.Code != http.StatusOK || strings.Contains(answer.Body.String(), `"problem":""`) != genuine {
			t.Errorf("with the label %q the site answers %d %s", label, answer.Code, answer.Body)
		}
	}
}
