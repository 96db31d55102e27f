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

// gate stands in front of Raft, which believes whoever speaks to it. The gate knows
// which validator sent a message, and lets through what an honest one could have sent
// (docs/adr/010): requests here, answers in transport.go.
//
// Raft handles one message at a time, and so does the gate: what it found true is still
// true when Raft acts on it.
type gate struct {
	cfg        *Config
	life       *lifecycle
	stall      *stall
	raft       *raftHandle
	stores     *stores
	memory     *memory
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

	// passed is what Raft reads.
	passed chan raft.RPC

	// handling has room for the message that is being handled.
	handling chan struct{}
	held     held

	mu sync.Mutex
	// sender is who sent the newest entries and blockSender the newest block; conflict is the newest that there was.
	sender, blockSender string
	conflict            *conflict
}

// held is a configuration that waits for the ledger here to account for it.
type held struct {
	entry, executed uint64
	since           time.Time
}

// lie is what only a validator sends that does not run this program as it is.
type lie struct{ what string }

func (l lie) Error() string { return l.what }

// conflict is a leader's history that is not the one that was executed here: it lies, or
// another has lied to this replica before.
type conflict struct{ entry, theirs, ours uint64 }

func (c conflict) Error() string {
	return fmt.Sprintf("entry %d of term %d would replace what was executed or promised here, of term %d", c.entry, c.theirs, c.ours)
}

// pass hands a message to Raft, or refuses it, and answers. It returns false where the
// stream is of no more use.
func (g *gate) pass(ctx context.Context, from string, rpc raft.RPC) bool {
	select {
	case <-g.raft.started:
	case <-ctx.Done():
		return false
	}
	if m, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok {
		_, err := g.judge(from, &rpc)
		var file io.ReadCloser
		if err == nil {
			file, err = g.receiver.receive(m, from, rpc.Reader)
		}
		g.refusals.note(from, g.stores.ledger().Head().Height, err)
		if errors.Is(err, errSnapshotHeld) {
			term := g.memory.mine().Term
			rpc.Respond(&raft.InstallSnapshotResponse{RPCHeader: raft.RPCHeader{ProtocolVersion: m.ProtocolVersion}, Term: term, Success: m.Term >= term}, nil)
			return true
		}
		if err != nil {
			g.refuse(from, err)
			rpc.Respond(nil, err)
			return false // its content follows
		}
		defer file.Close()
		rpc.Reader = file
	}
	select {
	case g.handling <- struct{}{}:
		defer func() { <-g.handling }()
	case <-ctx.Done():
		return false
	}
	held, err := g.judge(from, &rpc)
	if err != nil {
		g.refuse(from, err)
		rpc.Respond(nil, err)
		return true
	}
	answer, refused := make(chan raft.RPCResponse, 1), func() {}
	if m, ok := rpc.Command.(*raft.AppendEntriesRequest); ok && len(m.Entries) > 0 {
		refused = g.credit(from, m.Entries)
		defer g.history.coverStaleTail(m.Entries[0].Index)()
	}
	select {
	case g.passed <- raft.RPC{Command: rpc.Command, Reader: rpc.Reader, RespChan: answer}:
	case <-ctx.Done():
		return false
	}
	select {
	case r := <-answer:
		switch a, ok := r.Response.(*raft.AppendEntriesResponse); {
		case ok && !a.Success:
			refused()
		case ok && held:
			// Not a no, after which a leader sends older entries: the same again, please.
			r.Response, r.Error = nil, fmt.Errorf("%s has not yet executed the block behind the configuration in entry %d", g.cfg.Name, g.held.entry)
		}
		rpc.Respond(r.Response, r.Error)
		return true
	case <-ctx.Done():
		return false
	}
}

// mayStand says why this node must not stand for election.
func (g *gate) mayStand() error {
	if g.stall.yielded.Load() {
		return errStalled
	}
	if g.life.stoppedProposing.Load() {
		return ErrStopping
	}
	return nil
}

// stand makes Raft stand for election in the term after the given one, without a pre-vote, if the condition still holds.
func (g *gate) stand(ctx context.Context, term uint64, still func() bool) {
	select {
	case g.handling <- struct{}{}:
		defer func() { <-g.handling }()
	case <-ctx.Done():
		return
	}
	if g.mayStand() != nil || g.raft.CurrentTerm() > term || !still() {
		return
	}
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	commands := []any{&raft.TimeoutNowRequest{RPCHeader: header}}
	// An empty append makes Raft a follower in that term. A candidate, whose timer fired first, would ignore TimeoutNow.
	if g.raft.State() != raft.Follower {
		commands = slices.Insert(commands, 0, any(&raft.AppendEntriesRequest{RPCHeader: header, Term: term}))
	}
	for _, command := range commands {
		select {
		case g.passed <- raft.RPC{Command: command, RespChan: make(chan raft.RPCResponse, 1)}:
		case <-ctx.Done():
		}
	}
}

// replay makes Raft hand over the entries that were executed before this start, without waiting for a leader. Their
// blocks may have receipts, and a leader of another history would never confirm them. It precedes all other messages.
func (g *gate) replay(ctx context.Context) {
	own := g.memory.mine()
	if g.stores.ledger().AppliedIndex() >= own.Executed {
		return
	}
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	commit := &raft.AppendEntriesRequest{RPCHeader: header, Term: own.Term, LeaderCommitIndex: own.Executed}
	select {
	case g.passed <- raft.RPC{Command: commit, RespChan: make(chan raft.RPCResponse, 1)}:
	case <-ctx.Done():
	}
}

// refuse records why a validator's message was refused. A conflict also withholds receipts, until a majority has
// confirmed this replica's history.
func (g *gate) refuse(from string, why error) {
	if c, conflicts := why.(conflict); conflicts {
		g.disputes.doubt(from, g.agreement.attested().Height)
		g.mu.Lock()
		g.conflict = &c
		g.mu.Unlock()
	}
	g.bans.noteRefusal(from, why)
}

// reviewClocks bans a leader under which ledger time stands still, and ends the clock bans of validators whose time is
// right again.
func (g *gate) reviewClocks() {
	if leader, err := g.timekeeper.watchLedgerTime(); err != nil {
		g.refuse(leader, err)
	}
	g.bans.pardon(g.timekeeper.inStep())
}

// parted says that a leader's history is not the one here; empty if there is
// no such leader.
func (g *gate) parted() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.conflict == nil {
		return ""
	}
	return fmt.Sprintf("; a leader's entry %d conflicts with the local history: keep this data directory", g.conflict.entry)
}

// credit notes who sent the newest entries, before Raft stores them; the function returned
// takes it back.
func (g *gate) credit(from string, entries []*raft.Log) (refused func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	sender, blockSender, conflict := g.sender, g.blockSender, g.conflict
	g.sender, g.conflict = from, nil
	if slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type == raft.LogCommand }) {
		g.blockSender = from
	}
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.sender, g.blockSender, g.conflict = sender, blockSender, conflict
	}
}

// sentBy is who sent the newest entries, and the newest block, that this node did not make itself.
func (g *gate) sentBy() (entries, block string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.sender, g.blockSender
}

// judge says why a message is not to be heard. It may hold back the end of the entries,
// where this replica cannot judge them yet.
func (g *gate) judge(from string, rpc *raft.RPC) (held bool, err error) {
	if err := g.life.over(); err != nil {
		return false, err
	}
	if b, banned := g.bans.of(from); banned {
		return false, fmt.Errorf("%s %s", g.cfg.Name, b.describe(from))
	}
	if _, ok := rpc.Command.(*raft.TimeoutNowRequest); ok {
		if leader := g.raft.leader(); from != leader {
			return false, fmt.Errorf("%s is not the leader and cannot transfer leadership", from)
		}
		return false, g.mayStand()
	}
	header, ok := rpc.Command.(raft.WithRPCHeader)
	if !ok {
		return false, fmt.Errorf("%T is not a Raft message", rpc.Command)
	}
	id := raft.ServerID(header.GetRPCHeader().ID)
	if string(header.GetRPCHeader().Addr) != from || !g.validators.votes(from, id) {
		return false, fmt.Errorf("%s has no vote here, or uses the ID of another (%s)", from, id)
	}
	switch m := rpc.Command.(type) {
	case *raft.RequestVoteRequest:
		return false, g.believes(from, max(m.Term, m.LastLogTerm))
	case *raft.RequestPreVoteRequest:
		return false, g.believes(from, max(m.Term, m.LastLogTerm))
	case *raft.InstallSnapshotRequest:
		if m.SnapshotVersion != raft.SnapshotVersionMax {
			return false, fmt.Errorf("a snapshot of version %d has no signed configuration", m.SnapshotVersion)
		}
		return false, g.believes(from, max(m.Term, m.LastLogTerm))
	case *raft.AppendEntriesRequest:
		if err := g.believes(from, m.Term); err != nil {
			return false, err
		}
		if m.Term < g.memory.mine().Term { // Raft says so, and does nothing else
			m.Entries = nil // they were not checked
			return false, nil
		}
		adjoins, err := g.history.skipCut(m)
		if err != nil {
			return false, err
		}
		held, err := g.entries(m)
		// Raft would commit up to the end of the log here, also what this message has not compared.
		m.LeaderCommitIndex = min(m.LeaderCommitIndex, m.PrevLogEntry+uint64(len(m.Entries)))
		if adjoins { // Raft cannot look that entry up, and skips the comparison for 0
			m.PrevLogEntry, m.PrevLogTerm = 0, 0
		}
		return held, err
	}
	return false, fmt.Errorf("%T is not a Raft request", rpc.Command)
}

// entries judges what a leader wants in the log: entries that follow each other, blocks
// of the right time, configurations that the ledger has brought about, and
// nothing in the place of what was executed here.
func (g *gate) entries(m *raft.AppendEntriesRequest) (held bool, err error) {
	executed, term := max(g.memory.mine().Executed, g.raft.CommitIndex()), m.PrevLogTerm
	replacing := false // if one entry may be replaced, so may those after it
	for i, e := range m.Entries {
		if e == nil || e.Index != m.PrevLogEntry+1+uint64(i) || e.Term < term {
			return false, lie{fmt.Sprintf("its entries do not follow entry %d of term %d", m.PrevLogEntry, m.PrevLogTerm)}
		}
		if e.Term > m.Term { // no ban: Raft's sender can outlive its term, and then reads newer entries from the log
			return false, fmt.Errorf("its message of term %d has an entry of term %d", m.Term, e.Term)
		}
		term = e.Term
		if !replacing {
			if replacing, err = g.replaces(m, e, executed); err != nil {
				return false, err
			}
		}
		if len(e.Data) > tx.MaxBlockBytes || len(e.Extensions) > 0 {
			return false, lie{fmt.Sprintf("its entry %d of %d bytes cannot be forwarded", e.Index, len(e.Data))}
		}
		switch e.Type {
		case raft.LogNoop, raft.LogBarrier:
		case raft.LogCommand:
			if refounds(e) {
				return false, lie{fmt.Sprintf("its entry %d is a refounding, which no leader writes", e.Index)}
			}
			if err := g.timekeeper.judgeStamp(m, e); err != nil {
				return false, err
			}
		case raft.LogConfiguration:
			if e.Index <= executed {
				break // it stands here already
			}
			fits, err := g.validators.configurationFits(e.Data)
			if err != nil {
				return false, err
			}
			if !fits {
				return g.hold(m, i)
			}
		default:
			return false, lie{fmt.Sprintf("entry %d has the unknown type %d", e.Index, e.Type)}
		}
	}
	return false, nil
}

// replaces reports whether an entry takes the place of another. It refuses that if the other is known to be committed,
// or came from this term's leader. Where it was another who sent it, one of the two lies, and the others know which.
func (g *gate) replaces(m *raft.AppendEntriesRequest, e *raft.Log, executed uint64) (bool, error) {
	if e.Index > g.raft.LastIndex() {
		return false, nil
	}
	var ours raft.Log
	if g.cfg.Log.GetLog(e.Index, &ours) != nil || ours.Term == e.Term {
		return false, nil // Raft skips it, or cannot compare it
	}
	if own := g.memory.mine(); own.Office == m.Term && own.Entry >= e.Index {
		if sender, _ := g.sentBy(); sender == string(m.Addr) {
			return true, lie{fmt.Sprintf("it retracts its own entry %d", e.Index)}
		}
		return true, conflict{e.Index, e.Term, ours.Term}
	}
	if e.Index <= executed || g.final(e.Index, ours.Term) {
		return true, conflict{e.Index, e.Term, ours.Term}
	}
	return true, nil
}

// hold lets through only the entries before a configuration that the ledger here does
// not account for: the block that does may be among them, and not be executed yet. There is no such block
// only if all before the configuration are executed.
func (g *gate) hold(m *raft.AppendEntriesRequest, from int) (bool, error) {
	lease, executed := g.cfg.Timing.Lease, g.memory.mine().Executed
	if now := (held{m.Entries[from].Index, executed, g.held.since}); now != g.held || g.stages.applying.Load() {
		now.since = time.Now()
		g.held = now
	}
	previous := m.PrevLogTerm
	if from > 0 {
		previous = m.Entries[from-1].Term
	}
	ours, _ := g.history.termOf(g.held.entry - 1)
	if time.Since(g.held.since) > 10*lease && ours == previous && g.history.executedUpTo(g.held.entry-1) {
		return false, lie{fmt.Sprintf("the configuration of voters in entry %d does not follow from the ledger", g.held.entry)}
	}
	if from == 0 {
		time.Sleep(lease / 16)
	}
	m.Entries = m.Entries[:from]
	return true, nil
}

// refounds says whether a block claims to be a refounding: the ledger takes one in such a
// block alone.
func refounds(e *raft.Log) bool {
	var head tx.BlockHead
	return head.Unmarshal(e.Data) == nil && head.Refounding
}

// termsPerSecond is how fast terms may rise. Elections need a few; a liar that calls for
// them all the time does not reach the greatest number, behind which nobody is elected.
const termsPerSecond = 10

// believes refuses a term that no honest validator can have reached since Raft exists. Every
// other one counts, however far ahead it is: who refused it would part from those who have
// entered it (docs/adr/010).
func (g *gate) believes(from string, term uint64) error {
	if most := termsPerSecond * uint64(max(g.cfg.Now().Unix(), 1<<31)); term > max(most, g.memory.mine().Term+1) {
		return fmt.Errorf("%s sent the impossible term %d", from, term)
	}
	return nil
}
