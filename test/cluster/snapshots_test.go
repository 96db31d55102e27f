package cluster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// newest is a validator's newest snapshot and its label.
func (c *Cluster) newest(name string) (*raft.SnapshotMeta, []byte) {
	c.t.Helper()
	all, err := c.Nodes[name].snapshots.List()
	c.must(err)
	return all[0], c.read(name, all[0].ID)
}

// installation is the request to install a snapshot under its true label.
func (l *Liar) installation(term uint64, label *raft.SnapshotMeta, size int) *raft.InstallSnapshotRequest {
	return &raft.InstallSnapshotRequest{
		RPCHeader: l.c.Header(l.Name), SnapshotVersion: 1, Term: term, LastLogIndex: label.Index, LastLogTerm: label.Term,
		Configuration: raft.EncodeConfiguration(label.Configuration), ConfigurationIndex: label.ConfigurationIndex, Size: int64(size),
	}
}

func (l *Liar) install(to string, m *raft.InstallSnapshotRequest, content io.Reader) {
	_ = l.InstallSnapshot("", raft.ServerAddress(to), m, &raft.InstallSnapshotResponse{}, content)
}

// TestSnapshotWithinTheLog: a genuine snapshot that ends within a validator's log takes
// nothing from that log: Raft would go on behind a gap, and could send nobody the entries
// before it.
func TestSnapshotWithinTheLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 5)
		c.Level(5)
		c.must(c.Nodes["n3"].Snapshot())
		c.must(c.Lead("n2")) // each office begins with entries that are no blocks
		time.Sleep(time.Second)
		c.Stop("n3")
		label, content := c.newest("n3")
		liar := c.Liar("n3")
		for _, name := range []string{"n1", "n2"} {
			_, before := c.LogRange(name)
			liar.install(name, liar.installation(c.Nodes[name].Status().Term+1, label, len(content)), bytes.NewReader(content))
			if _, last := c.LogRange(name); last < before {
				t.Fatalf("the log of %s ended at entry %d, now at %d", name, before, last)
			}
		}
		liar.Leave()
		c.goesOn(given, "n1", "n2")
	})
}

// TestSnapshotBehindTheOthers: voters that have cut an entry cannot sign a snapshot of it. The
// error gives their reason, also where the last question gets no answer in time.
func TestSnapshotBehindTheOthers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 2})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 5)
		c.Level(5)
		c.Wire.Cut("n3", "n1", "n2")
		c.pays("n1", given, 10)
		c.Level(15, "n1", "n2")
		c.must(errors.Join(c.Nodes["n1"].Snapshot(), c.Nodes["n2"].Snapshot()))
		c.Wire.Mute("raft", true)
		c.Wire.Heal()
		if err := c.Nodes["n3"].Snapshot(); err == nil || !strings.Contains(err.Error(), "n1 does not sign") {
			t.Errorf("the snapshot ends with %v", err)
		}
	})
}

// TestOldSnapshotAfterPowerCut: after a power cut the state is behind the log, which holds
// what had receipts. A genuine snapshot between the two takes the place of neither.
func TestOldSnapshotAfterPowerCut(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 5)
		c.Level(5)
		for _, name := range c.Names {
			c.must(c.Nodes[name].Snapshot())
		}
		given = c.pays("n1", given, 5)
		c.Level(10)
		time.Sleep(3 * time.Second)
		term := c.Nodes["n1"].Status().Term
		c.Stop("n3")
		label, content := c.newest("n3")
		liar := c.Liar("n3")
		for _, name := range []string{"n1", "n2"} {
			c.Crash(name)
		}
		for _, name := range []string{"n1", "n2"} {
			c.Start(name)
		}
		for _, name := range []string{"n1", "n2"} {
			liar.install(name, liar.installation(term+1, label, len(content)), bytes.NewReader(content))
		}
		liar.Leave()
		c.goesOn(given, "n1", "n2")
	})
}

// TestSnapshotVersion: nobody signs the list of peers that a snapshot of version 0 has in
// the place of its configuration.
func TestSnapshotVersion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 5)
		c.Level(5)
		time.Sleep(time.Second)
		c.must(c.Nodes["n3"].Snapshot())
		c.Stop("n3")
		label, content := c.newest("n3")
		liar := c.Liar("n3")
		for _, name := range []string{"n1", "n2"} {
			m := liar.installation(c.Nodes[name].Status().Term+1, label, len(content))
			m.SnapshotVersion, m.Peers = 0, []byte{0x91, 0xa2, 'n', '3'}
			liar.install(name, m, bytes.NewReader(content))
		}
		liar.Leave()
		c.goesOn(given, "n1", "n2")
	})
}

// TestFalseLabels: nobody signs a label that skips blocks, or names an entry that is to
// come: whoever installs such a snapshot never executes the entries between.
func TestFalseLabels(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.pays("n1", nil, 9)
		c.Level(9)
		c.must(c.Nodes["n1"].Snapshot())
		c.Stop("n3")
		newest, _ := c.newest("n1")
		for name, false := range map[string]struct{ height, index, term uint64 }{
			"skips blocks": {5, newest.Index, newest.Term},
			"is to come":   {9, 1 << 40, 0},
		} {
			hash, _, err := c.Nodes["n1"].Ledger().HashAt(false.height)
			c.must(err)
			conn, err := c.Wire.At("n3").Dial(t.Context(), "n1", "ask")
			c.must(err)
			c.must(json.NewEncoder(conn).Encode(map[string]any{"vouch": tx.Snapshot{
				Index: false.index, Term: false.term, Height: false.height, Hash: hash[:],
				Configuration: raft.EncodeConfiguration(newest.Configuration), ConfigurationIndex: newest.ConfigurationIndex,
			}}))
			var said struct{ Signature []byte }
			c.must(errors.Join(json.NewDecoder(conn).Decode(&said), conn.Close()))
			if len(said.Signature) > 0 {
				t.Errorf("n1 signs a label that %s", name)
			}
		}
	})
}

type reads func([]byte) (int, error)

func (r reads) Read(p []byte) (int, error) { return r(p) }

// given is one stream in the place of a network.
type given struct{ net.Conn }

func (g given) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) { return g.Conn, nil }
func (g given) Accept() (net.Conn, error)                                { return nil, net.ErrClosed }
func (g given) Addr() net.Addr                                           { return address("given") }

// encoded is a request to install a snapshot as it is sent.
func (l *Liar) encoded(m *raft.InstallSnapshotRequest) []byte {
	near, far := net.Pipe()
	t := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: given{near}, MaxRPCsInFlight: 1, Logger: hclog.NewNullLogger()})
	go func() { _ = t.InstallSnapshot("", "", m, &raft.InstallSnapshotResponse{}, bytes.NewReader(nil)) }()
	b := make([]byte, 64<<10)
	k, err := far.Read(b)
	l.c.must(errors.Join(err, far.Close(), t.Close()))
	return b[:k]
}

// TestSnapshotsAtOnce: what was checked of a snapshot is what Raft stores, also when its
// sender sends another one meanwhile. Else the node stops, and does not start again.
func TestSnapshotsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.pays("n1", nil, 5)
		c.Level(5)
		c.must(c.Lead("n2"))
		time.Sleep(time.Second)
		c.must(c.Nodes["n3"].Snapshot())
		c.Stop("n3")
		label, content := c.newest("n3")
		liar, term := c.Liar("n3"), c.Nodes["n1"].Status().Term+1
		line, _, _ := bytes.Cut(content, []byte("\n"))
		var head map[string]any
		c.must(json.Unmarshal(line, &head))
		head["index"] = label.Index // nobody signs that
		line, err := json.Marshal(head)
		c.must(err)
		begin := append(liar.encoded(liar.installation(term, label, len(content)+1)), line...)
		rest := append([]byte("\n"), make([]byte, len(content)-len(line)-1)...)
		for try := range 40 {
			var others []net.Conn
			for range 4 {
				conn, err := c.Wire.At("n3").Dial(t.Context(), "n1", raftStream)
				c.must(err)
				_, err = conn.Write(begin)
				c.must(err)
				others = append(others, conn)
			}
			meanwhile := sync.OnceFunc(func() {
				go func() {
					for _, conn := range others {
						for range try * 10 {
							runtime.Gosched()
						}
						_, _ = conn.Write(rest)
					}
				}()
			})
			from := bytes.NewReader(content)
			liar.install("n1", liar.installation(term, label, len(content)), reads(func(p []byte) (int, error) {
				k, err := from.Read(p)
				if err != nil {
					meanwhile()
				}
				return k, err
			}))
			for _, conn := range others {
				_ = conn.Close()
			}
			time.Sleep(50 * time.Millisecond) // a snapshot's name is its time
			if err := c.Nodes["n1"].Err(); err != nil {
				c.Crash("n1")
				t.Fatalf("n1 stops: %v; started again: %v", err, c.TryStart("n1"))
			}
		}
	})
}

// TestSnapshotThatFitsNowhere: no size passes for one that the disk has room for.
func TestSnapshotThatFitsNowhere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.pays("n1", nil, 5)
		c.Level(5)
		c.must(c.Nodes["n3"].Snapshot())
		c.Stop("n3")
		label, content := c.newest("n3")
		liar := c.Liar("n3")
		for _, size := range []int{1 << 40, -1, (1<<64 + 2) / 3} { // three times the last is 2
			sent, from := 0, bytes.NewReader(content)
			liar.install("n1", liar.installation(c.Nodes["n1"].Status().Term+1, label, size), reads(func(p []byte) (int, error) {
				k, err := from.Read(p)
				if err != nil {
					k = len(p)
				}
				if sent += k; sent > minFreeDisk/3 {
					return 0, io.ErrUnexpectedEOF
				}
				return k, nil
			}))
			if sent > minFreeDisk/3 {
				t.Errorf("a snapshot of %d bytes is taken in", size)
			}
		}
	})
}

// TestCatchesUpWithFullBlocks: what a validator has missed is more than one message may hold.
func TestCatchesUpWithFullBlocks(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 2, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Stop("n3")
		large := slices.Repeat([]tx.Operation{{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: strings.Repeat("x", 250), Amount: 1}}}}, 220)
		const blocks = 12
		for block := range blocks {
			var raws [][]byte
			for i := range 8 {
				raws = append(raws, c.Sign("bank", fmt.Sprint(block, "-", i), large...))
			}
			_, err := c.Submit("n1", raws...)
			c.must(err)
		}
		c.Start("n3")
		c.Level(blocks)
		if first, _ := c.LogRange("n3"); first != 1 {
			t.Errorf("it got a snapshot: its log begins at %d", first)
		}
	})
}
