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

// reload reads the list of validators from the ledger. A new list is passed to the network layer and flushed to disk.
// It reports whether the list has changed, but always returns false on a node that a forced recovery has superseded.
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
		return false // a superseded node must send no reports
	}
	if old != nil {
		vs.life.run(func(context.Context) { vs.flush() })
	}
	return true
}

// readList reads from the ledger the list of validators, and the number of sites that must have a block before it is
// acknowledged (agreement_sites.go).
func (vs *validatorSet) readList() (list []tx.Validator, sites int, err error) {
	v, err := vs.stores.ledger().LogView()
	if err != nil {
		return nil, 0, err
	}
	list, e1 := v.Validators()
	sites, e2 := v.AcknowledgedSites()
	return list, sites, errors.Join(e1, e2, v.Close())
}

// readListAndHeight returns the ledger's current height and its list of validators at that height.
func (vs *validatorSet) readListAndHeight() (uint64, []tx.Validator, error) {
	v, err := vs.stores.ledger().View()
	if err != nil {
		return 0, nil, err
	}
	list, err := v.Validators()
	return v.Head().Height, list, errors.Join(err, v.Close())
}

// recentLists returns every list of validators that the ledger had during the last settledBlocks blocks, oldest first.
func (vs *validatorSet) recentLists() ([][]tx.Validator, error) {
	v, err := vs.stores.ledger().View()
	if err != nil {
		return nil, err
	}
	height := v.Head().Height
	lists, err := v.ValidatorsSince(height - min(height, settledBlocks))
	return lists, errors.Join(err, v.Close())
}

// flush writes the ledger's state to disk after the list of validators has changed, while later blocks execute. After a
// crash Raft would replay the change, but only once a leader is reachable, and a node that restarted with an old list
// might know none of the validators that can lead.
func (vs *validatorSet) flush() {
	if err := vs.stores.ledger().Flush(); err != nil && !errors.Is(err, state.ErrClosed) {
		vs.life.fail(fmt.Errorf("consensus: keep the list of validators: %w", err))
	}
}

// setListed installs all as the ledger's list of validators, and notifies the network layer. A validator that is no
// longer listed keeps access to IntroducedStreams while it is in Raft's configuration.
func (vs *validatorSet) setListed(all []tx.Validator) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	if old := vs.listed.Load(); old != nil {
		vs.former = unlisted(append(vs.former, *old...), all)
		vs.leaving = unlisted(append(vs.leaving, *old...), all)
		vs.noteDelisted(*old, all)
	}
	vs.listed.Store(&all)
	vs.notifyNetwork()
}

// unlisted returns the validators that share neither their name nor their node key with a member of list. Of several
// that share a name or key with each other, it keeps the last.
func unlisted(validators, list []tx.Validator) (rest []tx.Validator) {
	for i, v := range validators {
		same := func(w tx.Validator) bool { return v.Name == w.Name || string(v.NodeKey) == string(w.NodeKey) }
		if !slices.ContainsFunc(list, same) && !slices.ContainsFunc(validators[i+1:], same) {
			rest = append(rest, v)
		}
	}
	return rest
}

// loadFormer loads, at startup, the validators that the ledger has removed recently. If the nodes stopped after a
// removal on the ledger but before the one in Raft, no leader can be elected without those validators.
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

// noteDelisted updates vs.delisted from the earlier and the present list of validators. It distinguishes a node that
// was removed from one that has not been admitted yet. The caller must hold vs.mu.
func (vs *validatorSet) noteDelisted(earlier, now []tx.Validator) {
	self := func(v tx.Validator) bool { return server(v).ID == vs.cfg.serverID() }
	vs.delisted.Store(!slices.ContainsFunc(now, self) && (vs.delisted.Load() || slices.ContainsFunc(earlier, self)))
}

// updateLeaving makes the network layer admit exactly those removed validators that are still in Raft's configuration.
// A validator can be admitted again if a new leader discards the configuration entry that removed it.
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

// setIntroduced installs a verified list of validators that was learned from outside the local ledger, and notifies the
// network layer. A nil list clears it.
func (vs *validatorSet) setIntroduced(all []tx.Validator) {
	vs.mu.Lock()
	defer vs.mu.Unlock()
	vs.newer.Store(&all)
	vs.notifyNetwork()
}

// chainKeeper maintains the validator chain: the history of voter sets, each signed by a majority of the one before
// (ADR 060).
type chainKeeper interface {
	Chain() voterchain.Chain
	// Newer returns verified validators that the local ledger has not reached, or nil.
	Newer() []tx.Validator
	// Signing reports whether signatures of the latest change of validators are still expected.
	Signing() bool
	// PublicKeys returns the cosigning keys and log keys that this validator holds.
	PublicKeys() [][]byte
}

// followChain admits and returns the current validators according to the validator chain (the signed history of voter
// sets). It returns nil if there is no chain, or if the chain is not ahead of the local ledger.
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

// startupList returns the validators that the rollback check queries at startup. They come from the validator chain if
// that is ahead of the local ledger, else from the introduced list (such as a signed validator-set update) if the
// ledger does not list this node, and otherwise from the ledger.
func (vs *validatorSet) startupList() []tx.Validator {
	if newer := vs.followChain(); newer != nil {
		return newer
	}
	if _, listed := vs.find(vs.cfg.Name); !listed && len(vs.introduced()) > 0 {
		return vs.introduced()
	}
	return vs.all()
}

// notifyNetwork calls Config.OnValidators with two lists: the ledger's validators, and those that may open only
// IntroducedStreams because they were learned from another source or are being removed. The caller must hold vs.mu.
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
