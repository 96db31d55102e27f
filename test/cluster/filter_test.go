package cluster

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// accusations is a log that keeps the lines in which a validator accuses another.
type accusations struct {
	mu    sync.Mutex
	lines []string
}

func (a *accusations) Write(line []byte) (int, error) {
	accusing := []string{"replicas differ", "would replace", "protocol violation", "ignores ", "the peer is faulty", "banned=true"}
	if slices.ContainsFunc(accusing, func(words string) bool { return strings.Contains(string(line), words) }) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.lines = append(a.lines, string(line))
	}
	return len(line), nil
}

func (a *accusations) expectNone(t testing.TB) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.lines) > 0 {
		t.Errorf("an honest validator was accused in %d lines, first: %s", len(a.lines), a.lines[0])
	}
}

// honest starts a cluster in which nobody may be accused.
func honest(t *testing.T, o Options) *Cluster {
	found := new(accusations)
	o.Entities, o.Logger = 1, slog.New(slog.NewTextHandler(found, nil))
	c := New(t, o)
	t.Cleanup(func() {
		found.expectNone(t)
		for name, n := range c.Nodes {
			if n.Up && strings.Contains(n.Status().Problem, "ignores") {
				t.Errorf("%s: %s", name, n.Status().Problem)
			}
		}
	})
	return c
}

// scripted stops a voter, so that a test can send the messages that it would send as an honest leader.
func (c *Cluster) scripted(name string) *Liar {
	c.Crash(name)
	return c.Liar(name)
}

func (c *Cluster) expectTerm(name string, index, term uint64) {
	c.t.Helper()
	var e raft.Log
	if err := c.Nodes[name].log.GetLog(index, &e); err != nil || e.Term != term {
		c.t.Errorf("entry %d of %s has term %d, want %d (%v)", index, name, e.Term, term, err)
	}
}

func noop(term uint64) *raft.Log { return &raft.Log{Term: term, Type: raft.LogNoop} }

// settled returns three voters with equal logs, their term and their last entry. n1 leads; n2 and n3 are cut apart.
func settled(t *testing.T, o Options) (c *Cluster, term, last uint64) {
	o.Voters = 3
	c = honest(t, o)
	c.must(c.Lead("n1"))
	c.Level(c.pay("n1", "before").Height)
	time.Sleep(2 * time.Second)
	_, last = c.LogRange("n2")
	term = c.Nodes["n1"].Status().Term
	c.Wire.Cut("n2", "n3")
	return c, term, last
}

func TestRestartBetweenNewTermAndItsEntries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, term, last := settled(t, Options{ScriptClock: true})
		leader := c.scripted("n1")
		leader.AnswerQuestions(map[string]any{})
		leader.lead("n2", term, last, last, noop(term)) // nobody else has it
		leader.lead("n2", term+1, last, last)
		c.Stop("n2")
		c.Start("n2")
		leader.lead("n2", term+1, last, last, noop(term+1))
		c.expectTerm("n2", last+1, term+1)
	})
}

// Figure 8 of the Raft paper: a majority has an entry, but one copy was made in a later term.
func TestEntryOfAMajorityMayBeReplaced(t *testing.T) {
	t.Parallel()
	for _, restart := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, term, last := settled(t, Options{ScriptClock: true})
			leader := c.scripted("n1")
			leader.lead("n2", term+1, last, last, noop(term+1))
			leader.lead("n3", term+3, last, last, noop(term+1))
			c.Wire.Heal()
			if restart {
				c.Crash("n3")
				c.Start("n3")
			}
			for _, name := range []string{"n2", "n3"} {
				leader.lead(name, term+4, last, last, noop(term+2), noop(term+4))
				c.expectTerm(name, last+1, term+2)
			}
		})
	}
}

// A request may wait in a broken link until its block is too old. That says nothing about the sender's clock.
func TestDelayedBlockIsNoViolation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, term, last := settled(t, Options{})
		leader := c.scripted("n1")
		block, err := (&tx.Block{Proposer: "n1", Stamp: tx.Instant(time.Now().UnixMilli())}).Marshal()
		c.must(err)
		c.Wire.Mute("raft", true)
		c.Wire.Heal()
		time.Sleep(20 * time.Second)
		c.Wire.Mute("raft", false)
		term = max(term, c.Nodes["n2"].Status().Term)
		leader.lead("n2", term, last, last, &raft.Log{Term: term, Type: raft.LogCommand, Data: block})
		if _, end := c.LogRange("n2"); end != last {
			t.Errorf("the old block was stored as entry %d", end)
		}
	})
}

// A leader that has just restarted may not know yet that the block behind a configuration is committed.
func TestConfigurationBehindAnUnexecutedBlockIsNoViolation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, term, last := settled(t, Options{ScriptClock: true})
		var first raft.Log
		c.must(c.Nodes["n2"].log.GetLog(1, &first))
		c.Add("n4", 1)
		servers := raft.DecodeConfiguration(first.Data)
		newcomer := raft.Server{Suffrage: raft.Nonvoter, ID: raft.ServerID(c.Header("n4").ID), Address: "n4"}
		servers.Servers = append(servers.Servers, newcomer)
		admission := c.Sign("ministry", "admit", setValidator(c.Validator("n4", "Beijing", 1, false)))
		head := c.Nodes["n2"].Ledger().Head()
		block, err := (&tx.Block{
			Proposer: "n1", AppliedHeight: head.Height, AppliedHash: head.Hash, Transactions: [][]byte{admission},
		}).Marshal()
		c.must(err)
		leader := c.scripted("n1")
		send := func(commit uint64) {
			leader.lead("n2", term, last, commit, &raft.Log{Term: term, Type: raft.LogCommand, Data: block},
				&raft.Log{Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(servers)})
			time.Sleep(100 * time.Millisecond)
		}
		for range 100 {
			send(last)
		}
		send(last + 1)
		send(last + 1)
		c.expectTerm("n2", last+2, term)
	})
}

// A committed entry stays, also after a restart in a later term, and after a liar's abandoned entries of many terms.
func TestCommittedEntryStays(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		_, last := c.LogRange("n2")
		term, honest := c.Nodes["n1"].Status().Term, []string{"n2", "n3"}
		c.Wire.Cut("n2", "n3")
		liar := c.scripted("n1")
		liar.AnswerQuestions(map[string]any{})
		for i := range 140 {
			term++
			liar.lead(honest[i%2], term, last, last, noop(term), noop(term))
		}
		term++
		for _, name := range honest {
			liar.lead(name, term, last, last, noop(term)) // nobody is told of its commit
			liar.lead(name, term+1, last, last)
		}
		for _, name := range honest {
			c.Crash(name)
			c.Start(name)
		}
		for _, name := range honest {
			liar.lead(name, term+9, last, last, noop(term+5))
			c.expectTerm(name, last+1, term)
		}
	})
}
