package cluster

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

var twinSeeds = flag.Uint64("twin-seeds", 1, "number of seeds that TestTwinsSimulation runs for each number of voters")

// forkBound is how long a second history may get receipts while the honest voters are connected: one validator opens a
// stream to another, tells it, and that one's next report stops the twin beside it. It is in virtual time.
const forkBound = 2 * (2 * hop)

// TestTwinsSimulation runs one voter twice with the same keys, under random partitions, restarts and leaders (Bano and
// others, "Twins: BFT Systems Made Robust", 2021). The truth comes from the clients' receipts. To run more than CI does:
//
//	go test ./test/cluster -run TestTwinsSimulation -v -timeout 1h -twin-seeds 75
func TestTwinsSimulation(t *testing.T) {
	t.Parallel()
	mostVoters := 6
	if *twinSeeds == 1 {
		mostVoters = longtest.Size(4, 6)
	}
	for voters := 3; voters <= mostVoters; voters++ {
		var sum twinOutcome
		for i := range *twinSeeds {
			seed := *firstSeed + i
			t.Run(fmt.Sprintf("voters=%d/seed=%d", voters, seed), func(t *testing.T) {
				log := logIfFailed(t)
				synctest.Test(t, func(t *testing.T) { simulateTwins(t, voters, seed, log, &sum) })
			})
		}
		t.Logf("%d voters: %+v", voters, sum)
	}
}

// twinOutcome counts over all seeds.
type twinOutcome struct {
	Receipts int
	// Conflicts counts the runs with conflicting receipts, and Named those of them in which the twin was named.
	Conflicts, Named int
	// Longest is the longest time in which a second history got receipts while the honest voters were connected.
	Longest time.Duration
}

// issued is a receipt, and the running hash that its validator had at its height.
type issued struct {
	at   time.Time
	by   string
	head block
	// connected is since when the honest voters had been connected; zero if they were not.
	connected time.Time
}

type block struct {
	height uint64
	hash   tx.ID
}

type twinSimulation struct {
	*twinCluster
	log *slog.Logger
	// draws is the schedule. Raft's timeouts are not seeded, so a failure may need several runs to repeat.
	draws *rand.Rand
	apart bool

	// parents, receipts and connected are under the cluster's lock.
	parents   map[block]block
	receipts  []issued
	connected time.Time
}

func simulateTwins(t *testing.T, voters int, seed uint64, log *slog.Logger, sum *twinOutcome) {
	s := &twinSimulation{
		twinCluster: newTwinCluster(t, voters, seed, log), log: log,
		draws: rand.New(rand.NewPCG(seed, uint64(voters))), parents: map[block]block{},
	}
	s.connect(nil, false)
	s.must(s.Lead([]string{original, s.pick(s.honest)}[s.draws.IntN(2)]))
	s.load(200 * time.Millisecond)
	for step := range 7 {
		if step == 0 || s.draws.IntN(3) == 0 {
			s.partition()
		}
		s.disturb()
		s.load([]time.Duration{200 * time.Millisecond, 2 * time.Second, 4 * time.Second}[s.draws.IntN(3)])
		s.pass(time.Duration(s.draws.IntN(2000)) * time.Millisecond)
	}
	s.apart = false
	s.connect([][]string{nil, s.honest}[s.draws.IntN(2)], false)
	s.load(2 * time.Second)
	s.pass(5 * time.Second)
	s.verify(voters, sum)
}

func (s *twinSimulation) pick(names []string) string { return names[s.draws.IntN(len(names))] }

// partition deals the honest voters out to the twins, mostly in halves, because only those can fork.
func (s *twinSimulation) partition() {
	order := slices.Clone(s.honest)
	s.draws.Shuffle(len(order), func(i, k int) { order[i], order[k] = order[k], order[i] })
	count := (len(order) + s.draws.IntN(2)) / 2
	if s.draws.IntN(4) == 0 {
		count = s.draws.IntN(len(order) + 1)
	}
	s.apart = s.draws.IntN(2) == 0
	s.log.Info("simulation: partition", "with the copy", order[:count], "apart", s.apart)
	if s.apart {
		s.setConnected(time.Time{})
	}
	s.connect(order[:count], s.apart)
	s.pass(time.Duration(s.draws.IntN(3)) * time.Second)
}

// disturb keeps both twins running, and restarts a process or moves the leadership.
func (s *twinSimulation) disturb() {
	for _, twins := range [][2]string{{original, copied}, {copied, original}} {
		from, to := twins[0], twins[1]
		if n := s.Nodes[to]; n.Up && n.Err() != nil {
			s.Stop(to)
		}
		if !s.Nodes[to].Up {
			s.log.Info("simulation: copy", "from", from, "to", to)
			s.copyDisk(from, to)
			s.load(time.Duration(s.draws.IntN(3)) * time.Second) // the copy falls behind
			s.Start(to)
		}
	}
	name, action := s.pick(s.Names), s.draws.IntN(4)
	switch n := s.Nodes[name]; {
	case n.Err() != nil:
	case action < 2:
		s.log.Info("simulation: restart", "process", name, "crash", action == 0)
		if slices.Contains(s.honest, name) {
			s.setConnected(time.Time{})
		}
		s.reboot(name, action == 0)
	case action == 2:
		s.log.Info("simulation: hand over", "to", n.Name)
		for _, leader := range s.Names {
			if s.Nodes[leader].Leads() {
				_ = s.Nodes[leader].HandOver(n.Name) // it may be out of reach
			}
		}
	}
}

func (s *twinSimulation) setConnected(since time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.connected = since
}

// pass lets time pass, and notes when the honest voters reach each other again.
func (s *twinSimulation) pass(length time.Duration) {
	end := time.Now().Add(length)
	for ; s.connected.IsZero() && !s.apart && time.Now().Before(end); time.Sleep(hop) {
		if s.honestConnected() {
			s.setConnected(time.Now())
		}
	}
	time.Sleep(time.Until(end))
}

func (s *twinSimulation) honestConnected() bool {
	return !slices.ContainsFunc(s.honest, func(name string) bool {
		return slices.ContainsFunc(s.Nodes[name].Status().Peers, func(p consensus.PeerStatus) bool {
			return p.Name != original && !p.Reachable
		})
	})
}

// load lets a client pay at each process, one deposit after the other.
func (s *twinSimulation) load(length time.Duration) {
	var clients sync.WaitGroup
	end := time.Now().Add(length)
	for _, name := range s.Names {
		if !s.Nodes[name].Up {
			continue
		}
		n := s.Nodes[name].Node
		clients.Go(func() {
			for time.Now().Before(end) {
				if r, ok := s.tryPay(n, 500*time.Millisecond); ok {
					s.record(name, n, r.Height)
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	s.pass(length + 600*time.Millisecond)
	clients.Wait()
}

// blockAt returns a validator's block, and notes all blocks before it. Callers hold the lock.
func (s *twinSimulation) blockAt(n *consensus.Node, height uint64) block {
	hash, ok, err := n.Ledger().HashAt(height)
	if err != nil || !ok {
		s.t.Errorf("no hash at height %d: %v", height, err)
	}
	b := block{height, hash}
	if _, known := s.parents[b]; !known && height > 0 {
		s.parents[b] = s.blockAt(n, height-1)
	}
	return b
}

func (s *twinSimulation) record(by string, n *consensus.Node, height uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.receipts = append(s.receipts, issued{time.Now(), by, s.blockAt(n, height), s.connected})
}

// conflict reports whether neither block continues the other.
func (s *twinSimulation) conflict(a, b block) bool {
	for a.height > b.height {
		a = s.parents[a]
	}
	for b.height > a.height {
		b = s.parents[b]
	}
	return a != b
}

// contradicted reports whether a receipt conflicts with any of the heads, which it extends otherwise.
func (s *twinSimulation) contradicted(heads *[]block, r block) bool {
	at := slices.IndexFunc(*heads, func(head block) bool { return !s.conflict(head, r) })
	if at < 0 {
		*heads = append(*heads, r)
	} else if (*heads)[at].height < r.height {
		(*heads)[at] = r
	}
	return slices.ContainsFunc(*heads, func(head block) bool { return s.conflict(head, r) })
}

func (s *twinSimulation) verify(voters int, sum *twinOutcome) {
	var heads []block
	var first time.Time
	for _, r := range s.receipts {
		if !s.contradicted(&heads, r.head) {
			continue
		}
		if first.IsZero() {
			first = r.at
		}
		late := min(r.at.Sub(first), r.at.Sub(r.connected))
		if r.connected.IsZero() {
			late = 0
		}
		sum.Longest = max(sum.Longest, late)
		if voters%2 == 0 || late > forkBound {
			s.t.Fatalf("%s gave a conflicting receipt for height %d at %v, %v late", r.by, r.head.height, r.at, late)
		}
	}
	conflict := len(heads) > 1
	proven := slices.ContainsFunc(s.honest, func(name string) bool { return len(s.evidence(name)) > 0 })
	for _, name := range s.honest {
		s.verifyHonest(name, heads, conflict, proven)
	}
	sum.Receipts += len(s.receipts)
	if conflict {
		sum.Conflicts++
	}
	if conflict && proven {
		sum.Named++
	}
}

// verifyHonest checks what an honest voter says at the end. heads are the ends of the branches that have receipts.
func (s *twinSimulation) verifyHonest(name string, heads []block, conflict, proven bool) {
	n := s.Nodes[name]
	if err := n.Err(); err != nil && !errors.Is(err, consensus.ErrDiverged) {
		s.t.Errorf("%s has stopped: %v", name, err)
	}
	if s.toldToDiscard(name) {
		own := s.blockAt(n.Node, n.Ledger().Head().Height)
		if conflict || !s.conflict(own, heads[0]) {
			s.t.Errorf("%s is told to discard a branch that has receipts: %s", name, n.Status().Problem)
		}
		return
	}
	reported, named := s.forkWarnings(name)
	if conflict && !reported {
		s.t.Errorf("%s does not report the conflict", name)
	}
	if slices.Contains(named, original) != proven {
		s.t.Errorf("%s names %q, and an honest voter has a proof: %v", name, named, proven)
	}
	if slices.ContainsFunc(named, func(v string) bool { return v != original }) {
		s.t.Errorf("%s names an honest voter: %q", name, named)
	}
}
