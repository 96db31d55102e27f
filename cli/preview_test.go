package cli_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/longtest"
	"carbonledger/internal/previewing"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

const (
	previewPassed  = "the ledger accepts this once it is signed"
	previewRefused = "the ledger REFUSES this"
	noPreview      = "there is no preview"
	outdated       = "OUTDATED REQUEST"
	notCompared    = "it was not checked whether the records have changed"
	lastSignature  = "Nobody else must sign"
)

// says runs a command for people, and returns what it printed. words may be followed by arguments that have spaces.
func (w world) says(code int, person, words string, more ...string) clitest.Ran {
	w.T.Helper()
	var line []string
	for _, word := range w.line(person, words, more...) {
		if word != "--json" {
			line = append(line, word)
		}
	}
	r := clitest.Run(line...)
	if r.Code != code {
		w.T.Fatalf("%s: exit code %d, want %d\n%s%s", words, r.Code, code, r.Out, r.Err)
	}
	return r
}

func (w world) shows(text string, parts ...string) {
	w.T.Helper()
	for _, part := range parts {
		w.contains(text, part)
	}
}

func (w world) lacks(text string, parts ...string) {
	w.T.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			w.T.Errorf("%q has %q", text, part)
		}
	}
}

func (w world) prepares(person, words string, more ...string) (id string) {
	w.T.Helper()
	out := w.says(exit.Done, person, words, append(more, "--prepare", "--pending", w.T.TempDir())...).Out
	return regexp.MustCompile(`approve ([0-9a-f]{64})`).FindStringSubmatch(out)[1]
}

// previewJSON is what --dry-run and "inbox show" print.
type previewJSON struct {
	Reason  string
	Preview struct {
		Verdict   string
		Rejection struct{ Reason string }
		Missing   []struct{ Party string }
		Orders    []struct{ Fills []struct{ Price string } }

		Changes, Outdated []struct{ Kind, Name, Party, Before, After string }
	}
}

func (w world) previewJSON(person, words string, more ...string) (out previewJSON) {
	w.T.Helper()
	w.must(json.Unmarshal([]byte(clitest.Run(w.line(person, words, more...)...).Out), &out))
	return out
}

func TestFirstSignerLearnsTheRefusal(t *testing.T) {
	longtest.Slow(t)
	w, dir := newWorld(t), t.TempDir()
	const wrong, right = "deposit --to entity-9 --yuan 9.00 --yes", "deposit --to entity-1 --yuan 9.00 --yes"
	const figure = "entity-1: Money 资金余额: 0.00 yuan -> 9.00 yuan"

	r := w.says(exit.Rejected, "bank", wrong+" --dry-run")
	w.shows(r.Out, "MISSING_SECOND_PERSON")
	w.shows(r.Err, previewRefused, "rejected the transaction: UNKNOWN_COUNTERPARTY")
	w.lacks(r.Err, "add further keys")
	w.shows(w.says(exit.Rejected, "bank", wrong+" --dry-run --prepare").Out, "would be rejected", "UNKNOWN_COUNTERPARTY")
	w.shows(w.says(exit.Done, "bank", right+" --dry-run --prepare").Out, "would be accepted")
	r = w.says(exit.Rejected, "bank", right+" --dry-run")
	w.shows(r.Out, "MISSING_SECOND_PERSON")
	w.shows(r.Err, previewPassed, figure, "--cosign KEY")
	got := w.previewJSON("bank", wrong+" --dry-run")
	w.equal(got.Reason+" "+got.Preview.Verdict+" "+got.Preview.Rejection.Reason,
		"MISSING_SECOND_PERSON REJECTED UNKNOWN_COUNTERPARTY")
	got = w.previewJSON("bank", right+" --dry-run")
	w.equal(fmt.Sprint(got.Preview.Missing, got.Preview.Changes[0]), "[{bank}] {money balance entity-1 0 900}")

	// What is booked later is signed all the same.
	for i, route := range []string{"--send-to bank", "--prepare --pending " + dir, "--out " + dir + "/%d.tx"} {
		route := func(n int) string { return " " + strings.Replace(route, "%d", fmt.Sprint(n), 1) }
		r := w.says(exit.Done, "bank", wrong+route(i))
		w.shows(r.Err, previewRefused, "UNKNOWN_COUNTERPARTY")
		w.lacks(r.Err, previewPassed)
		r = w.says(exit.Done, "bank", right+route(i+1))
		w.shows(r.Err, previewPassed, "Must still sign 尚须签署: bank (1 more", figure)
		w.lacks(r.Err, "warning", "Booked", "--cosign KEY")
	}
	w.shows(w.says(exit.Done, "bank/bank-2", "cosign --yes --out", dir+"/4.tx", dir+"/2.tx").Err, previewRefused)
	w.shows(w.says(exit.Done, "bank/bank-2", "cosign --yes --out", dir+"/5.tx", dir+"/3.tx").Err, lastSignature, figure)
	w.shows(w.says(exit.Done, "bank", "inbox send", dir+"/3.tx").Err, previewPassed, figure)
	w.equal(w.Submits, 2)
}

func TestSenderLearnsThatARequestCannotSucceed(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.Does("bank", "deposit", "--to", "entity-1", "--yuan", "100")
	const payout = "withdraw --from entity-1 --yuan 80.00 --yes"
	id := w.do("bank", payout, "--send-to", "bank").Request
	w.prepares("bank", payout)
	lists := func() []string {
		return []string{
			w.says(exit.Done, "bank", "inbox list").Out, w.says(exit.Done, "bank", "inbox show", id).Out,
			w.says(exit.Done, "bank", "query prepared bank").Out, w.says(exit.Done, "bank/bank-2", "approve").Out,
		}
	}
	for _, list := range lists() {
		w.lacks(list, "INSUFFICIENT", "not checked")
	}
	w.equal(w.do("bank", "inbox list").Next, "another person of bank")
	w.Does("bank", "withdraw", "--from", "entity-1", "--yuan", "30")
	for _, list := range lists() {
		w.shows(list, "INSUFFICIENT")
		w.lacks(list, "not now")
	}
	w.contains(w.do("bank", "inbox list").Next, "remove the cause")
}

func TestOlderRequestSaysWhatItUndoes(t *testing.T) {
	longtest.Slow(t)
	w, dir := newWorld(t), t.TempDir()
	rename := func(name string) string { return "account change entity-1 --yes --document D-1 --name " + name }
	w.Does("registry", strings.Fields(rename("First"))...)
	request := w.do("registry", rename("Tpyo"), "--send-to", "registry").Request
	prepared := w.prepares("registry", rename("Tpyo"))
	w.do("registry", rename("Tpyo"), "--out", dir+"/1.tx")
	w.do("registry", rename("Tpyo"), "--out", dir+"/named.tx", "--reference", "R-1")
	w.do("registry", "inbox show --out", dir+"/saved.tx", request)
	w.do("registry", rename("Tpyo"), "--out", dir+"/sent.tx")
	sent := w.do("registry", "inbox send", dir+"/sent.tx").Request
	reviews := func() (all []string) {
		for _, line := range []string{
			"inbox sign " + request, "inbox sign " + sent, "approve " + prepared,
			"cosign --out never.tx " + dir + "/1.tx", "cosign --out never.tx " + dir + "/saved.tx",
		} {
			shown, _, _ := strings.Cut(w.says(exit.BadUsage, "registry/registry-2", line).Err,
				"carbonledger: nothing was signed")
			all = append(all, shown)
		}
		return append(all, w.says(exit.Done, "registry", "inbox show", request).Err)
	}
	for _, shown := range reviews() {
		w.shows(shown, `"First" -> "Tpyo"`)
		w.lacks(shown, outdated, notCompared)
	}

	w.Does("registry", strings.Fields(rename("Right"))...)
	const change = `entity-1: Name 名称: "First" -> "Right"` + "\n"
	for _, shown := range reviews() {
		w.shows(shown, outdated, `"Right" -> "Tpyo"`)
		if !strings.HasSuffix(shown, change) {
			t.Errorf("the change is not last before the question:\n%s", shown)
		}
	}
	w.equal(fmt.Sprint(w.previewJSON("registry", "inbox show", request).Preview.Outdated),
		"[{account name entity-1 First Right}]")
	w.shows(w.says(exit.Done, "registry/registry-2", "cosign --yes --out", dir+"/n.tx", dir+"/named.tx").Err, notCompared)
	w.says(exit.Done, "registry/registry-2", "cosign --yes --out", dir+"/2.tx", dir+"/1.tx")
	w.shows(w.says(exit.Done, "registry", "submit", dir+"/2.tx").Err, outdated, change, "Booked", `"Right" -> "Tpyo"`)
}

func TestIrreversibleOperationsShowTonnes(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t, "--parameter", "obligation.deadline.2023=2024-01-31")
	province := []string{"--cosign", w.keyFile("region"), "--cosign", w.keyFile("region-2")}
	w.Does("registry", append(strings.Fields(issue), province...)...)
	w.Does("verifier", "verification", "record", "--entity", "entity-1", "--year", "2023", "--tonnes", "500",
		"--report", strings.Repeat("ab", 32))
	w.Does("region", "obligation", "set", "--entity", "entity-1", "--year", "2023", "--tonnes", "500")
	w.Does("timekeeper", "clock", "set", "2024-02-05T09:00:00+08:00")
	for _, c := range []struct{ line, figure string }{
		{"force-surrender --entity entity-1 --year 2023", "entity-1: CEA22 held CEA22持有量: 80,000 t -> 79,500 t"},
		{"account merge --from entity-1 --to entity-2 --send-to entity-2", "entity-2: CEA22 held CEA22持有量: 0 t -> 79,500 t"},
	} {
		r := w.says(exit.Done, "registry", c.line+" --document D-2 --yes --send-to region")
		w.shows(r.Err, c.figure, "Must still sign 尚须签署: region")
		id := w.do("registry", "inbox list").Request
		for _, person := range []string{"registry/registry-2", "region", "region/region-2", "entity-2"} {
			if w.do("registry", "inbox show", id).State == "open" {
				r = w.says(exit.Done, person, sign, id)
				w.shows(r.Err, c.figure)
				w.lacks(r.Err, "Booked", outdated)
			}
		}
		w.shows(r.Err, lastSignature)
		w.equal(w.do("registry", "inbox show", id).State, "booked")
	}
}

func TestDryRunOfATakingNamesItsFills(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "order place CEA23 sell 3,000 --price 79.00")
	m.does("entity-1", "order place CEA23 sell 3,000 --price 84.00")
	take := m.As("entity-2", strings.Fields("order take CEA23 buy 5,000 --up-to 84.00 --yes --pending "+t.TempDir())...)
	pagetest.RequireShown(t, clitest.Run(append(take, "--dry-run")...).Err,
		"5,000 t traded, 0 t stay open", "3,000 t at 79.00", "2,000 t at 84.00")
	var got previewJSON
	if err := json.Unmarshal([]byte(clitest.MustRun(t, append(take, "--dry-run", "--json")...)), &got); err != nil ||
		fmt.Sprint(got.Preview.Orders) != "[{[{79.00} {84.00}]}]" {
		t.Errorf("%+v, %v", got, err)
	}
	pagetest.RefuseShown(t, clitest.Run(take...).Err, "Booked", "warning", "note")

	m.does("entity-1", "order place CEA23 sell 5 --price 85.00 --prepare")
	waiting := clitest.MustRun(t, m.As("entity-1", "query", "prepared", "entity-1", "--json")...)
	pagetest.RequireShown(t, waiting, `"state":"waiting"`, `"refusal":""`)
	m.does("timekeeper", "clock set 2024-01-02T16:00:00+08:00")
	late := strings.Fields("order place CEA23 sell 1 --price 79.00 --yes --out " + t.TempDir() + "/1.tx")
	r := clitest.Run(m.As("entity-1", late...)...)
	pagetest.RequireShown(t, r.Err, previewRefused, "not now: ")
}

// earlierRelease is a ledger without previews.
type earlierRelease struct{ *state.View }

func (earlierRelease) Preview() {}

func TestWithoutPreview(t *testing.T) {
	longtest.Slow(t)
	w, dir := newWorld(t), t.TempDir()
	offline := func(key string, line ...string) string {
		r := clitest.Run(append(line, "--yes", "--genesis", w.Genesis, "--party", "bank", "--key", w.keyFile(key))...)
		w.equal(r.Code, exit.Done)
		return r.Err
	}
	w.shows(offline("bank", append(strings.Fields(deposit), "--out", dir+"/1.tx")...), noPreview, "give --api")
	w.shows(offline("bank-2", "cosign", dir+"/1.tx", "--out", dir+"/2.tx"), noPreview, notCompared)
	w.shows(offline("bank-2", "cosign", dir+"/1.tx", "--out", dir+"/3.tx", "--api", "127.0.0.1:1", "--timeout", "50ms"),
		noPreview, "no node of this network answered")
	r := clitest.Run("submit", dir+"/2.tx", "--api", w.Address)
	w.shows(r.Out, "accepted")
	w.shows(r.Err, "no figures are shown", "--party, --key")
	w.shows(w.says(exit.Done, "bank", "submit", dir+"/2.tx").Err, "Booked", "0.00 yuan -> 500.00 yuan")

	plan := tx.Body{Party: "ministry", Reference: "F-1", Operations: []tx.Operation{
		{Operation: &tx.Operation_Refound{Refound: &tx.Refound{Number: 1, LogKey: []byte{0xab, 0xcd}}}}}}
	body, err := plan.Marshal()
	w.must(err)
	raw, err := (&tx.Transaction{Body: body}).Marshal()
	w.must(err)
	w.must(os.WriteFile(dir+"/plan.tx", raw, 0o600))
	w.shows(w.says(exit.BadUsage, "ministry", "cosign --out never.tx", dir+"/plan.tx").Err,
		noPreview, "no ledger can try a forced recovery", "the log's new key: abcd")

	w.Set(func() { w.Lies = func(v api.View) api.View { return earlierRelease{v.(*state.View)} } })
	r = w.says(exit.Done, "bank", deposit, "--cosign", w.keyFile("bank-2"), "--pending", dir)
	w.shows(r.Err, noPreview, "this validator's release has no previews")
	w.lacks(r.Err, previewPassed, previewRefused)
	w.equal(w.previewJSON("bank", deposit, "--dry-run").Preview.Verdict, "NOT_CHECKED")
	w.prepares("bank", deposit)
	w.shows(clitest.Run(w.line("bank", "query prepared")...).Out, `"refusal":"","refusal_checked":false`)
	id := w.do("bank", deposit, "--send-to", "bank").Request
	w.equal(w.do("bank", "inbox list").Next, "another person of bank")
	w.shows(w.says(exit.Done, "bank/bank-2", sign, id).Err, noPreview, notCompared)
	w.equal(w.do("bank", "inbox show", id).State, "booked")
}

// busyLedger calls a function after each preview.
type busyLedger struct {
	*state.View
	after func()
}

func (l busyLedger) Preview(parts []previewing.Part, since uint64, r previewing.Reader) (*previewing.Result, error) {
	defer l.after()
	return l.View.Preview(parts, since, r)
}

func TestReceiptShowsWhatDiffersFromThePreview(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	other, err := os.ReadFile(w.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1"))
	w.must(err)
	line := append(strings.Fields(deposit), "--cosign", w.keyFile("bank-2"), "--pending", t.TempDir())
	bookOther := sync.OnceFunc(func() {
		if _, err := w.Submit(t.Context(), [][]byte{other}); err != nil {
			t.Error(err)
		}
	})
	w.Set(func() { w.Lies = func(v api.View) api.View { return busyLedger{v.(*state.View), bookOther} } })
	w.shows(w.says(exit.Done, "bank", "", line...).Err, "0.00 yuan -> 500.00 yuan", "Booked", "1.00 yuan -> 501.00 yuan")
	w.lacks(w.says(exit.Done, "bank", "", line...).Err, "Booked")
}

func TestTablePreviewIsASummary(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	table := workbook(t, openFirms(t, w.Solo, 12))
	r := w.says(exit.Done, "registry",
		"issue --stage final --instrument CEA23 --document D-1 --yes --send-to region --table", table)
	w.shows(r.Err, "12 accounts in all 合计: CEA23 held CEA23持有量: 0 t -> 150,000 t")
	w.lacks(r.Err, "firm-7: ")
}

func TestEveryPathReportsBreaks(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	const day, warning = "2024-01-02", "2024-01-02 is NOT reconciled: money"
	w.Does("exchange", "day", "open", day)
	w.Does("exchange", "day", "close", day)
	w.Does("exchange", "day", "state", day, "--trades", "0", "--tonnes", "0", "--yuan", "0",
		"--tradable", "CEA22=0", "--tradable", "CEA23=0")
	for _, money := range []string{"7", "0"} {
		w.Does("bank", "day", "state", day, "--money", money)
		id := w.do("registry", "day reconcile --yes --send-to registry", day).Request
		file := w.Signs("registry", "day", "reconcile", day)
		w.equal(strings.Contains(clitest.Run("submit", file, "--api", w.Address).Err, warning), money != "0")
		if money != "0" {
			w.shows(w.says(exit.Done, "registry/registry-2", sign, id).Err, warning)
		}
	}
}

func TestPreviewNeedsThePassphraseOnce(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.must(keyfile.Write(w.keyFile("locked"), w.key("bank"), "a long passphrase", keyfile.Options{}))
	// Like a terminal, a pipe gives the passphrase only once.
	pipe, typed, err := os.Pipe()
	w.must(err)
	defer pipe.Close()
	_, err = typed.WriteString("a long passphrase\n")
	w.must(errors.Join(err, typed.Close()))
	r := w.says(exit.Done, "bank/locked", deposit, "--cosign", w.keyFile("bank-2"), "--pending", t.TempDir(),
		"--passphrase-file", fmt.Sprint("/dev/fd/", pipe.Fd()))
	w.shows(r.Err, previewPassed)
	w.lacks(r.Err, "note")
}

func TestCorrectionsAreShownWithAndWithoutPreview(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.Does("verifier", "verification", "record", "--entity", "entity-1", "--year", "2023", "--tonnes", "500",
		"--report", strings.Repeat("ab", 32))
	for i, times := range []int{1, 2} { // an earlier validator's receipt repeats them
		line := fmt.Sprintf("verification record --entity entity-1 --year 2023 --tonnes %d --yes --report %s --cosign %s",
			600+100*i, strings.Repeat("ab", 32), w.keyFile("verifier-2"))
		w.shows(clitest.MustRun(t, w.line("verifier", line, "--dry-run")...), `"corrections":[{`)
		shown := w.says(exit.Done, "verifier", line, "--pending", t.TempDir()).Err
		_, consequences, _ := strings.Cut(shown, "Consequences:")
		w.shows(consequences, fmt.Sprintf("%d t -> %d t", 500+100*i, 600+100*i), "后果")
		w.equal(strings.Count(shown, "Consequences:"), times)
		w.Set(func() { w.Lies = func(v api.View) api.View { return earlierRelease{v.(*state.View)} } })
	}
}

// outdatedSubmissions returns commands that each book a complete request over a newer record.
func (w world) outdatedSubmissions() []string {
	dir := w.T.TempDir()
	rename := func(name string) string { return "account change entity-1 --yes --document D-1 --name " + name }
	w.Does("registry", strings.Fields(rename("First"))...)
	id := w.do("registry", rename("Old"), "--send-to", "registry").Request
	w.do("registry/registry-2", sign, id, "--submit=false")
	w.do("registry", rename("Older"), "--out", dir+"/1.tx", "--cosign", w.keyFile("registry-2"))
	w.Does("registry", strings.Fields(rename("Right"))...)
	return []string{"inbox submit " + id, "submit " + dir + "/1.tx"}
}

func TestSubmissionWarnsBeforeItBooks(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	lines := w.outdatedSubmissions()
	for _, line := range lines {
		w.shows(w.says(exit.Done, "registry", line).Err, outdated)
	}
	var both strings.Builder
	cli.Run(append(strings.Fields(lines[1]), "--api", w.Address), nil, &both, &both)
	before, _, _ := strings.Cut(both.String(), "accepted at height")
	w.shows(before, "the records were not compared")
}

func TestMovedBalanceIsNoWarning(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.Does("bank", "deposit", "--to", "entity-2", "--yuan", "1") // height 0 stands for an unknown one
	id := w.do("bank", "deposit --to entity-1 --yuan 9.00 --yes --send-to bank").Request
	w.Does("bank", "deposit", "--to", "entity-1", "--yuan", "7")
	shown := w.says(exit.Done, "bank/bank-2", sign, id).Err
	w.shows(shown, "note: these balances have moved", "0.00 yuan -> 7.00 yuan")
	w.lacks(shown, outdated)
}

func TestUncheckedPreparedHasNoRefusal(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.prepares("bank", "deposit --to entity-1 --yuan 9.00 --yes")
	w.shows(clitest.Run(w.line("bank", "query prepared bank")...).Out, `"refusal":"","refusal_checked":true`)
	w.shows(clitest.Run(w.line("auditor", "query prepared bank")...).Out, `"refusal":"","refusal_checked":false`)
}

// revoking refuses every transaction before consensus.
type revoking struct{ *clitest.Solo }

func (revoking) Submit(context.Context, [][]byte) ([]tx.Receipt, error) {
	return nil, &tx.Rejection{Reason: tx.KeyRevoked}
}

func TestRefusalsAreSentences(t *testing.T) {
	longtest.Slow(t)
	w, file := newWorld(t), t.TempDir()+"/1.tx"
	r := w.says(exit.Done, "region", "deposit --to entity-1 --yuan 9.00 --yes --out", file)
	w.shows(r.Err, "region (province)", "region（省级主管部门）")
	w.lacks(r.Err, "ROLE_REGION")
	server := startBackend(t, revoking{w.Solo})
	server.SetProblem("")
	r = clitest.Run("submit", file, "--api", server.Address())
	w.equal(r.Code, exit.Rejected)
	w.shows(r.Err, tx.KeyRevoked.Text(), tx.KeyRevoked.TextChinese())
}

func TestRequestsOfOneCommandReplaceEachOther(t *testing.T) {
	longtest.Slow(t)
	w, dir := newWorld(t), t.TempDir()
	const warning = "several of these requests change the same figure"
	var files, ids []string
	for i, change := range []string{"entity-1 --name Old", "entity-1 --name New", "entity-2 --name Other"} {
		line := "account change --yes --document D-1 " + change
		files, ids = append(files, fmt.Sprint(dir, "/", i, ".tx")), append(ids, w.prepares("registry", line))
		w.do("registry", line, "--out", files[i], "--cosign", w.keyFile("registry-2"))
	}
	w.lacks(w.says(exit.BadUsage, "registry/registry-2", "approve", ids[1:]...).Err, warning)
	w.shows(w.says(exit.BadUsage, "registry/registry-2", "approve", ids[1], ids[0]).Err, warning, `-> "New"`, `-> "Old"`)
	w.shows(w.says(exit.Done, "registry", "submit", files...).Err, warning)
	w.shows(w.says(exit.Done, "registry", "submit", files[0]).Err, "Booked at 2024-")

	const restrict = "account restrict entity-2 --yes --document D-2 --restriction "
	lift, impose := w.prepares("registry", restrict+"none"), w.prepares("registry", restrict+"use")
	w.shows(w.says(exit.Done, "registry/registry-2", "approve --yes --dry-run", impose, lift).Err, "request 2 has no result")

	const set = "parameter set open.orders --yes --from 2024-06-03 "
	w.Does("ministry", strings.Fields("parameter set open.orders --from 2024-06-03 500")...)
	raise, restore := w.prepares("ministry", set+"800"), w.prepares("ministry", set+"500")
	w.shows(w.says(exit.Done, "ministry/ministry-2", "approve --yes --dry-run", raise, restore).Err, "request 2 has no result")
}

func TestMergerIsComputedFromMovedBalances(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	id := w.do("registry", "account merge --from entity-1 --to entity-2 --document D --yes --send-to region").Request
	w.Does("bank", "deposit", "--to", "entity-1", "--yuan", "49")
	w.shows(w.says(exit.Done, "registry/registry-2", sign, id).Err, outdated, "1.00 yuan -> 50.00 yuan")
}

func TestSignersLearnWhatIsMissing(t *testing.T) {
	longtest.Slow(t)
	w, dir := newWorld(t), t.TempDir()
	w.Does("bank", "deposit", "--to", "entity-2", "--yuan", "1") // height 0 stands for an unknown one
	w.do("bank", deposit, "--out", dir+"/half.tx")
	w.shows(w.says(exit.Rejected, "bank", "submit", dir+"/half.tx").Err, "Must still sign 尚须签署: bank")
	w.shows(w.says(exit.Done, "registry", issue, "--yes", "--prepare", "--pending", dir).Err, "--send-to PARTY")

	const late = "only since it was stored"
	w.lacks(w.says(exit.Done, "bank/bank-2", "approve --yes --dry-run", w.prepares("bank", deposit)).Err, late)
	named := w.prepares("bank", deposit, "--reference", "P-1")
	w.shows(w.says(exit.Done, "bank/bank-2", "approve --yes --dry-run", named).Err, late)
}
