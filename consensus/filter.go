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

// messageFilter stands in front of Raft, which believes whoever speaks to it. The gate knows
// which validator sent a message, and lets through what an honest one could have sent
// (docs/adr/010): requests here, answers in transport.go.
//
// Raft handles one message at a time, and so does the gate: what it found true is still
// true when Raft acts on it.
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

	// streams counts each peer's open streams to Raft.
	streams limited.Turns

	// toRaft is what Raft reads.
	toRaft chan raft.RPC

	// handling has room for the message that is being handled.
	handling chan struct{}
	deferred deferredConfiguration

	mu sync.Mutex
	// sender is who sent the newest entries and blockSender the newest block; conflict is the newest that there was.
	sender, blockSender string
	conflict            *logConflict
}

// deferredConfiguration is a configuration that waits for the ledger here to account for it.
type deferredConfiguration struct {
	entry, executed uint64
	since           time.Time
}

// violation is what only a validator sends that does not run this program as it is.
type violation struct{ what string }

func (v violation) Error() string { return v.what }

// logConflict is a leader's history that is not the one that was executed here: it lies, or
// another has lied to this replica before.
type logConflict struct{ entry, theirs, ours uint64 }

func (c logConflict) Error() string {
	return fmt.Sprintf("entry %d of term %d would replace what was executed or promised here, of term %d", c.entry, c.theirs, c.ours)
}

// deliver hands a message to Raft, or refuses it, and answers. It returns false where the
// stream is of no more use.
func (mf *messageFilter) deliver(ctx context.Context, from string, rpc raft.RPC) bool {
	select {
	case <-mf.raft.started:
	case <-ctx.Done():
		return false
	}
	if m, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok {
		_, err := mf.check(from, &rpc)
		var file io.ReadCloser
		if err == nil {
			file, err = mf.receiver.receive(m, from, rpc.Reader)
		}
		mf.refusals.note(from, mf.stores.ledger().Head().Height, err)
		if errors.Is(err, errSnapshotHeld) {
			term := mf.persisted.stored().Term
			rpc.Respond(&raft.InstallSnapshotResponse{RPCHeader: raft.RPCHeader{ProtocolVersion: m.ProtocolVersion}, Term: term, Success: m.Term >= term}, nil)
			return true
		}
		if err != nil {
			mf.refuse(from, err)
			rpc.Respond(nil, err)
			return false // its content follows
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
	answer, undoSender := make(chan raft.RPCResponse, 1), func() {}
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
			// Not a no, after which a leader sends older entries: the same again, please.
			r.Response, r.Error = nil, fmt.Errorf("%s has not yet executed the block behind the configuration in entry %d",
				mf.cfg.Name, mf.deferred.entry)
		}
		rpc.Respond(r.Response, r.Error)
		return true
	case <-ctx.Done():
		return false
	}
}

// mayCampaign says why this node must not stand for election.
func (mf *messageFilter) mayCampaign() error {
	if mf.stall.yielded.Load() {
		return errStalled
	}
	if mf.life.proposingStopped.Load() {
		return ErrStopping
	}
	return nil
}

// campaign makes Raft stand for election in the term after the given one, without a pre-vote, if the condition still holds.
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

// replay makes Raft hand over the entries that were executed before this start, without waiting for a leader. Their
// blocks may have receipts, and a leader of another history would never confirm them. It precedes all other messages.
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

// refuse records why a validator's message was refused. A conflict also withholds receipts, until a majority has
// confirmed this replica's history.
func (mf *messageFilter) refuse(from string, why error) {
	if c, conflicts := why.(logConflict); conflicts {
		mf.disputes.doubt(from, mf.agreement.attested().Height)
		mf.mu.Lock()
		mf.conflict = &c
		mf.mu.Unlock()
	}
	mf.bans.noteRefusal(from, why)
}

// reviewClocks bans a leader under which ledger time stands still, and ends the clock bans of validators whose time is
// right again.
func (mf *messageFilter) reviewClocks() {
	if leader, err := mf.timekeeper.watchLedgerTime(); err != nil {
		mf.refuse(leader, err)
	}
	mf.bans.pardon(mf.timekeeper.synchronizedPeers())
}

// conflictAdvice says that a leader's history is not the one here; empty if there is
// no such leader.
func (mf *messageFilter) conflictAdvice() string {
	mf.mu.Lock()
	defer mf.mu.Unlock()
	if mf.conflict == nil {
		return ""
	}
	return fmt.Sprintf("; a leader's entry %d conflicts with the local history: keep this data directory", mf.conflict.entry)
}

// recordSender notes who sent the newest entries, before Raft stores them; the function returned
// takes it back.
func (mf *messageFilter) recordSender(from string, entries []*raft.Log) (undo func()) {
	mf.mu.Lock()
	defer mf.mu.Unlock()
	sender, blockSender, conflict := mf.sender, mf.blockSender, mf.conflict
	mf.sender, mf.conflict = from, nil
	if slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type == raft.LogCommand }) {
		mf.blockSender = from
	}
	return func() {
		mf.mu.Lock()
		defer mf.mu.Unlock()
		mf.sender, mf.blockSender, mf.conflict = sender, blockSender, conflict
	}
}

// lastSenders is who sent the newest entries, and the newest block, that this node did not make itself.
func (mf *messageFilter) lastSenders() (entries, block string) {
	mf.mu.Lock()
	defer mf.mu.Unlock()
	return mf.sender, mf.blockSender
}

// check says why a message is not to be heard. It may hold back the end of the entries,
// where this replica cannot judge them yet.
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
		if m.Term < mf.persisted.stored().Term { // Raft says so, and does nothing else
			m.Entries = nil // they were not checked
			return false, nil
		}
		adjoins, err := mf.history.skipCompacted(m)
		if err != nil {
			return false, err
		}
		deferred, err := mf.checkEntries(m)
		// Raft would commit up to the end of the log here, also what this message has not compared.
		m.LeaderCommitIndex = min(m.LeaderCommitIndex, m.PrevLogEntry+uint64(len(m.Entries)))
		if adjoins { // Raft cannot look that entry up, and skips the comparison for 0
			m.PrevLogEntry, m.PrevLogTerm = 0, 0
		}
		return deferred, err
	}
	return false, fmt.Errorf("%T is not a Raft request", rpc.Command)
}

// checkEntries judges what a leader wants in the log: entries that follow each other, blocks
// of the right time, configurations that the ledger has brought about, and
// nothing in the place of what was executed here.
func (mf *messageFilter) checkEntries(m *raft.AppendEntriesRequest) (deferred bool, err error) {
	executed, term := max(mf.persisted.stored().Executed, mf.raft.CommitIndex()), m.PrevLogTerm
	replacing := false // if one entry may be replaced, so may those after it
	for i, e := range m.Entries {
		if e == nil || e.Index != m.PrevLogEntry+1+uint64(i) || e.Term < term {
			return false, violation{fmt.Sprintf("its entries do not follow entry %d of term %d", m.PrevLogEntry, m.PrevLogTerm)}
		}
		if e.Term > m.Term { // no ban: Raft's sender can outlive its term, and then reads newer entries from the log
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
				break // it stands here already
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

// checkReplacement reports whether an entry takes the place of another. It refuses that if the other is known to be committed,
// or came from this term's leader. Where it was another who sent it, one of the two lies, and the others know which.
func (mf *messageFilter) checkReplacement(m *raft.AppendEntriesRequest, e *raft.Log, executed uint64) (bool, error) {
	if e.Index > mf.raft.LastIndex() {
		return false, nil
	}
	var ours raft.Log
	if mf.cfg.Log.GetLog(e.Index, &ours) != nil || ours.Term == e.Term {
		return false, nil // Raft skips it, or cannot compare it
	}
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

// deferConfiguration lets through only the entries before a configuration that the ledger here does
// not account for: the block that does may be among them, and not be executed yet. There is no such block
// only if all before the configuration are executed.
func (mf *messageFilter) deferConfiguration(m *raft.AppendEntriesRequest, i int) (bool, error) {
	lease, executed := mf.cfg.Timing.Lease, mf.persisted.stored().Executed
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
	if i == 0 {
		time.Sleep(lease / 16)
	}
	m.Entries = m.Entries[:i]
	return true, nil
}

// isRefounding says whether a block claims to be a refounding: the ledger takes one in such a
// block alone.
func isRefounding(e *raft.Log) bool {
	var head tx.BlockHead
	return head.Unmarshal(e.Data) == nil && head.Refounding
}

// termsPerSecond is how fast terms may rise. Elections need a few; a liar that calls for
// them all the time does not reach the greatest number, behind which nobody is elected.
const termsPerSecond = 10

// checkTerm refuses a term that no honest validator can have reached since Raft exists. Every
// other one counts, however far ahead it is: who refused it would part from those who have
// entered it (docs/adr/010).
func (mf *messageFilter) checkTerm(from string, term uint64) error {
	if most := termsPerSecond * uint64(max(mf.cfg.Now().Unix(), 1<<31)); term > max(most, mf.persisted.stored().Term+1) {
		return fmt.Errorf("%s sent the impossible term %d", from, term)
	}
	return nil
}
