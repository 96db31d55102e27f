package desk_test

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/envelope"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

const (
	sealedSession = "en/bidding/session/A"
	trueTerms     = "Quantity 31,337 t Price per tonne 73.21 yuan You pay at most 2,294,181.77 yuan"
)

var (
	sealedTicket = []string{"tonnes", "31,337", "price", "73.21"}
	bidCode      = regexp.MustCompile(`31337-73\.21-\w{32}`)
)

// keptAuction is an auction with the registry and the exchange as its keepers.
type keptAuction struct {
	*network
	seal *tx.SessionSeal
}

func announceKeptAuction(t *testing.T) *keptAuction {
	n := newNetwork(t, biddingOnLedger+" auction.share=50/100", "--parameter", "bidding.keepers=registry exchange")
	n.run("ministry auction announce A --instrument CEA23 --tonnes 400,000 --reserve 70 --document M"+biddingSlot+n.cosign("registry"),
		"bank deposit --to entity-1 --yuan 12,000,000")
	a := &keptAuction{network: n}
	a.readSeal()
	return a
}

func (a *keptAuction) readSeal() {
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{a.Address}})
	must(a.T, err)
	defer client.Close()
	out, err := client.GetSession(a.T.Context(), &api.GetSessionRequest{Session: "A"})
	must(a.T, err)
	a.seal = out.Session.Seal
}

func (a *keptAuction) clock(time string) {
	a.run("timekeeper clock set 2024-02-01T" + time + ":00+08:00")
}

func (a *keptAuction) publishKeys() {
	for i := range a.seal.Keepers {
		k := &a.seal.Keepers[i]
		k.PublicKey, k.PrivateKey = envelope.SlotKeys([]byte(zeroHash), a.seal.Slot, k.Party)
		a.submit(k.Party, k.Party, &tx.PublishSlotKey{Session: "A", Slot: a.seal.Slot, PublicKey: k.PublicKey})
	}
}

func (a *keptAuction) begin() *keptAuction {
	a.publishKeys()
	a.clock("10:05")
	return a
}

func (a *keptAuction) reveal(keeper string) {
	a.submit(keeper, keeper, &tx.RevealSlotKey{Session: "A", Slot: a.seal.Slot, PrivateKey: a.seal.Keeper(keeper).PrivateKey})
}

// needTwo makes bids need the person entity-1+second too.
func (a *keptAuction) needTwo() {
	a.addKey("entity-1", "entity-1+second", "view,approve,trade")
	a.run("entity-1 policy set Bid --persons 2")
}

// recordRequests returns an address of the validator at which all that clients send is first written to a directory.
func (n *network) recordRequests(dir string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(n.T, err)
	n.T.Cleanup(func() { listener.Close() })
	record, err := os.Create(filepath.Join(dir, "requests"))
	must(n.T, err)
	n.T.Cleanup(func() { record.Close() })
	forward := func(to net.Conn, from io.Reader) {
		defer to.Close()
		_, _ = io.Copy(to, from)
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if validator, err := net.Dial("tcp", n.Address); err == nil {
				go forward(validator, io.TeeReader(client, record))
				go forward(client, validator)
			}
		}
	}()
	return listener.Addr().String()
}

// holds reports whether a file in a directory has some bytes: raw, in hexadecimal, or in base64 at any offset.
func holds(t *testing.T, dir string, wanted []byte) (found bool) {
	spellings := []string{string(wanted), hex.EncodeToString(wanted)}
	for skip := range 3 {
		if rest := wanted[skip:]; len(rest) >= 6 {
			spellings = append(spellings, base64.StdEncoding.EncodeToString(rest[:len(rest)/3*3]))
		}
	}
	must(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		for _, s := range spellings {
			found = found || bytes.Contains(content, []byte(s))
		}
		return err
	}))
	return found
}

func wantNoTerms(t *testing.T, code string, dirs ...string) {
	t.Helper()
	terms, err := tx.ParseBidTerms(code)
	must(t, err)
	open, err := (&tx.Bid{Price: terms.Price, Tonnes: terms.Tonnes}).Marshal()
	must(t, err)
	amount := binary.AppendUvarint(nil, uint64(terms.Price)*uint64(terms.Tonnes))
	for _, secret := range [][]byte{terms.Salt[:], terms.Bytes()[:16], open, amount, []byte(code), []byte("73.21"), []byte("31,337")} {
		for _, dir := range dirs {
			if holds(t, dir, secret) {
				t.Errorf("%s has %q", dir, secret)
			}
		}
	}
}

func TestSealedBidFromTicketToAward(t *testing.T) {
	t.Parallel()
	a, wire := announceKeptAuction(t), t.TempDir()
	config := a.config("entity-1")
	config.Client.Addresses = []string{a.recordRequests(wire)}
	p := sit(t, config)
	contains(t, p.get("en/bidding/auctions").text(), "Sealed to keepers: Registry, Exchange.", "Exchange until 2024-02-01 10:00")
	contains(t, p.post(sealedSession, sealedTicket...).text(), "slot has not begun")
	a.begin()
	const bounds = "Bounds that operators see 50,000 t at 105.00 yuan Locked until opened 5,250,000.00 yuan"
	contains(t, p.get(sealedSession+"/total?tonnes=31337&price=73.21").text(), "2,294,181.77 yuan "+bounds)
	contains(t, p.get(sealedSession+"/total?tonnes=31337&price=73.21&max-price=900").text(), "short. Money and limits")
	contains(t, p.post(sealedSession+"?max-price=900", sealedTicket...).text(), "not enough money", "Lower them")
	contains(t, p.post(sealedSession+"?max-tonnes=5", sealedTicket...).text(), "A bound is below your bid")
	contains(t, p.post(sealedSession, "tonnes", "10", "price", "69").text(), "PRICE_OUT_OF_LIMIT")
	contains(t, p.post("en/actions/Bid", "Session", "B", "Tonnes", "31337", "Price", "73.21").text(), "UNKNOWN_SESSION")
	contains(t, p.post("en/actions/Bid", "Session", "A?", "Tonnes", "31337", "Price", "73.21").text(), "at most 24 letters")
	contains(t, p.propose(sealedSession, "tonnes", "10", "price", "732.10").text(), "Bid in A: 732.10", "unusual values")
	p.doesNotSee(p.propose(sealedSession, "tonnes", "10", "price", "73", "max-price", "900"), "unusual")

	check := p.propose(sealedSession, sealedTicket...)
	contains(t, check.text(), "will bid 73.21 yuan a tonne for 31,337 t", trueTerms+" "+bounds)
	code := bidCode.FindString(p.post(check.path).text())
	p.stop()
	p = sit(t, config)
	for _, path := range []string{sealedSession, "en/market", "en/actions/WithdrawOrder"} {
		contains(t, p.get(path).text(), "Figures are bounds. True terms: 31,337 t at 73.21 yuan")
	}
	contains(t, p.propose("en/actions/Bid", "Session", "A", "Tonnes", "31337", "Price", "73.21", "max-price", "80").text(),
		"The same action was already booked", "50,000 t at 80.00 yuan")
	p.doesNotSee(p.propose(sealedSession, "tonnes", "31,000", "price", "73"), "already booked")
	contains(t, a.person("exchange").get("en/actions/RemoveOrder").text(), "Figures are bounds of a sealed bid")
	contains(t, p.get("en/account/statement").text(), "Upper bound of the price: 105.00")
	wantNoTerms(t, code, wire, config.PendingDir)

	a.submit("entity-1", "entity-1", &tx.Bid{Reference: "open", Session: "A", Price: 7100, Tonnes: 5},
		&tx.SealedBid{Reference: "damaged", Session: "A", MaxPrice: 8000, MaxTonnes: 10, Seal: a.seal.Digest(),
			Commitment: make([]byte, 32), Envelope: make([]byte, envelope.Size(a.seal))})
	a.clock("10:30")
	a.reveal("registry")
	contains(t, p.get(sealedSession).text(), "Awaiting the key of Exchange until 2024-02-01 10:35", "0 Final", "Not encrypted")
	a.reveal("exchange")
	a.clock("10:31")
	contains(t, p.get(sealedSession).text(), "73.21 31,337 31,337 Won Opened", "Void Figures are bounds")
	contains(t, p.get("en/market").text(), "Figures are bounds of a sealed bid 80.00 10 Void")
}

func TestSealedBidNeedsItsCodeOnEveryRoute(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for route, rights := range map[string]string{"inbox": "view,trade", "ledger": "view,trade,prepare", "file": "view,trade"} {
		t.Run(route, func(t *testing.T) {
			a, outside, pending := announceKeptAuction(t).begin(), []string{t.TempDir()}, t.TempDir()
			a.addKey("entity-1", "entity-1+first", rights)
			a.needTwo()
			address := a.recordRequests(outside[0])
			var service *documents.Client
			if route == "inbox" {
				dir := t.TempDir()
				started := a.documents(func(c *server.Config) {
					c.Data, c.Stores = filepath.Join(dir, "data"), []store.Backend{store.Directory(dir)}
				})
				service, outside = &documents.Client{URLs: []string{started.URL}}, append(outside, dir)
			}
			seat := func(name string) *person {
				config := a.config(name)
				config.Client.Addresses, config.Documents, config.PendingDir = []string{address}, service, pending
				return sit(t, config)
			}
			first, second := seat("entity-1+first"), seat("entity-1+second")
			signed := first.sign(sealedSession, sealedTicket...)
			code := bidCode.FindString(signed.text())
			entry := []string{"code-content", "@" + writeFile(t, "code.txt", first.get(first.linkTo(signed, "Download the code")).html)}
			var check shown
			if route == "file" {
				check, entry = second.propose("en/review/file", "request-content", "@"+first.save(signed)), []string{"code", code}
			} else {
				contains(t, first.get(first.onlyRequest()).text(), code)
				check = second.get(second.onlyRequest())
			}
			if route == "inbox" {
				contains(t, second.post(below(second.onlyRequest(), "return"), "reason", "是"+code+"吗").text(), "contains a bid's code")
			}
			second.doesNotSee(check, "73.21", "Sign and")
			contains(t, second.post(check.path, "code", code).text(), "Nothing was signed")
			contains(t, second.post(check.path+"/code", "code", "31337").text(), "does not have the form")
			contains(t, second.post(check.path+"/code", "code", strings.Replace(code, "73.21", "70.00", 1)).text(), "No code matches")
			contains(t, second.get(sealedSession).text(), "No bid yet")
			contains(t, second.post(check.path+"/code", entry...).text(), trueTerms)
			second.post(check.path)
			contains(t, second.get(sealedSession).text(), "True terms: 31,337 t")
			wantNoTerms(t, code, append(outside, pending)...)
			for _, dir := range outside {
				if !holds(t, dir, a.seal.Digest()) {
					t.Errorf("the search cannot even find the bid in %s", dir)
				}
			}
		})
	}
}

func TestSealedBidsInOneTransactionNeedAllCodes(t *testing.T) {
	t.Parallel()
	a := announceKeptAuction(t).begin()
	a.needTwo()
	var codes []string
	prepared := new(tx.Prepare)
	for _, name := range []string{"one", "two"} {
		bid := &tx.SealedBid{Reference: name, Session: "A", MaxPrice: 8000, MaxTonnes: 40_000, Seal: a.seal.Digest()}
		terms, err := tx.NewBidTerms(7321, 31_337, bid.Context("entity-1"), new(a.key("entity-1")))
		must(t, err)
		must(t, envelope.Seal(a.seal, "entity-1", bid, terms))
		codes, prepared.Operations = append(codes, terms.Code()), append(prepared.Operations, form.Wrap(bid))
	}
	a.submit("entity-1", "entity-1", prepared)
	p := a.person("entity-1+second")
	check := p.get(p.onlyRequest()).path
	contains(t, p.post(check+"/code", "code", codes[0]).text(), "No code matches the bid two")
	contains(t, p.post(check).text(), "Nothing was signed")
	p.post(check+"/code", "code", codes[1])
	contains(t, p.post(check).text(), "Approved")
}

func TestSealedSessionNamesItsAbsentKeeper(t *testing.T) {
	t.Parallel()
	a := announceKeptAuction(t).begin()
	a.clock("10:30")
	a.reveal("exchange")
	contains(t, a.person("entity-1").propose("en/actions/WithdrawAllOrders").text(), "does NOT end any bids")
	a.clock("10:36")
	p := a.person("registry")
	contains(t, p.get(sealedSession).text(), "Absent: Registry.", "not held (keeper absent)")
	for _, name := range []string{"PublishSlotKey", "ConfirmSlotEnd", "RevealSlotKey"} {
		if p.post("en/actions/"+name).status != http.StatusNotFound {
			t.Errorf("%s has a form", name)
		}
	}
	contains(t, a.person("ministry").propose("zh/parameters", "Name", "bidding.keepers", "Value", "exchange、bank",
		"From", "2024-03-01").text(), "核对并签名", "密钥保管方", "exchange bank")
}

func TestWithdrawalReceiptNamesFinalBidsOfItsTime(t *testing.T) {
	t.Parallel()
	const withdraw, stayed = "en/actions/WithdrawAllOrders", "Your bids in A were not withdrawn"
	a := announceKeptAuction(t).begin()
	p := a.person("entity-1")
	before := p.sign(withdraw)
	a.run("entity-1 bidding bid A --tonnes 31,337 --price 73.21")
	a.clock("10:30")
	during := p.sign(withdraw)
	contains(t, during.text(), stayed)
	if text := p.get(before.path).text(); strings.Contains(text, stayed) {
		t.Errorf("a receipt names a later bid: %s", text)
	}
	a.reveal("exchange")
	a.reveal("registry")
	a.clock("10:40")
	contains(t, p.get(sealedSession).text(), "Status Concluded")
	contains(t, p.get(during.path).text(), stayed, "they have won")
}

func TestWithdrawalReceiptOmitsEndedBids(t *testing.T) {
	t.Parallel()
	a := announceKeptAuction(t).begin()
	a.run("entity-1 bidding bid A --tonnes 31,337 --price 73.21")
	a.clock("10:30")
	a.clock("10:36")
	a.run("ministry auction reschedule A --day 2024-02-01 --from 11:00 --until 11:10 --document N" + a.cosign("registry"))
	a.readSeal()
	a.publishKeys()
	a.clock("11:00")
	a.clock("11:10")
	if text := a.person("entity-1").sign("en/actions/WithdrawAllOrders").text(); strings.Contains(text, "not withdrawn") {
		t.Errorf("a receipt names a bid of an earlier slot: %s", text)
	}
}

func TestSealedBidInABrowser(t *testing.T) {
	b, a := newBrowser(t), announceKeptAuction(t).begin()
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	inspect := func(name string) { b.inspectBoth(string(axe), t.ArtifactDir(), name) }
	a.needTwo()
	b.at(a.person("entity-1")).click("Bid now").fill("Quantity", "31,337", "Price", "73.21").awaitText("Locked until opened")
	inspect("ticket")
	code := bidCode.FindString(b.click("Continue", "Sign and").text())
	inspect("sent")
	b.at(a.person("entity-1+second")).click("Approve a colleague")
	inspect("code")
	b.fill("Code", "wrong").click("Continue").fill("Code", code).click("Continue").shows(trueTerms)
	inspect("sign")
	b.click("Sign and", "Go to session")
	a.clock("10:30")
	b.awaitText("Final")
	if strings.Contains(b.text(), "Continue") {
		t.Error("the ticket outlasts the slot")
	}
	inspect("final")
	b.click("Auctions")
	inspect("list")
	p := a.person("entity-1")
	contains(t, p.sign("en/actions/WithdrawAllOrders").text(), "Your bids in A were not withdrawn")
}
