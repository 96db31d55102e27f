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
// term. All answer after the read began, so no later leader existed when it began. Whatever any validator had executed
// by then is therefore in that leader's log, and the read waits until the block is executed here. The leader's commit
// index would be too low, because a follower may execute an entry, and give its receipt, first (package raftcommit).
type currentReads struct {
	cfg       *Config
	life      *lifecycle
	raft      *raftHandle
	stores    *stores
	history   *localHistory
	asker     *asker
	agreement *agreement

	// unanswered bounds the questions that a slow voter still owes from earlier rounds.
	unanswered limited.Turns
	// running is held during a round.
	running chan struct{}

	mu sync.Mutex
	// next is the round that has not begun yet, which new reads share.
	next *readRound
}

type readRound struct {
	done chan struct{}
	// leader is the confirmed answer. It is zero if the leader runs an earlier release.
	leader readAnswer
	err    error
}

// readAnswer is a voter's answer in a round. An earlier release sends none.
type readAnswer struct {
	ID   raft.ServerID `json:"id"`
	Term uint64        `json:"term"`
	// Only a leader sends its Voters, and the index of its last Block.
	Voters []raft.ServerID `json:"voters,omitempty"`
	Block  uint64          `json:"block,omitempty"`
}

var errUnconfirmed = errors.New("no majority of voters has confirmed a leader")

// waitCurrent implements Node.WaitCurrent.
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

// try takes part in one round, and waits for its block. A later leader may drop that block.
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

// join returns a round that begins after this call.
func (c *currentReads) join() *readRound {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.next == nil {
		c.next = &readRound{done: make(chan struct{})}
		go c.run(c.next)
	}
	return c.next
}

func (c *currentReads) run(round *readRound) {
	defer close(round.done)
	c.running <- struct{}{}
	defer func() { <-c.running }()
	c.mu.Lock()
	c.next = nil
	c.mu.Unlock()
	round.leader, round.err = c.confirmLeader()
}

// confirmLeader believes only the leader that this node follows: any other voter could claim to lead.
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
			all = append(all, readAnswer{ID: s.ID}) // it does not object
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

// ask outlasts the round, so that the stream to a slower voter stays usable.
func (c *currentReads) ask(to string, a *answer) error {
	end, ok := c.unanswered.Take(to)
	if !ok {
		return ErrOverloaded
	}
	defer end()
	return c.asker.askFunc(c.life.ctx, question{Position: true})(to, a)
}

func (p readAnswer) confirmedBy(all []readAnswer) bool {
	count := 0
	for _, other := range all {
		if other.Term <= p.Term && slices.Contains(p.Voters, other.ID) {
			count++
		}
	}
	return count > len(p.Voters)/2
}

// answer is this voter's part in a round.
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
