package desk_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// windFarm returns a network on which entity-1 has registered project 1, of 10 MW, whose reports "body" may verify.
func windFarm(t *testing.T) *network {
	n := newNetwork(t, "one.person=on")
	n.submit("ministry", "ministry", n.account(tx.MarketRegulator, "regulator", "Regulator"), n.account(tx.VerificationBody, "body", "Body"),
		n.account(tx.CertificateCentre, "centre", "Centre"))
	approval, review := " --document A --field 01"+n.cosign("ministry"), "ccer-registry ccer review 1 --document R --review "
	n.run("ministry ccer publish-methodology CCER-01-002 --text "+zeroHash,
		"regulator ccer approve-body verifier"+approval, "regulator ccer approve-body body"+approval,
		"ministry ccer grid-factor east --year 2021 --om 0.8 --bm 0.2 --document G",
		"entity-1 ccer publish-project Wind --methodology CCER-01-002 --version V01 --region region --grid east --facility F --built 2020-01-01 "+
			"--from 2021-01-01 --until 2030-12-31 --fact distance_km=36 --fact capacity_mw=10 --body verifier --design "+zeroHash,
		"timekeeper clock set 2024-03-01", "verifier ccer attest 1 --opinion "+zeroHash+" --commitment "+zeroHash,
		"entity-1 ccer apply 1 --commitment "+zeroHash, review+"1", review+"2", review+"3")
	return n
}

func TestASeriesFromPublicationToRetirement(t *testing.T) {
	longtest.Slow(t)
	n := windFarm(t)
	service := n.documents()
	served := " --documents " + service.URL
	says := func(code int, party, line string, texts ...string) {
		t.Helper()
		r := clitest.Run(n.As(party, strings.Fields(line)...)...)
		if contains(t, r.Err+r.Out, texts...); r.Code != code {
			t.Fatalf("%s: exit code %d:\n%s", line, r.Code, r.Err)
		}
	}
	signs := func(party, line string, texts ...string) {
		t.Helper()
		says(exit.Done, party, line+" --yes --pending "+t.TempDir(), texts...)
	}
	seat := func(party string) *person { return n.personAt(service.URL, party) }
	const (
		check    = "ccer check 1 --report 1"
		values   = " --value 2023:imported_mwh=0 --value 2023:exported_mwh="
		inflated = "exported_mwh of 2023 is filed as 250 MWh, but the series adds up to 200"
		matches  = "its sums match"
	)
	meter := writeFile(t, "meter.csv", "date,exported_mwh (kWh),imported_mwh,<script>%d\n2023-12-30,90000,0\n2023-12-31,110000,0\n")
	other := writeFile(t, "other.csv", "date,exported_mwh\n2023-12-30,250\n")
	draft := " 1 --from 2023-12-30 --until 2023-12-31 --series " + meter + values + "250"

	says(exit.Failed, "entity-1", "ccer check"+draft, inflated)
	table := writeFile(t, "values.csv", "year,name,value\n2023,exported_mwh,250\n2023,imported_mwh,0\n")
	contains(t, seat("entity-1").propose("en/actions/PublishReport", "Project", "1", "From", "2023-12-30", "Until", "2023-12-31",
		"Body", "body", "Years-content", "@"+table, "ReportSha256", "@"+other, "Series", "@"+meter).text(), inflated)
	signs("entity-1", "ccer publish-report"+draft+" --body body --report-file "+other, "warning", inflated)
	says(exit.BadUsage, "body", check, "--documents", "--series")
	says(exit.Failed, "body", check+served, "documents upload")
	says(exit.Failed, "body", check+" --series "+other, "not the series that the report names")
	says(exit.Done, "entity-1", "documents upload "+meter+served)
	says(exit.Failed, "body", check+served+" --json", `"values":"published"`, `"passed":false`, `"problem_counts":{"INFLATED":1}`)

	signed := filepath.Join(t.TempDir(), "signed.tx")
	signs("entity-1", "ccer publish-report"+draft+" --body body --report-file "+zeroHash+" --out "+signed)
	says(exit.BadUsage, "entity-1", "cosign "+signed+" --out "+signed+"2"+served, inflated, "--yes")

	n.run("timekeeper clock set 2024-05-06", "centre ccer report-certificates 1 --month 2023-12 --message G --sold 20 --frozen 3080")
	body := seat("body")
	contains(t, body.get("en/ccer").html, "/ccer/1/1/series")
	contains(t, body.get("en/ccer/1/1/series").html, inflated, "&lt;script&gt;%d")
	contains(t, body.get("zh/ccer/1/1/series").text(), "多报")
	attest := "ccer attest 1 --report 1 --opinion " + zeroHash + " --commitment " + zeroHash + served
	signs("body", attest+" --prepare --dry-run", inflated)
	says(exit.BadUsage, "body", attest+values+"200 --yes --stop-unusual", "The monitoring report of 000001/1 is not uploaded", "--confirm-unusual all-")
	says(exit.Done, "entity-1", "documents upload "+other+served)
	says(exit.BadUsage, "body", attest+" --yes --stop-unusual", inflated, "--confirm-unusual 250")
	says(exit.BadUsage, "body", attest+values+"199 --yes --stop-unusual", "--confirm-unusual 199")
	signs("body", attest+values+"200", matches)
	says(exit.Done, "body", check+served, "attested", matches)

	n.run("entity-1 ccer apply 1 --report 1 --commitment " + zeroHash)
	registry, review := seat("ccer-registry"), "ccer review 1 --report 1 --document R"+served+" --review "
	second := []string{"Project", "1", "Report", "1", "Review", "2", "Returned", "no", "Document", "R"}
	signs("ccer-registry", review+"1", matches, "opinion of the body, sent by body")
	contains(t, registry.propose("en/actions/ReviewFile", second...).text(), matches)
	service.Stop()
	contains(t, registry.propose("en/actions/ReviewFile", second...).text(), "was not checked")
	registry.sign("en/actions/ReviewFile", second...)
	signs("ccer-registry", review+"3 --tonnes 90", "was not checked", "unavailable")

	n.run("entity-1 ccer retire R --batch CCER.000001.2023 --tonnes 1 --for event --beneficiary B",
		"entity-1 ccer publish-report 1 --from 2023-11-01 --until 2023-11-02 --body body --report-file "+zeroHash+values+"250")
	says(exit.Done, "body", "ccer why CCER.000001.2023:1 --json"+served, check, "documents get --project 1",
		`"document":"series","url":"`+service.URL+"/v1/files/projects/1/")
	says(exit.BadUsage, "body", "ccer check 1 --report 2", "names no sensor series")
	says(exit.Failed, "body", "ccer check 1 --report 2 --series "+meter, "does not name", "GAP", "OUTSIDE_PERIOD")
	says(exit.Done, "body", "ccer show 1 --report 1", check)

	served = " --documents " + n.documents().URL
	says(exit.Done, "entity-1", "documents upload "+other+served)
	lower := writeFile(t, "lower.csv", "date,exported_mwh,imported_mwh\n2023-12-30,90,0\n2023-12-31,100,0\n")
	correct := "ccer correct-project 1 --report 1 --document C --reason R --series " + lower + served + " --cosign " + n.keyPath("entity-1")
	says(exit.BadUsage, "ccer-registry", correct+" --yes --stop-unusual", "adds up to 190", "--confirm-unusual 200")
	sent := clitest.Run(n.As("ccer-registry", strings.Fields(correct+" --confirm-unusual 200 --send-to body --send-to entity-1 --yes --json")...)...)
	id := regexp.MustCompile(`[0-9a-f]{64}`).FindString(sent.Out)
	if id == "" {
		t.Fatal(sent.Out, sent.Err)
	}
	says(exit.BadUsage, "body", "inbox sign "+id+served+" --yes --stop-unusual", "adds up to 190")
	says(exit.Done, "body", "inbox sign "+id+served+" --yes", "adds up to 190")
	says(exit.Failed, "body", check+served, "lower.csv", "adds up to 190")
}

func TestADesignThatIsNotUploaded(t *testing.T) {
	longtest.Slow(t)
	n := windFarm(t)
	service, design := n.documents(), writeFile(t, "design.pdf", "design")
	served := " --documents " + service.URL
	n.run("entity-1 ccer publish-project Other --methodology CCER-01-002 --version V01 --region region --grid east --facility G "+
		"--built 2020-01-01 --from 2021-01-01 --until 2030-12-31 --fact distance_km=36 --fact capacity_mw=10 --body verifier --design "+zeroHash,
		"entity-1 ccer correct-project 2 --document C --reason R --design "+design, "timekeeper clock set 2024-05-06")
	const absent = "The project design of 000002 is not uploaded"
	attest := "ccer attest 2 --opinion " + zeroHash + " --commitment " + zeroHash + served
	refused := clitest.Run(n.As("verifier", strings.Fields(attest+" --yes --stop-unusual --confirm-unusual=")...)...)
	if contains(t, refused.Err, absent, "project design, sent by entity-1"); refused.Code != exit.BadUsage {
		t.Fatalf("exit code %d", refused.Code)
	}
	code := regexp.MustCompile(`all-[0-9a-f]{8}`).FindString(refused.Err)
	n.run("verifier "+attest+" --confirm-unusual "+code, "entity-1 ccer apply 2 --commitment "+zeroHash,
		"ccer-registry ccer review 2 --review 1 --document R --return"+served, "entity-1 ccer apply 2 --commitment "+zeroHash)

	registry := n.personAt(service.URL, "ccer-registry")
	check := registry.propose("en/actions/ReviewFile", "Project", "2", "Review", "1", "Returned", "no", "Document", "R")
	contains(t, check.text(), absent, "rests on files that are not uploaded", "2 of 2")
	contains(t, registry.post(check.path).text(), "Nothing was signed")
	contains(t, registry.post(check.path, "slips", code, "unusual", "on").text(), "Booked")

	// The replaced design stays absent, and does not count.
	clitest.Run(n.As("entity-1", strings.Fields("documents upload "+design+served)...)...)
	n.run("ccer-registry ccer review 2 --review 2 --document R" + served)
	service.Stop()
	n.run("ccer-registry ccer review 2 --review 3 --document R" + served)
}
