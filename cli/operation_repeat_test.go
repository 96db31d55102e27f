package cli_test

import (
	"context"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// detailed is a validator that reports bookings. It can lose an answer, and then refuse the client's next attempt.
type detailed struct {
	*clitest.Solo
	lose, refuse atomic.Bool
}

func (d *detailed) SubmitDetailed(ctx context.Context, raws [][]byte) (*api.SubmitResponse, error) {
	lose := d.lose.Swap(false)
	if !lose && d.refuse.Swap(false) {
		return nil, &tx.Rejection{Reason: tx.UnknownCounterparty}
	}
	before := d.Ledger.Head().Height
	receipts, err := d.Submit(ctx, raws)
	if lose {
		return nil, api.ErrUnknownOutcome
	}
	out := &api.SubmitResponse{Receipts: receipts}
	for _, r := range receipts {
		out.Bookings = append(out.Bookings,
			map[bool]api.Booking{true: api.BookingNew, false: api.BookingFound}[r.Height > before])
	}
	return out, err
}

// repeating is a market whose commands share a directory of pending files.
type repeating struct {
	market
	node *detailed
	dir  string
}

// newRepeating keeps a validator that reports no bookings if older is set.
func newRepeating(t *testing.T, older bool) repeating {
	longtest.Slow(t)
	t.Parallel()
	if older {
		return repeating{market: newMarketOn(t, 3), dir: t.TempDir()}
	}
	return repeatingOn(t, newMarketOn(t, 3))
}

func repeatingOn(t *testing.T, on market) repeating {
	m := repeating{market: on, node: &detailed{Solo: on.Solo}, dir: t.TempDir()}
	server := startBackend(t, m.node)
	server.SetProblem("")
	m.Address = server.Address()
	return m
}

// expect runs a command, without a key if there is no party, and returns all that it printed.
func (m repeating) expect(party, command string, code int, want ...string) string {
	m.T.Helper()
	args := strings.Fields(strings.ReplaceAll(command, "DIR/", m.dir+string(filepath.Separator)))
	if args[0] != "submit" {
		args = append(args, "--yes", "--pending", m.dir)
	}
	if args = append(args, "--api", m.Address); party != "" {
		args = m.As(party, args[:len(args)-2]...)
	}
	r := clitest.Run(args...)
	if r.Code != code {
		m.T.Errorf("%s: exit code %d, want %d: %s%s", command, r.Code, code, r.Out, r.Err)
	}
	m.contains(command, r.Out+r.Err, want)
	return r.Out + r.Err
}

const (
	stopOrders    = "order withdraw-all --reference stop"
	placeOrder    = "order place CEA23 sell 10 --price 79.00"
	bookedEarlier = "booked earlier, at 2024-01-02"
)

func TestRepeatedWithdrawal(t *testing.T) {
	for name, older := range map[string]bool{"this release": false, "older validator": true} {
		t.Run(name, func(t *testing.T) {
			m := newRepeating(t, older)
			m.does("entity-1", placeOrder)
			if out := m.expect("entity-1", stopOrders, exit.Done); strings.Contains(out, "earlier") {
				t.Errorf("the first withdrawal: %s", out)
			}
			m.does("entity-2", "order place CEA23 buy 5 --price 78.00") // which it does not cover
			m.expect("entity-1", stopOrders, exit.Done, bookedEarlier)
			m.expect("entity-1", stopOrders+" --json", exit.Done, `"booking":"found"`, `"orders_open":"no"`)
			m.does("entity-1", placeOrder)
			out := m.expect("entity-1", stopOrders, exit.Failed, bookedEarlier, "orders are open", "new --reference")
			if strings.Contains(out, "accepted") {
				t.Errorf("a withdrawal without effect: %s", out)
			}
			m.expect("entity-1", stopOrders+" --json", exit.Failed, `"booking":"found"`, `"orders_open":"yes"`)
			m.expect("entity-1", "order withdraw-all --reference stop-2", exit.Done)

			const one, all = "order remove-all --trader entity-1 --document D --reference one",
				"order remove-all --all-traders --document D --reference all"
			m.expect("exchange", one, exit.Done)
			m.expect("exchange", one, exit.Done, bookedEarlier)
			m.expect("exchange", all, exit.Done)
			m.expect("ccer-exchange", all, exit.Done)
			m.does("entity-1", placeOrder)
			m.expect("exchange", one, exit.Failed, "orders are open")
			m.expect("exchange", all, exit.Failed, "orders are open")
			m.expect("ccer-exchange", all, exit.Done, bookedEarlier)
		})
	}
}

func TestRepeatedFiles(t *testing.T) {
	m := newRepeating(t, false)
	m.expect("entity-1", stopOrders+" --out DIR/stop", exit.Done)
	m.expect("entity-1", placeOrder+" --out DIR/place", exit.Done)
	m.expect("", "submit DIR/stop --json", exit.Done, `"booking":"new"`)
	m.expect("", "submit DIR/stop --json", exit.Done, `"orders_open":"unknown"`, "--party, --key and --genesis")
	m.expect("auditor", "submit DIR/stop", exit.Done, "accepted at height", bookedEarlier, "changed nothing",
		"warning: open orders were not checked")
	m.expect("entity-1", "submit DIR/stop", exit.Done, bookedEarlier)
	m.expect("", "submit DIR/place --json", exit.Done, `"booking":"new"`)
	m.expect("", "submit DIR/place", exit.Done, "accepted at height", bookedEarlier)
	m.expect("entity-1", "submit DIR/stop DIR/place --journal DIR/journal", exit.Failed, "place: accepted",
		"orders are open")
	m.expect("entity-1", "submit DIR/stop DIR/place --journal DIR/journal", exit.Failed, "from the journal",
		"orders are open")
}

func TestOwnRetryIsNoRepeat(t *testing.T) {
	m := newRepeating(t, false)
	m.node.lose.Store(true)
	m.expect("entity-1", stopOrders+" --json", exit.Done, `"booking":"new"`)
	m.does("entity-1", placeOrder)
	m.node.lose.Store(true)
	m.expect("entity-1", stopOrders+" --json", exit.Failed, `"booking":"found"`)

	interrupted := func(party, command string) {
		t.Helper()
		m.node.lose.Store(true)
		m.node.refuse.Store(true)
		m.expect(party, command, exit.Unknown)
	}
	m.node.lose.Store(true)
	m.node.refuse.Store(true)
	m.expect("entity-1", "order withdraw-all --resend --json", exit.Done, `"booking":"new"`)

	interrupted("entity-1", "order withdraw-all")
	m.does("entity-1", placeOrder)
	m.expect("entity-1", "order withdraw-all", exit.Done, "this attempt or an earlier one", "warning: orders are open")

	m.expect("entity-1", "order withdraw-all --out DIR/stop", exit.Done)
	interrupted("", "submit DIR/stop --journal DIR/first")
	m.expect("", "submit DIR/stop --again --json", exit.Done, `"booking":"unknown"`)
	m.expect("", "submit DIR/stop --journal DIR/first --json", exit.Done, `"booking":"new"`)
	interrupted("", "submit DIR/stop --journal DIR/second")
	m.expect("", "submit DIR/stop --journal DIR/second --json", exit.Done, `"booking":"found"`)
}

func TestRepeatedDryRunAndJournal(t *testing.T) {
	m := newRepeating(t, false)
	m.expect("entity-1", stopOrders+" --dry-run", exit.Done, "would be accepted")
	m.expect("entity-1", stopOrders+" --out DIR/stop", exit.Done)
	const journal = "submit DIR/stop --journal DIR/journal"
	m.expect("entity-1", journal, exit.Done)
	pagetest.RefuseShown(t, m.expect("entity-1", journal, exit.Done, "from the journal"), "warning")
	pagetest.RefuseShown(t, m.expect("entity-1", stopOrders+" --dry-run", exit.Done, bookedEarlier), "would be")
	m.expect("entity-1", placeOrder+" --reference P", exit.Done)
	pagetest.RefuseShown(t, m.expect("entity-1", placeOrder+" --reference P --dry-run", exit.Done, bookedEarlier), "would be")
	m.expect("entity-1", stopOrders+" --dry-run", exit.Failed, bookedEarlier, "orders are open")
	m.expect("entity-1", stopOrders+" --dry-run --json", exit.Failed, `"booking":"found"`, `"orders_open":"yes"`)
	m.expect("entity-1", journal, exit.Done, "from the journal", "warning: orders are open")
	m.expect("entity-1", journal+" --json", exit.Done, `"orders_open":"yes"`)
}

// newTradingWorld has a document service and an open market. place enters an order.
func newTradingWorld(t *testing.T) (w world, place func()) {
	longtest.Slow(t)
	w = newWorld(t, "--parameter", "engine.day=ledger", "--parameter", "engine.listed=ledger")
	w.Does("registry", append(strings.Fields(issue), "--cosign", w.keyFile("region"), "--cosign", w.keyFile("region-2"))...)
	w.Does("timekeeper", "clock", "set", "2024-01-02T10:00:00+08:00")
	m := market{w.Solo}
	m.does("entity-1", "holding move --instrument CEA22 --tonnes 500 --to trading")
	return w, func() { m.does("entity-1", "order place CEA22 sell 10 --price 79.00") }
}

const removeOrders = "order remove-all --trader entity-1 --document D --reference R --yes"

func TestRepeatedRemovalInTheInbox(t *testing.T) {
	w, place := newTradingWorld(t)
	id := w.do("exchange", removeOrders, "--send-to", "exchange").Request
	w.says(exit.Done, "exchange/exchange-2", sign, id)
	repeats := []string{"inbox submit " + id, sign + " " + id}
	for _, line := range repeats {
		w.shows(w.says(exit.Done, "exchange", line).Out, bookedEarlier)
	}
	place()
	for _, line := range repeats {
		w.shows(w.says(exit.Failed, "exchange", line).Err, bookedEarlier, "orders are open")
	}
}

func TestRepeatedPreparedRemoval(t *testing.T) {
	w, place := newTradingWorld(t)
	pending := " --pending " + t.TempDir()
	place()
	id := w.prepares("exchange", removeOrders)
	w.equal(w.prepares("exchange", removeOrders), id)
	prepare, approve := removeOrders+" --prepare"+pending, "approve --yes --reference A "+id+pending
	w.says(exit.Done, "exchange/exchange-2", approve)
	w.lacks(w.says(exit.Done, "exchange", prepare).Out, "waits")
	w.shows(w.says(exit.Done, "exchange/exchange-2", approve).Out, bookedEarlier)
	place()
	r := w.says(exit.Failed, "exchange", prepare)
	w.shows(r.Err, "orders are open")
	w.lacks(r.Out, "waits")
	w.shows(w.says(exit.Failed, "exchange/exchange-2", approve).Err, "orders are open")
	w.says(exit.Rejected, "exchange/exchange-2", "approve --yes "+id+pending)
}
