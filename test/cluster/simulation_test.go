package cluster

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/tx"
)

var seeds = flag.Uint64("seeds", 4, "number of seeds that TestSimulation runs")

// simulation drives a cluster through random faults and random changes of validators. The seed fixes the choices but
// not the order of goroutines, so a failure may need several runs to repeat.
type simulation struct {
	*Cluster
	random *rand.Rand
	serial int
	// acknowledged are the receipts of all payments.
	acknowledged []tx.Receipt
	// changed and refused count the requests to change validators.
	changed, refused int
}

// TestSimulation: whatever the ministry asks for while voters are down and replies are lost, the validators that were
// running go on committing, and no receipt is lost.
func TestSimulation(t *testing.T) {
	t.Parallel()
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { simulate(t, seed) })
		})
	}
}

func simulate(t *testing.T, seed uint64) {
	s := &simulation{random: rand.New(rand.NewPCG(seed, 2))}
	s.Cluster = New(t, Options{
		Voters: []int{3, 5, 3, 1, 4, 2}[seed%6], Entities: 1, ScriptClock: true, NoConservation: true, Seed: seed,
		SnapshotLogBytes: 4 << 10, TrailingLogs: 4, Found: threeSites,
	})
	s.Leader()
	losses, snapshots := rand.New(rand.NewPCG(seed, 3)), 0
	s.Wire.LoseReplies(func(r Reply) bool {
		if r.Snapshot && losses.IntN(2) == 0 {
			snapshots++
			return true
		}
		return losses.IntN(50) == 0
	})
	steps := []func(){s.crashVoter, s.crashVoter, s.restart, s.admit, s.change, s.change, s.change, s.powerCut}
	for range 16 {
		steps[s.random.IntN(len(steps))]()
		for range 1 + s.random.IntN(4) {
			s.commit()
		}
	}
	s.Wire.LoseReplies(nil)
	s.verify()
	t.Logf("%d receipts, %d changes, %d refused, %d snapshot replies lost", len(s.acknowledged), s.changed, s.refused, snapshots)
}

func (s *simulation) reference() string {
	s.serial++
	return fmt.Sprint("s", s.serial)
}

// listed returns the validators according to the running node that is furthest ahead.
func (s *simulation) listed() []tx.Validator {
	var newest *Node
	for _, name := range s.Names {
		if n := s.Nodes[name]; n.Up && (newest == nil || n.Ledger().Head().Height > newest.Ledger().Head().Height) {
			newest = n
		}
	}
	return newest.Validators()
}

func (s *simulation) pick(keep func(tx.Validator) bool) (tx.Validator, bool) {
	all := slices.DeleteFunc(slices.Clone(s.listed()), func(v tx.Validator) bool { return !keep(v) })
	if len(all) == 0 {
		return tx.Validator{}, false
	}
	return all[s.random.IntN(len(all))], true
}

func (s *simulation) up(v tx.Validator) bool { return s.Nodes[v.Name] != nil && s.Nodes[v.Name].Up }

// submit repeats a request at running voters until it has receipts or is refused, as a client does.
func (s *simulation) submit(raws ...[]byte) ([]tx.Receipt, error) {
	s.t.Helper()
	var err error
	for began := time.Now(); time.Since(began) < 5*time.Minute; time.Sleep(100 * time.Millisecond) {
		at, ok := s.pick(func(v tx.Validator) bool { return v.Voter && s.up(v) })
		if !ok {
			break
		}
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		var receipts []tx.Receipt
		receipts, err = s.Nodes[at.Name].Submit(ctx, raws)
		if cancel(); err == nil || errors.As(err, new(*consensus.Refused)) {
			return receipts, err
		}
	}
	for _, name := range s.Names {
		if n := s.Nodes[name]; n.Up {
			s.t.Logf("%s at height %d: %+v", name, n.Ledger().Head().Height, n.Status())
		}
	}
	s.t.Fatalf("nothing commits for five minutes: %v", err)
	return nil, nil
}

func (s *simulation) commit() {
	s.t.Helper()
	receipts, err := s.submit(s.Sign("bank", s.reference(), deposit(1)))
	s.must(err)
	s.acknowledged = append(s.acknowledged, receipts[0])
	time.Sleep(100 * time.Millisecond)
}

// settle waits until every running member has caught up and Raft's configuration matches the ledger, and then stops
// the removed validators, as the manual tells operators to.
func (s *simulation) settle() {
	s.t.Helper()
	for began, introduced := time.Now(), time.Now(); ; time.Sleep(200 * time.Millisecond) {
		v, waits := s.pick(func(v tx.Validator) bool {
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
			s.t.Logf("%s asks for an introduction", v.Name)
			s.Stop(v.Name)
			s.start(v.Name)
			introduced = time.Now()
		}
		if time.Since(began) > 5*time.Minute {
			s.t.Fatalf("%s does not catch up: %+v", v.Name, s.Nodes[v.Name].Status())
		}
	}
	for _, name := range s.Names {
		if _, listed := s.pick(func(v tx.Validator) bool { return v.Name == name }); !listed && s.Nodes[name].Up {
			s.t.Logf("stop the removed %s", name)
			s.Stop(name)
		}
	}
}

// crashVoter crashes a voter if a majority keeps running.
func (s *simulation) crashVoter() {
	s.settle()
	voters, running := 0, 0
	for _, v := range s.listed() {
		if v.Voter {
			voters++
		}
		if v.Voter && s.up(v) {
			running++
		}
	}
	if v, ok := s.pick(func(v tx.Validator) bool { return v.Voter && s.up(v) }); ok && running-1 > voters/2 {
		s.t.Logf("crash %s", v.Name)
		s.Crash(v.Name)
	}
}

// start starts a node with an introduction to today's validators, which it may not know.
func (s *simulation) start(name string) {
	s.t.Logf("start %s", name)
	s.Nodes[name].Introduced = s.listed()
	s.Start(name)
}

func (s *simulation) restart() {
	if v, ok := s.pick(func(v tx.Validator) bool { return !s.up(v) }); ok {
		s.start(v.Name)
	}
}

// powerCut crashes all running nodes, also in the middle of a change, and starts the same ones again.
func (s *simulation) powerCut() {
	s.t.Log("power cut")
	running := slices.DeleteFunc(slices.Clone(s.Names), func(name string) bool { return !s.Nodes[name].Up })
	listed := s.listed()
	for _, name := range running {
		s.Crash(name)
	}
	for _, name := range running {
		if s.Nodes[name].Introduced != nil {
			s.Nodes[name].Introduced = listed
		}
		s.Start(name)
	}
}

func (s *simulation) newcomer(voter bool) tx.Validator {
	name := fmt.Sprint("n", len(s.Names)+1)
	s.Add(name, 1)
	return s.Validator(name, []string{"Wuhan", "Shanghai", "Beijing"}[s.random.IntN(3)], 1, voter)
}

// admit adds a non-voter and usually starts it.
func (s *simulation) admit() {
	if len(s.listed()) >= 6 {
		return
	}
	v := s.newcomer(false)
	s.t.Logf("admit %s", v.Name)
	_, err := s.submit(s.Sign("ministry", s.reference(), setValidator(v)))
	s.must(err)
	if s.random.IntN(4) > 0 {
		s.start(v.Name)
	}
}

// operation is a random change, chosen without regard to which validators are running.
func (s *simulation) operation() (tx.Operation, string) {
	v, _ := s.pick(func(tx.Validator) bool { return true })
	switch s.random.IntN(8) {
	case 0:
		v = s.newcomer(true)
		return setValidator(v), "add the voter " + v.Name
	case 1:
		return setValidator(s.Validator(v.Name, v.Site, 2, true)), "replace the directory of " + v.Name
	case 2, 3:
		return removeValidator(v.Name), "remove " + v.Name
	case 4, 5:
		if other, ok := s.pick(func(v tx.Validator) bool { return !v.Voter }); ok {
			v = other
		}
	}
	v.Voter = !v.Voter
	return setValidator(v), fmt.Sprintf("set %s voter=%v", v.Name, v.Voter)
}

// change submits one or two random changes: in one transaction, in a batch, or prepared and approved.
func (s *simulation) change() {
	var operations []tx.Operation
	var names []string
	for range 1 + s.random.IntN(2) {
		o, name := s.operation()
		operations, names = append(operations, o), append(names, name)
	}
	var raws [][]byte
	switch s.random.IntN(3) {
	case 0:
		raws = [][]byte{s.Sign("ministry", s.reference(), operations...)}
	case 1:
		for _, o := range operations {
			raws = append(raws, s.Sign("ministry", s.reference(), o))
		}
	case 2:
		prepare, approve := s.prepared(s.reference(), operations...)
		_, err := s.submit(prepare)
		s.must(err)
		raws = [][]byte{approve}
	}
	s.t.Logf("change %q in %d transactions", names, len(raws))
	if _, err := s.submit(raws...); err != nil {
		s.t.Logf("  %v", err)
		s.refused++
	} else {
		s.changed++
	}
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
	view, err := s.Nodes[members[0]].Ledger().View()
	s.must(err)
	defer view.Close()
	for _, given := range s.acknowledged {
		if kept, ok, err := view.Receipt(tx.ID(given.Id)); err != nil || !ok || !kept.Equal(&given) {
			s.t.Errorf("the receipt %v is now %v (%v)", given, kept, err)
		}
	}
}
