package cli_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/longtest"
)

// shown returns what a successful command tells the signer.
func (w world) shown(person, words string, more ...string) string {
	w.T.Helper()
	r := clitest.Run(w.line(person, words, more...)...)
	if r.Code != exit.Done {
		w.T.Fatal(r.Err)
	}
	return r.Err
}

func TestCosignersSeeVerificationAndTable(t *testing.T) {
	longtest.Slow(t)
	w, dir := newWorld(t, "--instrument", "CEA25:2025:70.00"), t.TempDir()
	sheet, report := dir+"/year.csv", dir+"/report.txt"
	does := func(party, line string, more ...string) {
		w.Does(party, append(strings.Fields("emission "+line), more...)...)
	}
	clitest.MustRun(t, "emission", "template", sheet, "--sector", "power", "--year", "2025", "--example")
	does("ministry", "edition publish --year 2025 --document E-1")
	does("region", "enrol entity-1 --year 2025 --document L-1")
	does("entity-1", "file facilities", sheet)
	does("entity-1", "file plan", sheet, "--file", report)
	w.Does("timekeeper", "clock", "set", "2026-01-05T09:00:00+08:00")
	does("entity-1", "file month --month 1,2,3,4,5,6,7,8,9,10,11,12", sheet)
	does("region", "finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text accepted")
	does("entity-1", "file report --declare", sheet, "--file", report)
	does("region", "commission entity-1 --year 2025 --body verifier --document C-1")
	w.Does("verifier", "key", "add", w.newKey("verifier", "verifier-3"), "--person", "Zhao Min",
		"--cosign", w.keyFile("ministry"), "--cosign", w.keyFile("ministry-2"))
	id := w.do("verifier", "emission verify entity-1 --year 2025 --yes --send-to verifier --file", report).Request
	w.contains(w.shown("verifier/verifier-2", sign, id, "--cosign", w.keyFile("verifier-3")), "This verification gives 2,355,346 t")
	does("region", "confirm entity-1 --year 2025 --tonnes 2,355,346 --document V-1")
	does("region", "draw-table --ready --year 2025 --stage final --document T-1")

	const issueTable, total = "emission issue-table 1 --year 2025 --yes --send-to region", "2,389,564 t in all"
	id = w.do("registry", issueTable, "--sha256", strings.Repeat("ab", 32)).Request
	w.fails(exit.Failed, "does not have this SHA-256", "region", sign, id)
	id = w.do("registry", issueTable).Request
	w.do("region", "inbox show --out", dir+"/1.tx", id)
	w.contains(w.shown("region", "cosign --yes --out", dir+"/2.tx", dir+"/1.tx"), total)
	w.contains(w.shown("bank", "cosign --yes --out", dir+"/3.tx", dir+"/1.tx"), "rows cannot be shown")
	clitest.MustFail(t, exit.Done, "rows cannot be shown: give --api",
		"cosign", dir+"/1.tx", "--yes", "--out", dir+"/4.tx", "--genesis", w.Genesis, "--key", w.keyFile("region"))
	for _, person := range []string{"region", "registry/registry-2", "region/region-2"} {
		pagetest.RequireShown(t, w.shown(person, sign, id), total, "entity-1")
	}
	w.equal(w.do("registry", "inbox show", id).State, "booked")
}

func TestCosignersLearnOfFiles(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	file := clitest.TextFile(t, "the notice")
	w.do("ministry", notice, file, "--text", file, "--out", file+".tx")
	w.contains(w.shown("ministry", "inbox send", file+".tx"), "is not uploaded")
	id := w.do("ministry", "inbox list").Request
	pagetest.RequireShown(t, w.shown("ministry", sign, id, "--submit=false"), "PUBLIC 公开", "is not uploaded", "documents get --request "+id)
	w.shown("ministry", "documents upload", file)
	w.equal(strings.Contains(w.shown("ministry", sign, id, "--submit=false"), "warning"), false)
	w.contains(w.shown("ministry/ministry-2", "cosign --yes --out", file+"2.tx", file+".tx"), "PUBLIC 公开")
	w.equal(strings.Count(w.shown("ministry", "submit", file+"2.tx"), "documents upload"), 1)
}

func TestSenderLearnsWhatIsMissing(t *testing.T) {
	w := newWorld(t)
	w.fails(exit.Rejected, "--send-to", "bank", deposit, "--pending", t.TempDir())
	w.contains(w.do("entity-1", deposit, "--send-to", "entity-1").Next, "remove the cause")
}

func TestIDPrefixes(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	id := w.do("bank", deposit, "--send-to", "bank").Request
	w.fails(exit.BadUsage, "first 8", "bank", "inbox show", id[:7])
	w.fails(exit.Failed, "0 IDs", "region", "inbox show", id[:8])
	w.equal(w.do("bank", "inbox send --to region", id[:9]).Request, id)
	w.equal(w.do("region", "inbox show", strings.ToUpper(id[:8])).Request, id)

	twins := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = documents.WriteJSON(w, inbox.Listing{IDs: []string{id, id[:32] + id[:32]}})
	}))
	defer twins.Close()
	w.service.URL = twins.URL
	w.fails(exit.Failed, "2 IDs", "bank", "inbox show", id[:8])
}
