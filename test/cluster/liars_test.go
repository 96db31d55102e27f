package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"carbonledger/consensus"
	"carbonledger/consensus/raftlog"
	"carbonledger/consensus/snapshots"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Liar is a validator that runs another program than ours: under its own name it says to
// the others whatever a test lets it say.
type Liar struct {
	Name string
	*raft.NetworkTransport
	c       *Cluster
	ctx     context.Context
	end     context.CancelFunc
	answers atomic.Pointer[func(command any) any]
}

// raftStream is the name of the streams to Raft.
var raftStream = consensus.IntroducedStreams()[0]

// Liar takes the place of a validator that does not run.
func (c *Cluster) Liar(name string) *Liar {
	c.t.Helper()
	l, err := c.Wire.At(name).Listen(raftStream)
	c.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	liar := &Liar{Name: name, c: c, ctx: ctx, end: cancel, NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: dialer{l, c.Wire.At(name), ctx}, MaxRPCsInFlight: 1, Timeout: 5 * time.Second, Logger: hclog.NewNullLogger(),
	})}
	c.t.Cleanup(liar.Leave)
	return liar
}

// Leave cuts the liar off.
func (l *Liar) Leave() {
	l.end()
	l.CloseStreams()
	if err := l.Close(); err != nil {
		l.c.t.Error(err)
	}
	l.c.Wire.Leave(l.Name)
}

type dialer struct {
	net.Listener
	network consensus.Network
	ctx     context.Context
}

func (d dialer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(d.ctx, timeout)
	defer cancel()
	return d.network.Dial(ctx, string(to), raftStream)
}

// Header is a validator's in Raft's messages.
func (c *Cluster) Header(name string) raft.RPCHeader {
	inc := Incarnation(name, c.Nodes[name].Generation)
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: fmt.Appendf(nil, "%s#%x", name, inc[:8]), Addr: []byte(name)}
}

// Answer lets the liar answer everything that is asked of its Raft, from now on so.
func (l *Liar) Answer(with func(command any) any) {
	if l.answers.Swap(&with) != nil {
		return
	}
	go func() {
		for {
			select {
			case rpc := <-l.Consumer():
				if rpc.Reader != nil {
					_, _ = io.Copy(io.Discard, rpc.Reader)
				}
				rpc.Respond((*l.answers.Load())(rpc.Command), nil)
			case <-l.ctx.Done():
				return
			}
		}
	}()
}

// AnswerQuestions lets the liar answer every question of another validator's with the
// same words.
func (l *Liar) AnswerQuestions(with any) {
	listener, err := l.c.Wire.At(l.Name).Listen("ask")
	l.c.must(err)
	l.c.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				var question any
				if json.NewDecoder(conn).Decode(&question) == nil {
					_ = json.NewEncoder(conn).Encode(with)
				}
			}()
		}
	}()
}

// RunRaft lets the liar take part in Raft as a voter does that executes nothing, on the
// disk of the node in whose place it is.
func (l *Liar) RunRaft() *raft.Raft {
	c, n := l.c, l.c.Nodes[l.Name]
	log, err := raftlog.Open("raftlog", raftlog.Options{FS: n.FS})
	c.must(err)
	kept, err := snapshots.Open(n.FS, "snapshots")
	c.must(err)
	for _, name := range c.Names { // without a lasting stream, it would seem to be reset after each request
		if name != l.Name && c.Nodes[name].Up {
			_, err := c.Wire.At(l.Name).Dial(l.ctx, name, raftStream)
			c.must(err)
		}
	}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(c.Header(l.Name).ID)
	lease := consensus.LoopbackTiming.Lease
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = lease, lease, lease
	config.CommitTimeout, config.MaxAppendEntries = consensus.LoopbackTiming.Commit, 7
	config.SnapshotInterval, config.SnapshotThreshold = 24*time.Hour, 1<<62
	config.NoSnapshotRestoreOnStart, config.NoLegacyTelemetry = true, true
	config.Logger = hclog.NewNullLogger()
	r, err := raft.NewRaft(config, deaf{}, log, log, kept, l.NetworkTransport)
	c.must(err)
	c.t.Cleanup(func() {
		if err := errors.Join(r.Shutdown().Error(), log.Close()); err != nil {
			c.t.Error(err)
		}
	})
	return r
}

// deaf executes nothing.
type deaf struct{}

func (deaf) Apply(*raft.Log) any                 { return nil }
func (deaf) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.New("no snapshot") }
func (deaf) Restore(from io.ReadCloser) error    { return from.Close() }

// Remains is all that Raft has left on a validator's disk, but for its term: the log and
// the snapshots.
func (c *Cluster) Remains(name string) []byte {
	var all bytes.Buffer
	first, last := c.LogRange(name)
	for i := first; i <= last && i > 0; i++ {
		var e raft.Log
		c.must(c.Nodes[name].log.GetLog(i, &e))
		fmt.Fprintln(&all, e.Index, e.Term, e.Type, string(e.Data))
	}
	snapshots, err := c.Nodes[name].snapshots.List()
	c.must(err)
	for _, s := range snapshots {
		fmt.Fprintf(&all, "%+v %x\n", *s, c.read(name, s.ID))
	}
	return all.Bytes()
}
