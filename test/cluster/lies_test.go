package cluster

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// pays adds deposits to those that have receipts.
func (c *Cluster) pays(at string, given []tx.Receipt, count int) []tx.Receipt {
	c.t.Helper()
	for range count {
		given = append(given, c.pay(at, fmt.Sprint("r", len(given))))
	}
	return given
}

// goesOn: with the liar left out and the honest back after a power cut, the next
// transaction has its receipt within ten seconds, and every receipt of before stands.
func (c *Cluster) goesOn(given []tx.Receipt, honest ...string) {
	c.t.Helper()
	for _, name := range honest {
		c.Crash(name)
	}
	for _, name := range honest {
		c.Start(name)
	}
	began := time.Now()
	c.pay(honest[0], "goes-on")
	if took := time.Since(began); took > 10*time.Second {
		c.t.Errorf("the first receipt came after %v", took)
	}
	for i, r := range given {
		if again := c.pay(honest[0], fmt.Sprint("r", i)); again.Height != r.Height {
			c.t.Errorf("transaction %d stands at height %d, its receipt said %d", i, again.Height, r.Height)
		}
	}
}

// lead lets the liar send entries behind one that a validator has, as a leader would.
func (l *Liar) lead(to string, term, behind, commit uint64, entries ...*raft.Log) {
	l.c.t.Helper()
	var previous raft.Log
	l.c.must(l.c.Nodes[to].log.GetLog(behind, &previous))
	for i, e := range entries {
		e.Index = behind + 1 + uint64(i)
	}
	// Refused or not: what comes of it counts.
	_ = l.AppendEntries("", raft.ServerAddress(to), &raft.AppendEntriesRequest{
		RPCHeader: l.c.Header(l.Name), Term: term, PrevLogEntry: behind, PrevLogTerm: previous.Term, Entries: entries, LeaderCommitIndex: commit,
	}, &raft.AppendEntriesResponse{})
}

// TestReceiptsOfTheLastSecond: a liar that speaks first after a power cut replaces nothing
// that had a receipt, however short before.
func TestReceiptsOfTheLastSecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n2"))
		given := c.pays("n2", nil, 5)
		c.Level(5)
		time.Sleep(3 * time.Second) // what was executed is saved each second
		c.Stop("n1")
		given = c.pays("n2", given, 3)
		c.Level(8)
		term := c.Nodes["n2"].Status().Term
		_, last := c.LogRange("n2")
		liar := c.Liar("n1")
		liar.AnswerQuestions(map[string]any{}) // the first that everybody asks has seen nothing
		for _, name := range []string{"n2", "n3"} {
			c.Crash(name)
		}
		for _, name := range []string{"n2", "n3"} {
			c.Start(name)
		}
		for _, name := range []string{"n2", "n3"} {
			liar.lead(name, term+1, last-3, last-2, &raft.Log{Term: term + 1, Type: raft.LogCommand, Data: []byte("instead")})
		}
		liar.Leave()
		c.goesOn(given, "n2", "n3")
	})
}

// TestTermsOfOne: a liar that raises the term of one honest voter alone does not part it
// from the others for good.
func TestTermsOfOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 5)
		c.Level(5)
		c.Stop("n3")
		liar := c.Liar("n3")
		_, last := c.LogRange("n1")
		for range 3 {
			liar.lead("n1", c.Nodes["n1"].Status().Term+1000, last, 0)
		}
		liar.Leave()
		c.goesOn(given, "n1", "n2")
	})
}

// TestLeaderTakesBack: a leader that replaces what it sent itself in the same term makes
// no voter look as if its disk had been rolled back, which bars it for good.
func TestLeaderTakesBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 5)
		c.Level(5)
		time.Sleep(time.Second)
		c.Stop("n3")
		liar := c.Liar("n3")
		term := c.Nodes["n1"].Status().Term
		_, last := c.LogRange("n1")
		for i := range 20 {
			of := term + 1
			if i >= 15 { // by then the others have saved what each has stored
				of = term
			}
			for _, name := range []string{"n1", "n2"} {
				liar.lead(name, term+1, last, 0, &raft.Log{Term: of, Type: raft.LogNoop})
			}
			time.Sleep(100 * time.Millisecond)
		}
		liar.Leave()
		c.goesOn(given, "n1", "n2")
	})
}

// TestConfigurationOfALiar: a configuration that names the right voters names each once,
// else the honest are no majority of it, and has the bytes that Raft gives it, else nobody
// signs a snapshot's label any more.
func TestConfigurationOfALiar(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(c raft.Configuration) []byte{
		"one voter five times": func(c raft.Configuration) []byte {
			return raft.EncodeConfiguration(raft.Configuration{Servers: append(c.Servers, c.Servers[2], c.Servers[2], c.Servers[2], c.Servers[2])})
		},
		"more bytes": func(c raft.Configuration) []byte { return append(raft.EncodeConfiguration(c), 0) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
				c.must(c.Lead("n1"))
				given := c.pays("n1", nil, 5)
				c.Level(5)
				time.Sleep(time.Second)
				c.Stop("n3")
				liar := c.Liar("n3")
				term := c.Nodes["n1"].Status().Term
				_, last := c.LogRange("n1")
				var first raft.Log
				c.must(c.Nodes["n1"].log.GetLog(1, &first))
				for _, name := range []string{"n1", "n2"} {
					data := change(raft.DecodeConfiguration(first.Data))
					liar.lead(name, term+1, last, last+1, &raft.Log{Term: term + 1, Type: raft.LogConfiguration, Data: data})
				}
				liar.Leave()
				c.goesOn(given, "n1", "n2")
				c.must(c.Nodes["n1"].Snapshot())
			})
		})
	}
}

// TestLongEntries: no validator takes an entry that it could not send on: with the next
// ones it would make a message that is too long for everybody.
func TestLongEntries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 5)
		c.Level(5)
		time.Sleep(time.Second)
		c.Stop("n3")
		liar := c.Liar("n3")
		term := c.Nodes["n1"].Status().Term
		for range 3 {
			_, last := c.LogRange("n1")
			liar.lead("n1", term+1, last, 0, &raft.Log{Term: term + 1, Type: raft.LogCommand, Data: make([]byte, 2<<20)})
		}
		liar.Leave()
		c.goesOn(given, "n1", "n2")
	})
}

// TestIntroducedByOne: one liar does not introduce a stranger by naming it several times.
func TestIntroducedByOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		c.Stop("n3")
		stranger := c.Validator("x", "Wuhan", 1, true)
		c.Liar("n3").AnswerQuestions(map[string]any{"height": 1 << 40, "validators": []tx.Validator{stranger, stranger}})
		c.Stop("n2") // so that n1 hears no leader, and asks around
		time.Sleep(10 * time.Second)
		c.Wire.mu.Lock()
		defer c.Wire.mu.Unlock()
		if c.Wire.admits["n1"]["x"] {
			t.Error("n1 lets a stranger in, and counts its votes and signatures")
		}
	})
}

// TestReceiptOfALiar: an honest validator hands on no receipt for what its own ledger does
// not show.
func TestReceiptOfALiar(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		time.Sleep(time.Second)
		c.Stop("n3")
		l, err := c.Wire.At("n3").Listen("submit")
		c.must(err)
		defer l.Close()
		receipt, err := (&tx.Receipt{Height: 2, Reason: tx.Accepted}).Marshal()
		c.must(err)
		go func() {
			for {
				conn, err := l.Accept()
				if err != nil {
					return
				}
				go func() { _, _ = io.Copy(io.Discard, conn) }()
				_, _ = conn.Write(append([]byte{0, 0, 0, 0, 1, 0, 0, 0, byte(len(receipt))}, receipt...))
			}
		}()
		_, last := c.LogRange("n2")
		liar := c.Liar("n3")
		liar.lead("n2", c.Nodes["n2"].Status().Term+1, last, 0)
		if got, err := c.Submit("n2", c.Sign("bank", "never", deposit(1))); err == nil && c.Nodes["n2"].Ledger().Head().Height < got[0].Height {
			t.Errorf("n2 is at height %d and says %v", c.Nodes["n2"].Ledger().Head().Height, got[0])
		}
	})
}

// TestUnreadAnswers: who does not read its answers keeps no more of them waiting than it
// may have requests unfinished.
func TestUnreadAnswers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		c.Stop("n3")
		raw := c.Sign("bank", "before", deposit(1))
		for range 100 {
			conn, err := c.Wire.At("n3").Dial(t.Context(), "n1", "submit")
			c.must(err)
			defer conn.Close()
			_, err = conn.Write(append([]byte{0, 0, 0, 1, 0, 0, byte(len(raw) >> 8), byte(len(raw))}, raw...))
			c.must(err)
		}
		time.Sleep(time.Minute)
		if n := c.Wire.Open("n1", "n3"); n > 16 {
			t.Errorf("after a minute %d answers wait", n)
		}
	})
}

// TestEntriesInMemory: a request of 4 MiB takes about as much memory, also where it is of
// empty entries, which take a byte each on the wire. The sender needs no vote for it.
func TestEntriesInMemory(t *testing.T) {
	longtest.Slow(t)
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, Found: func(f *tx.Founding) {
		f.Validators = append(f.Validators, Parties{}.Validator("n4", "Beijing", 1, false))
	}})
	c.must(c.Lead("n1"))
	c.Stop("n4")
	taken := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc >> 20
	}
	before := taken()
	conn, err := c.Wire.At("n4").Dial(t.Context(), "n1", raftStream)
	c.must(err)
	defer conn.Close()
	// AppendEntries, as MessagePack: a map whose first value is an array of 4 million maps.
	_, err = conn.Write([]byte{0, 0x81, 0xa7, 'E', 'n', 't', 'r', 'i', 'e', 's', 0xdd, 0, 0x40, 0, 0})
	for i := 0; i < 60 && err == nil; i++ {
		_, err = conn.Write(bytes.Repeat([]byte{0x80}, 64<<10))
	}
	after := taken()
	if more := after - min(after, before); more > 64 {
		t.Errorf("one unfinished request takes %d MiB", more)
	}
}

// TestDisputesOfANonVoter: a validator without a vote holds up no receipt by signing false
// hashes.
func TestDisputesOfANonVoter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, Found: func(f *tx.Founding) {
			f.Validators = append(f.Validators, Parties{}.Validator("n4", "Beijing", 1, false))
		}})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		c.Stop("n4")
		conn, err := c.Wire.At("n4").Dial(t.Context(), "n1", "report")
		c.must(err)
		defer conn.Close()
		var took time.Duration
		for i := range 10 {
			head := c.Nodes["n1"].Ledger().Head()
			for _, a := range []tx.Attestation{
				{Validator: "n4", Height: head.Height, Hash: head.Hash},
				{Validator: "n4", Height: head.Height + 1, Hash: make([]byte, 32)},
			} {
				a.Signature, err = c.Key("node/n4").Sign(tx.AttestMessage(c.Domain, &a))
				c.must(err)
				raw, err := (&tx.PeerReport{Attestation: a}).Marshal()
				c.must(err)
				_, err = conn.Write(append(listHead(1, len(raw)), raw...))
				c.must(err)
			}
			time.Sleep(10 * time.Millisecond)
			began := time.Now()
			c.pay("n1", fmt.Sprint("r", i))
			took += time.Since(began)
			c.pay("n1", fmt.Sprint("s", i))
		}
		if !slices.ContainsFunc(c.Nodes["n1"].Status().Peers, func(p consensus.PeerStatus) bool { return p.Name == "n4" && !p.Agrees }) {
			t.Error("the false hashes were not heard")
		}
		if took > 10*100*time.Millisecond {
			t.Errorf("a receipt takes %v", took/10)
		}
	})
}

// listHead begins a list of so many pieces, the first of this size.
func listHead(pieces, size int) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, uint32(pieces)), uint32(size))
}

// TestBadReports: what is no report ends its stream at once, and nothing else.
func TestBadReports(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Stop("n3")
		long, err := (&tx.PeerReport{Leader: strings.Repeat("x", 17<<10)}).Marshal()
		c.must(err)
		for name, sent := range map[string][]byte{
			"none":    listHead(0, 0),
			"many":    listHead(1<<30, 0),
			"huge":    listHead(1, 1<<30),
			"long":    append(listHead(1, len(long)), long...),
			"garbage": append(listHead(1, 2), 0xff, 0xff),
		} {
			conn, err := c.Wire.At("n3").Dial(t.Context(), "n1", "report")
			c.must(err)
			began := time.Now()
			_, _ = conn.Write(sent) // it may be cut off
			if _, err := conn.Read(make([]byte, 1)); err == nil || time.Since(began) > time.Second {
				t.Errorf("%s: %v after %v", name, err, time.Since(began))
			}
			conn.Close()
			c.pay("n1", name)
		}
	})
}

// TestCommitEndsWithTheMessage: what lies in a follower's log behind a leader's message may be of
// an earlier leader. It is not executed, however far this one has committed.
func TestCommitEndsWithTheMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.pay("n1", "r0")
		time.Sleep(time.Second)
		term := c.Nodes["n1"].Status().Term
		_, last := c.LogRange("n2")
		c.Crash("n3")
		c.Crash("n1")
		l := c.Liar("n1")
		defer l.Leave()
		l.lead("n2", term, last, last, &raft.Log{Term: term, Type: raft.LogCommand, Data: []byte("never committed")})
		for more, want := range []uint64{1, 2} {
			l.lead("n2", term, last+uint64(more), last+1)
			synctest.Wait()
			if height := c.Nodes["n2"].Ledger().Head().Height; height != want {
				t.Errorf("with %d more entries compared: height %d, want %d", more, height, want)
			}
		}
	})
}
