package cli_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/genesis"
	"carbonledger/internal/envelope"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

const (
	sealedBid = "bidding bid A-1 --tonnes 31,007 --price 74.13"
	bidder    = "entity-2"
	cobidder  = "entity-2/colleague"
)

// sealedAuction is a world in the slot of the auction A-1, which has keepers. The bidder has two persons.
type sealedAuction struct {
	world
	storeDir, pending string
}

func newSealedAuction(t *testing.T) sealedAuction {
	t.Parallel()
	m := newMarketOn(t, genesis.NewestVersion, "--parameter", "bidding.keepers=registry exchange")
	a := sealedAuction{storeDir: t.TempDir(), pending: t.TempDir()}
	a.world = world{Solo: m.Solo, stores: []store.Backend{store.Directory(a.storeDir)}}.instance()
	m.does("ministry", "auction announce A-1 --instrument CEA23 --tonnes 2,000,000 --reserve 60.00 --day 2024-01-02 --from 13:10 "+
		"--until 13:30 --document M --cosign "+a.keyFile("registry")+" --cosign "+a.keyFile("registry-2"))
	c, err := api.NewClient(a.reader())
	a.must(err)
	defer func() { _ = c.Close() }()
	out, err := c.GetSession(t.Context(), &api.GetSessionRequest{Session: "A-1"})
	a.must(err)
	head, err := c.Head(t.Context())
	a.must(err)
	for _, keeper := range out.Session.Seal.Parties() {
		o := &tx.PublishSlotKey{Session: "A-1", Slot: out.Session.Seal.Slot}
		o.PublicKey, _ = envelope.SlotKeys([]byte(keeper), o.Slot, keeper)
		raw, err := tx.NewTransaction(a.Domain, &tx.Body{ChainId: head.Chain.ChainId, Party: keeper, Reference: "key",
			Operations: []tx.Operation{{Operation: &tx.Operation_PublishSlotKey{PublishSlotKey: o}}}}, a.key(keeper))
		a.must(err)
		receipts, err := a.Submit(t.Context(), [][]byte{raw})
		a.must(err)
		a.equal(receipts[0].Reason, tx.Accepted)
	}
	m.does("timekeeper", "clock set 2024-01-02T13:10:00+08:00")
	m.does(bidder, "key add "+a.newKey(bidder, "colleague")+" --person colleague")
	return a
}

type bidResult struct {
	ID, Transaction, Request, State, Booking string

	Code string `json:"bid_code"`
}

// signs runs a command that must show a signer all about sealedBid.
func (a sealedAuction) signs(person, words string, more ...string) (result bidResult) {
	a.T.Helper()
	if strings.HasPrefix(words, "bidding") || strings.HasPrefix(words, "approve") {
		more = append(more, "--pending", a.pending)
	}
	r := clitest.Run(a.line(person, words+" --yes", more...)...)
	if r.Code != exit.Done {
		a.T.Fatalf("%s: %s", words, r.Err)
	}
	for _, want := range []string{"bid 74.13 yuan", "31,007 t", "at most 90.00", "at most 50,000 t", "4,500,000.00", "registry, exchange"} {
		a.contains(r.Err, want)
	}
	a.must(json.Unmarshal([]byte(r.Out), &result))
	return result
}

func TestSealedBidIsBookedOnce(t *testing.T) {
	a := newSealedAuction(t)
	a.signs(bidder, sealedBid+" --dry-run")
	first, again := a.signs(bidder, sealedBid+" --reference B-1"), a.signs(bidder, sealedBid+" --reference B-1")
	a.contains(first.Code, "31007-74.13-")
	a.equal(again, bidResult{ID: first.ID, Code: first.Code, Booking: "found"})

	// Without a reference, a pending file is found again, but only for the same terms.
	file := filepath.Join(t.TempDir(), "bid.tx")
	lost := a.signs(bidder, sealedBid, "--out", file)
	a.must(os.Rename(file, filepath.Join(a.pending, lost.Transaction[:16]+".tx")))
	a.do(bidder, sealedBid+" --yes --price 74.14 --pending", a.pending)
	a.equal(a.signs(bidder, sealedBid), bidResult{ID: lost.Transaction, Code: lost.Code, Booking: "unknown"})

	orders := func() string { return clitest.MustRun(t, a.line(bidder, "query orders")...) }
	a.equal(strings.Contains(orders(), "74.13"), false)
	a.do(bidder, sealedBid+" --yes --open --pending", a.pending)
	a.contains(orders(), "74.13")
	a.contains(orders(), `"END_CAUSE_UNSPECIFIED"`)
	a.contains(orders(), `"scheme0:"`)
	text := clitest.MustRun(t, append(a.line(bidder, "query orders"), "--json=false")...)
	a.equal(strings.Contains(text, "UNSPECIFIED") || strings.Contains(text, "scheme0"), false)
}

func TestSealedBidAfterItsSlot(t *testing.T) {
	a := newSealedAuction(t)
	stderr := func(words string) string {
		return clitest.Run(a.line(bidder, words+" --yes --pending", a.pending)...).Err
	}
	const stays = "does NOT end any bids in A-1"
	a.contains(stderr(sealedBid+" --open"), "is not sealed to the keepers of A-1")
	a.equal(strings.Contains(stderr("order withdraw-all"), stays), false)
	first := a.signs(bidder, sealedBid+" --reference B-1")
	a.Does("timekeeper", "clock", "set", "2024-01-02T13:30:00+08:00")

	height := a.Height() // the keys may be public now, so only a repeat is sent
	a.contains(stderr(sealedBid+" --reference B-2"), "nothing was signed: SESSION_CONCLUDED")
	a.contains(stderr(sealedBid+" --reference B-1 --price 75.00"), "nothing was signed: SESSION_CONCLUDED")
	a.equal(a.Height(), height)
	a.equal(a.signs(bidder, sealedBid+" --reference B-1").ID, first.ID)

	restrict := a.line("registry", "account restrict "+bidder+" --restriction trading --document R --dry-run --yes")
	a.contains(clitest.Run(restrict...).Err, "has bids in A-1, the restriction does NOT end them")
	a.contains(stderr("order withdraw B-1"), "BID_FINAL")
	a.contains(stderr("order withdraw-all"), stays)
	a.equal(strings.Contains(stderr("order withdraw-all --own"), stays), false)
}

func TestWithdrawalResultNamesFinalBids(t *testing.T) {
	a := newSealedAuction(t)
	const withdraw, final = "order withdraw-all --yes", `"bids_final_in":["A-1"]`
	out := func(words string, more ...string) string {
		return clitest.MustRun(t, a.line(bidder, words, more...)...)
	}
	a.equal(strings.Contains(out(withdraw+" --pending", a.pending), "bids_final_in"), false)
	file := filepath.Join(t.TempDir(), "withdraw.tx")
	out(withdraw+" --out", file)
	a.signs(bidder, sealedBid)
	a.Does("timekeeper", "clock", "set", "2024-01-02T13:30:00+08:00")

	submitted := clitest.Run(a.line(bidder, "submit", file)...)
	a.equal(submitted.Code, exit.Done)
	a.contains(submitted.Out, final)
	a.contains(submitted.Err, "open bids in A-1 are final")
	a.fails(exit.Failed, "to end open orders other than final bids", bidder, "submit", file)
	a.contains(out(withdraw+" --pending", a.pending), final)
	a.equal(strings.Contains(out(withdraw+" --own --pending", a.pending), "bids_final_in"), false)

	var prepared bidResult
	a.must(json.Unmarshal([]byte(out(withdraw+" --prepare --pending", a.pending)), &prepared))
	a.contains(clitest.MustRun(t, a.line(cobidder, "approve --yes "+prepared.ID+" --pending", a.pending)...), final)

	// Without a key, submit cannot read what an approval carries out.
	a.must(json.Unmarshal([]byte(out(withdraw+" --prepare --pending", a.pending)), &prepared))
	approval := filepath.Join(t.TempDir(), "approval.tx")
	a.do(cobidder, "approve --yes "+prepared.ID+" --out", approval)
	a.contains(clitest.MustRun(t, "submit", approval, "--json", "--api", a.Address), final)
}

func TestSealedBidRefusals(t *testing.T) {
	a := newSealedAuction(t)
	fails := func(code int, message, words string) {
		t.Helper()
		a.fails(code, message, bidder, words, "--yes", "--stop-unusual", "--pending", a.pending)
	}
	height := a.Height()
	fails(exit.Rejected, "UNKNOWN_SESSION", strings.Replace(sealedBid, "A-1", "A-2", 1))
	fails(exit.Rejected, "60.00 yuan", sealedBid+" --price 59.99")
	fails(exit.BadUsage, "a bound is below", sealedBid+" --max-tonnes 31,006")
	fails(exit.BadUsage, "open", sealedBid+" --open --max-price 80")
	fails(exit.BadUsage, "--confirm-unusual 741.30", sealedBid+" --price 741.30")
	a.equal(a.Height(), height)

	const lower = "lower them with --max-price or --max-tonnes"
	fails(exit.Rejected, "INSUFFICIENT_MONEY; this limit applies to the bounds", sealedBid+" --max-price 5,000") // and is not unusual
	fails(exit.Rejected, lower, sealedBid+" --max-tonnes 500,001 --dry-run")
	a.Does(bidder, "key", "limit", a.keyFile(bidder), "--tonnes", "40,000", "--cosign", a.keyFile(cobidder))
	fails(exit.Rejected, lower, sealedBid)
	a.do(bidder, sealedBid+" --yes --max-tonnes 40,000 --pending", a.pending)

	offline := append(strings.Fields(sealedBid), "--yes", "--out", filepath.Join(t.TempDir(), "bid.tx"),
		"--genesis", a.Genesis, "--party", bidder, "--key", a.keyFile(bidder))
	clitest.MustFail(t, exit.BadUsage, "cannot be sealed to keepers offline", offline...)
	open := clitest.Run(append(offline, "--open")...)
	a.equal(open.Code, exit.Done)
	a.contains(open.Err, "operators can read")
}

func TestSealedBidWithTwoPersons(t *testing.T) {
	longtest.Slow(t)
	a := newSealedAuction(t)
	a.Does(bidder, "policy", "set", "Bid", "--persons", "2", "--cosign", a.keyFile(cobidder))
	other := a.signs(bidder, sealedBid, "--cosign", a.keyFile(cobidder)).Code
	cosigns := func(code, words string, more ...string) bidResult {
		t.Helper()
		a.fails(exit.BadUsage, "no code matches", cobidder, words+" --yes", more...)
		a.fails(exit.BadUsage, "no code matches", cobidder, words+" --yes --bid-code "+other, more...)
		a.fails(exit.BadUsage, "neither a code nor a file", cobidder, words+" --yes --bid-code absent.code", more...)
		return a.signs(cobidder, words, append(more, "--bid-code", code)...)
	}

	dir := t.TempDir()
	file := filepath.Join(dir, "bid.tx")
	a.signs(bidder, sealedBid, "--out", file)
	info, err := os.Stat(file + ".code")
	a.must(err)
	a.equal(info.Mode() == 0o600 || runtime.GOOS == "windows", true)
	a.contains(clitest.MustRun(t, "show", file), "at most 90.00")
	a.contains(clitest.Run("show", file, "--bid-code", file+".code").Err, "bid 74.13 yuan")
	clitest.MustFail(t, exit.BadUsage, "no code matches", "show", file, "--bid-code", other)
	cosigns(file+".code", "cosign", file, "--out", filepath.Join(dir, "both.tx"))
	a.must(os.Remove(file))
	clitest.MustRun(t, a.line(bidder, "submit", dir)...) // it ignores the code

	prepared := a.signs(bidder, sealedBid+" --prepare")
	cosigns(prepared.Code, "approve", prepared.ID)

	request := a.signs(bidder, sealedBid+" --send-to "+bidder)
	a.fails(exit.Failed, "asks for the same", bidder, sealedBid+" --yes --send-to "+bidder)
	a.do(bidder, sealedBid+" --yes --price 74.14 --send-to "+bidder)
	a.fails(exit.BadUsage, "neither a code", cobidder, sign, request.Request, "--bid-code", dir)
	a.equal(clitest.Run(a.line(bidder, "inbox send", file+".code")...).Code, exit.BadUsage)
	a.fails(1, "reveals a sealed bid", bidder, sealedBid+" --yes --reference N --send-to "+bidder, "--send-note", request.Code)
	a.equal(cosigns(request.Code, "inbox sign", request.Request).State, "booked")
	a.contains(clitest.MustRun(t, a.line(bidder, "query orders")...), `"total":4`)

	terms, err := tx.ParseBidTerms(request.Code)
	a.must(err)
	plain, err := (&tx.Bid{Price: terms.Price, Tonnes: terms.Tonnes}).Marshal()
	a.must(err)
	bounds, err := (&tx.SealedBid{MaxPrice: 90_00, MaxTonnes: 50_000}).Marshal()
	a.must(err)
	stored := a.stored()
	a.equal(bytes.Contains(stored, bounds), true) // the search sees the request
	for _, secret := range []string{"74.13", "31,007", request.Code[len(request.Code)-32:], string(terms.Salt[:]), string(plain)} {
		if bytes.Contains(stored, []byte(secret)) {
			t.Errorf("the document service holds %q", secret)
		}
	}
}

// stored returns all that the document service holds, also with JSON's base64 decoded.
func (a sealedAuction) stored() (all []byte) {
	a.must(filepath.WalkDir(a.storeDir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		all = append(all, content...)
		for text := range bytes.SplitSeq(content, []byte(`"`)) {
			all, _ = base64.StdEncoding.AppendDecode(all, text)
		}
		return err
	}))
	return all
}
