package consensus

import (
	"bytes"
	"slices"
	"sync"
	"sync/atomic"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// validatorSet knows who the validators are: those that the local ledger lists, newer ones that this node has learned
// of in another way, and removed ones that Raft still counts. It tells the network whom to admit.
type validatorSet struct {
	cfg    *Config
	life   *lifecycle
	raft   *raftHandle
	stores *stores

	// listed is the local ledger's list. The pointer changes exactly when the list does.
	listed atomic.Pointer[[]tx.Validator]
	// newer is a verified list that is newer than the local ledger's, if this node has one.
	newer atomic.Pointer[[]tx.Validator]
	// requiredSites is the parameter sites.acknowledged: the number of sites that must have a block before it is acknowledged.
	requiredSites atomic.Int64
	// delisted is set once the local ledger has removed this validator.
	delisted atomic.Bool

	// mu orders the changes of the lists and the calls of Config.OnValidators, and guards the fields below it.
	mu sync.Mutex
	// former are the validators that the ledger removed recently; leaving are those that Raft's configuration still has.
	former, leaving []tx.Validator
}

// all implements Node.Validators.
func (vs *validatorSet) all() []tx.Validator { return *vs.listed.Load() }

func (vs *validatorSet) find(name string) (tx.Validator, bool) { return named(vs.all(), name) }

func (vs *validatorSet) voters() []tx.Validator { return votersOf(vs.all()) }

func votersOf(all []tx.Validator) []tx.Validator {
	return slices.DeleteFunc(slices.Clone(all), func(v tx.Validator) bool { return !v.Voter })
}

// isVoter says whether the ledger lists this very data directory as a voter.
func (vs *validatorSet) isVoter() bool {
	v, ok := vs.find(vs.cfg.Name)
	return ok && v.Voter && server(v).ID == vs.cfg.serverID()
}

// introduced are validators that the ledger here does not list, or lists with
// other keys.
func (vs *validatorSet) introduced() []tx.Validator {
	if p := vs.newer.Load(); p != nil {
		return *p
	}
	return nil
}

// currentVoters are the voters as far as this node knows: those of an introduction, which is
// newer than its own ledger, else those of the ledger.
func (vs *validatorSet) currentVoters() []tx.Validator {
	all := vs.introduced()
	if len(all) == 0 {
		return vs.voters()
	}
	return votersOf(all)
}

// lookUp is a validator by its name, as it is introduced, else as the ledger lists it.
func (vs *validatorSet) lookUp(name string) (tx.Validator, bool) {
	if v, ok := named(vs.introduced(), name); ok {
		return v, true
	}
	return vs.find(name)
}

// hasVote says whether a validator votes, under this id: by the ledger's list, by an
// introduction, or by Raft's configuration, which is behind the ledger, or ahead of
// what is executed here.
func (vs *validatorSet) hasVote(name string, id raft.ServerID) bool {
	votes := func(v tx.Validator) bool { return v.Name == name && v.Voter && server(v).ID == id }
	if slices.ContainsFunc(vs.all(), votes) || slices.ContainsFunc(vs.introduced(), votes) {
		return true
	}
	return slices.Contains(vs.raft.voters(), raft.Server{Suffrage: raft.Voter, ID: id, Address: raft.ServerAddress(name)})
}

// signedBy says whether a validator signed the attestation.
func (vs *validatorSet) signedBy(v tx.Validator, a *tx.Attestation) bool {
	return a.Validator == v.Name && tx.VerifyAttestation(vs.cfg.Founding.Hash, a, v.NodeKey)
}

// preference is higher for a voter that should rather lead.
func (vs *validatorSet) preference(s raft.Server, unfit bool) int {
	switch v, _ := vs.lookUp(string(s.Address)); {
	case unfit:
		return 0
	case v.Site != vs.cfg.PrimarySite:
		return 1
	}
	return 2
}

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

func sameDirectory(a, b tx.Validator) bool {
	return bytes.Equal(a.IncarnationSha256, b.IncarnationSha256)
}
