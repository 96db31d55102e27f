package cluster

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/quorum"
)

var (
	firstSeed = flag.Uint64("first-seed", 0, "first seed that TestSimulation runs")
	seeds     = flag.Uint64("seeds", longtest.Size[uint64](2, 4), "number of consecutive seeds that TestSimulation runs")
	stepCount = flag.Int("steps", 16, "number of steps in each schedule of TestSimulation")
)

// simulation plays a schedule on a cluster. Raft's timeouts and the order of goroutines are not seeded, so a failure
// may need several runs to repeat.
type simulation struct {
	*promises
	// log has the simulation's actions between the nodes' own lines.
	log *slog.Logger
	// via is that of the current step.
	via    []string
	serial int
	// tradingDay is the last day with a trade.
	tradingDay tx.Day
	// acknowledged are the receipts of all payments.
	acknowledged []tx.Receipt
	// changed and refused count the requests to change validators.
	changed, refused int
	// trades counts the accepted takings, and worst is the greatest error in a receipt's time.
	trades int
	worst  time.Duration
	// longest is the longest wait for a receipt.
	longest time.Duration
	history history
	// repeats are due at the end of the step.
	repeats []func()
	// isolated is the voter that is cut off, and unheard the one whose replies to Raft are all lost.
	isolated string
	unheard  atomic.Pointer[string]
}

// receiptBound is the longest wait for a receipt while a majority of voters is connected, in virtual time. It allows
// for the simulation's lost replies, which can spoil several elections in a row.
var receiptBound = 15 * consensus.LoopbackTiming.Lease

// TestSimulation: whatever the ministry asks for while voters are down, replies are lost and a minority of clocks is
// wrong, the validators that were running go on committing, no receipt is lost, and each receipt has the real time.
// Nobody is accused, and payments and current reads are linearizable. Whenever the check passes, a payment gets a
// proven receipt, also without a site.
// To search beyond the seeds that CI runs:
//
//	go test ./test/cluster -run 'TestSimulation$' -timeout 2h -first-seed $RANDOM -seeds 500
func TestSimulation(t *testing.T) {
	t.Parallel()
	for i := range *seeds {
		plan := drawSchedule(*firstSeed+i, *stepCount)
		t.Run(fmt.Sprint("seed=", plan.seed), func(t *testing.T) {
			t.Log(plan)
			var logs bytes.Buffer
			defer func() {
				if t.Failed() {
					t.Logf("logs:\n%s", &logs)
					t.Logf("to repeat: go test ./test/cluster -run 'TestSimulation$' -first-seed %d -seeds 1 -steps %d -count 20",
						plan.seed, len(plan.steps))
				}
			}()
			synctest.Test(t, func(t *testing.T) { simulate(t, plan, &logs) })
		})
	}
}

// TestStaleReadsAreNotLinearizable shows that the simulation's check can fail.
func TestStaleReadsAreNotLinearizable(t *testing.T) {
	t.Parallel()
	all := []string{"n1", "n2", "n3"}
	away := step{action: cutForAWhile, target: target{order: all, leader: true}, via: all}
	synctest.Test(t, func(t *testing.T) {
		if simulate(t, schedule{voters: 3, steps: []step{away}}, io.Discard) {
			t.Error("Porcupine accepts a stale read at a leader that is cut off")
		}
	})
}

// simulate returns whether the history would be linearizable with stale reads too.
func simulate(t *testing.T, plan schedule, logs io.Writer) (evenIfStale bool) {
	accused := new(accusations)
	defer accused.expectNone(t)
	log := slog.New(slog.NewTextHandler(io.MultiWriter(logs, accused), &slog.HandlerOptions{Level: slog.LevelDebug})) // Raft's level
	s := &simulation{log: log, tradingDay: marketDay}
	time.Sleep(time.Until(time.UnixMilli(int64(marketDay.At(10 * 60)))))
	s.promises = newPromises(t, Options{
		Voters: plan.voters, Entities: 3, NoConservation: true, Seed: plan.seed, PrimarySite: plan.primarySite,
		SnapshotLogBytes: 4 << 10, TrailingLogs: 4, Logger: log,
		Found: func(f *tx.Founding) { threeSites(f); matchOnLedger(f) },
		configure: func(c *consensus.Config) {
			if plan.seed%2 == 1 {
				withDistance(c)
			}
		},
	})
	s.bringForward()
	time.Sleep(time.Second) // the first day opens in a later block
	s.history.initial, _ = balanceAt(s.furthest().Node)
	lost := plan.replyLosses()
	s.Wire.LoseReplies(func(r Reply) bool {
		unheard := s.unheard.Load()
		return lost(r) || unheard != nil && r.From == *unheard && r.Stream == raftStream
	})
	for i, step := range plan.steps {
		s.logf("step %d: %s", i+1, step.action)
		s.play(step)
	}
	s.Wire.LoseReplies(nil)
	s.verify()
	linearizable, evenIfStale := s.history.linearizable()
	if !linearizable || len(s.history.current) == 0 {
		t.Errorf("the history of %d payments and %d current reads is not linearizable, or has no reads",
			len(s.history.payments), len(s.history.current))
	}
	t.Logf("%d receipts, %d trades, %d changes, %d refused; times at most %v off",
		len(s.acknowledged), s.trades, s.changed, s.refused, s.worst)
	t.Logf("%d checks passed", s.passed)
	t.Logf("longest wait %v; %d current reads; stale reads pass: %v", s.longest, len(s.history.current), evenIfStale)
	return evenIfStale
}

func (s *simulation) play(step step) {
	s.via = step.via
	switch step.action {
	case crashVoter:
		s.crashVoter(step.target)
	case stopForAWhile, cutForAWhile, silenceForAWhile:
		s.absence(step)
	case restartInNewTerm:
		s.restartInNewTerm(step)
	case restartValidator:
		s.restart(step.target)
	case admitStarted, admitStopped:
		s.admit(step.target, step.action == admitStarted)
	case cutPower:
		s.powerCut(step.length)
	case changeAtOnce, changeInBatch, changePrepared:
		s.repairClocks() // other voters could make the wrong ones a majority
		s.change(step.action, step.changes)
	case stepClock, freezeClock:
		s.spoilClock(step)
	case repairClocks:
		s.repairClocks()
	}
	time.Sleep(step.pause)
	s.tryCheck()
	if v, ok := s.first(step.via, s.up); ok {
		s.payAside(v.Name)
	}
	for range step.payments {
		s.commit()
	}
	for _, repeat := range s.repeats {
		repeat()
	}
	s.repeats = nil
	s.trade()
}

// tryCheck does what the check promises at the step's first running validator. Wrong clocks fail the real check.
func (s *simulation) tryCheck() {
	wrongClock := slices.ContainsFunc(s.running(), func(name string) bool { return s.Nodes[name].clockIsWrong() })
	if v, ok := s.first(s.via, s.up); ok && !wrongClock && s.try(v.Name, s.start) {
		s.logf("the check passed at %s, and kept its promise", v.Name)
	}
}

func (s *simulation) logf(format string, args ...any) {
	s.t.Helper()
	s.t.Logf(format, args...)
	s.log.Info(fmt.Sprintf("simulation: "+format, args...))
}

func (s *simulation) reference() string {
	s.serial++
	return fmt.Sprint("s", s.serial)
}

// listed returns the validators according to the newest ledger.
func (s *simulation) listed() []tx.Validator { return s.furthest().Validators() }

// furthest returns the running node that is furthest ahead.
func (s *simulation) furthest() (newest *Node) {
	for _, name := range s.Names {
		if n := s.Nodes[name]; n.Up && (newest == nil || n.Ledger().Head().Height > newest.Ledger().Head().Height) {
			newest = n
		}
	}
	return newest
}

// first returns the first of the named validators that is listed and qualifies.
func (s *simulation) first(order []string, qualifies func(tx.Validator) bool) (tx.Validator, bool) {
	listed := s.listed()
	for _, name := range order {
		if i := slices.IndexFunc(listed, func(v tx.Validator) bool { return v.Name == name && qualifies(v) }); i >= 0 {
			return listed[i], true
		}
	}
	return tx.Validator{}, false
}

func anyValidator(tx.Validator) bool { return true }

func (s *simulation) runningVoter(v tx.Validator) bool { return v.Voter && s.up(v) }

func (s *simulation) up(v tx.Validator) bool { return s.Nodes[v.Name] != nil && s.Nodes[v.Name].Up }

// submit is for changes of the validators, which the leader may hold while it asks the voters.
func (s *simulation) submit(raws ...[]byte) ([]tx.Receipt, error) {
	s.t.Helper()
	return s.repeat(10*time.Second, raws)
}

// book submits any other transaction, whose receipt must come within receiptBound.
func (s *simulation) book(raw []byte) tx.Receipt {
	s.t.Helper()
	began := time.Now()
	receipts, err := s.repeat(receiptBound/5, [][]byte{raw}) // a validator that has just been removed does not answer
	s.must(err)
	took := time.Since(began)
	if took > receiptBound {
		s.logf("late receipt")
		s.t.Errorf("a receipt took %v, want at most %v", took, receiptBound)
	}
	s.longest = max(s.longest, took)
	s.acknowledged = append(s.acknowledged, receipts[0])
	return receipts[0]
}

// repeat tries one running voter after the other until a request has receipts or is refused, as a client does.
func (s *simulation) repeat(patience time.Duration, raws [][]byte) ([]tx.Receipt, error) {
	s.t.Helper()
	var err error
	for began := time.Now(); time.Since(began) < 5*time.Minute; time.Sleep(100 * time.Millisecond) {
		at, ok := s.first(s.via, func(v tx.Validator) bool { return s.runningVoter(v) && v.Name != s.isolated })
		if !ok {
			break
		}
		next := slices.Index(s.via, at.Name) + 1
		s.via = slices.Concat(s.via[next:], s.via[:next])
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		var receipts []tx.Receipt
		receipts, err = s.Nodes[at.Name].Submit(ctx, raws)
		if cancel(); err == nil || errors.As(err, new(*consensus.Refused)) {
			s.checkTimes(receipts, began)
			return receipts, err
		}
	}
	for _, name := range s.Names {
		if n := s.Nodes[name]; n.Up {
			s.logf("%s at height %d: %+v", name, n.Ledger().Head().Height, n.Status())
		}
	}
	s.t.Fatalf("nothing commits for five minutes: %v", err)
	return nil, nil
}

func (s *simulation) commit() {
	s.t.Helper()
	end := s.history.beginPayment()
	s.readEverywhere()
	end(s.book(s.Sign("bank", s.reference(), payObserved())))
	s.readEverywhere()
	time.Sleep(100 * time.Millisecond)
}

// settle waits until every running member has caught up and Raft's configuration matches the ledger, and then stops
// the removed validators, as the manual tells operators to.
func (s *simulation) settle() {
	s.t.Helper()
	for began, introduced := time.Now(), time.Now(); ; time.Sleep(200 * time.Millisecond) {
		v, waits := s.first(s.Names, func(v tx.Validator) bool {
			if !s.up(v) {
				return false
			}
			status := s.Nodes[v.Name].Status()
			return !status.Serving || len(status.Pending) > 0
		})
		if !waits {
			break
		}
		// The documented remedy for a node that missed so many changes that it cannot verify a snapshot.
		if time.Since(introduced) > time.Minute && strings.Contains(s.Nodes[v.Name].Status().Problem, "--introduce") {
			s.logf("%s asks for an introduction", v.Name)
			s.Stop(v.Name)
			s.start(v.Name)
			introduced = time.Now()
		}
		if time.Since(began) > 5*time.Minute {
			s.t.Fatalf("%s does not catch up: %+v", v.Name, s.Nodes[v.Name].Status())
		}
	}
	for _, name := range s.Names {
		if _, listed := s.first([]string{name}, anyValidator); !listed && s.Nodes[name].Up {
			s.logf("stop the removed %s", name)
			s.Stop(name)
		}
	}
}

// crashVoter crashes a voter if a majority keeps running.
func (s *simulation) crashVoter(t target) {
	if name, ok := s.dispensable(t); ok {
		s.logf("crash %s", name)
		s.Crash(name)
	}
}

// start starts a node with an introduction to today's validators, which it may not know.
func (s *simulation) start(name string) {
	s.logf("start %s", name)
	s.Nodes[name].Introduced = s.listed()
	s.Start(name)
}

func (s *simulation) restart(t target) {
	if v, ok := s.first(t.order, func(v tx.Validator) bool { return !s.up(v) }); ok {
		s.start(v.Name)
	}
}

// powerCut crashes all running nodes, also in the middle of a change, and later starts the same ones again.
func (s *simulation) powerCut(length time.Duration) {
	running := slices.DeleteFunc(slices.Clone(s.Names), func(name string) bool { return !s.Nodes[name].Up })
	listed := s.listed()
	for _, name := range running {
		s.Crash(name)
	}
	time.Sleep(length)
	for _, name := range running {
		// Otherwise ledger time would catch up in no virtual time, before a client can submit anything.
		s.Nodes[name].Executing.Store(int64(min(length, 5*time.Millisecond)))
		if s.Nodes[name].Introduced != nil {
			s.Nodes[name].Introduced = listed
		}
		s.Start(name)
	}
	// Clocks that disagree after a start may have to wait for more voters. Meanwhile no receipt may have a wrong time.
	if slices.ContainsFunc(running, func(name string) bool { return s.Nodes[name].clockIsWrong() }) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		receipts, err := s.Nodes[running[0]].Submit(ctx, [][]byte{s.Sign("bank", s.reference(), deposit(1))})
		if cancel(); err == nil {
			s.checkTimes(receipts, began)
		}
		for _, v := range listed {
			if v.Voter && !s.up(v) {
				s.Nodes[v.Name].Introduced = listed
				s.Start(v.Name)
			}
		}
	}
}

func (s *simulation) newcomer(t target, voter bool) tx.Validator {
	s.Add(t.newcomer, 1)
	return s.Validator(t.newcomer, t.site, 1, voter)
}

// admit adds a non-voter, unless there are six validators already.
func (s *simulation) admit(t target, start bool) {
	if len(s.listed()) >= 6 {
		return
	}
	v := s.newcomer(t, false)
	s.logf("admit %s", v.Name)
	_, err := s.submit(s.Sign("ministry", s.reference(), setValidator(v)))
	s.must(err)
	if start {
		s.start(v.Name)
	}
}

// operation returns a change as an operation and in words.
func (s *simulation) operation(c change) (tx.Operation, string) {
	v, _ := s.first(c.target.order, anyValidator)
	switch c.kind {
	case addVoter:
		v = s.newcomer(c.target, true)
		return setValidator(v), "add the voter " + v.Name
	case replaceDirectory:
		return setValidator(s.Validator(v.Name, v.Site, 2, true)), "replace the directory of " + v.Name
	case removeMember:
		return removeValidator(v.Name), "remove " + v.Name
	case promoteMember:
		if other, ok := s.first(c.target.order, func(v tx.Validator) bool { return !v.Voter }); ok {
			v = other
		}
	}
	v.Voter = !v.Voter
	return setValidator(v), fmt.Sprintf("set %s voter=%v", v.Name, v.Voter)
}

// change submits changes in one transaction, in a batch, or prepared and approved.
func (s *simulation) change(how action, changes []change) {
	var operations []tx.Operation
	var names []string
	for _, c := range changes {
		o, name := s.operation(c)
		operations, names = append(operations, o), append(names, name)
	}
	var raws [][]byte
	switch how {
	case changeAtOnce:
		raws = [][]byte{s.Sign("ministry", s.reference(), operations...)}
	case changeInBatch:
		for _, o := range operations {
			raws = append(raws, s.Sign("ministry", s.reference(), o))
		}
	case changePrepared:
		prepare, approve := s.prepared(s.reference(), operations...)
		_, err := s.submit(prepare)
		s.must(err)
		raws = [][]byte{approve}
	}
	s.logf("change %q in %d transactions", names, len(raws))
	if _, err := s.submit(raws...); err != nil {
		s.logf("  %v", err)
		s.refused++
	} else {
		s.changed++
	}
}

// awaitNoWarning waits until nothing but the layout of the voters could fail the check.
func (s *simulation) awaitNoWarning(at string) {
	s.await("the check has no warning", func() bool {
		h, _ := s.check(at)
		members := make([]quorum.Member, len(s.listed()))
		for i, v := range s.listed() {
			members[i] = quorum.Member{Name: v.Name, Site: v.Site, Voter: v.Voter, Up: true}
		}
		return len(h.All) == 0 && slices.Equal(h.CriticalSites, quorum.Bearable(members, 1).Critical)
	})
}

// verify starts every member, and checks that all reach the same state with every acknowledged payment in it.
func (s *simulation) verify() {
	var members []string
	for _, v := range s.listed() {
		if members = append(members, v.Name); !s.up(v) {
			s.start(v.Name)
		}
	}
	s.settle()
	s.commit()
	s.Level(1, members...)
	s.repairClocks()
	s.awaitNoWarning(members[0])
	view, err := s.Nodes[members[0]].Ledger().View()
	s.must(err)
	defer view.Close()
	for _, given := range s.acknowledged {
		if kept, ok, err := view.Receipt(tx.ID(given.Id)); err != nil || !ok || !kept.Equal(&given) {
			s.t.Errorf("the receipt %v is now %v (%v)", given, kept, err)
		}
	}
}
