package cluster

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// schedule is everything that TestSimulation does to a cluster. It depends on the seed alone.
type schedule struct {
	seed   uint64
	voters int
	// primarySite is empty for none.
	primarySite string
	steps       []step
}

// action is the kind of a step.
type action string

const (
	crashVoter       action = "crash a voter"
	restartValidator action = "restart a validator"
	stopForAWhile    action = "stop a voter for a while"
	cutForAWhile     action = "cut a voter off for a while"
	silenceForAWhile action = "silence a voter for a while"
	restartInNewTerm action = "restart the leader between a new term and its entries"
	admitStarted     action = "admit and start a non-voter"
	admitStopped     action = "admit a non-voter"
	cutPower         action = "cut the power"
	changeAtOnce     action = "change in one transaction"
	changeInBatch    action = "change in a batch"
	changePrepared   action = "prepare and approve a change"
	stepClock        action = "step a clock"
	freezeClock      action = "freeze a clock"
	repairClocks     action = "repair the clocks"
)

// step is one action, and the pause, the payments and the trade that follow it.
type step struct {
	action action
	// target is unused by a power cut and by changes.
	target  target
	changes []change
	// length is that of a power cut, of an absence, or of a clock's step.
	length, pause time.Duration
	// via is the order in which clients try the running voters.
	via      []string
	payments int
}

// target names the validator that an action applies to.
type target struct {
	// order lists existing validators. The target is the first that qualifies when the step runs: which ones are
	// members depends on the changes that the cluster accepted.
	order []string
	// leader narrows them to the one that leads.
	leader bool
	// newcomer and site describe a new validator instead.
	newcomer, site string
}

// changeKind is the kind of a validator change.
type changeKind string

const (
	addVoter         changeKind = "add a voter"
	replaceDirectory changeKind = "replace the directory"
	removeMember     changeKind = "remove"
	promoteMember    changeKind = "promote a non-voter, or else demote"
	toggleVote       changeKind = "toggle the vote"
)

// change is one operation of the ministry, chosen without regard to which validators are running.
type change struct {
	kind   changeKind
	target target
}

// An entry that is repeated is drawn more often.
var (
	actions = slices.Concat(
		slices.Repeat([]action{crashVoter}, 8),
		slices.Repeat([]action{restartValidator, cutPower, changeAtOnce, changeInBatch, changePrepared}, 4),
		slices.Repeat([]action{stopForAWhile, cutForAWhile, silenceForAWhile, restartInNewTerm, restartInNewTerm}, 3),
		[]action{admitStarted, admitStarted, admitStarted, admitStopped},
		slices.Repeat([]action{stepClock, stepClock, stepClock, freezeClock}, 3),
		[]action{cutPower, cutPower, repairClocks},
	)
	clockSteps    = []time.Duration{3 * time.Second, 30 * time.Second, 20 * time.Minute, 30 * day}
	outageLengths = []time.Duration{0, 0, 0, 3 * time.Minute, 40 * time.Minute, 9 * time.Hour, 50 * time.Hour}
	pauses        = []time.Duration{0, 0, 0, time.Second, 20 * time.Second}
	changeKinds   = []changeKind{
		addVoter, replaceDirectory, removeMember, removeMember, promoteMember, promoteMember, toggleVote, toggleVote,
	}
)

func drawSchedule(seed uint64, steps int) schedule {
	random := rand.New(rand.NewPCG(seed, 2))
	s := schedule{seed: seed, voters: []int{3, 5, 3, 1, 4, 2}[seed%6]}
	s.primarySite = []string{"", "Wuhan", "Wuhan", "Beijing"}[random.IntN(4)]
	var names []string
	newName := func() string {
		names = append(names, fmt.Sprint("n", len(names)+1))
		return names[len(names)-1]
	}
	for range s.voters {
		newName()
	}
	shuffled := func() []string {
		order := slices.Clone(names)
		random.Shuffle(len(order), func(i, k int) { order[i], order[k] = order[k], order[i] })
		return order
	}
	drawTarget := func(isNew bool) target {
		if isNew {
			return target{newcomer: newName(), site: []string{"Wuhan", "Shanghai", "Beijing"}[random.IntN(3)]}
		}
		return target{order: shuffled()}
	}
	for range steps {
		next := step{action: actions[random.IntN(len(actions))], payments: 1 + random.IntN(4)}
		next.pause = pauses[random.IntN(len(pauses))]
		switch next.action {
		case cutPower:
			next.length = outageLengths[random.IntN(len(outageLengths))]
		case stopForAWhile, cutForAWhile, silenceForAWhile:
			next.target = target{order: shuffled(), leader: random.IntN(2) == 0}
			next.length = time.Duration(15+random.IntN(10)) * time.Second
		case restartInNewTerm:
			next.target = target{order: shuffled(), leader: true}
		case stepClock:
			next.target = drawTarget(false)
			next.length = clockSteps[random.IntN(len(clockSteps))] * time.Duration(1-2*random.IntN(2))
		case freezeClock:
			next.target, next.pause = drawTarget(false), 20*time.Second
		case crashVoter, restartValidator, admitStarted, admitStopped:
			next.target = drawTarget(next.action == admitStarted || next.action == admitStopped)
		case changeAtOnce, changeInBatch, changePrepared:
			for range 1 + random.IntN(2) {
				kind := changeKinds[random.IntN(len(changeKinds))]
				next.changes = append(next.changes, change{kind, drawTarget(kind == addVoter)})
			}
		}
		next.via = shuffled()
		s.steps = append(s.steps, next)
	}
	return s
}

// replyLosses loses half of the replies to snapshots and one in 50 of the others. Each kind of reply on each link has
// its own random sequence, so the order of goroutines does not decide which of them are lost.
func (s schedule) replyLosses() func(Reply) bool {
	sequences := map[Reply]*rand.Rand{}
	return func(r Reply) bool {
		if sequences[r] == nil {
			link := fnv.New64a()
			fmt.Fprint(link, r)
			sequences[r] = rand.New(rand.NewPCG(s.seed, link.Sum64()))
		}
		if r.Snapshot {
			return sequences[r].IntN(2) == 0
		}
		return sequences[r].IntN(50) == 0
	}
}

func (s schedule) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d, %d voters, primary site %q", s.seed, s.voters, s.primarySite)
	for i, step := range s.steps {
		fmt.Fprintf(&b, "\n%3d. %s%s", i+1, step.action, step.target)
		if step.length != 0 {
			fmt.Fprintf(&b, ", %v", step.length)
		}
		for _, c := range step.changes {
			fmt.Fprintf(&b, "; %s%s", c.kind, c.target)
		}
		fmt.Fprintf(&b, "; after %v, %d payments via %v", step.pause, step.payments, step.via)
	}
	return b.String()
}

func (t target) String() string {
	switch {
	case t.newcomer != "":
		return fmt.Sprintf(" (%s in %s)", t.newcomer, t.site)
	case t.leader:
		return " (the leader)"
	case t.order != nil:
		return fmt.Sprintf(" (first of %v)", t.order)
	}
	return ""
}

func TestScheduleDependsOnSeedAlone(t *testing.T) {
	a, b := drawSchedule(7, 16), drawSchedule(7, 16)
	if !reflect.DeepEqual(a, b) {
		t.Errorf("one seed gives two schedules:\n%s\n%s", a, b)
	}
	if other := drawSchedule(13, 16); reflect.DeepEqual(a.steps, other.steps) {
		t.Errorf("two seeds give one schedule:\n%s", a)
	}
	alone, interleaved := a.replyLosses(), b.replyLosses()
	for i := range 1000 {
		interleaved(Reply{From: "n3", To: "n1"})
		if r := (Reply{From: "n2", To: "n1"}); alone(r) != interleaved(r) {
			t.Fatalf("traffic on another link decides whether reply %d is lost", i)
		}
	}
}
