package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/tx/limited"

	"github.com/hashicorp/raft"
)

// currentReads makes reads linearizable with one round trip to the voters, and without trusting a clock.
//
// In a round, the leader of some term names the last block in its log, and a majority of its voters report no later
// term. All answer after the read began, so no later leader existed when it began. Every block that any validator had
// executed by then is therefore in that leader's log, and the read waits until this replica has executed the named
// block. The leader's commit index would be too low, because a follower may execute an entry, and return its receipt,
// first (package raftcommit).
type currentReads struct {
	cfg       *Config
	life      *lifecycle
	raft      *raftHandle
	stores    *stores
	history   *localHistory
	asker     *asker
	agreement *agreement

	// unanswered limits, for each voter, the queries from this and earlier rounds that it has not answered yet.
	unanswered limited.Turns
	// running is a semaphore that lets only one round of leader confirmation run at a time.
	running chan struct{}

	mu sync.Mutex
	// next is the round of leader confirmation that has not begun yet, or nil. New reads share it.
	next *readRound
}

// readRound is one poll of the voters that confirms the leader for a batch of linearizable reads. done is closed once
// leader and err are set.
type readRound struct {
	done chan struct{}
	// leader is the leader's answer, which a majority has confirmed. It is zero if the leader runs an earlier release.
	leader readAnswer
	err    error
}

// readAnswer is a voter's reply to the poll that confirms the leader for a linearizable read. An earlier release sends
// none.
type readAnswer struct {
	ID   raft.ServerID `json:"id"`
	Term uint64        `json:"term"`
	// Voters are the voters in the leader's Raft configuration, and Block is the log index of its last block. Only a
	// leader sets them.
	Voters []raft.ServerID `json:"voters,omitempty"`
	Block  uint64          `json:"block,omitempty"`
}

var errUnconfirmed = errors.New("no majority of voters has confirmed a leader")

// waitCurrent blocks until this replica has executed every block that any validator had executed when the call began.
// It retries across leader changes until ctx ends or the node stops.
func (c *currentReads) waitCurrent(ctx context.Context) error {
	if err := c.life.checkSuperseded(); err != nil {
		return err
	}
	for {
		err := c.try(ctx)
		if err == nil {
			return nil
		}
		if c.life.failure() != nil {
			return ErrStopping
		}
		if !pause(ctx, retryAfter) {
			return fmt.Errorf("consensus: %w (%w)", err, ctx.Err())
		}
	}
}

// try joins one round of leader confirmation, and waits until this replica has executed that leader's last block. It
// returns an error if a later term begins first, because the new leader may drop that block.
func (c *currentReads) try(ctx context.Context) error {
	round := c.join()
	select {
	case <-round.done:
	case <-ctx.Done():
		return errUnconfirmed
	}
	for round.err == nil {
		_, moved := c.agreement.watchHeight()
		at := c.stores.ledger().AppliedIndex()
		if at >= round.leader.Block {
			return nil
		}
		if ctx.Err() != nil || c.life.failure() != nil || c.raft.CurrentTerm() > round.leader.Term {
			return fmt.Errorf("catching up: at entry %d of %d", at, round.leader.Block)
		}
		select {
		case <-moved:
		case <-time.After(retryAfter):
		}
	}
	return round.err
}

// join returns a round of leader confirmation that begins after this call. A round that is already running will not do,
// because its answers may predate the read.
func (c *currentReads) join() *readRound {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.next == nil {
		c.next = &readRound{done: make(chan struct{})}
		go c.run(c.next)
	}
	return c.next
}

// run waits for the previous round to end, and then polls the voters and stores the result in round.
func (c *currentReads) run(round *readRound) {
	defer close(round.done)
	c.running <- struct{}{}
	defer func() { <-c.running }()
	c.mu.Lock()
	c.next = nil
	c.mu.Unlock()
	round.leader, round.err = c.confirmLeader()
}

// confirmLeader polls the voters, and returns the leader's answer once a majority has reported no later term. It trusts
// only the leader that this node follows, because any other voter could falsely claim to lead. If that leader runs an
// earlier release, it returns the zero value and no error.
func (c *currentReads) confirmLeader() (readAnswer, error) {
	name := c.raft.leader()
	if name == "" {
		return readAnswer{}, errUnconfirmed
	}
	ctx, stop := c.raft.untilReplaced(c.life.ctx, name, 0)
	defer stop()
	var leader readAnswer
	var all []readAnswer
	for s, a := range poll(ctx, c.raft.voters(), c.ask) {
		leads, older := string(s.Address) == name, a.Position == nil && a.Missing == ""
		switch {
		case older && leads:
			return readAnswer{}, nil
		case older:
			all = append(all, readAnswer{ID: s.ID}) // an earlier release counts as agreeing
		case a.Position != nil && a.Position.ID == s.ID:
			all = append(all, *a.Position)
			if leads {
				leader = *a.Position
			}
		}
		if leader.confirmedBy(all) {
			return leader, nil
		}
	}
	return readAnswer{}, errUnconfirmed
}

// ask requests a voter's readAnswer. The request is not cancelled when the round ends, so that the stream to a slower
// voter stays usable. It returns ErrOverloaded if that voter has too many unanswered requests.
func (c *currentReads) ask(to string, a *answer) error {
	end, ok := c.unanswered.Take(to)
	if !ok {
		return ErrOverloaded
	}
	defer end()
	return c.asker.askFunc(c.life.ctx, question{Position: true})(to, a)
}

// confirmedBy reports whether, among the answers in all, a majority of the leader p's voters has no later term than p.
func (p readAnswer) confirmedBy(all []readAnswer) bool {
	count := 0
	for _, other := range all {
		if other.Term <= p.Term && slices.Contains(p.Voters, other.ID) {
			count++
		}
	}
	return count > len(p.Voters)/2
}

// answer returns this node's reply to a poll for a linearizable read: its term and, if it is the leader, its voters and
// last block. It fails if Raft is not running, or if the term changes meanwhile.
func (c *currentReads) answer() (*readAnswer, error) {
	if c.raft.running() == nil || c.life.failure() != nil {
		return nil, errors.New("it takes no part in consensus")
	}
	p := &readAnswer{ID: c.cfg.serverID(), Term: c.raft.CurrentTerm()}
	if c.raft.State() != raft.Leader {
		return p, nil
	}
	for _, s := range c.raft.voters() {
		p.Voters = append(p.Voters, s.ID)
	}
	var err error
	if p.Block, err = c.history.lastBlock(c.raft.LastIndex()); err != nil {
		return nil, err
	}
	if c.raft.CurrentTerm() != p.Term { // the log may be another leader's
		return nil, raft.ErrLeadershipLost
	}
	return p, nil
}
