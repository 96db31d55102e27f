package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// reloadValidators reads the ledger's list of validators, and adapts the report streams to a new one.
func (f *fsm) reloadValidators() {
	if f.validators.reload() {
		f.reporter.followValidators()
	}
}

// validatorSet knows who the validators are: those that the local ledger lists, newer ones that this node has learned
// of in another way, and removed ones that Raft still counts. It tells the network whom to admit.
type validatorSet struct {
	cfg    *Config
	life   *lifecycle
	raft   *raftHandle
	stores *stores

	// listed is the local ledger's list. The pointer changes exactly when the list does.
	listed atomic.Pointer[[]tx.Validator]
	// strangers is a verified list that is newer than the local ledger's, if this node has one.
	strangers atomic.Pointer[[]tx.Validator]
	// askedSites is the parameter sites.acknowledged: the number of sites that must have a block before it is acknowledged.
	askedSites atomic.Int64
	// delisted is set once the local ledger has removed this validator.
	delisted atomic.Bool

	// listing orders the changes of the lists and the calls of Config.OnValidators, and guards the fields below it.
	listing sync.Mutex
	// former are the validators that the ledger removed recently; leaving are those that Raft's configuration still has.
	former, leaving []tx.Validator
}

// reload reads the list from the ledger, and reports whether it has changed on a node that still takes part. A new list
// is passed to the network, and flushed to disk.
func (vs *validatorSet) reload() (changed bool) {
	list, sites, err := vs.listedValidators()
	if err != nil {
		vs.life.fail(fmt.Errorf("consensus: read the validators: %w", err))
		return false
	}
	vs.askedSites.Store(int64(sites))
	old := vs.listed.Load()
	if old != nil && slices.EqualFunc(*old, list, func(a, b tx.Validator) bool { return a.Equal(&b) }) {
		return false
	}
	vs.list(list)
	if vs.life.superseded.Load() != nil {
		return false // it tells nobody anything
	}
	if old != nil {
		vs.life.run(func(context.Context) { vs.keepValidators() })
	}
	return true
}

// followValidators starts a sender for each listed peer that has none, and stops the senders to removed ones.
func (rp *reporter) followValidators() {
	keep := map[string]bool{}
	for _, v := range rp.validators.all() {
		keep[v.Name] = true
		if v.Name == rp.cfg.Name || rp.reporting[v.Name] != nil {
			continue
		}
		ctx, cancel := context.WithCancel(rp.life.ctx)
		rp.reporting[v.Name] = cancel
		rp.life.run(func(context.Context) { rp.reportTo(ctx, v.Name) }) // false only at the end
	}
	for name, cancel := range rp.reporting {
		if !keep[name] {
			cancel()
			delete(rp.reporting, name)
		}
	}
}

// keepValidators puts the state with a new list on the disk, beside the blocks that
// follow. Raft's log would replay it, but only once a leader is heard: a node that
// came back with the list of weeks ago might know none of those who could lead.
func (vs *validatorSet) keepValidators() {
	if err := vs.stores.ledger().Flush(); err != nil && !errors.Is(err, state.ErrClosed) {
		vs.life.fail(fmt.Errorf("consensus: keep the list of validators: %w", err))
	}
}

// listedValidators are the ledger's list, and how many sites it asks for (sites.go).
func (vs *validatorSet) listedValidators() (list []tx.Validator, sites int, err error) {
	v, err := vs.stores.ledger().LogView()
	if err != nil {
		return nil, 0, err
	}
	list, e1 := v.Validators()
	sites, e2 := v.AcknowledgedSites()
	return list, sites, errors.Join(e1, e2, v.Close())
}

// listedAt is the ledger's list of validators, and the height of that list.
func (vs *validatorSet) listedAt() (uint64, []tx.Validator, error) {
	v, err := vs.stores.ledger().View()
	if err != nil {
		return 0, nil, err
	}
	list, err := v.Validators()
	return v.Head().Height, list, errors.Join(err, v.Close())
}

// all implements Node.Validators.
func (vs *validatorSet) all() []tx.Validator { return *vs.listed.Load() }

func (vs *validatorSet) validator(name string) (tx.Validator, bool) {
	for _, v := range vs.all() {
		if v.Name == name {
			return v, true
		}
	}
	return tx.Validator{}, false
}

func (vs *validatorSet) voters() []tx.Validator { return votersOf(vs.all()) }

// voters are the voters in Raft's latest configuration, by which it counts majorities.
func (rh *raftHandle) voters() []raft.Server {
	r := rh.running()
	if r == nil {
		return nil
	}
	servers := slices.Clone(r.GetConfiguration().Configuration().Servers)
	return slices.DeleteFunc(servers, func(s raft.Server) bool { return s.Suffrage != raft.Voter })
}

// otherVoters are raftVoters without this node.
func (rh *raftHandle) otherVoters() []raft.Server {
	return slices.DeleteFunc(rh.voters(), func(s raft.Server) bool { return s.ID == rh.cfg.serverID() })
}

func votersOf(all []tx.Validator) []tx.Validator {
	return slices.DeleteFunc(slices.Clone(all), func(v tx.Validator) bool { return !v.Voter })
}

// isVoter says whether the ledger lists this very data directory as a voter.
func (vs *validatorSet) isVoter() bool {
	v, ok := vs.validator(vs.cfg.Name)
	return ok && v.Voter && server(v).ID == vs.cfg.serverID()
}
