package cli_test

import (
	"net/http"
	"testing"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestOnlyAProvinceSendsAnotherPartysTransaction(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	allocation := tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: &tx.IssueAllowances{To: "entity-1", Tonnes: 1}}}
	other := tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Amount: 1}}}
	post := func(caller, signer, to, reference string, operations ...tx.Operation) (*inbox.Request, error) {
		body := &tx.Body{ChainId: "test", Party: "registry", Reference: reference, Salt: make([]byte, tx.SaltBytes), Operations: operations}
		raw, err := tx.NewTransaction(w.Domain, body, w.key(signer))
		w.must(err)
		series, err := inbox.ReadSeries(w.Domain, []cosigning.Part{{Signed: raw}})
		w.must(err)
		return w.client(caller).Post(t.Context(), series, inbox.Envelope{To: []string{to}})
	}
	denied := func(_ *inbox.Request, err error) {
		t.Helper()
		w.equal(documents.StatusOf(err), http.StatusForbidden)
	}
	denied(post("bank", "bank", "registry", "A", allocation))
	denied(post("region", "region", "bank", "A", allocation))
	denied(post("region", "registry", "registry", "A", allocation))
	denied(post("region", "region", "registry", "A", allocation, other))
	r, err := post("region", "region", "registry", "A", allocation)
	w.must(err)
	w.equal(r.From, "region")

	_, err = post("registry", "registry", "registry", "B", allocation)
	w.must(err)
	denied(post("region", "region", "registry", "B", allocation)) // it must not join a request that is not addressed to it
}
