package consensus

import (
	"carbonledger/state"
	"carbonledger/tx"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
)

// reloadValidators reads the list from the ledger, and tells the network and
// the reporters where it changed. A list that changed goes to the disk.
func (n *Node) reloadValidators() {
	list, sites, err := n.listedValidators()
	if err != nil {
		n.fail(fmt.Errorf("consensus: read the validators: %w", err))
		return
	}
	n.askedSites.Store(int64(sites))
	old := n.validators.Load()
	if old != nil && slices.EqualFunc(*old, list, func(a, b tx.Validator) bool { return a.Equal(&b) }) {
		return
	}
	n.list(list)
	if n.superseded.Load() != nil {
		return // it tells nobody anything
	}
	if old != nil {
		n.run(func(context.Context) { n.keepValidators() })
	}
	keep := map[string]bool{}
	for _, v := range list {
		keep[v.Name] = true
		if v.Name == n.cfg.Name || n.reporting[v.Name] != nil {
			continue
		}
		ctx, cancel := context.WithCancel(n.ctx)
		n.reporting[v.Name] = cancel
		n.run(func(context.Context) { n.reportTo(ctx, v.Name) }) // false only at the end
	}
	for name, cancel := range n.reporting {
		if !keep[name] {
			cancel()
			delete(n.reporting, name)
		}
	}
}

// keepValidators puts the state with a new list on the disk, beside the blocks that
// follow. Raft's log would replay it, but only once a leader is heard: a node that
// came back with the list of weeks ago might know none of those who could lead.
func (n *Node) keepValidators() {
	if err := n.Ledger().Flush(); err != nil && !errors.Is(err, state.ErrClosed) {
		n.fail(fmt.Errorf("consensus: keep the list of validators: %w", err))
	}
}

// listedValidators are the ledger's list, and how many sites it asks for (sites.go).
func (n *Node) listedValidators() (list []tx.Validator, sites int, err error) {
	v, err := n.Ledger().LogView()
	if err != nil {
		return nil, 0, err
	}
	list, e1 := v.Validators()
	sites, e2 := v.AcknowledgedSites()
	return list, sites, errors.Join(e1, e2, v.Close())
}

// listedAt is the ledger's list of validators, and the height of that list.
func (n *Node) listedAt() (uint64, []tx.Validator, error) {
	v, err := n.Ledger().View()
	if err != nil {
		return 0, nil, err
	}
	list, err := v.Validators()
	return v.Head().Height, list, errors.Join(err, v.Close())
}

// Validators are those that the ledger lists.
func (n *Node) Validators() []tx.Validator { return *n.validators.Load() }

// HasReportFrom reports whether this node has ever had a report from a validator, also from one that was removed since.
func (n *Node) HasReportFrom(v tx.Validator) bool {
	_, heard := n.memory.of(server(v).ID)
	return heard
}

func (n *Node) validator(name string) (tx.Validator, bool) {
	for _, v := range n.Validators() {
		if v.Name == name {
			return v, true
		}
	}
	return tx.Validator{}, false
}

func (n *Node) voters() []tx.Validator { return votersOf(n.Validators()) }

// raftVoters are the voters in Raft's latest configuration, by which it counts majorities.
func (n *Node) raftVoters() []raft.Server {
	r := n.running()
	if r == nil {
		return nil
	}
	servers := slices.Clone(r.GetConfiguration().Configuration().Servers)
	return slices.DeleteFunc(servers, func(s raft.Server) bool { return s.Suffrage != raft.Voter })
}

// otherVoters are raftVoters without this node.
func (n *Node) otherVoters() []raft.Server {
	return slices.DeleteFunc(n.raftVoters(), func(s raft.Server) bool { return s.ID == n.cfg.serverID() })
}

func votersOf(all []tx.Validator) []tx.Validator {
	return slices.DeleteFunc(slices.Clone(all), func(v tx.Validator) bool { return !v.Voter })
}

// isVoter says whether the ledger lists this very data directory as a voter.
func (n *Node) isVoter() bool {
	v, ok := n.validator(n.cfg.Name)
	return ok && v.Voter && server(v).ID == n.cfg.serverID()
}
