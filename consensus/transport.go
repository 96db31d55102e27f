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
	// appendStream carries pipelined entries, and forwardStream forwarded transactions. Earlier releases serve neither.
	appendStream  = "append"
	forwardStream = "forward"
)

// maxAppendEntries is the maximum number of entries in one AppendEntries request. batchSize bounds their bytes.
const maxAppendEntries = 32

// rpcTimeout is the I/O timeout of one Raft request. For a snapshot, Raft scales it by the size.
const rpcTimeout = 10 * time.Second

// transport is the raft.Transport of a node. It wraps the library's NetworkTransport, runs it over the streams between
// validators, and changes the following.
//
// Incoming requests pass the message filter (filter.go). The terms in replies are checked by the same rules.
//
// Heartbeats are answered on Raft's main loop like every other message, because the library's fast path lets replicas
// commit different values (hashicorp/raft#695). Snapshots are rate-limited, because heartbeats share the connection.
//
// A failed AppendEntries request is repeated without Raft noticing (retry.go).
//
// Entries for a follower that keeps up go through our own pipeline (pipeline.go), whose frames are filtered too.
//
// closeOutgoing closes all outgoing streams. Otherwise Raft's shutdown would wait for a snapshot transfer to end.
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

	// limit bounds the bytes per second of all outgoing snapshots together.
	limit *rate.Limiter
	// ctx is cancelled by closeOutgoing, which closes the outgoing streams.
	ctx           context.Context
	closeOutgoing context.CancelFunc

	commits *raftcommit.Notifier
	// pipelines maps a follower's raft.ServerAddress to its open *pipeline.
	pipelines sync.Map
	// demoted is the set of the raft.ServerIDs that this node has demoted or removed as the leader. The first higher
	// term in a reply from such a former voter makes this node campaign above that term, and deletes the ID.
	demoted sync.Map

	raftStreams, appendStreams, forwardStreams *streampool.Pool

	// mu guards roundTrips.
	mu sync.Mutex
	// roundTrips holds, for each peer, the round-trip time of the last heartbeat or other request without entries.
	roundTrips map[raft.ServerAddress]time.Duration
}

// connect creates the library's NetworkTransport, the commit notifier and the stream pools. It must be called once,
// after the fields that point to other parts are set. It opens no stream.
func (t *transport) connect() {
	t.ctx, t.closeOutgoing = context.WithCancel(context.Background())
	t.roundTrips = map[raft.ServerAddress]time.Duration{}
	t.limit = rate.NewLimiter(rate.Limit(t.cfg.SnapshotBytesPerSecond), 256<<10)
	t.NetworkTransport = newNetworkTransport(t.cfg, &dialer{newOneStream(t.cfg.Name, nil), t})
	t.commits = raftcommit.New(t.sendNotice, t.raft.serversIn)
	t.raftStreams = t.newPool(raftStream)
	t.appendStreams = t.newPool(appendStream)
	t.forwardStreams = t.newPool(forwardStream)
}

// spareStreams is the number of idle streams for forwarding transactions that are kept open to each reachable voter.
const spareStreams = 4

// prepareStreams opens in advance the streams that the next election and its winner need, because opening one takes a
// round trip. On a follower it also closes the library's pooled streams: Raft would not notice that a peer has
// restarted since it used them, and does not repeat a failed vote request.
func (t *transport) prepareStreams() {
	follows := t.raft.State() == raft.Follower
	if follows {
		t.CloseStreams()
	}
	for _, s := range t.raft.otherVoters() {
		peer := string(s.Address)
		if peer != t.raft.leader() && t.agreement.sinceLastReport(peer) > t.cfg.Timing.Lease {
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

// Consumer returns the channel from which Raft reads the requests that have passed the message filter.
func (t *transport) Consumer() <-chan raft.RPC { return t.filter.toRaft }

// SetHeartbeatHandler does nothing, as raft.Transport allows, so heartbeats go through Raft's main loop. The library's
// fast path lets replicas commit different values (hashicorp/raft#695).
func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries sends a request to a follower, split into as many messages as its size requires, and retries each
// message except a heartbeat. Raft bounds only the number of entries: a bound low enough for full blocks would make
// catching up on small blocks slow.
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

// splitAppend divides an AppendEntries request into consecutive requests that each stay below maxRequestBytes.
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

// batchSize returns how many of the leading entries are sent or executed together. Their data totals at most seven full
// blocks, which keeps a message below maxRequestBytes. The first entry always counts.
func batchSize(entries []*raft.Log) int {
	size := 0
	for i, e := range entries {
		if size += len(e.Data); i > 0 && size > 7*tx.MaxBlockBytes {
			return i
		}
	}
	return len(entries)
}

// appendPart sends one AppendEntries message, without retrying, and records the outcome. It sends nothing if the
// request's term is over, or if this node has failed or has yielded because it is stalled. It also returns an error if
// the reply has a higher term that Raft must not act on.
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
		t.roundTrips[target] = time.Since(began)
		t.mu.Unlock()
	}
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// silenced reports whether this node has failed, or has yielded because it is stalled (stall.go). It then sends no
// heartbeats, entries or vote requests, so that the others replace it even if its leadership transfer fails.
func (t *transport) silenced() bool { return t.stall.yielded.Load() || t.life.failure() != nil }

// termOver reports whether this node has left the term of its own outgoing request. Raft may then have read the
// request's entries from a log that another leader has rewritten, and a follower would treat them as a protocol
// violation.
func (t *transport) termOver(m *raft.AppendEntriesRequest) bool {
	return t.persisted.stored().Term != m.Term
}

// appended records the outcome of an AppendEntries request in the follower's progress, and passes an acknowledgement on
// to the commit notifier.
func (t *transport) appended(id raft.ServerID, to raft.ServerAddress, m *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse, err error) {
	if t.followers.appended(to, m, r, err); err == nil && r.Success && r.Term <= m.Term {
		t.commits.Acknowledged(id, to, m)
	}
}

// roundTrip returns the longest of the voters' latest heartbeat round-trip times, or 0 if none has been measured.
func (t *transport) roundTrip() (longest time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, v := range t.validators.voters() {
		longest = max(longest, t.roundTrips[raft.ServerAddress(v.Name)])
	}
	return longest
}

// RequestVote sends a vote request, unless this node has failed or has yielded because it is stalled. It returns an
// error if the reply has a higher term that Raft must not act on.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if t.silenced() {
		return errStalled
	}
	if err := t.NetworkTransport.RequestVote(id, target, args, resp); err != nil {
		return err
	}
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// RequestPreVote sends a pre-vote request, unless this node has failed or has yielded because it is stalled. It returns
// an error if the reply has a higher term that Raft must not act on.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if t.silenced() {
		return errStalled
	}
	if err := t.NetworkTransport.RequestPreVote(id, target, args, resp); err != nil {
		return err
	}
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// InstallSnapshot sends a snapshot within the rate limit. If the follower already has the snapshot's last entry, as
// after a lost reply, it sends nothing and reports success: a follower of an earlier release would refuse that snapshot
// every time. After a failed transfer it blocks until the follower answers again, or Raft no longer replicates to it.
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
		t.newRetry(id, target, args.RPCHeader, args.Term).awaitFollower() // so that Raft backs off for only one failure
		return err
	}
	t.refusals.clearPeer(string(target))
	return t.checkReplyTerm(id, target, args.Term, resp.Term)
}

// checkReplyTerm returns an error if a reply's term is higher than the request's and must not end this node's
// leadership or candidacy. That is the case if the peer is not a voter, or the term is impossibly high.
func (t *transport) checkReplyTerm(id raft.ServerID, from raft.ServerAddress, requestTerm, replyTerm uint64) error {
	if replyTerm <= requestTerm {
		return nil
	}
	err := t.filter.checkTerm(string(from), replyTerm)
	if !t.validators.hasVote(string(from), id) {
		// A former voter may have entered that term just before it lost its vote, and would never follow a leader of a
		// lower term. So this node campaigns above that term, once.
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
