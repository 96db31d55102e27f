package cli_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// market is a practice network at 13:00 on a clock day. entity-1 has units and entity-2 has money.
type market struct{ *clitest.Solo }

func newMarket(t *testing.T) market { return newMarketOn(t, genesis.NewestVersion) }

func newMarketOn(t *testing.T, version uint32, flags ...string) market {
	for _, p := range []string{"engine.day=ledger", "engine.listed=ledger", "engine.block=ledger", "engine.bidding=ledger", "bidding.notice=0", "bidding.fund=0"} {
		flags = append(flags, "--parameter", p)
	}
	m := market{clitest.NewSoloOn(t, version, flags...)}
	m.does("timekeeper", "clock set 2024-01-02T13:00:00+08:00")
	m.does("registry", "issue --to entity-1 --instrument CEA23 --tonnes 500,000 --stage adjustment --document D --table "+strings.Repeat("ab", 32)+
		" --cosign "+m.Dir+"/keys/region.key --cosign "+m.Dir+"/keys/region-2.key")
	m.does("entity-1", "holding move --instrument CEA23 --tonnes 500,000 --to trading")
	m.does("bank", "deposit --to entity-2 --yuan 50,000,000")
	return m
}

func (m market) does(party, command string, want ...string) {
	m.T.Helper()
	m.contains(command, m.Does(party, strings.Fields(command)...), want)
}

func (m market) fails(party, command string, code int, want string) {
	m.T.Helper()
	clitest.MustFail(m.T, code, want, m.As(party, append(strings.Fields(command), "--yes", "--pending", m.T.TempDir())...)...)
}

// rejects checks the ledger's explanation, which is part of the output and not of the error.
func (m market) rejects(party, command, want string) {
	m.T.Helper()
	r := clitest.Run(m.As(party, append(strings.Fields(command), "--yes", "--pending", m.T.TempDir())...)...)
	if r.Code != exit.Rejected {
		m.T.Errorf("%s: exit code %d: %s", command, r.Code, r.Err)
	}
	m.contains(command, r.Out, []string{want})
}

// shows runs a query as a party, or without a key for "".
func (m market) shows(party, query string, want ...string) string {
	m.T.Helper()
	args := append([]string{"query", "--json"}, strings.Fields(query)...)
	if party == "" {
		args = append(args, "--api", m.Address)
	} else {
		args = m.As(party, args...)
	}
	out := clitest.MustRun(m.T, args...)
	m.contains(query, out, want)
	if party == "" && strings.Contains(out, "entity-") {
		m.T.Errorf("%s names a party: %s", query, out)
	}
	return out
}

func (m market) contains(command, out string, want []string) {
	m.T.Helper()
	for _, text := range want {
		if !strings.Contains(out, text) {
			m.T.Errorf("%s prints\n%s\nwithout %s", command, out, text)
		}
	}
}

func TestListedTrading(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "order place CEA23 sell 3,000 --price 79.00 --reference S-1", "order 1 (S-1) is open: 0 t of 3,000 t traded")
	m.does("entity-1", "order place CEA23 sell 3,000 --price 84.00")
	m.does("entity-1", "order place CEA23 sell 3,000 --price 85.00 --reference S-3")
	m.shows("", "board CEA23", `"sell":[{"price":"79.00","tonnes":3000,"orders":1,"oldest":["1:3000"]},{"price":"84.00"`, `"buy":[]`)

	m.fails("entity-2", "order take CEA23 buy 7,000 --up-to 84.00", exit.Failed, "only 6,000 t at 84.00 or better")
	m.fails("entity-2", "order take CEA23 buy 10 --up-to 78.99", exit.Failed, "no order at 78.99 or better")
	m.fails("entity-2", "order take CEA23 buy 10 --down-to 79.00", exit.BadUsage, "give either --up-to")
	m.fails("entity-2", "order take CEA23 buy 10 --pick 1:79.00:9", exit.BadUsage, "add up to 9 t")
	m.fails("entity-2", "order take CEA23 hold 10 --up-to 79.00", exit.BadUsage, "use buy or sell")
	m.fails("entity-2", "order take CEA99 buy 10 --up-to 79.00", exit.Failed, "no instrument")
	m.does("entity-2", "order take CEA23 buy 5,000 --up-to 84.00 --reference B-1", "order 4 (B-1) is filled: 5,000 t of 5,000 t")
	m.does("timekeeper", "clock set 2024-01-02T13:06:00+08:00")
	const partial = "order take CEA23 buy 5,000 --up-to 84.00 --partial"
	dry := clitest.Run(m.As("entity-2", strings.Fields(partial+" --dry-run")...)...)
	m.contains(partial, dry.Err, []string{"only 1,000 t of the 5,000 t"})
	m.does("entity-2", partial, "is filled: 1,000 t of 1,000 t")
	m.does("exchange", "order remove S-3 --trader entity-1 --document T-1")

	m.shows("", "tape --limit 1 --all", `"price":"79.00","tonnes":3000`, `"number":3`)
	m.shows("", "tape --last 2", `"number":2`, `"number":3`, `"total":2`)
	m.shows("", "tape --last 9 --limit 1 --all", `"number":1`, `"number":3`)
	m.shows("", "candles CEA23 --every 5m", `"open":"79.00","high":"84.00","low":"79.00","close":"84.00","tonnes":5000`, "13:05:00", `"total":2`)
	m.shows("", "candles CEA23 --every 1h", `"tonnes":6000`, `"total":1`)
	m.shows("exchange", "alerts", `"kind":"away"`, "price 84.00 after 79.00")
	m.shows("region", "alerts", `"kind":"away"`)
	for _, list := range []string{"alerts", "tape"} {
		text := clitest.MustRun(t, m.As("exchange", "query", list, "--json=false")...)
		m.contains(list, text, []string{"of 2024-01-02; give DAY for another day"})
	}
	for _, party := range []string{"entity-1", "bank", "registry"} {
		clitest.MustFail(t, exit.Failed, "ListAlerts", m.As(party, "query", "alerts")...)
	}

	m.does("timekeeper", "clock set 2024-01-02T15:00:00+08:00")
	m.shows("", "candles CEA23 --every day", `"close":"81.50","tonnes":6000`)
	m.shows("entity-2", "holdings", `"tonnes":6000`)
	m.shows("", "feed", `"number":1,`, `"phase":"open"`, `"level_tonnes":3000`, `"kind":"close","instrument":"CEA23","price":"81.50"`, `"phase":"settled"`)
}

func TestTakingCountsTheOrdersThatItCanReach(t *testing.T) {
	longtest.Slow(t)
	m := newMarket(t)
	for range 101 {
		m.does("entity-1", "order place CEA23 sell 10 --price 79.00")
	}
	m.fails("entity-2", "order take CEA23 buy 2,000 --up-to 79.00", exit.Failed, "only 1,000 t at 79.00")
	m.does("entity-2", "order take CEA23 buy 1,000 --up-to 79.00", "is filled: 1,000 t of 1,000 t")
}

func TestBulkOffersAreShownToTheirParties(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "bulk offer CEA23 sell 200,000 --price 79.00")
	m.does("entity-2", "bulk offer CEA23 buy 100,000 --price 77.77 --answers 1")
	m.shows("", "offers", `"order":1`, `"total":1`)
	m.shows("entity-1", "own-offers", `"total":2`, `"party":"","addressed":true,"answers":1`)
	m.shows("exchange", "own-offers", `"party":"entity-2"`)
	for _, query := range []string{"own-offers", "orders"} {
		if out := m.shows("entity-2", query, `"total":1`); strings.Contains(out, "entity-1") {
			t.Errorf("a counter-offer tells who made the public offer: %s", out)
		}
	}
	m.shows("bank", "offers", `"total":1`)
	if out := m.shows("", "feed"); strings.Contains(out, "77.77") {
		t.Errorf("the feed shows a counter-offer: %s", out)
	}
	m.fails("entity-1", "bulk accept 9", exit.Failed, "not an open block offer")
	m.fails("entity-1", "bulk accept 2 --price 78.00", exit.Rejected, "TERMS_DIFFER")
	m.does("entity-1", "bulk accept 2", "is filled: 100,000 t")
	m.shows("", "offers", `"total":0`)
}

func TestBidsAreSealed(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "bidding apply D-1 --instrument CEA23 --tonnes 100,000 --mode uniform")
	m.does("exchange", "bidding schedule D-1 --day 2024-01-02 --from 13:00 --until 13:30")
	m.fails("exchange", "bidding schedule D-1 --day 2024-01-02 --from 1pm --until 13:30", exit.BadUsage, "09:30")
	m.does("entity-2", "bidding bid D-1 --tonnes 31,337 --price 81.23 --reference B-1", "order 1 (B-1) is open")
	m.shows("", "sessions", `"from":"13:00","until":"13:30"`, `"floor":"79.42"`, `"state":"open"`)
	m.shows("entity-1", "session D-1", `"orders":0`)
	for _, query := range []string{"feed", "tape", "board CEA23", "sessions", "offers"} {
		if out := m.shows("", query); strings.Contains(out, "31337") || strings.Contains(out, "81.23") {
			t.Errorf("%s shows a sealed bid: %s", query, out)
		}
	}
	m.does("timekeeper", "clock set 2024-01-02T13:30:00+08:00")
	m.shows("", "tape", `"price":"81.23","tonnes":31337`)
	m.shows("", "sessions", `"state":"concluded","sold":31337,"price":"81.23"`)
}

// A reconciliation during trading hours lets the next block open the day, and a dry run must know that.
func TestDryRunSeesDueWork(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("timekeeper", "clock set 2024-01-03T10:00:00+08:00")
	m.does("exchange", "day state 2024-01-02 --tradable CEA22=0 --tradable CEA23=500000")
	m.does("bank", "day state 2024-01-02 --money 50,000,000")
	m.does("registry", "day reconcile 2024-01-02")
	clitest.MustRun(t, m.As("entity-1", strings.Fields("order place CEA23 sell 10 --price 79.00 --dry-run --yes")...)...)
	m.shows("", "board CEA23", `"sell":[]`)
	m.does("entity-1", "order place CEA23 sell 10 --price 79.00", "order 1 ")
}

// An order whose receipt was lost is sent again, not placed twice, although its reference is random.
func TestRepeatedOrderIsPlacedOnce(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	place := m.As("entity-1", "order", "place", "CEA23", "sell", "10", "--price", "80", "--yes", "--pending", t.TempDir())
	m.Set(func() { m.Lost = api.ErrUnknownOutcome })
	clitest.MustFail(t, exit.Unknown, "unknown", append(slices.Clone(place), "--wait=false")...)
	m.Set(func() { m.Lost = nil })
	clitest.MustRun(t, place...)
	m.shows("", "board CEA23", `"tonnes":10,"orders":1`)
}

// A validator that lets a friend pass a better price cannot publish a log that an audit accepts.
func TestAuditNamesAFavouredTaking(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "order place CEA23 sell 10 --price 79.00")
	m.does("entity-1", "order place CEA23 sell 10 --price 80.00")
	m.fails("entity-2", "order take CEA23 buy 10 --pick 2:80.00:10", exit.Rejected, "BETTER_PRICE_STANDS")
	log := m.Publish()
	audit := func() []string {
		return []string{"audit", log, "--genesis", m.Genesis, "--policy", m.Dir + "/policy.txt"}
	}
	clitest.MustRun(t, audit()...)
	var favoured tx.Receipt
	m.Lie(log, func(r *tx.OutcomeRecord) {
		favoured = *r.Receipt
		r.Receipt.Reason, r.Receipt.Subject, r.Receipt.Have, r.Receipt.Want = tx.Accepted, "", 0, 0
	})
	where := fmt.Sprintf("the history is wrong at entry %d, height %d, transaction 0 (%x)", favoured.Index, favoured.Height, favoured.Id)
	clitest.MustFail(t, exit.Failed, where, audit()...)
	clitest.MustFail(t, exit.Failed, "its result is said to be ACCEPTED, re-execution gives BETTER_PRICE_STANDS", audit()...)
}

func TestSessionThatWasNotHeld(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "bidding apply D-1 --instrument CEA23 --tonnes 100,000 --mode uniform")
	m.does("exchange", "bidding schedule D-1 --day 2024-01-02 --from 13:00 --until 13:30")
	m.does("exchange", "trading suspend --document T-1")
	m.does("timekeeper", "clock set 2024-01-02T13:30:00+08:00")
	for _, query := range []string{"sessions", "feed"} {
		m.shows("", query, `"state":"not-held"`, `"reason":"suspended"`)
	}
	m.shows("entity-1", "session D-1", `"state":"not-held","reason":"suspended"`)
	m.shows("", "outages", `"outages":[]`)

	m.rejects("exchange", "bidding reschedule D-1 --day 2024-01-02 --from 13:40 --until 14:00 --document T-2",
		"the limit is 2024-01-02T13:45:00")
	m.does("exchange", "day extend 2024-01-02 --until 16:00 --document T-3")
	m.does("exchange", "bidding reschedule D-1 --day 2024-01-02 --from 15:00 --until 16:00 --document T-4")
	m.shows("", "feed", `"kind":"extension","day":"2024-01-02","until":"16:00"`)
	m.does("timekeeper", "clock set 2024-01-02T16:00:00+08:00")
	m.rejects("entity-2", "order place CEA23 buy 1 --price 79.00", "2024-01-02 waits for the totals of the exchange and the bank")
}
