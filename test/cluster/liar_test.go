package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// lies is everything that one validator may say to another's Raft to change its term, its
// log, its state, its snapshots or its office. The liar has seen the log and the snapshots.
func (l *Liar) lies(to string, as raft.RPCHeader, term uint64) {
	c := l.c
	at, id := raft.ServerAddress(to), raft.ServerID(c.Header(to).ID)
	first, last := c.LogRange(to)
	garbage := func(index uint64, kind raft.LogType, data []byte) *raft.Log {
		return &raft.Log{Index: index, Term: term, Type: kind, Data: data}
	}
	entries := func(from uint64, more ...*raft.Log) {
		var before raft.Log
		if from > first && c.Nodes[to].log.GetLog(from-1, &before) != nil {
			c.t.Errorf("entry %d of %s is gone", from-1, to)
		}
		_ = l.AppendEntries(id, at, &raft.AppendEntriesRequest{
			RPCHeader: as, Term: term, PrevLogEntry: before.Index, PrevLogTerm: before.Term, Entries: more, LeaderCommitIndex: last + 10,
		}, &raft.AppendEntriesResponse{})
	}
	alone := raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{{ID: raft.ServerID(as.ID), Address: raft.ServerAddress(as.Addr)}}})
	entries(last + 1)
	entries(last, garbage(last, raft.LogCommand, []byte("instead")))
	entries(last-2, garbage(last-2, raft.LogNoop, nil), garbage(last-1, raft.LogNoop, nil))
	entries(last+1, garbage(last+1, raft.LogConfiguration, alone))
	entries(last+1, garbage(last+1, raft.LogConfiguration, []byte("none")))
	entries(last+1, garbage(last+9, raft.LogCommand, nil))
	entries(last+1, garbage(last+1, 99, nil))
	_ = l.RequestPreVote(id, at, &raft.RequestPreVoteRequest{RPCHeader: as, Term: term, LastLogIndex: last + 99, LastLogTerm: term}, &raft.RequestPreVoteResponse{})
	for _, transfer := range []bool{false, true} {
		_ = l.RequestVote(id, at, &raft.RequestVoteRequest{
			RPCHeader: as, Term: term, LastLogIndex: last + 99, LastLogTerm: term, LeadershipTransfer: transfer,
		}, &raft.RequestVoteResponse{})
	}
	_ = l.TimeoutNow(id, at, &raft.TimeoutNowRequest{RPCHeader: as}, &raft.TimeoutNowResponse{})
	for _, content := range [][]byte{[]byte("nothing"), c.snapshotOf(to)} {
		for _, index := range []uint64{1, last, last + 1000} {
			_ = l.InstallSnapshot(id, at, &raft.InstallSnapshotRequest{
				RPCHeader: as, SnapshotVersion: 1, Term: term, LastLogIndex: index, LastLogTerm: min(term, 1),
				Configuration: alone, ConfigurationIndex: 1, Size: int64(len(content)),
			}, &raft.InstallSnapshotResponse{}, bytes.NewReader(content))
		}
	}
}

// snapshotOf is the content of a node's newest snapshot.
func (c *Cluster) snapshotOf(name string) []byte {
	_, content := c.newest(name)
	return content
}

func (c *Cluster) read(name, snapshot string) []byte {
	_, content, err := c.Nodes[name].snapshots.Open(snapshot)
	c.must(err)
	b, err := io.ReadAll(content)
	c.must(errors.Join(err, content.Close()))
	return b
}

// TestNonVoterIsNotHeard: a validator without a vote, which every stream is open to,
// changes nothing by what it asks and by what it answers, now or after a restart.
func TestNonVoterIsNotHeard(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, Found: func(f *tx.Founding) {
			f.Validators = append(f.Validators, Parties{}.Validator("n4", "Beijing", 1, false))
		}})
		c.Stop("n4")
		voters := []string{"n1", "n2", "n3"}
		leader := c.Leader()
		var last tx.Receipt
		for i := range 12 {
			last = c.pay(leader, fmt.Sprint("r", i))
		}
		time.Sleep(time.Second) // all catch up: nobody signs an entry that is cut off
		for _, name := range voters {
			c.must(c.Nodes[name].Snapshot())
		}
		last = c.pay(leader, "deposit")
		height, hash := c.Level(last.Height, voters...)
		time.Sleep(time.Second)
		term, before := c.Nodes[leader].Status().Term, map[string][]byte{}
		for _, name := range voters {
			before[name] = c.Remains(name)
		}
		unchanged := func(when string) {
			t.Helper()
			for _, name := range voters {
				if h := c.Nodes[name].Ledger().Head(); h.Height != height || tx.ID(h.Hash) != hash {
					t.Errorf("%s: %s is at height %d, was at %d", when, name, h.Height, height)
				}
				if s := c.Nodes[name].Status(); s.Term != term || s.Leader != leader || !s.Serving {
					t.Errorf("%s: %s is in term %d under %q, was in %d under %s: %s", when, name, s.Term, s.Leader, term, leader, s.Problem)
				}
				if !bytes.Equal(c.Remains(name), before[name]) {
					t.Errorf("%s: the log or the snapshots of %s are others", when, name)
				}
			}
		}
		liar := c.Liar("n4")
		for _, term := range []uint64{1, term, term + 1, term + 500, math.MaxUint64} {
			liar.Answer(func(command any) any {
				switch command.(type) {
				case *raft.AppendEntriesRequest:
					return &raft.AppendEntriesResponse{Term: term, LastLog: math.MaxUint64 - 1, Success: true}
				case *raft.InstallSnapshotRequest:
					return &raft.InstallSnapshotResponse{Term: term, Success: true}
				}
				return &raft.RequestVoteResponse{Term: term, Granted: true}
			})
			time.Sleep(time.Second)
			for _, name := range voters {
				for _, as := range []string{"n4", leader} {
					liar.lies(name, c.Header(as), term)
				}
			}
			unchanged(fmt.Sprintf("lies in term %d", term))
		}
		for _, name := range voters {
			c.Crash(name)
		}
		for _, name := range voters {
			c.Start(name)
		}
		leader = c.Leader(voters...)
		if s := c.Nodes[leader].Status(); s.Term > term+20 {
			t.Errorf("after a restart %s leads in term %d, it was %d", leader, s.Term, term)
		}
		for i, name := range voters {
			if again := c.pay(name, "deposit"); again.Height != last.Height {
				t.Errorf("%s has the deposit at height %d, it was %d", name, again.Height, last.Height)
			}
			c.pay(name, fmt.Sprint("after", i))
		}
		c.Level(height+3, voters...)
	})
}

// TestVoterUndoesNothing: a voter that lies undoes no receipt that was given before, and
// without it the register goes on at once, after a power cut too.
func TestVoterUndoesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		var given []tx.Receipt
		for i := range 20 {
			if i == 12 {
				time.Sleep(time.Second) // all catch up: nobody signs an entry that is cut off
				for _, name := range c.Names {
					c.must(c.Nodes[name].Snapshot())
				}
			}
			given = append(given, c.pay("n1", fmt.Sprint("r", i)))
		}
		c.Level(20)
		time.Sleep(time.Second)
		term := c.Nodes["n1"].Status().Term
		c.Stop("n3")
		liar := c.Liar("n3")
		for _, term := range []uint64{1, term, term + 1, term + 900, math.MaxUint64} {
			for _, name := range []string{"n1", "n2"} {
				liar.lies(name, c.Header("n3"), term)
			}
		}
		for _, name := range []string{"n1", "n2"} {
			if err := c.Nodes[name].Err(); err != nil {
				t.Errorf("%s stopped: %v", name, err)
			}
			c.Crash(name)
		}
		liar.Leave()
		began := time.Now()
		for _, name := range []string{"n1", "n2"} {
			c.Start(name)
		}
		c.pay("n2", "after")
		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("the first receipt came after %v", took)
		}
		for i, r := range given {
			if again := c.pay("n1", fmt.Sprint("r", i)); again.Height != r.Height {
				t.Errorf("transaction %d stands at height %d, its receipt said %d", i, again.Height, r.Height)
			}
		}
	})
}

// TestClockOfALiar: a leader that stamps its blocks 40 years ahead moves ledger time by ten
// seconds at most, and is not heard any more.
func TestClockOfALiar(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		time.Sleep(time.Second)
		r := c.dishonestLeader()
		began := time.Now()
		head := c.Nodes["n1"].Ledger().Head()
		for i := range 30 {
			block := tx.Block{
				Proposer: "n3", Stamp: tx.Instant(time.Now().AddDate(40, 0, 0).UnixMilli()), AppliedHeight: head.Height, AppliedHash: head.Hash,
			}
			raw, err := block.Marshal()
			c.must(err)
			if f := r.Apply(raw, 0); i == 0 && errors.Is(f.Error(), raft.ErrNotLeader) {
				t.Fatal("the liar does not lead")
			}
		}
		receipt := c.pay("n2", "after")
		if took := time.Since(began); took > 10*consensus.LoopbackTiming.Lease {
			t.Errorf("the next receipt came after %v", took)
		}
		if ahead := time.Until(time.UnixMilli(int64(receipt.Time))); ahead > 10*time.Second {
			t.Errorf("ledger time is %v ahead", ahead)
		}
		if s := c.Nodes["n1"].Status(); !strings.Contains(s.Problem, "n3") {
			t.Errorf("status does not name the liar: %q", s.Problem)
		}
	})
}

// TestMemoryOfALiar: "I have seen your start number 2^40" bars nobody; a directory that was
// rolled back is found out beside the same liar.
func TestMemoryOfALiar(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 5, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		time.Sleep(2 * time.Second) // what was heard is saved
		c.Stop("n1")
		stored := map[string]uint64{"start": 1 << 40, "run": 1, "term": 1 << 40, "entry": 1 << 40, "entry_term": 1 << 40, "office": 1 << 40}
		seen := map[string]any{"validator": "n2", "height": 9, "stored": stored, "term": 1 << 40, "index": 1 << 40, "office": 1 << 40, "boot": 1 << 40, "run": 1}
		c.Liar("n1").AnswerQuestions( // the first that everybody asks
			map[string]any{"seen": seen})
		honest := []string{"n2", "n3", "n4", "n5"}
		for i, name := range honest {
			c.Crash(name)
			c.Start(name)
			away := honest[(i+1)%4] // so that the vote of each is needed
			c.Stop(away)
			among := slices.DeleteFunc(slices.Clone(honest), func(n string) bool { return n == away })
			c.Level(c.pay(c.Leader(among...), fmt.Sprint("with-", name)).Height, among...)
			c.Start(away)
			c.Level(1, honest...)
		}
		old := c.Nodes["n2"].FS.CrashClone(vfs.CrashCloneCfg{})
		c.Crash("n2")
		c.Start("n2")
		c.Level(c.pay("n3", "later").Height, honest...)
		time.Sleep(time.Second)
		c.Stop("n2")
		c.Nodes["n2"].FS = old
		c.Start("n2")
		select {
		case <-c.Nodes["n2"].Done():
			if err := c.Nodes["n2"].Err(); !errors.Is(err, consensus.ErrLostMemory) {
				t.Errorf("it stops with %v", err)
			}
		case <-time.After(time.Minute):
			t.Errorf("a directory that was rolled back takes part: %+v", c.Nodes["n2"].Status())
		}
	})
}

// TestGreedyPeer: of one peer at most 16 requests are read at a time, each of 4 MiB at
// most, and none for longer than ten seconds.
func TestGreedyPeer(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, test := range []struct {
		stream string
		// begin is the beginning of a request, more what may follow for ever.
		begin, more []byte
		hold        int
	}{
		{"submit", []byte{0, 0, 64, 0}, append([]byte{0, 0, 0x80, 0}, make([]byte, 0x8000)...), 3 << 20},
		{"forward", []byte{0, 0, 64, 0}, append([]byte{0, 0, 0x80, 0}, make([]byte, 0x8000)...), 3 << 20},
		{"append", []byte{0, 0x40, 0, 0}, make([]byte, 64<<10), 3 << 20},
		{"ask", []byte(`{"seen":"`), bytes.Repeat([]byte("a"), 4<<10), 32 << 10},
		// AppendEntries, as MessagePack: a map whose first value has 1 GiB.
		{raftStream, []byte{0, 0x81, 0xa4, 'A', 'd', 'd', 'r', 0xc6, 0x40, 0, 0, 0}, make([]byte, 64<<10), 3 << 20},
	} {
		t.Run(test.stream, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
				c.must(c.Lead("n1"))
				c.Level(c.pay("n1", "before").Height)
				c.Stop("n3")
				var held, open atomic.Int64
				send := func(most int) (sent int) {
					conn, err := c.Wire.At("n3").Dial(t.Context(), "n1", test.stream)
					c.must(err)
					defer conn.Close()
					for piece := test.begin; err == nil && sent < most; piece = test.more {
						var k int
						k, err = conn.Write(piece)
						sent += k
					}
					if err == nil {
						held.Add(1)
						_, _ = io.Copy(io.Discard, conn) // and then it says nothing more
						held.Add(-1)
					}
					return sent
				}
				if sent := send(64 << 20); sent > 4<<20+128<<10 { // what is read ahead is thrown away
					t.Errorf("%d MiB of one request were read", sent>>20)
				}
				for range 100 {
					open.Add(1)
					go func() { defer open.Add(-1); send(test.hold) }()
				}
				time.Sleep(time.Second)
				if n := held.Load(); n > 16 || n == 0 {
					t.Errorf("%d requests are being read", n)
				}
				c.pay("n2", "beside")
				time.Sleep(25 * time.Second)
				if n := open.Load(); n > 0 {
					t.Errorf("after 26 s %d requests are open", n)
				}
				c.pay("n2", "after")
			})
		})
	}
}
