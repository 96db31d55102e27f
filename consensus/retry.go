package consensus

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// retry repeats a leader's failed AppendEntries request to one follower. After a failure Raft would back off for up to
// ten seconds, even if the follower is back sooner. It does not back off if the transport's call blocks instead.
//
// To the follower a repetition is a duplicated message, which Raft tolerates. The entries are still the leader's,
// because a leader never rewrites its log, and no request is sent once the term is over.
type retry struct {
	t      *transport
	id     raft.ServerID
	target raft.ServerAddress
	// heartbeat probes the follower, so that large requests are sent only to one that answers.
	heartbeat raft.AppendEntriesRequest
	// pause is the wait before the latest probe. It doubles with each probe, up to a quarter of a lease.
	pause time.Duration
}

func (t *transport) newRetry(id raft.ServerID, target raft.ServerAddress, header raft.RPCHeader, term uint64) *retry {
	return &retry{t: t, id: id, target: target, heartbeat: raft.AppendEntriesRequest{RPCHeader: header, Term: term}}
}

// awaitFollower probes the follower with heartbeats until it answers, and then returns true. It returns false once Raft
// no longer replicates to the follower, or the transport has hung up.
func (r *retry) awaitFollower() bool {
	for {
		r.pause = min(max(2*r.pause, 5*time.Millisecond), r.t.cfg.Timing.Lease/4)
		r.t.agreement.awaitReconnect(r.t.ctx, string(r.target), r.pause)
		if r.t.ctx.Err() != nil || !r.stillReplicating() {
			return false
		}
		if r.t.appendPart(r.id, r.target, &r.heartbeat, new(raft.AppendEntriesResponse)) == nil {
			return true
		}
	}
}

// stillReplicating reports whether Raft still replicates to the follower: this node leads in the request's term, and
// the follower is in its configuration.
func (r *retry) stillReplicating() bool {
	member := slices.ContainsFunc(r.t.raft.serversIn(r.heartbeat.Term), func(s raft.Server) bool { return s.ID == r.id })
	return member && r.t.raft.State() == raft.Leader
}

// send repeats a request until the follower replies, and stores the reply in resp. It returns an error only if Raft no
// longer replicates to the follower, or the transport has hung up.
func (r *retry) send(request raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	for {
		*resp = raft.AppendEntriesResponse{}
		err := r.t.appendPart(r.id, r.target, &request, resp)
		if err == nil || !r.awaitFollower() {
			return err
		}
		// The follower's filter needs the current commit index to accept an old block or a configuration. After a
		// restart, Raft's commit index can be lower than what this node has executed.
		request.LeaderCommitIndex = max(r.t.raft.CommitIndex(), r.t.persisted.stored().Executed)
	}
}

// isHeartbeat reports whether a request comes from Raft's heartbeat loop. Such a request needs no retry, because that
// loop backs off for half a lease at most.
func isHeartbeat(m *raft.AppendEntriesRequest) bool {
	return m.PrevLogEntry == 0 && len(m.Entries) == 0
}
