package consensus

import (
	"bytes"
	"errors"
	"maps"
	"slices"

	"carbonledger/state"
	"carbonledger/tx"
)

// clusterConfig is a current or possible membership. It holds the settings that decide whether the ledger can
// acknowledge transactions: the validators, and the number of sites at which voters must be running.
type clusterConfig struct {
	validators []tx.Validator
	sites      int
	// logKey is the new key of the transparency log, or nil unless the request sets one.
	logKey []byte
	// transaction is the index, in its request, of the last transaction that led to this membership.
	transaction int
}

const (
	// sitesParameter names the ledger parameter that sets how many sites must have a block before it is acknowledged.
	sitesParameter = "sites.acknowledged"
	// maxOutcomes bounds the memberships that one request can lead to. Eight independent changes always fit.
	maxOutcomes = 256
)

var errTooManyOutcomes = errors.New("too many changes of validators in one request: submit them one at a time")

func changesMembership(o tx.Operation) bool {
	return o.GetSetValidator() != nil || o.GetRemoveValidator() != nil || o.GetSetLogKey() != nil ||
		o.GetSetParameter().GetName() == sitesParameter
}

// concernsMembership reports whether an operation changes the membership, or prepares or may approve such a change.
func concernsMembership(o tx.Operation) bool {
	return changesMembership(o) || o.GetApprove() != nil || slices.ContainsFunc(o.GetPrepare().GetOperations(), changesMembership)
}

// after returns the membership that results if the ledger applies the operations to m. It returns false if the ledger
// is certain to reject them.
func (m clusterConfig) after(operations ...tx.Operation) (clusterConfig, bool) {
	without := func(name string) []tx.Validator {
		return slices.DeleteFunc(slices.Clone(m.validators), func(v tx.Validator) bool { return v.Name == name })
	}
	for _, o := range operations {
		switch set, remove, parameter := o.GetSetValidator(), o.GetRemoveValidator(), o.GetSetParameter(); {
		case set != nil:
			m.validators = append(without(set.Validator.Name), set.Validator)
		case o.GetSetLogKey() != nil:
			m.logKey = o.GetSetLogKey().LogKey
		case remove != nil:
			m.validators = without(remove.Name)
		case parameter.GetName() == sitesParameter && parameter.Value == "2" && m.votingSites() > 1:
			m.sites = 2
		}
		if m.votingSites() < max(m.sites, 1) {
			return m, false
		}
	}
	return m, true
}

func (m clusterConfig) votingSites() int {
	sites := map[string]bool{}
	for _, v := range votersOf(m.validators) {
		sites[v.Site] = true
	}
	return len(sites)
}

func (m clusterConfig) equal(other clusterConfig) bool {
	return m.sites == other.sites && bytes.Equal(m.logKey, other.logKey) && len(m.validators) == len(other.validators) &&
		!slices.ContainsFunc(m.validators, func(v tx.Validator) bool {
			return !slices.ContainsFunc(other.validators, func(w tx.Validator) bool { return v.Equal(&w) })
		})
}

// otherNodeKeys reports whether any validator of m has a different node key in the membership then.
func (m clusterConfig) otherNodeKeys(then clusterConfig) bool {
	return slices.ContainsFunc(then.validators, func(v tx.Validator) bool {
		old, listed := named(m.validators, v.Name)
		return listed && !bytes.Equal(old.NodeKey, v.NodeKey)
	})
}

// merge appends to set each membership in more that it does not contain yet, and returns the result.
func merge(set []clusterConfig, more ...clusterConfig) []clusterConfig {
	for _, m := range more {
		if !slices.ContainsFunc(set, m.equal) {
			set = append(set, m)
		}
	}
	return set
}

// outcomes returns the current membership, followed by every other that the transactions can lead to. Any transaction
// may be rejected or lost with its leader, and an approval may or may not be the last one needed, so no change may rely
// on an earlier transaction. transactions is keyed by index in the request.
func outcomes(v *state.View, transactions map[int]tx.Verified) ([]clusterConfig, error) {
	validators, err1 := v.Validators()
	sites, err2 := v.AcknowledgedSites()
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	all := []clusterConfig{{validators: validators, sites: sites}}
	prepared := map[string][]tx.Operation{}
	for _, position := range slices.Sorted(maps.Keys(transactions)) {
		t := transactions[position]
		reached := slices.Clone(all)
		for _, o := range t.Body().Operations {
			operations := []tx.Operation{o}
			var next []clusterConfig
			if p := o.GetPrepare(); p != nil {
				id := t.ID()
				prepared[string(id[:])] = p.Operations
			}
			if a := o.GetApprove(); a != nil {
				var err error
				if operations, err = preparedOperations(v, prepared, a.Prepared); err != nil {
					return nil, err
				}
				next = slices.Clone(reached)
			}
			if !slices.ContainsFunc(operations, changesMembership) {
				continue
			}
			for _, m := range reached {
				if m, ok := m.after(operations...); ok {
					m.transaction = position
					next = merge(next, m)
				}
			}
			if reached = next; len(reached) > maxOutcomes {
				return nil, errTooManyOutcomes
			}
		}
		if all = merge(all, reached...); len(all) > maxOutcomes {
			return nil, errTooManyOutcomes
		}
	}
	return all, nil
}

// preparedOperations returns the operations that approving the prepared transaction id may execute, or nil if no such
// transaction is waiting. It looks among those prepared earlier in the same request (inRequest), then on the ledger.
func preparedOperations(v *state.View, inRequest map[string][]tx.Operation, id []byte) ([]tx.Operation, error) {
	if operations, ok := inRequest[string(id)]; ok || len(id) != len(tx.ID{}) {
		return operations, nil
	}
	found, _, _, err := v.Prepared("", string(id), "", 1)
	if err != nil || len(found) == 0 || found[0].State != tx.PreparedWaiting {
		return nil, err
	}
	return found[0].Operations, nil
}
