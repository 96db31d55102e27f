package desk_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// office is a network with a document service, whose answers a test can disturb.
type office struct {
	*network
	url     string
	service http.Handler
	fault   atomic.Pointer[http.HandlerFunc]
}

func newOffice(n *network) *office {
	target, err := url.Parse(n.documents().URL)
	must(n.T, err)
	o := &office{network: n, service: httputil.NewSingleHostReverseProxy(target)}
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fault := o.fault.Load(); fault != nil {
			(*fault)(w, r)
		} else {
			o.service.ServeHTTP(w, r)
		}
	}))
	n.T.Cleanup(front.Close)
	o.url = front.URL
	return o
}

func (o *office) seat(name string) *person { return o.personAt(o.url, name) }

func (o *office) disturb(f http.HandlerFunc) { o.fault.Store(&f) }

func outage(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }

// command runs a command with one person's key.
func (o *office) command(party, key, line string) string {
	o.T.Helper()
	return clitest.MustRun(o.T, append(strings.Fields(line), "--api", o.Address, "--documents", o.url, "--genesis", o.Genesis,
		"--party", party, "--key", o.keyPath(key))...)
}

func (o *office) wantMoney(yuan string) {
	o.T.Helper()
	contains(o.T, o.query("bank", "query money entity-1"), " "+yuan)
}

// onlyRequest returns the address of the one request in a person's inbox.
func (p *person) onlyRequest() string {
	p.t.Helper()
	list := p.get("en/review")
	found := regexp.MustCompile(`en/review\?id=\w+`).FindAllString(list.html, -1)
	if len(found) != 1 {
		p.t.Fatalf("%d requests in: %s", len(found), list.text())
	}
	return found[0]
}

func below(request, screen string) string { return strings.Replace(request, "?", "/"+screen+"?", 1) }

func (p *person) doesNotSee(s shown, parts ...string) {
	p.t.Helper()
	for _, part := range parts {
		if strings.Contains(s.text(), part) {
			p.t.Fatalf("%s shows %q: %s", s.path, part, s.text())
		}
	}
}

const depositForm = "en/actions/Deposit"

var depositOf500 = []string{"Party", "entity-1", "Amount", "500"}

func allocationOf300(t *testing.T) []string {
	return []string{"sheet-content", "@" + writeFile(t, "table.csv", "账户,配额量\nentity-1,100\nentity-2,200\n"),
		"instrument", "CEA23", "stage", "3", "document", "HB-1"}
}

func TestInboxAllocationNeedsNoFile(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, order := range []string{"region region-2 registry registry-2", "registry region registry-2 region-2"} {
		o, names := newOffice(newNetwork(t, "")), strings.Fields(order)
		first := o.seat(names[0])
		sent := first.sign("en/allocation", allocationOf300(t)...)
		contains(t, sent.text(), "Sent for approval")
		if got := o.seat("bank").get(first.onlyRequest()); got.status != http.StatusNotFound {
			t.Fatalf("a third party reads: %s", got.text())
		}
		var last shown
		for _, name := range names[1:] {
			contains(t, first.get("en/").text(), "Waiting for others", "Next: ")
			p := o.seat(name)
			list := p.get("en/review")
			contains(t, list.text(), "Entity 1, Entity 2", "300 t")
			p.doesNotSee(list, "Nothing waits for your signature", "ed25519:", "A person of another")
			last = p.approveAll()
		}
		contains(t, last.text(), "Receipt", "Signed by", "(2 people)")
		if strings.Contains(last.text(), "not compared with the ledger") != (names[3] == "region-2") {
			t.Errorf("only the province cannot read the transaction, but %s sees: %s", names[3], last.text())
		}
		contains(t, o.query("registry", "query holdings --json"), `"tonnes":100,`, `"tonnes":200,`)
		contains(t, first.get(sent.path).text(), "Booked")
		contains(t, first.get("en/review/finished").text(), "Booked", "(2 people)")
	}
}

func TestInboxOfDesksAndCommands(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	o.command("registry", "registry", "issue --stage adjustment --document D --to entity-1 --instrument CEA23 --tonnes 70 --yes "+
		"--send-to registry --send-note <b>Friday --table "+zeroHash)
	sender := o.seat("registry")
	request := sender.onlyRequest()
	o.command("registry", "registry-2", "inbox sign --yes "+request[len(request)-64:])
	contains(t, sender.get("en/").text(), "Send to the next institution")
	contains(t, sender.post(request, "do", "address", "to", "bank").text(), "Choose an institution")
	sender.post(request, "do", "address", "to", "region")
	officer := o.seat("region")
	contains(t, officer.get(request).text(), "<b>Friday")
	officer.approveAll()
	contains(t, o.command("region", "region-2", "inbox sign --yes "+request[len(request)-64:]), "accepted at height")
}

func TestInboxAddressesWhomTheDryRunNames(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	o.seat("registry").sign("en/actions/CreateInstrument", "Instrument", "CEA30", "Vintage", "2030", "Price", "80", "From", "2031-01-02")
	o.seat("registry-2").approveAll()
	contains(t, o.seat("ministry").get("en/").text(), "Cosign: ")
}

func TestInboxReturnAndCorrect(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, prepared := range []bool{false, true} {
		o := newOffice(newNetwork(t, ""))
		clerk, colleague := o.seat("bank"), o.seat("bank-2")
		if prepared {
			o.disturb(outage)
		}
		clerk.sign(depositForm, depositOf500...)
		o.fault.Store(nil)
		request := colleague.onlyRequest()
		leftOpen := colleague.propose(request, "do", "approve")
		contains(t, colleague.post(below(request, "return"), "reason", " ").text(), "Say why")
		contains(t, colleague.post(below(request, "return"), "reason", strings.Repeat("长", 400)).text(), "too long")
		o.disturb(outage)
		contains(t, colleague.post(below(request, "return"), "reason", "Keep me").text(), "safe to repeat", "Keep me")
		o.fault.Store(nil)
		returned := colleague.post(below(request, "return"), "reason", "The slip\r\nsays <50>")
		contains(t, colleague.post(leftOpen.path).text(), "Returned", "changed nothing")
		if prepared {
			contains(t, clerk.get(request).text(), "still prepared on the ledger")
			colleague.post(returned.path)
		}

		restarted := o.seat("bank")
		contains(t, restarted.get("en/").text(), "Returned", "The slip says <50>")
		contains(t, restarted.post(request, "do", "correct").html, `value="500.00"`)
		contains(t, clerk.post(request, "do", "correct").html, `value="500"`)
		clerk.doesNotSee(clerk.get("en/"), "Returned")
		contains(t, clerk.get("en/review/finished").text(), "The slip says <50>")
		contains(t, clerk.sign(depositForm, depositOf500...).text(), "Sent for approval")
		contains(t, clerk.post(clerk.onlyRequest(), "do", "withdraw").text(), "Withdrawn")
		clerk.sign(depositForm, "Party", "entity-1", "Amount", "50")
		colleague.approveAll()
		o.wantMoney("50.00")
	}
}

var purchase = []string{"instrument", "CEA23", "side", "buy", "tonnes", "1,000", "price", "80.00"}

// twoTraders is a market with three offers, on which entity-1 has a second person.
func twoTraders(t *testing.T, parameters ...string) *office {
	n := shortFirm(t, parameters...)
	n.addKey("entity-1", "entity-1+li", "prepare,approve,trade,view")
	seller := n.person("entity-2")
	for _, price := range []string{"79.00", "79.10", "79.20"} {
		seller.sign("en/market", "instrument", "CEA23", "side", "sell", "tonnes", "1,000", "price", price)
	}
	return newOffice(n)
}

func TestInboxPurchaseIsSubmittedLater(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	o.addKey("entity-1", "entity-1+intern", "prepare,view")
	o.submit("entity-1", "entity-1", &tx.SetPolicy{Operation: "TakeOrders", Persons: 2})
	trader, colleague, intern := o.seat("entity-1"), o.seat("entity-1+li"), o.seat("entity-1+intern")
	trader.sign("en/market", purchase...)
	request := trader.onlyRequest()
	contains(t, trader.get(request).text(), "2024-01-02 23:59:59")
	contains(t, trader.post(request, "do", "approve").text(), "You have signed this already")
	contains(t, trader.post(request, "do", "submit").text(), "Nothing was submitted")
	contains(t, intern.post(request, "do", "approve").text(), `lacks the right "approve"`)

	o.run("exchange trading suspend --document T-1")
	contains(t, colleague.approveAll().text(), "Your signature is stored", "Refused for now")
	contains(t, trader.post(request, "do", "submit").text(), "Nothing was submitted")
	o.run("exchange trading resume --document T-2")
	contains(t, trader.get("en/").text(), "Submit: ")
	contains(t, trader.post(request, "do", "submit").text(), "Receipt", "79,000.00")
	contains(t, colleague.post(request, "do", "submit").text(), "Booked", "changed nothing")
}

func TestInboxPurchaseAboveALimit(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	manager := o.seat("entity-1")
	manager.sign("en/actions/SetKeyLimit", "Key", new(o.key("entity-1+li").Public()).String(), "Tonnes", "500")
	contains(t, o.seat("entity-1+li").sign("en/market", purchase...).text(), "Sent for approval")
	contains(t, manager.get("en/").text(), "Approve a colleague's work", "80,000.00")
	contains(t, manager.approveAll().text(), "Receipt", "79,000.00")
}

func TestInboxTwoSignersAtOnce(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, persons := range []uint32{2, 3} { // each is the last one, or neither knows that they complete it
		o := newOffice(newNetwork(t, ""))
		o.addKey("bank", "bank-3", "prepare,approve,view")
		if persons == 3 {
			o.submit("bank", "bank bank-2", &tx.SetPolicy{Operation: "Deposit", Persons: persons})
		}
		o.seat("bank").sign(depositForm, depositOf500...)
		clicks := map[*person]*http.Request{}
		for _, p := range []*person{o.seat("bank-2"), o.seat("bank-3")} {
			clicks[p] = p.request(p.propose(p.onlyRequest(), "do", "approve").path)
		}
		var all sync.WaitGroup
		for p, click := range clicks {
			all.Go(func() { p.do(click) })
		}
		all.Wait()
		o.wantMoney("500.00")
	}
}

func TestInboxRevokedSigner(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	o.addKey("bank", "bank-3", "prepare,treasury,view")
	o.seat("bank-3").sign(depositForm, depositOf500...)
	o.submit("bank", "bank bank-2", &tx.RevokeKey{Key: o.key("bank-3").Public()})
	p := o.seat("bank")
	contains(t, p.get("en/review").text(), "bank-3 (does not count")
	contains(t, p.approveAll().text(), "nothing is booked yet")
	request := p.onlyRequest()
	receipt := o.seat("bank-2").approveAll()
	o.wantMoney("500.00")
	for _, s := range []shown{receipt, p.get(request)} {
		contains(t, s.text(), "Signed by")
		p.doesNotSee(s, "bank-3", "not compared")
	}
	var printed struct {
		Booked []string `json:"booked_signers"`
	}
	err := json.Unmarshal([]byte(o.command("bank", "bank", "inbox show --json "+request[len(request)-64:])), &printed)
	if err != nil || len(printed.Booked) != 2 || slices.Contains(printed.Booked, "bank: bank-3") {
		t.Errorf("booked signers %q: %v", printed.Booked, err)
	}
}

func TestBookedSignersOfSeveralTransactions(t *testing.T) {
	t.Parallel()
	o, dir := newOffice(newNetwork(t, "")), t.TempDir()
	o.addKey("bank", "bank-3", "prepare,approve,treasury,view")
	for _, yuan := range []string{"1", "2"} {
		o.command("bank", "bank", "deposit --to entity-1 --yes --yuan "+yuan+" --out "+dir+"/"+yuan+".tx")
	}
	o.command("bank", "bank", "inbox send --to bank "+dir+"/1.tx "+dir+"/2.tx")
	p := o.seat("bank")
	request := p.onlyRequest()
	for name, key := range map[string]string{"1": "bank-2", "2": "bank-3"} {
		o.command("bank", key, "cosign --yes "+dir+"/"+name+".tx --out "+dir+"/signed-"+name+".tx")
	}
	o.command("bank", "bank", "submit "+dir+"/signed-1.tx "+dir+"/signed-2.tx")
	contains(t, p.get(request).text(), "Booked", "bank-3")
	printed := o.command("bank", "bank", "inbox show "+request[len(request)-64:])
	if strings.Count(printed, "booked signers") != 3 || strings.Count(printed, "outside the inbox") != 2 {
		t.Errorf("want three signers, two of them outside the inbox:\n%s", printed)
	}
}

func TestSignerOfAFileRevokedAfterBooking(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.addKey("registry", "registry-3", "prepare,approve,view")
	p := n.person("registry-3")
	last := p.sign("en/allocation", allocationOf300(t)...)
	for _, name := range []string{"region", "region-2", "registry"} {
		file := p.save(last)
		p = n.person(name)
		last = p.sign("en/review/file", "request-content", "@"+file)
	}
	n.submit("registry", "registry registry-2", &tx.RevokeKey{Key: n.key("registry-3").Public()})
	receipt := p.get(last.path)
	contains(t, receipt.text(), "Booked", "registry-3")
	p.doesNotSee(receipt, "does not count", "not compared")
}

func TestInboxLostAnswers(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	clerk := o.seat("bank")
	check := clerk.propose(depositForm, depositOf500...)
	o.disturb(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Expect")
		o.service.ServeHTTP(httptest.NewRecorder(), r)
		outage(w, r)
	})
	contains(t, clerk.post(check.path).text(), "Delivery is not confirmed", "Download the file")
	contains(t, clerk.get("en/").text(), "Send again", "may be incomplete")
	o.fault.Store(nil)
	contains(t, clerk.post(check.path).text(), "Sent for approval")

	config, request := o.config("bank-2"), clerk.onlyRequest()
	config.Documents, config.Timeout = &documents.Client{URLs: []string{o.url}}, 2*time.Second
	colleague := sit(t, config)
	o.Set(func() { o.Lost = api.ErrUnknownOutcome })
	o.command("bank", "bank-2", "inbox sign --yes --submit=false "+request[len(request)-64:])
	await(t, "the ledger's answer is lost", func() bool {
		check = colleague.post(request, "do", "submit")
		return strings.Contains(check.text(), "The outcome is not known yet")
	})
	o.Set(func() { o.Lost = nil })
	await(t, "the receipt arrives", func() bool { return strings.Contains(colleague.post(check.path).text(), "Receipt") })
	o.wantMoney("500.00")
}

func TestInboxThatHangs(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	var calls atomic.Int32
	o.disturb(func(_ http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		<-r.Context().Done()
	})
	o.command("bank", "bank", "deposit --to entity-1 --yuan 500 --prepare --yes")
	config := o.config("bank-2")
	config.Documents, config.Timeout = &documents.Client{URLs: []string{o.url}}, 20*time.Second
	p := sit(t, config)
	for range 3 {
		contains(t, p.get("en/").text(), "may be incomplete", "Approve a colleague's work")
	}
	if calls.Load() > 1 {
		t.Errorf("the home page waited %d times", calls.Load())
	}
	o.fault.Store(nil)
	p.approveAll()
	await(t, "the warning goes", func() bool { return !strings.Contains(p.get("en/").text(), "may be incomplete") })
}

func TestInboxOfflineSigners(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	officer, offline := o.seat("region"), o.person("registry")
	officer.sign("en/allocation", allocationOf300(t)...)
	request := officer.onlyRequest()
	file := writeFile(t, "1.request.json", officer.get(below(request, "download")).html)
	file = offline.save(offline.sign("en/review/file", "request-content", "@"+file))
	contains(t, offline.get("en/review").text(), "(according to the file)")
	contains(t, officer.post("en/review/file", "request-content", "@"+file).text(), "signatures were added")
	o.seat("region-2").sign("en/review/file", "request-content", "@"+file)

	file = filepath.Join(t.TempDir(), "signed.tx")
	binary := writeFile(t, "3.tx", officer.get(below(request, "download")+"&format=tx").html)
	o.command("registry", "registry-2", "cosign --yes --out "+file+" "+binary)
	officer.post("en/review/file", "request-content", "@"+file)
	contains(t, officer.get(request).text(), "ready to submit")
	officer.losePreviews()
	contains(t, officer.post(request, "do", "submit").text(), "Tick this box")
	officer.post(request, "do", "submit", "unchecked", "yes")
	contains(t, o.query("registry", "query holdings --json"), `"tonnes":200,`)
}

func TestInboxFilesOfAnotherParty(t *testing.T) {
	t.Parallel()
	n, sheet, _ := enrolled(t)
	o := newOffice(n)
	o.command("entity-1", "entity-1", "emission file plan --yes --send-to region --file "+writeFile(t, "plan.txt", "the plan")+" "+sheet)
	p := o.seat("region")
	p.opens(p.onlyRequest(), "the plan")
}

// Anybody can address a request to an institution, so its content must not break that institution's pages.
func TestInboxWithEmptyOperations(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	key, p, sent := o.key("bank"), o.seat("registry"), 0
	c := inbox.Client{Service: documents.Client{URLs: []string{o.url}}.As(o.Domain, "bank", key), Domain: o.Domain}
	for _, name := range slices.Sorted(maps.Keys(rule.Named)) {
		op, _ := tx.NewOperation(name)
		raw, err := tx.NewTransaction(o.Domain, &tx.Body{ChainId: "other", Party: "bank", Reference: name, Operations: []tx.Operation{op}}, key)
		must(t, err)
		series, err := inbox.ReadSeries(o.Domain, []cosigning.Part{{Signed: raw}})
		if err != nil {
			continue // the service refuses it too
		}
		r, err := c.Post(t.Context(), series, inbox.Envelope{To: []string{"registry"}})
		must(t, err)
		if sent++; name != "Prepare" { // it has nothing to show
			contains(t, p.get("en/review?id="+r.ID).text(), "Return with a reason")
		}
		_, err = c.Withdraw(t.Context(), series.ID(), "")
		must(t, err)
	}
	if contains(t, p.get("en/review/finished").text(), "Withdrawn"); sent < len(rule.Named)/2 {
		t.Errorf("only %d operations were sent", sent)
	}
}

func TestInboxInABrowser(t *testing.T) {
	b, pictures := newBrowser(t), t.ArtifactDir()
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	o := newOffice(newNetwork(t, ""))
	officer, registry := o.seat("region"), o.seat("registry")
	inspect := func(p *person, name, path string) {
		b.at(p).do(chromedp.Navigate(p.root + "zh" + path[2:]))
		b.inspect(string(axe), pictures, "zh-inbox-"+name)
	}
	inspect(officer, "sent", officer.sign("en/allocation", allocationOf300(t)...).path)
	request := registry.onlyRequest()
	inspect(registry, "list", "en/review")
	inspect(registry, "request", request)
	inspect(registry, "return", below(request, "return"))
	b.fill("退回理由", "第2行的数量与批复不符").click("退回").shows("已退回")
	inspect(officer, "home", "en/")
	inspect(officer, "returned", request)
}
