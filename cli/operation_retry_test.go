package cli_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

const (
	pay         = "deposit --to entity-1 --yuan 1,000.00"
	takePartial = "order take CEA23 buy 1,000 --up-to 99.00 --partial"
	resumed     = "signed before"
)

// lost runs a command whose transaction is booked without an answer, and returns the line that it advises.
func (m repeating) lost(party, command string) string {
	m.T.Helper()
	m.node.lose.Store(true)
	m.node.refuse.Store(true)
	out := m.expect(party, command, exit.Unknown)
	return strings.TrimPrefix(out[strings.LastIndex(out, "carbonledger submit "):], "carbonledger ")
}

func (m repeating) args(party, command string) []string {
	return m.As(party, append(strings.Fields(command), "--yes", "--pending", m.dir)...)
}

// unknownWithoutNode repeats a command while no validator answers.
func (m repeating) unknownWithoutNode(party, command string) {
	m.T.Helper()
	line := m.args(party, command+" --timeout 200ms")
	line[slices.Index(line, m.Address)] = "127.0.0.1:1"
	clitest.MustFail(m.T, exit.Unknown, "--again", line...)
}

func (m repeating) paid(yuan string) {
	m.T.Helper()
	m.shows("bank", "money entity-1", `"yuan":"`+yuan+`"`)
}

func (m repeating) nothingPending() {
	m.T.Helper()
	if left, err := os.ReadDir(m.dir); err != nil || len(left) > 0 {
		m.T.Errorf("files stay: %v, %v", left, err)
	}
}

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

func wantUnknownOnFullDisk(t *testing.T, args ...string) {
	t.Helper()
	var message strings.Builder
	if code := cli.Run(args, strings.NewReader(""), fullDisk{}, &message); code != exit.Unknown {
		t.Errorf("%v: exit code %d: %s", args[:2], code, &message)
	}
}

func TestReferenceBooksOnceAtAnyAge(t *testing.T) {
	m := newRepeating(t, false)
	const slip = pay + " --reference SLIP-1"
	const place = placeOrder + " --reference S-1"
	m.expect("bank", slip+" --expiry 2h", exit.Done)
	m.expect("entity-1", place, exit.Done)
	m.does("timekeeper", "clock set 2024-01-03T10:00:00+08:00")

	m.expect("bank", slip+" --expiry 3h --json", exit.Done, `"booking":"found"`)
	m.expect("bank", slip+" --expiry 3h --dry-run", exit.Done, bookedEarlier)
	colleague := append(m.args("bank", slip), "--key", m.Dir+"/keys/bank-2.key", "--cosign", m.Dir+"/keys/bank.key")
	m.contains(slip, clitest.MustRun(t, colleague...), []string{bookedEarlier})
	m.expect("entity-1", place, exit.Done, bookedEarlier, "(S-1) is now lapsed")
	m.paid("1000.00")

	m.expect("bank", slip+" --yuan 2.00", exit.Rejected, "REFERENCE_REUSED", "was accepted")
	m.expect("bank", slip+" --yuan 2.00 --json", exit.Rejected, `"first_accepted":true`)
	m.expect("entity-1", place+" --day 2024-01-03", exit.Rejected, "REFERENCE_REUSED")
	const overdraft = "withdraw --from entity-1 --yuan 5,000 --reference W-1 --expiry 1h"
	m.expect("bank", overdraft, exit.Rejected)
	m.expect("bank", overdraft, exit.Rejected, "INSUFFICIENT_MONEY", "refused earlier")
	m.expect("bank", overdraft+" --yuan 5", exit.Rejected, "REFERENCE_REUSED", "was refused")
	m.nothingPending()
}

func TestShorterLapseIsAnotherRequest(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := repeatingOn(t, newMarket(t))
	const place = placeOrder + " --reference S --lapses-at "
	m.expect("entity-1", place+"1h", exit.Done)
	m.does("timekeeper", "clock set 2024-01-02T13:05:00+08:00")
	m.expect("entity-1", place+"1h", exit.Done, bookedEarlier)
	m.expect("entity-1", "submit "+m.Signs("entity-1", strings.Fields(place+"1h")...), exit.Done, bookedEarlier)
	m.expect("entity-1", place+"1m", exit.Rejected, "REFERENCE_REUSED")
}

func TestFileThatWasSignedAgain(t *testing.T) {
	m := newRepeating(t, false)
	sign := func(flags string) string {
		return "submit " + m.Signs("bank", strings.Fields(pay+" --reference R "+flags)...)
	}
	m.expect("bank", sign("--expiry 1h"), exit.Done)
	m.expect("bank", sign("--expiry 2h"), exit.Done, bookedEarlier)
	again := sign("--expiry 2h") + " --journal DIR/journal"
	m.expect("", again, exit.Rejected, "was accepted", "give the sender's --party")
	m.expect("bank", again, exit.Done, bookedEarlier)
	m.expect("bank", sign("--yuan 2"), exit.Rejected, "was accepted")
	m.paid("1000.00")
}

// Such a command cannot compare operations, and its failure may come from its own first run.
func TestEarlyFailureUnderAUsedReference(t *testing.T) {
	m := newRepeating(t, false)
	const take = "order take CEA99 buy 1 --up-to 80.00 --reference R"
	m.expect("entity-1", take, exit.Failed)
	m.expect("entity-1", placeOrder+" --reference R", exit.Done)
	m.expect("entity-1", take, exit.Unknown, "cannot be compared", "no instrument")
}

func TestKeyThatCannotReadTheFirstAttempt(t *testing.T) {
	m := newRepeating(t, false)
	w := world{Solo: m.Solo}
	m.does("entity-1", "key add "+w.newKey("entity-1", "robot")+" --person robot --rights trade")
	line := append(m.args("entity-1", placeOrder+" --reference S-1"), "--key", w.keyFile("robot"))
	clitest.MustRun(t, line...)
	m.contains("the same bytes", clitest.MustRun(t, line...), []string{bookedEarlier})
	clitest.MustFail(t, exit.Unknown, "cannot be compared", append(line, "--expiry", "1h")...)
	m.nothingPending()
}

func TestTakingIsFoundWhateverTheBookHas(t *testing.T) {
	for name, reference := range map[string]string{"random": "", "own": " --reference B-1"} {
		t.Run(name, func(t *testing.T) {
			m := newRepeating(t, false)
			m.does("entity-1", "order place CEA23 sell 600 --price 79.00")
			m.lost("entity-2", takePartial+reference)
			m.unknownWithoutNode("entity-2", takePartial+reference)
			m.expect("entity-2", takePartial+reference, exit.Done, resumed, "600 t of the 1,000 t traded")

			m.does("entity-1", "order place CEA23 sell 300 --price 79.00")
			second := takePartial + strings.Replace(reference, "1", "2", 1)
			m.lost("entity-2", second)
			m.does("entity-1", "order place CEA23 sell 5,000 --price 79.10")
			m.expect("entity-2", "order take CEA23 buy 2,000 --up-to 99.00 --partial", exit.Done, "2,000 t at 79.10")
			m.expect("entity-2", second, exit.Done, "300 t at 79.00")
			if reference != "" {
				m.expect("entity-2", second, exit.Done, bookedEarlier, "300 t at 79.00")
				m.expect("entity-2", second+" --up-to 80.00", exit.Rejected, "REFERENCE_REUSED")
			}
			m.shows("", "tape", `"total":3`)
			if reference != "" {
				m.does("entity-2", "order take CEA23 buy 10 --up-to 80.00 --reference B-3")
				m.does("timekeeper", "clock set 2024-01-03T10:00:00+08:00")
				m.expect("entity-2", second, exit.Done, bookedEarlier)
				m.expect("entity-2", "order take CEA23 buy 10 --up-to 80.00 --reference B-3", exit.Done, bookedEarlier)
				m.expect("entity-2", "order take CEA23 buy 10 --up-to 81.00 --reference B-3", exit.Failed, "other terms")
			}
			m.nothingPending()
		})
	}
}

// Earlier releases signed the tonnes that the book had, and wrote no note beside the file.
func TestPendingTakingOfAnEarlierRelease(t *testing.T) {
	m := newRepeating(t, false)
	m.does("entity-1", "order place CEA23 sell 5,600 --price 79.00")
	m.lost("entity-2", "order take CEA23 buy 600 --up-to 99.00 --partial")
	notes, _ := filepath.Glob(filepath.Join(m.dir, ".*"))
	for _, note := range notes {
		world{Solo: m.Solo}.must(os.Remove(note))
	}
	m.expect("entity-2", takePartial, exit.Done, resumed, "600 t at 79.00")

	const take = "order take CEA23 buy %d --up-to 80.00 --partial --reference B"
	m.does("entity-2", fmt.Sprintf(take, 5000))
	m.expect("entity-2", fmt.Sprintf(take, 6000), exit.Done, bookedEarlier, "5,000 t, and not for 6,000 t")
}

func TestPartialTakingAboveTheLargestOrder(t *testing.T) {
	m := newRepeating(t, false)
	m.does("entity-1", "order place CEA23 sell 600 --price 79.00")
	for range 2 {
		m.expect("entity-2", "order take CEA23 buy 400,000 --up-to 80.00 --partial --reference B", exit.Done, "600 t at")
	}
}

func TestPicksAndAcceptancesAreFound(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := repeatingOn(t, newMarketOn(t, 2))
	m.does("entity-1", "order place CEA23 sell 600 --price 79.00")
	m.does("entity-1", "bulk offer CEA23 sell 100,000 --price 79.00")
	m.lost("entity-2", takePartial)
	m.lost("entity-2", "bulk accept 2")
	m.does("entity-1", "order place CEA23 sell 5,000 --price 79.10")
	m.expect("entity-2", takePartial, exit.Done, resumed, "600 t")
	m.expect("entity-2", "bulk accept 2", exit.Done, resumed, "100,000 t")
	m.expect("entity-2", "bulk accept 2", exit.Failed, "not an open block offer")
}

func TestBookedWithoutOutput(t *testing.T) {
	m := newRepeating(t, false)
	wantUnknownOnFullDisk(t, m.args("bank", pay)...)
	wantUnknownOnFullDisk(t, m.args("bank", pay+" --json")...)
	m.expect("bank", pay, exit.Done, resumed)
	m.paid("1000.00")
	m.nothingPending()

	again := strings.Fields(m.lost("bank", pay))
	wantUnknownOnFullDisk(t, again...)
	cli.Run([]string{"receipt", again[len(again)-1], "--api", m.Address}, nil, fullDisk{}, io.Discard)
	m.expect("bank", pay, exit.Done, resumed)
	m.paid("2000.00")

	m.expect("bank", pay+" --reference R", exit.Done)
	wantUnknownOnFullDisk(t, m.args("bank", pay+" --reference R")...)
	journal := []string{"submit", m.Signs("bank", strings.Fields(pay)...), "--api", m.Address, "--journal", m.dir + "/j"}
	wantUnknownOnFullDisk(t, journal...)
	wantUnknownOnFullDisk(t, journal...)
	m.paid("4000.00")
}

func TestOldPendingFileStopsTheCommand(t *testing.T) {
	nextDay := func(m repeating) { m.does("timekeeper", "clock set 2024-01-03T10:00:00+08:00") }
	for name, age := range map[string]func(m repeating, file string){
		"ledger time": func(m repeating, _ string) { nextDay(m) },
		"ledger time, from an earlier release": func(m repeating, file string) {
			notes, _ := filepath.Glob(filepath.Join(m.dir, ".*"))
			for _, note := range notes {
				world{Solo: m.Solo}.must(os.Remove(note))
			}
			nextDay(m)
		},
		"wall clock": func(m repeating, file string) {
			world{Solo: m.Solo}.must(os.Chtimes(file, time.Time{}, time.Now().Add(-25*time.Hour)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newRepeating(t, false)
			again := strings.Fields(m.lost("bank", pay))
			age(m, again[len(again)-1])
			m.expect("bank", pay, exit.Failed, "nothing was signed", "--again "+again[len(again)-1], "--reference")
			m.expect("bank", pay+" --reference new", exit.Done)
			m.paid("2000.00")
			clitest.MustRun(t, again...)
			m.expect("bank", pay, exit.Done)
			m.paid("3000.00")
		})
	}
	t.Run("never arrived", func(t *testing.T) {
		m := newRepeating(t, false)
		m.Set(func() { m.Refused = overQuota })
		m.lost("bank", pay)
		m.Set(func() { m.Refused = nil })
		nextDay(m)
		m.expect("bank", pay, exit.Failed, "--again", "--reference")
	})
	t.Run("a withdrawal of all orders goes on", func(t *testing.T) {
		m := newRepeating(t, false)
		m.lost("entity-1", "order withdraw-all")
		nextDay(m)
		m.expect("entity-1", "order withdraw-all --json", exit.Done, `"booking":"new"`)
	})
}

func TestRequestWithAReferenceIsAnotherOne(t *testing.T) {
	m := newRepeating(t, false)
	m.lost("bank", pay+" --reference SLIP-1")
	m.expect("bank", pay+" --json", exit.Done, `"booking":"new"`)
	m.paid("2000.00")
}

// intercepting is a validator that calls a function before each submission. An error replaces the submission.
type intercepting struct {
	*clitest.Solo
	calls  atomic.Int64
	before func(call int64) error
}

func (h *intercepting) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	if err := h.before(h.calls.Add(1)); err != nil {
		return nil, err
	}
	return h.Solo.Submit(ctx, raws)
}

func (m repeating) hook(before func(call int64) error) {
	server := startBackend(m.T, &intercepting{Solo: m.Solo, before: before})
	server.SetProblem("")
	m.Address = server.Address()
}

func TestRunningCommandHoldsItsFile(t *testing.T) {
	m := newRepeating(t, false)
	direct := m.args("bank", pay)
	m.hook(func(call int64) error {
		if call == 1 {
			if r := clitest.Run(direct...); r.Code != exit.Done || strings.Contains(r.Err, resumed) {
				t.Errorf("an equal deposit meanwhile: %+v", r)
			}
		}
		return nil
	})
	m.expect("bank", pay, exit.Done)
	m.paid("2000.00")
}

func TestSubmitHoldsAPendingFile(t *testing.T) {
	m := newRepeating(t, false)
	again := strings.Fields(m.lost("bank", pay))
	direct := m.args("bank", pay)
	m.hook(func(int64) error {
		if r := clitest.Run(direct...); r.Code != exit.Done || !strings.Contains(r.Err, "in addition") {
			t.Errorf("an equal deposit meanwhile: %+v", r)
		}
		return nil
	})
	clitest.MustRun(t, "submit", "--again", again[len(again)-1], "--api", m.Address)
	m.paid("2000.00")
}

func TestRepeatedFromAnotherDirectory(t *testing.T) {
	longtest.Slow(t)
	for _, name := range []string{"XDG_CONFIG_HOME", "HOME", "AppData"} {
		t.Setenv(name, t.TempDir())
	}
	m := repeatingOn(t, newMarket(t))
	elsewhere := func() clitest.Ran {
		t.Chdir(t.TempDir())
		return clitest.Run(m.As("bank", strings.Fields(pay+" --yes")...)...)
	}
	m.node.lose.Store(true)
	m.node.refuse.Store(true)
	for i, code := range []int{exit.Unknown, exit.Done, exit.Done} {
		if r := elsewhere(); r.Code != code || strings.Contains(r.Err, resumed) != (i == 1) {
			t.Errorf("run %d: %+v", i+1, r)
		}
	}
	m.paid("2000.00")
}

// openingTable returns a command that opens accounts in three transactions.
func openingTable(t *testing.T, m repeating) string {
	list := "uscc,name,proven\n"
	for i := range 501 {
		list += fmt.Sprintf("%s,Firm %d,%s\n", tx.PracticeUSCC(100+i), i, proven(t, m.Solo, tx.PracticeUSCC(100+i)))
	}
	return "account open --role entity --region region --table " + clitest.TextFile(t, list)
}

func TestInterruptedTableGoesOnUnderItsReference(t *testing.T) {
	m := newRepeating(t, false)
	table := openingTable(t, m) + " --reference T"
	m.hook(func(call int64) error {
		switch call {
		case 2:
			return api.ErrUnknownOutcome
		case 3, 5:
			return &tx.Rejection{Reason: tx.UnknownCounterparty}
		}
		return nil
	})
	m.expect("registry", table, exit.Unknown, "1 of 3 transactions were booked")
	m.unknownWithoutNode("registry", table)
	m.expect("registry", table, exit.Rejected, resumed, "1 of 2 transactions were booked", "T-2 of registry")
	m.expect("registry", table, exit.Done, "501 of 501 opened", "T-3 of registry")
	m.nothingPending()

	// Another table does not continue that series, although one of its rows is booked.
	const open = "account open --role entity --region region --table "
	row := func(i int) string {
		return fmt.Sprintf("%s,Firm,%s\n", tx.PracticeUSCC(i), proven(t, m.Solo, tx.PracticeUSCC(i)))
	}
	booked := "uscc,name,proven\n" + row(900)
	m.expect("registry", open+clitest.TextFile(t, booked), exit.Done)
	m.expect("registry", open+clitest.TextFile(t, booked+row(901))+" --reference T", exit.Done, "T of registry")
}

func TestTableForgetsTheRowsThatItFindsBooked(t *testing.T) {
	m := newRepeating(t, false)
	table := fmt.Sprintf("account open --role entity --region region --table %s", clitest.TextFile(t,
		"uscc,name,proven\n"+tx.PracticeUSCC(100)+",Firm,"+proven(t, m.Solo, tx.PracticeUSCC(100))))
	m.lost("registry", table)
	wantUnknownOnFullDisk(t, m.args("registry", table)...)
	m.expect("registry", table, exit.Done, "1 of them before")
	m.nothingPending()
}

func TestRepeatedRequestInTheInbox(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	request := deposit + " --send-to bank"
	wantUnknownOnFullDisk(t, w.line("bank", request)...)
	id := w.list("bank", "inbox list")[0].Request
	for range 2 {
		wantUnknownOnFullDisk(t, w.line("bank/bank-2", sign, id)...)
	}
	again := w.do("bank", request)
	w.equal(again.Request+again.State, id+"booked")

	// Once the sender has seen the request, an equal one is new.
	wantUnknownOnFullDisk(t, w.line("bank", request)...)
	id = w.list("bank", "inbox list")[0].Request
	w.do("bank/bank-2", "inbox show", id)
	wantUnknownOnFullDisk(t, w.line("bank", request)...)
	w.do("bank", "inbox show", id)
	w.fails(exit.Failed, "asks for the same", "bank", request)

	id = w.do("bank", request+" --reference R --expiry 1h").Request
	w.do("bank/bank-2", sign, id)
	again = w.do("bank", request+" --reference R --expiry 2h")
	w.equal(again.Request+again.State, id+"booked")
	market{w.Solo}.shows("bank", "money entity-1", `"yuan":"1000.00"`)

	// The same request was booked directly while it waited.
	waiting := w.do("bank", request+" --reference Q").Request
	w.Does("bank", strings.Fields(deposit+" --reference Q")...)
	w.shows(w.says(exit.Done, "bank/bank-2", sign, waiting).Out, bookedEarlier)
	w.shows(w.says(exit.Done, "bank", "inbox submit", waiting).Out, bookedEarlier)
	waiting = w.do("bank", request+" --reference P").Request
	w.Does("bank", strings.Fields(deposit+" --reference P --yuan 1")...)
	w.fails(exit.Rejected, "inbox withdraw", "bank/bank-2", sign, waiting)

	line := w.line("bank", "inbox submit", id, "--timeout", "200ms")
	line[slices.Index(line, w.service.URL)] = "http://127.0.0.1:1"
	clitest.MustFail(t, exit.Unknown, "cannot tell whether", line...)
}

func TestOrderIsRequestedOnce(t *testing.T) {
	w, _ := newTradingWorld(t)
	request := "order place CEA22 sell 10 --price 79.00 --lapses-at 10m --yes --send-to entity-1"
	id := w.do("entity-1", request).Request
	w.Does("timekeeper", "clock", "set", "2024-01-02T10:01:00+08:00")
	w.fails(exit.Failed, id, "entity-1", request)
}

func TestLadderOfSealedBids(t *testing.T) {
	longtest.Slow(t)
	a := newSealedAuction(t)
	const bid = "bidding bid A-1 --tonnes 10,000 --price 80.00 --yes --pending"
	a.contains(a.says(exit.Done, bidder, bid, a.pending).Err, "at most 10,000 t")

	// An earlier release chose the next greater bound.
	a.do(bidder, bid, a.pending, "--reference", "B-1", "--max-tonnes", "20,000")
	a.contains(a.says(exit.Done, bidder, bid, a.pending, "--reference", "B-1").Out, bookedEarlier)
	a.says(exit.Rejected, bidder, bid, a.pending, "--reference", "B-1", "--max-tonnes", "50,000")
	a.says(exit.Rejected, bidder, bid, a.pending, "--reference", "B-1", "--price", "80.01")
	a.contains(a.says(exit.Unknown, cobidder, bid, a.pending, "--reference", "B-1").Err, "cannot be compared")

	config := a.reader()
	config.Party = bidder
	config.Key = new(a.key(bidder))
	c, err := api.NewClient(config)
	a.must(err)
	defer func() { _ = c.Close() }()
	typed := &tx.Bid{Reference: "B-1", Session: "A-1", Price: 8000, Tonnes: 10_000}
	op, _, err := c.NewBid(t.Context(), bidder, config.Key, typed, api.BidBounds{})
	a.must(err)
	a.equal(op.GetSealedBid().MaxTonnes, tx.Tonnes(20_000))
}

func TestWithdrawalSaysWhatTraded(t *testing.T) {
	m := newRepeating(t, false)
	for _, reference := range []string{"S-1", "S-2", "S-3"} {
		m.does("entity-1", placeOrder+" --reference "+reference)
	}
	m.does("entity-2", "order take CEA23 buy 14 --up-to 79.00")
	m.expect("entity-1", "order withdraw S-1", exit.Rejected, "ORDER_NOT_OPEN", "(S-1) is filled: 10 t of 10 t traded")
	m.expect("entity-1", "order withdraw S-2", exit.Done, "(S-2) is withdrawn: 4 t of 10 t traded")
	m.expect("entity-1", "order withdraw S-2 --json", exit.Rejected, `"state":"withdrawn"`, `"filled":4`)
}
