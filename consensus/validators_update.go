package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"carbonledger/internal/voterchain"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// reload reads the list from the ledger, and reports whether it has changed on a node that still takes part. A new list
// is passed to the network, and flushed to disk.
func (vs *validatorSet) reload() (changed bool) {
	list, sites, err := vs.readList()
	if err != nil {
		vs.life.fail(fmt.Errorf("consensus: read the validators: %w", err))
		return false
	}
	vs.requiredSites.Store(int64(sites))
	old := vs.listed.Load()
	if old != nil && slices.EqualFunc(*old, list, func(a, b tx.Validator) bool { return a.Equal(&b) }) {
		return false
	}
	vs.setListed(list)
	if vs.life.superseded.Load() != nil {
		return false // it tells nobody anything
	}
	if old != nil {
		vs.life.run(func(context.Context) { vs.flush() })
	}
	return true
}

// readList are the ledger's list, and how many sites it asks for (sites.go).
func (vs *validatorSet) readList() (list []tx.Validator, sites int, err error) {
	v, err := vs.stores.ledger().LogView()
	if err != nil {
		return nil, 0, err
	}
	list, e1 := v.Validators()
	sites, e2 := v.AcknowledgedSites()
	return list, sites, errors.Join(e1, e2, v.Close())
}

// readListAndHeight is the ledger's list of validators, and the height of that list.
func (vs *validatorSet) readListAndHeight() (uint64, []tx.Validator, error) {
	v, err := vs.stores.ledger().View()
	if err != nil {
		return 0, nil, err
	}
	list, err := v.Validators()
	return v.Head().Height, list, errors.Join(err, v.Close())
}

// recentLists are the ledger's lists of validators of the last settledBlocks, oldest first.
func (vs *validatorSet) recentLists() ([][]tx.Validator, error) {
	v, err := vs.stores.ledger().View()
	if err != nil {
		return nil, err
	}
	height := v.Head().Height
	lists, err := v.ValidatorsSince(height - min(height, settledBlocks))
	return lists, errors.Join(err, v.Close())
}

// flush puts the state with a new list on the disk, beside the blocks that
// follow. Raft's log would replay it, but only once a leader is heard: a node that
// came back with the list of weeks ago might know none of those who could lead.
func (vs *validatorSet) flush() {
	if err := vs.stores.ledger().Flush(); err != nil && !errors.Is(err, state.ErrClosed) {
		vs.life.fail(fmt.Errorf("consensus: keep the list of validators: %w", err))
	}
}

// setListed takes over the ledger's list of validators. Whoever is not in it any more
// leaves, and stays as well known as one that is introduced while Raft's configuration
// has it.
func (vs *validatorSet) setListed(all []tx.Validator) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	if old := vs.listed.Load(); old != nil {
		vs.former, vs.leaving = unlisted(append(vs.former, *old...), all), unlisted(append(vs.leaving, *old...), all)
		vs.noteDelisted(*old, all)
	}
	vs.listed.Store(&all)
	vs.notifyNetwork()
}

// unlisted returns the validators whose name and key are not in the list; of several with one name or key, the last.
func unlisted(validators, list []tx.Validator) (rest []tx.Validator) {
	for i, v := range validators {
		same := func(w tx.Validator) bool { return v.Name == w.Name || string(v.NodeKey) == string(w.NodeKey) }
		if !slices.ContainsFunc(list, same) && !slices.ContainsFunc(validators[i+1:], same) {
			rest = append(rest, v)
		}
	}
	return rest
}

// loadFormer finds, at the start, the validators that the ledger listed recently. If the nodes stopped between a
// removal on the ledger and the one in Raft, no leader can be elected without them.
func (vs *validatorSet) loadFormer() error {
	lists, err := vs.recentLists()
	if err != nil {
		return fmt.Errorf("consensus: read the recent lists of validators: %w", err)
	}
	vs.mu.Lock()
	defer vs.mu.Unlock()
	vs.former = unlisted(slices.Concat(lists...), vs.all())
	vs.noteDelisted(slices.Concat(lists...), vs.all())
	return nil
}

// noteDelisted tells a validator that was removed from one that is not admitted yet. Callers hold listing.
func (vs *validatorSet) noteDelisted(earlier, now []tx.Validator) {
	self := func(v tx.Validator) bool { return server(v).ID == vs.cfg.serverID() }
	vs.delisted.Store(!slices.ContainsFunc(now, self) && (vs.delisted.Load() || slices.ContainsFunc(earlier, self)))
}

// updateLeaving admits the former validators that Raft's configuration has, and no others. A configuration that a new
// leader takes back can bring one in again.
func (vs *validatorSet) updateLeaving() {
	r := vs.raft.running()
	if r == nil {
		return
	}
	vs.mu.Lock()
	defer vs.mu.Unlock()
	servers := r.GetConfiguration().Configuration().Servers
	leaving := slices.DeleteFunc(slices.Clone(vs.former), func(v tx.Validator) bool {
		return !slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == server(v).ID })
	})
	if !slices.EqualFunc(leaving, vs.leaving, func(a, b tx.Validator) bool { return a.Equal(&b) }) {
		vs.leaving = leaving
		vs.notifyNetwork()
	}
}

// setIntroduced takes over a list of validators and tells the network.
func (vs *validatorSet) setIntroduced(all []tx.Validator) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	vs.newer.Store(&all)
	vs.notifyNetwork()
}

// chainKeeper maintains the signed history of the voters (docs/adr/060).
type chainKeeper interface {
	Chain() voterchain.Chain
	// Newer returns verified validators that the local ledger has not reached, or nil.
	Newer() []tx.Validator
	// Signing reports whether signatures of the latest change are still expected.
	Signing() bool
	// PublicKeys returns the cosigning keys and log keys that this validator holds.
	PublicKeys() [][]byte
}

// followChain admits the validators that the chain leads to, and returns them. It returns nil if the ledger is current.
func (vs *validatorSet) followChain() []tx.Validator {
	if vs.cfg.Keeper == nil {
		return nil
	}
	newer := vs.cfg.Keeper.Newer()
	if newer != nil && !slices.EqualFunc(newer, vs.introduced(), func(a, b tx.Validator) bool { return a.Equal(&b) }) {
		vs.cfg.Logger.Info("consensus: learned the current validators from the validator chain", "validators", len(newer))
		vs.setIntroduced(newer)
	}
	return newer
}

// startupList is who this node asks at its start: the chain's newer list, the file's while its own
// ledger does not name it, else the ledger's.
func (vs *validatorSet) startupList() []tx.Validator {
	if newer := vs.followChain(); newer != nil {
		return newer
	}
	if _, listed := vs.find(vs.cfg.Name); !listed && len(vs.introduced()) > 0 {
		return vs.introduced()
	}
	return vs.all()
}

// notifyNetwork gives the network the ledger's list and who is introduced
// beside it, or leaves. Callers hold listing.
func (vs *validatorSet) notifyNetwork() {
	listed := slices.Clone(vs.all())
	restricted := unlisted(vs.leaving, vs.introduced())
	for _, v := range vs.introduced() {
		// The introduction may be the older of the two: a listed validator keeps all its streams.
		if i := slices.IndexFunc(listed, func(w tx.Validator) bool {
			return w.Name == v.Name && sameDirectory(v, w) && string(v.NodeKey) == string(w.NodeKey)
		}); i >= 0 {
			listed[i].Address = v.Address
		} else {
			restricted = append(restricted, v)
		}
	}
	// An introduced validator takes the place of one that lost its name or key.
	listed = slices.DeleteFunc(listed, func(w tx.Validator) bool {
		return slices.ContainsFunc(restricted, func(v tx.Validator) bool { return v.Name == w.Name || string(v.NodeKey) == string(w.NodeKey) })
	})
	vs.cfg.OnValidators(listed, restricted)
}
