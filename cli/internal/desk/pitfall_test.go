package desk_test

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// These tests cover the warnings of commands and desks together, on real ledgers.

const mayApply = "This may apply"

func onVersion2(t *testing.T, parameters string) *network {
	t.Parallel()
	flags := []string{"--instrument", "CEA25:2025:70.00"}
	for p := range strings.FieldsSeq(parameters) {
		flags = append(flags, "--parameter", p)
	}
	return wrap(t, clitest.NewSoloOn(t, 2, flags...))
}

// warns runs a command line that succeeds, and expects one warning for each text. It returns the output.
func (n *network) warns(line string, texts ...string) string {
	n.T.Helper()
	words := append(strings.Fields(line), "--yes")
	if words[1] != "cosign" {
		words = append(words, "--pending", n.T.TempDir())
	}
	r := clitest.Run(n.As(words[0], words[1:]...)...)
	ok := r.Code == exit.Done && strings.Count(r.Err, pitfall.Title.EN) == len(texts) &&
		strings.Count(r.Err, mayApply) == strings.Count(strings.Join(texts, ""), mayApply) && !strings.Contains(r.Err, "%!")
	for _, text := range texts {
		ok = ok && strings.Contains(r.Err, text) && !strings.Contains(r.Out, text)
	}
	if !ok {
		n.T.Errorf("%s: exit code %d, want the warnings %q:\n%s%s", line, r.Code, texts, r.Err, r.Out)
	}
	return r.Out
}

// wouldWarn is warns for a transaction that is only written to a file.
func (n *network) wouldWarn(line string, texts ...string) (file string) {
	n.T.Helper()
	file = filepath.Join(n.T.TempDir(), "signed.tx")
	n.warns(line+" --out "+file, texts...)
	return file
}

func TestPitfallsOnEveryWayToSign(t *testing.T) {
	longtest.Slow(t)
	n := onVersion2(t, "")
	const line, twin = "ministry parameter set persons.SetObligation 2 --from 2024-01-03", "ConfirmVerification"
	if out := n.warns(line+" --dry-run --json", twin); !json.Valid([]byte(out)) {
		t.Errorf("the output is not JSON: %s", out)
	}
	clitest.MustFail(t, exit.BadUsage, pitfall.Title.ZH, n.As("ministry", strings.Fields(line)[1:]...)...)
	file := n.wouldWarn(line, twin)
	n.wouldWarn("registry cosign "+file, twin)
	contains(t, n.person("registry").propose("en/review/file", "request"+form.ContentSuffix, "@"+file).text(), pitfall.Title.EN, twin)

	n.wouldWarn("ministry approve "+n.wouldWarn(line+" --prepare", twin), twin)
	id := regexp.MustCompile(`approve (\w+)`).FindStringSubmatch(n.warns(line+" --prepare", twin))[1]
	n.wouldWarn("ministry approve "+id, twin)
	colleague := n.person("ministry-2")
	contains(t, colleague.propose("zh/review?id="+id, "do", "approve").text(), pitfall.Title.ZH, twin, "签名并同意")
	if text := colleague.propose("en/review?id="+id, "do", "withdraw").text(); strings.Contains(text, pitfall.Title.EN) {
		t.Errorf("a withdrawal has a warning: %s", text)
	}
	colleague.approveAll()
	n.warns("ministry parameter set persons.DecideObjection 2 --from 2024-01-03", "with ConfirmVerification.")
	n.warns("ministry parameter set persons.ConfirmVerification 2 --from 2024-01-03")

	n.wouldWarn("entity-1 policy set CancelCCER --persons 2", "RetireCCER")
	n.wouldWarn("entity-1 policy set CancelCCER --persons 1")
	n.wouldWarn("entity-1 policy set PlaceOrder --persons 2", "OfferBlock", "outside exchange")
}

func TestPitfallsEndWithVersion3(t *testing.T) {
	n := onVersion2(t, "")
	key, err := keyfile.Read(filepath.Join(n.Dir, "nodes", "wuhan-1", "node.key"), "")
	must(t, err)
	known, err := tx.NewKnownVersion(n.Domain, "wuhan-1", 3, key)
	must(t, err)
	n.submit("ministry", "ministry ministry-2", &tx.SetProtocolVersion{Version: 3, From: 2024_01_03, Known: []tx.KnownVersion{known}})
	n.run("timekeeper clock set 2024-01-03T09:00:00+08:00")
	n.wouldWarn("entity-1 policy set CancelCCER --persons 2")
	n.addKey("entity-1", "second", "all")
	text := n.person("entity-1").propose("en/actions/SetPolicy", "Operation", "CancelCCER", "Persons", "2").text()
	if contains(t, text, "Check and sign"); strings.Contains(text, pitfall.Title.EN) {
		t.Errorf("version 3 has a warning: %s", text)
	}
}

func TestPitfallsOfStandingOrders(t *testing.T) {
	longtest.Slow(t)
	n := onVersion2(t, "engine.day=ledger engine.listed=ledger engine.bidding=ledger")
	issue := "registry issue --stage adjustment --to entity-2 --instrument CEA23 --table " + zeroHash + n.cosign("region")
	const restrict = "registry account restrict entity-2 --document R --restriction "
	const freeze = "court freeze F --holder entity-2 --instrument CEA23 --tonnes 100,001"
	revoke := "entity-2 key revoke " + n.key("entity-2").Public().String()
	n.warns(issue + " --document D --tonnes 200,000")
	n.wouldWarn(freeze)
	n.run("bank deposit --to entity-1 --yuan 5,000,000", "timekeeper clock set 2024-01-02T13:00:00+08:00",
		"entity-2 holding move --instrument CEA23 --tonnes 200,000 --to trading")
	n.wouldWarn(restrict + "use")
	n.wouldWarn(revoke)
	n.run("entity-2 order place CEA23 sell 50,000 --price 79.00", "entity-1 order take CEA23 buy 50,000 --up-to 79.00",
		"entity-2 order place CEA23 sell 50,000 --price 80.00 --reference S",
		"ccer-registry ccer register B --project P --to entity-2 --tonnes 10 --document B")
	n.wouldWarn(restrict+"trading", "entity-2 will still trade")
	n.wouldWarn(restrict+"use", "entity-2 will still trade", "retiring its CCER")
	n.wouldWarn(restrict + "none")
	n.wouldWarn(revoke, "a revoked key placed")
	n.warns(issue + " --dry-run --document E --tonnes -100,000")
	n.warns(issue+" --dry-run --document E --tonnes -100,001", "entity-2 owing allowances")
	const withdraw, remove = "entity-2 order withdraw S", "exchange order remove S --trader entity-2 --document X"
	n.wouldWarn(withdraw)
	n.wouldWarn(remove)
	n.warns(freeze, mayApply)
	n.wouldWarn(remove, "a finished trade can fail")
	n.warns(withdraw, "a finished trade can fail")
}

func TestPitfallsOfAFundedSession(t *testing.T) {
	n := onVersion2(t, "engine.day=ledger engine.bidding=ledger")
	n.run("registry issue --stage adjustment --to entity-2 --instrument CEA23 --document D --tonnes 200,000 --table "+zeroHash+n.cosign("region"),
		"timekeeper clock set 2024-01-02T13:00:00+08:00", "entity-2 holding move --instrument CEA23 --tonnes 200,000 --to trading",
		"entity-2 bidding apply S --instrument CEA23 --tonnes 120,000 --mode uniform",
		"exchange bidding schedule S --day 2024-01-24 --from 10:00 --until 10:30", "timekeeper clock set 2024-01-23T16:00:00+08:00")
	n.warns("exchange account restrict entity-1 --document R --restriction trading")
	n.warns("exchange account restrict entity-2 --document R --restriction trading", "funded sessions of entity-2")
}

func TestPitfallsOfADataYear(t *testing.T) {
	longtest.Slow(t)
	n, dir := onVersion2(t, "one.person=on"), t.TempDir()
	sheet, document := filepath.Join(dir, "year.csv"), " --file "+filepath.Join(dir, "report.txt")
	clitest.MustRun(t, "emission", "template", sheet, "--sector", "cement", "--year", "2025", "--example")
	const (
		year    = " --year 2025 --document D"
		change  = "registry account change entity-1 --document C "
		confirm = "region emission confirm entity-1 --tonnes 696,424" + year
		balance = "ministry emission fix-balance --sector cement" + year
		draw    = "region emission draw-table entity-1 --stage final" + year
		dispute = "entity-1 are in dispute"
	)
	merge := "registry account merge --from entity-2 --to entity-1 --document M" + n.cosign("region")
	verify := "verifier emission verify entity-1 --year 2025" + document
	n.wouldWarn(merge)
	n.warns(change + "--sector cement" + n.cosign("region"))
	n.run("ministry emission edition publish"+year, "region emission enrol entity-1"+year,
		"entity-1 emission file facilities "+sheet, "entity-1 emission file plan "+sheet+document, endOfYear,
		"entity-1 emission file month --month 1,2,3,4,5,6,7,8,9,10,11,12 "+sheet,
		"region emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text Accepted",
		"entity-1 emission file report --declare "+sheet+document, "region emission commission entity-1 --body verifier"+year)
	n.wouldWarn(change+"--sector steel", "keeps its old sectors")
	n.wouldWarn(change+"--region hunan", "keeps its old province")
	n.wouldWarn(change + "--name Other")

	n.warns(verify) // afterwards the body could not read the report
	n.warns("region emission correct-writer entity-1 --writer verifier"+year, "also wrote")
	n.wouldWarn(confirm, "also wrote")
	n.warns("region emission correct-writer entity-1" + year)
	n.wouldWarn(confirm)

	n.run("ministry emission finding raise entity-1 --year 2025 --text Why")
	n.warns(confirm, dispute)
	n.warns(balance, dispute)
	n.warns(draw, dispute)
	issue := "registry emission issue-table 1 --year 2025 --dry-run" + n.cosign("region")
	n.warns(issue, dispute)
	n.run("ministry emission finding close entity-1 11 --year 2025 --text Accepted")
	n.warns(issue)
	n.wouldWarn(balance)

	n.run("verifier verification record --entity entity-2 --year 2025 --tonnes 85,000 --report " + zeroHash)
	n.warns(merge, "erases the obligation")
	n.warns(issue, "their entitlement is not added")
	n.wouldWarn(confirm, "came from a merger")
	n.wouldWarn("region obligation set --entity entity-1 --year 2026 --tonnes 700,000")

	n.run("entity-1 emission object --year 2025 --text No", "region emission decide entity-1 --uphold --text Yes"+year)
	n.wouldWarn(balance, dispute)
}

func TestPitfallsOfABannedBody(t *testing.T) {
	n := onVersion2(t, "one.person=on")
	const ban = "ministry emission ban verifier --kind verifier --document B --term "
	publish := "entity-1 ccer publish-project P --methodology CCER-07-001 --version V01 --facility F --region region " +
		"--built 2020-01-01 --from 2022-01-01 --until 2030-12-31 --body verifier --design " + zeroHash
	n.wouldWarn(ban + "permanent")
	n.submit("ministry", "ministry", n.account(tx.MarketRegulator, "regulator", "Regulator"))
	n.run(endOfYear, "ministry ccer publish-methodology CCER-07-001 --text "+zeroHash,
		"regulator ccer approve-body verifier --field 07 --document A"+n.cosign("ministry"))
	n.warns(ban+"permanent", "does not keep verifier")
	n.warns(publish, "banned body")
	n.run("timekeeper clock set 2026-03-01T09:00:00+08:00")
	n.warns("verifier ccer attest 1 --opinion "+zeroHash+" --commitment "+zeroHash, "banned body")
	n.warns("entity-1 ccer apply 1 --commitment "+zeroHash, "banned body")
	n.warns("ccer-registry ccer review 1 --review 1 --document R", "banned body")
	n.wouldWarn("ccer-registry ccer review 1 --review 2 --document R --return")
	n.warns(ban + "lifted")
	n.warns("ccer-registry ccer review 1 --review 2 --document R")

	n.run("regulator ccer withdraw-body verifier --document W" + n.cosign("ministry"))
	contains(t, n.query("entity-1", "ccer show 1"), "no longer approved")
	contains(t, n.person("entity-1").get("en/ccer").text(), "Withdraw a stale submission", "no longer approved")
}
