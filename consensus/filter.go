package consensus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/hashicorp/raft"
)

// messageFilter checks every incoming Raft request before Raft sees it, because hashicorp/raft trusts all peers. The
// filter knows which validator sent a request, and passes only what a correct validator could have sent (docs/adr/010).
// The transport checks the replies to this node's own requests.
//
// Like Raft, the filter handles one message at a time, so whatever it has checked still holds when Raft acts on the
// message.
type messageFilter struct {
	cfg        *Config
	life       *lifecycle
	stall      *stall
	raft       *raftHandle
	stores     *stores
	persisted  *persistedState
	history    *localHistory
	validators *validatorSet
	asker      *asker
	stages     *stages
	disputes   *disputes
	refusals   *snapshotRefusals
	bans       *banList
	agreement  *agreement
	timekeeper *timekeeper
	receiver   *snapshotReceiver

	// streams limits the number of streams that each peer has open to Raft.
	streams limited.Turns

	// toRaft carries the accepted requests to Raft's main loop. It is the transport's Consumer channel.
	toRaft chan raft.RPC

	// handling is a semaphore of capacity one. It is held from the check of a message until Raft has answered it, and
	// guards deferred.
	handling chan struct{}
	deferred deferredConfiguration

	// mu guards the fields below it.
	mu sync.Mutex
	// sender is the validator that sent the newest log entries, and blockSender the one that sent the newest block.
	sender, blockSender string
	// conflict is the latest conflict with a leader's log. It is reset to nil when Raft next accepts entries.
	conflict *logConflict
}

// deferredConfiguration tracks a Raft configuration entry that the filter holds back, because the local ledger has not
// yet executed the validator change behind it.
type deferredConfiguration struct {
	// entry is the index of the configuration entry, and executed the index that this node had executed when the entry
	// was last held back.
	entry, executed uint64
	// since is when the entry was first held back, or when execution last made progress after that.
	since time.Time
}

// violation is the error for a message that no correct validator sends. The sender is banned for it.
type violation struct{ what string }

func (v violation) Error() string { return v.what }

// logConflict is the error for a leader's entry that would replace a local entry that must not be replaced, such as a
// committed one. Either this leader is Byzantine, or the validator that sent the local entry was. entry is the index,
// theirs the term of the leader's entry, and ours the term of the local one.
type logConflict struct{ entry, theirs, ours uint64 }

func (c logConflict) Error() string {
	return fmt.Sprintf("entry %d of term %d would replace what was executed or promised here, of term %d", c.entry, c.theirs, c.ours)
}

// deliver checks a request from the named peer, passes it to Raft or refuses it, and sends the response. It returns
// false if the caller must close the stream: ctx has ended, or a refused snapshot may have left unread bytes.
func (mf *messageFilter) deliver(ctx context.Context, from string, rpc raft.RPC) bool {
	select {
	case <-mf.raft.started:
	case <-ctx.Done():
		return false
	}
	// A snapshot is received before handling is taken, so that a slow transfer delays no other message. The request is
	// checked again afterwards.
	if m, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok {
		_, err := mf.check(from, &rpc)
		var file io.ReadCloser
		if err == nil {
			file, err = mf.receiver.receive(m, from, rpc.Reader)
		}
		mf.refusals.note(from, mf.stores.ledger().Head().Height, err)
		if errors.Is(err, errSnapshotHeld) {
			term := mf.persisted.stored().Term
			rpc.Respond(&raft.InstallSnapshotResponse{
				RPCHeader: raft.RPCHeader{ProtocolVersion: m.ProtocolVersion},
				Term:      term,
				Success:   m.Term >= term,
			}, nil)
			return true
		}
		if err != nil {
			mf.refuse(from, err)
			rpc.Respond(nil, err)
			return false // the rest of the snapshot may still be in the stream
		}
		defer file.Close()
		rpc.Reader = file
	}
	select {
	case mf.handling <- struct{}{}:
		defer func() { <-mf.handling }()
	case <-ctx.Done():
		return false
	}
	deferred, err := mf.check(from, &rpc)
	if err != nil {
		mf.refuse(from, err)
		rpc.Respond(nil, err)
		return true
	}
	answer := make(chan raft.RPCResponse, 1)
	undoSender := func() {}
	if m, ok := rpc.Command.(*raft.AppendEntriesRequest); ok && len(m.Entries) > 0 {
		undoSender = mf.recordSender(from, m.Entries)
		defer mf.history.coverStaleTail(m.Entries[0].Index)()
	}
	select {
	case mf.toRaft <- raft.RPC{Command: rpc.Command, Reader: rpc.Reader, RespChan: answer}:
	case <-ctx.Done():
		return false
	}
	select {
	case r := <-answer:
		switch a, ok := r.Response.(*raft.AppendEntriesResponse); {
		case ok && !a.Success:
			undoSender()
		case ok && deferred:
			// Success would acknowledge entries that were not stored, and a refusal would make the leader send older
			// ones. After an error it repeats the request.
			r.Response = nil
			r.Error = fmt.Errorf("%s has not yet executed the block behind the configuration in entry %d",
				mf.cfg.Name, mf.deferred.entry)
		}
		rpc.Respond(r.Response, r.Error)
		return true
	case <-ctx.Done():
		return false
	}
}

// mayCampaign returns nil if this node may stand for election. It returns an error if the node has yielded (it is
// stalled, and neither leads nor campaigns) or is stopping.
func (mf *messageFilter) mayCampaign() error {
	if mf.stall.yielded.Load() {
		return errStalled
	}
	if mf.life.proposingStopped.Load() {
		return ErrStopping
	}
	return nil
}

// campaign makes Raft stand for election in term+1, without a pre-vote. It does nothing if this node may not campaign,
// if Raft is already past term, or if stillNeeded returns false. No peer's message is handled between these checks and
// the election's start.
func (mf *messageFilter) campaign(ctx context.Context, term uint64, stillNeeded func() bool) {
	select {
	case mf.handling <- struct{}{}:
		defer func() { <-mf.handling }()
	case <-ctx.Done():
		return
	}
	if mf.mayCampaign() != nil || mf.raft.CurrentTerm() > term || !stillNeeded() {
		return
	}
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	commands := []any{&raft.TimeoutNowRequest{RPCHeader: header}}
	// An empty append makes Raft a follower in that term. A candidate, whose timer fired first, would ignore TimeoutNow.
	if mf.raft.State() != raft.Follower {
		commands = slices.Insert(commands, 0, any(&raft.AppendEntriesRequest{RPCHeader: header, Term: term}))
	}
	for _, command := range commands {
		select {
		case mf.toRaft <- raft.RPC{Command: command, RespChan: make(chan raft.RPCResponse, 1)}:
		case <-ctx.Done():
		}
	}
}

// replay makes Raft commit and apply the entries that this node had executed before it restarted, without waiting for a
// leader. Their blocks may have receipts, and the leader of a fork would never confirm them. At startup, replay runs
// before any peer's message is delivered.
func (mf *messageFilter) replay(ctx context.Context) {
	own := mf.persisted.stored()
	if mf.stores.ledger().AppliedIndex() >= own.Executed {
		return
	}
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	commit := &raft.AppendEntriesRequest{RPCHeader: header, Term: own.Term, LeaderCommitIndex: own.Executed}
	select {
	case mf.toRaft <- raft.RPC{Command: commit, RespChan: make(chan raft.RPCResponse, 1)}:
	case <-ctx.Done():
	}
}

// refuse records why a validator's message was refused, and bans the validator if the cause calls for it. A logConflict
// also makes this node withhold receipts until a majority has confirmed its history.
func (mf *messageFilter) refuse(from string, why error) {
	if c, conflicts := why.(logConflict); conflicts {
		mf.disputes.doubt(from, mf.agreement.attested().Height)
		mf.mu.Lock()
		mf.conflict = &c
		mf.mu.Unlock()
	}
	mf.bans.noteRefusal(from, why)
}

// reviewClocks bans a leader that does not advance ledger time, and lifts the clock bans of validators whose time
// agrees with network time again.
func (mf *messageFilter) reviewClocks() {
	if leader, err := mf.timekeeper.watchLedgerTime(); err != nil {
		mf.refuse(leader, err)
	}
	mf.bans.pardon(mf.timekeeper.synchronizedPeers())
}

// conflictAdvice returns a suffix for a status message, which tells the operator that a leader's log conflicts with the
// local history. It returns "" if there is no such conflict.
func (mf *messageFilter) conflictAdvice() string {
	mf.mu.Lock()
	defer mf.mu.Unlock()
	if mf.conflict == nil {
		return ""
	}
	return fmt.Sprintf("; a leader's entry %d conflicts with the local history: keep this data directory", mf.conflict.entry)
}

// recordSender records from as the sender of the newest entries, and clears the last log conflict. It is called before
// Raft stores the entries. The caller calls undo if Raft then refuses them.
func (mf *messageFilter) recordSender(from string, entries []*raft.Log) (undo func()) {
	mf.mu.Lock()
	defer mf.mu.Unlock()
	sender := mf.sender
	blockSender := mf.blockSender
	conflict := mf.conflict
	mf.sender = from
	mf.conflict = nil
	if slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type == raft.LogCommand }) {
		mf.blockSender = from
	}
	return func() {
		mf.mu.Lock()
		defer mf.mu.Unlock()
		mf.sender = sender
		mf.blockSender = blockSender
		mf.conflict = conflict
	}
}

// lastSenders returns the names of the peers that sent this node its newest log entries and its newest block. Entries
// that this node appended as the leader do not count. A name is "" if no peer has sent any since the start.
func (mf *messageFilter) lastSenders() (entries, block string) {
	mf.mu.Lock()
	defer mf.mu.Unlock()
	return mf.sender, mf.blockSender
}

// check returns an error if a request from the named peer must not reach Raft. It may modify an AppendEntries request
// that it accepts. deferred reports that it removed the entries from a configuration onwards, because this node cannot
// validate that configuration yet.
func (mf *messageFilter) check(from string, rpc *raft.RPC) (deferred bool, err error) {
	if err := mf.life.checkSuperseded(); err != nil {
		return false, err
	}
	if b, banned := mf.bans.of(from); banned {
		return false, fmt.Errorf("%s %s", mf.cfg.Name, b.describe(from))
	}
	if _, ok := rpc.Command.(*raft.TimeoutNowRequest); ok {
		if leader := mf.raft.leader(); from != leader {
			return false, fmt.Errorf("%s is not the leader and cannot transfer leadership", from)
		}
		return false, mf.mayCampaign()
	}
	header, ok := rpc.Command.(raft.WithRPCHeader)
	if !ok {
		return false, fmt.Errorf("%T is not a Raft message", rpc.Command)
	}
	id := raft.ServerID(header.GetRPCHeader().ID)
	if string(header.GetRPCHeader().Addr) != from || !mf.validators.hasVote(from, id) {
		return false, fmt.Errorf("%s has no vote here, or uses the ID of another (%s)", from, id)
	}
	switch m := rpc.Command.(type) {
	case *raft.RequestVoteRequest:
		return false, mf.checkTerm(from, max(m.Term, m.LastLogTerm))
	case *raft.RequestPreVoteRequest:
		return false, mf.checkTerm(from, max(m.Term, m.LastLogTerm))
	case *raft.InstallSnapshotRequest:
		if m.SnapshotVersion != raft.SnapshotVersionMax {
			return false, fmt.Errorf("a snapshot of version %d has no signed configuration", m.SnapshotVersion)
		}
		return false, mf.checkTerm(from, max(m.Term, m.LastLogTerm))
	case *raft.AppendEntriesRequest:
		if err := mf.checkTerm(from, m.Term); err != nil {
			return false, err
		}
		if m.Term < mf.persisted.stored().Term { // Raft only rejects a stale term
			m.Entries = nil // they were not checked
			return false, nil
		}
		adjoins, err := mf.history.skipCompacted(m)
		if err != nil {
			return false, err
		}
		deferred, err := mf.checkEntries(m)
		// Raft would commit up to the end of its log, including entries that this request has not matched.
		m.LeaderCommitIndex = min(m.LeaderCommitIndex, m.PrevLogEntry+uint64(len(m.Entries)))
		if adjoins { // the previous entry may be compacted, and Raft skips its consistency check for index 0
			m.PrevLogEntry, m.PrevLogTerm = 0, 0
		}
		return deferred, err
	}
	return false, fmt.Errorf("%T is not a Raft request", rpc.Command)
}

// checkEntries validates the entries of an AppendEntries request. They must be consecutive and replace nothing that is
// committed, blocks must have a timely stamp, and configurations must follow from the ledger's validator lists.
// deferred reports that it cut m.Entries short before a configuration that it cannot validate yet.
func (mf *messageFilter) checkEntries(m *raft.AppendEntriesRequest) (deferred bool, err error) {
	executed := max(mf.persisted.stored().Executed, mf.raft.CommitIndex())
	term := m.PrevLogTerm
	replacing := false // if one entry may be replaced, so may those after it
	for i, e := range m.Entries {
		if e == nil || e.Index != m.PrevLogEntry+1+uint64(i) || e.Term < term {
			return false, violation{fmt.Sprintf("its entries do not follow entry %d of term %d", m.PrevLogEntry, m.PrevLogTerm)}
		}
		if e.Term > m.Term { // no ban: a replication goroutine can outlive its term, and then reads newer entries
			return false, fmt.Errorf("its message of term %d has an entry of term %d", m.Term, e.Term)
		}
		term = e.Term
		if !replacing {
			if replacing, err = mf.checkReplacement(m, e, executed); err != nil {
				return false, err
			}
		}
		if len(e.Data) > tx.MaxBlockBytes || len(e.Extensions) > 0 {
			return false, violation{fmt.Sprintf("its entry %d of %d bytes cannot be forwarded", e.Index, len(e.Data))}
		}
		switch e.Type {
		case raft.LogNoop, raft.LogBarrier:
		case raft.LogCommand:
			if isRefounding(e) {
				return false, violation{fmt.Sprintf("its entry %d is a refounding, which no leader writes", e.Index)}
			}
			if err := mf.timekeeper.checkStamp(m, e); err != nil {
				return false, err
			}
		case raft.LogConfiguration:
			if e.Index <= executed {
				break // it is committed, and in the local log already
			}
			fits, err := mf.validators.configurationFits(e.Data)
			if err != nil {
				return false, err
			}
			if !fits {
				return mf.deferConfiguration(m, i)
			}
		default:
			return false, violation{fmt.Sprintf("entry %d has the unknown type %d", e.Index, e.Type)}
		}
	}
	return false, nil
}

// checkReplacement reports whether the leader's entry e would replace an entry of the local log. It returns an error if
// the local entry is known to be committed, as all up to the index executed are, or was received in the request's own
// term.
func (mf *messageFilter) checkReplacement(m *raft.AppendEntriesRequest, e *raft.Log, executed uint64) (bool, error) {
	if e.Index > mf.raft.LastIndex() {
		return false, nil
	}
	var ours raft.Log
	if mf.cfg.Log.GetLog(e.Index, &ours) != nil || ours.Term == e.Term {
		return false, nil // Raft skips it, or cannot compare it
	}
	// A term has one leader, which never rewrites its log. If two validators sent these entries, one of them is
	// Byzantine, and only the other voters can tell which.
	if own := mf.persisted.stored(); own.Office == m.Term && own.Entry >= e.Index {
		if sender, _ := mf.lastSenders(); sender == string(m.Addr) {
			return true, violation{fmt.Sprintf("it retracts its own entry %d", e.Index)}
		}
		return true, logConflict{e.Index, e.Term, ours.Term}
	}
	if e.Index <= executed || mf.isCommitted(e.Index, ours.Term) {
		return true, logConflict{e.Index, e.Term, ours.Term}
	}
	return true, nil
}

// deferConfiguration removes m.Entries[i] and all later entries from the request, and returns true. That entry is a
// configuration that does not follow from the local ledger, perhaps because the block that changes the validators is
// not executed yet. It returns a violation instead once all earlier blocks are executed and ten leases have passed
// without progress.
func (mf *messageFilter) deferConfiguration(m *raft.AppendEntriesRequest, i int) (bool, error) {
	lease := mf.cfg.Timing.Lease
	executed := mf.persisted.stored().Executed
	current := deferredConfiguration{m.Entries[i].Index, executed, mf.deferred.since}
	if current != mf.deferred || mf.stages.applying.Load() {
		current.since = time.Now()
		mf.deferred = current
	}
	previous := m.PrevLogTerm
	if i > 0 {
		previous = m.Entries[i-1].Term
	}
	ours, _ := mf.history.termOf(mf.deferred.entry - 1)
	if time.Since(mf.deferred.since) > 10*lease && ours == previous && mf.history.executedUpTo(mf.deferred.entry-1) {
		return false, violation{fmt.Sprintf("the configuration of voters in entry %d does not follow from the ledger", mf.deferred.entry)}
	}
	// Nothing is left to store, so slow down the leader's repetitions.
	if i == 0 {
		time.Sleep(lease / 16)
	}
	m.Entries = m.Entries[:i]
	return true, nil
}

// isRefounding reports whether an entry's block is marked as a refounding (forced recovery). The ledger accepts a
// Refound transaction only in such a block.
func isRefounding(e *raft.Log) bool {
	var head tx.BlockHead
	return head.Unmarshal(e.Data) == nil && head.Refounding
}

// termsPerSecond bounds the growth of Raft terms: a valid term is at most this many times the seconds since 1970, which
// count as at least 2^31. Elections need far fewer. The bound keeps a Byzantine voter from reaching the maximum term,
// after which no leader could be elected.
const termsPerSecond = 10

// checkTerm returns an error if a peer's term is higher than elections since 1970 could have reached, unless it is at
// most one above the local term. Any other term is accepted, however far ahead: a node that refused it would be cut off
// from the voters that have entered it (docs/adr/010).
func (mf *messageFilter) checkTerm(from string, term uint64) error {
	if most := termsPerSecond * uint64(max(mf.cfg.Now().Unix(), 1<<31)); term > max(most, mf.persisted.stored().Term+1) {
		return fmt.Errorf("%s sent the impossible term %d", from, term)
	}
	return nil
}
