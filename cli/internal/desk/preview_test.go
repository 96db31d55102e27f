package desk_test

import (
	"crypto/rand"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

const (
	willRefuse = "the ledger will refuse this once all have signed"
	hasChanged = "Figures have changed since this request was made"
	notSigned  = "so nothing was signed"
)

// previewOf is the text of the page on which a person would sign a message.
func (p *person) previewOf(message any) string {
	return mainText(p.previewPage(p.party, "en", form.Wrap(message)))
}

// confirm signs a page with the height that it carries.
func (p *person) confirm(s shown, pairs ...string) shown {
	p.t.Helper()
	height := regexp.MustCompile(`name="height" value="(\d+)"`).FindStringSubmatch(s.html)
	if height == nil {
		p.t.Fatalf("the page has no height: %s", s.text())
	}
	return p.post(s.path, append(pairs, "height", height[1])...)
}

func TestFirstSignerGetsTheRefusal(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	bank, court := n.person("bank"), n.person("court")
	unknown := bank.previewOf(&tx.Deposit{Party: "entity-9", Amount: 500})
	contains(t, unknown, "The ledger would reject this", "UNKNOWN_COUNTERPARTY")
	if strings.Contains(unknown, "Sign and") {
		t.Errorf("a deposit to an unknown account can be signed: %s", unknown)
	}
	contains(t, bank.previewOf(&tx.Deposit{Party: "entity-1", Amount: 500}), "the ledger accepts it", "Sign and")

	freeze := func(tonnes string) shown {
		return court.propose("en/actions/Freeze", "Party", "entity-1", "Instrument", "CEA23", "Tonnes", tonnes,
			"Document", "F")
	}
	tooMuch := freeze("70,001") // allowances can still arrive
	contains(t, tooMuch.text(), willRefuse, "INSUFFICIENT_HOLDING", "Sign and")
	court.doesNotSee(tooMuch, "the ledger accepts it", "dry run passed")
	court.doesNotSee(freeze("70,000"), willRefuse)
}

func TestIrreversibleActionsShowTheirTonnes(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, c := range []struct {
		action  string
		figures []string
	}{
		{"MergeAccounts?From=entity-1&To=entity-2", []string{"CEA23 held Entity 1 70,000 t 0 t",
			"CEA23 held Entity 2 300,000 t 370,000 t"}},
		{"ForceSurrender?Entity=entity-1&Year=2023", []string{"CEA23 held Entity 1 70,000 t 0 t",
			"Surrendered for 2023 Entity 1 0 t 80,000 t"}},
	} {
		o := newOffice(shortFirm(t))
		o.run("timekeeper clock set 2024-02-02T08:00:00+08:00")
		p := o.seat("registry")
		check := p.propose("en/actions/"+c.action, "Document", "D")
		signers := []string{"registry-2", "region", "region-2"}
		if strings.HasPrefix(c.action, "MergeAccounts") {
			signers = slices.Insert(signers, 2, "entity-2")
		}
		for i, next := range signers {
			if i > 0 && signers[i-1] == "entity-2" { // it reads only its own figures
				contains(t, check.text(), "300,000 t 370,000 t")
			} else {
				contains(t, check.text(), c.figures...)
			}
			p.post(check.path)
			p = o.seat(next)
			check = p.propose(p.onlyRequest(), "do", "approve")
		}
		contains(t, check.text(), c.figures...)
		contains(t, p.post(check.path).text(), append(c.figures, "Receipt", "Figure Before After")...)
	}
}

func TestProvinceSeesTheAllocationThatItStarts(t *testing.T) {
	t.Parallel()
	check := newOffice(shortFirm(t)).seat("region").propose("en/allocation", allocationOf300(t)...)
	contains(t, check.text(), "with adjustments Entity 2 300,000 t 300,200 t",
		"in the inbox of: your colleagues; Registry.")
}

func TestMistypedRowReachesNoOtherProvince(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(shortFirm(t))
	o.open(tx.RegionDepartment, "js", "Jiangsu")
	contains(t, o.seat("registry").previewOf(&tx.ChangeAccount{Party: "entity-2", Region: "js", Document: "N"}),
		"Province Entity 2 Region Jiangsu")
	o.submit("registry", "registry registry-2 region region-2 js js-2",
		&tx.ChangeAccount{Party: "entity-2", Region: "js", Document: "N"})
	officer, issue := o.seat("region"), form.Wrap(&tx.IssueAllowances{
		To: "entity-2", Instrument: "CEA23", Tonnes: 1, Stage: tx.Adjustment, Document: "I", TableSha256: make([]byte, 32)})
	page := mainText(officer.previewPage("registry", "en", issue))
	contains(t, page, "Registry")
	if strings.Contains(page, "Jiangsu") {
		t.Errorf("the request would go to another province: %s", page)
	}
	contains(t, o.seat("registry").previewOf(issue.GetIssueAllowances()), "your colleagues; Jiangsu")
}

func TestOlderRequestWarns(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, inbox := range []bool{false, true} {
		n := shortFirm(t)
		seat := n.person
		if inbox {
			seat = newOffice(n).seat
		}
		first, second := seat("registry"), seat("registry-2")
		first.sign("en/actions/RestrictAccount", "Party", "entity-1", "Restriction", "1", "Document", "D-1")
		older := second.onlyRequest()
		early := second.propose(older, "do", "approve")
		second.doesNotSee(early, hasChanged, "cannot check whether any figure")
		n.submit("registry", "registry registry-2",
			&tx.RestrictAccount{Party: "entity-1", Restriction: tx.NoUse, Document: "D-2"})

		late, again := second.propose(older, "do", "approve"), second.post(early.path)
		for _, s := range []shown{late, again} {
			if contains(t, s.text(), hasChanged,
				"Restriction (Entity 1): was Unrestricted, is now No use"); strings.Contains(s.html, "message good") {
				t.Errorf("an outdated request has a green message: %s", s.text())
			}
		}
		contains(t, second.post(early.path).text(), notSigned) // a second click has not seen the warning
		contains(t, second.confirm(again).text(), "Receipt", "Restriction Entity 1 No use except to surrender No trading")
	}
}

func TestFileCarriesItsHeight(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	registry := n.person("registry")
	file := registry.save(registry.sign("en/actions/MergeAccounts", "From", "entity-1", "To", "entity-2", "Document", "M"))
	n.run("bank deposit --to entity-1 --yuan 1")
	check := n.person("registry-2").propose("en/review/file", "request-content", "@"+strings.TrimPrefix(file, "@"))
	contains(t, check.text(), hasChanged, "was 1,250,000.00 yuan, is now 1,250,001.00 yuan")
}

func TestOnlyAChangedEffectStopsTheSignature(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	company, bank, registry := n.person("entity-1"), n.person("bank"), n.person("registry")
	order := company.propose("en/market", purchase...)
	deposit := bank.propose(depositForm, depositOf500...)
	merger := registry.propose("en/actions/MergeAccounts", "From", "entity-1", "To", "entity-2", "Document", "M")
	n.run("bank deposit --to entity-1 --yuan 1")
	contains(t, registry.post(merger.path).text(), notSigned, "Money Entity 2 0.00 yuan 1,250,001.00 yuan")
	contains(t, bank.post(deposit.path).text(), "Receipt")
	contains(t, company.post(order.path).text(), "Receipt")
}

// A receipt can be opened later, when holdings and fees are no longer those of its booking.
func TestReceiptOfAnOrderForecastsNothing(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	company := n.person("entity-1")
	check := company.propose("en/actions/PlaceOrder",
		"Day", "2024-01-02", "Instrument", "CEA23", "Side", "1", "Price", "79", "Tonnes", "3,000")
	contains(t, check.text(), "After settlement", "with unsettled trades 73,000 t")
	contains(t, company.post(check.path).text(), "Receipt", "Your account now CEA23 held, with unsettled trades 70,000 t")
	n.run("entity-2 order take CEA23 sell 3,000 --down-to 79")
	receipt := company.get(check.path)
	contains(t, receipt.text(), "Receipt", "with unsettled trades 73,000 t")
	company.doesNotSee(receipt, "After settlement", "You pay")
}

func TestDeadRequestTellsItsSender(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, inbox := range []bool{false, true} {
		n := shortFirm(t)
		seat := n.person
		if inbox {
			seat = newOffice(n).seat
		}
		bank := seat("bank")
		bank.sign(depositForm, depositOf500...)
		contains(t, bank.get("en/").text(), "With a colleague")
		n.submit("registry", "registry registry-2 region region-2 entity-2",
			&tx.MergeAccounts{From: "entity-1", To: "entity-2", Document: "M"})
		home := bank.get("en/")
		contains(t, home.text(), "Cannot succeed", "Would be refused")
		bank.doesNotSee(home, "With a colleague")
		contains(t, bank.get("en/review").text(), "Would be refused")
		contains(t, bank.get(bank.onlyRequest()).text(), willRefuse, "has been merged into Entity 2", "Withdraw")
	}
}

func TestOlderValidatorHasNoPreview(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(shortFirm(t))
	first, second := o.seat("bank"), o.seat("bank-2")
	first.losePreviews()
	second.losePreviews()
	check := first.propose(depositForm, depositOf500...)
	contains(t, check.text(), "There is no preview", "release has no previews", "in the inbox of: your colleagues.",
		"checks its content when the last person signs")
	first.doesNotSee(check, "the ledger accepts it", "Before and after", willRefuse)
	first.post(check.path)
	contains(t, second.propose(second.onlyRequest(), "do", "approve").text(), "cannot check whether any figure")
	contains(t, second.approveAll().text(), "Receipt")
	o.wantMoney("1,250,500")

	file := filepath.Join(t.TempDir(), "deposit.tx")
	o.command("bank", "bank", "deposit --to entity-1 --yuan 7 --reference R --yes --out "+file)
	contains(t, second.propose("en/review/file", "request-content", "@"+file).text(), "allows no dry run")
	current := o.seat("bank-2")
	check = current.propose("en/review/file", "request-content", "@"+file)
	contains(t, check.text(), "dry run passed", "1,250,500.00 yuan 1,250,507.00 yuan", "cannot check whether any figure")
	contains(t, current.post(check.path).text(), "Receipt")
}

func TestEveryKindOfFigureIsShown(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t, "fee.allowance.sell=1/1000")
	n.addKey("entity-1", "李伟", "trade,view")
	key := new(n.key("李伟")).Public()
	n.run("ccer-registry ccer register WIND --project P --to entity-1 --tonnes 70 --document B",
		"entity-1 surrender --instrument CEA22 --tonnes 10 --year 2023 --application A",
		"verifier verification record --entity entity-2 --year 2023 --tonnes 84,000 --report "+zeroHash,
		"entity-1 order place CEA23 buy 100 --price 79.00",
		"registry issue --stage pre --document P --to entity-2 --instrument CEA22 --tonnes 500 --table "+
			zeroHash+n.cosign("region"))
	n.run("court freeze Z --holder entity-2 --instrument CEA22 --tonnes 500")
	newKey, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	must(t, err)
	proven, err := tx.ProveKey(n.Domain, "entity-1", newKey)
	must(t, err)
	proven.Person = "王芳"
	people := map[string]*person{}
	for _, c := range []struct {
		party   string
		message any
		figures string
	}{
		{"bank", &tx.Withdraw{Party: "entity-1", Amount: 100},
			"Money Entity 1 1,250,000.00 yuan 1,249,999.00 yuan −1.00 yuan|only after the receipt"},
		{"entity-1", &tx.MoveHolding{Instrument: "CEA23", Tonnes: 5, To: tx.TradingAvailable},
			"registry holding 70,000 t 69,995 t|trading holding 0 t 5 t"},
		{"entity-1", &tx.Pledge{Pledgee: "bank", Instrument: "CEA23", Tonnes: 7, Registration: "P", Condition: "loan"},
			"CEA23 pledged 0 t 7 t"},
		{"registry",
			&tx.TransferByLaw{Kind: tx.Succession, From: "entity-2", To: "entity-1", Instrument: "CEA23", Tonnes: 9,
				Document: "T"},
			"CEA23 held Entity 1 70,000 t 70,009 t|CEA23 held Entity 2 300,000 t 299,991 t"},
		{"court", &tx.Freeze{Party: "entity-1", Instrument: "CEA23", Tonnes: 5, Document: "F"},
			"CEA23 frozen under F Entity 1 – 5 t"},
		{"ccer-registry", &tx.RegisterReduction{Batch: "SUN", Project: "Q", To: "entity-1", Tonnes: 9, Document: "C"},
			"SUN held Entity 1 0 t 9 t"},
		{"region", &tx.SetObligation{Entity: "entity-2", Year: 2023, Tonnes: 84_000}, "Due for 2023 Entity 2 – 84,000 t"},
		{"region",
			&tx.DecideApplication{Applicant: "entity-1", Application: "A", Approved: true, Kind: tx.SurrenderApplication,
				Beneficiary: "entity-1", Instrument: "CEA22", Tonnes: 10, Year: 2023},
			"Surrendered for 2023 Entity 1 0 t 10 t"},
		{"entity-1", &tx.Surrender{Instrument: "CEA23", Year: 2023, Tonnes: 90},
			"Still to surrender for 2023 84,990 t 84,900 t"},
		{"entity-1", &tx.Offset{Batch: "WIND", Year: 2023, Tonnes: 20}, "WIND held 70 t 50 t|84,990 t 84,970 t"},
		{"entity-1", &tx.WithdrawApplication{Application: "A"}, "84,990 t 85,000 t|registry holding 9,990 t 10,000 t"},
		{"registry",
			&tx.IssueAllowances{To: "entity-2", Instrument: "CEA22", Tonnes: 600, Stage: tx.FinalAllocation, Document: "I",
				TableSha256: make([]byte, 32)},
			"CEA22 allocated Entity 2 500 t 600 t|with adjustments Entity 2 500 t 600 t"},
		{"registry", &tx.IssueAllowances{To: "entity-2", Instrument: "CEA22", Tonnes: 100, Stage: tx.FinalAllocation,
			Document: "I", TableSha256: make([]byte, 32)}, "CEA22 to hand back Entity 2 0 t 400 t"},
		{"entity-2", &tx.PlaceOrder{Day: 20240102, Instrument: "CEA23", Side: tx.Sell, Price: 80_00, Tonnes: 100},
			"Fees 8.00 yuan|You receive, after fees 7,992.00 yuan|unsettled trades 299,900 t Now 300,000 t|" +
				"Money available 7,992.00 yuan Now 0.00 yuan|trading holding 200,000 t 199,900 t"},
		{"entity-2", &tx.ChangeAccount{Party: "entity-2", Contact: "Ms Li", Document: "N"}, "Contact – Ms Li"},
		{"registry",
			&tx.ChangeAccount{Party: "entity-2", Name: "New Ltd", Sector: tx.Steel, USCC: "91350100M000100Y43",
				Document: "N"},
			"Name Entity 2 Entity 2 New Ltd|Sector Entity 2 Power Steel|credit code Entity 2 91|91350100M000100Y43"},
		{"registry", &tx.RestrictAccount{Party: "entity-2", Restriction: tx.NoTrading, Document: "R"},
			"Restriction Entity 2 Unrestricted No trading"},
		{"ministry", &tx.SetParameter{Name: "fee.allowance.sell", Value: "2/1000", From: 20240301}, "0.1% 0.2%"},
		{"entity-1", &tx.SetPolicy{Operation: "Surrender", Persons: 1}, "People who must sign|The ledger's minimum 1"},
		{"entity-1", &tx.SetKeyRights{Key: key, Rights: uint32(tx.RightView)}, "Rights of the key of 李伟 Trade, view View"},
		{"entity-1", &tx.SetKeyLimit{Key: key, Tonnes: 1, Amount: 2, DayTonnes: 3, DayAmount: 4},
			"No limit 1 t|No limit 0.02 yuan|No limit 3 t|No limit 0.04 yuan"},
		{"registry", &tx.RecoverKeys{Party: "entity-1", Keys: []tx.ProvenKey{proven}, Document: "K"},
			"key of 王芳 Entity 1 – |key of 李伟 Entity 1 Trade, view –"},
	} {
		if people[c.party] == nil {
			people[c.party] = n.person(c.party)
		}
		text := people[c.party].previewOf(c.message)
		if missing := slices.DeleteFunc(strings.Split(c.figures, "|"), func(f string) bool {
			return strings.Contains(strings.ReplaceAll(text, "\u00a0", " "), f)
		}); len(missing) > 0 {
			t.Errorf("%T: the page lacks %q: %s", c.message, missing, text)
		}
	}
}
