package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// handover moves the leadership to another voter, for every reason. Raft's own transfer is not used: it refuses writes
// while the target catches up, needs the main loop, and can stay "in progress" for good (hashicorp/raft#696).
//
// All it sends is TimeoutNow, which starts an ordinary election, so safety does not depend on it. Each wait is bounded,
// and the only state is the hold on new blocks, which ends with the call.
type handover struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	validators *validatorSet
	asker      *asker
	followers  *followers
	pace       *pace
	transport  *transport

	// turn is held by the one planned handover that is under way.
	turn chan struct{}
}

// planned hands over once the target has the whole log, and logs a failure. It takes four leases at most.
func (h *handover) planned(ctx context.Context, name string) error {
	select {
	case h.turn <- struct{}{}:
		defer func() { <-h.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := h.transfer(ctx, name); err != nil {
		h.cfg.Logger.Warn("consensus: hand over", "to", name, "error", err)
		return fmt.Errorf("consensus: hand over to %s: %w", name, err)
	}
	return nil
}

func (h *handover) transfer(ctx context.Context, name string) error {
	if !h.raft.leads() {
		return raft.ErrNotLeader
	}
	term := h.raft.CurrentTerm()
	lease := h.cfg.Timing.Lease
	voters := h.raft.otherVoters()
	i := slices.IndexFunc(voters, func(s raft.Server) bool { return string(s.Address) == name })
	if i < 0 {
		return errors.New("it has no vote yet, or is not another validator")
	}
	to, began := voters[i], time.Now()
	deposed := func() bool { return h.raft.CurrentTerm() != term || !h.raft.leads() }
	within := func(entries uint64) bool { return h.followers.storedIn(to.Address, term)+entries >= h.raft.LastIndex() }
	keepsUp := func() bool { return within(maxInFlight) && h.followers.reachable(to.Address, time.Since(began)) }
	if !waitUntil(ctx, lease, func() bool { return deposed() || keepsUp() }) {
		return errors.New("it does not answer, or is too far behind")
	}

	defer h.pace.hold()()
	waitUntil(ctx, lease, h.pace.allExecuted) // otherwise their outcome would be unknown here
	if !waitUntil(ctx, lease/2, func() bool { return deposed() || within(0) }) {
		return errors.New("it has not stored the last entry")
	}
	if deposed() {
		return raft.ErrLeadershipLost
	}
	ctx, cancel := context.WithTimeout(ctx, lease)
	defer cancel()
	if err := h.callElection(ctx, to); err != nil {
		return err
	}
	if !waitUntil(ctx, lease, func() bool { return h.raft.leader() == name }) {
		return errors.New("it has not won the election")
	}
	return nil
}

// urgent hands over to the standby with the longest log. It waits neither for that log nor for Raft's main loop, which
// may hang. The caller has stopped proposing; if this fails, the followers replace the leader.
func (h *handover) urgent(among []standby, why string) {
	pause(h.life.ctx, h.cfg.stallUnit()/10) // entries on their way may still change who has the longest log
	stored := h.followers.stored
	to := slices.MaxFunc(among, func(a, b standby) int {
		return cmp.Or(cmp.Compare(stored(a.Address), stored(b.Address)),
			cmp.Compare(h.validators.preference(a.Server, a.Unfit), h.validators.preference(b.Server, b.Unfit)))
	})
	ctx, cancel := context.WithTimeout(h.life.ctx, h.cfg.stallUnit())
	defer cancel()
	err := h.callElection(ctx, to.Server)
	h.cfg.Logger.Warn("consensus: handing over leadership", "to", string(to.Address), "because", why)
	if err != nil {
		h.cfg.Logger.Warn("consensus: hand over", "error", err)
	}
}

// callElection makes a voter stand at once.
func (h *handover) callElection(ctx context.Context, to raft.Server) error {
	sent := make(chan error, 1)
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(h.cfg.serverID()), Addr: []byte(h.cfg.Name)}
	go func() { // it ends with the transport
		sent <- h.transport.TimeoutNow(to.ID, to.Address, &raft.TimeoutNowRequest{RPCHeader: header}, new(raft.TimeoutNowResponse))
	}()
	select {
	case err := <-sent:
		return err
	case <-ctx.Done():
		return fmt.Errorf("it does not answer: %w", ctx.Err())
	}
}

// standby is a voter that works much faster than this node.
type standby struct {
	raft.Server
	vitals
}

// fasterMajority returns a majority of voters whose steps take a fraction of the given one, or nil. Leaving out those
// that are recovering keeps leadership from circling when it is the leader's load that slows a node down.
func (h *handover) fasterMajority(ctx context.Context, step time.Duration, withRecovering bool) (faster []standby) {
	ctx, cancel := context.WithTimeout(ctx, h.cfg.stallUnit())
	defer cancel()
	voters := h.raft.voters()
	for s, a := range poll(ctx, h.raft.otherVoters(), h.asker.askFunc(ctx, question{Vitals: true})) {
		if v := a.Vitals; !v.Unable && v.Step < step/slowTimes && (withRecovering || !v.Recovering) {
			faster = append(faster, standby{s, v})
		}
		if len(faster) > len(voters)/2 {
			return faster
		}
	}
	return nil
}
