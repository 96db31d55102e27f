package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// The ledger lists the validators, and Raft's configuration follows that list. The leader changes the configuration,
// and followers accept only a configuration that follows from the list.

// settledBlocks is the number of blocks after which Raft's configuration is assumed to reflect a change in the ledger's
// list of validators. The leader normally applies such a change within seconds.
const settledBlocks = 4096

// membership changes the validators safely. It refuses transactions that would leave no running majority, and moves
// Raft's configuration towards the ledger's list.
type membership struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	validators *validatorSet
	asker      *asker
	followers  *followers
	agreement  *agreement
	bans       *banList
	transport  *transport
	handover   *handover

	// turn is a semaphore that admits one request at a time that may change the validators.
	turn chan struct{}
}

// reconfigure moves Raft's configuration one step towards the ledger's list of validators.
func (mb *membership) reconfigure() {
	have := mb.raft.GetConfiguration().Configuration().Servers
	lease := mb.cfg.Timing.Lease
	running := func(s raft.Server) bool {
		return s.ID == mb.cfg.serverID() || mb.followers.reachable(s.Address, lease)
	}
	step, ok := nextStep(have, servers(mb.validators.all()), mb.cfg.serverID(), running)
	// A running voter stays in Raft while signatures for the validator chain are pending: it must execute its own
	// removal in order to sign it.
	if !ok || step.action == remove && running(step.Server) && mb.cfg.Keeper != nil && mb.cfg.Keeper.Signing() {
		return
	}
	mb.cfg.Logger.Info("consensus: changing Raft's configuration", "action", step.action, "id", step.ID)
	if step.Suffrage == raft.Voter && (step.action == demote || step.action == remove) {
		mb.transport.demoted.Store(step.ID, true)
	}
	switch step.action {
	case addNonvoter:
		mb.logChange(mb.raft.AddNonvoter(step.ID, step.Address, 0, lease))
	case addVoter:
		mb.logChange(mb.raft.AddVoter(step.ID, step.Address, 0, lease))
	case demote:
		mb.logChange(mb.raft.DemoteVoter(step.ID, 0, lease))
	case remove:
		mb.logChange(mb.raft.RemoveServer(step.ID, 0, lease))
	case handOver:
		_ = mb.handover.planned(mb.life.ctx, string(step.Address)) // upkeep tries again
	}
}

// step is one change of Raft's configuration.
type step struct {
	action action
	raft.Server
}

type action string

const (
	addNonvoter action = "add non-voter"
	addVoter    action = "add voter"
	demote      action = "demote"
	remove      action = "remove"
	handOver    action = "hand over"
)

// steps returns the single-server changes that Raft can make now to move the configuration have towards want.
func steps(have, want []raft.Server) (all []step) {
	for _, h := range have {
		if !slices.ContainsFunc(want, func(w raft.Server) bool { return w.ID == h.ID }) {
			all = append(all, step{remove, h})
		}
	}
	for _, w := range want {
		i := slices.IndexFunc(have, func(h raft.Server) bool { return h.Address == w.Address })
		switch {
		case i >= 0 && (have[i] == w || have[i].ID != w.ID): // done, or the name's old incarnation must be removed first
		case w.Suffrage == raft.Voter:
			all = append(all, step{addVoter, w})
		case i >= 0:
			all = append(all, step{demote, have[i]})
		default:
			all = append(all, step{addNonvoter, w})
		}
	}
	return all
}

// nextStep chooses a change from have towards want after which a majority of the voters is running, and returns false
// if there is none. As long as want differs from have and has such a majority, there always is one.
//
// A leader hands over before it loses its vote. If it crashed with that change in its log alone, it would neither
// stand for election nor vote for a node with a shorter log.
func nextStep(have, want []raft.Server, leader raft.ServerID, running func(raft.Server) bool) (step, bool) {
	weight := func(s raft.Server) int {
		switch {
		case s.Suffrage != raft.Voter:
			return 0
		case running(s):
			return 1
		}
		return -1
	}
	margin := 0 // running voters minus stopped voters
	for _, s := range have {
		margin += weight(s)
	}
	gain := func(s step) int {
		if s.action == addVoter {
			return weight(s.Server)
		}
		return -weight(s.Server)
	}
	all, leaves := steps(have, want), false
	slices.SortStableFunc(all, func(a, b step) int { return gain(b) - gain(a) })
	for _, s := range all {
		switch {
		case margin+gain(s) <= 0:
		case s.ID == leader:
			leaves = true
		default:
			return s, true
		}
	}
	var successors []raft.Server
	for _, s := range have {
		if leaves && weight(s) > 0 && slices.Contains(want, s) {
			successors = append(successors, s)
		}
	}
	if len(successors) == 0 {
		return step{}, false
	}
	// The choice is random, so that a successor that lags is not retried indefinitely.
	return step{handOver, successors[rand.N(len(successors))]}, true
}

// logChange waits for a change of Raft's configuration to complete, and logs a failure.
func (mb *membership) logChange(f raft.IndexFuture) {
	if err := mb.raft.await(f); err != nil {
		mb.cfg.Logger.Warn("consensus: change the membership", "error", err)
	}
}

// pendingMembership describes each difference between the ledger's list of validators and Raft's configuration,
// servers. It returns nil if they match, or if this node has not received a configuration yet.
func pendingMembership(listed []tx.Validator, servers []raft.Server) (pending []string) {
	have := map[raft.ServerID]raft.ServerSuffrage{}
	for _, s := range servers {
		have[s.ID] = s.Suffrage
	}
	if len(have) == 0 {
		return nil
	}
	for _, v := range listed {
		s := server(v)
		suffrage, known := have[s.ID]
		delete(have, s.ID)
		switch {
		case known && suffrage == s.Suffrage:
		case v.Voter:
			pending = append(pending, v.Name+" has no vote yet")
		case known:
			pending = append(pending, v.Name+" still has a vote")
		default:
			pending = append(pending, v.Name+" is not admitted yet")
		}
	}
	for id := range have {
		pending = append(pending, string(id)+" is not removed yet")
	}
	slices.Sort(pending)
	return pending
}

// configurationFits reports whether an encoded Raft configuration follows from the ledger's lists of validators in the
// last settledBlocks blocks: it has no server that they lack, and omits no voter that all of them have. A malformed
// configuration is a protocol violation.
func (vs *validatorSet) configurationFits(data []byte) (fits bool, err error) {
	if !vs.stores.ledger().IndexKnown() {
		return true, nil // a rebuilt ledger is sent old entries, and its node has no vote
	}
	servers, err := decodeServers(data)
	if err != nil {
		return false, violation{err.Error()}
	}
	lists, err := vs.recentLists()
	if err != nil {
		return false, err
	}
	return follows(servers, lists), nil
}

// decodeServers decodes a Raft configuration. It returns an error where raft.DecodeConfiguration would panic, and for a
// non-canonical encoding.
func decodeServers(data []byte) (servers []raft.Server, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("it sent an invalid configuration: %v", r)
		}
	}()
	c := raft.DecodeConfiguration(data)
	if !bytes.Equal(raft.EncodeConfiguration(c), data) {
		return nil, errors.New("it sent a configuration in a non-canonical encoding")
	}
	return c.Servers, nil
}

// follows reports whether a Raft configuration is consistent with the given lists of validators: its servers are
// distinct, each appears in some list, and it has every voter that appears in all lists.
func follows(servers []raft.Server, lists [][]tx.Validator) bool {
	listed := func(list []tx.Validator, s raft.Server) bool {
		return slices.ContainsFunc(list, func(v tx.Validator) bool { return server(v) == s })
	}
	for i, s := range servers {
		if slices.ContainsFunc(servers[:i], func(other raft.Server) bool { return other.ID == s.ID }) {
			return false
		}
		if !slices.ContainsFunc(lists, func(list []tx.Validator) bool { return listed(list, s) }) {
			return false
		}
	}
	for _, v := range lists[0] {
		s := server(v)
		always := v.Voter && !slices.ContainsFunc(lists, func(list []tx.Validator) bool { return !listed(list, s) })
		if always && !slices.Contains(servers, s) {
			return false
		}
	}
	return true
}
