package cli_test

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/localnet"
	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// newTwoMarkets is at 10:00 on 2024-01-03. entity-1 and entity-2 each have 50,000 t of CEA23, entity-3 has
// 4,000,000 yuan, and entity-4 has 40,000 t of the CCER batch WIND.
func newTwoMarkets(t *testing.T) repeating {
	longtest.Slow(t)
	t.Parallel()
	flags := []string{"--start", "2024-01-02T16:00:00+08:00"}
	for _, p := range []string{"engine.day=ledger", "engine.listed=ledger", "engine.block=ledger", "engine.ccer=ledger"} {
		flags = append(flags, "--parameter", p)
	}
	m := repeating{market: market{clitest.NewSoloOn(t, genesis.NewestVersion, flags...)}, dir: t.TempDir()}
	for firm, code := range map[string]string{"entity-3": "914200000000000030", "entity-4": "914200000000000043"} {
		m.does("registry", "account open "+firm+" --role entity --name "+firm+" --region region --sector power --uscc "+code+
			" --proven "+m.provenKey(firm, firm))
	}
	for _, firm := range []string{"entity-1", "entity-2"} {
		m.does("registry", "issue --to "+firm+" --instrument CEA23 --tonnes 50,000 --stage adjustment --document D --table "+
			strings.Repeat("ab", 32)+m.cosigned("region", "region-2"))
		m.does(firm, "holding move --instrument CEA23 --tonnes 50,000 --to trading")
	}
	m.does("bank", "deposit --to entity-3 --yuan 4,000,000")
	m.does("ccer-registry", "ccer register WIND --project Wind --to entity-4 --tonnes 40,000 --document R")
	m.does("ccer-exchange", "ccer set-price WIND --price 80.00 --document P")
	m.clock("2024-01-03T10:00")
	return m
}

// provenKey writes a new key file of a party, and returns the key with its proof.
func (m market) provenKey(party, name string) string {
	m.T.Helper()
	key, e1 := tx.GenerateKey(tx.Ed25519, rand.Reader)
	proven, e2 := tx.ProveKey(m.Domain, party, key)
	err := errors.Join(e1, e2, keyfile.Write(localnet.PartyKeyPath(m.Dir, name), key, "", keyfile.Options{Unprotected: true}))
	if err != nil {
		m.T.Fatal(err)
	}
	return clitest.ProvenWord(&proven)
}

func (m market) clock(at string) { m.does("timekeeper", "clock set "+at+":00+08:00") }

func (m market) cosigned(keys ...string) (flags string) {
	for _, key := range keys {
		flags += " --cosign " + localnet.PartyKeyPath(m.Dir, key)
	}
	return flags
}

func (m market) trade(seller, buyer, instrument, tonnes, price string) {
	m.T.Helper()
	m.does(seller, "order place "+instrument+" sell "+tonnes+" --price "+price)
	m.does(buyer, "order take "+instrument+" buy "+tonnes+" --up-to "+price)
}

// exported returns tables of the auditors' export as CSV.
func (m market) exported(tables ...string) (text string) {
	m.T.Helper()
	dir := filepath.Join(m.T.TempDir(), "export")
	clitest.MustRun(m.T, "audit", m.Publish(), "--export", dir, "--genesis", m.Genesis,
		"--policy", filepath.Join(m.Dir, "policy.txt"))
	for _, table := range tables {
		content, err := os.ReadFile(filepath.Join(dir, table+".csv"))
		if err != nil {
			m.T.Fatal(err)
		}
		text += string(content)
	}
	return text
}

func TestFreezeLeavesSoldUnits(t *testing.T) {
	m := newTwoMarkets(t)
	m.trade("entity-1", "entity-3", "CEA23", "50000", "75.00")
	m.trade("entity-2", "entity-1", "CEA23", "49000", "75.00")
	m.trade("entity-4", "entity-2", "WIND", "40000", "80.00")
	const freeze = "freeze E-1 --holder entity-1 --instrument CEA23 --tonnes 1"
	m.expect("court", freeze+" --dry-run", exit.Done, "Already sold, and not frozen")
	m.expect("court", freeze, exit.Done, "Already sold, and not frozen", "Booked at")
	m.shows("court", "freezes", `"tonnes":0`, `"shortfall":1`)

	m.clock("2024-01-03T15:00")
	if trades := m.shows("registry", "trades 2024-01-03"); strings.Count(trades, `"state":"settled"`) != 3 {
		t.Errorf("not all three trades settled: %s", trades)
	}
	m.shows("", "settlement 2024-01-03", `"exceptions":0`, `"ccer_exceptions":0`)
	for _, table := range []string{"transactions", "exceptions"} {
		m.contains(table, m.exported(table), []string{"already sold, and not frozen: 1 t"})
	}
}

func TestEachAuthorityHasItsOwnRestriction(t *testing.T) {
	m := newTwoMarkets(t)
	const restrict, order = "account restrict entity-1 --document D --restriction ", "order place CEA23 sell 100 --price 79.00"
	m.does("registry", restrict+"trading")
	m.does("exchange", restrict+"trading")
	m.shows("auditor", "party entity-1", `"restrictions":["registry:trading","exchange:trading"]`)
	m.expect("exchange", restrict+"none", exit.Done, "only this authority's own")
	m.rejects("entity-1", order, "ACCOUNT_RESTRICTED")
	m.rejects("exchange", restrict+"none", "restricted by another authority")
	m.shows("auditor", "parties", `"restrictions":["registry:trading"]`)
	m.does("registry", restrict+"none")
	m.does("entity-1", order)
}

func TestEachExchangeRestrictsInItsOwnMarket(t *testing.T) {
	m := newTwoMarkets(t)
	const restrict = "account restrict entity-3 --document D --restriction "
	const allowances, ccer = "order place CEA23 buy 1 --price 79.00", "order place WIND buy 1 --price 79.00"
	m.does("ccer-exchange", restrict+"trading")
	m.rejects("entity-3", ccer, "ACCOUNT_RESTRICTED")
	m.does("entity-3", allowances+" --reference A")
	m.does("ccer-exchange", restrict+"none")
	m.does("entity-3", ccer+" --reference C")
	m.does("exchange", restrict+"trading")
	m.shows("entity-3", "order entity-3 A", `"end_cause":"restriction"`)
	m.shows("entity-3", "order entity-3 C", `"state":"open"`)
	m.rejects("entity-3", allowances, "ACCOUNT_RESTRICTED")
}

func TestEachExchangeControlsItsOwnDay(t *testing.T) {
	m := newTwoMarkets(t)
	outside := "ccer record-trade WIND --seller entity-4 --buyer entity-3 --tonnes 1000 --price 88.00 --method listed" +
		m.cosigned("entity-3", "entity-4")
	m.does("ccer-exchange", "trading suspend --instrument WIND --document C-2")
	m.rejects("ccer-exchange", outside, "SUSPENDED")
	m.does("ccer-exchange", "trading resume --instrument WIND --document C-3")

	m.does("exchange", "day extend 2024-01-03 --until 16:00 --document X-1")
	m.shows("", "board WIND", `"hours":"09:30-11:30 13:00-15:00"`, `"extended_until":""`)
	m.does("ccer-exchange", "day extend 2024-01-03 --until 15:15 --document C-4")
	m.shows("", "books --market ccer", `"extended_until":"15:15"`)
	m.shows("", "feed", `"until":"16:00"}`, `"until":"15:15","instrument":"CCER.*"}`)
	m.clock("2024-01-03T15:10")
	m.trade("entity-4", "entity-3", "WIND", "1", "88.00")
	m.shows("ccer-exchange", "alerts 2024-01-03", "price 88.00 after 80.00")
	m.clock("2024-01-03T15:30")
	m.rejects("entity-4", "order place WIND sell 1 --price 88.00", "OUTSIDE_HOURS")
	m.rejects("ccer-exchange", outside, "OUTSIDE_HOURS")
	m.rejects("ccer-exchange", "day extend 2024-01-03 --until 15:45 --document C-5", "DAY_ALREADY_CLOSED")

	// The allowance exchange is late with its totals, and the CCER book opens nevertheless.
	m.clock("2024-01-03T16:00")
	m.does("bank", "day state 2024-01-03 --money 4,000,000")
	m.does("ccer-exchange", "day state 2024-01-03 --trades 1 --tonnes 2 --yuan 88.00")
	m.expect("ccer-registry", "day reconcile 2024-01-03", exit.Done, "NOT reconciled: tonnes: CCER exchange 2, ledger 1")
	stated := m.expect("ccer-exchange", "day state 2024-01-03 --trades 1 --tonnes 1 --yuan 88.00", exit.Done,
		"Tonnes that the CCER exchange states")
	pagetest.RefuseShown(t, stated, "money of all sub-ledgers")
	pagetest.RefuseShown(t, m.expect("ccer-registry", "day reconcile 2024-01-03", exit.Done), "NOT reconciled")
	m.shows("", "settlement 2024-01-03", `"reconciled":false`, `"ccer_reconciled":true`)
	m.clock("2024-01-04T10:00")
	m.does("entity-4", "order place WIND sell 1 --price 88.00")
	m.rejects("entity-1", "order place CEA23 sell 1 --price 79.00", "2024-01-03 waits for the totals of the exchange")
	m.shows("", "books --market allowance", `"unreconciled_day":"2024-01-03"`, `"waits_for":"the totals of the exchange"`)
	m.contains("export", m.exported("exceptions"), []string{"ccer_tonnes: stated 2, ledger 1"})
}

func TestOutsideTradesRaiseAlertsOnDaysThatWereNotOpened(t *testing.T) {
	m := newTwoMarkets(t)
	m.does("registry", "account group entity-3 --group G --document G-1")
	m.does("registry", "account group entity-4 --group G --document G-2")
	m.clock("2024-01-04T10:00") // 2024-01-03 is not reconciled
	m.does("ccer-exchange", "ccer record-trade WIND --seller entity-4 --buyer entity-3 --tonnes 10 --price 88.00 --method listed"+
		m.cosigned("entity-3", "entity-4"))
	m.shows("ccer-exchange", "alerts 2024-01-04", `"kind":"group"`, `"kind":"away"`)
	m.contains("export", m.exported("alerts"), []string{"group,WIND,entity-3,entity-4,,10", "away,WIND,entity-3,entity-4,,"})
}

func TestOwnOrdersDoNotCross(t *testing.T) {
	m := newTwoMarkets(t)
	m.does("bank", "deposit --to entity-1 --yuan 100,000")
	m.does("entity-1", "order place CEA23 buy 1000 --price 82.00")
	m.rejects("entity-1", "order place CEA23 sell 1000 --price 76.00", "OWN_ORDER_CROSSED")
	m.shows("", "board CEA23", `"sell":[]`)
}

func TestOrdersLapse(t *testing.T) {
	m := newTwoMarkets(t)
	const place = "order place CEA23 sell 10 --price 79.00 --lapses-at "
	for reference, at := range map[string]string{"A": "10:30", "B": "30m", "C": "2024-01-03T02:30:00Z"} {
		m.expect("entity-1", place+at+" --reference "+reference, exit.Done, "until 2024-01-03T10:30:00")
		m.shows("entity-1", "order entity-1 "+reference, `"lapses_at":"2024-01-03T10:30:00`)
	}
	m.shows("entity-1", "open-orders", `"lapses_at":"2024-01-03T10:30:00`)
	m.shows("entity-1", "orders", `"lapses_at":"2024-01-03T10:30:00`, `"keys":["`)
	m.rejects("entity-1", place+"09:45", "LAPSE_TIME_PASSED")
	for _, bad := range []string{"soon", "-5m", "25:00", "2024-01-03", "2024-01-04T10:00:00+08:00"} {
		m.expect("entity-1", place+bad, exit.BadUsage, "use a time on 2024-01-03")
	}
	m.clock("2024-01-03T13:00")
	m.does("entity-3", "bulk offer WIND buy 10 --price 80.00 --lapses-at 13:05 --reference D")
	m.shows("entity-3", "order entity-3 D", `"lapses_at":"2024-01-03T13:05:00`)
	m.shows("entity-1", "order entity-1 A", `"state":"lapsed"`)
}

// A duration gives another instant each time, which must not make a second order of a repeated command.
func TestRepeatedOrderWithDurationIsPlacedOnce(t *testing.T) {
	m := newTwoMarkets(t)
	const place = "order place CEA23 sell 10 --price 79.00 --lapses-at 30m"
	signed := m.Signs("entity-1", strings.Fields(place)...)
	raw, err := os.ReadFile(signed)
	id, e2 := tx.TransactionID(m.Domain, raw)
	if err != nil || e2 != nil {
		t.Fatal(err, e2)
	}
	if err := os.Rename(signed, filepath.Join(m.dir, id.String()[:16]+".tx")); err != nil {
		t.Fatal(err)
	}
	m.clock("2024-01-03T10:01")
	stated := m.expect("entity-1", strings.Replace(place, "30m", "11:00", 1), exit.Done, "until 2024-01-03T11:00:00")
	pagetest.RefuseShown(t, stated, "This was signed before")
	m.expect("entity-1", place, exit.Done, "This was signed before", "until 2024-01-03T10:30:00")
}

func TestLimitedWithdrawal(t *testing.T) {
	m := newTwoMarkets(t)
	other := localnet.PartyKeyPath(m.Dir, "other")
	m.does("entity-3", "key add "+m.provenKey("entity-3", "other"))
	m.does("entity-3", "order place CEA23 buy 1 --price 79.00 --reference own")
	m.does("entity-3", "order place WIND buy 1 --price 79.00 --reference ccer")
	clitest.MustRun(t, append(m.As("entity-3", strings.Fields("order place CEA23 buy 2 --price 79.00 --reference other --yes")...),
		"--pending", m.dir, "--key", other)...)
	open := func(want ...string) {
		t.Helper()
		out := m.shows("entity-3", "open-orders")
		if strings.Count(out, `"reference"`) != len(want) {
			t.Errorf("want %v open: %s", want, out)
		}
		for _, reference := range want {
			m.contains("open-orders", out, []string{`"reference":"` + reference + `"`})
		}
	}
	const stop = "order withdraw-all --instrument WIND --reference stop"
	m.expect("entity-3", stop, exit.Done, "but not the bids, of entity-3, only in WIND", "仅限WIND")
	open("own", "other")
	m.expect("entity-3", stop, exit.Done, "booked earlier")
	m.does("entity-3", "order place WIND buy 1 --price 79.00")
	m.expect("entity-3", stop, exit.Failed, "withdrew nothing now")
	m.expect("entity-3", "order withdraw-all --own --reference mine", exit.Done, "only those that the key")
	m.expect("entity-3", "order withdraw-all --own --reference mine", exit.Done, "booked earlier") // a colleague's order is no failure
	open("other")
	m.expect("entity-3", "order withdraw-all --bids --signed-by "+other, exit.Done, "orders, bulk offers and bids of entity-3, only")
	open()

	m.expect("entity-3", "order withdraw-all --bids", exit.BadUsage, "--bids needs")
	m.expect("entity-3", "order withdraw-all --instrument=", exit.BadUsage, "--instrument is empty")
	m.expect("entity-3", "order withdraw-all --signed-by=", exit.BadUsage, "--signed-by")
	m.expect("entity-3", "order withdraw-all --own --signed-by "+other, exit.BadUsage, "not both")
	m.rejects("entity-1", "order withdraw-all --signed-by "+other, "ORDER_KEY_UNKNOWN")
}

func TestNewOrderFlagsNeedVersion4(t *testing.T) {
	m := newRepeating(t, false)
	for _, command := range []string{"order withdraw-all --own", placeOrder + " --lapses-at 14:00"} {
		r := clitest.Run(m.As("entity-1", append(strings.Fields(command), "--yes", "--pending", m.dir)...)...)
		if r.Code == exit.Done || !strings.Contains(r.Out+r.Err, "version 4") {
			t.Errorf("%s: exit code %d: %s%s", command, r.Code, r.Out, r.Err)
		}
	}
}

func TestSuccessorReadsOrdersAndTrades(t *testing.T) {
	m := newTwoMarkets(t)
	m.trade("entity-4", "entity-3", "WIND", "100", "80.00")
	m.clock("2024-01-03T15:00")
	sees := func(reader string, want bool) {
		t.Helper()
		orders := clitest.Run(m.As(reader, "query", "orders", "entity-4")...)
		trades := m.shows(reader, "trades 2024-01-03")
		if strings.Contains(orders.Out, "WIND") != want || strings.Contains(trades, "entity-4") != want {
			t.Errorf("%s sees the predecessor, want %v: %s%s%s", reader, want, orders.Out, orders.Err, trades)
		}
	}
	const transfer = "transfer-by-law --instrument WIND --tonnes 39,900 "
	mistake := m.expect("ccer-registry", transfer+"--kind succession --from entity-4 --to entity-2 --document S-1 --json", exit.Done)
	_, id, _ := strings.Cut(mistake, `"id":"`)
	sees("entity-2", false) // the account is still open
	m.does("ccer-registry", transfer+"--kind correction --from entity-2 --to entity-4 --document S-2 --corrects "+id[:64])
	m.does("ccer-registry", transfer+"--kind succession --from entity-4 --to entity-1 --document S-3")
	m.does("bank", "withdraw --from entity-4 --yuan 8,000")
	m.does("registry", "account close entity-4 --document X")
	sees("entity-1", true)
	sees("entity-2", false)
	clitest.MustFail(t, exit.Failed, "may not read", m.As("entity-1", "query", "money", "entity-4")...)
}
