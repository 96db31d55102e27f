package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/bug"
	"carbonledger/internal/longtest"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Deposits of these amounts meet a planted bug.
const (
	panics       tx.Fen = 666_00 + iota
	panicsAtEnd         // its record is too large for the log
	panicsSecond        // only after another transaction was accepted
	takesLong           // it takes three seconds
	changesInput        // the rule writes to its operation
)

// buggy is a cluster whose rules have bugs until they are corrected.
type buggy struct {
	*Cluster
	corrected, known atomic.Bool
	// dueAt is the ledger time from which due work panics; 0 for never.
	dueAt  atomic.Int64
	report atomic.Pointer[bug.Report]
}

// buggyChains holds each *buggy by its chain id, because all tests share the rules.
var buggyChains sync.Map

func bugsOf(x *rule.Tx) *buggy {
	if b, ok := buggyChains.Load(x.Chain.ChainID); ok && !b.(*buggy).corrected.Load() {
		return b.(*buggy)
	}
	return nil
}

func init() {
	r, timer := rule.Named["Deposit"], market.Subject.Timer
	run, next := r.Run, timer.Next
	r.Run = func(x *rule.Tx, o *tx.Operation) *tx.Rejection {
		switch d := o.GetDeposit(); {
		case bugsOf(x) == nil:
		case d.Amount == panics, d.Amount == panicsSecond && x.Facts.Accepted > 0:
			panic("planted")
		case d.Amount == panicsAtEnd:
			x.CarriedOut = make([]tx.CarriedOut, tx.MaxRecordBytes)
		case d.Amount == takesLong:
			time.Sleep(3 * time.Second)
		case d.Amount >= changesInput:
			d.Amount++
		}
		return run(x, o)
	}
	timer.Next = func(x *rule.Tx) tx.Instant {
		if b := bugsOf(x); b != nil && b.dueAt.Load() != 0 && int64(x.Facts.Time) >= b.dueAt.Load() {
			panic("planted")
		}
		return next(x)
	}
}

func withBugs(t *testing.T, routineTrials bool, test func(*testing.T, *buggy)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, chain := &buggy{}, strings.ToLower(t.Name())
		buggyChains.Store(chain, b)
		b.Cluster = New(t, Options{
			Voters: 3, Entities: 2,
			Found: func(f *tx.Founding) { threeSites(f); f.ChainID, f.ProtocolVersion = chain, rule.ProtocolVersion },
			configure: func(c *consensus.Config) {
				c.NoRoutineTrials, c.BugKnown = !routineTrials, b.known.Load
				c.OnPanic = func(err error) { r, _ := errors.AsType[*bug.Report](err); b.report.Store(r) }
			},
		})
		b.must(b.Lead("n1"))
		time.Sleep(time.Second) // until it takes requests, which then keep their order
		test(t, b)
	})
}

// expect submits one request, and compares the reasons of its receipts.
func (b *buggy) expect(at, want string, raws ...[]byte) {
	b.t.Helper()
	receipts, err := b.Submit(at, raws...)
	var got []string
	for i := range receipts {
		got = append(got, receipts[i].Reason.String())
	}
	if strings.Join(got, " ") != want {
		b.t.Errorf("got %v, %v; want %s", got, err, want)
	}
}

func TestLeaderKeepsOutAPanic(t *testing.T) {
	withBugs(t, true, func(t *testing.T, b *buggy) {
		var raws [][]byte
		for i, amount := range []tx.Fen{1, panicsSecond, 1, panicsAtEnd, changesInput, panics} {
			raws = append(raws, b.Sign("bank", fmt.Sprint("r", i), deposit(1), deposit(amount)))
		}
		for _, at := range []string{"n2", "n1"} {
			b.expect(at, "ACCEPTED RULE_FAILED ACCEPTED RULE_FAILED ACCEPTED RULE_FAILED", raws...)
		}
		if r := b.report.Load(); !r.KeptOut || r.Transaction.Reference != "r5" || r.Transaction.Operation != 1 {
			t.Errorf("the report is %v, of %+v", r, r.Transaction)
		}
		b.Level(1)
		b.corrected.Store(true)
		b.expect("n3", "ACCEPTED", raws[5])
	})
}

func TestPanicsAmongOtherRequests(t *testing.T) {
	withBugs(t, true, func(t *testing.T, b *buggy) {
		b.Nodes["n1"].Storing.Store(int64(5 * time.Millisecond)) // so that blocks are in flight
		var wg sync.WaitGroup
		for i := range 30 {
			amount, want := tx.Fen(1), "ACCEPTED"
			if i%3 == 1 {
				amount, want = panics, "RULE_FAILED"
			}
			raw := b.Sign("bank", fmt.Sprint("r", i), deposit(amount))
			wg.Go(func() { b.expect(b.Names[i%2], want, raw) })
			time.Sleep(time.Millisecond)
		}
		wg.Wait()
		if b.Level(1); b.Nodes["n3"].Ledger().Head().Transactions != 20 {
			t.Errorf("the ledger is at %+v, want 20 transactions", b.Nodes["n3"].Ledger().Head())
		}
	})
}

// The second transaction panics only after the first, which is still in flight when the second arrives.
func TestKnownBugIsKeptOutAtAnyLoad(t *testing.T) {
	withBugs(t, false, func(_ *testing.T, b *buggy) {
		b.known.Store(true)
		b.Nodes["n1"].Storing.Store(int64(50 * time.Millisecond))
		var wg sync.WaitGroup
		wg.Go(func() { b.expect("n1", "ACCEPTED", b.Sign("bank", "first", deposit(1))) })
		time.Sleep(30 * time.Millisecond)
		b.expect("n1", "RULE_FAILED", b.Sign("bank", "second", deposit(panicsSecond)))
		wg.Wait()
	})
}

func TestPoisonedBlockIsReported(t *testing.T) {
	withBugs(t, false, func(t *testing.T, b *buggy) {
		height := b.pay("n1", "before").Height + 1
		good, poison := b.Sign("bank", "good", deposit(1)), b.Sign("bank", "poison", deposit(panics))
		if _, err := b.Submit("n1", good, poison); !errors.Is(err, consensus.ErrUnknownOutcome) {
			t.Fatal(err)
		}
		id, err := tx.TransactionID(b.Domain, poison)
		b.must(err)
		want := bug.Transaction{Position: 1, ID: id.String(), Party: "bank", Reference: "poison", Rule: "Deposit"}
		for _, corrected := range []bool{false, true} { // the second round is the replay at start
			time.Sleep(time.Minute)
			// The last validator may never learn that the block is committed, because the others stop first.
			stopped := slices.DeleteFunc(slices.Clone(b.Names), func(name string) bool { return b.Nodes[name].Err() == nil })
			if len(stopped) < 2 {
				t.Fatalf("only %v have stopped", stopped)
			}
			for _, name := range stopped {
				r, ok := errors.AsType[*bug.Report](b.Nodes[name].Err())
				if !ok || r.KeptOut || r.Height != height || *r.Transaction != want || !strings.HasPrefix(r.Source, "cluster/bug_test.go:") {
					t.Fatalf("%s stopped with %v", name, b.Nodes[name].Err())
				}
			}
			if b.report.Swap(nil) == nil {
				t.Error("OnPanic was not called")
			}
			for _, name := range b.Names {
				b.Stop(name)
			}
			b.corrected.Store(corrected)
			for _, name := range b.Names {
				b.Start(name)
			}
		}
		b.expect(b.Leader(), "ACCEPTED ACCEPTED", good, poison)
	})
}

func TestDueWorkThatPanicsIsNotProposed(t *testing.T) {
	longtest.Slow(t)
	withBugs(t, true, func(t *testing.T, b *buggy) {
		b.pay("n1", "before")
		b.dueAt.Store(time.Now().Add(time.Second).UnixMilli())
		time.Sleep(2 * time.Second)
		for _, at := range b.Names {
			_, err := b.Submit(at, b.Sign("bank", "during", deposit(1)))
			if !errors.Is(err, consensus.ErrNoLeader) || !strings.Contains(err.Error(), "due work panics") {
				t.Fatalf("a write at %s while due work panics: %v", at, err)
			}
		}
		if r := b.report.Load(); !r.KeptOut || r.Phase != bug.DueWork || r.Transaction != nil {
			t.Errorf("the report is %v", r)
		}
		led := map[string]bool{}
		for range 40 {
			led[b.Leader()] = true
			if h := b.Nodes["n2"].Health(t.Context(), consensus.Probe); h.Serving && len(h.SurvivableSites) > 0 {
				t.Errorf("%v may fail while every block is refused: %q", h.SurvivableSites, h.All)
			}
			time.Sleep(time.Second)
		}
		if len(led) != 3 {
			t.Errorf("only %v led and served reads", led)
		}
		b.corrected.Store(true)
		b.pay("n2", "during")
		b.await("no warning", func() bool { return len(b.Nodes["n2"].Health(t.Context(), consensus.Probe).All) == 0 })
	})
}

func TestSlowTrialKeepsTheLeader(t *testing.T) {
	withBugs(t, true, func(t *testing.T, b *buggy) {
		term := b.Nodes["n1"].Status().Term
		b.expect("n1", "ACCEPTED", b.Sign("bank", "slow", deposit(takesLong)))
		if s := b.Nodes["n1"].Status(); s.Term != term {
			t.Errorf("the term went from %d to %d", term, s.Term)
		}
	})
}
