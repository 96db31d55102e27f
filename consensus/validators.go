package consensus

import (
	"bytes"
	"slices"
	"sync"
	"sync/atomic"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// validatorSet tracks the validators: those that the local ledger lists, newer ones that this node has learned of from
// another source, and removed ones that Raft still counts. It tells the network layer which peers to admit.
type validatorSet struct {
	cfg    *Config
	life   *lifecycle
	raft   *raftHandle
	stores *stores

	// listed holds the validators that the local ledger lists. The pointer changes exactly when the list does.
	listed atomic.Pointer[[]tx.Validator]
	// newer holds a verified list of validators that is newer than the local ledger's, if this node has one.
	newer atomic.Pointer[[]tx.Validator]
	// requiredSites is the parameter sites.acknowledged: the number of sites that must have a block before it is
	// acknowledged.
	requiredSites atomic.Int64
	// delisted is set once the local ledger has removed this validator.
	delisted atomic.Bool

	// mu orders the changes of the lists and the calls of Config.OnValidators, and guards the fields below it.
	mu sync.Mutex
	// former holds the validators that the ledger removed recently. leaving holds those of them that are still in
	// Raft's configuration.
	former, leaving []tx.Validator
}

// all returns the validators that the local ledger lists. The caller must not modify the slice.
func (vs *validatorSet) all() []tx.Validator { return *vs.listed.Load() }

// find returns the named validator from the local ledger's list, and whether it is listed.
func (vs *validatorSet) find(name string) (tx.Validator, bool) { return named(vs.all(), name) }

// voters returns the voters on the local ledger's list, which may differ from those in Raft's configuration.
func (vs *validatorSet) voters() []tx.Validator { return votersOf(vs.all()) }

func votersOf(all []tx.Validator) []tx.Validator {
	return slices.DeleteFunc(slices.Clone(all), func(v tx.Validator) bool { return !v.Voter })
}

// isVoter reports whether the local ledger lists this node as a voter, under the incarnation (random identity) of its
// present data directory.
func (vs *validatorSet) isVoter() bool {
	v, ok := vs.find(vs.cfg.Name)
	return ok && v.Voter && server(v).ID == vs.cfg.serverID()
}

// introduced returns the list of validators that this node has learned from a source other than its own ledger, such as
// a signed validator-set update. It returns nil if there is none. The list may overlap with the ledger's.
func (vs *validatorSet) introduced() []tx.Validator {
	if p := vs.newer.Load(); p != nil {
		return *p
	}
	return nil
}

// currentVoters returns the newest set of voters that this node knows: that of a list learned from outside the local
// ledger, if there is one, or else the ledger's.
func (vs *validatorSet) currentVoters() []tx.Validator {
	all := vs.introduced()
	if len(all) == 0 {
		return vs.voters()
	}
	return votersOf(all)
}

// lookUp returns the named validator, and whether it is known. A list learned from outside the local ledger takes
// precedence over the ledger's.
func (vs *validatorSet) lookUp(name string) (tx.Validator, bool) {
	if v, ok := named(vs.introduced(), name); ok {
		return v, true
	}
	return vs.find(name)
}

// hasVote reports whether the validator with this name and server ID is a voter in the ledger's list, in a newer
// learned list, or in Raft's configuration. The configuration counts because it may be behind the ledger, or ahead of
// the blocks that this replica has executed.
func (vs *validatorSet) hasVote(name string, id raft.ServerID) bool {
	votes := func(v tx.Validator) bool { return v.Name == name && v.Voter && server(v).ID == id }
	if slices.ContainsFunc(vs.all(), votes) || slices.ContainsFunc(vs.introduced(), votes) {
		return true
	}
	return slices.Contains(vs.raft.voters(), raft.Server{Suffrage: raft.Voter, ID: id, Address: raft.ServerAddress(name)})
}

// signedBy reports whether the attestation names v and has a valid signature under v's node key.
func (vs *validatorSet) signedBy(v tx.Validator, a *tx.Attestation) bool {
	return a.Validator == v.Name && tx.VerifyAttestation(vs.cfg.Founding.Hash, a, v.NodeKey)
}

// preference ranks a voter as a candidate for leadership, higher being better: 0 if it is unfit to lead, 2 if it is at
// the primary site, and otherwise 1.
func (vs *validatorSet) preference(s raft.Server, unfit bool) int {
	switch v, _ := vs.lookUp(string(s.Address)); {
	case unfit:
		return 0
	case v.Site != vs.cfg.PrimarySite:
		return 1
	}
	return 2
}

// server returns the entry for v in a Raft configuration. Its address is the validator's name.
func server(v tx.Validator) raft.Server {
	s := raft.Server{ID: serverID(v.Name, v.IncarnationSha256), Address: raft.ServerAddress(v.Name), Suffrage: raft.Nonvoter}
	if v.Voter {
		s.Suffrage = raft.Voter
	}
	return s
}

func servers(validators []tx.Validator) (all []raft.Server) {
	for _, v := range validators {
		all = append(all, server(v))
	}
	return all
}

func named(all []tx.Validator, name string) (tx.Validator, bool) {
	if i := slices.IndexFunc(all, func(v tx.Validator) bool { return v.Name == name }); i >= 0 {
		return all[i], true
	}
	return tx.Validator{}, false
}

// sameDirectory reports whether two validator descriptors have the same incarnation, and so the same data directory.
func sameDirectory(a, b tx.Validator) bool {
	return bytes.Equal(a.IncarnationSha256, b.IncarnationSha256)
}
