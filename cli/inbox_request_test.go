package cli_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func TestAllocationWithoutFiles(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id := w.do("registry", issue, "--send-to", "registry", "--send-note", "请签署").Request
	w.fails(exit.Failed, id, "registry", issue, "--send-to", "registry")
	w.equal(w.do("registry", sign, id).Next, "another person of registry")
	w.contains(w.do("registry/registry-2", sign, id).Next, "region, which is not addressed")
	w.equal(len(w.list("region", "inbox list --all")), 0)
	w.equal(w.do("registry", "inbox send --to region", id).Next, "region")
	w.equal(w.do("region", "inbox list").Note, "请签署")
	w.fails(exit.BadUsage, "eighty thousand", "region", "inbox sign", id)
	w.equal(w.do("region", sign, id).Next, "another person of region")
	w.fails(exit.Rejected, "lacks signatures", "region", "inbox submit", id)
	w.equal(w.Submits, 0)
	for range 2 {
		done := w.do("region/region-2", sign, id)
		w.equal(done.State, "booked")
		w.equal(len(done.Signers), 4)
		for _, s := range done.Signers {
			w.equal(s.Person != "", s.Party == "region")
		}
	}
	w.contains(clitest.MustRun(t, w.line("entity-1", "query holdings entity-1")...), "80000")
	w.equal(len(w.list("registry", "inbox list")), 0)
	w.equal(w.do("registry", "inbox list --all").State, "booked")
	w.fails(exit.Failed, "already booked", "registry", "inbox withdraw", id)
}

func TestTableIsOneRequest(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	table := filepath.Join(t.TempDir(), "table.csv")
	w.must(os.WriteFile(table, []byte("entity,tonnes\nentity-1,100\nentity-2,200\n"), 0o600))
	out := w.list("registry", "issue --stage final --instrument CEA22 --document D-1 --yes --send-to region --table", table)
	w.equal(out[1].State, "signed")
	w.do("region", sign, out[0].Request, "--cosign", w.keyFile("region-2"))
	w.equal(w.do("registry/registry-2", sign, out[0].Request).State, "booked")
}

func TestConcurrentSignersOnSeveralInstances(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id := w.do("registry", issue, "--send-to", "region").Request
	w.service.Stop()
	var all sync.WaitGroup
	for _, person := range []string{"registry/registry-2", "region", "region/region-2"} {
		line := w.instance().line(person, sign, id)
		all.Go(func() {
			if r := clitest.Run(line...); r.Code != exit.Done {
				t.Error(r.Err)
			}
		})
	}
	all.Wait()
	w.must(os.RemoveAll(filepath.Join(w.stores[0].Name(), "inbox")))
	done := w.instance().do("registry", "inbox show", id)
	w.equal(done.State, "booked")
	w.equal(len(done.Signers), 4)
}

func TestDamageAffectsOneRequest(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	lost, kept := w.do("bank", deposit, "--send-to", "region").Request, w.do("registry", issue, "--send-to", "region").Request
	for _, s := range w.stores {
		w.equal(len(w.list("region", "inbox list")), 2)
		events, err := filepath.Glob(filepath.Join(s.Name(), "inbox", "requests", lost, "*"))
		w.must(err)
		w.must(os.WriteFile(events[0], []byte("{}"), 0o600))
	}
	w.equal(w.do("region", "inbox list").Request, kept)
}

func TestReturnAndWithdrawal(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id := w.do("registry", issue, "--send-to", "region").Request
	w.fails(exit.Failed, "only registry", "region", "inbox withdraw", id)
	w.fails(exit.Failed, "only registry", "region", "inbox send --to bank", id)
	w.fails(exit.Failed, "no request", "bank", "inbox return --reason no", id)
	for reason, message := range map[string]string{" ": "needs a reason", "a\nb": "line break", strings.Repeat("长", 334): "shorten"} {
		w.fails(exit.Failed, message, "region", "inbox return", id, "--reason", reason)
	}
	for range 2 {
		w.equal(w.do("region", "inbox return --reason 数量有误", id).State, "returned")
	}
	w.fails(exit.Failed, "is returned", "registry/registry-2", sign, id)
	w.equal(len(w.list("region", "inbox list")), 0)
	w.equal(w.do("registry", "inbox list").Reason, "数量有误")
	w.fails(exit.Done, "revokes no signature", "registry", "inbox withdraw", id)
	w.equal(len(w.list("registry", "inbox list")), 0)
	w.equal(w.do("registry", issue, "--send-to", "region").State, "open")
}

func TestOutcomeFollowsTheLedger(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id, file := w.do("bank", deposit, "--send-to", "bank").Request, filepath.Join(t.TempDir(), "copy.tx")
	w.contains(w.do("bank/bank-2", sign, id, "--submit=false").Next, "inbox submit")
	w.do("bank", "inbox show --out", file, id)
	w.equal(w.do("bank", "inbox withdraw", id).State, "withdrawn")
	w.do("bank", "submit", file)
	w.equal(w.do("bank", "inbox show", id).State, "booked")

	id = w.do("bank", deposit, "--send-to", "bank").Request
	w.fails(exit.Rejected, "MISSING_SECOND_PERSON", "bank", "inbox submit --force", id)
	w.contains(w.do("bank", "inbox list").Refusal, "MISSING_SECOND_PERSON")

	id = w.do("bank", deposit, "--send-to", "bank", "--expiry", "2024-01-02T10:00:00+08:00").Request
	w.Does("timekeeper", "clock", "set", "2024-01-02T11:00:00+08:00")
	w.fails(exit.Failed, "is expired", "bank/bank-2", sign, id)
}

func TestSeriesResumesAfterRefusalAndOutage(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	files := []string{filepath.Join(t.TempDir(), "1.tx"), filepath.Join(t.TempDir(), "2.tx")}
	w.do("bank", deposit, "--out", files[0])
	w.do("bank", "withdraw --from entity-1 --yuan 800.00 --yes --out", files[1])
	id := w.do("bank", "inbox send", files...).Request
	w.fails(exit.Rejected, "signatures are stored", "bank/bank-2", sign, id)
	w.equal(w.do("bank", "inbox show", id).Booked, 1)
	w.Does("bank", strings.Fields(deposit)...)
	w.Set(func() { w.Lost = api.ErrUnknownOutcome })
	w.fails(exit.Unknown, "inbox submit "+id, "bank", "inbox submit --timeout 2s", id)
	w.Set(func() { w.Lost = nil })
	w.equal(w.do("bank", "inbox submit", id).Booked, 2)
	w.contains(clitest.MustRun(t, w.line("bank/bank-2", sign, id)...), `"booking":"found"`)
}

func TestOfflineSignerAndDeskFile(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id, dir := w.do("registry", issue, "--send-to", "region", "--cosign", w.keyFile("registry-2")).Request, t.TempDir()
	w.do("region", "inbox show --out", dir+"/1.request.json", id)
	other := world{Solo: w.Solo, stores: w.stores[:1]}.instance()
	w.must(os.RemoveAll(filepath.Join(w.stores[0].Name(), "inbox")))
	other.fails(exit.Failed, "belongs to registry", "region", "inbox send", dir+"/1.request.json")
	w.equal(other.do("registry", "inbox send --to region", dir+"/1.request.json").Next, "region")

	w.do("region", "inbox show --out", dir+"/1.tx", id)
	w.do("bank", "cosign --yes --out", dir+"/foreign.tx", dir+"/1.tx")
	w.fails(exit.Failed, "cannot sign for the sender or an addressee", "region", "inbox send", dir+"/foreign.tx")
	w.do("region/region-2", "cosign --yes --out", dir+"/2.tx", dir+"/1.tx")
	w.do("region", "inbox send", dir+"/2.tx")
	w.contains(w.do("region", sign, id).Next, "--force")
	w.equal(w.do("region", "inbox submit --force", id).State, "booked")
}

func TestRevokedAndViewingKeys(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.Does("bank", "key", "add", w.newKey("bank", "leaver"))
	w.Does("bank", "key", "add", w.newKey("bank", "viewer"), "--rights", "view")
	id := w.do("bank/leaver", deposit, "--send-to", "bank").Request
	w.Does("bank", "key", "revoke", w.keyFile("leaver"))
	w.equal(clitest.Run(w.line("bank/leaver", "inbox show", id)...).Code, exit.Failed)
	w.equal(w.do("bank/viewer", "inbox list").Request, id)
	w.fails(exit.Failed, "may only view", "bank/viewer", "inbox withdraw", id)
	w.equal(w.do("bank", sign, id).Next, "another person of bank")
	w.equal(w.do("bank/bank-2", sign, id).State, "booked")
}

func TestBadRequests(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.fails(exit.BadUsage, "is empty", "bank", deposit, "--send-to", "")
	w.fails(exit.BadUsage, "cannot be combined", "bank", deposit, "--send-to", "bank", "--prepare")
	w.fails(exit.BadUsage, "needs --send-to", "bank", deposit, "--send-note", "x")
	w.fails(exit.Failed, "has no account", "bank", deposit, "--send-to", "../nobody")
	w.fails(exit.BadUsage, "invalid JSON", "bank", "inbox send", clitest.TextFile(t, `{"format": "carbonledger-signature-request/1",`))
	w.fails(exit.BadUsage, "damaged", "bank", "inbox send", clitest.TextFile(t, "hello"))
	w.equal(len(w.list("bank", "inbox list --all")), 0)
	w.service.Stop()
	file := clitest.TextFile(t, "the notice")
	w.fails(exit.Failed, "give --out", "bank", deposit, "--send-to", "bank")
	w.fails(exit.Failed, "nothing was signed", "ministry", notice, file, "--text", file, "--send-to", "ministry")
	w.do("bank", deposit, "--out", file+".tx")
	w.fails(exit.Failed, "nothing was sent", "bank", "inbox send", file+".tx")

	failing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	defer failing.Close()
	w.service.URL = failing.URL
	w.fails(exit.Failed, "give --out", "ministry", notice, file, "--text", file, "--send-to", "ministry")
	w.fails(exit.Unknown, "whether it arrived", "bank", deposit, "--send-to", "bank")
	w.equal(w.Submits, 0)
}

func TestBothSidesVerify(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	for i := range 2 {
		w.do("bank", deposit, "--send-to", "bank", "--reference", fmt.Sprint(i))
	}
	c := w.client("bank")
	all, err := c.List(t.Context(), false)
	w.must(err)
	first, second := all[0], all[1]
	w.equal(first.Series[0].Body.Expiry, first.Expires)
	for _, change := range []func(*inbox.Transaction){
		func(x *inbox.Transaction) { x.Signed.Body = second.Series[0].Signed.Body },
		func(x *inbox.Transaction) { x.Dry = x.Signed.Signatures },
		func(x *inbox.Transaction) { x.Signed = tx.Transaction{} },
	} {
		changed := first.Series[0]
		change(&changed)
		_, err := c.Post(t.Context(), inbox.Series{changed}, inbox.Envelope{})
		w.equal(documents.StatusOf(err), http.StatusBadRequest)
	}
	for _, change := range []func(*inbox.Request){
		func(r *inbox.Request) { r.Parts = second.Parts },
		func(r *inbox.Request) { r.Signers = append(r.Signers, inbox.Signer{Party: "ministry"}) },
		func(r *inbox.Request) { r.Note = "\n  1. something else" },
		func(r *inbox.Request) { r.Accepted = 1 },
	} {
		changed := *first
		change(&changed)
		mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(changed) }))
		c.Service.URLs = []string{mock.URL}
		_, err := c.Get(t.Context(), first.Series.ID())
		w.equal(err, inbox.ErrAltered)
		mock.Close()
	}
}

func TestSignersReadNamedFiles(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id := w.do("verifier", "verification record --entity entity-1 --year 2023 --tonnes 100 --yes --send-to region,entity-2",
		"--report", clitest.TextFile(t, "the report")).Request
	dir := t.TempDir()
	const get = "documents get --request"
	w.fails(exit.Failed, "no request", "entity-1", get, id, "--out", dir)
	w.fails(exit.Failed, "1 of 1 files", "entity-2", get, id, "--out", dir) // addressed by mistake
	w.do("region", get, id, "--out", dir)
	paths, err := filepath.Glob(filepath.Join(dir, "verification", "*.txt"))
	w.must(err)
	w.equal(len(paths), 1)
	w.do("verifier", "inbox withdraw", id)
	w.fails(exit.Failed, "1 of 1 files", "region", get, id, "--out", t.TempDir())
}

func TestRequestKeepsItsFirstHeight(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	for _, first := range []uint64{7, 0} { // a client of an earlier release sends none
		body := &tx.Body{ChainId: "c", Party: "registry", Reference: fmt.Sprint("height-", first),
			Operations: []tx.Operation{
				{Operation: &tx.Operation_ChangeAccount{ChangeAccount: &tx.ChangeAccount{Party: "entity-1", Name: "New"}}}}}
		raw, err := tx.NewTransaction(w.Domain, body, w.key("registry"))
		w.must(err)
		series, err := inbox.ReadSeries(w.Domain, []cosigning.Part{{Signed: raw}})
		w.must(err)
		_, err = w.client("registry").Post(t.Context(), series, inbox.Envelope{Height: first})
		w.must(err)
		w.must(series.Sign(w.Domain, w.key("registry-2")))
		r, err := w.instance().client("registry").Post(t.Context(), series, inbox.Envelope{Height: 9})
		w.must(err)
		w.equal(len(r.Signers), 2)
		w.equal(r.Height, first)
		file, err := r.File()
		w.must(err)
		w.equal(cosigning.Height(file), first)
		w.equal(cosigning.Height(raw), uint64(0))
	}
}
