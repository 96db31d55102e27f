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

// handover transfers leadership to another voter. It replaces Raft's own transfer, which refuses writes while the
// target catches up, needs the main loop, and can stay "in progress" permanently (hashicorp/raft#696).
//
// It sends only TimeoutNow, which starts an ordinary election, so safety does not depend on it. Each wait is bounded,
// and its only state is the hold on new blocks, which ends with the call.
type handover struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	validators *validatorSet
	asker      *asker
	followers  *followers
	pace       *pace
	transport  *transport

	// turn is a semaphore that admits one planned handover at a time.
	turn chan struct{}
}

// planned transfers leadership to the named voter once that voter has the whole log, and logs a failure. The transfer
// takes four leases at most.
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

// transfer performs the steps of a planned handover (ADR 076): it waits until the named voter nearly has the whole log,
// pauses new blocks, waits until it has the last entry, and makes it start an election.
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
	waitUntil(ctx, lease, h.pace.allExecuted) // otherwise the blocks in flight would end with an unknown outcome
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

// urgent transfers leadership at once to the voter in among that has the longest log; why is logged. It waits neither
// for that voter to catch up nor for Raft's main loop, which may hang. The caller must have stopped proposing. If the
// transfer fails, the followers replace the leader by an ordinary election.
func (h *handover) urgent(among []standby, why string) {
	pause(h.life.ctx, h.cfg.stallUnit()/10) // entries in transit may still change which log is longest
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

// callElection sends TimeoutNow to a voter, which makes it start an election at once.
func (h *handover) callElection(ctx context.Context, to raft.Server) error {
	sent := make(chan error, 1)
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(h.cfg.serverID()), Addr: []byte(h.cfg.Name)}
	go func() { // ends at the latest when the transport is closed
		sent <- h.transport.TimeoutNow(to.ID, to.Address, &raft.TimeoutNowRequest{RPCHeader: header}, new(raft.TimeoutNowResponse))
	}()
	select {
	case err := <-sent:
		return err
	case <-ctx.Done():
		return fmt.Errorf("it does not answer: %w", ctx.Err())
	}
}

// standby is a voter that could take over from this node because it works much faster, with the vitals that it
// reported.
type standby struct {
	raft.Server
	vitals
}

// fasterMajority polls the other voters, and returns a majority of voters whose steps of work take less than
// step/slowTimes, or nil if there is none. Voters that were stalled recently count only if withRecovering is set.
// Excluding them keeps leadership from circling when it is the leader's load that slows a node down.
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
