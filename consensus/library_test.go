package consensus

import (
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

// TestLibraryHabits checks each behaviour of hashicorp/raft that we rely on and that none of its interfaces promises.
// If a row fails after an upgrade, review the code that it names before you change the row. Add a row whenever new code
// relies on such a behaviour. library_rig_test.go describes the rig and its events.
func TestLibraryHabits(t *testing.T) {
	for _, h := range libraryHabits {
		t.Run(h.name, func(t *testing.T) {
			defer func() {
				if t.Failed() {
					t.Logf("hashicorp/raft no longer behaves like this: %s\nReview: %s", h.habit, h.usedBy)
				}
			}()
			synctest.Test(t, func(t *testing.T) {
				// Raft's timers keep the bubble's clock running, so synctest would not notice a check that hangs.
				watchdog := time.AfterFunc(5*time.Minute, func() { panic(t.Name() + " hangs; review " + h.usedBy) })
				defer watchdog.Stop()
				h.check(newRaftRig(t))
			})
		})
	}
}

var libraryHabits = []struct {
	name, habit, usedBy string
	check               func(r *raftRig)
}{
	// The stable store.
	{
		name:   "missing key",
		habit:  `An error with the text "not found" means that the stable store has no such key.`,
		usedBy: "raftlog.errNotFound; isNotFound in persisted.go",
		check: func(r *raftRig) {
			must(r.t, r.store.SetUint64([]byte("CurrentTerm"), 0)) // the rig reports 0 as missing
			r.start()
			r.want(r.grants(rigVote(2)), "refused the first vote")
		},
	},
	{
		name:   "term is stored first",
		habit:  `A new term is stored under "CurrentTerm" before CurrentTerm shows it, and before any entry of that term.`,
		usedBy: "watchedlog.go, finality.go; storedTerm in persisted.go",
		check: func(r *raftRig) {
			r.start()
			release := r.hold("set CurrentTerm 2")
			r.post(rigAppend(2, 1, 1, 1), nil)
			r.want(r.CurrentTerm() == 1, "a follower shows its term before it is stored")
			release()
			r.wantEvents("set CurrentTerm 2, store 2/2", "set", "store")

			r.forget()
			release = r.hold("set CurrentTerm 3")
			r.timeoutNow()
			r.want(r.CurrentTerm() == 2, "a candidate shows its term before it is stored")
			r.wantEvents("", "vote")
			release()
			r.wantEvents("set CurrentTerm 3, store 3/3", "set CurrentTerm", "store")
		},
	},
	{
		name: "vote is two writes",
		habit: `A vote is SetUint64("LastVoteTerm"), directly followed by Set("LastVoteCand"), on the main loop. ` +
			`It is granted only after both.`,
		usedBy: "watchedlog.go, which stores both in one write",
		check: func(r *raftRig) {
			r.start()
			release := r.hold("set LastVoteCand")
			vote := r.post(rigVote(2), nil)
			other := r.post(rigAppend(1, 0, 0, 0), nil)
			r.want(len(vote) == 0 && len(other) == 0, "answered a request while the vote was being stored")
			release()
			r.want((<-vote).Response.(*raft.RequestVoteResponse).Granted, "refused the vote")
			r.wantEvents(`set CurrentTerm 2, set LastVoteTerm 2, set LastVoteCand "c"`, "")

			r.fail("set LastVoteCand")
			r.want(!r.grants(rigVote(3)), "granted a vote that was not stored")
		},
	},
	{
		name:   "own vote is two writes",
		habit:  "A candidate stores its own vote in the same way, and does not lead before that. It may ask others earlier.",
		usedBy: "watchedlog.go",
		check: func(r *raftRig) {
			r.start()
			release := r.hold("set LastVoteCand")
			r.timeoutNow()
			r.want(r.State() == raft.Candidate, "%v before its vote is stored", r.State())
			release()
			r.wantEvents(`set CurrentTerm 2, set LastVoteTerm 2, set LastVoteCand "a", store 2/2`, "set", "store")
		},
	},

	// The leader's log.
	{
		name:   "leader syncs before it sends",
		habit:  "A leader sends an entry only after StoreLogs has returned, and after LastIndex covers it.",
		usedBy: "raftcommit, which counts the leader's copy (the model's fault sendsUnsynced); current.go",
		check: func(r *raftRig) {
			r.lead()
			r.hold("send b [3]")
			r.hold("send c [3]")
			release := r.hold("store 3")
			r.Apply(nil, 0)
			r.pass(rigLease / 2)
			r.wantEvents("store 3/2", "store 3", "send b [3]", "send c [3]")
			r.want(r.LastIndex() == 2, "LastIndex covers an entry that is not synced")
			release()
			sent := r.seen("send b [3]", "send c [3]")
			r.want(len(sent) == 2, "sent the entry %d times, want 2", len(sent))
			for _, e := range sent {
				r.want(e.lastIndex == 3, "%s while LastIndex was %d", e.text, e.lastIndex)
			}
		},
	},
	{
		name:   "first entry is a no-op",
		habit:  "A new leader's first entry is a no-op. The state machine sees neither it nor a barrier, and only batches.",
		usedBy: "current.go; fsm.go; appliedEarlierTerms in status.go",
		check: func(r *raftRig) {
			r.lead()
			var first raft.Log
			must(r.t, r.store.GetLog(2, &first))
			r.want(first.Type == raft.LogNoop && first.Term == 2, "the first entry is %+v", first)
			r.want(r.CommitIndex() == 2, "the commit index is %d, want 2", r.CommitIndex())
			must(r.t, r.Barrier(0).Error(), r.Apply(nil, 0).Error())
			r.wantEvents("apply 1, apply 4", "apply") // entry 1 is the configuration
		},
	},
	{
		name:   "configuration waits for a commit",
		habit:  "A leader changes the configuration only after it has committed an entry of its term, and its last change.",
		usedBy: "raftcommit and its model; current.go",
		check: func(r *raftRig) {
			r.start()
			r.mustAccept(rigNotice(1, 1, 1)) // the first configuration is committed
			release := r.hold("send")
			r.awaitState(raft.Leader)
			r.DemoteVoter("c", 0, rigLease/2)
			r.wantEvents("store 2/2", "store")
			release()
			r.hold("send")
			r.DemoteVoter("c", 0, rigLease/2)
			r.AddVoter("c", "c", 0, rigLease/2)
			r.wantEvents("store 2/2, store 3/2", "store")
		},
	},
	{
		name: "configuration is published late",
		habit: "GetConfiguration shows a change only after its entry is stored, so the entry can be sent first. " +
			"It shows it before the commit and before the next entry is stored, and does not wait for the main loop.",
		usedBy: "lastCommand in raftcommit; serversIn in raft.go; handover.go",
		check: func(r *raftRig) {
			r.lead()
			servers := func() int { return len(r.GetConfiguration().Configuration().Servers) }
			r.hold("send")
			release := r.hold("store 3")
			r.hold("store 4")
			r.RemoveServer("c", 0, 0)
			r.Apply(nil, 0)
			synctest.Wait()
			r.want(servers() == 3, "published before it is stored")
			release()
			r.wantEvents("store 3/2, store 4/2", "store 3", "store 4")
			r.want(servers() == 2 && r.CommitIndex() == 2, "%d servers at commit index %d", servers(), r.CommitIndex())
		},
	},
	{
		name:   "refused means unwritten",
		habit:  "Apply returns ErrNotLeader or ErrLeadershipTransferInProgress only for an entry that it has not stored.",
		usedBy: "outcomeOfRaftError in proposer.go",
		check: func(r *raftRig) {
			r.start()
			err := r.Apply(nil, 0).Error()
			r.want(errors.Is(err, raft.ErrNotLeader), "on a follower: %v", err)
			r.wantEvents("", "store")

			r.awaitState(raft.Leader)
			r.hold("send")
			stored := r.Apply(nil, 0)
			synctest.Wait()
			r.LeadershipTransfer() // it waits for the held requests
			synctest.Wait()
			err = r.Apply(nil, 0).Error()
			r.want(errors.Is(err, raft.ErrLeadershipTransferInProgress), "during a transfer: %v", err)
			r.mustAccept(rigAppend(3, 0, 0, 0))
			r.want(errors.Is(stored.Error(), raft.ErrLeadershipLost), "for a stored entry: %v", stored.Error())
			r.wantEvents("store 2/2, store 3/2", "store")
		},
	},

	// Replication.
	{
		name: "heartbeats are separate",
		habit: "A heartbeat has no entries, PrevLogEntry 0 and LeaderCommitIndex 0, and no other request has that form. " +
			"Heartbeats go on while the leader's main loop is blocked.",
		usedBy: "retry.go; record in raftcommit; watchdog.go",
		check: func(r *raftRig) {
			r.lead()
			r.hold("send") // the rig names a request by its form, so this would block heartbeats of another form
			r.hold("store")
			r.Apply(nil, 0)
			r.pass(rigLease / 2)
			r.forget()
			r.pass(2 * rigLease)
			beats := len(r.seen("heartbeat b"))
			r.want(beats >= 9 && beats <= 20, "%d heartbeats in two leases, want five to ten in each", beats)

			r = newRaftRig(r.t)
			r.hold("heartbeat")
			r.lead()
			r.pass(rigLease / 2)
			r.want(len(r.seen("heartbeat b")) == 1 && r.CommitIndex() == 2, "replication has the form of a heartbeat")
		},
	},
	{
		name:   "failure backs off",
		habit:  "After failed appends the sender pauses for up to 10.24 s, although heartbeats succeed.",
		usedBy: "retry.go, which exists to avoid this pause",
		check: func(r *raftRig) {
			r.lead()
			r.fail("send b")
			r.pass(45 * time.Second)
			tries := r.seen("send b")
			gap := tries[len(tries)-1].at.Sub(tries[len(tries)-2].at)
			r.want(gap > 10*time.Second && gap < 11*time.Second, "the last pause was %v", gap)
		},
	},
	{
		name:   "heartbeats hardly back off",
		habit:  "After failed heartbeats the sender pauses for half a lease at most, plus the usual interval.",
		usedBy: "isHeartbeat in retry.go, which leaves heartbeats to Raft",
		check: func(r *raftRig) {
			r.lead()
			r.fail("heartbeat b")
			r.pass(15 * time.Second)
			tries := r.seen("heartbeat b")
			gap := tries[len(tries)-1].at.Sub(tries[len(tries)-2].at)
			r.want(gap <= rigLease/2+rigLease/5, "the last pause was %v", gap)
		},
	},
	{
		name:   "blocking does not back off",
		habit:  "An append that blocks and then succeeds causes no pause, and delays neither heartbeats nor other followers.",
		usedBy: "retry.go",
		check: func(r *raftRig) {
			r.lead()
			release := r.hold("send b")
			r.pass(15 * time.Second)
			r.forget()
			r.Apply(nil, 0)
			r.wantEvents("send c [3], apply 3", "send", "apply")
			r.pass(rigLease / 2)
			r.want(len(r.seen("heartbeat b")) >= 2, "the heartbeats to the follower have stopped")
			release()
			r.wantEvents("send b [3]", "send b [3]") // no time has passed
		},
	},
	{
		name:   "commit timer",
		habit:  "An idle leader repeats its commit index every one to two CommitTimeouts, in the form of a commit notice.",
		usedBy: "raftcommit, which does not repeat a lost notice",
		check: func(r *raftRig) {
			r.lead()
			r.forget()
			r.pass(2 * r.raftConfig().CommitTimeout)
			sent := r.seen("send b []")
			r.want(len(sent) > 0, "the commit index was not sent")
			m := sent[0].request.(raft.AppendEntriesRequest)
			r.want(m.PrevLogEntry == 2 && m.PrevLogTerm == 2 && m.LeaderCommitIndex == 2, "sent %+v", m)
			r.want(string(m.ID) == "a" && string(m.Addr) == "a", "the header is %+v", m.RPCHeader)
		},
	},
	{
		name: "pipeline",
		habit: "Raft reads a pipeline's results from Consumer alone, and ignores the returned future. After an error " +
			"it closes the pipeline once, sends a single request, and asks for a pipeline again.",
		usedBy: "pipeline.go",
		check: func(r *raftRig) {
			r.pipelined = true
			r.lead()
			r.forget()
			r.Apply(nil, 0)
			r.wantEvents("pipe b [3]", "pipe b", "send b")
			r.wantEvents("apply 3", "apply")

			r.fail("pipe b [4]")
			r.Apply(nil, 0)
			r.pass(rigLease / 2)
			r.wantEvents("pipe b [4], close b, send b [4], open b", "pipe b [4]", "close b", "send b", "open b")
		},
	},
	{
		name:   "missing entry means snapshot",
		habit:  "A leader sends its snapshot when the log lacks a follower's next entry, and goes on after it without a pause.",
		usedBy: "InstallSnapshot in transport.go; deletableUpTo in watchedlog.go; handledElsewhere in config.go",
		check: func(r *raftRig) {
			r.lead()
			release := r.hold("send b")
			r.pass(rigLease / 2)
			must(r.t, r.Apply(nil, 0).Error(), r.Apply(nil, 0).Error(), r.Snapshot().Error(), r.Apply(nil, 0).Error())
			r.wantEvents("delete 1-4", "delete")
			r.forget()
			release()
			r.wantEvents("install b, send b [5]", "install b", "send b")
			r.wantLogged(slog.LevelDebug, "failed to get log")
		},
	},

	// The follower.
	{
		name:   "heartbeats reach the main loop",
		habit:  "Without a heartbeat handler, the network transport passes a heartbeat to Consumer. The main loop answers it.",
		usedBy: "SetHeartbeatHandler in transport.go; serveRaft in filter_streams.go (ADR 001)",
		check: func(r *raftRig) {
			network, conn := r.listen()
			r.sendHeartbeat(conn)
			rpc := <-network.Consumer()
			r.start()
			release := r.hold("store")
			r.post(rigAppend(2, 1, 1, 1), nil)
			reply := r.post(rpc.Command, nil)
			r.want(len(reply) == 0, "answered a heartbeat during a write")
			release()
			r.want((<-reply).Response.(*raft.AppendEntriesResponse).Success, "refused the heartbeat")
		},
	},
	{
		name:   "notice is checked",
		habit:  "A follower commits on an empty append only if it has synced the previous entry and has entered no later term.",
		usedBy: "raftcommit (the model's faults comparesIndex and acceptsLate)",
		check: func(r *raftRig) {
			r.start()
			r.want(!r.accepts(rigNotice(2, 2, 2)), "accepted a notice for a missing entry")
			release := r.hold("store")
			stored := r.post(rigAppend(2, 1, 1, 2), nil)
			r.post(rigNotice(2, 2, 2), nil)
			r.want(len(stored) == 0 && r.CommitIndex() == 0, "acknowledged or committed an entry before it was synced")
			release()
			r.want(r.CommitIndex() == 2, "the commit index is %d, want 2", r.CommitIndex())
			r.want(!r.accepts(rigNotice(3, 3, 3)), "accepted a notice for an entry of another term")
			r.want(!r.accepts(rigNotice(2, 3, 2)), "accepted a notice of an earlier term")
			r.mustAccept(rigNotice(3, 1, 1))
			r.want(r.CommitIndex() == 2 && r.LastIndex() == 3, "a late notice changed the commit index or the log")
			r.wantEvents("apply 1, apply 2", "apply")
		},
	},
	{
		name:   "commit exceeds what was compared",
		habit:  "A follower commits up to min(LeaderCommitIndex, its last index), also beyond what the request has compared.",
		usedBy: "check in filter.go, which lowers LeaderCommitIndex",
		check: func(r *raftRig) {
			r.start()
			r.mustAccept(rigAppend(2, 1, 1, 2))
			m := rigAppend(3, 1, 1, 0)
			m.LeaderCommitIndex = 9
			r.mustAccept(m)
			r.want(r.CommitIndex() == 3, "the commit index is %d, want 3", r.CommitIndex())
		},
	},
	{
		name:   "previous entry 0",
		habit:  "PrevLogEntry 0 skips the comparison, whatever the index of the first entry.",
		usedBy: "check in filter.go; skipCompacted in history.go",
		check: func(r *raftRig) {
			r.start()
			r.install(5, 2)
			r.mustAccept(rigAppend(2, 5, 2, 1))
			m := rigAppend(2, 5, 2, 2)
			r.want(!r.accepts(m), "compared an entry that is only in the snapshot")
			m.PrevLogEntry, m.PrevLogTerm = 0, 0
			r.mustAccept(m)
			r.wantEvents("store 6/2, store 7/2", "store")
		},
	},
	{
		name:   "only conflicts are replaced",
		habit:  "A follower skips entries whose term matches, and deletes its log from the first one whose term differs.",
		usedBy: "checkReplacement in filter.go; finality.go; deletableUpTo in watchedlog.go",
		check: func(r *raftRig) {
			r.start()
			r.mustAccept(rigAppend(2, 1, 1, 3))
			r.forget()
			r.mustAccept(rigAppend(2, 1, 1, 1))
			r.mustAccept(rigAppend(3, 2, 2, 1))
			r.wantEvents("delete 3-4, store 3/3", "delete", "store")
		},
	},
	{
		name: "stale tail after a snapshot",
		habit: "A snapshot empties a monotonic log, but Raft remembers the old end and refuses the next entry " +
			"(hashicorp/raft#697). It accepts that entry if it finds one of another term in its place.",
		usedBy: "coverStaleTail in history.go, which can go once this is fixed; IsMonotonic in raftlog",
		check: func(r *raftRig) {
			r.start()
			r.mustAccept(rigAppend(2, 1, 1, 7))
			r.install(5, 3)
			r.wantEvents("restore, delete 1-8", "restore", "delete")
			r.want(r.LastIndex() == 8, "LastIndex is %d, want the stale 8", r.LastIndex())
			m := rigAppend(3, 5, 3, 1)
			m.PrevLogEntry, m.PrevLogTerm = 0, 0
			r.want(!r.accepts(m), "accepted the entry after the snapshot")
			must(r.t, r.store.StoreLog(&raft.Log{Index: 6, Type: raft.LogNoop}))
			r.mustAccept(m)
			r.want(r.LastIndex() == 6, "LastIndex is %d, want 6", r.LastIndex())
		},
	},
	{
		name: "restart replays from the snapshot",
		habit: "With NoSnapshotRestoreOnStart, Raft takes the newest snapshot for applied. It knows no commit index at " +
			"a start, and later applies every entry after the snapshot again.",
		usedBy: "restoreAtStart and errReplaying in fsm.go; appliedEarlierTerms in status.go",
		check: func(r *raftRig) {
			r.start()
			r.mustAccept(rigAppend(2, 1, 1, 3))
			r.mustAccept(rigNotice(2, 2, 2))
			must(r.t, r.Snapshot().Error())
			r.mustAccept(rigNotice(2, 4, 2))
			r.start()
			r.want(r.CommitIndex() == 0, "the commit index is %d after a start", r.CommitIndex())
			r.mustAccept(rigNotice(2, 4, 2))
			r.wantEvents("apply 3, apply 4", "apply", "restore")
		},
	},

	// Elections.
	{
		name:   "pre-vote",
		habit:  "Raft finds pre-vote by a type assertion on the transport. A failed pre-vote leaves the term alone.",
		usedBy: "transport.go, which embeds the network transport (ADR 001); failover.go",
		check: func(r *raftRig) {
			_, offered := any(new(transport)).(raft.WithPreVote)
			r.want(offered, "the product's transport offers no pre-vote")
			r.fail("pre-vote")
			r.start()
			r.pass(5 * rigLease)
			r.want(r.State() == raft.Candidate && len(r.seen("pre-vote b 2")) > 1, "no repeated pre-vote")
			r.wantEvents("", "set", "vote")
		},
	},
	{
		name: "TimeoutNow skips the pre-vote",
		habit: "TimeoutNow makes a follower stand at once, without a pre-vote, and mark its requests as a transfer. " +
			"The request needs only the protocol version: Raft checks neither its sender nor a term.",
		usedBy: "handover.go; campaign and check in filter.go",
		check: func(r *raftRig) {
			r.start()
			r.mustAccept(rigAppend(2, 0, 0, 0))
			r.timeoutNow()
			r.wantEvents("vote b 3", "vote b", "pre-vote")
			r.want(r.seen("vote b")[0].request.(raft.RequestVoteRequest).LeadershipTransfer, "not marked as a transfer")
			r.want(r.State() == raft.Leader, "the state is %v", r.State())
		},
	},
	{
		name:   "transfer overrides a known leader",
		habit:  "A voter that knows a leader, or is one, grants only a request that is marked as a transfer.",
		usedBy: "handover.go, failover.go",
		check: func(r *raftRig) {
			onlyTransfer := func(term uint64) {
				m := rigVote(term)
				r.want(!r.grants(m) && r.CurrentTerm() < term, "a %v obeyed an ordinary request", r.State())
				m.LeadershipTransfer = true
				r.want(r.grants(m), "a %v refused a transfer", r.State())
			}
			r.lead()
			onlyTransfer(3)
			r.mustAccept(rigAppend(4, 0, 0, 0))
			onlyTransfer(5)
		},
	},
	{
		name: "TimeoutNow does not restart a candidate",
		habit: "TimeoutNow starts no election on a candidate. After it, an append of the current term no longer makes " +
			"that candidate a follower.",
		usedBy: "campaign in filter.go, which must send the append first",
		check: func(r *raftRig) {
			r.fail("pre-vote")
			r.start()
			r.awaitState(raft.Candidate)
			r.timeoutNow()
			r.anonymousAppend()
			r.want(r.State() == raft.Candidate, "the state is %v", r.State())
			r.wantEvents("", "vote")
		},
	},
	{
		name: "empty append ends a candidacy",
		habit: "An empty append of the current term without a leader's address makes a pre-vote candidate a follower " +
			"that knows no leader. TimeoutNow then starts an election.",
		usedBy: "campaign in filter.go",
		check: func(r *raftRig) {
			r.fail("pre-vote")
			r.start()
			r.awaitState(raft.Candidate)
			r.anonymousAppend()
			r.want(r.State() == raft.Follower && r.Leader() == "", "a %v with leader %q", r.State(), r.Leader())
			r.timeoutNow()
			r.wantEvents("vote b 2", "vote b")
		},
	},
	{
		name:   "empty append and TimeoutNow depose a leader",
		habit:  "The same append makes a leader of that term a follower. TimeoutNow makes a leader stand again.",
		usedBy: "campaign in filter.go, where a win just before these requests costs another election",
		check: func(r *raftRig) {
			r.lead()
			r.timeoutNow()
			r.want(r.State() == raft.Leader && r.CurrentTerm() == 3, "a %v in term %d", r.State(), r.CurrentTerm())
			r.anonymousAppend()
			r.want(r.State() == raft.Follower && r.CurrentTerm() == 3, "a %v in term %d", r.State(), r.CurrentTerm())
		},
	},
	{
		name: "last contact",
		habit: "LastContact is zero after a start. It moves with each accepted append or snapshot, each newly granted " +
			"vote, and the end of leadership. It does not move with a refusal, a pre-vote or a repeated vote.",
		usedBy: "failover.go",
		check: func(r *raftRig) {
			moves := func(what string, want bool, do func()) {
				r.pass(time.Millisecond)
				do()
				r.want(r.LastContact().Equal(time.Now()) == want, "%s: moved is %v", what, !want)
			}
			r.start()
			moves("pre-vote", false, func() {
				m := &raft.RequestPreVoteRequest{RPCHeader: rigHeader("c"), Term: 2, LastLogIndex: 1, LastLogTerm: 1}
				r.want(r.call(m, nil).(*raft.RequestPreVoteResponse).Granted, "refused the pre-vote")
			})
			moves("vote", true, func() { r.grants(rigVote(2)) })
			moves("repeated vote", false, func() { r.want(r.grants(rigVote(2)), "refused the repeated vote") })
			moves("heartbeat", true, func() { r.mustAccept(rigAppend(3, 0, 0, 0)) })
			moves("entry", true, func() { r.mustAccept(rigAppend(3, 1, 1, 1)) })
			moves("refused append", false, func() { r.accepts(rigAppend(3, 9, 3, 1)) })
			moves("refused vote", false, func() { r.grants(rigVote(4)) })
			moves("append without a leader", true, r.anonymousAppend)
			moves("snapshot", true, func() { r.install(5, 3) })
			moves("election", false, r.timeoutNow)
			moves("end of leadership", true, func() { r.accepts(rigAppend(5, 9, 5, 1)) })
			r.start()
			r.want(r.LastContact().IsZero(), "LastContact is %v after a start", r.LastContact())
		},
	},
	{
		name: "leader observations",
		habit: "An observer's filter gets a LeaderObservation at each change of the known leader, also to none, once " +
			"Leader shows it. The observer needs no channel.",
		usedBy: "leaderChanges in raft.go",
		check: func(r *raftRig) {
			r.start()
			observed := make(chan raft.ServerID, 100)
			r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
				if change, ok := o.Data.(raft.LeaderObservation); ok && change.LeaderAddr == o.Raft.Leader() {
					observed <- change.LeaderID
				}
				return false
			}))
			want := func(want ...raft.ServerID) {
				r.t.Helper()
				var got []raft.ServerID
				for len(observed) > 0 {
					got = append(got, <-observed)
				}
				r.want(slices.Equal(got, want), "observed the leaders %q, want %q", got, want)
			}
			r.mustAccept(rigAppend(2, 0, 0, 0))
			r.mustAccept(rigAppend(2, 0, 0, 0))
			want("b")
			r.mustAccept(rigAppend(3, 0, 0, 0)) // the same leader in a new term
			want("", "b")
			r.awaitState(raft.Leader)
			want("", "a")
			r.fail("heartbeat", "send", "pre-vote")
			r.pass(3 * rigLease)
			want("")
		},
	},
	{
		name:   "leadership ends before the term",
		habit:  "State stops showing Leader before a later term is stored, and so before CurrentTerm shows that term.",
		usedBy: "answer in current.go; stillReplicating in retry.go",
		check: func(r *raftRig) {
			vote := rigVote(5)
			vote.LeadershipTransfer = true
			r.start()
			for _, request := range []any{rigAppend(3, 0, 0, 0), vote} {
				r.timeoutNow()
				r.want(r.State() == raft.Leader, "the state is %v", r.State())
				release := r.hold("set CurrentTerm")
				r.post(request, nil)
				r.want(r.State() == raft.Follower, "still %v while %T stores a later term", r.State(), request)
				release()
			}
		},
	},
	{
		name:   "LeaderCh keeps the newest",
		habit:  "LeaderCh holds only the newest change, so two values in a row can both be true.",
		usedBy: "leadUntilChange in proposer.go",
		check: func(r *raftRig) {
			r.lead()
			r.want(<-r.LeaderCh(), "no news of the first term")
			r.mustAccept(rigAppend(3, 0, 0, 0))
			r.timeoutNow()
			r.want(len(r.LeaderCh()) == 1 && <-r.LeaderCh(), "the newest change is missing")
		},
	},

	// Formats and texts.
	{
		name:   "wire format",
		habit:  "The network transport sends a request as one byte for its kind and one MessagePack value.",
		usedBy: "inbound in filter_streams.go",
		check: func(r *raftRig) {
			near, far := net.Pipe()
			r.sendHeartbeat(far)
			raw := make([]byte, 1024)
			n, err := near.Read(raw)
			must(r.t, err)
			var m raft.AppendEntriesRequest
			decoder := codec.NewDecoderBytes(raw[1:n], new(codec.MsgpackHandle))
			must(r.t, decoder.Decode(&m))
			r.want(m.Term == 2 && decoder.NumBytesRead() == n-1, "decoded %+v from %x", m, raw[:n])
		},
	},
	{
		name:   "snapshot errors",
		habit:  "Snapshot returns ErrNothingNewToSnapshot after a start, and passes on the text of the state machine's error.",
		usedBy: "tooEarly in snapshot_scrub.go; handledElsewhere in config.go",
		check: func(r *raftRig) {
			r.start()
			err := r.Snapshot().Error()
			r.want(errors.Is(err, raft.ErrNothingNewToSnapshot), "after a start: %v", err)
			r.mustAccept(rigNotice(1, 1, 1))
			r.fail("snapshot")
			err = r.Snapshot().Error()
			r.want(err != nil && strings.Contains(err.Error(), errRigFault.Error()), "after a failure: %v", err)
			r.wantLogged(slog.LevelDebug, "failed to take snapshot")
		},
	},
	{
		name:   "log lines about peers",
		habit:  `An error about a peer has the key "peer" or "target". An error of the local disk has neither.`,
		usedBy: "aboutPeer in config.go",
		check: func(r *raftRig) {
			r.fail("pre-vote b", "vote b", "heartbeat b", "send b", "pipe c")
			r.pipelined = true
			r.lead()
			r.pass(rigLease / 2)
			for _, text := range []string{"requestVote RPC", "to heartbeat", "to appendEntries", "to pipeline"} {
				r.wantLogged(slog.LevelDebug, text)
			}
			r.wantLogged(slog.LevelDebug, errRigFault.Error())
			r.fail("store")
			r.Apply(nil, 0)
			r.wantLogged(slog.LevelError, "failed to commit logs")
		},
	},
	{
		name:   "log lines about streams",
		habit:  `The network transport reports a broken stream with the words "incoming command" or "flush response".`,
		usedBy: "aboutPeer in config.go",
		check: func(r *raftRig) {
			_, conn := r.listen()
			_, err := conn.Write([]byte{0xff}) // an unknown kind of request
			must(r.t, err)
			r.wantLogged(slog.LevelDebug, "incoming command")

			network, conn := r.listen()
			r.sendHeartbeat(conn)
			rpc := <-network.Consumer()
			must(r.t, conn.Close())
			rpc.Respond(new(raft.AppendEntriesResponse), nil)
			r.wantLogged(slog.LevelDebug, "flush response")
		},
	},
}
