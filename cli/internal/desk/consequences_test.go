package desk_test

import (
	"fmt"
	"testing"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// uploadList posts a list of companies for 2025.
func (p *person) uploadList(t *testing.T, operation, content string, pairs ...string) shown {
	return p.post("en/tables/"+operation,
		append(pairs, "sheet-content", "@"+writeFile(t, "list.csv", content), "year", "2025", "document", "D")...)
}

func TestCommissionWarnsOfReopenedResults(t *testing.T) {
	t.Parallel()
	o := newOffice(verifiedPlants(t, 2))
	o.run("region emission enrol entity-1 --year 2025 --document L-1",
		fmt.Sprintf("region emission confirm plant-000 --year 2025 --document V --tonnes %d", o.plantProgress(0).Verified))
	clerk, approver := o.seat("region"), o.seat("region-2")
	single := func(p *person, company string) shown {
		return p.post("en/actions/CommissionBody", "Entity", company, "Year", "2025", "Body", "verifier", "Document", "C-2")
	}
	clerk.doesNotSee(single(clerk, "entity-1"), "verified again")
	contains(t, single(clerk, "plant-000").text(), "must be verified again", "2025: Plant 000.")
	check := clerk.uploadList(t, "CommissionBody", "entity\nentity-1\nplant-000\nplant-001\n", "body", "verifier")
	clerk.post(check.path)
	for _, s := range []shown{check, approver.get(approver.onlyRequest())} {
		contains(t, s.text(), "must be verified again", "2025: Plant 000, Plant 001.")
	}
	o.addKey("region", "region-3", "prepare")
	commission := form.Wrap(&tx.CommissionBody{Entity: "plant-000", Year: 2025, Body: "verifier", Document: "C-3"})
	contains(t, mainText(o.person("region-3").previewPage("region", page.English, commission)), "verified again", "could not check")
}

func TestEnrolmentWarnsOfRemovedCity(t *testing.T) {
	t.Parallel()
	n := dataYear(t)
	n.run("region emission enrol entity-1 --year 2025 --document L-1 --city " + n.open(tx.CityDepartment, "town", "Town"))
	p, list := n.person("region"), "entity\nentity-1\nentity-2\n"
	contains(t, p.uploadList(t, "SetEnrolment", list).text(), "lose their city reviewer", "2025: Entity 1.")
	kept := p.uploadList(t, "SetEnrolment", list, "city", "town")
	contains(t, kept.text(), "Sign and")
	p.doesNotSee(kept, "city reviewer")
}

func TestCompanyListsAreCompared(t *testing.T) {
	t.Parallel()
	n := verifiedPlants(t, 1)
	p := n.person("region")
	for operation, own := range map[string][2]string{
		"SetEnrolment": {"city"}, "CommissionBody": {"body", "verifier"}, "ConfirmVerification": {"verified", "1"}, "DrawTable": {"share"},
	} {
		list := fmt.Sprintf("entity,uscc,name,%s\nplant-000,%s,Entity 2,%s\n", own[0], tx.PracticeUSCC(1000), own[1])
		contains(t, p.uploadList(t, operation, list, "stage", "2").text(), "plant-000 is named")
	}
	for _, list := range []string{
		"firm,uscc,name\nplant-000," + tx.PracticeUSCC(1000) + ",Plant 000\n", n.query("region", "emission entities 2025 --csv"),
	} {
		contains(t, p.uploadList(t, "SetEnrolment", list).text(), "will enrol Plant 000")
	}
}

func TestCompanyListsAgreeWithTheirForm(t *testing.T) {
	t.Parallel()
	p := dataYear(t).person("region")
	for operation, column := range map[string]string{"SetEnrolment": "city", "CommissionBody": "body"} {
		contains(t, p.uploadList(t, operation, "entity,"+column+"\nentity-1,bank\n", column, "verifier").text(), "differs from the form")
	}
}

func TestObligationWarnsOfAbsentReport(t *testing.T) {
	t.Parallel()
	o := newOffice(shortFirm(t))
	o.run("verifier verification record --entity entity-2 --year 2023 --tonnes 84000 --report " + zeroHash)
	check := func(p *person) shown {
		return p.propose("en/actions/SetObligation", "Entity", "entity-2", "Year", "2023", "Tonnes", "84000")
	}
	contains(t, check(o.seat("region")).text(), "rests on files that are not uploaded")
	check(o.person("region")).mustNotSay(t, "rests on")
}

func TestCertificateShowsCorrections(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("verifier verification record --entity entity-2 --year 2023 --tonnes 5000 --report "+zeroHash,
		"region obligation set --entity entity-2 --year 2023 --tonnes 5000",
		"entity-2 surrender --instrument CEA23 --tonnes 5000 --year 2023 --application S-1",
		"region application decide entity-2/S-1 --approve")
	p, path := n.person("entity-2"), "en/surrender/certificate?year=2023"
	p.doesNotSee(p.get(path), "these corrections")
	n.run("region obligation correct --entity entity-2 --year 2023 --tonnes 4000 --document K-7 --reason Typo --report " +
		writeFile(t, "report.txt", "new") + n.cosign("verifier"))
	contains(t, p.get(path).text(), "4,000 t of 4,000 t", "these corrections", "K-7", "−1,000 t")
}

func TestSentencesStateTheMainFact(t *testing.T) {
	t.Parallel()
	p := newNetwork(t, "").person("registry")
	back := func(from, vintage string) any {
		return &tx.IssueAllowances{To: from, Instrument: vintage, Tonnes: -300, Stage: tx.Adjustment}
	}
	final := &tx.IssueAllowances{To: "entity-2", Instrument: "CEA23", Tonnes: 5, Stage: tx.FinalAllocation}
	for _, c := range []struct {
		messages []any
		zh, en   string
	}{
		{[]any{back("entity-1", "CEA23")}, "从Entity 1收回CEA23 300吨", "take back 300 t of CEA23 from Entity 1"},
		{[]any{back("entity-1", "CEA23"), back("entity-2", "CEA23")}, "收回CEA23 共600吨", "take back a total of 600 t of CEA23"},
		{[]any{back("entity-1", "CEA22"), back("entity-2", "CEA23")}, "，600吨）。", ", 600 t)."},
		{[]any{back("entity-1", "CEA23"), final}, "“核定”阶段的数量", "In a final allocation, the quantity"},
		{[]any{&tx.ChangeAccount{Party: "entity-1", Name: "New Mill", Document: "D"}}, "名称“New Mill”", "new name “New Mill”"},
		{[]any{&tx.RecordEnforcement{Entity: "entity-1", Year: 2023, Offence: 1, Fine: 50000, Due: 20240301, Document: "D"}},
			"，罚款500.00元", "with a fine of 500.00 yuan"},
	} {
		for _, l := range []page.Language{page.Chinese, page.English} {
			html := p.signingPage(l, tx.Body{Party: "registry", Operations: form.WrapAll(c.messages)})
			contains(t, mainText(html), l.T(c.zh, c.en))
		}
	}
}

func TestRefusedItemNamesItsCompany(t *testing.T) {
	t.Parallel()
	n := verifiedPlants(t, 2)
	operations := form.WrapAll([]any{
		&tx.ConfirmVerification{Entity: plantID(0), Year: 2025, Tonnes: n.plantProgress(0).Verified, Document: "D"},
		&tx.ConfirmVerification{Entity: plantID(1), Year: 2025, Tonnes: 1, Document: "D"},
	})
	contains(t, mainText(n.person("region").previewPage("region", page.English, operations...)), "This concerns item 2 (Plant 001).")
}
