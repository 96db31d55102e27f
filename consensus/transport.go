package consensus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"carbonledger/consensus/internal/raftcommit"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
	"golang.org/x/time/rate"
)

// Names of the streams between validators.
const (
	raftStream   = "raft"
	submitStream = "submit"
	reportStream = "report"
	askStream    = "ask"
)

// rpcTimeout bounds one message of Raft; for snapshots Raft multiplies it by
// their size.
const rpcTimeout = 10 * time.Second

// transport is Raft's own transport over our streams, with these changes.
//
// What others send passes the gate (gate.go), which knows from whom it is: each of
// their streams has a transport of its own. An answer counts as the gate would count it.
//
// Heartbeats are answered on Raft's main loop like every other message:
// SetHeartbeatHandler, whose fast path lets replicas commit different values
// (hashicorp/raft#695), does nothing. Snapshots are sent no faster than
// the limit, because heartbeats share the connection.
//
// A node that has yielded (stall.go) sends no heartbeats, entries or requests for votes.
//
// Messages are not pipelined, so AppendEntries below sees every one.
//
// Its streams end with hangUp; Raft would wait at its end for those that carry a
// snapshot.
type transport struct {
	*raft.NetworkTransport
	n      *Node
	limit  *rate.Limiter
	ctx    context.Context
	hangUp context.CancelFunc

	followers followers
	commits   *raftcommit.Notifier

	mu sync.Mutex
	// trips are how long the last heartbeat to each peer took.
	trips map[raft.ServerAddress]time.Duration
}

func newTransport(n *Node) *transport {
	ctx, cancel := context.WithCancel(context.Background())
	t := &transport{
		ctx: ctx, hangUp: cancel, n: n, trips: map[raft.ServerAddress]time.Duration{},
		NetworkTransport: newNetworkTransport(&n.cfg, &dialer{newOneStream(n.cfg.Name, nil), n.cfg.Network, ctx}),
		limit:            rate.NewLimiter(rate.Limit(n.cfg.SnapshotBytesPerSecond), 256<<10),
	}
	t.commits = raftcommit.New(t.NetworkTransport.AppendEntries)
	return t
}

func newNetworkTransport(c *Config, s raft.StreamLayer) *raft.NetworkTransport {
	return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: s, MaxPool: 3, MaxRPCsInFlight: 1, Timeout: rpcTimeout, Logger: newRaftLogger(c.Logger),
	})
}

// Consumer is what the gate lets through.
func (t *transport) Consumer() <-chan raft.RPC { return t.n.gate.passed }

// SetHeartbeatHandler ignores the fast path, as raft.Transport allows.
func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries sends entries in as many messages as their bytes need. Raft bounds only their
// number: were that small enough for full blocks, a validator would catch up slowly with small ones.
func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	for part, rest := *args, args.Entries; ; {
		n := atOnce(rest)
		part.Entries, rest, *resp = rest[:n], rest[n:], raft.AppendEntriesResponse{}
		if err := t.appendPart(id, target, &part, resp); err != nil || !resp.Success || len(rest) == 0 {
			return err
		}
		part.PrevLogEntry, part.PrevLogTerm = part.Entries[n-1].Index, part.Entries[n-1].Term
	}
}

// atOnce is how many of the first entries are sent or executed together: the bytes of seven full
// blocks, which make a message below maxRequestBytes.
func atOnce(entries []*raft.Log) int {
	size := 0
	for i, e := range entries {
		if size += len(e.Data); i > 0 && size > 7*tx.MaxBlockBytes {
			return i
		}
	}
	return len(entries)
}

// appendPart counts an answer only as far as its sender may say it.
func (t *transport) appendPart(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if t.n.stall.yielded.Load() {
		return stalledError{}
	}
	began := time.Now()
	err := t.NetworkTransport.AppendEntries(id, target, args, resp)
	if t.followers.appended(target, args, resp, err); err != nil {
		return err
	}
	if resp.Success {
		t.commits.Acknowledged(id, target, args)
	}
	if len(args.Entries) == 0 {
		t.mu.Lock()
		t.trips[target] = time.Since(began)
		t.mu.Unlock()
	}
	return t.answered(id, target, args.Term, resp.Term)
}

// roundTrip is the time to the farthest voter and back.
func (t *transport) roundTrip() (longest time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, v := range t.n.voters() {
		longest = max(longest, t.trips[raft.ServerAddress(v.Name)])
	}
	return longest
}

// RequestVote is as appendPart.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if t.n.stall.yielded.Load() {
		return stalledError{}
	}
	if err := t.NetworkTransport.RequestVote(id, target, args, resp); err != nil {
		return err
	}
	return t.answered(id, target, args.Term, resp.Term)
}

// RequestPreVote is as appendPart.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if t.n.stall.yielded.Load() {
		return stalledError{}
	}
	if err := t.NetworkTransport.RequestPreVote(id, target, args, resp); err != nil {
		return err
	}
	return t.answered(id, target, args.Term, resp.Term)
}

// InstallSnapshot sends a snapshot within the rate limit, unless the follower has its last entry already. That is so
// after a lost reply, and a follower of an earlier release would refuse the snapshot for ever.
func (t *transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	if t.n.stall.yielded.Load() {
		return stalledError{}
	}
	defer t.followers.sending(target, args)()
	name := t.n.snapshotName()
	var has answer
	if t.n.ask(t.ctx, string(target), question{Entry: args.LastLogIndex}, &has) == nil && has.Term == args.LastLogTerm {
		*resp = raft.InstallSnapshotResponse{Term: args.Term, Success: true}
		// Raft does not back off after a success, and would spin on a follower that goes on to refuse entries.
		select {
		case <-t.ctx.Done():
		case <-time.After(t.n.cfg.Timing.Lease / 4):
		}
		return nil
	}
	if err := t.NetworkTransport.InstallSnapshot(id, target, args, resp, &limitedReader{t.ctx, data, t.limit}); err != nil {
		t.n.transferFailed(t.ctx, string(target), name)
		return err
	}
	t.n.refusals.overcome(string(target))
	return t.answered(id, target, args.Term, resp.Term)
}

// answered refuses an answer that would end this node's office or candidacy with a
// higher term, from whom has no vote or in a term that nobody knows.
func (t *transport) answered(id raft.ServerID, from raft.ServerAddress, asked, term uint64) error {
	if term <= asked {
		return nil
	}
	err := t.n.believes(string(from), term)
	if !t.n.votes(string(from), id) {
		err = fmt.Errorf("%s has no vote, and answers with the higher term %d", from, term)
	}
	if err != nil {
		t.n.gate.refuse(string(from), err)
	}
	return err
}

// serveRaft hands the messages of one stream to the gate. An honest peer has a stream for
// entries, one for heartbeats, one for commits, one for votes and one for a snapshot.
func (n *Node) serveRaft(ctx context.Context, conn net.Conn) {
	from := conn.RemoteAddr().String()
	end, ok := n.streams.Take(from)
	if !ok {
		n.gate.refuse(from, fmt.Errorf("%s has %d streams open to Raft already", from, maxUnfinished))
		conn.Close()
		return
	}
	defer end()
	c := &inbound{Conn: conn, closed: make(chan struct{})}
	t := newNetworkTransport(&n.cfg, newOneStream(n.cfg.Name, c))
	defer func() { _, _ = c.Close(), t.Close() }()
	for {
		select {
		case rpc := <-t.Consumer():
			if m, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok {
				c.expect(m.Size)
			}
			if !n.gate.pass(ctx, from, rpc) {
				return
			}
		case <-c.closed:
			return
		case <-ctx.Done():
			return
		}
	}
}

type limitedReader struct {
	ctx   context.Context
	from  io.Reader
	limit *rate.Limiter
}

func (r *limitedReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p[:min(len(p), r.limit.Burst())])
	if n > 0 {
		if e := r.limit.WaitN(r.ctx, n); e != nil && err == nil {
			err = e
		}
	}
	return n, err
}

// dialer lets Raft dial peers by name. Its streams end with its context.
type dialer struct {
	*oneStream
	network Network
	ctx     context.Context
}

func (d *dialer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(d.ctx, timeout)
	defer cancel()
	c, err := d.network.Dial(ctx, string(to), raftStream)
	if err != nil {
		return nil, err
	}
	return &tiedConn{c, context.AfterFunc(d.ctx, func() { _ = c.Close() })}, nil
}

type tiedConn struct {
	net.Conn
	untie func() bool
}

// Write gives up on a peer that reads no more, such as one that has refused a snapshot. Raft's own
// deadline grows with the snapshot, to hours.
func (c *tiedConn) Write(b []byte) (int, error) {
	_ = c.SetWriteDeadline(time.Now().Add(rpcTimeout))
	return c.Conn.Write(b)
}

func (c *tiedConn) Close() error {
	c.untie()
	return c.Conn.Close()
}

// oneStream gives a transport a single stream of a peer's, or none.
type oneStream struct {
	name   raft.ServerAddress
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newOneStream(name string, c net.Conn) *oneStream {
	s := &oneStream{name: raft.ServerAddress(name), conns: make(chan net.Conn, 1), closed: make(chan struct{})}
	if c != nil {
		s.conns <- c
	}
	return s
}

func (s *oneStream) Accept() (net.Conn, error) {
	select {
	case c := <-s.conns:
		return c, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

func (s *oneStream) Close() error   { s.once.Do(func() { close(s.closed) }); return nil }
func (s *oneStream) Addr() net.Addr { return nodeAddr(s.name) }

func (s *oneStream) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	return nil, errors.New("consensus: this transport does not dial")
}

// nodeAddr is a validator's name as a net.Addr.
type nodeAddr string

func (a nodeAddr) Network() string { return "consensus" }
func (a nodeAddr) String() string  { return string(a) }
