package consensus

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"carbonledger/consensus/internal/raftcommit"
	"carbonledger/consensus/internal/streampool"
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
	// Earlier releases do not serve these two.
	appendStream  = "append"
	forwardStream = "forward"
)

// maxAppendEntries bounds the entries of one request. atOnce bounds their bytes.
const maxAppendEntries = 32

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
// A failed request for entries is repeated here (retry.go).
//
// Entries for a follower that keeps up go through our own pipeline (pipeline.go), whose frames are filtered too.
//
// Its streams end with hangUp; Raft would wait at its end for those that carry a
// snapshot.
type transport struct {
	*raft.NetworkTransport
	cfg         *Config
	life        *lifecycle
	stall       *stall
	raft        *raftHandle
	persisted   *persistedState
	history     *localHistory
	validators  *validatorSet
	asker       *asker
	refusals    *snapshotRefusals
	followers   *followers
	agreement   *agreement
	snapshotter *snapshotter
	filter      *messageFilter

	limit  *rate.Limiter
	ctx    context.Context
	hangUp context.CancelFunc

	commits *raftcommit.Notifier
	// pipelines has the current *pipeline of each raft.ServerAddress.
	pipelines sync.Map
	// demoted has the raft.ServerID of each voter whose vote this node has taken, until its higher term is believed once.
	demoted sync.Map

	raftStreams, appendStreams, forwardStreams *streampool.Pool

	mu sync.Mutex
	// trips are how long the last heartbeat to each peer took.
	trips map[raft.ServerAddress]time.Duration
}

// connect creates the library's transport and the pools of streams. It completes a transport whose parts are set.
func (t *transport) connect() {
	t.ctx, t.hangUp = context.WithCancel(context.Background())
	t.trips = map[raft.ServerAddress]time.Duration{}
	t.limit = rate.NewLimiter(rate.Limit(t.cfg.SnapshotBytesPerSecond), 256<<10)
	t.NetworkTransport = newNetworkTransport(t.cfg, &dialer{newOneStream(t.cfg.Name, nil), t})
	t.commits = raftcommit.New(t.sendNotice, t.raft.serversIn)
	t.raftStreams = t.newPool(raftStream)
	t.appendStreams = t.newPool(appendStream)
	t.forwardStreams = t.newPool(forwardStream)
}

// spareStreams for forwarding are opened ahead of need.
const spareStreams = 4

// prepareStreams opens the streams that the next election and its winner need, because each takes a round trip. On a
// follower it closes Raft's own spare streams: Raft would not notice that a peer has restarted since, and does not
// repeat a request for a vote.
func (t *transport) prepareStreams() {
	follows := t.raft.State() == raft.Follower
	if follows {
		t.CloseStreams()
	}
	for _, s := range t.raft.otherVoters() {
		peer := string(s.Address)
		if peer != t.raft.leader() && t.agreement.silence(peer) > t.cfg.Timing.Lease {
			continue
		}
		t.forwardStreams.Fill(t.ctx, peer, spareStreams)
		if follows && t.validators.isVoter() {
			t.raftStreams.Fill(t.ctx, peer, 2)
			t.appendStreams.Fill(t.ctx, peer, 1)
		}
	}
}

func (t *transport) newPool(stream string) *streampool.Pool {
	return streampool.New(func(ctx context.Context, peer string) (net.Conn, error) {
		conn, err := t.cfg.dial(ctx, peer, stream)
		if err != nil {
			return nil, err
		}
		return bindToContext(t.ctx, conn), nil
	}, t.cfg.Timing.Lease/4)
}

func newNetworkTransport(c *Config, s raft.StreamLayer) *raft.NetworkTransport {
	return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: s, MaxPool: 3, MaxRPCsInFlight: 1, Timeout: rpcTimeout, Logger: newRaftLogger(c.Logger),
	})
}

// Consumer is what the gate lets through.
func (t *transport) Consumer() <-chan raft.RPC { return t.filter.toRaft }

// SetHeartbeatHandler ignores the fast path, as raft.Transport allows.
func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries sends entries in as many messages as their bytes need. Raft bounds only their
// number: were that small enough for full blocks, a validator would catch up slowly with small ones.
func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if isHeartbeat(args) {
		return t.appendPart(id, target, args, resp)
	}
	for _, part := range splitAppend(args) {
		if err := t.newRetry(id, target, args.RPCHeader, args.Term).send(*part, resp); err != nil || !resp.Success {
			return err
		}
	}
	return nil
}

// splitAppend divides a request into one or more that each fit a message.
func splitAppend(args *raft.AppendEntriesRequest) []*raft.AppendEntriesRequest {
	n := batchSize(args.Entries)
	if n == len(args.Entries) {
		return []*raft.AppendEntriesRequest{args}
	}
	first, rest := *args, *args
	first.Entries, rest.Entries = args.Entries[:n], args.Entries[n:]
	rest.PrevLogEntry, rest.PrevLogTerm = args.Entries[n-1].Index, args.Entries[n-1].Term
	return append([]*raft.AppendEntriesRequest{&first}, splitAppend(&rest)...)
}

// batchSize is how many of the first entries are sent or executed together: the bytes of seven full
// blocks, which make a message below maxRequestBytes.
func batchSize(entries []*raft.Log) int {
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
	if t.silenced() {
		return errStalled
	}
	if t.termOver(args) {
		return raft.ErrLeadershipLost
	}
	began := time.Now()
	err := t.NetworkTransport.AppendEntries(id, target, args, resp)
	if t.appended(id, target, args, resp, err); err != nil {
		return err
	}
	if len(args.Entries) == 0 {
		t.mu.Lock()
		t.trips[target] = time.Since(began)
		t.mu.Unlock()
	}
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// silenced reports whether this node has yielded (stall.go) or failed. It then sends no heartbeats, entries or requests
// for votes, so that the others replace it even if its handover fails.
func (t *transport) silenced() bool { return t.stall.yielded.Load() || t.life.failure() != nil }

// termOver reports whether a request's term is over here. Raft's sender may then have read it from a log that another
// leader has rewritten, and a follower would take that for a protocol violation.
func (t *transport) termOver(m *raft.AppendEntriesRequest) bool {
	return t.persisted.stored().Term != m.Term
}

// appended records the outcome of a request to append entries.
func (t *transport) appended(id raft.ServerID, to raft.ServerAddress, m *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse, err error) {
	if t.followers.appended(to, m, r, err); err == nil && r.Success && r.Term <= m.Term {
		t.commits.Acknowledged(id, to, m)
	}
}

// roundTrip is the time to the farthest voter and back.
func (t *transport) roundTrip() (longest time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, v := range t.validators.voters() {
		longest = max(longest, t.trips[raft.ServerAddress(v.Name)])
	}
	return longest
}

// RequestVote is as appendPart.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if t.silenced() {
		return errStalled
	}
	if err := t.NetworkTransport.RequestVote(id, target, args, resp); err != nil {
		return err
	}
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// RequestPreVote is as appendPart.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if t.silenced() {
		return errStalled
	}
	if err := t.NetworkTransport.RequestPreVote(id, target, args, resp); err != nil {
		return err
	}
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// InstallSnapshot sends a snapshot within the rate limit, unless the follower has its last entry already. That is so
// after a lost reply, and a follower of an earlier release would refuse the snapshot for ever.
func (t *transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	if t.silenced() {
		return errStalled
	}
	sent := t.followers.sending(target, args)
	defer sent()
	name := t.history.snapshotName()
	var has answer
	if t.asker.ask(t.ctx, string(target), question{Entry: args.LastLogIndex}, &has) == nil && has.Term == args.LastLogTerm {
		*resp = raft.InstallSnapshotResponse{Term: args.Term, Success: true}
		// Raft does not back off after a success, and would spin on a follower that goes on to refuse entries.
		pause(t.ctx, t.cfg.Timing.Lease/4)
		return nil
	}
	if err := t.NetworkTransport.InstallSnapshot(id, target, args, resp, &limitedReader{t.ctx, data, t.limit}); err != nil {
		t.snapshotter.transferFailed(t.ctx, string(target), name)
		sent() // neither the log nor the snapshot is kept while the follower is away
		if snapshot, ok := data.(io.Closer); ok {
			_ = snapshot.Close() // Raft closes it again
		}
		t.newRetry(id, target, args.RPCHeader, args.Term).awaitFollower() // so that Raft counts one failure
		return err
	}
	t.refusals.clearPeer(string(target))
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// checkReplyTerm refuses an answer that would end this node's office or candidacy with a
// higher term, from whom has no vote or in a term that nobody knows.
func (t *transport) checkReplyTerm(id raft.ServerID, from raft.ServerAddress, requestTerm, replyTerm uint64) error {
	if replyTerm <= requestTerm {
		return nil
	}
	err := t.filter.checkTerm(string(from), replyTerm)
	if !t.validators.hasVote(string(from), id) {
		// It may have entered that term just before it lost its vote, and would never follow this one.
		if _, ok := t.demoted.LoadAndDelete(id); ok && err == nil {
			t.life.run(func(ctx context.Context) { t.filter.campaign(ctx, replyTerm, t.raft.leads) })
		}
		err = fmt.Errorf("%s has no vote, and answers with the higher term %d", from, replyTerm)
	}
	if err != nil {
		t.filter.refuse(string(from), err)
	}
	return err
}
