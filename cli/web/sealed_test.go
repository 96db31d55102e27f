package web_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/driver"
	"carbonledger/internal/envelope"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// keptMarket is a network whose registry and exchange are keepers.
type keptMarket struct{ *clitest.Solo }

func (m keptMarket) must(err error) {
	m.T.Helper()
	if err != nil {
		m.T.Fatal(err)
	}
}

func (m keptMarket) send(party, reference string, message any) {
	m.T.Helper()
	key, err := keyfile.Read(filepath.Join(m.Dir, "keys", party+".key"), "")
	m.must(err)
	body := &tx.Body{ChainId: m.Ledger.Head().Chain.ChainId, Party: party, Reference: reference}
	body.Operations = []tx.Operation{driver.Operation(message)}
	raw, err := tx.NewTransaction(m.Domain, body, key)
	m.must(err)
	receipts, err := m.Submit(m.T.Context(), [][]byte{raw})
	m.must(err)
	if r := receipts[0].Rejection(); r != nil {
		m.T.Fatalf("%s: %v", reference, r)
	}
}

func (m keptMarket) seal(session string) *tx.SessionSeal {
	v, err := m.Ledger.View()
	m.must(err)
	defer v.Close()
	s, _, err := v.Session(session)
	m.must(err)
	return s.Seal
}

func (m keptMarket) announce(session string, present ...string) {
	play(m.Solo, "ministry auction announce "+session+" --instrument CEA23 --tonnes 100,000 --reserve 60.00 --day 2024-01-02 "+
		"--from 13:05 --until 13:10 --document M"+m.cosign())
	slot := m.seal(session).Slot
	for _, keeper := range present {
		public, _ := envelope.SlotKeys(nil, slot, keeper)
		m.send(keeper, "publish-"+session, &tx.PublishSlotKey{Session: session, Slot: slot, PublicKey: public})
	}
}

func (m keptMarket) cosign() string {
	return " --cosign " + m.Dir + "/keys/registry.key --cosign " + m.Dir + "/keys/registry-2.key"
}

func (m keptMarket) reveal(session, keeper string) {
	slot := m.seal(session).Slot
	_, private := envelope.SlotKeys(nil, slot, keeper)
	m.send(keeper, "reveal-"+session, &tx.RevealSlotKey{Session: session, Slot: slot, PrivateKey: private})
}

func (m keptMarket) bid(session, reference string, price tx.Fen) {
	seal := m.seal(session)
	bid := &tx.SealedBid{Reference: reference, Session: session, MaxPrice: 9000, MaxTonnes: 2000, Seal: seal.Digest()}
	m.must(envelope.Seal(seal, "entity-2", bid, tx.BidTerms{Price: price, Tonnes: 1234}))
	m.send("entity-2", reference, bid)
}

// sealedMarket has four auctions with keepers, named after their states.
func sealedMarket(t *testing.T) keptMarket {
	m := keptMarket{clitest.NewSolo(t, "--parameter", "engine.day=ledger", "--parameter", "engine.bidding=ledger",
		"--parameter", "bidding.notice=0", "--parameter", "bidding.fund=0", "--parameter", "bidding.keepers=registry exchange")}
	play(m.Solo, "timekeeper clock set 2024-01-02T13:00:00+08:00", "bank deposit --to entity-2 --yuan 50,000,000")
	m.announce("held", "registry", "exchange")
	m.announce("waits", "registry", "exchange")
	m.announce("keyless", "exchange")
	m.announce("cancelled")
	play(m.Solo, "ministry auction cancel cancelled --document C --reason slip"+m.cosign(),
		"timekeeper clock set 2024-01-02T13:05:00+08:00")
	m.bid("held", "wins", 7125)
	m.bid("held", "too-low", 5999)
	m.bid("waits", "waiting", 8123)
	play(m.Solo, "timekeeper clock set 2024-01-02T13:10:00+08:00")
	m.reveal("held", "registry")
	m.reveal("held", "exchange")
	m.reveal("waits", "registry")
	return m
}

func TestAuditWarnsOfAnAmbiguousKey(t *testing.T) {
	t.Parallel()
	m := keptMarket{clitest.NewSoloOn(t, 4, "--parameter", "engine.day=ledger", "--parameter", "engine.bidding=ledger",
		"--parameter", "bidding.notice=0", "--parameter", "bidding.fund=0", "--parameter", "bidding.keepers=registry exchange")}
	play(m.Solo, "timekeeper clock set 2024-01-02T13:00:00+08:00", "bank deposit --to entity-2 --yuan 1")
	m.announce("A-1", "registry")
	slot := m.seal("A-1").Slot
	private := make([]byte, 32) // clamping makes it 2^254
	m.send("exchange", "publish", &tx.PublishSlotKey{Session: "A-1", Slot: slot, PublicKey: envelope.UncheckedPublicKey(private)})
	play(m.Solo, "timekeeper clock set 2024-01-02T13:05:00+08:00", "timekeeper clock set 2024-01-02T13:10:00+08:00")
	m.send("exchange", "reveal", &tx.RevealSlotKey{Session: "A-1", Slot: slot, PrivateKey: private})

	report := filepath.Join(t.TempDir(), "report.html")
	audit := []string{"audit", m.Publish(), "--genesis", m.Genesis, "--report", report}
	pagetest.RequireShown(t, clitest.MustRun(t, audit...), "passed", "WARNING: exchange revealed an ambiguous key in the session A-1")
	pagetest.RequireShown(t, clitest.MustRun(t, append(audit, "--json")...),
		`"verdict":"passed"`, `"ambiguous_keys":[{"keeper":"exchange","session":"A-1"}]`)
	page, err := os.ReadFile(report)
	m.must(err)
	pagetest.RequireShown(t, string(page), "Warning: ambiguous keys", "A-1")
}

// TestSealedSessionsAreShown compares the site, the queries, the audit and the export with one history.
func TestSealedSessionsAreShown(t *testing.T) {
	t.Parallel()
	m := sealedMarket(t)
	url := site(t, m.Solo)
	const registry, exchange = "Registry", "Exchange"
	page := pageShows(t, url+"/en/trading", "Sealed to keepers: "+registry+", "+exchange, "held 71.25 1,234 100,000 60.00 Concluded",
		"Waiting for keys until 13:15:00", "Key awaited: "+exchange, "Not held: keeper absent", "Absent: "+registry)
	if strings.Count(page, "Absent: ") != 1 || strings.Count(page, "Key awaited: ") != 1 {
		t.Errorf("the page blames a keeper of a cancelled or concluded session:\n%s", page)
	}
	pageShows(t, url+"/trading", "等待密钥，截至13:15:00", "未举行（密钥保管方缺席）", "缺席："+registry)

	for query, texts := range map[string][]string{
		"session waits --json":          {`"keepers":["registry","exchange"],"keys_missing":["exchange"],"keys_due":"2024-01-02T13:15:00`},
		"session cancelled --json":      {`"keys_missing":[]`},
		"sessions --csv":                {"reason,keepers,keys_missing,keys_due", "keeper-absent,registry exchange,registry,"},
		"feed":                          {"reason=keeper-absent keepers=registry exchange keys_missing=registry "},
		"order entity-2 too-low --json": {`"quantity":2000,"sealed":true`, `"end_cause":"void"`},
		"order entity-2 wins --json":    {`"quantity":1234,"filled":1234`},
		"orders --json":                 {`"sealed":true`, `"sealed":false`, `"end_cause":"void"`},
		"open-orders --csv":             {"lapses_at,sealed", "waits,,,true"},
		"order-events": {
			"opened day=2024-01-02 reference=wins method=bidding instrument=CEA23 side=buy price=71.25 tonnes=1,234",
			"end_cause=void session=held sealed=true",
		},
	} {
		pagetest.RequireShown(t, clitest.MustRun(t, m.As("entity-2", strings.Fields("query "+query)...)...), texts...)
	}

	report, tables := filepath.Join(t.TempDir(), "report.html"), t.TempDir()
	result := clitest.MustRun(t, "audit", m.Publish(), "--genesis", m.Genesis, "--policy", filepath.Join(m.Dir, "policy.txt"),
		"--json", "--report", report, "--export", tables)
	pagetest.RequireShown(t, result, `"sealed_sessions":[{"session":"keyless","day":"2024-01-02","was_held":false,"bids_opened":0,`,
		`"absent":["registry"]},{"session":"held"`,
		`"was_held":true,"bids_opened":1,"bids_void":1,"sold":1234,"keepers":["registry","exchange"],"absent":[]}]`)
	for file, texts := range map[string][]string{
		report: {"Bids sealed to keepers", "缺席方", "keyless"},
		filepath.Join(tables, "operations.csv"): {
			"fields,sealed_bid,opened_tonnes,opened_price_yuan", ",opened,1234,71.25", ",void,,", ",sealed,,",
		},
	} {
		content, err := os.ReadFile(file)
		m.must(err)
		pagetest.RequireShown(t, string(content), texts...)
	}
}
